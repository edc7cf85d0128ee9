package io.querator.chaos.workload;

/// Which clients a run has, and how hard they work.
///
/// @param nodes how many nodes serve them
/// @param loadPercent of the full rate at which clients add items; 0 if there are no clients
/// @param upgrade whether some nodes run the previous release
/// @param replicated whether the database has replicas, which adds idle queues and a queue that is
///   paused and resumed
public record Mix(int nodes, int loadPercent, boolean upgrade, boolean replicated) {}
