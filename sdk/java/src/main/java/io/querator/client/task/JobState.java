package io.querator.client.task;

import java.util.Arrays;
import java.util.Locale;

/// Where a job is in its life cycle.
public enum JobState {
  /// The job is ready for a worker.
  WAITING,
  /// The job is delayed, or waits for its next attempt.
  SCHEDULED,
  LEASED,
  WAITING_FOR_PARTS,
  WAITING_FOR_SIGNAL,
  SLEEPING,
  /// The job is on its way back from the dead-letter queue.
  REDRIVEN,
  /// The job was cancelled, and its handler has not ended yet.
  CANCELLING,
  CANCELLED,
  COMPLETED,
  DEAD,
  /// No such job is known. In a queue without `keep`, that includes a job that has ended, unless it
  /// is in the dead-letter queue.
  GONE,
  /// A state that is newer than this client.
  UNRECOGNIZED;

  static JobState of(String text) {
    String name = text.equals("split") ? WAITING_FOR_PARTS.name() : text.toUpperCase(Locale.ROOT);
    return Arrays.stream(values())
        .filter(state -> state.name().equals(name))
        .findFirst()
        .orElse(UNRECOGNIZED);
  }
}
