package io.querator.queue.transfer;

import static java.util.Objects.requireNonNull;

import io.querator.queue.CronRun;
import io.querator.queue.DropReason;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.PartitionContext;
import io.querator.queue.TransferCommand;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.queue.chain.CopyWriter;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.model.Transfer;
import io.querator.queue.transfer.legacy.LegacyDeliveries;
import io.querator.queue.turn.Turn;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.DeadLetterRule;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.BatchId;
import io.querator.storage.state.TransferBatch;
import io.querator.storage.state.TransferSender;
import io.querator.storage.state.TransferSource;
import io.querator.storage.state.TransferStart;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The sender's decisions in one turn: it opens batches, and settles them when their targets have
/// answered. Owned by the partition loop; lives for one turn.
///
/// A batch stays open until its target has stored a decision about it, or is gone. Until then a
/// copy of the offer may still be on its way, so the rows must not be sent anywhere else.
public final class OutgoingTransfers {
  private static final long RETRY_MICROS = 1_000_000;
  private static final long FAILED_RETRY_MICROS = 500_000;

  /// How often a missing dead-letter queue is looked for. Its creation also wakes the partition.
  private static final long MISSING_RETRY_MICROS = 30_000_000;

  /// Each rejection makes the target partition reload, and is unlikely to end without an operator.
  private static final long REJECTED_RETRY_MICROS = 30_000_000;

  private final Turn turn;
  private final TurnContext turnContext;
  private final PartitionMemory memory;
  private final TransferState state;
  private final PartitionContext context;
  private final RefusedJobs refused;

  public OutgoingTransfers(Turn turn, TurnContext turnContext, PartitionContext context) {
    this.turn = turn;
    this.turnContext = turnContext;
    this.context = context;
    memory = turnContext.memory();
    state = memory.transfers;
    refused = new RefusedJobs(turnContext);
  }

  /// Switches the partition to numbered batches. The switch is committed together with the first
  /// row that it applies to, so the per-item protocol never sees that row.
  ///
  /// @param position of the first row that this turn has queued for a transfer
  public void startBatchesAt(long position) {
    // The per-item protocol cannot refuse a job that is to be resumed.
    if (state.start == null && (memory.usesJobFormat() || context.transfers().startsBatches())) {
      state.start = new TransferStart(position);
      turnContext.changes().putState(state.start.encode());
    }
  }

  /// Whether no batch for `target` is open.
  public boolean isSettled(PartitionKey target) {
    turnContext.proveOwnership();
    return memory.lanes.sendingTo(target).isEmpty();
  }

  public CopyWriter copyWriter() {
    return new CopyWriter(turnContext, context.transfers(), this);
  }

  /// Opens batches for a subscription's copies, which then need no outgoing rows. That is possible
  /// only while nothing else is on its way to the queue, because the copies could overtake it.
  ///
  /// @param kept the rows that were copied, in the order of `transfers`
  /// @return the number of batches, or 0 if the copies must be written as outgoing rows
  public int tryOpen(TransferBatch.Copies copies, List<ItemHead> kept, List<Transfer> transfers) {
    long dueAt = ChainRows.lane(ChainRows.OUTGOING, copies.anchor());
    String queue = transfers.getFirst().target().queue();
    if (!memory.lanes.canStart(dueAt)
        || memory.damage.holdsTransfers()
        || !turnContext.changes().hasRoomForState()
        || !(context.transfers().routeAtOnce(queue, transfers)
            instanceof TransferTargets.Routing.Found(var routes))
        || routes.stream()
            .anyMatch(route ->
                memory.lanes.sendingTo(route.partition()).contains(TransferSource.OUTGOING))) {
      return 0;
    }
    Reservation contents = context.pools().deliveries().open(turnContext.settings().account());
    if (!contents.tryGrow(MemoryPool.costOf(kept)) || !turnContext.tryUseCompactChains()) {
      contents.close();
      return 0;
    }
    TransferLane lane = memory.lanes.lane(dueAt);
    lane.keep(contents);
    for (TransferTargets.Route route : routes) {
      open(
          lane,
          new TransferEvent.Routed(
              queue,
              route.partition(),
              route.admission(),
              route.items().stream().map(kept::get).toList(),
              route.items().stream().map(transfers::get).toList()),
          copies);
    }
    return routes.size();
  }

