package io.querator.chaos.workload;

import com.google.protobuf.Timestamp;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.FlowItem;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import io.querator.chaos.workload.Caller.Ended;
import io.querator.client.Call;
import io.querator.client.GoDuration;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueExtendResponse;
import io.querator.client.message.QueueExtendedItem;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueRetryItem;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.Reply;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The calls of one client, each of which is recorded. Safe for use by many threads, but for
/// [#lease] and [#next].
final class Calls {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// For a call with all its attempts.
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(8);

  private static final long MILLIS_PER_SECOND = 1_000;
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Run run;
  private final int client;
  private int leases;

  /// @param client a number that no other client has
  Calls(Run run, int client) {
    this.run = run;
    this.client = client;
  }

  Result produce(Entry.Queue queue, String payload) {
    return produce(queue, null, List.of(payload), Due.NOW);
  }

  /// @param key of idempotency, or null
  Result produce(Entry.Queue queue, @Nullable String key, List<String> payloads, Due due) {
    QueueProduceRequest.Builder request =
        QueueProduceRequest.newBuilder()
            .setQueueName(queue.name())
            .setRequestTimeout(GoDuration.format(TIMEOUT));
    if (key != null) {
      request.setIdempotencyKey(key);
    }
    for (String payload : payloads) {
      QueueProduceItem.Builder item = QueueProduceItem.newBuilder().setUtf8(payload);
      if (FlowItem.isIn(queue.name())) {
        item.setTenant(FlowItem.of(payload).tenant()).setGroup(FlowItem.of(payload).group());
      }
      if (queue.equals(FlowItem.STRICT)) {
        item.setPriority(FlowItem.of(payload).priority());
      }
      if (due.delay() != null) {
        item.setDelay(GoDuration.format(due.delay()));
      } else if (due.at() != 0) {
        item.setEnqueueAt(run.wall(due.at()));
      }
      request.addItems(item);
    }
    QueueProduceRequest built = request.build();
    Ended<Boolean> ended = run.caller().run(caller -> caller.produce(built));
    recordOverrun("produce", queue, TIMEOUT, ended);
    run.history()
        .add(
            new Entry.Produce(
                ended.span(),
                client,
                queue.name(),
                key,
                payloads,
                due.at(),
                ended.result(),
                ended.text()));
    return ended.result();
  }

  /// @return null if nothing is leased, as far as the client knows
  @Nullable QueueLeaseResponse lease(Entry.Queue queue, int batch, Duration timeout) {
    QueueLeaseRequest request =
        QueueLeaseRequest.newBuilder()
            .setQueueName(queue.name())
            .setBatchSize(batch)
            .setClientId(client + "/" + ++leases)
            .setRequestTimeout(GoDuration.format(timeout))
            .build();
    Ended<QueueLeaseResponse> ended = run.caller().call(caller -> caller.lease(request));
    recordOverrun("lease", queue, timeout, ended);
    run.history().add(lease(queue, batch, ended));
    return withItems(ended.value());
  }

  private Entry.Lease lease(Entry.Queue queue, int batch, Ended<QueueLeaseResponse> ended) {
    QueueLeaseResponse answer = ended.value();
    return new Entry.Lease(
        ended.span(),
        client,
        queue.name(),
        batch,
        answer == null ? 0 : answer.getPartition(),
        answer == null ? List.of() : answer.getItemsList().stream().map(this::leased).toList(),
        ended.result(),
        ended.text());
  }

  private static @Nullable QueueLeaseResponse withItems(@Nullable QueueLeaseResponse answer) {
    return answer == null || answer.getItemsCount() == 0 ? null : answer;
  }

  /// Completes and retries items of one partition, and leases the next ones.
  ///
  /// @return as that of [#lease]
  @Nullable QueueLeaseResponse next(
      Entry.Queue queue,
      int partition,
      List<QueueLeaseItem> completed,
      List<QueueLeaseItem> retried,
      int batch) {
    QueueNextRequest.Builder request =
        QueueNextRequest.newBuilder()
            .setQueueName(queue.name())
            .setPartition(named(partition))
            .addAllIds(ids(completed))
            .setClientId(client + "/" + ++leases)
            .setBatchSize(batch)
            .setRequestTimeout(GoDuration.format(Entry.Next.TIMEOUT));
    ids(retried).forEach(id -> request.addFailed(QueueRetryItem.newBuilder().setId(id)));
    QueueNextRequest built = request.build();
    Ended<QueueLeaseResponse> ended = run.caller().call(caller -> caller.next(built));
    List<String> lost = ended.value() == null ? List.of() : ended.value().getLostList();
    run.history()
        .add(
            new Entry.Next(
                partition, held(completed), held(retried), lost, lease(queue, batch, ended)));
    return withItems(ended.value());
  }

