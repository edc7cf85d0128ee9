package io.querator.queue;

import io.querator.storage.PartitionKey;
import java.util.List;

/// What happened to items of a partition.
sealed interface Event {
  PartitionKey partition();

  record Added(PartitionKey partition, List<String> names) implements Event {}

  record Completed(PartitionKey partition, List<String> names) implements Event {}

  /// @param byQueue whether the queue's back-off says when they come back
  record Retried(PartitionKey partition, List<String> names, boolean byQueue) implements Event {}

  /// @param delayed whether they come back later, to other places
  record Released(PartitionKey partition, List<String> names, boolean delayed) implements Event {}

  record Deleted(PartitionKey partition, List<String> names) implements Event {}

  /// Sent to another queue, if they were ready.
  record Redriven(PartitionKey partition, List<String> names) implements Event {}

  record Cleared(PartitionKey partition, RemovalCommand.Clear clear) implements Event {}
}
