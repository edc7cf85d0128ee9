package io.querator.client.work;

import io.querator.client.message.QueueDone;
import java.time.Duration;
import java.util.List;

/// Items of one partition that one call is about.
///
/// @param timeout of the call: so short that a node which hangs leaves time to ask another
record Batch(List<Held> items, Duration timeout) {
  private static final long TIMEOUT_MIN_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long TIMEOUT_MAX_NANOS = Duration.ofSeconds(10).toNanos();

  Batch {
    items = List.copyOf(items);
  }

  static Batch of(List<Held> items, long now) {
    long leftNanos = items.stream().mapToLong(held -> held.leaseEndsAt).min().orElseThrow() - now;
    return new Batch(
        items, Duration.ofNanos(Ranges.clamp(leftNanos / 3, TIMEOUT_MIN_NANOS, TIMEOUT_MAX_NANOS)));
  }

  String queue() {
    return items.get(0).item.queue();
  }

  int partition() {
    return items.get(0).item.partition();
  }

  List<String> ids() {
    return items.stream().map(held -> held.item.id()).toList();
  }

  /// Returns the ids of the completed items that have no result or follow-ups.
  List<String> plainIds() {
    return items.stream().filter(held -> !held.hasOutputs()).map(held -> held.item.id()).toList();
  }

  /// Returns the other completed items.
  List<QueueDone> done() {
    return items.stream()
        .filter(Held::hasOutputs)
        .map(held -> held.item.outputs().done(held.item.id()))
        .toList();
  }

  /// By completing them: an item leaves its slot to the next of its group.
  int slotsFreed() {
    return (int) items.stream().filter(held -> held.follower == null).count();
  }

  /// When to call again after a failure.
  long againAt(long now) {
    return now + timeout.toNanos() / 10;
  }
}
