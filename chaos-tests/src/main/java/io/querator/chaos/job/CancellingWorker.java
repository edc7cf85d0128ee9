package io.querator.chaos.job;

import io.querator.chaos.history.JobEntry.Action;
import io.querator.chaos.history.JobEntry.Delivery;
import io.querator.chaos.history.JobEntry.Role;
import io.querator.chaos.history.JobEntry.Settlement;
import io.querator.chaos.history.JobEntry.Source;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import io.querator.chaos.workload.Tasks;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueDone;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueRetryItem;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.QueueSplitRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.random.RandomGenerator;

/// Handles the jobs of one queue with plain calls, so that it knows the outcome of each call. It
/// ends leases in every possible way, and cancels some jobs just before or during that call.
///
/// The parts of some splits are *endless*: they keep failing, so only the cancel of their parent,
/// which follows within seconds, stops them.
final class CancellingWorker {
  private static final String PART = "part";
  private static final String REQUIRED_PART = "required-part";
  private static final String ENDLESS_PART = "endless-part";
  private static final String FOLLOW_UP = "follow-up";

  private static final List<Action> ACTIONS =
      List.of(
          Action.COMPLETE,
          Action.COMPLETE,
          Action.RETRY,
          Action.RELEASE,
          Action.REJECT,
          Action.REJECT,
          Action.SPLIT,
          Action.SPLIT,
          Action.WAIT,
          Action.ABANDON);
  private static final List<String> PART_KINDS =
      List.of(PART, REQUIRED_PART, ENDLESS_PART, ENDLESS_PART);

  /// After this many deliveries, a job is simply completed.
  private static final int RANDOM_DELIVERIES = 2;

  private static final int BATCH = 20;
  private static final int PARTS = 2;
  private static final int CANCELLED_ONE_IN = 4;
  private static final int RACED_ONE_IN = 10;
  private static final int ENDLESS_DELIVERIES = 15;
  private static final int CANCEL_DELAY_MAX_MILLIS = 3_000;
  private static final Duration LINGER = Duration.ofMillis(1_500);
  private static final String DELAY = "1s";

  private final JobCalls calls;
  private final QueratorClient client;
  private final JobQueue queue;
  private final Tasks tasks;
  private final CountDownLatch end;

  /// @param number counts the job's deliveries, from 1
  private record Held(int partition, QueueLeaseItem item, String token, int number) {
    String job() {
      return item.getOrigin();
    }

    boolean isEndless() {
      return item.getKind().equals(ENDLESS_PART);
    }
  }

  /// @param end when it is open, the worker lets the queue run empty
  CancellingWorker(JobCalls calls, JobQueue queue, Tasks tasks, CountDownLatch end) {
    this.calls = calls;
    this.client = calls.client();
    this.queue = queue;
    this.tasks = tasks;
    this.end = end;
  }

  /// Leases until `stop` is open, and handles each item in a task of its own.
  void work(SplittableRandom seeds, CountDownLatch stop) throws InterruptedException {
    Map<String, Integer> deliveries = new HashMap<>();
    for (long leases = 0; stop.getCount() > 0; leases++) {
      long start = calls.now();
      QueueLeaseResponse lease = lease("canceller-" + leases);
      Span span = calls.since(start);
      for (QueueLeaseItem item : lease.getItemsList()) {
        int number = deliveries.merge(item.getOrigin(), 1, Integer::sum);
        Held held = new Held(lease.getPartition(), item, item.getOrigin() + "/" + number, number);
        Source source = new Source(role(item), item.getParent(), item.getBytes().toStringUtf8());
        calls.history().add(new Delivery(span, held.job(), held.token(), item.getGroup(), source));
        RandomGenerator random = seeds.split();
        tasks.start(() -> handle(held, random));
      }
    }
  }

  /// The long poll is short, because only a call that begins after a cancel can violate it.
  private QueueLeaseResponse lease(String clientId) throws InterruptedException {
    try {
      return client.lease(
          QueueLeaseRequest.newBuilder()
              .setQueueName(queue.text)
              .setBatchSize(BATCH)
              .setClientId(clientId)
              .setRequestTimeout("1s")
              .build());
    } catch (QueratorException e) {
      Thread.sleep(JobCalls.PAUSE); // Faults make calls fail.
      return QueueLeaseResponse.getDefaultInstance();
    }
  }

  private Role role(QueueLeaseItem item) {
    if (queue == JobQueue.OUTPUT) {
      return item.getKind().equals(FOLLOW_UP) ? Role.FOLLOW_UP : Role.COPY;
    }
    if (queue.hasRoots()) {
      return Role.ROOT;
    }
    return item.getKind().equals(PART) ? Role.PART : Role.REQUIRED_PART;
  }

