package io.querator.chaos.operator;

import io.querator.chaos.history.Result;
import io.querator.chaos.workload.Caller.Ended;
import io.querator.chaos.workload.Operator;
import io.querator.chaos.workload.Tasks.Task;
import io.querator.client.Call;
import io.querator.client.message.NamespaceInfo;
import io.querator.client.message.NamespacesDeleteRequest;
import io.querator.client.message.QueueClearRequest;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Reply;
import io.querator.client.message.Subscription;
import io.querator.client.message.SubscriptionsDeleteRequest;
import io.querator.client.message.SubscriptionsListRequest;
import io.querator.client.message.SubscriptionsListResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// The [Action]s that get a queue of their own, whose name is never used again. A clear therefore
/// excuses no other items, even if a fault delays it. The queue gets its worker only at the end,
/// which shows whether the call has left too much or too little. Used by one thread.
final class ScratchActions {
  private static final int ITEMS = 6;
  private static final String TENANT = "leaver";
  private static final String KEEP = "1h";
  private static final int COPY_POLLS = 5;
  private static final Duration PAUSED_TIMEOUT = Duration.ofSeconds(1);

  private final Pipeline pipeline;
  private final Janitor janitor;
  private final OperatorCalls calls;
  private final RandomGenerator random;
  private int names;

  ScratchActions(Pipeline pipeline, Janitor janitor) {
    this.pipeline = pipeline;
    this.janitor = janitor;
    calls = pipeline.calls();
    random = pipeline.random();
  }

  private String newName() {
    return pipeline.name() + "-scratch-" + ++names;
  }

  private String newQueue(int partitions) throws InterruptedException {
    String queue = newName();
    janitor.create(new Definition(queue, partitions, ""));
    return queue;
  }

  void produceWhilePaused() throws InterruptedException {
    String queue = newQueue(random.nextInt(1, Operator.PARTITIONS_MAX + 1));
    QueuePauseRequest pause =
        QueuePauseRequest.newBuilder().setQueueName(queue).setProduce(true).build();
    Task produce =
        () -> {
          QueueProduceItem.Builder item = calls.newItem();
          QueueProduceRequest request = OperatorCalls.produceRequest(queue, item);
          Ended<Reply> ended = calls.operate(Call.QUEUE_PRODUCE, queue, request, PAUSED_TIMEOUT);
          calls.recordAddition(ended, queue, item.getUtf8());
        };
    calls.operate(Call.QUEUE_PAUSE, queue, pause);
    Race.run(random, produce, produce, produce);
    janitor.resume(queue);
    janitor.drainAndDelete(queue);
  }

  /// Clears a queue, or one tenant in it, right after the queue has got more partitions.
  void clear() throws InterruptedException {
    String queue = newQueue(1);
    calls.send(Call.QUEUES_PUT, queue, new Definition(queue, Operator.PARTITIONS_MAX, "").put());
    String tenant = random.nextInt(3) == 0 ? TENANT : "";
    if (!tenant.isEmpty()) {
      calls.produce(queue, calls.newItem().setTenant("stayer"));
    }
    QueueClearRequest.Builder all =
        QueueClearRequest.newBuilder().setQueueName(queue).setQueue(true);
    QueueClearRequest request = (tenant.isEmpty() ? all : all.setTenant(tenant)).build();
    if (wipe(queue, tenant, () -> calls.operate(Call.QUEUE_CLEAR, queue, request))) {
      calls.produce(queue, calls.newItem().setTenant(tenant));
    }
    janitor.drainAndDelete(queue);
  }

  /// A new queue with the same name must have none of the old items, and must keep its own.
  void deleteByForce() throws InterruptedException {
    String queue = newQueue(random.nextInt(1, Operator.PARTITIONS_MAX + 1));
    if (wipe(queue, "", () -> deleteByForce(queue))) {
      janitor.create(new Definition(queue, 1, ""));
      calls.produce(queue, calls.newItem());
    }
    janitor.drainAndDelete(queue);
  }

  private Ended<Reply> deleteByForce(String queue) {
    QueuesDeleteRequest request =
        QueuesDeleteRequest.newBuilder().setQueueName(queue).setForce(true).build();
    return calls.operate(Call.QUEUES_DELETE, queue, request);
  }

