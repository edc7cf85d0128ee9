package io.querator.storage.job;

import io.querator.storage.item.ItemChain;
import io.querator.storage.item.Position;

/// How far a job has come in its workflow. A job between two steps has the same [JobPhase] as one
/// that has never run, so [JobRules#duplicate] needs both.
public enum JobProgress {
  NONE,
  /// The job has checkpoints or signals, has waited for a signal or a time, or has split without
  /// parts.
  STARTED,
  /// The last thing for which the job has waited was its parts.
  AFTER_PARTS;

  public static JobProgress of(ItemChain chain, boolean hasCheckpoints) {
    ItemChain.Split split = chain.split();
    ItemChain.Wait wait = chain.lastWait();
    if (split != null
        && split.total() > 0
        && (wait == null || Position.number(wait.position()) < Position.number(split.join()))) {
      return AFTER_PARTS;
    }
    return split != null || wait != null || hasCheckpoints ? STARTED : NONE;
  }
}
