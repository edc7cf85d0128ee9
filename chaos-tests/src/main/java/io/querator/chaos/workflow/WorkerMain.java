package io.querator.chaos.workflow;

import io.querator.chaos.history.Attempt;
import io.querator.chaos.history.History;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import io.querator.client.QueratorClient;
import io.querator.client.work.Codec;
import io.querator.client.work.Item;
import io.querator.client.work.NewItem;
import io.querator.client.work.Parts;
import io.querator.client.work.Reject;
import io.querator.client.work.Worker;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// A worker process, which runs the [Programs] with the Java SDK until it is killed. It writes each
/// attempt to a file before the SDK makes the call, so no call can take effect unrecorded.
final class WorkerMain {
  private static final int CONCURRENCY = 16;

  private final String name;
  private final History attempts;
  private final long startNanos;
  private final AtomicLong tokens = new AtomicLong();

  private WorkerMain(String name, History attempts, long startNanos) {
    this.name = name;
    this.attempts = attempts;
    this.startNanos = startNanos;
  }

  /// @param arguments see [io.querator.chaos.workload.WorkerProcesses]
  public static void main(String[] arguments) throws IOException {
    WorkerMain main =
        new WorkerMain(
            arguments[1], new History(Path.of(arguments[2])), Long.parseLong(arguments[3]));
    Worker.builder(QueratorClient.to(URI.create(arguments[0])), WorkflowQueues.WORKED)
        .handle(Codec.text(), main::handle)
        .concurrency(CONCURRENCY)
        .build()
        .start();
    // The input ends when the run's process is gone, however it has ended.
    System.in.transferTo(OutputStream.nullOutputStream());
    Runtime.getRuntime().halt(0);
  }

  private void handle(Item<String> item) throws IOException, InterruptedException {
    long start = System.nanoTime() - startNanos;
    String token = name + "-" + tokens.incrementAndGet();
    Attempt.Delivery delivery = delivery(item);
    Attempt.Decision decision = new Programs(delivery, token).run(item::progress);
    Span span = new Span(start, System.nanoTime() - startNanos);
    attempts.addAndFlush(new Attempt(span, token, delivery, decision, Result.UNKNOWN));
    List<NewItem> sent = decision.sent().stream().map(WorkerMain::newItem).toList();
    switch (decision.action()) {
      case COMPLETE -> {
        item.setResultText(decision.text());
        item.then(sent);
      }
      case SPLIT ->
          item.splitWithText(sent, decision.text(), Duration.ofMillis(decision.timeoutMillis()));
      case REJECT -> throw new Reject(decision.text());
    }
  }

  private static Attempt.Delivery delivery(Item<String> item) {
    Parts parts = item.parts();
    return new Attempt.Delivery(
        item.queue(),
        item.partition(),
        item.payload(),
        item.kind(),
        item.group(),
        item.origin(),
        item.parent(),
        item.part().orElse(Attempt.NO_PART),
        new Attempt.Join(
            item.step(),
            item.memoText(),
            parts.total(),
            parts.completed(),
            parts.failed(),
            parts.stream().map(WorkerMain::part).toList()));
  }

  private static Attempt.Part part(Parts.Part part) {
    return new Attempt.Part(
        part.number(), part.origin(), part.ok(), part.ok() ? part.resultText() : part.error());
  }

  private static NewItem newItem(Attempt.Sent sent) {
    return NewItem.text(sent.payload()).queue(sent.queue()).kind(sent.kind()).group(sent.group());
  }
}
