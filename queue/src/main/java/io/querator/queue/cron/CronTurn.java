package io.querator.queue.cron;

import io.querator.queue.CronRequest;
import io.querator.queue.CronRun;
import io.querator.queue.PartitionContext;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.cron.CronSchedules.Entry;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.model.RunLabel;
import io.querator.queue.turn.IncomingItems;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.ScheduleDefinition;
import io.querator.storage.state.ScheduleProgress;
import io.querator.storage.state.StoredSchedule;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the cron schedules that are due, and executes [CronRequest]s. Owned by the partition loop;
/// lives for one turn.
///
/// A run's item and the schedule's updated row are written in the same commit. Each due time
/// therefore adds its item once, even if a commit fails or the owner crashes.
public final class CronTurn {
  /// The most schedules that one turn runs. `BYTES_MAX` limits their approximate total size.
  private static final int RUNS_MAX = 100;

  private static final long BYTES_MAX = 1 << 20;

  /// The most missed due times that one turn steps through.
  private static final int STEPS_MAX = 20_000;

  /// The pause before checking again whether the queue accepts new items.
  private static final long RETRY_MICROS = 1_000_000;

  /// How long a missed run is reported although the schedule has run again.
  private static final long RECENT_MICROS = TimeUnit.DAYS.toMicros(1);

  private static final Logger log = LoggerFactory.getLogger(CronTurn.class);

  private final TurnContext turn;
  private final PartitionMemory memory;
  private final CronSchedules cron;
  private final RunItems items;
  private final PartitionContext context;
  private final List<Runnable> afterCommit;

  /// The time of the turn by the database's clock, which all owners share.
  private final long now;

  public CronTurn(
      PartitionContext context,
      TurnContext turn,
      IncomingItems incoming,
      List<Runnable> afterCommit) {
    this.afterCommit = afterCommit;
    this.context = context;
    this.turn = turn;
    memory = turn.memory();
    cron = memory.cron;
    items = new RunItems(turn, incoming);
    now = turn.now() + memory.clockOffset;
  }

  /// Runs the schedules that are due, up to the limits of one turn.
  public void runDue() {
    int runs = 0;
    int steps = 0;
    long bytes = 0;
    while (cron.nextStep() <= turn.now()
        && runs < RUNS_MAX
        && steps < STEPS_MAX
        && bytes < BYTES_MAX) {
      if (!takesItem()) {
        cron.postpone(turn.now() + RETRY_MICROS);
        return;
      }
      Entry entry = cron.next();
      RunTimes.Passed passed = entry.times().passed(entry.progress().doneUntil(), now, STEPS_MAX);
      runNewest(entry, passed);
      runs++;
      steps += passed.steps();
      bytes += entry.sizeBytes();
    }
  }

  /// Whether a run may add an item. Runs stop when more items wait for a transfer than memory
  /// holds, so that they cannot pile up while their target partition is unavailable.
  private boolean takesItem() {
    return memory.lanes.redriven.isComplete()
        && !context.full().getAsBoolean()
        && context.runs().admits(turn.settings().queue());
  }

  private void runNewest(Entry entry, RunTimes.Passed passed) {
    ScheduleDefinition definition = definition(entry);
    long time = passed.newest();
    boolean newest = entry.times().nextRun(time) > now;
    if (newest && now - entry.times().runAt(time) <= Micros.of(entry.definition().catchUp())) {
      CronRun run = items.begin(definition, time, context.runs());
      update(
          entry,
          definition,
          after(run, time, miss(entry, passed.count() - 1, passed.beforeNewest()).passed(time)));
    } else {
      update(entry, definition, miss(entry, passed.count(), time).passed(time));
    }
  }

  /// Counts due times that do not run, and reports them once the turn is committed.
  private ScheduleProgress miss(Entry entry, long count, long latest) {
    if (count == 0) {
      return entry.progress();
    }
    afterCommit.add(() -> {
      context.observer().missed(count);
      log.atWarn()
          .addKeyValue("queue", turn.settings().queue())
          .addKeyValue("schedule", entry.name())
          .addKeyValue("runs", count)
          .addKeyValue("latest", Micros.instant(latest))
          .log("a schedule missed runs because its queue was unavailable, paused or full");
    });
    return entry.progress().afterMisses(count, latest);
  }

  private boolean hasMissedRecently(Entry entry) {
    ScheduleProgress progress = entry.progress();
    boolean notRunSince = progress.missedAt() > Math.max(progress.lastAt(), progress.skippedAt());
    return progress.missedAt() > now - RECENT_MICROS
        || (notRunSince && !entry.definition().paused());
  }

  /// Records the result of a run whose item was transferred to another partition as `row`.
  public void ended(ItemHead row, CronRun.Ended run) {
    Entry entry = cron.find(RunLabel.parse(row.sourceId()).schedule());
    if (entry != null) {
      update(entry, definition(entry), after(run, row.createdAt(), entry.progress()));
    }
  }

