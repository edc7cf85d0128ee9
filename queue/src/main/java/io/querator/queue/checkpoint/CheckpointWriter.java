package io.querator.queue.checkpoint;

import io.querator.queue.CheckpointRequest;
import io.querator.queue.WriteResult;
import io.querator.queue.checkpoint.TurnRecords.Name;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.Position;
import io.querator.storage.state.checkpoint.CheckpointIndex;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import io.querator.storage.state.checkpoint.JobUsage;
import io.querator.storage.state.checkpoint.Round;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decides whether a write wins and is within the job's limits, and stores it. The caller checks
/// who may write. Owned by the partition loop; lives for one turn. Its methods may block.
record CheckpointWriter(TurnContext turn, TurnRecords records) {
  WriteResult write(String origin, CheckpointRecord checkpoint, boolean replace) {
    CheckpointIndex index = records.index(origin);
    Round round = checkpoint.round();
    if (round.isStep()
        && index.loop(round.loop()).filter(loop -> loop.round() == round.number()).isEmpty()) {
      return WriteResult.Refused.WRONG_ROUND;
    }
    CheckpointRecord earlier = records.find(Name.of(origin, checkpoint));
    if (round.isLoop()) {
      return earlier == null ? start(index, checkpoint) : advance(index, checkpoint, earlier);
    }
    if (earlier != null && earlier.round().isLoop()) {
      return WriteResult.Refused.WRONG_ROUND;
    }
    return earlier == null || replace
        ? storeIfRoom(index, checkpoint, earlier)
        : new WriteResult.Stored(earlier, false);
  }

  private WriteResult start(CheckpointIndex index, CheckpointRecord loop) {
    if (loop.round().number() != 1) {
      return WriteResult.Refused.WRONG_ROUND;
    }
    return index.loops().size() < WriteResult.JOB_LOOPS_MAX
        ? storeIfRoom(index, loop, null)
        : WriteResult.Refused.TOO_MANY_LOOPS;
  }

  /// A full job can advance too, because that is how it gets room again.
  private WriteResult advance(
      CheckpointIndex index, CheckpointRecord next, CheckpointRecord current) {
    Round round = current.round();
    if (round.finished() || round.number() >= next.round().number()) {
      return new WriteResult.Stored(current, false);
    }
    if (!round.isLoop() || round.number() + 1 != next.round().number()) {
      return WriteResult.Refused.WRONG_ROUND;
    }
    Optional<CheckpointIndex> rest =
        index
            .loop(current.name())
            .flatMap(loop -> new RoundEnd(turn, records).discard(index, loop));
    return rest.isEmpty() ? WriteResult.Refused.UNREADABLE : store(rest.get(), next, current);
  }

  private WriteResult storeIfRoom(
      CheckpointIndex index, CheckpointRecord checkpoint, @Nullable CheckpointRecord replaced) {
    JobUsage usage = index.usage();
    if (replaced == null && usage.count(checkpoint.kind()) >= WriteResult.JOB_CHECKPOINTS_MAX) {
      return WriteResult.Refused.TOO_MANY;
    }
    if (usage.bytes(checkpoint.kind()) >= WriteResult.JOB_BYTES_MAX
        && checkpoint.valueBytes() > (replaced == null ? 0 : replaced.valueBytes())) {
      return WriteResult.Refused.TOO_LARGE;
    }
    return store(
        index.isEmpty() ? index.withGeneration(nextNumber()) : index, checkpoint, replaced);
  }

  private WriteResult store(
      CheckpointIndex before, CheckpointRecord checkpoint, @Nullable CheckpointRecord replaced) {
    Round round = checkpoint.round();
    String id = before.id(checkpoint.kind().isSignal(), checkpoint.name(), round);
    CheckpointIndex index = before.counting(id, checkpoint, replaced);
    if (replaced == null) {
      index = index.plus(id, records::putPage);
    }
    if (round.isLoop() && !round.finished()) {
      index = index.withRound(checkpoint.name(), round.number());
    }
    CheckpointRecord stored = checkpoint.storedAt(turn.now());
    records.put(index.recordKey(id), stored);
    records.put(index);
    return new WriteResult.Stored(stored, true);
  }

  /// Ignores the job's limits, because a record is only added in place of a deleted one.
  ///
  /// @return false if a page of ids cannot be read. Nothing has changed then
  boolean clear(CheckpointRequest.ClearStep step) {
    CheckpointIndex index = records.index(step.origin());
    int start = index.first() - index.first() % CheckpointIndex.PAGE_IDS;
    List<String> ids = records.idsFrom(index, start);
    if (start + ids.size() != index.end()) {
      return false;
    }
    int unchanged = ids.size();
    for (CheckpointRecord rejection : step.rejections()) {
      CheckpointRecord stored = records.find(Name.of(step.origin(), rejection));
      if (stored != null) {
        String id = index.id(false, stored.name(), stored.round());
        unchanged = Math.min(unchanged, ids.indexOf(id));
        ids.remove(id);
        records.delete(index, id);
        index = index.discounting(id, stored);
      }
    }
    unchanged -= unchanged % CheckpointIndex.PAGE_IDS;
    index = records.withIds(index, start + unchanged, ids.subList(unchanged, ids.size()));
    records.put(index);
    for (CheckpointRecord attempts : step.attempts()) {
      // An index without checkpoints is deleted, and so loses its generation.
      var _ =
          store(
              records.index(step.origin()).withGeneration(index.generation()),
              attempts,
              records.find(Name.of(step.origin(), attempts)));
    }
    return true;
  }

  /// Returns a number that is higher than every generation so far.
  long nextNumber() {
    return Position.number(turn.memory().nextNotReady());
  }
}
