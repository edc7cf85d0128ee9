package io.querator.chaos.workflow;

import io.querator.chaos.history.Attempt;
import io.querator.chaos.history.Result;
import io.querator.chaos.workload.Tasks;
import io.querator.client.GoDuration;
import io.querator.client.Outcome;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueDone;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartsRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueRetryItem;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.QueueSplitRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/// Runs the [Programs] for one queue with plain calls, so that it knows the outcome of each call.
/// It finishes some items after their leases have expired, and reports no progress.
final class LateWorker {
  private static final int LATE_ONE_IN = 10;
  private static final Duration LATE = WorkflowQueues.LEASE.plusSeconds(1);
  private static final int BATCH = 5;

  /// Without a limit, the repeated deliveries of slow items would overload a small machine, and
  /// keep it overloaded.
  private static final int RUNNING_MAX = 2 * BATCH;

  /// Leaves most items to the worker processes.
  private static final Duration LEASE_PAUSE = Duration.ofMillis(250);

  private final WorkflowCalls calls;
  private final QueratorClient client;
  private final String queue;
  private final Tasks tasks;
  private final CountDownLatch end;
  private final AtomicInteger running = new AtomicInteger();

  /// @param end when it is open, no more items are finished late
  LateWorker(WorkflowCalls calls, String queue, Tasks tasks, CountDownLatch end) {
    this.calls = calls;
    this.client = calls.client();
    this.queue = queue;
    this.tasks = tasks;
    this.end = end;
  }

  /// Leases until `stop` is open, and handles each item in a task of its own.
  void work(RandomGenerator random, CountDownLatch stop) throws InterruptedException {
    long attempts = 0;
    for (long leases = 0; !stop.await(LEASE_PAUSE.toNanos(), TimeUnit.NANOSECONDS); leases++) {
      if (running.get() + BATCH > RUNNING_MAX) {
        continue;
      }
      QueueLeaseResponse lease = lease("late-" + leases);
      for (QueueLeaseItem item : lease.getItemsList()) {
        String token = queue + "-" + ++attempts;
        boolean late = random.nextInt(LATE_ONE_IN) == 0;
        running.incrementAndGet();
        tasks.start(() -> {
          try {
            handle(lease.getPartition(), item, token, late);
          } finally {
            running.decrementAndGet();
          }
        });
      }
    }
  }

  private QueueLeaseResponse lease(String clientId) {
    try {
      return client.lease(
          QueueLeaseRequest.newBuilder()
              .setQueueName(queue)
              .setBatchSize(BATCH)
              .setClientId(clientId)
              .setRequestTimeout("20s")
              .build());
    } catch (QueratorException e) {
      // Faults make calls fail.
      return QueueLeaseResponse.getDefaultInstance();
    }
  }

  private void handle(int partition, QueueLeaseItem item, String token, boolean late)
      throws InterruptedException {
    long start = calls.clock().getAsLong();
    Attempt.Delivery delivery;
    try {
      delivery = delivery(partition, item);
    } catch (QueratorException e) {
      // Without its parts the item cannot be handled. It is delivered again after its lease.
      return;
    }
    Attempt.Decision decision = new Programs(delivery, token).run(_ -> {});
    if (late) {
      boolean _ = end.await(LATE.toNanos(), TimeUnit.NANOSECONDS);
    }
    Result result = Result.OK;
    try {
      send(partition, item.getId(), decision);
    } catch (QueratorException e) {
      result = e.outcome() == Outcome.UNKNOWN ? Result.UNKNOWN : Result.FAILED;
    }
    calls.history().add(new Attempt(calls.since(start), token, delivery, decision, result));
    if (result == Result.OK
        && decision.action() != Attempt.Action.SPLIT
        && WorkflowQueues.keeps(queue)) {
      calls.follow(queue, item.getOrigin());
    }
  }

  private Attempt.Delivery delivery(int partition, QueueLeaseItem item) {
    return new Attempt.Delivery(
        queue,
        partition,
        item.getBytes().toStringUtf8(),
        item.getKind(),
        item.getGroup(),
        item.getOrigin(),
        item.getParent(),
        item.hasPart() ? item.getPart() : Attempt.NO_PART,
        new Attempt.Join(
            item.getStep(),
            item.getMemo(),
            item.getParts().getTotal(),
            item.getParts().getCompleted(),
            item.getParts().getFailed(),
            item.getStep() == 0 ? List.of() : parts(item.getOrigin())));
  }

  private List<Attempt.Part> parts(String origin) {
    List<Attempt.Part> parts = new ArrayList<>();
    QueuePartsRequest.Builder request =
        QueuePartsRequest.newBuilder().setQueueName(queue).setId(origin);
    while (true) {
      List<QueuePart> page = client.parts(request.build()).getItemsList();
      if (page.isEmpty()) {
        return parts;
      }
      for (QueuePart part : page) {
        boolean completed = part.getState().equals("completed");
        String text = completed ? part.getResult() : part.getError();
        parts.add(new Attempt.Part(part.getPart(), part.getOrigin(), completed, text));
      }
      request.setPivot(page.getLast().getPart() + 1);
    }
  }

  private void send(int partition, String id, Attempt.Decision decision) {
    List<QueueProduceItem> items =
        decision.sent().stream()
            .map(sent -> WorkflowCalls.item(sent).setQueueName(sent.queue()).build())
            .toList();
    switch (decision.action()) {
      case COMPLETE ->
          client.complete(
              QueueCompleteRequest.newBuilder()
                  .setQueueName(queue)
                  .setPartition(partition)
                  .addDone(
                      QueueDone.newBuilder().setId(id).setResult(decision.text()).addAllThen(items))
                  .build());
      case SPLIT ->
          client.split(
              QueueSplitRequest.newBuilder()
                  .setQueueName(queue)
                  .setPartition(partition)
                  .setId(id)
                  .setMemo(decision.text())
                  .addAllParts(items)
                  .setTimeout(GoDuration.format(Duration.ofMillis(decision.timeoutMillis())))
                  .build());
      case REJECT ->
          client.retry(
              QueueRetryRequest.newBuilder()
                  .setQueueName(queue)
                  .setPartition(partition)
                  .addItems(
                      QueueRetryItem.newBuilder().setId(id).setDead(true).setError(decision.text()))
                  .build());
    }
  }
}
