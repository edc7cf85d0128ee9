package io.querator.cluster.atomix;

import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.storage.StorageLevel;
import io.atomix.storage.journal.JournalSegmentDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// The files of a seed node's Raft log.
///
/// A log file is large and sparse, because it must have room for the largest entry that a leader of
/// any version writes. Only its beginning is normally used, so that the log is compacted early and
/// replayed quickly.
///
/// @param fileBytes the size of a log file
record LogFolder(Path path, int fileBytes) {
  /// The prefix of Atomix's files.
  static final String NAME = "ownership";

  /// After this many bytes, the log continues in a new file. The chaos tests lower it, so that a
  /// short run compacts the log.
  static final int FILL_BYTES =
      Math.max(1 << 10, Integer.getInteger("querator.raft-file-bytes", 1 << 20));

  /// Must never be lowered: Atomix takes a longer entry in a stored log for the end of the log, and
  /// refuses one from the leader.
  private static final int ENTRY_BYTES_MAX = 8 << 20;

  /// Atomix refuses to begin a file unless the disk has room for three.
  private static final int FREE_FILES_MIN = 4;

  /// Prepares the files for Atomix, and returns its settings.
  ///
  /// @param endsFile see [LogEntries#namespace]
  /// @throws UncheckedIOException if the folder cannot be used
  RaftStorage open(IntPredicate endsFile) {
    try {
      Files.createDirectories(path);
      for (Path file : files()) {
        if (file.toString().endsWith(".log")) {
          prepare(file);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return RaftStorage.builder()
        .withPrefix(NAME)
        .withDirectory(path.toFile())
        .withStorageLevel(StorageLevel.MAPPED)
        .withNamespace(LogEntries.namespace(endsFile))
        .withMaxSegmentSize(fileBytes)
        .withMaxEntrySize(entryBytes())
        .withFlushOnCommit(true)
        .build();
  }

  private int entryBytes() {
    return Math.min(ENTRY_BYTES_MAX, fileBytes / 2);
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files.filter(file -> file.getFileName().toString().contains(NAME)).sorted().toList();
    }
  }

  private void prepare(Path file) throws IOException {
    if (isBlank(file)) {
      // The node was stopped, or its disk was full, while it began this file. Atomix would take the
      // blank header for the start of the log.
      Files.delete(file);
    } else if (Files.size(file) == fileBytes) {
      // Atomix reads the rest of a file again for every entry that is closer to its end than the
      // largest entry. Versions up to 0.6.0 filled their files, so a hole is appended.
      try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
        opened.setLength((long) fileBytes + entryBytes());
      }
    }
  }

  /// Whether a file has neither a header nor the length of a first entry.
  private static boolean isBlank(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] head = in.readNBytes(JournalSegmentDescriptor.BYTES + Integer.BYTES);
      return Arrays.equals(head, new byte[head.length]);
    }
  }

  boolean hasRoomForNewFile() {
    return path.toFile().getUsableSpace() >= (long) FREE_FILES_MIN * fileBytes;
  }
}
