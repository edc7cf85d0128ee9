package io.querator.benchmarks.simulation;

/// The size and the workload of a simulated cluster.
///
/// @param workersPerQueue how many workers wait on each queue
/// @param itemsPerSecond the load on the whole cluster
record Shape(
    int nodes,
    int queues,
    int partitionsPerQueue,
    int workersPerQueue,
    int itemsPerSecond,
    long seed) {
  int partitions() {
    return queues * partitionsPerQueue;
  }
}
