package io.querator.queue.chain;

import io.querator.queue.damage.Damage;
import io.querator.queue.loop.NumberedKeys;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.FinishedJoinRecord;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyKind;
import java.util.List;

/// Deletes the results of parts after their parent has split again, or has ended and is no longer
/// kept. Owned by the partition loop.

public final class JoinSweep {
  private static final int JOINS_MAX = 250;

  /// The pause when nothing is left, so that the results of small joins are deleted in batches.
  private static final long PAUSE_MICROS = 1_000_000;

  /// The [FinishedJoinRecord]s.
  final NumberedKeys finished = new NumberedKeys(KeyKind.FINISHED_JOIN);

  private long notBefore;

  public long nextStep(ChainMemory chains) {
    return chains.finishedJoins == 0 ? Long.MAX_VALUE : notBefore;
  }

  /// Deletes one page of rows. Blocks.
  public void step(TurnContext turn) {
    ChainMemory chains = turn.memory().chains;
    List<KeyEntry> joins =
        finished.first(JOINS_MAX, turn.rows()).stream().filter(FinishedJoinRecord::is).toList();
    List<DueRange> ranges =
        joins.stream()
            .map(key -> ChainRows.partResults(FinishedJoinRecord.decode(key).join(), 0))
            .toList();
    Damage damage = turn.memory().damage;
    int each =
        damage.size() + Math.max(2, turn.memory().limits.chunkItems() / Math.max(1, joins.size()));
    List<List<ItemHead>> pages = turn.rows().firsts(ranges, each);
    for (int i = 0; i < joins.size(); i++) {
      pages.get(i).stream()
          .filter(row -> !damage.has(row.position()))
          .forEach(turn.changes()::remove);
      if (pages.get(i).size() < each) {
        turn.changes().removeKey(joins.get(i).hash());
        chains.finishedJoins--;
      }
    }
    notBefore =
        joins.isEmpty() || chains.finishedJoins == 0 ? turn.now() + PAUSE_MICROS : Long.MIN_VALUE;
  }
}
