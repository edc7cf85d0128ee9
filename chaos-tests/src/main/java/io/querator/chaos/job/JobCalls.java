package io.querator.chaos.job;

import io.querator.chaos.history.History;
import io.querator.chaos.history.JobEntry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.SagaEntry;
import io.querator.chaos.history.Span;
import io.querator.chaos.workload.Operator;
import io.querator.client.ClientSettings;
import io.querator.client.Outcome;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueRedriveResponse;
import io.querator.client.message.QueueSignalRequest;
import io.querator.client.message.QueueWaitRequest;
import io.querator.client.message.Redrive;
import io.querator.client.message.RedrivesListRequest;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/// Makes and records the calls about jobs. Safe for use by many threads. A method that can be
/// interrupted repeats its call while faults make it fail.
///
/// @param startNanos the [System#nanoTime] at which the run began
record JobCalls(QueratorClient client, History history, long startNanos) {
  static final Duration PAUSE = Duration.ofMillis(250);

  /// Only a broken cluster makes a call fail for this long.
  private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(5);

  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);
  private static final int INVALID = 400;

  static JobCalls to(URI nodes, History history, long startNanos) {
    return new JobCalls(
        new QueratorClient(
            ClientSettings.builder(List.of(nodes)).callTimeout(CALL_TIMEOUT).build()),
        history,
        startNanos);
  }

  long now() {
    return System.nanoTime() - startNanos;
  }

  Span since(long start) {
    return new Span(start, now());
  }

  Operator operator() {
    return new Operator(client, history, this::now);
  }

  /// Whether a node has refused the request itself, so that repeating it cannot help.
  static boolean isInvalid(QueratorException failure) {
    return failure.isFromNode() && failure.code() == INVALID;
  }

  static Result resultOf(Runnable call) {
    try {
      call.run();
      return Result.OK;
    } catch (QueratorException e) {
      return e.outcome() == Outcome.UNKNOWN ? Result.UNKNOWN : Result.FAILED;
    }
  }

  /// @throws QueratorException if the call [is invalid][#isInvalid], or keeps failing
  <T> T repeat(Supplier<T> call) throws InterruptedException {
    long deadline = now() + RETRY_TIMEOUT.toNanos();
    while (true) {
      try {
        return call.get();
      } catch (QueratorException e) {
        if (isInvalid(e) || now() > deadline) {
          throw e;
        }
        Thread.sleep(PAUSE); // The cluster needs time to recover from the fault.
      }
    }
  }

  /// Returns the origins of the items, or none if the node no longer knows them after a retry.
  List<String> produce(JobQueue queue, List<QueueProduceItem> items) throws InterruptedException {
    QueueProduceRequest request =
        QueueProduceRequest.newBuilder()
            .setQueueName(queue.text)
            .setIdempotencyKey(UUID.randomUUID().toString())
            .addAllItems(items)
            .build();
    return repeat(() -> client.produceWithIds(request)).getIdsList();
  }

  void cancel(JobQueue queue, String job) throws InterruptedException {
    QueueCancelRequest request =
        QueueCancelRequest.newBuilder().setQueueName(queue.text).addIds(job).build();
    repeat(() -> {
      long start = now();
      String state = "";
      try {
        state = client.cancel(request).getItems(0).getState();
        return state;
      } finally {
        history.add(new JobEntry.Cancel(since(start), job, queue.text, queue.keeps, state));
      }
    });
  }

  /// Returns the job's current state.
  JobEntry.Answer ask(JobQueue queue, String job) throws InterruptedException {
    return repeat(() -> waitFor(queue, job, ""));
  }

  JobEntry.Answer awaitEnd(JobQueue queue, String job) throws InterruptedException {
    while (true) {
      JobEntry.Answer answer = repeat(() -> waitFor(queue, job, "30s"));
      if (answer.ended()) {
        return answer;
      }
    }
  }

  private JobEntry.Answer waitFor(JobQueue queue, String job, String timeout) {
    long start = now();
    QueueItem item =
        client.waitFor(
            QueueWaitRequest.newBuilder()
                .setQueueName(queue.text)
                .setId(job)
                .setRequestTimeout(timeout)
                .build());
    JobEntry.Answer answer =
        new JobEntry.Answer(since(start), job, item.getStatus(), item.getItem().getId());
    history.add(answer);
    return answer;
  }

  /// Tries once to start a redrive by origins, and waits for its end.
  ///
  /// @return the jobs whose dead letters it has found, or none if its outcome is unknown
  List<String> redrive(QueueRedriveRequest request) throws InterruptedException {
    long start = now();
    QueueRedriveResponse started;
    try {
      started = client.redrive(request);
    } catch (QueratorException e) {
      Thread.sleep(PAUSE); // A fault is active, or an earlier redrive is still running.
      return List.of();
    }
    RedrivesListRequest list =
        RedrivesListRequest.newBuilder().setDeadQueue(request.getDeadQueue()).build();
    Redrive latest = started.getRedrive();
    while (!latest.hasEndedAt()) {
      Thread.sleep(PAUSE); // The nodes send no notification when a redrive ends.
      latest =
          repeat(() -> client.redrives(list)).getItemsList().stream().findFirst().orElse(latest);
    }
    if (!latest.getId().equals(started.getRedrive().getId())) {
      return List.of();
    }
    List<String> found =
        request.getIdsList().stream()
            .filter(job -> !started.getNotFoundList().contains(job))
            .toList();
    boolean moved = latest.getMoved() == found.size() && latest.getKept().getNotResumable() == 0;
    found.forEach(job -> history.add(new JobEntry.Redrive(since(start), job, moved)));
    return found;
  }

  /// Sends a saga its approval.
  ///
  /// @throws QueratorException if the call fails
  SagaEntry.Signal signal(String job, String decision) {
    long start = now();
    Checkpoint stored =
        client.signal(
            QueueSignalRequest.newBuilder()
                .setQueueName(JobQueue.SAGAS.text)
                .setId(job)
                .setName(SagaEntry.APPROVAL)
                .setValue(json(decision))
                .build());
    return new SagaEntry.Signal(since(start), job, decision, value(stored));
  }

  /// Encodes a text that has no special characters.
  static String json(String text) {
    return '"' + text + '"';
  }

  /// Returns a checkpoint's value as the saga's handler sees it.
  static String value(Checkpoint stored) {
    return stored.getTimedOut() ? SagaEntry.TIMED_OUT : stored.getValue().replace("\"", "");
  }
}