  /// Applies the result of the background task of a lane.
  public void apply(long dueAt, List<TransferEvent> events) {
    TransferLane lane = memory.lanes.lane(dueAt);
    turnContext.cancels().parts().leaving(lane, events);
    // Dropping only the outdated batches could let the others overtake their rows.
    boolean outdated = events.stream().anyMatch(event -> isOutdated(lane, event));
    List<TransferEvent.Held> held = new ArrayList<>();
    for (TransferEvent event : events) {
      switch (event) {
        case TransferEvent.Loaded loaded -> load(lane, loaded);
        case TransferEvent.Failed _ -> lane.notBefore = turnContext.now() + FAILED_RETRY_MICROS;
        case TransferEvent.Routed routed -> {
          if (memory.lanes.sendingTo(routed.partition()).contains(lane.source())) {
            // The queue was replaced while this lane was routed, and the new one has its own lane.
            pause(lane, routed.queue(), RETRY_MICROS);
          } else if (!outdated) {
            open(lane, routed, null);
          }
        }
        case TransferEvent.Answered answered -> answered(lane, answered);
        case TransferEvent.Held row -> held.add(row);
        case TransferEvent.Blocked(var position) ->
            lane.pass.skip(position, turnContext.now() + RETRY_MICROS);
        case TransferEvent.Undeliverable(var position) ->
            lane.pass.skip(position, turnContext.now() + REJECTED_RETRY_MICROS);
        case TransferEvent.Unavailable(var target) -> pause(lane, target, RETRY_MICROS);
        case TransferEvent.NoSuchQueue missing -> missing(lane, missing);
        case TransferEvent.DeadQueueRequested _ -> awaitDeadQueue(lane);
        case TransferEvent.LegacyDelivered delivered -> legacyDelivered(lane, delivered);
      }
    }
    held.sort(Comparator.comparingLong(TransferEvent.Held::position));
    held.forEach(row -> lane.hold(row, context.limits().deadItems()));
    refused.takeBack(turn.time());
    lane.endTask();
    if (lane.rules.expires() && !lane.pass.unavailable.isEmpty()) {
      expire(lane);
    }
    memory.lanes.removeIfDrained(lane);
  }

  /// Adds rows that were read, unless they are items that a command may have deleted since. The
  /// next task then reads them again.
  private void load(TransferLane lane, TransferEvent.Loaded loaded) {
    if (lane.withdrawnSinceLoad) {
      return;
    }
    List<ItemHead> rows = loaded.rows();
    if (loaded.rangeGeneration() == memory.rangeGeneration()
        || rows.stream().noneMatch(ItemHead::isItem)) {
      lane.load(memory.withoutCleared(rows), loaded.last());
    }
  }

  /// Gives up the expired rows of a lane whose only target is unavailable, and ends its pass.
  private void expire(TransferLane lane) {
    List<ItemHead> expired =
        lane.expired(
            memory.clock.hold().expiredBy(turnContext.now()), context.limits().deadItems());
    List<ItemHead> first = Heads.first(expired, turnContext.changes().movableBytes());
    giveUp(lane, first, DropReason.EXPIRED);
    lane.pass.stopped = true;
    lane.pass.retryBy(first.isEmpty() ? turnContext.now() + RETRY_MICROS : turnContext.now());
  }

  private void giveUp(TransferLane lane, List<ItemHead> rows, DropReason reason) {
    rows.forEach(row -> lane.remove(row.position()));
    turnContext.chain().undeliverable(rows, reason);
  }

  /// Whether rows were deleted, or the dead-letter queue was changed, while they were routed.
  private boolean isOutdated(TransferLane lane, TransferEvent event) {
    return event instanceof TransferEvent.Routed routed
        && (routed.rows().stream().anyMatch(row -> lane.get(row.position()) == null)
            || (lane.source() == TransferSource.DEAD && !isDeadQueue(lane, routed.queue())));
  }

  private boolean isDeadQueue(TransferLane lane, String target) {
    return lane.source() == TransferSource.DEAD
        && target.equals(turnContext.settings().deadQueue());
  }

