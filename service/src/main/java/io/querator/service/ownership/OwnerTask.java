package io.querator.service.ownership;

import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.thread.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Background work that runs on the node which owns a partition, such as a redrive.
///
/// Each node asks the task regularly which partitions have work, and starts a [Job] for each of
/// those that it owns. A partition has at most one job of a task at a time. The job stops when it
/// is finished or the node loses the partition, and the next owner then starts a new one.
public interface OwnerTask {
  /// The work of a task for one partition. Used by one thread at a time.
  @FunctionalInterface
  interface Job {
    /// Does the next piece of the work, and may block. If it throws, the job stops, and a new one
    /// is started after the task's [OwnerTask#backoff].
    ///
    /// @return how long to wait before the next step, or empty if the job is finished
    Optional<Duration> step();

    /// Called once after the last step, whatever the reason.
    default void stop() {}
  }

  /// Names the work in the log, for example "redrive".
  String name();

  /// Whether a queue's record allows work for this task. It is asked again only when the record
  /// changes, so the other queues cost nothing in the meantime.
  boolean appliesTo(ServedQueue queue);

  /// The partitions of a queue that have work, whichever node owns them. This runs on the service
  /// thread for every queue that the task applies to, so it must be quick.
  List<PartitionSlot> partitionsWithWork(ServedQueue queue);

  /// Creates the job for a partition that this node owns. It must not block.
  Job start(ServedQueue queue, PartitionSlot slot);

  /// How often [#partitionsWithWork] is called.
  default Duration interval() {
    return Duration.ofMillis(500);
  }

  /// How many jobs may run at a time on one node.
  default int jobsMax() {
    return Integer.MAX_VALUE;
  }

  /// How long to wait before a job that failed is started again.
  default Backoff backoff() {
    return Backoff.STORAGE;
  }
}
