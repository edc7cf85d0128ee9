package io.querator.client.work;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.client.GoDuration;
import io.querator.client.QueratorClient;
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

  private final QueratorClient client;
  private final String queue;

  /// The item has failed permanently.
  public static final class DeadException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String reason;
    private final String error;

    DeadException(String id, String reason, String error) {
      super("item " + id + " has died (" + reason + ")" + (error.isEmpty() ? "" : ": " + error));
      this.reason = reason;
      this.error = error;
    }

    /// `attempts`, `expired` or `rejected`.
    public String reason() {
      return reason;
    }

    /// The item's last error, or empty.
    public String error() {
      return error;
    }
  }

  /// The item never existed, was deleted, or is no longer kept.
  public static final class GoneException extends RuntimeException {
    private static final long serialVersionUID = 1;

    GoneException(String id) {
      super("item " + id + " does not exist, was deleted, or is no longer kept");
    }
  }

  public Results(QueratorClient client, String queue) {
    this.client = client;
    this.queue = queue;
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
    QueueWaitRequest.Builder request = QueueWaitRequest.newBuilder().setQueueName(queue).setId(id);
    String progress = "";
    while (true) {
      QueueItem answer = client.waitFor(request.build());
      StorageItem item = answer.getItem();
      switch (answer.getState()) {
        case "completed" -> {
          return item.getResult();
        }
        case "dead" -> throw new DeadException(id, item.getDeadReason(), item.getError());
        case "gone" -> throw new GoneException(id);
        default -> {}
      }
      if (!item.getProgress().isEmpty() && !item.getProgress().equals(progress)) {
        progress = item.getProgress();
        onProgress.accept(progress);
      }
      Duration left = timeout.minusNanos(System.nanoTime() - begun);
      if (left.isNegative()) {
        throw new TimeoutException("item " + id + " is still " + answer.getState());
      }
      Duration wait =
          left.compareTo(CALL_MAX) > 0 ? CALL_MAX : left.compareTo(CALL_MIN) < 0 ? CALL_MIN : left;
      request.setSeen(answer.getSeen()).setRequestTimeout(GoDuration.format(wait));
    }
  }
}
