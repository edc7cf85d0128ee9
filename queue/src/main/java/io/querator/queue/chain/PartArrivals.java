package io.querator.queue.chain;

import io.querator.queue.turn.ItemMoves;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.JoinRecord;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.PartReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Adds the reports about ended parts to their joins. Owned by the partition loop; lives for one
/// turn.

record PartArrivals(ItemMoves moves, Joins joins) {
  /// Stores the reports whose items are still waiting, and drops the others. Blocks.
  ///
  /// @return the items whose last part has ended
  List<ItemHead> add(List<PartReport> reports) {
    joins.prefetch(reports.stream().map(report -> JoinRecord.hash(report.parent(), report.join())));
    Map<Long, ItemHead> heads =
        moves
            .rows()
            .heads(
                reports.stream()
                    .map(PartReport::join)
                    .filter(at -> !moves.changes.writes(at))
                    .toList());
    List<ItemHead> complete = new ArrayList<>();
    for (PartReport report : reports) {
      KeyHash hash = JoinRecord.hash(report.parent(), report.join());
      JoinRecord before = joins.get(hash);
      ItemHead head = heads.get(report.join());
      if (before == null || before.ended() == before.total() || head == null || !waits(head)) {
        continue;
      }
      JoinRecord after = before.plus(report.ending().isCompleted());
      joins.put(hash, after);
      long dueAt = ChainRows.partResult(after.number(), report.part());
      new ChainWriter(moves).insert(dueAt, report.encode(), moves.now, ChainWriter.NO_EXPIRY, 0);
      moves.memory.chains.watches.changed(head.position());
      if (after.ended() == after.total()) {
        complete.add(head);
      }
    }
    return complete;
  }

  /// An item of a group does not move when its timeout ends. Only its delay ends.
  private boolean waits(ItemHead head) {
    return moves.rows().waits(head)
        && (head.isScheduled() || moves.memory.flow().groups.delayOf(head.position()) != null);
  }
}
