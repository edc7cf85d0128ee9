package io.querator.queue;

import static java.util.Objects.requireNonNull;

import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The commands with which a worker ends or extends its leases.
public sealed interface LeaseCommand<R> extends Command<R> {
  /// Completes leased items, and those whose leases have run out if
  /// [io.querator.queue.turn.LateCompletes] allows that. Returns the other `ids`.
  ///
  /// @param partial whether to complete the other items if some are not leased; if false, nothing
  ///   changes in that case
  /// @param follow whether to also complete the items that the [Trail] finds under a later id
  /// @param completions the results and follow-ups of some of `ids`
  record Complete(
      List<ItemId> ids, boolean partial, boolean follow, Map<ItemId, Completion> completions)
      implements LeaseCommand<List<ItemId>> {
    public Complete {
      ids = List.copyOf(ids);
      completions = Map.copyOf(completions);
    }

    public Complete(List<ItemId> ids, boolean partial, boolean follow) {
      this(ids, partial, follow, Map.of());
    }

    public Complete(List<ItemId> ids, boolean partial) {
      this(ids, partial, false);
    }

    /// Creates a command that completes all items or none.
    public Complete(List<ItemId> ids) {
      this(ids, false);
    }

    @Override
    public Complete continued() {
      return new Complete(ids, true, follow, completions);
    }

    @Override
    public int items() {
      return ids.size() + Completion.items(completions);
    }

    @Override
    public long bytes() {
      return Completion.bytes(completions);
    }
  }

  /// Ends the lease of an item, which then waits until its parts have ended. Returns false, and
  /// changes nothing, if the item is not leased.
  record Split(ItemId id, SplitRequest request) implements LeaseCommand<Boolean> {
    @Override
    public int items() {
      return 1 + request.parts().size() + CheckpointRequest.ITEMS_PER_NAME * request.until().size();
    }

    @Override
    public long bytes() {
      return request.bytes();
    }
  }

  /// Retries leased items that have failed. Returns the ids that are not leased.
  ///
  /// @param partial whether to retry the other items if some are not leased; if false, nothing
  ///   changes in that case
  record Retry(List<RetryItem> retries, boolean partial) implements LeaseCommand<List<ItemId>> {
    public Retry {
      retries = List.copyOf(retries);
    }

    /// Creates a command that retries all items or none.
    public Retry(List<RetryItem> retries) {
      this(retries, false);
    }

    @Override
    public Retry continued() {
      return new Retry(retries, true);
    }

    @Override
    public int items() {
      return retries.size();
    }
  }

  /// An item to retry.
  ///
  /// @param retryAt when the item becomes ready again: a time, [Command#AT_ONCE], or [#BY_QUEUE]
  /// @param dead whether to dead-letter the item instead
  /// @param error why the item failed, which is stored as its last error. If empty, the previous
  ///   error is kept
  record RetryItem(ItemId id, long retryAt, boolean dead, String error) {
    /// The value of `retryAt` that applies the queue's back-off.
    public static final long BY_QUEUE = Long.MIN_VALUE;

    public RetryItem {
      requireNonNull(id, "id");
      requireNonNull(error, "error");
    }

    /// Creates a retry without an error message.
    public RetryItem(ItemId id, long retryAt, boolean dead) {
      this(id, retryAt, dead, "");
    }
  }

  /// Releases leased items to other workers without counting the attempt. Returns the `ids` that
  /// are not leased.
  ///
  /// @param delayMicros the delay after which the items become ready at the tail. With 0, they
  ///   become ready at once in their old places
  /// @param holdMicros for how long the partition delivers no items, or 0
  /// @param partial whether the other items are released if some are not leased
  record Release(List<ItemId> ids, long delayMicros, long holdMicros, boolean partial)
      implements LeaseCommand<List<ItemId>> {
    public Release {
      ids = List.copyOf(ids);
    }

    public Release(List<ItemId> ids, long delayMicros, long holdMicros) {
      this(ids, delayMicros, holdMicros, true);
    }

    public Release(List<ItemId> ids, long delayMicros) {
      this(ids, delayMicros, 0);
    }

    @Override
    public Release continued() {
      return new Release(ids, delayMicros, holdMicros, true);
    }

    @Override
    public int items() {
      return ids.size();
    }
  }