  /// Counts `run` if it was skipped, and returns the schedule's progress after it.
  private ScheduleProgress after(CronRun run, long time, ScheduleProgress before) {
    if (run instanceof CronRun.Ended ended && ended.skipped()) {
      turn.totals().skippedRuns++;
    }
    return switch (run) {
      case CronRun.Ended(var id, var skipped) ->
          skipped ? before.afterSkip(time) : before.afterRun(time, id.toString());
      case CronRun.Sent _, CronRun.Awaited _ -> before;
    };
  }

  /// Executes `request`, and returns a value of its result type `R`.
  public Object answer(CronRequest<?> request) {
    return switch (request) {
      case CronRequest.Put(var definition, var keepPaused) ->
          put(keepPaused && isPaused(definition.name()) ? definition.withPaused(true) : definition);
      case CronRequest.SetPaused(var name, var paused) ->
          Optional.ofNullable(cron.find(name))
              .flatMap(entry -> put(definition(entry).withPaused(paused)));
      case CronRequest.Delete(var name) -> delete(name);
      case CronRequest.RunNow(var name) -> Optional.ofNullable(cron.find(name)).map(this::runNow);
      case CronRequest.Page(var pivot, var max, var skipping, var missing) ->
          whole(
              cron.from(pivot)
                  .filter(entry -> !skipping || entry.progress().isSkipping())
                  .filter(entry -> !missing || hasMissedRecently(entry))
                  .limit(max)
                  .toList());
    };
  }

  private boolean isPaused(String name) {
    Entry entry = cron.find(name);
    return entry != null && entry.definition().paused();
  }

  /// Creates or replaces a schedule. If it continues with the same timing, it keeps its progress,
  /// so a run that is late or delayed by jitter still happens. Otherwise a late run counts as
  /// missed.
  private Optional<StoredSchedule> put(ScheduleDefinition definition) {
    if (!cron.fits(definition)) {
      return Optional.empty();
    }
    Entry old = cron.find(definition.name());
    boolean keepsProgress =
        old != null
            && !old.definition().paused()
            && !definition.paused()
            && old.definition().timing().equals(definition.timing());
    ScheduleProgress progress = ScheduleProgress.NONE;
    if (old != null) {
      progress = keepsProgress ? old.progress() : missWaiting(old);
      remove(old);
    }
    StoredSchedule stored =
        new StoredSchedule(definition, keepsProgress ? progress : progress.passed(now));
    insert(stored, new RunTimes(definition.withoutContent()));
    return Optional.of(stored);
  }

  /// Counts the due times that still wait for their run as missed.
  private ScheduleProgress missWaiting(Entry entry) {
    if (entry.definition().paused()) {
      return entry.progress();
    }
    RunTimes.Passed passed = entry.times().passed(entry.progress().doneUntil(), now, STEPS_MAX);
    return miss(entry, passed.count(), passed.newest());
  }

  private boolean delete(String name) {
    Entry entry = cron.find(name);
    if (entry == null) {
      turn.proveOwnership();
      return false;
    }
    remove(entry);
    return true;
  }

  private CronRun runNow(Entry entry) {
    ScheduleDefinition definition = definition(entry);
    CronRun run = items.begin(definition, now, context.runs());
    update(entry, definition, after(run, now, entry.progress()));
    return run instanceof CronRun.Sent(var position)
        ? new CronRun.Awaited(memory.transfers.awaitRun(position))
        : run;
  }

  /// Returns the whole definition of a schedule that this turn writes again. May block.
  private ScheduleDefinition definition(Entry entry) {
    if (entry.isWhole()) {
      turn.budget().reserve(MemoryPool.costOf(entry.sizeBytes()));
      return entry.definition();
    }
    return whole(List.of(entry)).getFirst().definition();
  }

  /// Returns the schedules of `entries`, and reads those that are not cached whole.
  private List<StoredSchedule> whole(List<Entry> entries) {
    List<ItemHead> unread =
        entries.stream().filter(entry -> !entry.isWhole()).map(Entry::head).toList();
    turn.budget().reserve(MemoryPool.costOf(unread));
    Iterator<StoredItem> rows =
        turn.rows()
            .withContents(unread.stream().map(StoredItem::withoutContent).toList())
            .iterator();
    List<StoredSchedule> schedules = new ArrayList<>();
    for (Entry entry : entries) {
      schedules.add(
          entry.isWhole() ? entry.stored() : StoredSchedule.decode(rows.next().content()));
    }
    return schedules;
  }

  private void update(Entry entry, ScheduleDefinition definition, ScheduleProgress progress) {
    remove(entry);
    insert(new StoredSchedule(definition, progress), entry.times());
  }

  private void remove(Entry entry) {
    cron.remove(entry);
    turn.changes().remove(entry.head());
  }

  private void insert(StoredSchedule stored, RunTimes times) {
    // Enable subqueues. A clear then does not move the low-water mark of not-ready rows, which
    // would delete the schedules.
    memory.expect(Subqueue.SCHEDULES);
    ItemHead head =
        new ItemHead(
            memory.nextNotReady(),
            memory.placedAt(turn.now()),
            turn.now(),
            turn.now(),
            Subqueue.SCHEDULES,
            0,
            0,
            "");
    StoredItem row = new StoredItem(head, stored.encode());
    turn.changes().insert(row);
    cron.add(row.head(), stored, times);
  }
}
