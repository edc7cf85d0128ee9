package io.querator.client.work;

/// What a worker's [HealthProbes] report. Only a stuck worker needs a restart.
enum Health {
  OK,
  STARTING,
  UNREACHABLE,
  STOPPING,
  STUCK
}
