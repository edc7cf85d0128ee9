package io.querator.queue.checkpoint;

import io.querator.queue.ItemId;
import io.querator.queue.change.TurnChanges;
import io.querator.queue.damage.Damage;
import io.querator.queue.loop.NumberedKeys;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.PartitionKey;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.KeyKind;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.checkpoint.CheckpointIndex;
import io.querator.storage.state.checkpoint.DiscardRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Deletes the checkpoints that [DiscardRecord]s name, one page in each turn. Owned by the
/// partition loop.
final class CheckpointSweep {
  private static final int JOBS_MAX = 250;
  private static final int CHECKPOINTS_MAX = 1_000;

  /// A checkpoint that may be large counts as this many, which bounds the bytes that a turn
  /// deletes.
  private static final int LARGE_COST = 4;

  /// The pause when nothing is left, so that the checkpoints of small jobs are deleted in batches.
  private static final long PAUSE_MICROS = 1_000_000;

  private final NumberedKeys discards = new NumberedKeys(KeyKind.DISCARDED_CHECKPOINTS);
  private boolean hasWork;
  private long notBefore = Long.MIN_VALUE;

  /// The checkpoints of one job from [CheckpointIndex#deleted] up to but excluding `to`.
  private record Slice(CheckpointIndex index, int to) {}

  void request() {
    hasWork = true;
  }

  /// Schedules the deletion of a job's checkpoints; see [DiscardRecord#before].
  void add(String origin, long before, TurnChanges changes) {
    discards.add(discard(origin, before), changes);
    request();
  }

  /// Schedules the deletion of the checkpoints that `index` hides, unless that is under way.
  /// Blocks.
  void addHidden(CheckpointIndex index, TurnContext turn) {
    KeyHash hash = discard(index.origin(), index.generation()).hash();
    if (turn.changes().removes(hash)
        || turn.rows().keysFrom(KeyEntry.KEPT, Set.of(hash)).isEmpty()) {
      add(index.origin(), index.generation(), turn.changes());
    }
  }

  private static KeyEntry discard(String origin, long before) {
    ItemId id = ItemId.parse(origin);
    return new DiscardRecord(before, id.second(), id.partition().bits(), id.serial()).encode();
  }

  long nextStep() {
    return hasWork ? notBefore : Long.MAX_VALUE;
  }

  /// Deletes one page. Must be called before the turn changes any checkpoint. Blocks.
  void step(TurnContext turn, TurnRecords records) {
    Damage damage = turn.memory().damage;
    List<DiscardRecord> jobs =
        discards.first(JOBS_MAX + damage.size(), turn.rows()).stream()
            .filter(DiscardRecord::is)
            .map(DiscardRecord::decode)
            .filter(job -> !damage.holdsJobs() || !damage.holdsJob(origin(job)))
            .limit(JOBS_MAX)
            .toList();
    records.prefetchIndexes(jobs.stream().map(CheckpointSweep::origin).toList());
    List<Slice> slices = new ArrayList<>();
    int room = Math.min(CHECKPOINTS_MAX, turn.memory().limits.chunkItems());
    hasWork = jobs.size() == JOBS_MAX;
    for (DiscardRecord job : jobs) {
      CheckpointIndex stored = records.index(origin(job));
      CheckpointIndex index = stored.generation() < job.before() ? stored.discarded() : stored;
      int cost = index.usage().hadLarge() ? LARGE_COST : 1;
      int to = Math.min(index.first(), index.deleted() + Math.ceilDiv(room, cost));
      room = Math.max(0, room - cost * (to - index.deleted()));
      slices.add(new Slice(index, to));
      records.put(index.deletedBelow(to));
      if (to < index.first()) {
        hasWork = true;
        break;
      }
      turn.changes().removeKey(job.encode().hash());
    }
    delete(slices, records.reader, turn.changes());
    notBefore = hasWork ? Long.MIN_VALUE : turn.now() + PAUSE_MICROS;
  }

  private static void delete(List<Slice> slices, CheckpointReader reader, TurnChanges changes) {
    Map<StateKey, StateEntry> pages =
        reader.read(
            slices.stream()
                .flatMap(one -> one.index().pageKeys(one.index().deleted(), one.to()).stream())
                .toList());
    for (Slice slice : slices) {
      CheckpointIndex index = slice.index();
      int endOfFullPages = slice.to() - slice.to() % CheckpointIndex.PAGE_IDS;
      for (String id : index.ids(index.deleted(), slice.to(), pages)) {
        index.keysToDelete(id).forEach(changes::deleteState);
      }
      index.pageKeys(index.deleted(), endOfFullPages).forEach(changes::deleteState);
    }
  }

  private static String origin(DiscardRecord job) {
    return new ItemId(job.second(), new PartitionKey(job.partition()), job.serial()).toString();
  }
}
