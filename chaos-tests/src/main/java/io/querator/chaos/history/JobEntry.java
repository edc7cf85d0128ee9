package io.querator.chaos.history;

import java.time.Duration;
import java.util.Set;

/// An entry about one job that may be cancelled or redriven, or about one saga.
public sealed interface JobEntry extends Entry.JobControl
    permits JobEntry.Delivery,
        JobEntry.Settlement,
        JobEntry.Cancel,
        JobEntry.Answer,
        JobEntry.DeadLetter,
        JobEntry.Redrive,
        JobEntry.Deletion,
        SagaEntry {
  String CANCELLED = "cancelled";
  String CANCELLING = "cancelling";
  String COMPLETED = "completed";
  String DEAD = "dead";
  String GONE = "gone";

  /// Returns the job's origin.
  String job();

  /// How an item is related to its parent.
  enum Role {
    ROOT,
    PART,
    /// A part of a split with `require_success`.
    REQUIRED_PART,
    FOLLOW_UP,
    COPY
  }

  /// How a worker ends a lease.
  enum Action {
    COMPLETE,
    RETRY,
    RELEASE,
    REJECT,
    SPLIT,
    WAIT,
    /// The worker makes no call, and the lease expires.
    ABANDON
  }

  /// A worker has leased a job.
  ///
  /// @param span the time of the lease call
  /// @param token a name that no other delivery has
  record Delivery(Span span, String job, String token, String group, Source source)
      implements JobEntry {
    public static final Duration LEASE = Duration.ofSeconds(4);
  }

  /// Where an item came from.
  ///
  /// @param parent the origin of the item's parent, or empty
  /// @param token for a part or a follow-up, the token of the delivery that sent it
  record Source(Role role, String parent, String token) {}

  /// The call with which a worker tried to end the delivery `token`.
  record Settlement(Span span, String job, String token, Action action, Result result)
      implements JobEntry {}

  /// A call of `queue.cancel`.
  ///
  /// @param keeps whether the queue has `keep`
  /// @param state empty if the call has failed, in which case it may still have taken effect
  record Cancel(Span span, String job, String queue, boolean keeps, String state)
      implements JobEntry {
    /// Whether the response promises that the job never runs again.
    public boolean accepted() {
      return state.equals(CANCELLED) || state.equals(CANCELLING);
    }
  }

  /// A response of `queue.wait`.
  ///
  /// @param id the job's current id, which is different for each of its deaths
  record Answer(Span span, String job, String status, String id) implements JobEntry {
    public boolean ended() {
      return Set.of(COMPLETED, CANCELLED, DEAD, GONE).contains(status);
    }

    public boolean dead() {
      return status.equals(DEAD);
    }
  }

  /// A search has found the job waiting in its dead-letter queue.
  record DeadLetter(Span span, String job) implements JobEntry {}

  /// A redrive has found the job's dead letter, and has ended.
  ///
  /// @param span from the request until the redrive was listed as ended
  /// @param moved whether the redrive has moved all the dead letters that it found
  record Redrive(Span span, String job, boolean moved) implements JobEntry {}

  /// An operator began to delete the kept record of a dead job, and with it the job's checkpoints.
  record Deletion(Span span, String job) implements JobEntry {}
}
