package io.querator.queue.turn;

import static java.util.Objects.requireNonNull;

import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.flow.GroupHeadMarker;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.model.Suspension;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemHead;
import io.querator.storage.job.JobPhase;
import io.querator.storage.job.JobRules;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes [JobCommand.RunNow]: an item is treated as if its delay had just ended. Owned by the
/// partition loop; lives for one command.
record EarlyRuns(Turn turn, TurnContext turnContext, RemovalCommands rows) {
  JobCommand.Skipped run(JobCommand.RunNow command) {
    List<ItemId> skipped = new ArrayList<>();
    List<ItemId> joins = new ArrayList<>();
    List<ItemHead> scheduled = new ArrayList<>();
    Set<ItemId> ids = new LinkedHashSet<>(command.ids());
    Map<Long, JobPhase> phases =
        turnContext.phases().of(ids.stream().flatMap(id -> Stream.ofNullable(find(id))).toList());
    for (ItemId id : ids) {
      ItemHead head = find(id);
      JobPhase phase = head == null ? null : phases.get(head.position());
      if (head == null || !JobRules.runNow(requireNonNull(phase), command.protectsJoins())) {
        skipped.add(id);
        if (phase == JobPhase.WAITING_FOR_PARTS) {
          joins.add(id);
        }
      } else if (head.isScheduled()) {
        scheduled.add(head);
      } else {
        endGroupDelay(head);
      }
    }
    List<ItemHead> first = Heads.first(scheduled, turnContext.changes().movableByCommand());
    turnContext.hasDeferred |= first.size() < scheduled.size();
    wake(first);
    return new JobCommand.Skipped(skipped, joins);
  }

  /// Ends the delay of items that wait for their parts. They must move in the turn that accepts the
  /// last report. If they are too large for that, the turn is rejected, and the sender of the
  /// reports then sends them one at a time.
  void run(List<ItemHead> delayed) {
    delayed.stream().filter(ItemHead::isQueued).forEach(this::endGroupDelay);
    List<ItemHead> scheduled = delayed.stream().filter(ItemHead::isScheduled).toList();
    if (scheduled.size() > 1
        && Heads.sizeBytes(scheduled) > turnContext.memory().limits.turnSize().bytes()) {
      turnContext.changes().markTooLarge();
    }
    wake(scheduled);
  }

  private @Nullable ItemHead find(ItemId id) {
    ItemHead head =
        id.partition().equals(turnContext.memory().key()) ? rows.unleased(id.position()) : null;
    return head != null && id.names(head) ? head : null;
  }

  private void endGroupDelay(ItemHead head) {
    PartitionMemory memory = turnContext.memory();
    GroupHeadMarker delay = memory.hasFlow() ? memory.flow().groups.delayOf(head.position()) : null;
    if (delay != null) {
      memory.flow().endDelay(delay, turnContext.changes());
      memory.chains.watches.changed(head.position());
    }
  }

  private void wake(List<ItemHead> scheduled) {
    Map<Long, Long> subqueues =
        turn.subqueuesOf(() -> scheduled.stream().mapToLong(ItemHead::position).sorted().toArray());
    Set<Long> ahead = suspendedAheadOfClock(scheduled);
    for (ItemHead head : scheduled) {
      if (turnContext.memory().delayed.remove(head.position()) == null) {
        turnContext.memory().touchRange();
      }
      turn.time()
          .wake(
              ahead.contains(head.position()) ? head.withExpireAt(turnContext.now()) : head,
              subqueues);
    }
  }

  /// Returns the positions of the items that an owner with a later clock has just suspended. A
  /// suspended item stores the start of its wait as its expiry time, and gets a new expiry time
  /// only if that has passed. May block.
  private Set<Long> suspendedAheadOfClock(List<ItemHead> scheduled) {
    if (!turnContext.memory().chains.isInUse()) {
      return Set.of();
    }
    List<ItemHead> candidates =
        scheduled.stream()
            .filter(head ->
                head.attempts() == 0
                    && turnContext.now() < head.expireAt()
                    && head.expireAt() <= head.delayedUntil())
            .toList();
    Set<Long> positions = new HashSet<>();
    turnContext
        .chain()
        .withExtras(
            candidates,
            (head, extra) -> {
              if (Suspension.ofDelayed(head, extra.chain()) != null) {
                positions.add(head.position());
              }
            });
    return positions;
  }
}
