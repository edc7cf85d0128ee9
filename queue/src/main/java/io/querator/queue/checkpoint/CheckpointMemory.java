package io.querator.queue.checkpoint;

import io.querator.queue.memory.CacheShare;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.state.KeyKind;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.checkpoint.CheckpointIndex;
import io.querator.storage.state.checkpoint.DiscardRecord;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Caches the first ids and the indexes of leased jobs, so that most writes need no read. Waiting
/// jobs are not cached. Owned by the partition loop.
public final class CheckpointMemory {
  private static final int JOB_BYTES = 900;
  private static final int JOBS_MAX = 20_000;

  /// This many jobs are cached even if the node's budget is used up.
  private static final int JOBS_MIN = 64;

  final CheckpointSweep sweep = new CheckpointSweep();

  /// Whether the partition may have checkpoints. If not, no turn looks for any.
  boolean inUse;

  private boolean usesLoopAndHandlerFormat;

  private final Map<Long, String> origins = new HashMap<>();
  private final Map<String, CheckpointIndex> indexes = new HashMap<>();
  private final CacheShare budget;

  public CheckpointMemory(CacheShare budget) {
    this.budget = budget;
  }

  /// Finds out whether the partition has checkpoints. Blocks.
  public void load(PartitionStore store, Opened opened) {
    inUse = !store.state(opened, StateKind.CHECKPOINT_INDEX, "", 1).isEmpty();
    if (store
        .keysBetween(opened, DiscardRecord.START.hash(), KeyKind.DISCARDED_CHECKPOINTS.last(), 1)
        .stream()
        .anyMatch(DiscardRecord::is)) {
      sweep.request();
    }
  }

  public boolean isInUse() {
    return inUse;
  }

  /// Whether the partition has [io.querator.storage.state.JobFormatMark#LOOPS].
  public boolean usesLoopAndHandlerFormat() {
    return usesLoopAndHandlerFormat;
  }

  public void markLoopAndHandlerFormat() {
    usesLoopAndHandlerFormat = true;
  }

  /// Returns when a turn is needed even if no command arrives, or [Long#MAX_VALUE].
  public long nextStep() {
    return sweep.nextStep();
  }

  @Nullable String origin(long position) {
    return origins.get(position);
  }

  @Nullable CheckpointIndex index(String origin) {
    return indexes.get(origin);
  }

  /// Caches the job that is leased at `position`, if there is room.
  void remember(long position, CheckpointIndex index) {
    boolean hasRoom = origins.size() < JOBS_MIN || (origins.size() < JOBS_MAX && budget.room() > 0);
    if (hasRoom && isSmall(index) && origins.put(position, index.origin()) == null) {
      indexes.put(index.origin(), index);
      budget.add(JOB_BYTES);
    }
  }

  void changed(CheckpointIndex index) {
    indexes.computeIfPresent(index.origin(), (_, _) -> isSmall(index) ? index : null);
  }

  /// Whether the index fits into [#JOB_BYTES].
  private static boolean isSmall(CheckpointIndex index) {
    return index.loops().size() <= 1;
  }

  /// Forgets the job that leaves `position`.
  public void forget(long position) {
    String origin = origins.remove(position);
    if (origin != null) {
      indexes.remove(origin);
      budget.add(-JOB_BYTES);
    }
  }
}
