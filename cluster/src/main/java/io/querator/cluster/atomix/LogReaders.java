package io.querator.cluster.atomix;

import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.storage.journal.JournalReader;
import io.atomix.storage.journal.JournalSegment;
import io.atomix.storage.journal.SegmentedJournal;
import io.atomix.storage.journal.SegmentedJournalReader;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Closes the readers of a Raft log that Atomix leaves open. Owned by Raft's thread.
///
/// When a reader of the log moves on to the next file, Atomix 3.1 does not close its reader of the
/// previous file. When that file is compacted away, each such reader gets 16 MiB of heap. No public
/// method leads to those readers, so this class reads four private fields.
final class LogReaders {
  private static final Field JOURNAL = field(RaftLog.class, "journal");
  private static final Field LOG_READERS = field(SegmentedJournal.class, "readers");
  private static final Field FILE_READERS = field(JournalSegment.class, "readers");
  private static final Field FILE_READER = field(SegmentedJournalReader.class, "currentReader");

  private final SegmentedJournal<?> journal;

  LogReaders(RaftLog log) {
    journal = (SegmentedJournal<?>) read(JOURNAL, log);
  }

  /// Closes the readers of single files that no reader of the log uses any more.
  void closeAbandoned() {
    if (!journal.isCompactable(Long.MAX_VALUE)) {
      return;
    }
    List<Object> used = new ArrayList<>();
    for (JournalReader<?> reader : readers(LOG_READERS, journal)) {
      // This moves a reader on from the very end of a file, where a compaction would overlook it.
      boolean _ = reader.hasNext();
      used.add(read(FILE_READER, reader));
    }
    ofFiles().stream().filter(reader -> !used.contains(reader)).forEach(JournalReader::close);
  }

  /// Closes all readers, so that closing the log allocates nothing for them.
  void closeAll() {
    ofFiles().forEach(JournalReader::close);
  }

  /// Returns the open readers of all files.
  List<JournalReader<?>> ofFiles() {
    return journal.segments().stream()
        .flatMap(file -> readers(FILE_READERS, file).stream())
        .toList();
  }

  private static List<JournalReader<?>> readers(Field field, Object owner) {
    return ((Collection<?>) read(field, owner))
        .stream().<JournalReader<?>>map(JournalReader.class::cast).toList();
  }

  private static Field field(Class<?> type, String name) {
    try {
      Field field = type.getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw new LinkageError("expected Atomix 3.1, but " + type + " has no field " + name, e);
    }
  }

  private static Object read(Field field, Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new LinkageError("cannot read " + field, e);
    }
  }
}