  private void open(
      TransferLane lane, TransferEvent.Routed routed, TransferBatch.@Nullable Copies copies) {
    // Positions rise from one owner to the next, except after a restore from a backup.
    long number = Math.max(memory.nextLease(), state.highestNumber + 1);
    BatchId id = new BatchId(number, context.random().nextLong());
    List<Long> positions = routed.rows().stream().map(ItemHead::position).toList();
    TransferBatch batch =
        new TransferBatch(lane.source(), routed.queue(), routed.partition(), id, positions, copies);
    turnContext.changes().putState(batch.encode());

    TransferSender sender =
        new TransferSender(turnContext.settings().queue(), memory.key(), lane.source());
    TransferCommand.Accept offer =
        new TransferCommand.Accept(sender, id, routed.transfers(), routed.admission());
    lane.open(new OpenBatch(batch, copies == null ? routed.rows() : List.of(), offer));
  }

  private void answered(TransferLane lane, TransferEvent.Answered answered) {
    OpenBatch batch = requireNonNull(lane.batchFor(answered.offer().partition()), "open batch");
    boolean cancelled = answered.offer().command().isCancellation();
    switch (answered.outcome()) {
      case Outcome.Done<BatchDecision>(var decision) -> {
        if (settleCopies(
            lane, batch, decision.accepted() && decision.batch().equals(batch.stored.id()))) {
          decided(lane, batch, decision, cancelled);
        }
      }
      // A partition is dropped only when all batches that it has accepted are settled.
      case Outcome.NotExecuted<BatchDecision>(var reason) when reason == Outcome.Reason.DELETED -> {
        if (settleCopies(lane, batch, false)) {
          close(lane, batch);
        }
      }
      // The target could not store its decision either, so the next task cancels the batch.
      case Outcome.Refused<BatchDecision> _ when !cancelled -> batch.rejected = true;
      case Outcome.NotExecuted<BatchDecision> _,
          Outcome.Unknown<BatchDecision> _,
          Outcome.Refused<BatchDecision> _ ->
          failed(lane, batch);
    }
  }

  /// Tells a subscription what has become of its copies, if `batch` has any.
  ///
  /// @return false if the batch must stay open. Its target will repeat its answer
  private boolean settleCopies(TransferLane lane, OpenBatch batch, boolean accepted) {
    boolean settled =
        batch.stored.copies() == null
            || memory.chains.subscriptions.settle(batch.stored, accepted, copyWriter());
    if (!settled) {
      failed(lane, batch);
    }
    return settled;
  }

  /// @param decision about `batch`, or about a batch whose number is not lower. In the second case
  ///   this partition was restored from a backup, and the target will never accept `batch`
  private void decided(
      TransferLane lane, OpenBatch batch, BatchDecision decision, boolean cancelled) {
    close(lane, batch);
    state.highestNumber = Math.max(state.highestNumber, decision.batch().number());
    if (!decision.batch().equals(batch.stored.id())) {
      return;
    }
    if (decision.accepted()) {
      lane.waitsFor = "";
      Map<Long, CronRun.Ended> runs = new HashMap<>();
      for (BatchDecision.Run run : decision.runs()) {
        runs.put(
            batch.stored.positions().get(run.index()),
            new CronRun.Ended(ItemId.parse(run.id()), run.skipped()));
      }
      decision.refused().forEach(index -> refused.add(batch, index));
      remove(lane, List.copyOf(batch.rows.values()), runs);
    } else if (batch.rejected) {
      findRejectedRows(lane, batch);
    } else if (!cancelled) {
      // One of the two nodes has not heard of the latest change of the queues yet.
      pause(lane, batch.stored.queue(), RETRY_MICROS);
    }
  }

  private void failed(TransferLane lane, OpenBatch batch) {
    lane.pass.failed.add(batch);
    lane.pass.retryBy(turnContext.now() + RETRY_MICROS);
    lane.waitsFor = batch.stored.queue();
    lane.pass.stopped |= isDeadQueue(lane, batch.stored.queue());
  }

