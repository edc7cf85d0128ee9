package io.querator.chaos.operator;

import com.google.protobuf.Message;
import io.querator.chaos.history.JobEntry;
import io.querator.chaos.workload.Caller.Ended;
import io.querator.client.Call;
import io.querator.client.message.PartitionPlace;
import io.querator.client.message.PartitionsListRequest;
import io.querator.client.message.PartitionsListResponse;
import io.querator.client.message.PartitionsMoveRequest;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueCancelResponse;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueReloadRequest;
import io.querator.client.message.RedrivesStopRequest;
import io.querator.client.message.Reply;
import io.querator.client.message.Schedule;
import io.querator.client.message.ScheduleRequest;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.client.message.StorageItemsImportRequest;
import io.querator.client.message.StorageItemsRunRequest;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/// The [Action]s on the queues of a pipeline, while items arrive there. Any call may fail.
final class PipelineActions {
  private static final String DELAY = "300ms";
  private static final String RARELY = "0 0 29 2 *";

  private final Pipeline pipeline;
  private final Janitor janitor;
  private final OperatorCalls calls;
  private final RandomGenerator random;
  private final String work;

  PipelineActions(Pipeline pipeline, Janitor janitor) {
    this.pipeline = pipeline;
    this.janitor = janitor;
    calls = pipeline.calls();
    random = pipeline.random();
    work = pipeline.work();
  }

  private <Q extends Message> void besideArrivals(Call<Q, ?> call, String queue, Q request)
      throws InterruptedException {
    pipeline.besideArrivals(() -> calls.operate(call, queue, request));
  }

  private String anyQueue() {
    return List.of(work, work, pipeline.source(), pipeline.dead()).get(random.nextInt(4));
  }

  void put() throws InterruptedException {
    String queue = anyQueue();
    besideArrivals(Call.QUEUES_PUT, queue, pipeline.definition(queue).put());
  }

  void update() throws InterruptedException {
    String queue = anyQueue();
    besideArrivals(Call.QUEUES_UPDATE, queue, pipeline.definition(queue).info());
  }

  void pause() throws InterruptedException {
    QueuePauseRequest request =
        QueuePauseRequest.newBuilder()
            .setQueueName(work)
            .setProduce(true)
            .setLease(random.nextBoolean())
            .build();
    pipeline.besideArrivals(() -> {
      calls.operate(Call.QUEUE_PAUSE, work, request);
      janitor.resume(work);
    });
  }

  void reload() throws InterruptedException {
    String queue = anyQueue();
    besideArrivals(
        Call.QUEUE_RELOAD, queue, QueueReloadRequest.newBuilder().setQueueName(queue).build());
  }

  void importItem() throws InterruptedException {
    QueueProduceItem item = calls.newItem().build();
    StorageItemsImportRequest request =
        StorageItemsImportRequest.newBuilder()
            .setQueueName(work)
            .addItems(StorageItem.newBuilder().setPayload(item.getUtf8Bytes()))
            .build();
    pipeline.besideArrivals(() ->
        calls.recordAddition(
            calls.operate(Call.STORAGE_ITEMS_IMPORT, work, request), work, item.getUtf8()));
  }

  /// Deletes, cancels and runs delayed items, at about the time at which they become due.
  void nameItems() throws InterruptedException {
    Race.run(
        random,
        () -> withDelayedItem(this::delete),
        () -> withDelayedItem(this::cancel),
        () -> withDelayedItem((id, _) -> run(id)),
        pipeline::arrive);
  }

  /// @param call gets the id and the payload
  private void withDelayedItem(BiConsumer<String, String> call) {
    QueueProduceItem.Builder item = calls.newItem().setDelay(DELAY);
    calls.produce(work, item).ifPresent(id -> call.accept(id, item.getUtf8()));
  }

  /// The call also succeeds if the item has got another id in the meantime.
  private void delete(String id, String item) {
    StorageItemsDeleteRequest request =
        StorageItemsDeleteRequest.newBuilder().setQueueName(work).addIds(id).build();
    Ended<Reply> ended = calls.operate(Call.STORAGE_ITEMS_DELETE, work, request);
    calls.recordDeletion(ended, work, List.of(item), /* certain= */ false);
  }

  private void cancel(String id, String item) {
    QueueCancelRequest request =
        QueueCancelRequest.newBuilder().setQueueName(work).addIds(id).build();
    Ended<QueueCancelResponse> ended = calls.operate(Call.QUEUE_CANCEL, work, request);
    QueueCancelResponse answer = ended.value();
    if (answer == null
        || Set.of(JobEntry.CANCELLED, JobEntry.CANCELLING)
            .contains(answer.getItems(0).getState())) {
      calls.recordDeletion(ended, work, List.of(item), /* certain= */ true);
    }
  }

  private void run(String id) {
    StorageItemsRunRequest request =
        StorageItemsRunRequest.newBuilder()
            .setQueueName(work)
            .addIds(id)
            .setProtectJoins(false)
            .build();
    calls.operate(Call.STORAGE_ITEMS_RUN, work, request);
  }

  void stopRedrive() throws InterruptedException {
    String dead = pipeline.dead();
    calls.operate(Call.QUEUE_REDRIVE, dead, pipeline.redrive().setRate(1).build());
    besideArrivals(
        Call.REDRIVES_STOP, dead, RedrivesStopRequest.newBuilder().setDeadQueue(dead).build());
  }

  /// Deleting a schedule must keep the item that it has added.
  void schedule() throws InterruptedException {
    QueueProduceItem item = calls.newItem().build();
    String name = item.getUtf8();
    Schedule schedule =
        Schedule.newBuilder()
            .setQueueName(work)
            .setName(name)
            .setCron(RARELY)
            .setItem(item)
            .build();
    ScheduleRequest request = ScheduleRequest.newBuilder().setQueueName(work).setName(name).build();
    calls.operate(Call.SCHEDULES_PUT, work, schedule);
    pipeline.besideArrivals(
        () -> calls.recordAddition(calls.operate(Call.SCHEDULES_RUN, work, request), work, name));
    besideArrivals(Call.SCHEDULES_DELETE, work, request);
  }

  /// Moves a partition to a storage that one of the queues uses, which may be its own. The janitor
  /// does not wait for the end of the move.
  void move() throws InterruptedException {
    List<PartitionPlace> own = places(work);
    List<PartitionPlace> others = places(anyQueue());
    if (!own.isEmpty() && !others.isEmpty()) {
      PartitionsMoveRequest request =
          PartitionsMoveRequest.newBuilder()
              .setQueueName(work)
              .setPartition(random.nextInt(own.size()))
              .setStorage(others.get(random.nextInt(others.size())).getStorage())
              .build();
      besideArrivals(Call.PARTITIONS_MOVE, work, request);
    }
  }

  private List<PartitionPlace> places(String queue) {
    PartitionsListRequest request = PartitionsListRequest.newBuilder().setQueueName(queue).build();
    PartitionsListResponse answer = calls.send(Call.PARTITIONS_LIST, queue, request).value();
    return answer == null ? List.of() : answer.getPartitionsList();
  }
}
