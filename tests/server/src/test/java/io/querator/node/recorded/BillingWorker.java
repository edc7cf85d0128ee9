package io.querator.node.recorded;

import static org.awaitility.Awaitility.await;

import io.querator.client.QueratorClient;
import io.querator.client.work.Item;
import io.querator.client.work.Reject;
import io.querator.client.work.StepFailure;
import io.querator.client.work.StepOptions;
import io.querator.client.work.Worker;
import java.io.IOException;
import java.net.URI;
import java.sql.SQLException;
import java.time.Duration;

/// A workflow whose second step fails with the released SDK. The job `patient` catches the
/// rejection and waits for a signal, and the job `hasty` dies of it.
///
/// This class also runs with a released client, and so may use only what that has.
final class BillingWorker {
  static final String QUEUE = "bills";

  private static final String RELEASED = "released";

  private final String sdk;

  private BillingWorker(String sdk) {
    this.sdk = sdk;
  }

  /// Runs one attempt of each job with today's client.
  static void runCurrent(URI node) {
    new BillingWorker("current").run(node);
  }

  /// Runs one attempt of each job with the release's client.
  static void runReleased(Release release, URI node) throws IOException, InterruptedException {
    ReleasedProgram.runWithClient(release, BillingWorker.class, node.toString());
  }

  static void main(String[] arguments) {
    new BillingWorker(RELEASED).run(URI.create(arguments[0]));
  }

  private void run(URI node) {
    try (QueratorClient client = QueratorClient.to(node);
        Worker worker = builder(client).handle(String.class, this::bill).maxItems(2).build()) {
      worker.start();
      await().atMost(Duration.ofMinutes(1)).until(() -> !worker.isRunning());
    }
  }

  /// Previous release: its client has today's behaviour only with an option that is gone.
  private Worker.Builder builder(QueratorClient client) {
    Worker.Builder builder = Worker.builder(client, QUEUE);
    if (!sdk.equals(RELEASED)) {
      return builder;
    }
    try {
      Class<?> strictness = Class.forName("io.querator.client.work.Strictness");
      Object latest = strictness.getField("V0_6").get(null);
      return (Worker.Builder)
          Worker.Builder.class.getMethod("strict", strictness).invoke(builder, latest);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the released client has no option strict", e);
    }
  }

  private void bill(Item<String> item) throws Exception {
    String charge = item.once("charge", String.class, () -> "charge " + sdk);
    String invoice;
    try {
      invoice = item.once("invoice", StepOptions.attempts(1), String.class, this::invoice);
    } catch (Reject e) {
      if (item.payload().equals("hasty")) {
        throw e;
      }
      StepFailure failure = e.failure().orElseThrow();
      int manual = item.waitFor("manual", Integer.class, Duration.ofDays(300), 0);
      invoice = "%s %s %s, %d".formatted(failure.type(), failure.code(), failure.message(), manual);
    }
    item.setResultText(charge + ", " + invoice);
  }

  private String invoice() throws SQLException {
    if (sdk.equals(RELEASED)) {
      throw new SQLException("no VAT id", "23502");
    }
    return "invoice " + sdk;
  }
}
