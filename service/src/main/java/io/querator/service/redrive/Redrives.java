package io.querator.service.redrive;

import static java.util.Objects.requireNonNull;

import io.querator.queue.Outcome;
import io.querator.queue.time.NodeClock;
import io.querator.service.AdmissionRules;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ItemReader;
import io.querator.service.job.JobLocator;
import io.querator.service.ownership.OwnerTask;
import io.querator.service.redrive.RedriveFilter.Fate;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.catalog.Redrive;
import java.time.Duration;
import java.util.List;

/// Runs the redrives that are recorded in the definitions of dead-letter queues. A redrive moves
/// items from a dead-letter queue back to other queues.
///
/// The partitions are redriven one after another, each by its owner in a [RedriveRun]. The
/// catalogue records the current partition, so another node resumes the work if that owner fails.
/// Items are transferred by the same mechanism as for dead-lettering, and arrive exactly once.
public record Redrives(
    Queues queues,
    JobLocator jobs,
    AdmissionRules admission,
    ItemReader items,
    RedriveRecords records,
    NodeClock clock)
    implements OwnerTask {
  /// The time limit for a dry run in one partition.
  private static final Duration COUNTING = Duration.ofSeconds(10);

  /// A dry run looks up the failure handlers of this many items at once.
  private static final int LOOKUP_ITEMS = 1_000;

  @Override
  public String name() {
    return "redrive";
  }

  @Override
  public boolean appliesTo(ServedQueue queue) {
    return queue.record().definition().redrive() != null;
  }

  @Override
  public List<PartitionSlot> partitionsWithWork(ServedQueue queue) {
    Redrive redrive = queue.record().definition().redrive();
    return redrive == null || !redrive.isRunning()
        ? List.of()
        : List.of(next(queue, redrive.progress().partition()));
  }

  @Override
  public Job start(ServedQueue queue, PartitionSlot slot) {
    Redrive redrive = requireNonNull(queue.record().definition().redrive());
    RedriveFilter filter =
        new RedriveFilter(queues, admission, clock.calendar(), queue.name(), slot, redrive);
    RedriveSearch search =
        new RedriveSearch(queue, slot, filter, items, new HandlerCheck(queues, jobs, clock));
    return new RedriveRun(queue, slot, redrive, search, records, clock);
  }

  /// Returns the partition with the index `from`, or the next higher one if it has been dropped. If
  /// there is none, it returns the first partition, whose owner then ends the redrive.
  private static PartitionSlot next(ServedQueue queue, int from) {
    return queue.partitions().stream()
        .filter(slot -> slot.index() >= from)
        .findFirst()
        .orElse(queue.partitions().getFirst());
  }

  /// Counts what `redrive` would do in a partition that is open on this node, without changing
  /// anything. Blocks.
  ///
  /// @param byCause whether to group items by the cause of their error rather than by its full text
  public Outcome<RedriveCounts> count(
      ServedQueue queue, PartitionSlot slot, Redrive redrive, boolean byCause) {
    RedriveFilter filter =
        new RedriveFilter(queues, admission, clock.calendar(), queue.name(), slot, redrive);
    RedriveCounts.Counter counter = new RedriveCounts.Counter(byCause);
    long end = Micros.of(clock.instant().plus(COUNTING));
    HandlerCheck handlers = new HandlerCheck(queues, jobs, clock);
    Outcome<Boolean> read =
        items.list(
            queue,
            slot,
            filter.rows(),
            null,
            end,
            item -> {
              Fate fate = filter.of(item);
              if (!(fate instanceof Fate.Other)) {
                RedriveCounts.Group group = counter.groupOf(item.item());
                handlers.add(item, fate, checked -> counter.add(group, checked));
              }
              if (handlers.size() == LOOKUP_ITEMS) {
                handlers.finish();
              }
              return counter.goesOn(Micros.of(clock.instant()) < end);
            });
    handlers.finish();
    return switch (read) {
      case Outcome.Done<Boolean> _ -> new Outcome.Done<>(counter.counts());
      case Outcome.NotExecuted<Boolean>(var reason) -> new Outcome.NotExecuted<>(reason);
      case Outcome.Unknown<Boolean>(var late) -> new Outcome.Unknown<>(late);
      case Outcome.Refused<Boolean>(var message) -> new Outcome.Refused<>(message);
    };
  }
}
