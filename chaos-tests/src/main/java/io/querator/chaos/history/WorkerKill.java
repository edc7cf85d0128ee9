package io.querator.chaos.history;

/// A worker process got `kill -9`. This is not an [Entry.Fault], because it is no excuse for
/// anything that the nodes do.
public record WorkerKill(Span span, String worker) implements Entry.Workflow {
  /// The beginning of the names of the workers that run sagas. The others run workflows.
  public static final String SAGA_PREFIX = "saga";

  public boolean ranSagas() {
    return worker.startsWith(SAGA_PREFIX);
  }
}
