package io.querator.queue.turn;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.ControlCommand;
import io.querator.queue.DropReason;
import io.querator.queue.InspectCommand;
import io.querator.queue.JobCommand;
import io.querator.queue.LeaseCommand;
import io.querator.queue.PartitionContext;
import io.querator.queue.QueueSettings;
import io.querator.queue.RemovalCommand;
import io.querator.queue.TransferCommand;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.cancel.CancelTurn;
import io.querator.queue.change.ItemTotals;
import io.querator.queue.change.TurnChanges;
import io.querator.queue.checkpoint.CheckpointTurn;
import io.querator.queue.cron.CronTurn;
import io.querator.queue.flow.NextItemSelector;
import io.querator.queue.flow.TenantNumbers;
import io.querator.queue.flow.affinity.AffinityGuard;
import io.querator.queue.flow.dedup.UniqueKeys;
import io.querator.queue.inspect.PartitionInspector;
import io.querator.queue.loop.Submission;
import io.querator.queue.loop.TurnPrefetch;
import io.querator.queue.memory.Lease;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.transfer.IncomingTransfers;
import io.querator.queue.transfer.OutgoingTransfers;
import io.querator.queue.transfer.TransferTargets;
import io.querator.queue.transfer.legacy.LegacyArrivals;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.LowWater;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One batch of the partition loop. A turn applies commands to the [PartitionMemory] at a single
/// point in time, and collects the resulting writes in [TurnChanges]. Owned by the partition loop.
///
/// ## Memory runs ahead of the store
///
/// A commit takes far longer than a decision, so a turn decides many commands and commits once.
/// Memory changes immediately, so each command sees the effects of the earlier ones. For example,
/// an item can be produced and leased in the same turn. This is safe because of two rules:
///
/// - Responses are held back until [#release], after the commit. Anything else that a client could
///   observe must wait too; see [#onRelease].
/// - Nothing is undone. If the commit fails, the loop discards the memory and loads it again, so
///   whatever must survive has to be in [TurnChanges].
///
/// ## Reading during a turn
///
/// The store still shows the state before the turn. It returns rows that the turn has deleted, and
/// lacks those that the turn has written. [TurnRows] corrects its answers for that, so prefer it.
/// Some code calls the store directly, such as `ChainReader`, `CheckpointReader`, `RowCursor` and
/// the refills of [TurnBuilder]. Such a read must precede the changes that concern it, or check its
/// rows with [TurnChanges#takes] and [TurnChanges#writes].
///
/// ## The phases
///
/// [TurnBuilder#fill] runs them in this order:
///
/// 1. The results of background tasks are applied, before the turn makes them outdated.
/// 2. The [Chores] run, so that the commands see the leases and delays that have ended.
/// 3. The commands are decided in order. Once one does not fit, it and all later ones become
///    [#unfinished], so that none overtakes another.
/// 4. [ChainTurn#finish] writes what follows from the items that have moved or ended.
/// 5. Items are assigned to waiting lease requests, including items that this turn has added. This
///    can find expired items, for which [ChainTurn#finishAssignment] repeats the previous phase.
/// 6. The records that describe the whole turn are written, such as the low-water marks.
///
/// The turn and `queue.chain` state their invariants with `assert`. Tests check them, and a node
/// does not, so unexpected data in a store cannot make an assertion stop a partition.
public final class Turn {
  /// The most rows whose `extra` is read in one query. Each may have several kilobytes.
  private static final int EXTRAS_MAX = 1_000;

  private final PartitionStore store;
  private final TurnContext turnContext;
  private final Timeouts time;
  private final IncomingItems incoming;
  private final LeaseCommands leased;
  private final RemovalCommands removals;
  private final PartitionContext context;
  private final List<Runnable> replies = new ArrayList<>();
  private final List<Submission<?>> unfinished = new ArrayList<>();

  /// See [Timeouts#run].
  private Map<Long, Long> wakingSubqueues = Map.of();

  /// @param prefetch the keys and rows that were read for the turn's commands
  /// @param now microseconds since 1970
  /// @param rowsMax the most rows that timeouts may change in this turn
  public Turn(
      PartitionStore store,
      PartitionMemory memory,
      QueueSettings settings,
      ItemTotals totals,
      TurnPrefetch prefetch,
      long now,
      int rowsMax,
      TurnBudget budget,
      PartitionContext context) {
    this.store = store;
    this.context = context;
    memory.beginTurn(settings, now);
    turnContext = new TurnContext(store, memory, settings, totals, context, budget, now);
    time = new Timeouts(turnContext, rowsMax);
    incoming = new IncomingItems(turnContext, prefetch);
    removals = new RemovalCommands(turnContext, prefetch.heads());
    leased = new LeaseCommands(turnContext, removals, replies);
  }

