package io.querator.chaos.workflow;

import io.querator.chaos.history.Attempt;
import io.querator.chaos.history.History;
import io.querator.chaos.history.Span;
import io.querator.chaos.history.WaitAnswer;
import io.querator.chaos.history.WorkflowStart;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueWaitRequest;
import io.querator.client.message.StorageItem;
import java.time.Duration;
import java.util.Set;
import java.util.function.LongSupplier;

/// What the clients of the workflows share. Safe for use by many threads.
///
/// @param clock nanoseconds since the run began
record WorkflowCalls(QueratorClient client, History history, LongSupplier clock) {
  /// After a call that has failed.
  static final Duration RETRY_PAUSE = Duration.ofMillis(250);

  private static final Set<String> FINAL_STATES =
      Set.of(WaitAnswer.COMPLETED, WaitAnswer.DEAD, WaitAnswer.GONE);

  static QueueProduceItem.Builder item(Attempt.Sent sent) {
    return QueueProduceItem.newBuilder()
        .setUtf8(sent.payload())
        .setKind(sent.kind())
        .setGroup(sent.group());
  }

  Span since(long start) {
    return new Span(start, clock.getAsLong());
  }

  /// Follows an item's progress with `queue.wait` until it has ended or is gone, and records each
  /// answer.
  void follow(String queue, String origin) throws InterruptedException {
    QueueWaitRequest.Builder request =
        QueueWaitRequest.newBuilder().setQueueName(queue).setId(origin);
    while (true) {
      try {
        QueueItem item = waitFor(request.build());
        if (FINAL_STATES.contains(item.getState())) {
          return;
        }
        request.setSeen(item.getSeen()).setRequestTimeout("30s");
      } catch (QueratorException e) {
        Thread.sleep(RETRY_PAUSE); // Faults make calls fail, so the call is repeated.
      }
    }
  }

  /// Records the current state of a workflow's first item.
  ///
  /// @throws QueratorException if the call fails
  void askOnce(WorkflowStart workflow) {
    waitFor(
        QueueWaitRequest.newBuilder()
            .setQueueName(workflow.queue())
            .setId(workflow.origin())
            .build());
  }

  private QueueItem waitFor(QueueWaitRequest request) {
    long start = clock.getAsLong();
    QueueItem item = client.waitFor(request);
    history.add(new WaitAnswer(since(start), request.getId(), item.getState(), text(item)));
    return item;
  }

  private static String text(QueueItem answer) {
    StorageItem item = answer.getItem();
    return switch (answer.getState()) {
      case WaitAnswer.COMPLETED -> item.getResult();
      case WaitAnswer.DEAD -> item.getError();
      default -> item.getProgress();
    };
  }
}
