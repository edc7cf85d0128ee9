package io.querator.benchmarks.chains;

/// One round of a throughput test, or one sample of a latency.
interface Measurement {
  double take() throws InterruptedException;
}
