package io.querator.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs real shell commands, each of which advances the clock by two minutes.
final class SoakTest {
  @TempDir private Path root;

  private final List<String> started = new ArrayList<>();
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private Instant now = Instant.EPOCH;

  @Test
  void runsEverySearchOnceBeforeAnyIsRepeatedWithANewSeed() throws Exception {
    assertThat(soak(9, "# A comment.\n2 echo a SEED\n2 echo b SEED\n")).isTrue();

    assertThat(started).hasSize(4).doesNotHaveDuplicates().allMatch(s -> s.matches("echo . \\d+"));
    assertThat(started.subList(0, 2)).extracting(s -> s.charAt(5)).containsOnly('a', 'b');
    assertThat(output.toString(UTF_8)).endsWith("4 passed, 0 failed, 0 skipped\n");
  }

  @Test
  void startsNoSearchThatWouldEndTooLate() throws Exception {
    soak(4, "2 echo short\n 5 echo long\n");

    assertThat(started).containsExactly("echo short", "echo short");
  }

  @Test
  void continuesAfterAFailureAndPrintsTheCommandThatRepeatsIt() throws Exception {
    assertThat(soak(4, "2 echo lost item SEED | tr a-z A-Z; exit 1\n")).isFalse();

    assertThat(started).hasSize(2);
    assertThat(output.toString(UTF_8))
        .containsSubsequence("LOST ITEM", "FAILED", "Repeat it with: " + started.getFirst());
  }

  @Test
  void reportsAFailureBeforeTheNextSearchStarts() throws Exception {
    soak(4, "2 exit 1\n");

    assertThat(output.toString(UTF_8))
        .containsSubsequence("exit 1", "has failed; see target/tests/soak/0/1.log", "exit 1");
  }

  @Test
  void listsAnInconclusiveSearchWithoutFailing() throws Exception {
    assertThat(soak(2, "2 echo inconclusive: late | tr a-z A-Z; exit 4\n")).isTrue();

    assertThat(output.toString(UTF_8))
        .endsWith("exit 4: INCONCLUSIVE: LATE\n0 passed, 0 failed, 1 skipped\n");
  }

  @Test
  void failsAnInconclusiveSearchWithAViolationAndAnyOtherStatus4() throws Exception {
    assertThat(soak(2, "2 echo INCONCLUSIVE: late; exit 1\n")).isFalse();
    assertThat(soak(2, "2 exit 4\n")).isFalse();
  }

  @Test
  void choosesAPlantedDefect() throws Exception {
    Files.createFile(
        Files.createDirectories(root.resolve("chaos-tests/sabotage")).resolve("no-fence.patch"));

    soak(2, "2 echo DEFECT\n");

    assertThat(started).containsExactly("echo no-fence");
  }

  @Test
  void refusesATimeThatIsTooShortAndALineWithoutMinutes() {
    assertThatThrownBy(() -> soak(1, "2 true\n")).hasMessageContaining("fits into 1 minutes");
    assertThatThrownBy(() -> soak(9, "true\n")).hasMessageContaining("a number of minutes");
  }

  private boolean soak(int minutes, String searches) throws IOException, InterruptedException {
    Files.createDirectories(root.resolve(Soak.FILE).getParent());
    Files.writeString(root.resolve(Soak.FILE), searches);
    var out = new PrintStream(output, true, UTF_8);
    return new Soak(root, this::start, out, () -> now, new Random(1))
        .execute(Duration.ofMinutes(minutes));
  }

  private Process start(List<String> command) throws IOException {
    started.add(command.getLast());
    now = now.plus(Duration.ofMinutes(2));
    return new ProcessBuilder(command).start();
  }
}
