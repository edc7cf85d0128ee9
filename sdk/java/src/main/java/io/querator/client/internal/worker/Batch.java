package io.querator.client.internal.worker;

import static io.querator.client.work.Internals.attemptOf;

import io.querator.client.Limits;
import io.querator.client.message.QueueDone;
import io.querator.client.work.Ending;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The items of one partition that are settled or extended in one call.
///
/// @param timeout short enough to try another node before the leases end, if one node hangs
public record Batch(List<Held> items, Duration timeout) {
  private static final long TIMEOUT_MIN_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long TIMEOUT_MAX_NANOS = Duration.ofSeconds(10).toNanos();

  /// This many items fit into a request even if all errors have the maximum length.
  private static final int RETRY_ITEMS_MAX = 100;

  public Batch {
    items = List.copyOf(items);
  }

  static Batch of(List<Held> items, long now) {
    long endsAt = Mailbox.NEVER;
    for (Held held : items) {
      endsAt = Math.min(endsAt, held.leaseEndsAt);
    }
    long leftNanos = endsAt - now;
    return new Batch(
        items, Duration.ofNanos(Math.clamp(leftNanos / 3, TIMEOUT_MIN_NANOS, TIMEOUT_MAX_NANOS)));
  }

  /// How many items with this kind of ending fit into one call.
  static int itemsMax(Ending.Kind kind) {
    return kind == Ending.Kind.RETRIED || kind == Ending.Kind.REJECTED
        ? RETRY_ITEMS_MAX
        : Limits.COMPLETE_ITEMS_MAX;
  }

  /// Returns the ending of the first item, which decides the call for all items.
  public Ending ending() {
    return items.get(0).decided();
  }

  String queue() {
    return items.get(0).item.queue();
  }

  public int partition() {
    return items.get(0).item.partition();
  }

  public List<String> ids() {
    return items.stream().map(held -> held.item.id()).toList();
  }

  /// Returns the ids of the completed items that have no result or follow-ups.
  public List<String> plainIds() {
    List<String> ids = new ArrayList<>(items.size());
    for (Held held : items) {
      if (!held.hasOutputs()) {
        ids.add(held.item.id());
      }
    }
    return ids;
  }

  /// Returns the other completed items.
  public List<QueueDone> done() {
    List<QueueDone> done = new ArrayList<>();
    for (Held held : items) {
      if (held.hasOutputs()) {
        done.add(attemptOf(held.item).outputs.done(held.item.id()));
      }
    }
    return done;
  }

  /// Counts the slots that completing these items frees. An item's follower inherits its slot.
  int slotsFreed() {
    return (int) items.stream().filter(held -> held.follower == null).count();
  }

  /// When to call again after a failure.
  long againAt(long now) {
    return now + timeout.toNanos() / 10;
  }
}
