package io.querator.queue.chain;

import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.KeyKind;
import io.querator.storage.state.redrive.KeptJoinRecord;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Hands the results of a job's parts to the [JoinSweep] when the job's kept row is deleted. Owned
/// by the partition loop.
///
/// Stored data can have a [KeptJoinRecord] whose kept row is gone, so expired records are found by
/// their order, and not through the rows.
final class KeptJoins {
  private static final int PAGE = 250;

  /// The keys of the records that the current turn's deleted rows may have.
  private final Set<KeyHash> deleted = new HashSet<>();

  /// No record is left for a kept row with a lower position number.
  private long sweptBelow;

  /// Records that the current turn deletes a kept row.
  void deleted(ItemHead kept, ChainMemory chains) {
    if (chains.lastJoin > 0) {
      deleted.add(KeptJoinRecord.hash(kept.position()));
    }
  }

  boolean isDue(ChainMemory chains) {
    return chains.lastJoin > 0 && chains.lastKept > 0 && sweptBelow < firstKept(chains);
  }

  private static long firstKept(ChainMemory chains) {
    return chains.kept == 0 ? chains.lastKept + 1 : chains.keptFrom;
  }

  /// Must be called after the turn's commands. Blocks if kept rows were deleted.
  void release(TurnContext turn, Joins joins) {
    ChainMemory chains = turn.memory().chains;
    long first = firstKept(chains);
    if (isDue(chains)) {
      List<KeyEntry> expired =
          turn
              .rows()
              .keysBetween(
                  KeyKind.KEPT_JOIN.numbered(Math.max(0, sweptBelow - 1)),
                  KeyKind.KEPT_JOIN.numbered(first - 1),
                  PAGE)
              .stream()
              .filter(KeptJoinRecord::is)
              .toList();
      release(expired, turn, joins);
      sweptBelow = expired.size() < PAGE ? first : expired.getLast().hash().low() + 1;
    }
    deleted.removeIf(hash -> hash.low() < first);
    if (!deleted.isEmpty()) {
      release(turn.rows().keysFrom(KeyEntry.KEPT, Set.copyOf(deleted)).values(), turn, joins);
      deleted.clear();
    }
  }

  private static void release(Collection<KeyEntry> keys, TurnContext turn, Joins joins) {
    // If this turn has already removed a record, it has resumed the job.
    List<KeptJoinRecord> records =
        keys.stream()
            .filter(key -> !turn.changes().removes(key.hash()))
            .map(KeptJoinRecord::decode)
            .toList();
    joins.prefetch(records.stream().map(KeptJoinRecord::join));
    for (KeptJoinRecord record : records) {
      turn.changes().removeKey(KeptJoinRecord.hash(record.position()));
      joins.finish(record.join(), turn);
    }
  }
}
