package io.querator.benchmarks.features;

import static io.querator.benchmarks.features.Trial.BATCH;

import io.querator.benchmarks.features.Source.Backlog;
import io.querator.benchmarks.features.Source.Producers;
import io.querator.benchmarks.features.Source.Sender;
import io.querator.benchmarks.sides.LoadException;
import io.querator.client.message.CheckpointResult;
import io.querator.client.message.Push;
import io.querator.client.message.QueueCheckpointBatchRequest;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueRetryItem;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The queues, the consumers and the source of each [Feature].
final class Workloads {
  private static final String KEEP = "1h";
  private static final String RESULT = "r".repeat(100);
  private static final int GROUPS = 1_000;
  private static final int TENANTS = 100;
  private static final int SUBSCRIBERS = 3;
  private static final int STEPS = 5;
  private static final int OUTBOX_BATCH = 500;

  /// Just long enough for an item to be stored as delayed.
  private static final String DELAY = "150ms";

  private Workloads() {}

  static Source plain(Trial trial) {
    return producers(sender(trial, sink(trial, 0)));
  }

  static Source keep(Trial trial) {
    String queue = trial.queue(settings -> settings.setKeep(KEEP));
    trial.consume(
        queue,
        items -> {
          QueueCompleteRequest.Builder request = completion(queue);
          items.forEach(item -> request.addDoneBuilder().setId(item.getId()).setResult(RESULT));
          trial.client().complete(request.build());
          arrive(trial, items, 0);
        });
    return producers(sender(trial, queue));
  }

  static Source groups(Trial trial) {
    return producers(
        sender(trial, sink(trial, 0), (item, number) -> item.setGroup("g" + number % GROUPS)));
  }

  static Source tenants(Trial trial) {
    return producers(
        sender(trial, sink(trial, 0), (item, number) -> item.setTenant("t" + number % TENANTS)));
  }

  static Source delays(Trial trial) {
    return producers(sender(trial, sink(trial, 0), (item, _) -> item.setDelay(DELAY)));
  }

  /// Each item fails once.
  static Source retries(Trial trial) {
    String queue = trial.queue(settings -> settings);
    trial.consume(
        queue,
        items -> {
          Map<Boolean, List<QueueLeaseItem>> isNew =
              items.stream().collect(Collectors.partitioningBy(item -> item.getError().isEmpty()));
          retry(trial, queue, isNew.getOrDefault(true, List.of()), item -> item.setDelay(DELAY));
          finish(trial, queue, isNew.getOrDefault(false, List.of()), 0);
        });
    return producers(sender(trial, queue));
  }

  /// Each item is rejected, and then completed in the dead-letter queue.
  static Source deadLetters(Trial trial) {
    String dead = sink(trial, 0);
    String queue = trial.queue(settings -> settings.setDeadQueue(dead));
    trial.consume(queue, items -> retry(trial, queue, items, item -> item.setDead(true)));
    return producers(sender(trial, queue));
  }

  /// The measurement starts with a full dead-letter queue, and covers one redrive of all its items
  /// and their completion.
  static Source redrives(Trial trial) {
    String dead = trial.queue(settings -> settings);
    String queue = trial.queue(settings -> settings.setDeadQueue(dead));
    AtomicBoolean released = new AtomicBoolean();
    trial.consume(
        queue,
        items -> {
          if (released.get()) {
            finish(trial, queue, items, 0);
          } else {
            retry(trial, queue, items, item -> item.setDead(true));
          }
        });
    QueueStatsRequest stats = QueueStatsRequest.newBuilder().setQueueName(dead).build();
    return new Backlog(
        sender(trial, queue),
        () -> trial.client().stats(stats).getLogicalQueues(0).getPartitions(0).getTotal(),
        () -> {
          released.set(true);
          trial.client().redrive(QueueRedriveRequest.newBuilder().setDeadQueue(dead).build());
        });
  }

  /// The producers send each item to three queues.
  static Source copies(Trial trial) {
    List<Sender> senders = subscribers(trial).stream().map(queue -> sender(trial, queue)).toList();
    return new Producers(
        BATCH, SUBSCRIBERS, payloads -> senders.forEach(sender -> sender.send(payloads)));
  }

  /// A topic copies each item into three queues.
  static Source topics(Trial trial) {
    List<String> subscribers = subscribers(trial);
    String topic = trial.queue(settings -> settings.setTopic(true));
    for (String queue : subscribers) {
      trial.client().subscribe(Subscription.newBuilder().setQueueName(topic).setTo(queue).build());
    }
    return new Producers(BATCH, SUBSCRIBERS, sender(trial, topic));
  }