  /// Produces items, and makes a call that must delete them. One more item races with that call.
  ///
  /// @return whether the call has certainly ended, so that it cannot delete later items
  private boolean wipe(String queue, String tenant, Supplier<Ended<Reply>> call)
      throws InterruptedException {
    List<String> stored = new ArrayList<>();
    for (int i = 0; i < ITEMS; i++) {
      QueueProduceItem.Builder item = calls.newItem().setTenant(tenant);
      calls.produce(queue, item).ifPresent(_ -> stored.add(item.getUtf8()));
    }
    QueueProduceItem.Builder racing = calls.newItem().setTenant(tenant);
    AtomicBoolean hasEnded = new AtomicBoolean();
    Race.run(
        random,
        () -> calls.produce(queue, racing),
        () -> {
          Ended<Reply> ended = call.get();
          calls.recordDeletion(ended, queue, stored, /* certain= */ true);
          calls.recordDeletion(ended, queue, List.of(racing.getUtf8()), /* certain= */ false);
          hasEnded.set(ended.result() != Result.UNKNOWN);
        });
    return hasEnded.get();
  }

  /// Deletes a namespace while a queue is created in it, and gets an item.
  void namespace() throws InterruptedException {
    String name = newName();
    NamespaceInfo.Builder info = NamespaceInfo.newBuilder().setName(name);
    calls.operate(Call.NAMESPACES_CREATE, name, info.build());
    calls.operate(Call.NAMESPACES_UPDATE, name, info.setDescription("changed").build());
    QueueInfo queue = new Definition(name, 1, "").info().toBuilder().setNamespace(name).build();
    NamespacesDeleteRequest delete = NamespacesDeleteRequest.newBuilder().setName(name).build();
    Race.run(
        random,
        () -> calls.operate(Call.NAMESPACES_DELETE, name, delete),
        () -> {
          calls.operate(Call.QUEUES_CREATE, name, queue);
          calls.produce(name, calls.newItem());
        });
    janitor.drainAndDelete(name);
    calls.operate(Call.NAMESPACES_DELETE, name, delete);
  }

  /// A copy that a subscription has counted must arrive, although the subscription is deleted.
  void subscribe() throws InterruptedException {
    String topic = newName();
    String work = pipeline.work();
    QueuesPutRequest put =
        new Definition(topic, 1, pipeline.dead())
            .put().toBuilder().setTopic(true).setKeep(KEEP).build();
    janitor.repeat(topic, _ -> calls.operate(Call.QUEUES_PUT, topic, put).result() == Result.OK);
    Subscription subscription = Subscription.newBuilder().setQueueName(topic).setTo(work).build();
    calls.operate(Call.SUBSCRIPTIONS_PUT, topic, subscription);
    QueueProduceItem.Builder item = calls.newItem();
    calls.send(Call.QUEUE_PRODUCE, topic, OperatorCalls.produceRequest(topic, item));
    janitor.repeat(topic, poll -> hasCopied(topic, item.getUtf8()) || poll == COPY_POLLS);
    SubscriptionsDeleteRequest delete =
        SubscriptionsDeleteRequest.newBuilder().setQueueName(topic).setName(work).build();
    pipeline.besideArrivals(() -> calls.operate(Call.SUBSCRIPTIONS_DELETE, topic, delete));
    janitor.repeat(topic, _ -> isSent(topic));
    // Only `force` deletes a queue that keeps items.
    janitor.repeat(topic, _ -> Janitor.isGone(deleteByForce(topic)));
  }

  private boolean isSent(String topic) {
    boolean isEmpty = calls.isEmpty(topic);
    if (!isEmpty) {
      janitor.resume(pipeline.work()); // A fault may have delayed a pause, or lost a resume.
    }
    return isEmpty;
  }

  private boolean hasCopied(String topic, String item) {
    SubscriptionsListRequest request =
        SubscriptionsListRequest.newBuilder().setQueueName(topic).build();
    Ended<SubscriptionsListResponse> ended = calls.send(Call.SUBSCRIPTIONS_LIST, topic, request);
    SubscriptionsListResponse answer = ended.value();
    boolean hasCopied =
        answer != null && answer.getItemsList().stream().anyMatch(one -> one.getCopied() > 0);
    if (hasCopied) {
      calls.recordAddition(ended, pipeline.work(), item);
    }
    return hasCopied;
  }
}
