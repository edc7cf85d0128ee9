package io.querator.node.recorded;

import static org.awaitility.Awaitility.await;

import io.querator.client.QueratorClient;
import io.querator.client.work.Item;
import io.querator.client.work.Loop;
import io.querator.client.work.Worker;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;

/// A workflow that catches a step's error, and then waits in the second round of a loop. Each
/// step's outcome names the SDK that ran it, so the result shows whether a step has run again.
///
/// This class also runs with the client of version 0.5.0, and so may use only what that has.
final class PaymentWorker {
  static final String QUEUE = "payments";

  private final String sdk;

  private PaymentWorker(String sdk) {
    this.sdk = sdk;
  }

  /// Runs one attempt with today's client.
  static void runCurrent(URI node) {
    new PaymentWorker("current").run(node);
  }

  /// Runs one attempt in a process that has the release's client in place of today's.
  static void runReleased(Release release, URI node) throws IOException, InterruptedException {
    ReleasedProgram.runWithClient(release, PaymentWorker.class, node.toString());
  }

  static void main(String[] arguments) {
    new PaymentWorker("released").run(URI.create(arguments[0]));
  }

  private void run(URI node) {
    try (QueratorClient client = QueratorClient.to(node);
        Worker worker =
            Worker.builder(client, QUEUE).handle(String.class, this::pay).maxItems(1).build()) {
      worker.start();
      await().atMost(Duration.ofMinutes(1)).until(() -> !worker.isRunning());
    }
  }

  private void pay(Item<String> item) throws Exception {
    String paid;
    try {
      paid = item.once("card", String.class, this::decline);
    } catch (IOException e) {
      paid = e.getMessage() + ", " + item.once("bank", String.class, () -> "bank " + sdk);
    }
    Polls start = new Polls(1, "");
    item.setResultText(paid + item.loop("polls", Polls.class, start, String.class, this::poll));
  }

  private String decline() throws IOException {
    throw new IOException("declined " + sdk);
  }

  record Polls(int round, String seen) {}

  private Loop.Next<Polls, String> poll(Item<String> item, Polls polls) throws Exception {
    String seen = polls.seen() + item.once("poll", String.class, () -> ", poll " + sdk);
    if (polls.round() == 2) {
      seen += ", " + item.waitFor("settled", Integer.class, Duration.ofDays(300), 0);
    }
    return polls.round() == 3 ? Loop.done(seen) : Loop.again(new Polls(polls.round() + 1, seen));
  }
}
