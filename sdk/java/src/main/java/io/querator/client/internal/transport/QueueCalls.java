package io.querator.client.internal.transport;

import static io.querator.client.work.Internals.attemptOf;

import com.google.protobuf.Message;
import io.querator.client.Call;
import io.querator.client.GoDuration;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.ReplyCode;
import io.querator.client.internal.base.Endings;
import io.querator.client.internal.base.Telemetry;
import io.querator.client.internal.steps.QueueTimes;
import io.querator.client.internal.steps.StepBatcher;
import io.querator.client.internal.worker.Batch;
import io.querator.client.internal.worker.Held;
import io.querator.client.internal.worker.Polls;
import io.querator.client.internal.worker.Release;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueExtendResponse;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.QueueSplitRequest;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.Reply;
import io.querator.client.work.Ending;
import io.querator.client.work.Item;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// The calls of a worker, with their spans. Each blocks, and throws [QueratorException] if it
/// fails.
public record QueueCalls(
    QueratorClient client,
    Telemetry telemetry,
    String queue,
    QueueTimes.Cache times,
    StepBatcher steps) {
  /// The ids of the items whose outcomes a node has not applied.
  ///
  /// @param gone the items that were no longer leased
  /// @param cancelled those among them that had been cancelled
  public record Missed(Set<String> gone, Set<String> cancelled) {}

  public QueueLeaseResponse lease(Polls.Order order, Duration timeout) {
    QueueLeaseRequest request =
        QueueLeaseRequest.newBuilder()
            .setQueueName(queue)
            .setClientId(order.clientId())
            .setBatchSize(order.items())
            .build();
    return telemetry.receive(() -> client.lease(request, timeout));
  }

  public QueueLeaseResponse next(Batch completed, Polls.Order order) {
    QueueNextRequest request =
        QueueNextRequest.newBuilder()
            .setQueueName(queue)
            .setPartition(completed.partition())
            .addAllIds(completed.plainIds())
            .addAllDone(completed.done())
            .setClientId(order.clientId())
            .setBatchSize(order.items())
            .build();
    return telemetry.receive(() -> traced("complete", completed, Call.QUEUE_NEXT, request));
  }

  /// Whether an unpaused queue has waiting items, such as those held back by a limit or a group.
  /// False if the API key may not read statistics.
  public boolean holdsItemsBack() {
    try {
      return client
          .stats(QueueStatsRequest.newBuilder().setQueueName(queue).build())
          .getLogicalQueuesList()
          .stream()
          .filter(stats -> !stats.getPaused().getLease())
          .flatMap(stats -> stats.getPartitionsList().stream())
          .anyMatch(partition -> partition.getTotal() > partition.getTotalLeased());
    } catch (QueratorException e) {
      if (e.isFromNode() && e.code() == ReplyCode.FORBIDDEN.code()) {
        return false;
      }
      throw e;
    }
  }

  public QueueExtendResponse extend(Batch batch, String progress) {
    return extend(batch, QueueExtendRequest.newBuilder().setProgress(progress));
  }

  private QueueExtendResponse extend(Batch batch, QueueExtendRequest.Builder request) {
    request
        .setQueueName(queue)
        .setPartition(batch.partition())
        .addAllIds(batch.ids())
        .setRequestTimeout(GoDuration.format(batch.timeout()));
    return client.call(Call.QUEUE_EXTEND, request.build(), batch.timeout());
  }

  /// Asks which items are lost or cancelled, without extending their leases.
  public QueueExtendResponse check(Batch batch) {
    return extend(batch, QueueExtendRequest.newBuilder().setCheckOnly(true));
  }

  /// @param batch items whose outcomes can share a call
  public Missed settle(Batch batch) {
    Reply reply =
        switch (batch.ending().kind()) {
          case COMPLETED -> batch.items().get(0).splits() ? split(batch) : complete(batch);
          case RETRIED, REJECTED -> retry(batch);
          case RELEASED -> release(batch);
          case LOST -> throw new IllegalStateException("nothing is sent for a lost lease");
        };
    return new Missed(ids(reply, "ids"), ids(reply, "cancelled"));
  }

  private static Set<String> ids(Reply reply, String detail) {
    return Set.copyOf(List.of(reply.getDetailsOrDefault(detail, "").split(",", -1)));
  }

  private Reply complete(Batch batch) {
    QueueCompleteRequest request =
        QueueCompleteRequest.newBuilder()
            .setQueueName(queue)
            .setPartition(batch.partition())
            .addAllIds(batch.plainIds())
            .addAllDone(batch.done())
            .setPartial(true)
            .setRequestTimeout(GoDuration.format(batch.timeout()))
            .build();
    return traced("complete", batch, Call.QUEUE_COMPLETE, request);
  }

  /// @param batch has one item
  private Reply split(Batch batch) {
    Item<byte[]> item = batch.items().get(0).item;
    QueueSplitRequest request =
        attemptOf(item)
            .outputs
            .splitRequest(item.id())
            .setQueueName(queue)
            .setPartition(batch.partition())
            .setRequestTimeout(GoDuration.format(batch.timeout()))
            .build();
    try {
      return traced("complete", batch, Call.QUEUE_SPLIT, request);
    } catch (QueratorException e) {
      // A split names the id only if the item is not leased, as a partial complete does.
      if (!e.details().containsKey("ids")) {
        throw e;
      }
      return Reply.newBuilder().putAllDetails(e.details()).build();
    }
  }

  private Reply retry(Batch batch) {
    QueueRetryRequest.Builder request =
        QueueRetryRequest.newBuilder()
            .setQueueName(queue)
            .setPartition(batch.partition())
            .setPartial(true);
    for (Held held : batch.items()) {
      Ending ending = held.decided();
      request
          .addItemsBuilder()
          .setId(held.item.id())
          .setError(ending.error())
          .setDelay(Endings.delayText(ending))
          .setDead(ending.kind() == Ending.Kind.REJECTED);
    }
    return traced("retry", batch, Call.QUEUE_RETRY, request.build());
  }

  private Reply release(Batch batch) {
    Release options = batch.items().get(0).release();
    QueueReleaseRequest request =
        QueueReleaseRequest.newBuilder()
            .setQueueName(queue)
            .setPartition(batch.partition())
            .addAllIds(batch.ids())
            .setDelay(options.delay())
            .setHold(options.hold())
            .build();
    return traced("release", batch, Call.QUEUE_RELEASE, request);
  }

  private <Q extends Message, A extends Message> A traced(
      String name, Batch batch, Call<Q, A> call, Q request) {
    // A release cannot be retried, so a short timeout would gain nothing.
    Duration timeout =
        request instanceof QueueReleaseRequest ? client.settings().callTimeout() : batch.timeout();
    return telemetry.settle(name, batch, () -> client.call(call, request, timeout));
  }
}
