package io.querator.client.internal.worker;

import static io.querator.client.work.Internals.attemptOf;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.opentelemetry.context.Context;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.internal.steps.JobStore;
import io.querator.client.internal.steps.RemoteJobStore;
import io.querator.client.internal.steps.StepBatcher;
import io.querator.client.internal.transport.QueueCalls;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.work.Cancellation;
import io.querator.client.work.Ending;
import io.querator.client.work.Internals;
import io.querator.client.work.Item;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The worker's state for one leased item. Times are from [Mailbox#now()]. Owned by the [WorkLoop].
///
/// Compared by identity. Previous release: its nodes lease a released item again under the same id.
public final class Held {
  /// Prevents a busy loop for an item that is about to expire, whose leases get ever shorter.
  private static final long EXTEND_AFTER_MIN_NANOS = Duration.ofMillis(50).toNanos();

  final Delivery delivery;

  /// Changes only before a further call of a batch handler, which gets an unmarked copy.
  public Item<byte[]> item;

  /// Null unless the handler is running.
  Mailbox.@Nullable Errand handler;

  /// When the handler exceeds its run time or, after cancellation, when the worker abandons it.
  long overdueAt = Mailbox.NEVER;

  /// Why the handler will be abandoned at [#overdueAt]. Cancelling the job does not set this.
  @Nullable Cancellation abandonFor;

  /// The outcome to report to the node, or null until it is decided.
  @Nullable Ending ending;

  /// Holds the handler's span once the handler has ended.
  public Context trace = Context.root();

  /// Whether the item is still waiting for a handler.
  boolean prefetched;

  /// The next item of the same group and lease response, while it waits for this item. In a batch,
  /// the link remains.
  @Nullable Held follower;

  /// The item whose [#follower] this item is.
  @Nullable Held leader;

  /// A call with its outputs and those of other items was refused, so it gets a call of its own.
  boolean suspected;

  /// Whether the worker has finished all calls for this item.
  boolean settled;

  /// What the handler has thrown, or null.
  @Nullable Throwable thrown;

  /// Whether the log already says that this item's handler holds up its group.
  boolean hasBlockedItsGroup;

  /// The hold that the item's release carries, or null.
  Holds.@Nullable Hold hold;

  /// When the call began that has leased the item.
  long askedAt;

  long startedAt;
  long leaseEndsAt;
  long extendAt;

  /// When the worker next asks whether the item has been cancelled.
  long checkAt = Mailbox.NEVER;

  /// The earliest time at which new progress is sent.
  long progressAt;

  /// Null in a worker that handles single items.
  @Nullable LeasedBatch batch;

  /// In a batch, the payload as it was sent, because a handler or a codec may change the item's.
  public ByteString sent = ByteString.EMPTY;

  /// In a batch, the decoded payload until a call of the handler takes it.
  @Nullable Object decoded;

  /// In a batch, what becomes the [#ending] when the batch ends. Null while the item is open.
  @Nullable Ending outcome;

  /// In a batch, whether the item is released because it may not start, or because an earlier item
  /// of its group is not completed.
  boolean dropped;

  public Held(Item<byte[]> item, Delivery delivery) {
    this.item = item;
    this.delivery = delivery;
  }

  /// Returns the items of a lease response that has just arrived.
  static List<Held> allOf(Polls.Order order, QueueLeaseResponse answer, Mailbox mailbox) {
    QueueCalls calls = order.source().calls;
    Delivery delivery = new Delivery(mailbox);
    StepBatcher.Lane steps = calls.steps().of(answer.getPartition());
    Runnable wakeLoop = () -> mailbox.post(() -> {});
    long checkAt = answer.getCancellable() ? CancelChecks.firstAt(mailbox.now()) : Mailbox.NEVER;
    List<Held> all = new ArrayList<>(answer.getItemsCount());
    long unreadNanos = mailbox.unreadNanos(order.begunAt());
    String leaseLeft = "";
    long leftNanos = 0;
    for (QueueLeaseItem leased : answer.getItemsList()) {
      JobStore store =
          new RemoteJobStore(
              calls.client(),
              calls.queue(),
              leased.getId(),
              leased.getReleases(),
              calls.times(),
              steps);
      Held held =
          new Held(Internals.item(calls.queue(), answer.getPartition(), leased, store), delivery);
      attemptOf(held.item).outputs.onProgress(wakeLoop);
      if (!leased.getLeaseLeft().equals(leaseLeft)) {
        leaseLeft = leased.getLeaseLeft();
        leftNanos = nanos(leaseLeft);
      }
      held.askedAt = order.begunAt();
      held.leased(mailbox.now(), Math.max(0, leftNanos - unreadNanos));
      held.checkAt = checkAt;
      all.add(held);
    }
    return all;
  }

  /// @param leaseLeft the remaining lease time from the response that has just arrived
  void leased(long now, String leaseLeft) {
    leased(now, nanos(leaseLeft));
  }

  private static long nanos(String leaseLeft) {
    long leftNanos = leaseLeft.isEmpty() ? 0 : GoDuration.parse(leaseLeft).toNanos();
    // A lease of centuries must not overflow.
    return Math.min(leftNanos, Limits.DELAY_MAX.toNanos());
  }

  private void leased(long now, long leftNanos) {
    leaseEndsAt = now + leftNanos;
    extendAt = now + Math.max(leftNanos / 3, EXTEND_AFTER_MIN_NANOS);
  }

  /// Whether it is settled and its handler, if one still runs, is no longer waited for.
  boolean isDone() {
    return settled && overdueAt == Mailbox.NEVER;
  }

  boolean isJobCancelled() {
    return item.cancelMessage().isPresent();
  }

  boolean sharesPartitionWith(Held other) {
    return item.partition() == other.item.partition() && item.queue().equals(other.item.queue());
  }

  /// Whether the handler has returned after it asked for a split.
  public boolean splits() {
    return completes() && attemptOf(item).outputs.isSplit();
  }

  /// Whether the handler has returned with a result, follow-ups or parts. A batch handler cannot.
  boolean hasOutputs() {
    return batch == null && completes() && !attemptOf(item).outputs.isEmpty();
  }

  private boolean completes() {
    return ending != null && ending.kind() == Ending.Kind.COMPLETED;
  }

  /// The options with which the item is released. Items with equal options can share a call.
  public Release release() {
    return Release.of(decided(), item);
  }

  public Ending decided() {
    return requireNonNull(ending, "ending");
  }
}
