package io.querator.client.work;

import static java.util.Objects.requireNonNull;

import io.opentelemetry.context.Context;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// An item in a worker's hand, with times by [Mailbox#now()]. Owned by the [WorkLoop].
///
/// Known by identity: a released item may come again under the same id.
final class Held {
  /// The lease of an item that is about to expire gets shorter with each extension.
  private static final long EXTEND_AFTER_MIN_NANOS = Duration.ofMillis(50).toNanos();

  final Item<byte[]> item;
  final Delivery delivery;

  /// Null where no handler runs.
  Mailbox.@Nullable Errand handler;

  /// When the handler has run too long or, once cancelled, is not waited for any more.
  long overdueAt = Mailbox.NEVER;

  /// What the node is to be told; null while that is open.
  @Nullable Ending ending;

  /// Has the span of the handler, when that has ended.
  Context trace = Context.root();

  /// It was leased ahead, and no handler has got it.
  boolean prefetched;

  /// The next item of its group in the same answer, while that waits for this one.
  @Nullable Held follower;

  /// Whose [#follower] it is.
  @Nullable Held leader;

  /// A call with its outputs and those of other items was refused, so it gets a call of its own.
  boolean suspected;

  /// Nothing more is sent about it.
  boolean settled;

  long leaseEndsAt;
  long extendAt;

  /// The earliest time at which new progress is sent.
  long progressAt;

  Held(Item<byte[]> item, Delivery delivery) {
    this.item = item;
    this.delivery = delivery;
  }

  /// @param leaseLeft as a node has just answered it
  void leased(long now, String leaseLeft) {
    long leftNanos = leaseLeft.isEmpty() ? 0 : GoDuration.parse(leaseLeft).toNanos();
    // A lease of centuries must not overflow.
    leftNanos = Math.min(leftNanos, Limits.DELAY_MAX.toNanos());
    leaseEndsAt = now + leftNanos;
    extendAt = now + Math.max(leftNanos / 3, EXTEND_AFTER_MIN_NANOS);
  }

  /// Whether it is settled and its handler, if one still runs, is no longer waited for.
  boolean isDone() {
    return settled && overdueAt == Mailbox.NEVER;
  }

  boolean sharesPartitionWith(Held other) {
    return item.partition() == other.item.partition() && item.queue().equals(other.item.queue());
  }

  /// Whether the handler has returned after it asked for a split.
  boolean splits() {
    return completes() && item.outputs().isSplit();
  }

  /// Whether the handler has returned with a result, follow-ups or parts.
  boolean hasOutputs() {
    return completes() && !item.outputs().isEmpty();
  }

  private boolean completes() {
    return ending != null && ending.kind() == Ending.Kind.COMPLETED;
  }

  Ending decided() {
    return requireNonNull(ending, "ending");
  }
}
