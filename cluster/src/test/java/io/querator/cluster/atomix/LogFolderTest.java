package io.querator.cluster.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import io.atomix.primitive.operation.PrimitiveOperation;
import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.CommandEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogFolderTest {
  private static final IntPredicate EARLY = position -> position > 1_000;
  private static final IntPredicate NEVER = _ -> false;

  @TempDir private Path directory;

  private RaftLog open(IntPredicate endsFile) {
    return new LogFolder(directory, RaftSettings.SEGMENT_BYTES).open(endsFile).openLog();
  }

  private static void append(RaftLog log, long term, int bytes) {
    var operation = PrimitiveOperation.operation(OwnershipService.APPLY, new byte[bytes]);
    log.writer().append(new CommandEntry(term, 1, 1, 1, operation));
  }

  private static List<Long> terms(RaftLogReader reader) {
    List<Long> terms = new ArrayList<>();
    reader.forEachRemaining(entry -> terms.add(entry.entry().term()));
    return terms;
  }

  @Test
  void beginsANewFileEarlyAndStillTakesLargeEntries() {
    try (RaftLog log = open(EARLY)) {
      append(log, 1, 10);
      append(log, 2, 3 << 20);
      append(log, 3, 10);

      assertThat(log.getCompactableIndex(3)).isEqualTo(3);
    }
    try (RaftLog log = open(NEVER)) {
      assertThat(terms(log.openReader(1))).containsExactly(1L, 2L, 3L);
    }
  }

  @Test
  void keepsEveryEntryFarFromTheEndOfAStoredFile() throws IOException {
    open(NEVER).close();

    open(NEVER).close();
    open(NEVER).close();

    assertThat(Files.size(directory.resolve("ownership-1.log"))).isEqualTo(24 << 20);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4_096})
  void ignoresAFileWhoseHeaderWasNeverWritten(int bytes) throws IOException {
    try (RaftLog log = open(NEVER)) {
      append(log, 1, 10);
    }
    Files.write(directory.resolve("ownership-2.log"), new byte[bytes]);

    try (RaftLog log = open(NEVER)) {
      assertThat(terms(log.openReader(1))).containsExactly(1L);
    }
  }

  @Test
  void closesOnlyTheReadersThatAtomixHasAbandoned() {
    try (RaftLog log = open(EARLY)) {
      append(log, 1, 2_000);
      RaftLogReader behind = log.openReader(1);
      RaftLogReader ahead = log.openReader(1);
      append(log, 2, 10);
      assertThat(terms(ahead)).containsExactly(1L, 2L);
      LogReaders readers = new LogReaders(log);
      assertThat(readers.ofFiles()).hasSize(3);

      readers.closeAbandoned();

      assertThat(readers.ofFiles()).hasSize(2);
      assertThat(terms(behind)).containsExactly(1L, 2L);
    }
  }

  @Test
  void aReaderAtTheEndOfAFileSurvivesItsCompaction() {
    try (RaftLog log = open(EARLY)) {
      append(log, 1, 2_000);
      RaftLogReader reader = log.openReader(2);
      append(log, 2, 10);

      new LogReaders(log).closeAbandoned();
      log.compact(2);

      assertThat(terms(reader)).containsExactly(2L);
    }
  }
}
