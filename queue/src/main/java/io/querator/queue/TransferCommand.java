package io.querator.queue;

import static java.util.Objects.requireNonNull;

import io.querator.queue.model.Admission;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferItem;
import io.querator.storage.PartitionKey;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.BatchId;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.SubscriptionCursor;
import io.querator.storage.state.TransferSender;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The commands with which items move between partitions, or arrive from an outbox.
public sealed interface TransferCommand<R> extends Command<R> {
  /// Offers a numbered batch of another partition's items. The partition adds all of them or none,
  /// and gives the same answer however often the batch arrives.
  ///
  /// @param transfers empty to [cancel][#cancel] the batch
  /// @param admission null if no item has an [AffinityKey]
  record Accept(
      TransferSender sender, BatchId batch, List<Transfer> transfers, @Nullable Admission admission)
      implements TransferCommand<BatchDecision> {
    public Accept {
      requireNonNull(sender, "sender");
      requireNonNull(batch, "batch");
      transfers = List.copyOf(transfers);
    }

    /// Asks for the decision about a batch, and declines the batch if it has not arrived yet.
    public static Accept cancel(TransferSender sender, BatchId batch) {
      return new Accept(sender, batch, List.of(), null);
    }

    public boolean isCancellation() {
      return transfers.isEmpty();
    }

    @Override
    public int items() {
      return Math.max(1, transfers.size());
    }

    @Override
    public long bytes() {
      return transfers.stream().mapToLong(one -> one.item().content().sizeBytes()).sum();
    }
  }

  /// Offers a numbered batch of an outbox's rows. As with [Accept], the partition adds all items or
  /// none, and gives the same answer however often the batch arrives.
  ///
  /// @param outbox the outbox's name
  /// @param produce has no items to [cancel][#cancel] the batch
  /// @param admission null if no item has an [AffinityKey]
  record AcceptOutbox(
      String outbox, BatchId batch, AddCommand.Produce produce, @Nullable Admission admission)
      implements TransferCommand<BatchDecision> {
    public AcceptOutbox {
      requireNonNull(outbox, "outbox");
      requireNonNull(batch, "batch");
      requireNonNull(produce, "produce");
    }

    /// Asks for the decision about a batch, and declines the batch if it has not arrived yet.
    public static AcceptOutbox cancel(String outbox, BatchId batch) {
      return new AcceptOutbox(
          outbox, batch, new AddCommand.Produce(List.of(), AT_ONCE, null), null);
    }

    public boolean isCancellation() {
      return produce.newItems().isEmpty();
    }

    @Override
    public int items() {
      return produce.items();
    }

    @Override
    public long bytes() {
      return produce.bytes();
    }
  }

  /// Asks a sender whether all its batches for the partition `target` are settled.
  record IsSettled(PartitionKey target) implements TransferCommand<Boolean> {}

  /// Takes items with the per-item protocol, which recognizes each item by its own keys.
  record LegacyTakeDead(List<TransferItem> dead) implements TransferCommand<Boolean> {
    public LegacyTakeDead {
      dead = List.copyOf(dead);
    }

    @Override
    public int items() {
      return dead.size();
    }

    @Override
    public long bytes() {
      return dead.stream().mapToLong(d -> d.content().sizeBytes()).sum();
    }
  }

  /// Deletes the keys of a [LegacyTakeDead], after the sender has deleted its rows.
  record LegacyForgetDead(List<KeyHash> keys) implements TransferCommand<Boolean> {
    public LegacyForgetDead {
      keys = List.copyOf(keys);
    }
  }

  /// Retries the transfer of dead items at once, because the dead-letter queue may exist now.
  record WakeDead() implements TransferCommand<Boolean> {}

  /// Returns the cursors of the queue's subscriptions in this partition.
  record Cursors() implements TransferCommand<List<SubscriptionCursor>> {}
}
