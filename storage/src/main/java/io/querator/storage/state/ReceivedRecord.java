package io.querator.storage.state;

import java.util.List;

/// The partition has received a single item from another partition, as the per-item protocol sends
/// dead letters, redriven items and runs of schedules.
///
/// The record is stored twice. The row of [#hash] stays until the sender has deleted its own row.
/// The row of [#lateHash] stays for 15 minutes, to recognize a repeat from the sender's previous
/// owner.
public sealed interface ReceivedRecord {
  static KeyHash hash(String sourceId) {
    return KeyKind.RECEIVED.hash(sourceId);
  }

  static KeyHash lateHash(String sourceId) {
    return KeyKind.RECEIVED_LATE.hash(sourceId);
  }

  /// The hashes of both rows.
  static List<KeyHash> hashes(String sourceId) {
    return List.of(hash(sourceId), lateHash(sourceId));
  }

  /// Returns both rows.
  List<KeyEntry> encode(String sourceId, int minute);

  private static List<KeyEntry> rows(String sourceId, int minute, KeyHash values, long first) {
    return List.of(
        new KeyEntry(hash(sourceId), KeyEntry.KEPT, values, first, 1),
        new KeyEntry(lateHash(sourceId), minute, values, first, 1));
  }

  /// A dead or redriven item. Only the existence of its rows is ever read.
  record Item(long position) implements ReceivedRecord {
    @Override
    public List<KeyEntry> encode(String sourceId, int minute) {
      return rows(sourceId, minute, hash(sourceId), position);
    }
  }

  /// The result of a schedule's run.
  ///
  /// @param second the time part of the id of the run's item, or of the item that made it skip
  /// @param serial the position part of that id
  record Run(int second, long serial, boolean skipped) implements ReceivedRecord {
    public static Run decode(KeyEntry row) {
      return new Run((int) row.request().high(), row.first(), row.request().low() != 0);
    }

    @Override
    public List<KeyEntry> encode(String sourceId, int minute) {
      return rows(sourceId, minute, new KeyHash(second, skipped ? 1 : 0), serial);
    }
  }
}
