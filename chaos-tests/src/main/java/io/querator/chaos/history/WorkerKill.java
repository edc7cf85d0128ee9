package io.querator.chaos.history;

/// A worker process of the workflows got `kill -9`. This is not an [Entry.Fault], because it is no
/// excuse for anything that the nodes do.
public record WorkerKill(Span span, String worker) implements Entry.Workflow {}
