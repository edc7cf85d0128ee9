package io.querator.cluster.atomix;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Comparator.comparingInt;

import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.system.MetaStore;
import io.atomix.storage.StorageLevel;
import io.atomix.storage.journal.JournalSegmentDescriptor;
import io.querator.cluster.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The files of a seed node's Raft log.
///
/// A log file is large and sparse, because it must have room for the largest entry that a leader of
/// any version writes. Only its beginning is normally used, so that the log is compacted early and
/// replayed quickly.
///
/// @param fileBytes the size of a log file
record LogFolder(Path path, int fileBytes) implements LogStore {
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

  /// A folder counts as writable if it has room for this many bytes.
  private static final int PROBE_BYTES = 256 << 10;

  private static final String LOG_ID = NAME + ".id";
  private static final String VOTERS = NAME + ".conf";
  private static final String ASIDE = "previous";

  /// Prepares the files for Atomix, and returns its settings.
  ///
  /// @param endsFile see [LogEntries#namespace]
  /// @throws UncheckedIOException if the folder cannot be used
  RaftStorage open(IntPredicate endsFile) {
    try {
      Files.createDirectories(path);
      for (Path file : files(path)) {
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
        // Atomix would otherwise not compact while more than 100 commands arrive per second.
        .withDynamicCompaction(false)
        .build();
  }

  private int entryBytes() {
    return Math.min(ENTRY_BYTES_MAX, fileBytes / 2);
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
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
      // largest entry. A stored file may be filled to its end, so a hole is appended.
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

  @Override
  public Optional<Set<NodeId>> storedVoters() {
    try (MetaStore meta = open(_ -> false).openMetaStore()) {
      return Optional.ofNullable(meta.loadConfiguration()).map(stored -> names(stored.members()));
    }
  }

  private static Set<NodeId> names(Collection<RaftMember> voters) {
    return voters.stream().map(one -> new NodeId(one.memberId().id())).collect(Collectors.toSet());
  }

  @Override
  public long logId() {
    Path file = path.resolve(LOG_ID);
    try {
      byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
      return bytes.length == Long.BYTES ? ByteBuffer.wrap(bytes).getLong() : GroupMark.NO_LOG;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void storeLogId(long id) {
    try {
      write(path.resolve(LOG_ID), ByteBuffer.allocate(Long.BYTES).putLong(id).array());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Moves all files into a subfolder, where they replace those that were set aside before.
  @Override
  public void setAside() {
    Path aside = path.resolve(ASIDE);
    try {
      Files.createDirectories(aside);
      for (Path file : files(aside)) {
        Files.delete(file);
      }
      // What shows that the log is foreign goes last, so that an interrupted move is repeated.
      List<Path> last = List.of(path.resolve(VOTERS), path.resolve(LOG_ID));
      for (Path file : files(path).stream().sorted(comparingInt(last::indexOf)).toList()) {
        Files.move(file, aside.resolve(file.getFileName()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Writes nothing unless the file system reports that it is nearly full. The report alone is no
  /// proof, because it leaves out the space that is reserved for root.
  @Override
  public boolean isFull() {
    return path.toFile().getUsableSpace() < PROBE_BYTES / 2 && writeError().isPresent();
  }

  @Override
  public Optional<String> writeError() {
    Path probe = path.resolve("probe");
    try {
      try {
        Files.createDirectories(path);
        write(probe, new byte[PROBE_BYTES]);
      } finally {
        Files.deleteIfExists(probe);
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          e instanceof FileSystemException ? e.toString() : String.valueOf(e.getMessage()));
    }
  }

  private static void write(Path file, byte[] bytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file, CREATE, WRITE, TRUNCATE_EXISTING)) {
      Channels.newOutputStream(channel).write(bytes);
      channel.force(true);
    }
  }

  boolean hasRoomForNewFile() {
    return path.toFile().getUsableSpace() >= (long) FREE_FILES_MIN * fileBytes;
  }
}
