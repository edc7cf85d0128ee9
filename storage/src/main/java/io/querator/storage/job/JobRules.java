package io.querator.storage.job;

/// What each operation does to a job in each [JobPhase]. To change a cell of the life cycle, change
/// it here. The callers find the job and carry out the decision, but do not decide themselves.
///
/// What happens when a lease ends is in the partition loop's `Attempts`.
public final class JobRules {
  private JobRules() {}

  /// How an existing job counts for a new item with the same identity.
  public enum Duplicate {
    /// It prevents every new unique item.
    WAITING,
    /// It prevents a new item with `unique: done`. With `unique: waiting`, the item runs after it.
    RUNNING,
    NONE
  }

  /// A job in the middle of its workflow has already read its input, so a new item must run after
  /// it and must not delete it. But a reminder that each new item resets is a sleeping job too, so
  /// for signals and sleeps, the producer decides. A deduplication period ignores the phase.
  ///
  /// @param protectsStarted the new item's `protect_started`
  public static Duplicate duplicate(JobPhase phase, JobProgress progress, boolean protectsStarted) {
    Duplicate started = protectsStarted ? Duplicate.RUNNING : Duplicate.WAITING;
    return switch (phase) {
      case WAITING, DELAYED, RETRYING ->
          switch (progress) {
            case NONE -> Duplicate.WAITING;
            case STARTED -> started;
            case AFTER_PARTS -> Duplicate.RUNNING;
          };
      case WAITING_FOR_SIGNAL, SLEEPING -> started;
      case LEASED, WAITING_FOR_PARTS -> Duplicate.RUNNING;
      // A cancelled job will not be completed, so it must not take the place of a new one.
      case CANCELLING, DEAD_LETTERING, REDRIVING, COMPLETED, DEAD, CANCELLED -> Duplicate.NONE;
    };
  }

  /// Whether a new item with `replace` deletes the job. It never deletes one that counts as
  /// running.
  public static boolean replace(JobPhase phase, JobProgress progress, boolean protectsStarted) {
    return switch (phase) {
      case WAITING, DELAYED, RETRYING, WAITING_FOR_SIGNAL, SLEEPING ->
          duplicate(phase, progress, protectsStarted) == Duplicate.WAITING;
      case LEASED, WAITING_FOR_PARTS -> false;
      case CANCELLING, DEAD_LETTERING, REDRIVING, COMPLETED, DEAD, CANCELLED -> false;
    };
  }

  /// Whether `storage/items.run` without a time ends the job's delay or wait.
  ///
  /// @param protectsJoins the request's `protect_joins`
  public static boolean runNow(JobPhase phase, boolean protectsJoins) {
    return switch (phase) {
      case DELAYED, RETRYING, WAITING_FOR_SIGNAL, SLEEPING -> true;
      // The job would continue without its open parts, which a gather of the SDKs does not survive.
      case WAITING_FOR_PARTS -> !protectsJoins;
      case WAITING, LEASED, CANCELLING, DEAD_LETTERING, REDRIVING, COMPLETED, DEAD, CANCELLED ->
          false;
    };
  }

  /// Whether `storage/items.run` moves the job to another time.
  public static boolean reschedule(JobPhase phase) {
    return switch (phase) {
      case WAITING, DELAYED, RETRYING -> true;
      // A join or a wait is tied to the job's position.
      case WAITING_FOR_PARTS, WAITING_FOR_SIGNAL, SLEEPING -> false;
      case LEASED, CANCELLING, DEAD_LETTERING, REDRIVING, COMPLETED, DEAD, CANCELLED -> false;
    };
  }

  public enum Cancel {
    /// The job ends at once.
    END,
    /// The job ends when its lease does.
    MARK,
    /// The job stays cancelled, and its parts get the cancellation again.
    REPEAT,
    /// The job stays dead, and its parts are cancelled.
    PARTS,
    TOO_LATE
  }

