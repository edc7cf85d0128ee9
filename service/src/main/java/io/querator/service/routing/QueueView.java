package io.querator.service.routing;

import io.querator.queue.QueueSettings;
import io.querator.storage.catalog.QueueRecord;
import java.time.Instant;
import java.util.List;

/// An immutable snapshot of a queue's definition and its slots, which are sorted by index.
///
/// @param relocating whether any partition is being moved to another storage
/// @param repartitionedAt when the number of partitions last changed. This is the later of the time
///   in the record and the time when this node learned of the change, because the clock of the node
///   that wrote the record may be behind
public record QueueView(
    QueueRecord record,
    QueueSettings settings,
    List<PartitionSlot> slots,
    boolean relocating,
    Instant repartitionedAt) {
  public static QueueView of(
      QueueRecord record, QueueSettings settings, List<PartitionSlot> slots) {
    return of(record, settings, slots, record.repartitionedAt());
  }

  /// Returns the view that replaces this view when the record changes at `now`.
  public QueueView next(
      QueueRecord changed, QueueSettings settings, List<PartitionSlot> slots, Instant now) {
    Instant written = changed.repartitionedAt();
    Instant latest = written.isAfter(now) ? written : now;
    return of(
        changed,
        settings,
        slots,
        written.equals(record.repartitionedAt()) ? repartitionedAt : latest);
  }

  private static QueueView of(
      QueueRecord record,
      QueueSettings settings,
      List<PartitionSlot> slots,
      Instant repartitionedAt) {
    boolean relocating =
        record.partitions().stream().anyMatch(partition -> partition.relocation() != null);
    return new QueueView(record, settings, List.copyOf(slots), relocating, repartitionedAt);
  }
}
