package io.querator.client.internal.worker;

import io.querator.client.work.Summary;
import java.util.List;

/// The items that share a slot of a batch worker, from the arrival of the first until all outcomes
/// are reported. Times are from [Mailbox#now()]. Owned by the [WorkLoop].
final class LeasedBatch {
  final String queue;
  final BatchCalls calls;

  /// Batches that were begun later have higher numbers.
  final long number;

  long payloadBytes;

  /// When the batch stops filling, and from then on, when it began to wait for a slot.
  long dueAt;

  /// Whether the batch has taken a slot.
  boolean started;

  /// Whether its handler is running. A stuck handler outlasts the end of its batch.
  boolean inCall;

  /// Whether all items have their endings.
  boolean ended;

  /// The number of items that are not settled.
  int unsettled;

  /// The endings of the settled items.
  Summary settled = Tally.NONE;

  LeasedBatch(String queue, BatchCalls calls, long number) {
    this.queue = queue;
    this.calls = calls;
    this.number = number;
  }

  void add(Held held) {
    calls.add(held);
    held.batch = this;
    payloadBytes += held.item.payload().length;
    unsettled++;
  }

  List<Held> items() {
    return calls.items();
  }

  /// Whether nothing is left to wait for.
  boolean isDone() {
    return ended && unsettled == 0;
  }
}
