package io.querator.service.catalog;

/// The result of creating, changing or deleting a queue.
public enum DefinitionResult {
  DONE,
  /// The queue already had the wanted definition, so nothing was written.
  UNCHANGED,
  /// A queue with that name already exists.
  EXISTS,
  NO_SUCH_QUEUE,
  /// The configured maximum number of queues has been reached.
  TOO_MANY_QUEUES,
  /// The configured maximum number of partitions would be exceeded.
  TOO_MANY_PARTITIONS,
  /// Every storage has the affinity 0, so no partition can be created.
  NO_STORAGE,
  /// The queue has items, so deleting it requires `force`.
  NOT_EMPTY,
  /// The queue is another queue's dead-letter queue, so deleting it requires `force`.
  IS_DEAD_QUEUE,
  /// Every attempt conflicted with a concurrent change of the queue or of a partition's owner.
  CONTENDED,
  /// The node is shutting down.
  SHUTDOWN,
  /// The node is shutting down, and other nodes can handle the request.
  LEFT
}
