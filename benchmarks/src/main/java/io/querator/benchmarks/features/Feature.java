package io.querator.benchmarks.features;

import java.util.Locale;
import java.util.function.Function;

/// The workloads. Each one covers an item's whole life, from its produce to its completion, unless
/// its description says otherwise.
enum Feature {
  PLAIN(5_000, Workloads::plain),
  KEEP(5_000, Workloads::keep),
  GROUPS(5_000, Workloads::groups),
  TENANTS(5_000, Workloads::tenants),
  DELAYS(10_000, Workloads::delays),
  RETRIES(10_000, Workloads::retries),
  DEAD_LETTERS(5_000, Workloads::deadLetters),
  REDRIVES(10_000, Workloads::redrives),
  COPIES(3_000, Workloads::copies),
  TOPICS(3_000, Workloads::topics),
  JOINS(3_000, Workloads::joins),
  STEPS(1_000, Workloads::steps),
  OUTBOX(5_000, Workloads::outbox),
  PUSH(1_000, Workloads::push),
  SQS(1_000, Workloads::sqs);

  private static final int UNFINISHED_BYTES_MAX = 32 << 20;

  private final int unfinishedMax;
  private final Function<Trial, Source> workload;

  Feature(int unfinishedMax, Function<Trial, Source> workload) {
    this.unfinishedMax = unfinishedMax;
    this.workload = workload;
  }

  /// Producers pause while this many items have not arrived, so that a trial ends soon after they
  /// stop. Slow features have a lower limit, and those whose items wait have a higher one. This is
  /// also the size of a [Source.Backlog].
  int unfinishedMax(int payloadBytes) {
    return Math.min(unfinishedMax, UNFINISHED_BYTES_MAX / payloadBytes);
  }

  /// Creates the queues and starts the consumers.
  Source start(Trial trial) {
    return workload.apply(trial);
  }

  /// The feature whose rate this one is compared with.
  Feature baseline() {
    return this == TOPICS || this == COPIES ? COPIES : PLAIN;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