  /// Extends leases. Returns one result for each of `ids`, in order.
  ///
  /// @param leaseMicros the new duration from now. Unless `exact` is set, 0 means the queue's lease
  ///   timeout. A lease is not extended beyond its item's expiry time
  /// @param exact whether a lease may be shortened. It then ends without a grace period
  /// @param follow whether to look up the ids that are not leased in the [Trail]
  /// @param progress the new progress of all items, or empty
  record Extend(List<ItemId> ids, long leaseMicros, boolean exact, boolean follow, String progress)
      implements LeaseCommand<List<Extended>> {
    public Extend {
      ids = List.copyOf(ids);
    }

    public Extend(List<ItemId> ids, long leaseMicros, boolean exact, boolean follow) {
      this(ids, leaseMicros, exact, follow, "");
    }

    /// Creates a command that never shortens a lease.
    public Extend(List<ItemId> ids, long leaseMicros) {
      this(ids, leaseMicros, false, false);
    }

    @Override
    public boolean gathers() {
      return !exact;
    }

    @Override
    public int items() {
      return ids.size();
    }
  }

  /// Like [Extend], but only reports the leases. It needs neither a read nor a commit.
  record CheckLeases(List<ItemId> ids) implements LeaseCommand<List<Extended>> {
    public CheckLeases {
      ids = List.copyOf(ids);
    }

    @Override
    public int items() {
      return ids.size();
    }
  }

  /// The result of extending the lease of one item.
  ///
  /// @param deadline the new deadline, [#LOST] if the item is no longer leased under this id, or
  ///   [#WAITING] if it was followed and is not leased
  /// @param currentId differs from `id` if the item was followed
  /// @param cancelReason null unless the leased item has been cancelled
  record Extended(ItemId id, long deadline, ItemId currentId, @Nullable String cancelReason) {
    private static final long LOST = Long.MIN_VALUE;
    private static final long WAITING = LOST + 1;

    public Extended {
      requireNonNull(id, "id");
    }

    public Extended(ItemId id, long deadline, ItemId currentId) {
      this(id, deadline, currentId, null);
    }

    public Extended(ItemId id, long deadline) {
      this(id, deadline, id);
    }

    public static Extended waiting(ItemId id, ItemId currentId) {
      return new Extended(id, WAITING, currentId);
    }

    public boolean isWaiting() {
      return deadline == WAITING;
    }

    public static Extended lost(ItemId id) {
      return new Extended(id, LOST);
    }

    public boolean isLost() {
      return deadline == LOST;
    }
  }

  /// Completes and retries items, and leases the next items in the same turn if the partition has
  /// any. Returns the ids that are not leased; the other items are processed regardless.
  ///
  /// `waiter` is answered separately, possibly much later and by another partition. It waits in the
  /// waiting room like any lease request, but only for this partition until
  /// [WaitingRoom#offerToAll]. If the command is not executed or its outcome is unknown, the caller
  /// must call [WaitingRoom#abandon].
  ///
  /// @param waiter must have been admitted with [WaitingRoom#admit]
  /// @param completions the results and follow-ups of some of `completed`
  record Next(
      List<ItemId> completed,
      List<RetryItem> failed,
      Waiter waiter,
      Map<ItemId, Completion> completions)
      implements LeaseCommand<List<ItemId>> {
    public Next {
      completed = List.copyOf(completed);
      failed = List.copyOf(failed);
      requireNonNull(waiter, "waiter");
      completions = Map.copyOf(completions);
    }

    public Next(List<ItemId> completed, List<RetryItem> failed, Waiter waiter) {
      this(completed, failed, waiter, Map.of());
    }

    @Override
    public long bytes() {
      return Completion.bytes(completions);
    }

    @Override
    public int items() {
      return Math.max(1, completed.size() + failed.size() + Completion.items(completions));
    }
  }

  /// Cancels a lease whose response never reached the worker. Its items become ready in their old
  /// places, and the attempt does not count. Returns false if that lease has already ended.
  ///
  /// Any owner of the partition can execute the command, and it is safe to repeat.
  ///
  /// @param ids the ids of the lease's items, which they may also have under a later lease
  /// @param lease the id of the stored lease, or [#UNNAMED]
  /// @param deadline the lease's deadline, by the calendar time of the node that granted it
  record GiveBack(List<ItemId> ids, long lease, long deadline) implements LeaseCommand<Boolean> {
    /// Previous release: its nodes do not exchange the ids of leases. Such a lease is recognized by
    /// its deadline, which only the owner that granted it can do. The deadline 0 matches any lease.
    public static final long UNNAMED = 0;

    public GiveBack {
      ids = List.copyOf(ids);
    }

    public static GiveBack of(LeaseAnswer.Leased leased) {
      return new GiveBack(
          leased.items().stream().map(LeasedItem::id).toList(),
          leased.lease(),
          leased.items().getFirst().deadline());
    }

    @Override
    public int items() {
      return Math.max(1, ids.size());
    }
  }
}