  private void handle(Held held, RandomGenerator random) throws InterruptedException {
    boolean isRandom = isRandom(held);
    if (isRandom && !held.isEndless()) {
      maybeCancel(held, random);
    }
    Action action =
        allowed(isRandom ? ACTIONS.get(random.nextInt(ACTIONS.size())) : Action.COMPLETE, held);
    String partKind =
        held.isEndless() ? ENDLESS_PART : PART_KINDS.get(random.nextInt(PART_KINDS.size()));
    long start = calls.now();
    Result result = JobCalls.resultOf(() -> send(held, action, partKind));
    calls
        .history()
        .add(new Settlement(calls.since(start), held.job(), held.token(), action, result));
    if (action == Action.SPLIT && partKind.equals(ENDLESS_PART) && !held.isEndless()) {
      Thread.sleep(random.nextInt(CANCEL_DELAY_MAX_MILLIS)); // Some of the parts start meanwhile.
      calls.cancel(queue, held.job());
    }
    if (queue.keeps) {
      calls.ask(queue, held.job());
    }
  }

  /// On a slow machine, most jobs start after the end, and the rules still need their cases.
  private boolean isRandom(Held held) {
    return end.getCount() > 0
        ? queue != JobQueue.OUTPUT && held.number() <= RANDOM_DELIVERIES
        : queue.hasRoots() && held.number() == 1;
  }

  private void maybeCancel(Held held, RandomGenerator random) throws InterruptedException {
    if (random.nextInt(RACED_ONE_IN) == 0) {
      tasks.start(() -> calls.cancel(queue, held.job()));
    } else if (random.nextInt(CANCELLED_ONE_IN) == 0) {
      calls.cancel(queue, held.job());
      if (random.nextBoolean()) {
        JobCalls.resultOf(() ->
            client.extend(
                QueueExtendRequest.newBuilder()
                    .setQueueName(queue.text)
                    .setPartition(held.partition())
                    .addIds(held.item().getId())
                    .build()));
        Thread.sleep(LINGER); // The handler is slow to stop, and its group must wait for it.
      }
    }
  }

  /// Replaces an action that this item cannot take with a retry.
  private Action allowed(Action action, Held held) {
    boolean isAllowed =
        switch (action) {
          case SPLIT -> queue != JobQueue.SUBPARTS;
          case WAIT -> queue.keeps;
          // An endless part that a cancel has missed must not keep the run from ending.
          case COMPLETE ->
              !held.isEndless() || (end.getCount() == 0 && held.number() > ENDLESS_DELIVERIES);
          case RETRY, RELEASE, REJECT, ABANDON -> true;
        };
    return isAllowed ? action : Action.RETRY;
  }

  private void send(Held held, Action action, String partKind) {
    switch (action) {
      case COMPLETE -> complete(held);
      case RETRY -> retry(held, QueueRetryItem.newBuilder().setDelay(DELAY));
      case REJECT -> retry(held, QueueRetryItem.newBuilder().setDead(true));
      case RELEASE ->
          client.release(
              QueueReleaseRequest.newBuilder()
                  .setQueueName(queue.text)
                  .setPartition(held.partition())
                  .addIds(held.item().getId())
                  .build());
      case SPLIT -> {
        QueueProduceItem part =
            child(held, queue.hasRoots() ? JobQueue.PARTS : JobQueue.SUBPARTS, partKind);
        client.split(
            split(held)
                .addAllParts(Collections.nCopies(PARTS, part))
                .setRequireSuccess(!partKind.equals(PART))
                .build());
      }
      case WAIT -> client.split(split(held).addUntil("never-sent").setTimeout(DELAY).build());
      case ABANDON -> {}
    }
  }

  private void complete(Held held) {
    QueueDone.Builder done = QueueDone.newBuilder().setId(held.item().getId());
    if (queue != JobQueue.OUTPUT) {
      done.addThen(child(held, JobQueue.OUTPUT, FOLLOW_UP));
    }
    client.complete(
        QueueCompleteRequest.newBuilder()
            .setQueueName(queue.text)
            .setPartition(held.partition())
            .addDone(done)
            .build());
  }

  private void retry(Held held, QueueRetryItem.Builder item) {
    client.retry(
        QueueRetryRequest.newBuilder()
            .setQueueName(queue.text)
            .setPartition(held.partition())
            .addItems(item.setId(held.item().getId()).setError(held.token()))
            .build());
  }

  private QueueSplitRequest.Builder split(Held held) {
    return QueueSplitRequest.newBuilder()
        .setQueueName(queue.text)
        .setPartition(held.partition())
        .setId(held.item().getId());
  }

  private static QueueProduceItem child(Held parent, JobQueue target, String kind) {
    return QueueProduceItem.newBuilder()
        .setQueueName(target.text)
        .setKind(kind)
        .setUtf8(parent.token())
        .build();
  }
}