  public PartitionMemory memory() {
    return turnContext.memory();
  }

  TurnContext context() {
    return turnContext;
  }

  PartitionStore store() {
    return store;
  }

  TransferTargets targets() {
    return context.transfers();
  }

  QueueSettings settings() {
    return turnContext.settings();
  }

  ItemTotals totals() {
    return turnContext.totals();
  }

  public TurnChanges changes() {
    return turnContext.changes();
  }

  /// Returns how many dead items this turn deletes because there is no dead-letter queue, by
  /// reason.
  public Map<DropReason, Integer> dropped() {
    return turnContext.dropped();
  }

  public Timeouts time() {
    return time;
  }

  CancelTurn cancels() {
    return turnContext.cancels();
  }

  public CronTurn cron() {
    return new CronTurn(context, turnContext, incoming, replies);
  }

  public OutgoingTransfers transfers() {
    return new OutgoingTransfers(this, turnContext, context);
  }

  /// Decides which protocol carries the rows that this turn has queued for a transfer.
  void chooseTransferProtocol() {
    if (turnContext.firstOutgoing != null) {
      transfers().startBatchesAt(turnContext.firstOutgoing.position());
    }
  }

  /// Registers `reply` to run after the turn is committed.
  public void onRelease(Runnable reply) {
    replies.add(reply);
  }

  /// Sends all responses. Must be called only after the commit.
  public void release() {
    turnContext.trail.commit();
    memory().chains.watches.signal();
    replies.forEach(Runnable::run);
  }

  /// Cancels the leases whose responses never reached a worker.
  public void cancelUndelivered() {
    leased.cancelUndelivered();
  }

  /// Stores leases again after the database's clock has jumped. Undelivered leases must be
  /// cancelled first, because they are known by their ids.
  public void rewriteOutdatedLeases() {
    leased.rewriteOutdated();
  }

  /// Deletes the rows of all ended leases.
  public void deleteEndedLeases() {
    memory().endedLeases.delete(changes());
  }

  /// By position, the subqueues that rows go to when their delay ends. Only their extra shows that.
  ///
  /// @param waking gives the positions of the rows, rising; not called if there are no subqueues
  Map<Long, Long> subqueuesOf(Supplier<long[]> waking) {
    if (!memory().backlogs.hasSubqueues()) {
      return Map.of();
    }
    long[] positions = waking.get();
    Map<Long, ItemFlow> flows = new HashMap<>();
    for (int from = 0; from < positions.length; from += EXTRAS_MAX) {
      long[] page =
          Arrays.copyOfRange(positions, from, Math.min(positions.length, from + EXTRAS_MAX));
      turnContext
          .rows()
          .storedExtras(page)
          .forEach((position, extra) -> flows.put(position, ItemExtra.waitsWith(extra)));
    }
    return flows.isEmpty() ? Map.of() : prepareWaking(flows);
  }

  /// Reads what is needed to wake the delayed items that have `flows`.
  ///
  /// @return by position, the subqueues in which they will wait
  private Map<Long, Long> prepareWaking(Map<Long, ItemFlow> flows) {
    turnContext.keysOfWaking = UniqueKeys.ofWaking(flows, turnContext);
    TenantNumbers tenants = turnContext.rows().tenants();
    tenants.prepare(flows.values().stream());
    Map<Long, Long> subqueues = new HashMap<>();
    flows.forEach((position, flow) ->
        subqueues.put(position, tenants.subqueue(flow.subqueue(), flow.tenant())));
    return subqueues;
  }

  /// Runs the [Chores]. Must be called before the commands. May block.
  void runChores() {
    wakingSubqueues = subqueuesOf(time::waking);
    Chores.run(this);
  }

  void runTimeouts() {
    time.run(wakingSubqueues);
    leased.releaseFollowers();
  }

  void runSchedules() {
    if (memory().cron.nextStep() <= turnContext.now()) {
      cron().runDue();
    }
  }

  /// See [CheckpointTurn#prepare].
  void prepareCheckpoints(List<Submission<?>> commands) {
    List<Command<?>> concerned = new ArrayList<>();
    for (Submission<?> submission : commands) {
      if (CheckpointTurn.concerns(submission.command, memory())) {
        concerned.add(submission.command);
      }
    }
    if (!concerned.isEmpty()) {
      turnContext.checkpoints().prepare(concerned);
    }
  }