  private static List<String> subscribers(Trial trial) {
    List<String> queues = new ArrayList<>();
    while (queues.size() < SUBSCRIBERS) {
      queues.add(sink(trial, queues.size()));
    }
    return queues;
  }

  /// An item is one of the 100 parts of a job, and arrives when the job has read its result.
  static Source joins(Trial trial) {
    Joins joins = new Joins(trial, trial.queue(settings -> settings.setKeep(KEEP)));
    trial.consume(joins.queue(), joins::handle);
    return producers(joins::produce);
  }

  /// Each item stores five checkpoints, one after the other.
  static Source steps(Trial trial) {
    String queue = trial.queue(settings -> settings.setKeep(KEEP));
    trial.consume(
        queue,
        items -> {
          for (int step = 0; step < STEPS; step++) {
            checkpoint(trial, queue, items, "step-" + step);
          }
          finish(trial, queue, items, 0);
        });
    return producers(sender(trial, queue));
  }

  private static void checkpoint(
      Trial trial, String queue, List<QueueLeaseItem> items, String name) {
    QueueCheckpointBatchRequest.Builder request =
        QueueCheckpointBatchRequest.newBuilder().setQueueName(queue);
    for (QueueLeaseItem item : items) {
      request
          .addItemsBuilder()
          .setQueueName(queue)
          .setId(item.getId())
          .setName(name)
          .setValue(RESULT);
    }
    for (CheckpointResult result : trial.client().checkpointBatch(request.build()).getItemsList()) {
      if (result.hasError()) {
        throw new LoadException("a checkpoint failed: " + result.getError().getMessage());
      }
    }
  }

  /// An application commits the items to an outbox table on the node's database server.
  static Source outbox(Trial trial) {
    String queue = sink(trial, 0);
    return new Producers(
        OUTBOX_BATCH, 1, payloads -> trial.subject().outbox().insert(queue, payloads));
  }

  static Source push(Trial trial) {
    String queue = trial.queue(settings -> settings);
    String url = trial.subject().receiver().reportTo(trial);
    trial.client().putPush(Push.newBuilder().setQueueName(queue).setUrl(url).build());
    return producers(sender(trial, queue));
  }

  static Source sqs(Trial trial) {
    SqsQueue queue = SqsQueue.of(trial.subject(), trial.queue(settings -> settings));
    Ledger ledger = trial.ledger();
    trial.repeat(() ->
        queue.receiveAndDelete().forEach(payload -> ledger.arrive(ledger.number(payload), 0)));
    return new Producers(SqsQueue.BATCH, 1, queue::send);
  }

  private static Source producers(Sender sender) {
    return new Producers(BATCH, 1, sender);
  }

  private static Sender sender(Trial trial, String queue) {
    return sender(trial, queue, (_, _) -> {});
  }

  /// @param fields sets further fields of the item that has the given number
  private static Sender sender(
      Trial trial, String queue, BiConsumer<QueueProduceItem.Builder, Integer> fields) {
    return payloads -> {
      QueueProduceRequest.Builder request = QueueProduceRequest.newBuilder().setQueueName(queue);
      for (String payload : payloads) {
        fields.accept(request.addItemsBuilder().setUtf8(payload), Ledger.leadingNumber(payload));
      }
      trial.client().produce(request.build());
    };
  }

  /// Creates a queue whose consumers complete every item.
  private static String sink(Trial trial, int destination) {
    String queue = trial.queue(settings -> settings);
    trial.consume(queue, items -> finish(trial, queue, items, destination));
    return queue;
  }

  private static void finish(
      Trial trial, String queue, List<QueueLeaseItem> items, int destination) {
    if (!items.isEmpty()) {
      QueueCompleteRequest.Builder request = completion(queue);
      items.forEach(item -> request.addIds(item.getId()));
      trial.client().complete(request.build());
      arrive(trial, items, destination);
    }
  }

  private static QueueCompleteRequest.Builder completion(String queue) {
    return QueueCompleteRequest.newBuilder().setQueueName(queue);
  }

  private static void arrive(Trial trial, List<QueueLeaseItem> items, int destination) {
    Ledger ledger = trial.ledger();
    items.forEach(
        item -> ledger.arrive(ledger.number(item.getBytes().toStringUtf8()), destination));
  }

  private static void retry(
      Trial trial, String queue, List<QueueLeaseItem> items, Consumer<QueueRetryItem.Builder> how) {
    if (!items.isEmpty()) {
      QueueRetryRequest.Builder request = QueueRetryRequest.newBuilder().setQueueName(queue);
      items.forEach(
          item -> how.accept(request.addItemsBuilder().setId(item.getId()).setError("failed")));
      trial.client().retry(request.build());
    }
  }
}
