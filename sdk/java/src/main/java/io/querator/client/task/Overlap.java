package io.querator.client.task;

/// What a scheduled run does while the job of an earlier run is not done.
public enum Overlap {
  /// It adds no job. This is the default.
  SKIP,
  /// Its job waits for the earlier one.
  QUEUE,
  /// Its job may run beside the earlier one.
  ALLOW
}
