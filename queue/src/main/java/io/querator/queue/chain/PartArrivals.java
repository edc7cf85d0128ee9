package io.querator.queue.chain;

import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.JoinRecord;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.PartReport;
import io.querator.storage.state.PartResults;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Adds the reports about ended parts to their joins. Owned by the partition loop; lives for one
/// turn.

record PartArrivals(TurnContext turn, Joins joins) {
  /// Bounds the heads that one query returns, because a block can have a row for each part.
  private static final int PAGE_BLOCKS = 64;

  /// Stores the reports whose items are still waiting, and drops the others. May block.
  ///
  /// @param received the reports of accepted batches
  /// @param local the reports about parts that this turn has ended
  /// @return the items whose last part has ended
  List<ItemHead> add(List<PartReport> received, List<PartReport> local) {
    Map<Long, ItemHead> heads = parents(Stream.concat(received.stream(), local.stream()).toList());
    List<PartReport> reports = new ArrayList<>(received);
    reports.addAll(sendIfTooLarge(local, heads));
    joins.prefetch(reports.stream().map(joins::hashOf));
    Set<Long> results = storedResults(reports);
    Map<Long, List<PartReport>> byJoin = new LinkedHashMap<>();
    List<ItemHead> complete = new ArrayList<>();
    for (PartReport report : reports) {
      KeyHash hash = joins.hashOf(report);
      JoinRecord before = joins.get(hash);
      ItemHead head = heads.get(report.join());
      if (before == null
          || before.ended() == before.total()
          || head == null
          || !turn.rows().isDelayed(head)
          || !results.add(ChainRows.partResult(before.number(), report.part()))) {
        continue;
      }
      JoinRecord after = before.plus(report.ending().isCompleted());
      joins.put(hash, after);
      byJoin.computeIfAbsent(after.number(), _ -> new ArrayList<>()).add(report);
      turn.memory().chains.watches.changed(head.position());
      if (after.ended() == after.total()) {
        complete.add(head);
      }
    }
    byJoin.forEach(new ChainWriter(turn)::results);
    return complete;
  }

  /// An item must move in the turn that counts its last report. If the turn has no room for that,
  /// the report is sent like one from another partition, because only a batch can be divided.
  ///
  /// @return the other reports
  private List<PartReport> sendIfTooLarge(List<PartReport> local, Map<Long, ItemHead> parents) {
    List<PartReport> fitting = new ArrayList<>();
    Set<Long> movable = new HashSet<>();
    long room = turn.changes().movableBytes();
    for (PartReport report : local) {
      ItemHead parent = parents.get(report.join());
      if (parent != null && parent.sizeBytes() <= room && movable.add(parent.position())) {
        room -= parent.sizeBytes();
      }
      if (parent == null || movable.contains(parent.position())) {
        fitting.add(report);
      } else {
        new ChainWriter(turn)
            .report(turn.settings().queue(), turn.memory().key().bits(), report.encode());
      }
    }
    return fitting;
  }

  /// Returns the rows at which the items of `reports` began to wait, by position.
  private Map<Long, ItemHead> parents(List<PartReport> reports) {
    Map<Long, ItemHead> heads = new HashMap<>();
    Set<Long> unread = new HashSet<>();
    for (PartReport report : reports) {
      if (!turn.changes().writes(report.join())) {
        ItemHead cached = turn.memory().delayed.get(report.join());
        if (cached == null) {
          unread.add(report.join());
        } else {
          heads.put(report.join(), cached);
        }
      }
    }
    heads.putAll(turn.rows().heads(unread));
    return heads;
  }

  /// Returns the stored results that these reports would repeat, each as [ChainRows#partResult] of
  /// its own part. A part is reported twice if [io.querator.queue.JobCommand.FailParts] crosses its
  /// own report. One of the two reports is then a failure without an origin, so a join without
  /// failures needs no read.
  private Set<Long> storedResults(List<PartReport> reports) {
    Set<Long> suspects = new HashSet<>();
    Set<DueRange> blocks = new LinkedHashSet<>();
    for (PartReport report : reports) {
      JoinRecord join = joins.get(joins.hashOf(report));
      if (join != null && join.ended() > 0 && (join.failed() > 0 || report.origin().isEmpty())) {
        suspects.add(ChainRows.partResult(join.number(), report.part()));
        long first = ChainRows.partResult(join.number(), PartResults.blockOf(report.part()));
        blocks.add(
            new DueRange(new Due(first, Long.MIN_VALUE), first + PartResults.BLOCK_PARTS - 1));
      }
    }
    Set<Long> stored = new HashSet<>();
    for (List<DueRange> page :
        blocks.stream().gather(Gatherers.windowFixed(PAGE_BLOCKS)).toList()) {
      turn.rows().firsts(page, PartResults.BLOCK_PARTS).stream()
          .flatMap(List::stream)
          .flatMap(row ->
              PartResults.parts(row)
                  .mapToObj(part -> ChainRows.partResult(ChainRows.joinOf(row), part)))
          .filter(suspects::contains)
          .forEach(stored::add);
    }
    return stored;
  }
}
