package io.querator.storage.state;

import static java.util.Objects.requireNonNull;

import io.querator.storage.PartitionKey;
import io.querator.storage.encoding.StoredJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rows that a partition may have sent to another partition. The sender stores this record before
/// it sends the rows, and deletes it once it knows the target's decision.
///
/// @param queue the name of the queue that `target` belongs to
/// @param positions of the rows, in the order in which they were sent
/// @param copies null if the rows themselves are sent. Otherwise they are kept rows, which stay
public record TransferBatch(
    TransferSource source,
    String queue,
    PartitionKey target,
    BatchId id,
    List<Long> positions,
    @Nullable Copies copies) {
  /// Says that a batch has a subscription's copies of kept rows. Needs
  /// [JobFormatMark#COMPACT_CHAINS].
  ///
  /// @param subscription the [io.querator.storage.catalog.Subscription#id]
  /// @param anchor see [io.querator.storage.item.ItemChain.Send#anchor]
  public record Copies(long subscription, long anchor) {}

  private record Value(
      String queue, BatchId batch, List<Long> positions, @Nullable Copies copies) {}

  public TransferBatch {
    requireNonNull(source, "source");
    requireNonNull(queue, "queue");
    requireNonNull(target, "target");
    requireNonNull(id, "id");
    positions = List.copyOf(positions);
  }

  public StateKey key() {
    return new StateKey(StateKind.TRANSFER_BATCH, source.stateName(target));
  }

  public StateEntry encode() {
    return new StateEntry(key(), StoredJson.write(new Value(queue, id, positions, copies)));
  }

  public static TransferBatch decode(StateEntry entry) {
    Value value = StoredJson.read(entry.value(), Value.class);
    return new TransferBatch(
        TransferSource.of(entry.key()),
        value.queue(),
        TransferSource.partitionOf(entry.key()),
        value.batch(),
        value.positions(),
        value.copies());
  }
}
