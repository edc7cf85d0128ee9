package io.querator.queue.turn;

import static io.querator.queue.turn.Chore.NEVER;
import static io.querator.queue.turn.Chore.everyTurn;
import static io.querator.queue.turn.Chore.inOrder;
import static io.querator.queue.turn.Chore.nowIf;
import static io.querator.queue.turn.Chore.onlyIf;
import static io.querator.queue.turn.Chore.timed;
import static io.querator.queue.turn.Chore.wakeUp;

import io.querator.queue.QueueSettings;
import io.querator.queue.memory.PartitionMemory;

/// The list of a partition's [Chore]s. The loop sleeps until the earliest is due, and a turn runs
/// them from top to bottom before its commands. Both read this one list, so a chore that is listed
/// here also runs in an idle partition.
///
/// The order matters, because the store does not show what the turn has changed so far. Most scans
/// of stored rows therefore come before the timeouts, which move rows. A plain queue skips the
/// chores of flow control and of chains with one test each.
public final class Chores {
  private static final Chore ALL =
      inOrder(
          timed(
              (memory, settings) ->
                  nowIf(settings.strictOrder() && !memory.usesStrictOrderFormat()),
              (_, turn) -> turn.context().useStrictOrderFormat()),
          onlyIf(
              (memory, _) -> memory.hasFlow(),
              timed(
                  (memory, _) -> memory.flow().expiry.nextStep(),
                  (memory, turn) -> memory.flow().expiry.step(turn.context())),
              timed(
                  (memory, _) -> memory.flow().groupKeys.nextStep(),
                  (memory, turn) -> memory.flow().groupKeys.step(turn.context())),
              timed(
                  (memory, _) -> memory.flow().uniqueKeys.nextStep(),
                  (memory, turn) -> memory.flow().uniqueKeys.step(turn.context())),
              timed(
                  (memory, _) -> memory.flow().pins.sweep.nextStep(),
                  (memory, turn) -> memory.flow().pins.step(turn.context())),
              // For FlowControl.beginTurn and catchUp.
              wakeUp((memory, _) -> memory.flow().nextLeasable())),
          timed(
              (memory, _) -> memory.checkpoints.nextStep(),
              (_, turn) -> turn.context().checkpoints().sweep()),
          onlyIf(
              (memory, _) -> memory.chains.isInUse(),
              timed(
                  (memory, settings) -> nowIf(memory.chains.needsHandlerFormat(settings)),
                  (_, turn) -> turn.context().useLoopAndHandlerFormat()),
              timed(
                  (memory, _) -> memory.chains.suspended.nextStep(),
                  (memory, turn) ->
                      memory.chains.suspended.step(turn.store(), turn.context().now())),
              // This reads the stored locations, so it must precede the chore that adds some.
              timed(
                  (memory, _) -> memory.chains.extraAliases.nextStep(),
                  (_, turn) -> turn.context().chain().sweepExtraAliases()),
              timed(
                  (memory, _) -> memory.chains.locations.nextStep(),
                  (memory, turn) -> memory.chains.locations.step(turn.store(), turn.context())),
              // This must precede everything that deletes kept rows.
              timed(
                  (memory, _) -> memory.chains.tenants.nextStep(),
                  (memory, turn) -> memory.chains.tenants.step(turn.store(), turn.context())),
              onlyIf(
                  (memory, settings) -> !memory.chains.isOutdated(settings),
                  everyTurn(
                      (_, _) -> NEVER, (memory, turn) -> memory.chains.actOn(turn.settings())),
                  everyTurn(
                      (memory, settings) -> memory.chains.subscriptions.nextStep(memory, settings),
                      (memory, turn) ->
                          memory.chains.subscriptions.step(turn.transfers().copyWriter())),
                  timed(
                      (memory, settings) -> memory.chains.keptSweep.nextStep(memory, settings),
                      (memory, turn) ->
                          memory.chains.keptSweep.step(turn.context(), turn.targets()))),
              timed(
                  (memory, _) -> memory.chains.joinSweep.nextStep(memory.chains),
                  (memory, turn) -> memory.chains.joinSweep.step(turn.context())),
              timed(
                  (memory, _) -> memory.chains.groupHolds.nextStep(),
                  (memory, turn) ->
                      memory.chains.groupHolds.step(
                          turn.context(), turn.context().holds()::deleteExpired)),
              everyTurn(
                  (_, _) -> NEVER,
                  (memory, turn) ->
                      memory.chains.recheckParkedJobs(turn.store(), turn.context().now())),
              // For Turn.completeTopicItems.
              wakeUp((memory, settings) ->
                  nowIf(settings.keeping().topic() && !settings.paused() && memory.ready() > 0))),
          everyTurn(
              (memory, _) -> nowIf(!memory.undelivered.isEmpty()),
              (_, turn) -> turn.cancelUndelivered()),
          everyTurn((memory, _) -> Timeouts.nextStep(memory), (_, turn) -> turn.runTimeouts()),
          timed(
              (memory, _) -> memory.cancels.jobs.nextStep(),
              (memory, turn) -> memory.cancels.jobs.step(turn.context(), turn.targets())),
          everyTurn(
              (memory, _) -> memory.cancels.tombstones.nextStep(),
              (_, turn) -> turn.cancels().parts().sweep()),
          everyTurn(
              (memory, _) -> memory.hasFlow() ? memory.cron.nextStep() : NEVER,
              (_, turn) -> turn.runSchedules()),
          timed(
              (memory, _) -> nowIf(!memory.outdatedLeases.isEmpty()),
              (_, turn) -> turn.rewriteOutdatedLeases()),
          // For PartitionMemory.beginTurn.
          wakeUp((memory, _) -> memory.keyFilters.nextStep()),
          // For Timeouts.removeDead.
          wakeUp((memory, settings) -> nowIf(!memory.lanes.dead.isEmpty() && settings.dropsDead())),
          // For ChainTurn.finish.
          wakeUp((memory, settings) -> nowIf(memory.chains.hasUnwrittenState(settings))),
          // For LeaseAssigner.assign.
          wakeUp((memory, _) ->
              Math.min(nowIf(memory.leaseMemory.isGranted()), memory.deliveriesResumeAt())),
          // For CancelTurn.finish.
          wakeUp((memory, _) -> nowIf(memory.cancels.leases.hasEnded())),
          // For EndedLeases.deleteIfDue.
          wakeUp((memory, _) -> memory.endedLeases.due()));

  private Chores() {}

  /// Returns when a turn is needed even if no command arrives, or [Long#MAX_VALUE].
  public static long nextDue(PartitionMemory memory, QueueSettings settings) {
    return ALL.due().at(memory, settings);
  }

  static void run(Turn turn) {
    ALL.work().accept(turn.memory(), turn);
  }
}
