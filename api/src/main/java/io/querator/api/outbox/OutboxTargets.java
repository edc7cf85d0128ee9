package io.querator.api.outbox;

import io.querator.client.message.QueueProduceItem;
import io.querator.queue.AddCommand;
import io.querator.queue.transfer.TransferTargets;
import io.querator.storage.PartitionKey;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.BatchId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// How an outbox reaches the queues. Items get the same checks, quotas and routing as those of
/// `queue.produce`, but they are sent to each partition as a numbered batch, which that partition
/// accepts at most once. Implementations are thread-safe.
public interface OutboxTargets {
  /// What an outbox needs to know about a queue.
  ///
  /// @param paused whether producing is paused
  record Target(String namespace, boolean paused) {}

  /// An item that has passed the checks of `queue.produce`.
  final class CheckedItem {
    final AddCommand.NewItem item;

    CheckedItem(AddCommand.NewItem item) {
      this.item = item;
    }
  }

  /// The items that go to one partition.
  final class Route {
    final String queue;
    final AddCommand.Produce produce;
    final TransferTargets.Route route;

    Route(String queue, AddCommand.Produce produce, TransferTargets.Route route) {
      this.queue = queue;
      this.produce = produce;
      this.route = route;
    }

    public PartitionKey partition() {
      return route.partition();
    }

    /// The indexes of the items in the list that was routed, in ascending order.
    public List<Integer> items() {
      return route.items();
    }
  }

  /// What is known about a batch.
  sealed interface Delivery {
    /// The partition has answered with its receipt, which may be that of a later batch.
    record Answered(BatchDecision receipt) implements Delivery {}

    /// The batch has not been accepted, and never will be.
    record NotExecuted() implements Delivery {}

    /// The batch has not been accepted, because the partition's database rejects its data.
    record Rejected() implements Delivery {}

    /// The batch may have been accepted, or may still be.
    record Unknown() implements Delivery {}
  }

  /// @throws ReplyException if no queue can have this name
  void checkName(String queue);

  /// Returns empty if this node knows no such queue. Does not block.
  Optional<Target> find(String queue);

  /// @param createdAt the time from which the item's `delay` counts, unless it is in the future
  /// @throws ReplyException if `queue.produce` would reject the item
  CheckedItem check(String queue, QueueProduceItem item, Instant createdAt);

  /// Whether the quota of a namespace allows one more item.
  boolean hasRoom(String namespace);

  /// Returns how many of the items the queue accepts, and counts those against its quota.
  int reserve(String queue, int items);

  /// Chooses a partition for each item. Blocks for up to a second.
  ///
  /// @return at most one route for each partition, or none if the queue cannot be reached now
  List<Route> route(String queue, List<CheckedItem> items);

  /// Sends a batch once, and waits for the answer.
  Delivery send(String outbox, BatchId batch, Route route);

  /// Asks whether a batch was accepted. If it has not arrived yet, the partition declines it.
  Delivery cancel(String outbox, BatchId batch, String queue, PartitionKey partition);
}
