package io.querator.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CompactionsTest {
  private final Compactions.Counter counter = new Compactions.Counter(0);

  @TempDir private Path directory;

  @Test
  void countsASnapshotOnceWhenItHasReplacedLogFiles() throws IOException {
    assertThat(see("r-1.log", "r-2.log", "r-3.log")).isZero();
    assertThat(see("r-1.log", "r-2.log", "r-3.log", "r-40.snapshot")).isZero();
    assertThat(see("r-2.log", "r-3.log", "r-40.snapshot")).isOne();
    assertThat(see("r-3.log", "r-10.log", "r-40.snapshot", "r-100.snapshot")).isOne();
    assertThat(see("r-10.log", "r-100.snapshot")).isEqualTo(2);
  }

  @Test
  void countsNeitherAnEarlierCompactionNorANewLog() throws IOException {
    counter.look(directory.resolve("missing"));

    assertThat(see("r-5.log", "r-40.snapshot")).isZero();
    assertThat(see("r-1.log", "r-90.snapshot")).isZero();
  }

  private int see(String... files) throws IOException {
    Path folder = Files.createTempDirectory(directory, "raft");
    for (String file : files) {
      Files.createFile(folder.resolve(file));
    }
    counter.look(folder);
    return counter.compactions();
  }
}
