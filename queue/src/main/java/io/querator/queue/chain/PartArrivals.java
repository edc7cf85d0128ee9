package io.querator.queue.chain;

import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.JoinRecord;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.PartReport;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Adds the reports about ended parts to their joins. Owned by the partition loop; lives for one
/// turn.

record PartArrivals(TurnContext turn, Joins joins) {
  /// Stores the reports whose items are still waiting, and drops the others. Blocks.
  ///
  /// @return the items whose last part has ended
  List<ItemHead> add(List<PartReport> reports) {
    joins.prefetch(reports.stream().map(joins::hashOf));
    Map<Long, ItemHead> heads =
        turn.rows()
            .heads(
                reports.stream()
                    .map(PartReport::join)
                    .distinct()
                    .filter(at -> !turn.changes().writes(at))
                    .toList());
    Set<Long> results = storedResults(reports);
    List<ItemHead> complete = new ArrayList<>();
    for (PartReport report : reports) {
      KeyHash hash = joins.hashOf(report);
      JoinRecord before = joins.get(hash);
      ItemHead head = heads.get(report.join());
      if (before == null
          || before.ended() == before.total()
          || head == null
          || !turn.rows().isDelayed(head)) {
        continue;
      }
      long dueAt = ChainRows.partResult(before.number(), report.part());
      if (!results.add(dueAt)) {
        continue;
      }
      JoinRecord after = before.plus(report.ending().isCompleted());
      joins.put(hash, after);

      new ChainWriter(turn).insert(dueAt, report.encode(), turn.now(), ChainWriter.NO_EXPIRY, 0);
      turn.memory().chains.watches.changed(head.position());
      if (after.ended() == after.total()) {
        complete.add(head);
      }
    }
    return complete;
  }

  /// Returns the due times of the results that these reports would repeat. A part is reported twice
  /// if [io.querator.queue.JobCommand.FailParts] crosses its own report. One of the two reports is
  /// then a failure without an origin, so a join without failures needs no read.
  private Set<Long> storedResults(List<PartReport> reports) {
    List<DueRange> ranges = new ArrayList<>();
    for (PartReport report : reports) {
      JoinRecord join = joins.get(joins.hashOf(report));
      if (join != null && (join.failed() > 0 || report.origin().isEmpty())) {
        long dueAt = ChainRows.partResult(join.number(), report.part());
        ranges.add(new DueRange(new Due(dueAt, Long.MIN_VALUE), dueAt));
      }
    }
    return turn.rows().firsts(ranges, 1).stream()
        .flatMap(List::stream)
        .map(row -> row.due().dueAt())
        .collect(Collectors.toCollection(HashSet::new));
  }
}
