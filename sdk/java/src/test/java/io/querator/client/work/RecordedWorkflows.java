package io.querator.client.work;

import io.querator.client.GoDuration;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.message.QueuesPutRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.file.NoSuchFileException;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;

/// Workflows that a released SDK begins, and that [RecordedCheckpointsTest] ends with today's.
/// Their steps fail only with the released SDK.
///
/// To record a release, run this class with that release's client first on the class path, and save
/// its output as `recorded-VERSION.jsonl`. Keep the names of the steps and of the exceptions.
final class RecordedWorkflows {
  static final String QUEUE = "jobs";

  private static final Duration DAY = Duration.ofDays(1);
  private static final List<String> NAMES =
      List.of(
          "waited",
          "retried",
          "withdrawn",
          "again",
          "round",
          "nested",
          "rejected",
          "counted",
          "copies",
          "raw");

  /// The steps that have run, and what the handler has seen in its last replay.
  final List<String> effects = new ArrayList<>();

  private final boolean released;

  /// One line of a recording.
  record Recording(String workflow, String mode, List<Stored> checkpoints) {}

  record Stored(String name, String value, boolean rejected, String loop, int round) {
    static Stored of(Checkpoint one) {
      return new Stored(
          one.getName(), one.getValue(), one.getRejected(), one.getLoop(), one.getRound());
    }
  }

  static final class Declined extends Exception {
    final BigDecimal amount;

    /// JSON cannot restore this field.
    final Object response;

    Declined(BigDecimal amount, Object response) {
      super("declined " + amount);
      this.amount = amount;
      this.response = response;
    }
  }

  /// Like Spring's `HttpStatusCode`, which is stored as its number.
  public static final class HttpStatus {
    private final int value;

    private HttpStatus(int value) {
      this.value = value;
    }

    public static HttpStatus valueOf(int value) {
      return new HttpStatus(value);
    }

    public int value() {
      return value;
    }
  }

  static final class Refused extends Exception {
    final HttpStatus status;

    Refused(HttpStatus status) {
      this.status = status;
    }
  }

  RecordedWorkflows(boolean released) {
    this.released = released;
  }

  static void main() throws ReflectiveOperationException {
    for (String workflow : NAMES) {
      for (String mode : List.of("none", "strict", "0.6")) {
        Recording recording = record(workflow, mode);
        if (!recording.checkpoints().isEmpty()) {
          IO.println(JsonMapper.shared().writeValueAsString(recording));
        }
      }
    }
  }

  private static Recording record(String workflow, String mode)
      throws ReflectiveOperationException {
    try (FakeNode node = new FakeNode()) {
      String id = produce(node, workflow);
      Worker.Builder worker =
          Worker.builder(node.client(), QUEUE)
              .handle(String.class, new RecordedWorkflows(true)::run);
      choose(mode, worker);
      node.runFor(Duration.ofMinutes(1), worker.build());
      var all = QueueCheckpointsRequest.newBuilder().setQueueName(QUEUE).setId(id).build();
      return new Recording(
          workflow,
          mode,
          node.client().checkpoints(all).getItemsList().stream().map(Stored::of).toList());
    }
  }

  // Previous release: it is the last one with modes.
  private static void choose(String mode, Worker.Builder worker)
      throws ReflectiveOperationException {
    if (mode.equals("strict")) {
      Worker.Builder.class.getMethod("strict").invoke(worker);
    } else if (mode.equals("0.6")) {
      Class<?> modes = Class.forName("io.querator.client.work.Strictness");
      Worker.Builder.class.getMethod("strict", modes).invoke(worker, modes.getEnumConstants()[0]);
    }
  }

  static String produce(FakeNode node, String workflow) {
    node.client()
        .putQueue(QueuesPutRequest.newBuilder().setQueueName(QUEUE).setKeep("720h").build());
    return node.queue(QUEUE).produce(NewItem.text(workflow)).id();
  }

  void run(Item<String> item) throws Exception {
    switch (item.payload()) {
      case "waited" -> pay(item);
      case "retried" -> {
        pay(item);
        item.once("pack", () -> act("pack", new RetryLater(DAY)));
      }
      case "withdrawn" -> {
        pay(item);
        if (released) {
          throw new RetryLater(DAY);
        }
      }
      case "again" -> {
        if (!pay(item)) {
          step(item, "card");
        }
      }
      case "round" -> item.loop("bills", Integer.class, 1, Boolean.class, this::bill);
      case "nested" -> item.once("pay", () -> pay(item));
      case "rejected" -> payWithAttempts(item, 2, new IOException("declined"));
      case "counted" -> payWithAttempts(item, 3, new RetryLater(DAY));
      case "copies" -> catchEach(item);
      case "raw" -> item.once("quote", Map.class, () -> Map.of(17, act("quote")));
      default -> throw new AssertionError("unknown workflow " + item.payload());
    }
    item.waitFor("go", Boolean.class);
    step(item, "ship");
  }

  /// Returns whether the card has paid.
  private boolean pay(Item<?> item) throws Exception {
    try {
      item.once("card", () -> act("card", new IOException("declined")));
      return true;
    } catch (IOException e) {
      step(item, "bank");
      return false;
    }
  }

  private Loop.Next<Integer, Boolean> bill(Item<String> round, int number) throws Exception {
    step(round, "bill" + number);
    if (number == 1) {
      return Loop.again(2);
    }
    pay(round);
    return Loop.done(round.waitFor("paid", Boolean.class));
  }

  private void payWithAttempts(Item<?> item, int attempts, Exception error) throws Exception {
    try {
      item.once("card", StepOptions.attempts(attempts), () -> act("card", error));
    } catch (Reject e) {
      step(item, "bank");
    }
  }

  static List<Exception> errors() {
    return List.of(
        new Declined(new BigDecimal("19.90"), List.of("a")),
        new Declined(BigDecimal.ONE, new StringBuilder("lost")),
        new SQLTimeoutException("slow", "57014", 7),
        new NoSuchFileException("a.txt"),
        new UncheckedIOException(new IOException("full")),
        new NullPointerException(),
        new RetryLater(DAY, "busy"),
        new Refused(HttpStatus.valueOf(402)));
  }

  private void catchEach(Item<?> item) {
    int number = 0;
    for (Exception error : errors()) {
      try {
        item.once("card" + number++, () -> act("card", error));
      } catch (Exception e) {
        effects.add(details(e));
      }
    }
  }

  static String details(Exception error) {
    return error
        + " "
        + error.getCause()
        + switch (error) {
          case Declined declined -> declined.amount + " " + declined.response;
          case SQLException sql -> sql.getSQLState() + sql.getErrorCode();
          case Refused refused -> refused.status.value();
          case NoSuchFileException file -> file.getFile();
          case RetryLater later ->
              Optional.ofNullable(later.ending().delay()).map(GoDuration::format).orElse("");
          default -> "";
        };
  }

  private void step(Item<?> item, String name) throws Exception {
    item.once(name, () -> act(name));
  }

  private boolean act(String name) {
    return effects.add(name);
  }

  private void act(String name, Exception error) throws Exception {
    act(name);
    if (released) {
      throw error;
    }
  }
}
