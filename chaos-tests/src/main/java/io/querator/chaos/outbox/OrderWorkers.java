package io.querator.chaos.outbox;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Span;
import io.querator.chaos.workload.Operator;
import io.querator.chaos.workload.SetUp;
import io.querator.chaos.workload.Tasks;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.ReplyCode;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Workers that lease the jobs of orders, record them and complete them. Their queue is
/// [Order#QUEUE] itself, or each of its [OrderRoute#subscribers].
final class OrderWorkers implements OrderConsumers {
  private static final int WORKERS = 4;
  private static final int PARTITIONS = 4;
  private static final int BATCH = 200;
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Duration FINISH_TIMEOUT = Duration.ofMinutes(2);

  /// Longer than the faults, so that workers can complete what they hold.
  private static final String LEASE_TIMEOUT = "30s";

  private final Operator operator;
  private final QueratorClient client;
  private final LongSupplier clock;
  private final List<String> queues;
  private final @Nullable OrderTopic topic;
  private final Tasks workers = new Tasks();
  private final CountDownLatch end = new CountDownLatch(1);

  OrderWorkers(Operator operator, OrderRoute route) {
    this.operator = operator;
    client = operator.client();
    clock = operator.clock();
    queues = route.workedQueues();
    topic = route.subscribers() == 0 ? null : new OrderTopic(operator);
  }

  @Override
  public void start(Duration time, long seed) throws InterruptedException {
    if (topic != null) {
      topic.create();
    }
    for (String queue : queues) {
      SetUp.createQueue(
          client,
          QueueInfo.newBuilder()
              .setQueueName(queue)
              .setLeaseTimeout(LEASE_TIMEOUT)
              .setExpireTimeout("24h")
              .setRequestedPartitions(PARTITIONS)
              .build());
      if (topic != null) {
        topic.subscribe(OrderTopic.to(queue));
      }
      for (int i = 0; i < WORKERS; i++) {
        String name = queue + "-" + i;
        workers.start(() -> work(queue, name));
      }
    }
  }

  @Override
  public boolean isDrained() {
    return (topic == null || topic.isDrained()) && queues.stream().allMatch(operator::isEmpty);
  }

  @Override
  public void finish() throws InterruptedException {
    end.countDown();
    workers.finish(FINISH_TIMEOUT);
  }

  @Override
  public void close() {
    end.countDown();
    workers.close();
  }

  private void work(String queue, String name) throws InterruptedException {
    for (int call = 0; end.getCount() > 0; call++) {
      long start = clock.getAsLong();
      QueueLeaseResponse leased = lease(queue, name + "/" + call);
      if (leased.getItemsCount() > 0) {
        operator
            .history()
            .add(
                new Entry.Jobs(
                    new Span(start, clock.getAsLong()),
                    queue,
                    leased.getItemsList().stream().map(OrderWorkers::job).toList()));
        complete(queue, leased);
      }
      boolean _ = end.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private QueueLeaseResponse lease(String queue, String clientId) {
    try {
      return client.lease(
          QueueLeaseRequest.newBuilder()
              .setQueueName(queue)
              .setClientId(clientId)
              .setBatchSize(BATCH)
              .setRequestTimeout("1s")
              .build());
    } catch (QueratorException e) {
      // Faults make calls fail. Any item that this call leased returns when its lease expires.
      return QueueLeaseResponse.getDefaultInstance();
    }
  }

  private static Entry.Job job(QueueLeaseItem item) {
    return new Entry.Job(Long.parseLong(item.getBytes().toStringUtf8()), item.getOrigin());
  }

  /// Repeats the call until the items are completed, or are no longer leased.
  private void complete(String queue, QueueLeaseResponse leased) throws InterruptedException {
    QueueCompleteRequest request =
        QueueCompleteRequest.newBuilder()
            .setQueueName(queue)
            .setPartition(leased.getPartition())
            .setRequestTimeout("5s")
            .addAllIds(leased.getItemsList().stream().map(QueueLeaseItem::getId).toList())
            .build();
    do {
      try {
        client.complete(request);
        return;
      } catch (QueratorException e) {
        if (e.code() == ReplyCode.BAD_REQUEST.code()) {
          return;
        }
      }
    } while (!end.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS));
  }
}