  /// Completes the waiting items of a topic.
  void completeTopicItems(int max) {
    if (settings().keeping().topic() && !settings().paused()) {
      removals.completeWaiting(max);
    }
  }

  /// See [ChainTurn#finish].
  public void finishChains() {
    turnContext
        .chain()
        .finish(incoming, complete -> new EarlyRuns(this, turnContext, removals).run(complete));
  }

  /// See [ChainTurn#finishAssignment].
  void finishAssignment() {
    turnContext.chain().finishAssignment(incoming);
  }

  /// Writes affinity pins and updates which items are leasable. Must be called after the commands.
  void catchUp() {
    if (memory().hasFlow()) {
      memory().flow().pins.write(turnContext);
      memory().flow().catchUp(turnContext.rows());
    }
  }

  /// Executes a command, and holds its response back until [#release]. A command that does not fit
  /// into the turn, wholly or in part, becomes [#unfinished].
  ///
  /// @return false if the command was not started
  <R> boolean decide(Submission<R> submission) {
    if (!unfinished.isEmpty() || !changes().fits(submission.bytes)) {
      unfinished.add(submission);
      return false;
    }
    assert !turnContext.chain().isFinished() : "a command was decided after ChainTurn.finish";
    changes().beginCommand();
    R value = value(submission.remaining());
    leased.releaseFollowers();
    if (turnContext.hasDeferred) {
      unfinished.add(submission);
      replies.add(() -> submission.partlyDone(value));
    } else {
      replies.add(() -> submission.done(value));
    }
    return true;
  }

  /// Returns the commands that the next turn must continue, in order.
  public List<Submission<?>> unfinished() {
    return unfinished;
  }

  /// See [TurnContext#discards]. May block.
  void checkDiscardedRows() {
    List<ItemHead> rows = turnContext.discarded;
    for (int from = 0; from < rows.size(); from += EXTRAS_MAX) {
      turnContext
          .chain()
          .withExtras(rows.subList(from, Math.min(rows.size(), from + EXTRAS_MAX)), (_, _) -> {});
    }
  }

  /// Reserves the memory that the store needs for the commit. May block.
  public void reserveForCommit() {
    assert turnContext.chain().isSettled() : "the turn lacks the consequences of a departure";
    if (changes().movedBytes() > 0 && !changes().isTooLarge() && store.limits().readsMovedRows()) {
      turnContext.budget().reserve(MemoryPool.costOf(changes().movedBytes()));
    }
  }

