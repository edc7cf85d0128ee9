package io.querator.storage.state.cancel;

import io.querator.storage.state.StateKey;
import io.querator.storage.state.StateKind;
import java.util.List;

/// Says that some jobs are cancelled, why, and with which rights.
///
/// @param ids the origins of the jobs or the [runs][io.querator.storage.item.JobRuns] of dead jobs,
///   at most [#IDS_MAX]
/// @param reason the caller's text, or empty
public record Cancellation(List<String> ids, String reason, CancelScope scope) {
  public static final int IDS_MAX = 1_000;

  public Cancellation {
    ids = List.copyOf(ids);
  }

  /// Returns the same reason and rights for other jobs.
  public Cancellation of(List<String> others) {
    return new Cancellation(others, reason, scope);
  }

  /// Returns a key that sorts by `number`.
  static StateKey key(StateKind kind, long number) {
    return new StateKey(kind, "%016x".formatted(number));
  }
}