  private void close(TransferLane lane, OpenBatch batch) {
    lane.close(batch);
    turnContext.changes().deleteState(batch.stored.key());
  }

  /// Sends the rows of a rejected batch one at a time, and skips a row that was rejected alone.
  private void findRejectedRows(TransferLane lane, OpenBatch batch) {
    List<Long> positions = batch.stored.positions();
    if (positions.equals(lane.next(1).stream().map(ItemHead::position).toList())) {
      lane.pass.skip(positions.getFirst(), turnContext.now() + REJECTED_RETRY_MICROS);
    } else {
      lane.pass.singlyUpTo = Math.max(lane.pass.singlyUpTo, positions.getLast());
    }
  }

  /// Deletes rows that their target has stored.
  private void remove(TransferLane lane, List<ItemHead> rows, Map<Long, CronRun.Ended> runs) {
    for (ItemHead row : rows) {
      lane.remove(row.position());
      if (!row.isItem()) {
        turnContext.chain().delivered(row);
        continue;
      }
      turnContext.removeNotReady(row);
      CronRun.Ended run = runs.get(row.position());
      if (run != null) {
        reportRun(row, run);
      }
    }
  }

  private void reportRun(ItemHead row, CronRun.Ended run) {
    turn.cron().ended(row, run);
    CompletableFuture<CronRun.Ended> awaited = state.awaitedRuns.remove(row.position());
    if (awaited != null) {
      turn.onRelease(() -> awaited.complete(run));
    }
  }

  private void pause(TransferLane lane, String target, long micros) {
    lane.pass.skipQueue(target, turnContext.now() + micros);
    lane.waitsFor = target;
    lane.pass.stopped |= isDeadQueue(lane, target);
  }

  /// Stops the lane unless the queue has got its dead-letter queue. New settings wake it.
  private void awaitDeadQueue(TransferLane lane) {
    if (turnContext.settings().deadQueue().isEmpty()) {
      lane.pass.stopped = true;
      lane.pass.retryBy(turnContext.now() + (lane.woken ? RETRY_MICROS : MISSING_RETRY_MICROS));
      lane.waitsFor = turnContext.settings().queue() + DeadLetterRule.SUFFIX;
    }
  }

  private void missing(TransferLane lane, TransferEvent.NoSuchQueue missing) {
    switch (lane.rules.whenMissing()) {
      case WAIT -> pause(lane, missing.queue(), lane.woken ? RETRY_MICROS : MISSING_RETRY_MICROS);
      case TAKE_BACK -> turn.time().refused(missing.rows());
      case GIVE_UP -> {
        List<ItemHead> rows =
            missing.rows().stream().filter(row -> lane.get(row.position()) != null).toList();
        Set<Long> kept = keptWithoutQueue(rows);
        lane.waitsFor = kept.isEmpty() ? "" : missing.queue();
        giveUp(
            lane,
            rows.stream().filter(row -> !kept.contains(row.position())).toList(),
            DropReason.NO_QUEUE);
        lane.skipLeading(kept, turnContext.now() + MISSING_RETRY_MICROS);
      }
    }
  }

  /// Returns the positions of the rows that stay outgoing although their queue is deleted. If dead
  /// items are deleted, a follow-up would vanish unnoticed, so it waits until it expires. A part
  /// does not wait, because its join reports its failure.
  private Set<Long> keptWithoutQueue(List<ItemHead> rows) {
    if (!turnContext.settings().dropsDead()) {
      return Set.of();
    }
    long expiredBy = memory.clock.hold().expiredBy(turnContext.now());
    return turnContext.chain().followUps(rows).stream()
        .filter(row -> row.expireAt() > expiredBy)
        .map(ItemHead::position)
        .collect(Collectors.toSet());
  }

  private void legacyDelivered(TransferLane lane, TransferEvent.LegacyDelivered delivered) {
    List<ItemHead> rows =
        delivered.rows().stream().filter(row -> lane.get(row.position()) != null).toList();
    remove(lane, rows, delivered.runs());
    LegacyDeliveries legacy = new LegacyDeliveries(context.transfers().legacy());
    turn.onRelease(
        () -> context.background().execute(() -> legacy.forget(delivered.target(), rows)));
  }
}