  /// Executes a command. The cast is safe, because each case returns the `R` that its command
  /// declares.
  @SuppressWarnings("unchecked")
  private <R> R value(Command<R> command) {
    return (R)
        switch (command) {
          case AddCommand.Produce produce -> incoming.produce(produce);
          case AddCommand.Import imported -> incoming.imported(imported);
          case TransferCommand.Accept accept ->
              new IncomingTransfers(turnContext, incoming, targets()).accept(accept);
          case TransferCommand.AcceptOutbox accept ->
              new IncomingTransfers(turnContext, incoming, targets()).accept(accept);
          case TransferCommand.IsSettled(var target) -> transfers().isSettled(target);
          case TransferCommand.LegacyTakeDead dead ->
              new LegacyArrivals(turnContext, incoming, targets()).take(dead);
          case AddCommand.AtAffinityKey<?> atAffinityKey ->
              new AffinityGuard(turnContext, incoming).take(atAffinityKey, this::value);
          case AddCommand.FindAffinityKeys question ->
              new AffinityGuard(turnContext, incoming).find(question);
          case AddCommand.FindKey(var key) -> Optional.ofNullable(incoming.known(key));
          case LeaseCommand.Complete complete when complete.follow() ->
              following().complete(complete);
          case LeaseCommand.Complete complete -> leased.complete(complete);
          case LeaseCommand.Split split -> leased.split(split);
          case JobCommand.Watch(var position) -> memory().chains.watches.watch(position);
          case JobCommand.LeasedJoin(var id) ->
              Optional.ofNullable(memory().chains.recentJoins.ofLeased(id.position()))
                  .filter(_ ->
                      id.partition().equals(memory().key()) && memory().leases.find(id) != null);
          case JobCommand.JoinsInGroups _ -> memory().chains.suspended.joinsInGroups();
          case JobCommand.ReportBlocked(var blocked) -> memory().chains.suspended.report(blocked);
          case JobCommand.FailParts(var reports) -> {
            reports.forEach(turnContext.chain()::arrived);
            yield true;
          }
          case JobCommand.Checkpoints<?>(var request) -> turnContext.checkpoints().answer(request);
          case TransferCommand.Cursors _ -> memory().chains.cursors();
          case LeaseCommand.Retry retry -> leased.retry(retry);
          case LeaseCommand.Release release -> leased.release(release);
          case LeaseCommand.Extend extend -> extend(extend);
          case LeaseCommand.CheckLeases(var ids) -> leased.check(ids);
          case JobCommand.Cancel cancel -> removals.cancel(cancel);
          case JobCommand.CancelParts parts -> turnContext.cancels().parts().accept(parts);
          case LeaseCommand.Next next -> leased.next(next);
          case LeaseCommand.GiveBack lease -> leased.giveBack(lease);
          case InspectCommand.Describe describe -> leased.describe(describe);
          case InspectCommand.LeasedRows(var range, var max) ->
              new PartitionInspector(turnContext).leased(range, max);
          case InspectCommand.MarkedRows(var range, var max) ->
              new PartitionInspector(turnContext).marked(range, max);
          case InspectCommand.KeptRows(var forTenant) ->
              turnContext.memory().chains.tenants.describe(forTenant);
          case InspectCommand.Holders _ -> new PartitionInspector(turnContext).holders();
          case InspectCommand.WhoIsNext _ -> new PartitionInspector(turnContext).lineup();
          case InspectCommand.Locate(var id) -> new PartitionInspector(turnContext).locate(id);
          case ControlCommand.Schedules<?>(var request) -> cron().answer(request);
          case RemovalCommand.Clear clear -> removals.clear(clear);
          case RemovalCommand.ClearPage page -> removals.clear(page);
          case RemovalCommand.AwaitPurge(var sourceIds) ->
              memory()
                  .chains
                  .cleared
                  .purge()
                  .filter(_ -> sourceIds.stream().anyMatch(incoming::isImported));
          case JobCommand.Reschedule reschedule ->
              new Rescheduling(turnContext, removals).run(reschedule);
          case JobCommand.RunNow run -> new EarlyRuns(this, turnContext, removals).run(run);
          case RemovalCommand.Delete delete -> removals.delete(delete);
          case RemovalCommand.DeleteUnfinished delete -> removals.delete(delete);
          case RemovalCommand.Redrive redrive -> removals.redrive(redrive);
          case TransferCommand.LegacyForgetDead(var keys) -> {
            keys.forEach(turnContext.changes()::removeKey);
            yield true;
          }
          case ControlCommand.ChangePart(var change) -> memory().limit.change(change, turnContext);
          // The loop and its maintenance execute these.
          case ControlCommand.Configure _, TransferCommand.WakeDead _, ControlCommand.Reload _ ->
              true;
        };
  }

  private List<LeaseCommand.Extended> extend(LeaseCommand.Extend extend) {
    List<LeaseCommand.Extended> results =
        extend.follow() ? following().extend(extend) : leased.extend(extend);
    if (extend.exact()) {
      time.expireLeases(); // A lease that was shortened to zero ends in this turn.
    }
    return results;
  }

  private FollowCommands following() {
    return new FollowCommands(turnContext, leased, removals);
  }

  public void lowWater(LowWater mark) {
    turnContext.changes().lowWater(mark);
  }

  // For the LeaseAssigner

  /// See [TurnContext#beginLease].
  void beginLease(Lease lease) {
    turnContext.beginLease(lease);
  }

  /// See [ChainTurn#withCounts].
  List<StoredItem> withCounts(List<StoredItem> items) {
    return turnContext.chain().withCounts(items);
  }

  /// See [CheckpointTurn#withFlags].
  List<StoredItem> withCheckpointFlags(List<StoredItem> items) {
    return turnContext.checkpoints().withFlags(items);
  }

  /// See [TurnRows#withContents].
  List<StoredItem> withContents(List<StoredItem> items) {
    return turnContext.rows().withContents(items);
  }

  boolean isExpired(ItemHead head) {
    return turnContext.isExpired(head);
  }

  /// Returns the deadline of a lease that starts at `assignedAt`.
  long leaseDeadline(long assignedAt) {
    return assignedAt + turnContext.settings().leaseMicros();
  }

  /// Returns null in a partition without flow control, where the oldest ready row is always next.
  @Nullable NextItemSelector nextItems() {
    return memory().hasFlow() ? new NextItemSelector(turnContext) : null;
  }
}
