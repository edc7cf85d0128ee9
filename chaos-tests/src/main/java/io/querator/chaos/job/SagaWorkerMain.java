package io.querator.chaos.job;

import io.querator.chaos.history.History;
import io.querator.client.work.Codec;
import io.querator.client.work.Worker;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/// A worker process, which runs [Saga]s with the Java SDK until it is killed.
final class SagaWorkerMain {
  private static final int CONCURRENCY = 16;

  private SagaWorkerMain() {}

  /// @param arguments see [io.querator.chaos.workload.WorkerProcesses]
  public static void main(String[] arguments) throws IOException {
    Path file = Path.of(arguments[2]);
    JobCalls calls =
        JobCalls.to(URI.create(arguments[0]), new History(file), Long.parseLong(arguments[3]));
    AtomicLong attempts = new AtomicLong();
    Worker.builder(calls.client(), JobQueue.SAGAS.text)
        .handle(Saga.PARCEL, Codec.text(), _ -> {})
        .handle(
            Codec.text(),
            item ->
                new Saga(
                        calls,
                        item,
                        arguments[1] + "-" + attempts.incrementAndGet(),
                        file.resolveSibling(""))
                    .run())
        .concurrency(CONCURRENCY)
        .build()
        .start();
    // The input ends when the run's process is gone, however it has ended.
    System.in.transferTo(OutputStream.nullOutputStream());
    Runtime.getRuntime().halt(0);
  }
}
