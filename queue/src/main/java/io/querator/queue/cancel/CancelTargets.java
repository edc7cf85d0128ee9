package io.querator.queue.cancel;

import io.querator.queue.Command;
import io.querator.queue.Outcome;
import io.querator.queue.QueueSettings;
import io.querator.storage.PartitionKey;
import io.querator.storage.state.cancel.CancelScope;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// How a partition reaches the queues in which cancelled jobs have parts. Implementations are
/// thread-safe. The defaults are for a partition that knows no queues.
public interface CancelTargets {
  /// A queue as this node knows it.
  ///
  /// @param partitions by index, including the draining ones
  record Target(QueueSettings settings, List<PartitionKey> partitions) {
    public boolean isIn(CancelScope scope) {
      return scope.covers(settings.namespace(), settings.queue());
    }
  }

  /// Returns null if this node knows no such queue. Must not block.
  default @Nullable Target queue(String name) {
    return null;
  }

  /// Returns the names of all queues. Must not block.
  default Collection<String> queueNames() {
    return List.of();
  }

  /// Returns the queues that exist, but cannot be reached until their definitions are corrected.
  default Set<String> damagedQueues() {
    return Set.of();
  }

  /// Reads the queue definitions that have changed, and returns false if that fails. Blocks.
  default boolean catchUp() {
    return true;
  }

  /// A command for one partition.
  record Request<R>(String queue, PartitionKey partition, Command<R> command) {}

  /// Sends each request once, and returns the outcomes in the same order. Blocks.
  default <R> List<Outcome<R>> executeAll(List<Request<R>> requests) {
    return Collections.nCopies(requests.size(), new Outcome.NotExecuted<>(Outcome.Reason.DELETED));
  }
}