  /// @param lease how long the items are to be leased from now on
  void extend(Entry.Queue queue, int partition, List<QueueLeaseItem> items, Duration lease) {
    QueueExtendRequest request =
        QueueExtendRequest.newBuilder()
            .setQueueName(queue.name())
            .setPartition(named(partition))
            .addAllIds(ids(items))
            .setLeaseTimeout(GoDuration.format(lease))
            .setRequestTimeout(GoDuration.format(TIMEOUT))
            .build();
    Ended<QueueExtendResponse> ended = run.caller().call(caller -> caller.extend(request));
    List<QueueExtendedItem> extended =
        ended.value() == null ? List.of() : ended.value().getItemsList();
    run.history()
        .add(
            new Entry.Extend(
                ended.span(),
                client,
                queue.name(),
                partition,
                held(items),
                lease.toMillis(),
                extended.stream()
                    .filter(QueueExtendedItem::getLost)
                    .map(QueueExtendedItem::getId)
                    .toList(),
                ended.result(),
                ended.text()));
  }

  /// @param delay how long nobody is to have them; zero: they keep their places
  void release(Entry.Queue queue, int partition, List<QueueLeaseItem> items, Duration delay) {
    QueueReleaseRequest request =
        QueueReleaseRequest.newBuilder()
            .setQueueName(queue.name())
            .setPartition(named(partition))
            .addAllIds(ids(items))
            .setDelay(delay.isZero() ? "" : GoDuration.format(delay))
            .setRequestTimeout(GoDuration.format(TIMEOUT))
            .build();
    long dueAt = delay.isZero() ? 0 : run.clock().getAsLong() + delay.toNanos();
    // Only the response says which items were no longer leased.
    Ended<Reply> ended =
        run.caller().call(caller -> caller.call(Call.QUEUE_RELEASE, request, CALL_TIMEOUT));
    String lost = ended.value() == null ? "" : ended.value().getDetailsOrDefault("ids", "");
    run.history()
        .add(
            new Entry.Release(
                ended.span(),
                client,
                queue.name(),
                partition,
                held(items),
                dueAt,
                lost.isEmpty() ? List.of() : List.of(lost.split(",", -1)),
                ended.result(),
                ended.text()));
  }

  private void recordOverrun(String call, Entry.Queue queue, Duration timeout, Ended<?> ended) {
    Span span = ended.span();
    if (span.end() - span.start() > timeout.toNanos()) {
      run.history()
          .add(
              new Entry.Overrun(
                  span,
                  client,
                  queue.name(),
                  call,
                  timeout.toMillis(),
                  ended.result(),
                  ended.text()));
    }
  }

  private Entry.Leased leased(QueueLeaseItem item) {
    return new Entry.Leased(
        item.getBytes().toStringUtf8(),
        item.getId(),
        item.getAttempts(),
        millis(item.getLeaseDeadline()),
        // Previous release: its nodes can deliver a lease that has run out.
        run.mix().upgrade() ? null : GoDuration.parse(item.getLeaseLeft()).toNanos());
  }

  private static long millis(Timestamp timestamp) {
    return timestamp.getSeconds() * MILLIS_PER_SECOND + timestamp.getNanos() / NANOS_PER_MILLI;
  }

  void complete(Entry.Queue queue, int partition, List<QueueLeaseItem> items) {
    QueueCompleteRequest request =
        QueueCompleteRequest.newBuilder()
            .setQueueName(queue.name())
            .setPartition(named(partition))
            .setRequestTimeout(GoDuration.format(TIMEOUT))
            .addAllIds(ids(items))
            .build();
    Ended<Boolean> ended = run.caller().run(caller -> caller.complete(request));
    recordOverrun("complete", queue, TIMEOUT, ended);
    run.history()
        .add(
            new Entry.Complete(
                ended.span(),
                client,
                queue.name(),
                partition,
                held(items),
                ended.result(),
                ended.text()));
  }

  void retry(Entry.Queue queue, int partition, List<QueueLeaseItem> items, Due due, boolean dead) {
    QueueRetryRequest.Builder request =
        QueueRetryRequest.newBuilder().setQueueName(queue.name()).setPartition(named(partition));
    for (QueueLeaseItem item : items) {
      QueueRetryItem.Builder one = QueueRetryItem.newBuilder().setId(item.getId()).setDead(dead);
      if (due.delay() != null) {
        one.setDelay(GoDuration.format(due.delay()));
      } else if (due.at() != 0) {
        one.setRetryAt(run.wall(due.at()));
      }
      request.addItems(one);
    }
    QueueRetryRequest built = request.build();
    Ended<Boolean> ended = run.caller().run(caller -> caller.retry(built));
    run.history()
        .add(
            new Entry.Retry(
                ended.span(),
                client,
                queue.name(),
                partition,
                held(items),
                due.at(),
                dead,
                ended.result(),
                ended.text()));
  }

  /// Every second client leaves the partition out. Previous release: its nodes need it.
  private int named(int partition) {
    return client % 2 == 0 || run.mix().upgrade() ? partition : 0;
  }

  private static List<String> ids(List<QueueLeaseItem> items) {
    return items.stream().map(QueueLeaseItem::getId).toList();
  }

  private static List<Entry.Held> held(List<QueueLeaseItem> items) {
    return items.stream()
        .map(item -> new Entry.Held(item.getBytes().toStringUtf8(), item.getId()))
        .toList();
  }
}
