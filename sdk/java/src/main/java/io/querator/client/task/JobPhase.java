package io.querator.client.task;

import io.querator.client.message.StorageItem;
import java.util.Arrays;

/// Where a job is in its life cycle. Unlike a [JobState], it tells a delay from a back-off, and is
/// the same with and without a group.
public enum JobPhase {
  /// The job can be leased as soon as it is next in its queue or group.
  WAITING,
  /// The job waits for a time that its producer or a reschedule has set.
  DELAYED,
  /// An attempt has failed, and the job waits for its back-off to end.
  RETRYING,
  LEASED,
  /// The job was cancelled, and its handler has not ended yet.
  CANCELLING,
  WAITING_FOR_PARTS,
  WAITING_FOR_SIGNAL,
  SLEEPING,
  /// The job is on its way to the dead-letter queue.
  DEAD_LETTERING,
  /// The job is on its way back from the dead-letter queue.
  REDRIVING,
  COMPLETED,
  DEAD,
  CANCELLED,
  /// No such job is known. In a queue without `keep`, that includes a job that has ended, unless it
  /// is in the dead-letter queue.
  GONE,
  /// A phase that is newer than this client.
  UNRECOGNIZED;

  static JobPhase of(JobState state, StorageItem item) {
    // A job that is gone has no item.
    String name = item.getPhase().isEmpty() ? state.name() : item.getPhase();
    return Arrays.stream(values())
        .filter(phase -> phase.name().equalsIgnoreCase(name))
        .findFirst()
        .orElse(UNRECOGNIZED);
  }
}
