package io.querator.queue.model;

import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemHead;
import io.querator.storage.job.JobPhase;
import org.jspecify.annotations.Nullable;

/// Why an item is *suspended*: its worker has split it, and it continues later in its workflow.
public enum Suspension {
  PARTS(JobPhase.WAITING_FOR_PARTS),
  SIGNAL(JobPhase.WAITING_FOR_SIGNAL),
  SLEEP(JobPhase.SLEEPING);

  private final JobPhase phase;

  Suspension(JobPhase phase) {
    this.phase = phase;
  }

  /// Returns the name of the state in the API.
  public String text() {
    return phase.text();
  }

  /// Returns null for a job that is not suspended.
  public static @Nullable Suspension of(JobPhase phase) {
    return switch (phase) {
      case WAITING_FOR_PARTS -> PARTS;
      case WAITING_FOR_SIGNAL -> SIGNAL;
      case SLEEPING -> SLEEP;
      case WAITING,
          DELAYED,
          RETRYING,
          LEASED,
          CANCELLING,
          DEAD_LETTERING,
          REDRIVING,
          COMPLETED,
          DEAD,
          CANCELLED ->
          null;
    };
  }

  /// Like [#of(JobPhase)], for a row that is known to be delayed or to delay its group.
  public static @Nullable Suspension ofDelayed(ItemHead row, ItemChain chain) {
    return of(JobPhase.of(row, chain, JobPhase.Hold.GROUP_DELAY));
  }
}
