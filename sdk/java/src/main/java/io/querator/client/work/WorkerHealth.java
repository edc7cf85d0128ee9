package io.querator.client.work;

/// The state of a worker, as its health probes report it. Only a stuck worker needs a restart.
public enum WorkerHealth {
  OK,
  /// The worker has not started, or is still declaring its queues.
  STARTING,
  /// Its lease calls fail, and it keeps retrying them.
  UNREACHABLE,
  /// It is stopping or has stopped.
  STOPPING,
  /// Handlers that ignore their cancellation hold all of its slots.
  STUCK
}
