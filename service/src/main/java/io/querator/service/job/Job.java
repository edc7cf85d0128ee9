package io.querator.service.job;

import io.querator.queue.ItemId;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.job.JobPhase;
import java.util.Comparator;

/// The row that a lookup has found for a job. The job may have moved again since.
///
/// @param id the row's id, which commands need
/// @param origin the id that the job got when it was produced
/// @param placedAt when the job last moved or ended, in microseconds since 1970
/// @param aliasedAt when the job was created, or 0 unless it was looked up by its alias
public record Job(
    PartitionSlot slot, ItemId id, ItemId origin, Stage stage, long placedAt, long aliasedAt) {
  private static final Comparator<Job> CURRENT_LAST =
      Comparator.comparingLong(Job::aliasedAt)
          .thenComparing(Job::origin)
          .thenComparing(job -> job.stage == Stage.UNFINISHED)
          .thenComparing(job -> job.stage != Stage.DYING)
          .thenComparingLong(Job::placedAt)
          .thenComparing(Job::id);

  /// The part of a job's [JobPhase] that lookups need, and that nodes exchange.
  public enum Stage {
    /// The job is waiting, delayed or leased.
    UNFINISHED,
    /// A redrive is sending the job to another queue.
    REDRIVEN,
    /// The job is on its way to the dead-letter queue, and has no kept record.
    DYING,
    COMPLETED,
    DEAD,
    CANCELLED;

    static Stage of(JobPhase phase) {
      return switch (phase) {
        case WAITING,
            DELAYED,
            RETRYING,
            LEASED,
            CANCELLING,
            WAITING_FOR_PARTS,
            WAITING_FOR_SIGNAL,
            SLEEPING ->
            UNFINISHED;
        case REDRIVING -> REDRIVEN;
        case DEAD_LETTERING -> DYING;
        case COMPLETED -> COMPLETED;
        case DEAD -> DEAD;
        case CANCELLED -> CANCELLED;
      };
    }
  }

  /// Returns the newer of two jobs with one alias, or the row that shows a job's current state.
  static Job current(Job one, Job other) {
    return CURRENT_LAST.compare(one, other) >= 0 ? one : other;
  }

  /// Whether the row records a death, after which a redrive may have created another row.
  public boolean hasDied() {
    return stage == Stage.DEAD || stage == Stage.DYING;
  }

  Job withAliasedAt(long time) {
    return new Job(slot, id, origin, stage, placedAt, time);
  }
}
