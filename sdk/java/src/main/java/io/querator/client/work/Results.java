package io.querator.client.work;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.client.GoDuration;
import io.querator.client.QueratorClient;
import io.querator.client.internal.base.Log;
import io.querator.client.internal.steps.Attempt;
import io.querator.client.internal.values.Json;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueueWaitRequest;
import io.querator.client.message.StorageItem;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/// Waits for the results of items in a queue that has `keep`. Thread-safe.
///
/// ```java
/// Produced job = reports.produce(NewItem.json(new Year(2026)));
/// Results results = new Results(client, "reports");
/// Report report = results.await(job.id(), Report.class, Duration.ofMinutes(5));
/// ```
public final class Results {
  private static final Duration CALL_MAX = Duration.ofSeconds(30);
  private static final Duration CALL_MIN = Duration.ofSeconds(1);
  private static final String CANCELLED = "cancelled";

  private final QueratorClient client;
  private final String queue;
  private final boolean byAlias;
  private final Consumer<QueueItem> check;

  /// The item has failed permanently.
  public static sealed class DeadException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String reason;
    private final String error;

    DeadException(String id, String reason, String error) {
      super(
          "item "
              + id
              + (reason.equals(CANCELLED) ? " was cancelled" : " has died (" + reason + ")")
              + (error.isEmpty() || (reason.equals(CANCELLED) && error.equals(CANCELLED))
                  ? ""
                  : ": " + error));
      this.reason = reason;
      this.error = error;
    }

    /// `attempts`, `expired`, `rejected` or `cancelled`.
    public String reason() {
      return reason;
    }

    /// The item's last error, or empty.
    public String error() {
      return error;
    }
  }

  /// The job was cancelled. [#error()] is the reason that was given.
  public static final class JobCancelledException extends DeadException {
    private static final long serialVersionUID = 1;

    JobCancelledException(String id, String message) {
      super(id, CANCELLED, message);
    }
  }

  /// The item never existed, was deleted, or is no longer kept.
  public static final class GoneException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public GoneException(String id) {
      super("item " + id + " does not exist, was deleted, or is no longer kept");
    }
  }

  public Results(QueratorClient client, String queue) {
    this(client, queue, false, found -> {});
  }

  private Results(QueratorClient client, String queue, boolean byAlias, Consumer<QueueItem> check) {
    this.check = check;
    this.client = client;
    this.queue = queue;
    this.byAlias = byAlias;
  }

  /// Returns a copy whose methods take an [alias][NewItem#alias] in place of an id. They wait for
  /// the job to arrive, and throw [GoneException] only after the timeout.
  public Results byAlias() {
    return byAlias(found -> {});
  }

  /// Like [#byAlias()], and passes each answer to `check`, which throws if it is about the wrong
  /// job.
  public Results byAlias(Consumer<QueueItem> check) {
    return new Results(client, queue, true, check);
  }

  /// Waits until the item is completed, and reads its result as JSON.
  ///
  /// @param id the id that the produce has returned
  /// @throws DeadException if the item has died
  /// @throws GoneException if the queue does not know the item
  public <R> R await(String id, Class<R> type, Duration timeout) throws TimeoutException {
    return await(id, type, timeout, progress -> {});
  }

  /// @param onProgress gets each new progress that the item's worker reports
  public <R> R await(String id, Class<R> type, Duration timeout, Consumer<String> onProgress)
      throws TimeoutException {
    return Json.decode(awaitText(id, timeout, onProgress).getBytes(UTF_8), type);
  }

  /// Like [#await], but returns the result as it was sent. It is empty if the item has none.
  public String awaitText(String id, Duration timeout, Consumer<String> onProgress)
      throws TimeoutException {
    long begun = System.nanoTime();
    QueueWaitRequest.Builder request = QueueWaitRequest.newBuilder().setQueueName(queue);
    if (byAlias) {
      request.setAlias(id);
    } else {
      request.setId(id);
    }
    String progress = "";
    while (true) {
      QueueItem answer = client.waitFor(request.build());
      check.accept(answer);
      StorageItem item = answer.getItem();
      Duration left = timeout.minusNanos(System.nanoTime() - begun);
      switch (answer.getState()) {
        case "completed" -> {
          return item.getResult();
        }
        case "dead" ->
            throw item.getDeadReason().equals(CANCELLED)
                ? new JobCancelledException(id, item.getError())
                : new DeadException(id, item.getDeadReason(), item.getError());
        case "gone" -> {
          if (!byAlias || left.isNegative()) {
            throw new GoneException(id);
          }
        }
        default -> {}
      }
      if (!item.getProgress().isEmpty() && !item.getProgress().equals(progress)) {
        progress = item.getProgress();
        onProgress.accept(progress);
      }

      if (left.isNegative()) {
        boolean plain = answer.getStatus().isEmpty() || answer.getState().equals("split");
        throw new TimeoutException(
            "item " + id + " is still " + (plain ? answer.getState() : answer.getStatus()));
      }
      Attempt.current().ifPresent(Results::checkWaitInHandler);
      Duration wait =
          left.compareTo(CALL_MAX) > 0 ? CALL_MAX : left.compareTo(CALL_MIN) < 0 ? CALL_MIN : left;
      request.setSeen(answer.getSeen()).setRequestTimeout(GoDuration.format(wait));
    }
  }

  private static void checkWaitInHandler(Attempt attempt) {
    Log.warnOnce(
        "a handler waits for the result of another job, which occupies its slot and can deadlock the worker; use item.gather",
        attempt.queue);
    if (attempt.cancelled.isDone()) {
      throw Attempt.unwind();
    }
  }
}
