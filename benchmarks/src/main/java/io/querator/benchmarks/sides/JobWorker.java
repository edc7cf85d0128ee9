package io.querator.benchmarks.sides;

import java.io.IOException;
import java.util.concurrent.TimeoutException;

/// The worker of each product, as its users would set it up, with a handler that only counts.
enum JobWorker {
  QUERATOR,
  QUERATOR_PREFETCHING,
  QUERATOR_SPRING,
  RABBITMQ,
  DB_SCHEDULER,
  JOBRUNR;

  /// How many jobs a worker may hold beyond those that run. RabbitMQ's manual recommends 100 to 300
  /// for throughput.
  static final int PREFETCH = 300;

  /// A worker that has been started.
  interface Running extends AutoCloseable {
    @Override
    void close();
  }

  /// @param address says where the queue is, in the form of each product
  /// @param handler runs for each job
  Running start(String address, int concurrency, Runnable handler)
      throws IOException, TimeoutException {
    return switch (this) {
      case QUERATOR -> JavaJobsSide.work(address, concurrency, 0, handler);
      case QUERATOR_PREFETCHING -> JavaJobsSide.work(address, concurrency, PREFETCH, handler);
      case QUERATOR_SPRING -> SpringJobsSide.work(address, concurrency, handler);
      case RABBITMQ -> RabbitMqSide.work(address, concurrency, handler);
      case DB_SCHEDULER -> DbSchedulerSide.work(address, concurrency, handler);
      case JOBRUNR -> JobRunrSide.work(address, concurrency, handler);
    };
  }
}
