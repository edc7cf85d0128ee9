package io.querator.queue.checkpoint;

import io.querator.queue.turn.TurnContext;
import io.querator.storage.state.checkpoint.CheckpointIndex;
import io.querator.storage.state.checkpoint.OpenLoop;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Discards the steps of a loop's current round. Owned by the partition loop; lives for one turn.
///
/// The job's other checkpoints keep their order. For example, if a signal arrived between the
/// round's steps `a` and `b`, the ids `loop, a, signal, b` become `loop, signal`. If the round has
/// too many steps for one commit, they become `a, b, loop, signal` with the first two hidden, and
/// the [CheckpointSweep] deletes those.
record RoundEnd(TurnContext turn, TurnRecords records) {
  private static final int DELETED_AT_ONCE_MAX = 250;

  /// Returns the index without the round, which the caller must store. May block.
  ///
  /// @return empty if a page of ids cannot be read. Nothing has changed then
  Optional<CheckpointIndex> discard(CheckpointIndex index, OpenLoop loop) {
    int from = Math.max(index.first(), loop.from());
    boolean atOnce =
        index.end() - from <= Math.min(DELETED_AT_ONCE_MAX, turn.memory().limits.chunkItems());
    int start = atOnce ? from : index.first();
    int pageStart = start - start % CheckpointIndex.PAGE_IDS;
    List<String> ids = records.idsFrom(index, pageStart);
    if (pageStart + ids.size() != index.end()) {
      return Optional.empty();
    }
    List<String> tail = ids.subList(start - pageStart, ids.size());
    List<String> steps = tail.stream().filter(loop::hasStep).toList();
    CheckpointIndex rest = index.withoutRound(loop, steps.size());
    if (steps.isEmpty()) {
      return Optional.of(rest);
    }
    if (atOnce) {
      tail.removeIf(loop::hasStep);
      steps.forEach(id -> index.keysToDelete(id).forEach(turn.changes()::deleteState));
    } else {
      tail.sort(Comparator.comparing(id -> !loop.hasStep(id)));
      rest = rest.discardedBelow(start + steps.size());
      turn.memory().checkpoints.sweep.addHidden(rest, turn);
    }
    return Optional.of(records.withIds(rest, pageStart, ids));
  }
}
