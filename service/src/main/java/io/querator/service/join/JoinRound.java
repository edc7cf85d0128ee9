package io.querator.service.join;

import io.querator.queue.InspectCommand;
import io.querator.queue.JobCommand;
import io.querator.queue.chain.ChainReader;
import io.querator.queue.memory.LowWaterMarks;
import io.querator.queue.model.BlockedJoins;
import io.querator.queue.model.Suspension;
import io.querator.service.browse.HeadPages;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Subqueue;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Gatherers;

/// One examination of a partition's waiting joins. Used by one thread.
///
/// All joins are checked for deleted queues, which needs only their own rows. A search for parts
/// costs more, so each round diagnoses only the next batch of joins, and keeps the earlier findings
/// about the others.
final class JoinRound {
  private static final int BATCH_JOINS = 200;
  private static final int BATCH_PARTS = 10_000;
  private static final int BLOCKED_MAX = 1_000;
  private static final long TIMEOUT_MICROS = 5_000_000;

  /// A younger join is not diagnosed.
  private static final long AGE_MICROS_MIN = 1_000_000;

  /// @param blocked the blocked joins, by position
  /// @param after the next batch starts after this position
  record Findings(Map<Long, BlockedJoins.Example> blocked, long after) {
    static final Findings NONE = new Findings(Map.of(), Long.MIN_VALUE);
  }

  private final JoinWatch watch;
  private final InstantSource calendar;
  private final PartitionSlot slot;
  private final ExtraPages rows;
  private final Findings before;
  private final ChainReader reader;
  private final DeletedQueues deleted;
  private final Map<Long, BlockedJoins.Example> blocked = new HashMap<>();
  private final TreeMap<Long, OpenJoin> batch = new TreeMap<>();
  private int batchParts;

  /// The position of the first join that is left to a later round.
  private long batchEnd = Long.MAX_VALUE;

  JoinRound(
      JoinWatch watch,
      InstantSource calendar,
      PartitionSlot slot,
      ExtraPages rows,
      Findings before) {
    this.watch = watch;
    this.calendar = calendar;
    this.slot = slot;
    this.rows = rows;
    this.before = before;
    reader = new ChainReader(rows.partition().store(), rows.partition().opened());
    deleted =
        watch.deletedQueues(reports -> rows.ask(new JobCommand.FailParts(reports), deadline()));
  }

  /// @throws StorageException if the partition or its storage is unavailable
  Findings run() {
    readJoins();
    deleted.flush();
    List<JoinSurvey.Result> results =
        watch.survey(slot, reader, rows.memory(), deadline()).of(List.copyOf(batch.values()));
    JoinDiagnosis diagnosis = watch.diagnosis(rows.memory(), deadline());
    for (JoinSurvey.Result result : results) {
      long position = result.join().address().position();
      Optional<BlockedJoins.Example> found = diagnosis.ofJoin(result, databaseTime());
      // A search that was cut short does not disprove an earlier finding.
      if (found.isPresent()
          || result.open().stream().noneMatch(part -> part.state() == PartState.UNKNOWN)) {
        blocked.remove(position);
      }
      if (found.isPresent() && blocked.size() < BLOCKED_MAX) {
        blocked.put(position, found.get());
      }
    }
    rows.ask(new JobCommand.ReportBlocked(BlockedJoins.of(blocked.values())), deadline());
    return new Findings(
        Map.copyOf(blocked), batchEnd == Long.MAX_VALUE ? Long.MIN_VALUE : batchEnd - 1);
  }

  private void readJoins() {
    List<Long> inGroups = rows.ask(new JobCommand.JoinsInGroups(), deadline());
    for (List<Long> page :
        inGroups.stream().sorted().gather(Gatherers.windowFixed(BATCH_JOINS)).toList()) {
      read(
          reader
              .store()
              .heads(reader.opened(), page.stream().mapToLong(Long::longValue).toArray()));
    }
    LowWaterMarks marks = rows.ask(new InspectCommand.Describe(new long[0]), deadline()).marks();
    // A split resets the attempts, and sets an expiry time that has passed when the item wakes.
    HeadPages.Source delayed =
        new HeadPages(reader.store(), reader.opened())
            .byDue(new DueRange(Due.FIRST, Subqueue.MIN - 1))
            .where(head ->
                head.attempts() == 0
                    && head.expireAt() <= head.delayedUntil()
                    && marks.isLive(head));
    for (List<ItemHead> page = delayed.next(); !page.isEmpty(); page = delayed.next()) {
      read(page);
    }
  }

  private void read(List<ItemHead> heads) {
    rows.read(
        heads,
        ItemChain::mayHaveSplit,
        page ->
            page.stream()
                .filter(row ->
                    Suspension.ofDelayed(row.head(), row.extra().chain()) == Suspension.PARTS)
                .forEach(this::visit));
  }

  private void visit(ExtraPages.Row row) {
    OpenJoin join = OpenJoin.of(slot, row.head(), row.extra(), true);
    deleted.failParts(join, row.head().sizeBytes(), reader);
    long position = join.address().position();
    BlockedJoins.Example known = before.blocked().get(position);
    if (known != null) {
      blocked.put(position, known);
    }
    if (before.after() < position
        && position < batchEnd
        && databaseTime() - join.since() >= AGE_MICROS_MIN) {
      batch.put(position, join);
      batchParts += join.split().total();
    }
    while (batch.size() > BATCH_JOINS || batchParts > BATCH_PARTS) {
      batchEnd = batch.lastKey();
      batchParts -= batch.pollLastEntry().getValue().split().total();
    }
  }

  private long databaseTime() {
    return Micros.of(calendar.instant()) + rows.partition().stats().clockOffset();
  }

  private long deadline() {
    return watch.now() + TIMEOUT_MICROS;
  }
}
