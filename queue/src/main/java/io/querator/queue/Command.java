package io.querator.queue;

import static java.util.Objects.requireNonNull;

import io.querator.queue.cancel.CancelResult;
import io.querator.queue.chain.Completion;
import io.querator.queue.chain.SplitRequest;
import io.querator.queue.checkpoint.CheckpointRequest;
import io.querator.queue.cron.CronRequest;
import io.querator.queue.flow.affinity.Admission;
import io.querator.queue.flow.affinity.Layout;
import io.querator.queue.flow.affinity.Presence;
import io.querator.queue.flow.dedup.Unique;
import io.querator.queue.flow.limit.PartAnswer;
import io.querator.queue.flow.limit.PartChange;
import io.querator.queue.inspect.ItemLocation;
import io.querator.queue.inspect.LeaseHolder;
import io.querator.queue.inspect.Lineup;
import io.querator.queue.memory.LowWaterMarks;
import io.querator.queue.suspend.BlockedJoins;
import io.querator.queue.transfer.Transfer;
import io.querator.queue.transfer.TransferItem;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.job.JobPhase;
import io.querator.storage.job.JobPhase.Hold;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.BatchId;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.PartReport;
import io.querator.storage.state.SubscriptionCursor;
import io.querator.storage.state.TransferSender;
import io.querator.storage.state.cancel.CancelScope;
import io.querator.storage.state.cancel.Cancellation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A request that a partition loop executes in a turn; see [Partition#call]. `R` is the type of the
/// result in [Outcome.Done]. Times are microseconds since 1970.
public sealed interface Command<R> {
  /// A time in the past, which means no delay.
  long AT_ONCE = 0;

  /// Returns how many items the command adds or refers to, for the limits of the mailbox and the
  /// turn.
  default int items() {
    return 1;
  }

  /// Returns an upper bound for the size of the content that the command adds.
  default long bytes() {
    return 0;
  }

  /// Whether the command may wait briefly in the mailbox to share a commit with others.
  default boolean gathers() {
    return false;
  }

  /// Returns the command that handles the remaining items, after a turn had room for only some. It
  /// must ignore the items that have been handled.
  default Command<R> continued() {
    return this;
  }

  /// Combines the results of two turns that have each executed a part of the command.
  default R combine(R first, R next) {
    return first;
  }

  /// Adds items, in order.
  ///
  /// @param arrivedAt when the request arrived, which is the earliest creation time of its items
  /// @param key the idempotency key, or null
  /// @param wantsIds whether the result should have the ids of the items
  record Produce(List<NewItem> newItems, long arrivedAt, @Nullable RequestKey key, boolean wantsIds)
      implements Command<Produced> {
    public Produce {
      newItems = List.copyOf(newItems);
    }

    /// Creates a command whose result has no ids.
    public Produce(List<NewItem> newItems, long arrivedAt, @Nullable RequestKey key) {
      this(newItems, arrivedAt, key, false);
    }

    /// Returns a copy with only the items at the given indexes.
    public Produce only(List<Integer> some) {
      return new Produce(some.stream().map(newItems::get).toList(), arrivedAt, key, wantsIds);
    }

    public boolean hasUnique() {
      for (NewItem item : newItems) {
        if (item.unique() != null) {
          return true;
        }
      }
      return false;
    }

    @Override
    public int items() {
      return Math.max(1, newItems.size());
    }

    @Override
    public long bytes() {
      long bytes = 0;
      for (NewItem item : newItems) {
        bytes += item.content().sizeBytes();
      }
      return bytes;
    }
  }

  /// An item to add.
  ///
  /// @param enqueueAt when the item becomes ready, or [#AT_ONCE]
  /// @param unique the deduplication rule, or null to always add the item. A unique item must have
  ///   a group
  record NewItem(ItemContent content, long enqueueAt, @Nullable Unique unique) {
    public NewItem {
      requireNonNull(content, "content");
    }

    public NewItem(ItemContent content, long enqueueAt) {
      this(content, enqueueAt, null);
    }
  }

  /// The hashes of an idempotency key and of the request's items.
  record RequestKey(KeyHash key, KeyHash request) {
    public RequestKey {
      requireNonNull(key, "key");
      requireNonNull(request, "request");
    }
  }

  /// Completes leased items. Returns the `ids` that are not leased.
  ///
  /// @param partial whether to complete the other items if some are not leased; if false, nothing
  ///   changes in that case
  /// @param follow whether to also complete the items that the [Trail] finds under a later id
  /// @param completions the results and follow-ups of some of `ids`
  record Complete(
      List<ItemId> ids, boolean partial, boolean follow, Map<ItemId, Completion> completions)
      implements Command<List<ItemId>> {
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
  record Split(ItemId id, SplitRequest request) implements Command<Boolean> {
    @Override
    public int items() {
      return 1 + request.parts().size() + CheckpointRequest.ITEMS_PER_NAME * request.until().size();
    }

    @Override
    public long bytes() {
      return request.bytes();
    }
  }

  /// Reads or writes the checkpoints of a job.
  record Checkpoints<R>(CheckpointRequest<R> request) implements Command<R> {
    @Override
    public int items() {
      return CheckpointRequest.ITEMS_PER_NAME;
    }

    @Override
    public long bytes() {
      return request.bytes();
    }
  }

  /// Starts to watch the row at `position`; see [ItemWatches#watch].
  record Watch(long position) implements Command<CompletableFuture<Boolean>> {}

  /// Returns the positions of the items with a group that wait for their parts.
  record JoinsInGroups() implements Command<List<Long>> {}

  /// Replaces the blocked joins in the partition's statistics.
  record ReportBlocked(BlockedJoins blocked) implements Command<Boolean> {}

  /// Fails parts that cannot report for themselves. Parts that have already ended are ignored.
  record FailParts(List<PartReport> reports) implements Command<Boolean> {
    public FailParts {
      reports = List.copyOf(reports);
    }

    @Override
    public int items() {
      return reports.size();
    }
  }

  /// Returns the cursors of the queue's subscriptions in this partition.
  record Cursors() implements Command<List<SubscriptionCursor>> {}

  /// Retries leased items that have failed. Returns the ids that are not leased.
  ///
  /// @param partial whether to retry the other items if some are not leased; if false, nothing
  ///   changes in that case
  record Retry(List<RetryItem> retries, boolean partial) implements Command<List<ItemId>> {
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
  /// @param retryAt when the item becomes ready again: a time, [#AT_ONCE], or [#BY_QUEUE]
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
  /// are not leased; the other items are released regardless.
  ///
  /// @param delayMicros the delay after which the items become ready at the tail. With 0, they
  ///   become ready at once in their old places
  record Release(List<ItemId> ids, long delayMicros) implements Command<List<ItemId>> {
    public Release {
      ids = List.copyOf(ids);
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
      implements Command<List<Extended>> {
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
  record CheckLeases(List<ItemId> ids) implements Command<List<Extended>> {
    public CheckLeases {
      ids = List.copyOf(ids);
    }

    @Override
    public int items() {
      return ids.size();
    }
  }

  /// Cancels items and their parts.
  ///
  /// @param ids the current ids of the items, at most [Cancellation#IDS_MAX]
  /// @param scope the queues in which parts may be cancelled
  record Cancel(List<ItemId> ids, String reason, CancelScope scope)
      implements Command<CancelResult> {
    /// A cancel counts as at least so many items, which limits the state records of a turn.
    private static final int ITEMS_MIN = 50;

    public Cancel {
      ids = List.copyOf(ids);
    }

    @Override
    public CancelResult combine(CancelResult first, CancelResult next) {
      return first.plus(next);
    }

    @Override
    public int items() {
      return Math.max(ITEMS_MIN, ids.size());
    }
  }

  /// Cancels the parts of cancelled jobs, including those that arrive later. Returns the queues to
  /// which parts in this partition have sent parts, or empty if the sender must try again later.
  ///
  /// @param onlyWithParts whether a partition that has never had parts ignores the command
  /// @param nestedQueues queues that the partition returns from now on, in place of a partition
  ///   that is being removed
  record CancelParts(
      List<Cancellation> cancellations, boolean onlyWithParts, List<String> nestedQueues)
      implements Command<Optional<List<String>>> {
    public CancelParts {
      cancellations = List.copyOf(cancellations);
      nestedQueues = List.copyOf(nestedQueues);
    }

    public CancelParts(List<Cancellation> cancellations, boolean onlyWithParts) {
      this(cancellations, onlyWithParts, List.of());
    }

    @Override
    public int items() {
      int jobs =
          cancellations.stream()
              .mapToInt(one -> Math.max(Cancel.ITEMS_MIN, one.ids().size()))
              .sum();
      return Math.clamp(jobs, 1, Cancellation.IDS_MAX);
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
      implements Command<List<ItemId>> {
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
  /// places, and the attempt does not count.
  ///
  /// @param ids the ids of one or more of the lease's items
  /// @param deadline the lease's deadline, so that a later lease of the same items is not
  ///   cancelled. With 0, any lease is cancelled
  record GiveBack(List<ItemId> ids, long deadline) implements Command<Boolean> {
    public GiveBack {
      ids = List.copyOf(ids);
    }

    public static GiveBack of(LeaseAnswer.Leased leased) {
      return new GiveBack(
          leased.items().stream().map(LeasedItem::id).toList(),
          leased.items().getFirst().deadline());
    }

    @Override
    public int items() {
      return Math.max(1, ids.size());
    }
  }

  /// Deletes all items in the chosen states.
  ///
  /// @param ready whether to delete the waiting items of all priorities
  /// @param scheduled whether to delete the items that are delayed or wait for a transfer
  /// @param leased whether to delete the leased items too; applies only together with `ready`
  record Clear(boolean ready, boolean scheduled, boolean leased) implements Command<Boolean> {}

  /// Adds exported items with their attempts, expiry times and leases. Returns each item's new row,
  /// or empty if its source id was already imported.
  record Import(List<ImportItem> imports, long arrivedAt)
      implements Command<List<Optional<ItemHead>>> {
    public Import {
      imports = List.copyOf(imports);
    }

    @Override
    public int items() {
      return imports.size();
    }

    @Override
    public long bytes() {
      return imports.stream().mapToLong(i -> i.content().sizeBytes() + i.sourceId().length()).sum();
    }
  }

  /// An item to import.
  ///
  /// @param leaseDeadline the deadline of the item's active lease, or [#NOT_GIVEN]
  /// @param expireAt when the item expires, or [#NOT_GIVEN] for the queue's expire timeout
  record ImportItem(
      ItemContent content,
      String sourceId,
      long leaseDeadline,
      long expireAt,
      int attempts,
      int maxAttempts) {
    public static final long NOT_GIVEN = Long.MIN_VALUE;

    public ImportItem {
      requireNonNull(content, "content");
      requireNonNull(sourceId, "sourceId");
    }
  }

  /// Executes a [Produce], [Import] or [LegacyTakeDead] for items that have an [AffinityKey]. Adds
  /// nothing and returns empty if the sender's layout is outdated, or if one of the affinity keys
  /// has left the partition.
  record AtAffinityKey<R>(Admission admission, Command<R> brought) implements Command<Optional<R>> {
    public AtAffinityKey {
      if (admission.affinityKeys().size() != brought.items()) {
        throw new IllegalArgumentException(
            admission.affinityKeys().size() + " affinity keys for " + brought.items() + " items");
      }
    }

    @Override
    public int items() {
      return brought.items();
    }

    @Override
    public long bytes() {
      return brought.bytes();
    }
  }

  /// Reports which of `affinityKeys` and `keys` the partition has. Returns empty if `layout` is
  /// outdated.
  record FindAffinityKeys(Layout layout, Set<AffinityKey> affinityKeys, Set<KeyHash> keys)
      implements Command<Optional<Presence>> {
    public FindAffinityKeys {
      affinityKeys = Set.copyOf(affinityKeys);
      keys = Set.copyOf(keys);
    }

    @Override
    public int items() {
      return Math.max(1, Math.max(affinityKeys.size(), keys.size() / 2));
    }
  }

  /// Offers a numbered batch of another partition's items. The partition adds all of them or none,
  /// and gives the same answer however often the batch arrives.
  ///
  /// @param transfers empty to [cancel][#cancel] the batch
  /// @param admission null if no item has an [AffinityKey]
  record Accept(
      TransferSender sender, BatchId batch, List<Transfer> transfers, @Nullable Admission admission)
      implements Command<BatchDecision> {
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
  record AcceptOutbox(String outbox, BatchId batch, Produce produce, @Nullable Admission admission)
      implements Command<BatchDecision> {
    public AcceptOutbox {
      requireNonNull(outbox, "outbox");
      requireNonNull(batch, "batch");
      requireNonNull(produce, "produce");
    }

    /// Asks for the decision about a batch, and declines the batch if it has not arrived yet.
    public static AcceptOutbox cancel(String outbox, BatchId batch) {
      return new AcceptOutbox(outbox, batch, new Produce(List.of(), AT_ONCE, null), null);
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
  record IsSettled(PartitionKey target) implements Command<Boolean> {}

  /// Takes items with the protocol of 0.2.0, which recognizes each item by its own keys.
  record LegacyTakeDead(List<TransferItem> dead) implements Command<Boolean> {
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
  record LegacyForgetDead(List<KeyHash> keys) implements Command<Boolean> {
    public LegacyForgetDead {
      keys = List.copyOf(keys);
    }
  }

  /// Starts the transfer of waiting items to other queues. Items that are not waiting are skipped.
  record Redrive(List<RedriveItem> redriven) implements Command<Redriven> {
    public Redrive {
      redriven = List.copyOf(redriven);
    }

    @Override
    public Redriven combine(Redriven first, Redriven next) {
      return new Redriven(
          first.sent() + next.sent(), next.arrived(), next.settled(), next.unavailable());
    }

    @Override
    public int items() {
      return Math.max(1, redriven.size());
    }
  }

  /// An item to send to `to`, which is the text of a [TransferTarget].
  record RedriveItem(ItemId id, String to) {
    public RedriveItem {
      requireNonNull(id, "id");
      requireNonNull(to, "to");
    }
  }

  /// The result of a [Redrive].
  ///
  /// @param sent how many transfers the command has started
  /// @param arrived whether all redriven items have arrived, including those of earlier commands
  /// @param settled whether every item has either arrived or waits for a later attempt
  /// @param unavailable the names of the queues that items are waiting for
  record Redriven(int sent, boolean arrived, boolean settled, Set<String> unavailable) {
    public Redriven {
      unavailable = Set.copyOf(unavailable);
    }
  }

  /// Deletes items, whether or not they are leased. Unknown ids are ignored.
  record Delete(List<ItemId> ids) implements Command<Boolean> {
    public Delete {
      ids = List.copyOf(ids);
    }

    @Override
    public int items() {
      return ids.size();
    }
  }

  /// The result of a [RunNow].
  ///
  /// @param ids the items that were not delayed, do not exist, or were protected
  /// @param waitingForParts those of `ids` that wait for their parts
  record Skipped(List<ItemId> ids, List<ItemId> waitingForParts) {
    public Skipped {
      ids = List.copyOf(ids);
      waitingForParts = List.copyOf(waitingForParts);
    }
  }

  /// Ends the delay, back-off or wait of items, so that they can be leased.
  ///
  /// @param protectsJoins whether to skip the items that wait for their parts
  record RunNow(List<ItemId> ids, boolean protectsJoins) implements Command<Skipped> {
    public RunNow {
      ids = List.copyOf(ids);
    }

    public RunNow(List<ItemId> ids) {
      this(ids, false);
    }

    @Override
    public int items() {
      return Math.max(1, ids.size());
    }
  }

  /// Moves waiting or delayed items to the time `at`. Answers with those of `ids` that are leased
  /// or suspended, or do not exist.
  record Reschedule(List<ItemId> ids, long at) implements Command<List<ItemId>> {
    public Reschedule {
      ids = List.copyOf(ids);
    }

    @Override
    public int items() {
      return Math.max(1, ids.size());
    }
  }

  /// Deletes one page of the items that a clear by tenant or group has found.
  ///
  /// @param leased whether to delete leased items too
  record ClearPage(List<ItemId> ids, boolean leased) implements Command<ClearedPage> {
    public ClearPage {
      ids = List.copyOf(ids);
    }

    @Override
    public int items() {
      return Math.max(1, ids.size());
    }
  }

  /// The result of a [ClearPage].
  ///
  /// @param changed whether any of the rows was deleted, or was no longer at its position
  /// @param placedBy an upper bound for the [ItemHead#placedAt] of all rows so far
  record ClearedPage(boolean changed, long placedBy) {}

  /// Returns the state that the rows at `positions` do not show, such as their leases.
  record Describe(long[] positions) implements Command<Description> {}

  /// The result of a [Describe].
  ///
  /// @param marks the low-water marks, below which unleased rows count as deleted
  /// @param leases the leases of the positions that are leased
  /// @param releases the release counts by position, omitting those that are 0
  /// @param groupDelays the end of the delay by position, for delayed rows of groups
  /// @param lastNumber an upper bound for the [io.querator.storage.item.Position#number] of all
  ///   rows
  record Description(
      LowWaterMarks marks,
      List<LeaseState> leases,
      Map<Long, Integer> releases,
      Map<Long, Long> groupDelays,
      long lastNumber) {
    public Description {
      requireNonNull(marks, "marks");
      leases = List.copyOf(leases);
      releases = Map.copyOf(releases);
      groupDelays = Map.copyOf(groupDelays);
    }

    /// Returns the phase of a job whose position was described.
    ///
    /// @param lease the row's entry in `leases`, or null
    public JobPhase phase(ItemHead row, ItemChain chain, @Nullable LeaseState lease) {
      Hold hold;
      if (lease != null) {
        hold = lease.cancelling() ? Hold.CANCELLED_LEASE : Hold.LEASE;
      } else {
        hold = groupDelays.containsKey(row.position()) ? Hold.GROUP_DELAY : Hold.NONE;
      }
      return JobPhase.of(row, chain, hold);
    }

    /// Returns when the delay of a row ends, with or without a group, or null if it has none.
    public @Nullable Long delayedUntil(ItemHead row) {
      return row.isScheduled() ? Long.valueOf(row.delayedUntil()) : groupDelays.get(row.position());
    }

    public Map<Long, LeaseState> leasesByPosition() {
      return leases.stream()
          .collect(Collectors.toMap(LeaseState::position, lease -> lease, (first, _) -> first));
    }
  }

  /// The active lease of one item.
  ///
  /// @param attempts the item's attempts, including this lease
  /// @param client the client that holds the lease, or empty for an imported lease
  /// @param progress what the worker has last reported, or empty
  /// @param cancelling whether the item ends as cancelled when the lease ends
  record LeaseState(
      long position,
      long leaseDeadline,
      int attempts,
      String client,
      String progress,
      boolean cancelling) {}

  /// Returns up to 100 clients that hold leases, the one with the oldest lease first.
  record Holders() implements Command<List<LeaseHolder>> {}

  /// Reports which tenants are served next, and why other tenants and groups are blocked.
  record WhoIsNext() implements Command<Lineup> {}

  /// Reports the state of an item and its place in the queue.
  record Locate(ItemId id) implements Command<ItemLocation> {
    public Locate {
      requireNonNull(id, "id");
    }
  }

  /// Reads or changes the queue's cron schedules. Must be sent to partition 0.
  record Schedules<R>(CronRequest<R> request) implements Command<R> {
    @Override
    public long bytes() {
      return request instanceof CronRequest.Put(var definition, _) ? definition.sizeBytes() : 0;
    }
  }

  /// Looks up a row of the `key` table.
  record FindKey(KeyHash key) implements Command<Optional<KeyEntry>> {
    public FindKey {
      requireNonNull(key, "key");
    }
  }

  /// Applies a changed queue definition. It takes effect before the other commands of its turn.
  record Configure(QueueSettings settings) implements Command<Boolean> {
    public Configure {
      requireNonNull(settings, "settings");
    }
  }

  /// Changes the partition's part of the queue's limits.
  record ChangePart(PartChange change) implements Command<PartAnswer> {}

  /// Retries the transfer of dead items at once, because the dead-letter queue may exist now.
  record WakeDead() implements Command<Boolean> {}

  /// Discards the partition's memory and reloads it from the store.
  record Reload() implements Command<Boolean> {}
}
