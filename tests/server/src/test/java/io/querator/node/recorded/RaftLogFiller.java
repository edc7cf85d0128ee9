package io.querator.node.recorded;

import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.CommandEntry;
import io.atomix.protocols.raft.storage.log.entry.ConfigurationEntry;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.protocols.raft.storage.log.entry.KeepAliveEntry;
import io.atomix.protocols.raft.storage.log.entry.OpenSessionEntry;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.StorageLevel;
import io.atomix.utils.serializer.Namespace;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Makes the Raft log of a stopped node look as if that node had been idle for days.
///
/// The log must have an idle *period*, which consists of a tick at rest and the keep-alives since
/// the tick before it. This program repeats that period until the log's file is almost full. The
/// earlier entries move into the past, and the entries of the node's shutdown stay at the end.
///
/// It runs with the classes of version 0.6.0, which encode the entries.
final class RaftLogFiller {
  static final int FILE_BYTES = 16 << 20;

  /// Leaves room for the file's header, the node's shutdown and the next start.
  private static final int FREE_BYTES = 16 << 10;

  /// An entry's length and checksum.
  static final int FRAME_BYTES = 8;

  /// A node's limit is 8 MiB, with which closing a full file takes a minute. It is not stored.
  private static final int ENTRY_BYTES_MAX = 64 << 10;

  /// Ticks are five seconds apart at rest, and 200 ms otherwise.
  private static final long REST_MILLIS_MIN = 4_500;

  private final Path folder;
  private final List<RaftLogEntry> entries = new ArrayList<>();
  private int periodStart;
  private int periodEnd;
  private long periodMillis;

  private RaftLogFiller(Path folder) {
    this.folder = folder;
  }

  /// @param arguments the Raft folder
  static void main(String[] arguments) throws IOException, ReflectiveOperationException {
    RaftLogFiller filler = new RaftLogFiller(Path.of(arguments[0]));
    filler.read();
    filler.findLastPeriod();
    // The first pass finds out how far back the log must begin.
    long repetitions = filler.write(0);
    filler.write(repetitions * filler.periodMillis);
  }

  private void read() throws ReflectiveOperationException {
    try (RaftLog log = open();
        RaftLogReader reader = log.openReader(1)) {
      reader.forEachRemaining(indexed -> entries.add(indexed.entry()));
    }
  }

  private void findLastPeriod() {
    int previous = -1;
    long previousAt = Long.MAX_VALUE;
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i) instanceof CommandEntry command) {
        if (command.timestamp() - previousAt >= REST_MILLIS_MIN) {
          periodStart = previous + 1;
          periodEnd = i + 1;
          periodMillis = command.timestamp() - previousAt;
        }
        previous = i;
        previousAt = command.timestamp();
      }
    }
    if (periodMillis == 0) {
      throw new IllegalStateException("the log in " + folder + " has no tick at rest");
    }
  }

  /// Replaces the log, and returns how often it repeats the period.
  private long write(long earlierMillis) throws IOException, ReflectiveOperationException {
    Files.delete(folder.resolve("ownership-1.log"));
    try (RaftLog log = open()) {
      long bytes = append(log, entries.subList(0, periodEnd), -earlierMillis, 0);
      long repetitions = 0;
      while (bytes < FILE_BYTES - FREE_BYTES) {
        repetitions++;
        long millis = repetitions * periodMillis - earlierMillis;
        bytes += append(log, entries.subList(periodStart, periodEnd), millis, repetitions);
      }
      append(log, entries.subList(periodEnd, entries.size()), 0, repetitions);
      return repetitions;
    }
  }

  private static long append(RaftLog log, List<RaftLogEntry> entries, long millis, long commands) {
    long bytes = 0;
    for (RaftLogEntry entry : entries) {
      bytes += FRAME_BYTES + log.writer().append(moved(entry, millis, commands)).size();
    }
    return bytes;
  }

  /// Returns the entry as it would be `millis` later, and after that many more `commands`.
  private static RaftLogEntry moved(RaftLogEntry entry, long millis, long commands) {
    return switch (entry) {
      case CommandEntry old ->
          new CommandEntry(
              old.term(),
              old.timestamp() + millis,
              old.session(),
              old.sequenceNumber() + commands,
              old.operation());
      case KeepAliveEntry old ->
          new KeepAliveEntry(
              old.term(),
              old.timestamp() + millis,
              old.sessionIds(),
              Arrays.stream(old.commandSequenceNumbers()).map(last -> last + commands).toArray(),
              old.eventIndexes());
      case InitializeEntry old -> new InitializeEntry(old.term(), old.timestamp() + millis);
      case ConfigurationEntry old ->
          new ConfigurationEntry(old.term(), old.timestamp() + millis, old.members());
      case OpenSessionEntry old ->
          new OpenSessionEntry(
              old.term(),
              old.timestamp() + millis,
              old.memberId(),
              old.serviceName(),
              old.serviceType(),
              old.serviceConfig(),
              old.readConsistency(),
              old.minTimeout(),
              old.maxTimeout());
      default -> {
        if (millis != 0) {
          throw new IllegalStateException("expected only after the idle period: " + entry);
        }
        yield entry;
      }
    };
  }

  private RaftLog open() throws ReflectiveOperationException {
    Method encoding =
        Class.forName("io.querator.cluster.atomix.LogEntries").getDeclaredMethod("namespace");
    encoding.setAccessible(true);
    return RaftStorage.builder()
        .withPrefix("ownership")
        .withDirectory(folder.toFile())
        .withStorageLevel(StorageLevel.MAPPED)
        .withNamespace((Namespace) encoding.invoke(null))
        .withMaxSegmentSize(FILE_BYTES)
        .withMaxEntrySize(ENTRY_BYTES_MAX)
        .build()
        .openLog();
  }
}