  /// @param partsOfDead the request's `cancel_parts`
  public static Cancel cancel(JobPhase phase, boolean partsOfDead) {
    return switch (phase) {
      case WAITING, DELAYED, RETRYING, WAITING_FOR_PARTS, WAITING_FOR_SIGNAL, SLEEPING ->
          Cancel.END;
      case LEASED, CANCELLING -> Cancel.MARK;
      case CANCELLED -> Cancel.REPEAT;
      case DEAD -> partsOfDead ? Cancel.PARTS : Cancel.TOO_LATE;
      case DEAD_LETTERING, REDRIVING, COMPLETED -> Cancel.TOO_LATE;
    };
  }

  /// Whether a signal is stored for the job.
  ///
  /// @param isResumable whether the job has checkpoints, and goes to a dead-letter queue if it dies
  public static boolean signal(JobPhase phase, boolean isResumable) {
    return switch (phase) {
      case WAITING,
          DELAYED,
          RETRYING,
          LEASED,
          CANCELLING,
          WAITING_FOR_PARTS,
          WAITING_FOR_SIGNAL,
          SLEEPING ->
          true;
      // After its repair, the job would otherwise wait for a signal that has already been sent.
      case DEAD -> isResumable;
      case DEAD_LETTERING, REDRIVING, COMPLETED, CANCELLED -> false;
    };
  }

  /// Whether a redrive with `rerun_step` may clear a step of the job.
  ///
  /// @param isResumable see [#signal]
  public static boolean rerunStep(JobPhase phase, boolean isResumable) {
    return switch (phase) {
      case DEAD -> isResumable;
      // A worker may already have acted on the stored rejection.
      case WAITING,
          DELAYED,
          RETRYING,
          LEASED,
          CANCELLING,
          WAITING_FOR_PARTS,
          WAITING_FOR_SIGNAL,
          SLEEPING ->
          false;
      case DEAD_LETTERING, REDRIVING, COMPLETED, CANCELLED -> false;
    };
  }

  public enum Redrive {
    SEND,
    /// The job stays, and the redrive reports it as leased.
    REPORT_LEASED,
    IGNORE
  }

  /// The phase is that in the queue from which the redrive takes items, which is normally a
  /// dead-letter queue. A redrive reads only the queued rows, which include the delayed jobs of
  /// groups.
  public static Redrive redrive(JobPhase phase, boolean hasGroup) {
    return switch (phase) {
      case WAITING -> Redrive.SEND;
      case DELAYED, RETRYING, WAITING_FOR_PARTS, WAITING_FOR_SIGNAL, SLEEPING ->
          hasGroup ? Redrive.SEND : Redrive.IGNORE;
      case LEASED, CANCELLING -> Redrive.REPORT_LEASED;
      case DEAD_LETTERING, REDRIVING, COMPLETED, DEAD, CANCELLED -> Redrive.IGNORE;
    };
  }

  /// Whether the job dies once its expiry time has passed. Only queued rows are checked.
  public static boolean expire(JobPhase phase, boolean hasGroup) {
    return switch (phase) {
      case WAITING -> true;
      // Without a group, the job gets a new expiry time when it wakes. With a group, it has got one
      // when its delay began, unless that delay is a back-off shorter than the expire timeout.
      case DELAYED, RETRYING, WAITING_FOR_PARTS, WAITING_FOR_SIGNAL, SLEEPING -> hasGroup;
      // The job is checked when its lease runs out.
      case LEASED, CANCELLING -> false;
      case DEAD_LETTERING, REDRIVING, COMPLETED, DEAD, CANCELLED -> false;
    };
  }

  /// Whether `querator export` writes the job, which an import would then run again.
  public static boolean export(JobPhase phase) {
    return switch (phase) {
      case WAITING,
          DELAYED,
          RETRYING,
          LEASED,
          WAITING_FOR_PARTS,
          WAITING_FOR_SIGNAL,
          SLEEPING,
          DEAD_LETTERING,
          REDRIVING ->
          true;
      case CANCELLING, COMPLETED, DEAD, CANCELLED -> false;
    };
  }
}
