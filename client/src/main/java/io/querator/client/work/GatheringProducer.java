package io.querator.client.work;

import static java.util.Objects.requireNonNull;

import io.opentelemetry.context.Context;
import io.querator.client.GoDuration;
import io.querator.client.Outcome;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.TraceParent;
import io.querator.client.http.Threads;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Sends what is in its [SendBuffer] from one thread, one call at a time, which keeps the order.
final class GatheringProducer implements Producer {
  private static final Duration WAKING_MAX = Duration.ofMillis(2);

  private final ProduceCalls calls;
  private final Telemetry telemetry;
  private final String queue;
  private final Duration timeout;
  private final SendBuffer buffer = new SendBuffer();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final Thread sender;
  private final AtomicBoolean warnedOfReplace = new AtomicBoolean();

  /// @param declaration creates the queue if it is missing, unless this is null
  GatheringProducer(
      QueratorClient client,
      Telemetry telemetry,
      String queue,
      @Nullable QueuesPutRequest declaration) {
    this.calls = new ProduceCalls(client, declaration);
    this.telemetry = telemetry;
    this.queue = requireNonNull(queue, "queue");
    this.timeout = client.settings().requestTimeout();
    this.sender = Threads.daemon("querator-producer-" + queue, this::sendAll);
    sender.start();
  }

  @Override
  public List<Produced> produceAll(List<NewItem> items) {
    if (onSender()) {
      throw new IllegalStateException(
          "the producer's thread cannot wait for itself; use produceAsync() here");
    }
    if (items.isEmpty()) {
      return List.of();
    }
    CountDownLatch awake = new CountDownLatch(1);
    try {
      return submit(items, awake).get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new QueratorException(
          "answer not awaited; its thread was interrupted", Outcome.UNKNOWN);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof QueratorException failure
          ? new QueratorException(failure, failure.outcome())
          : new IllegalStateException("the producer has failed", e.getCause());
    } finally {
      awake.countDown();
    }
  }

  @Override
  public CompletableFuture<Produced> produceAsync(NewItem item) {
    return submit(List.of(item), new CountDownLatch(0)).thenApply(produced -> produced.get(0));
  }

  private CompletableFuture<List<Produced>> submit(List<NewItem> items, CountDownLatch awake) {
    String key = NewItem.keyOf(items);
    Telemetry.Operation send = telemetry.send(items.size());
    List<QueueProduceItem> messages = new ArrayList<>(items.size());
    for (NewItem item : items) {
      warnOfBroadReplace(item.message());
      // A keyed repeat needs identical headers but has a new span, so only the call gets the trace.
      messages.add(
          key.isEmpty() ? TraceHeaders.add(item.message(), send.context()) : item.message());
    }
    Parcel parcel = new Parcel(messages, key, send, new CompletableFuture<>(), awake);
    try {
      buffer.add(parcel, onSender() ? Duration.ZERO : timeout);
    } catch (QueratorException e) {
      fail(parcel, e);
    }
    return parcel.answer();
  }

  private void warnOfBroadReplace(QueueProduceItem item) {
    if (item.getReplace()
        && item.getUniqueKey().isEmpty()
        && !item.getKind().isEmpty()
        && !warnedOfReplace.getAndSet(true)) {
      Log.warn(
          "replace() also removes items of other kinds from the group; add a uniqueKey", queue);
    }
  }

  private boolean onSender() {
    return Thread.currentThread().equals(sender);
  }

  private void sendAll() {
    for (List<Parcel> parcels = buffer.take(); !parcels.isEmpty(); parcels = buffer.take()) {
      try {
        send(withoutOverdue(parcels));
        letCallersWake(parcels);
      } catch (Throwable e) {
        parcels.forEach(parcel -> parcel.answer().completeExceptionally(e));
      }
    }
    ended.complete(true);
  }

  /// Waits briefly for callers to wake up, so that threads that produce in a loop can join the next
  /// call. Otherwise they would form two alternating groups, which doubles the number of calls.
  private static void letCallersWake(List<Parcel> answered) throws InterruptedException {
    long untilNanos = System.nanoTime() + WAKING_MAX.toNanos();
    for (int i = answered.size() - 1; i >= 0; i--) {
      answered.get(i).awake().await(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  /// While no node answers, a caller must not wait for the timeouts of all calls before its own.
  private List<Parcel> withoutOverdue(List<Parcel> parcels) {
    List<Parcel> timely = new ArrayList<>(parcels.size());
    for (Parcel parcel : parcels) {
      if (parcel.waited().compareTo(timeout) < 0) {
        timely.add(parcel);
      } else {
        fail(
            parcel,
            SendBuffer.notSent("the calls before it took over " + GoDuration.format(timeout)));
      }
    }
    return timely;
  }

  private void send(List<Parcel> parcels) {
    if (parcels.isEmpty()) {
      return;
    }
    try {
      answer(parcels, call(parcels));
    } catch (QueratorException e) {
      boolean ofOne =
          Failures.isOfContent(e)
              && !e.is(RefusalCode.NO_QUEUE)
              && e.outcome() == Outcome.NOT_EXECUTED;
      if (ofOne && parcels.size() > 1) {
        // Bisect the batch to find the caller whose items are rejected.
        send(parcels.subList(0, parcels.size() / 2));
        send(parcels.subList(parcels.size() / 2, parcels.size()));
      } else {
        parcels.forEach(parcel -> fail(parcel, e));
      }
    }
  }

  private Reply call(List<Parcel> parcels) {
    QueueProduceRequest.Builder request =
        QueueProduceRequest.newBuilder()
            .setQueueName(queue)
            .setIdempotencyKey(parcels.get(0).key());
    parcels.forEach(parcel -> request.addAllItems(parcel.items()));
    String trace = "";
    // A node puts the trace of the call on items that have none, which may be another caller's.
    if (!request.getIdempotencyKey().isEmpty()
        || request.getItemsList().stream()
            .allMatch(item -> item.containsHeaders(TraceParent.HEADER))) {
      List<Context> sends = parcels.stream().map(parcel -> parcel.send().context()).toList();
      trace = TraceHeaders.parent(TraceHeaders.leading(sends));
    }
    return TraceParent.with(trace, () -> calls.produce(request));
  }

  private void answer(List<Parcel> parcels, Reply reply) {
    Iterator<String> ids = reply.getIdsList().iterator();
    Set<Integer> duplicates = Set.copyOf(reply.getDuplicatesList());
    int index = 0;
    for (Parcel parcel : parcels) {
      // The producer's own retries are not reported as repeats.
      boolean repeated = reply.getRepeated() && !parcel.key().isEmpty();
      List<Produced> produced = new ArrayList<>(parcel.items().size());
      for (int i = 0; i < parcel.items().size(); i++) {
        String id = ids.hasNext() ? ids.next() : "";
        produced.add(
            new Produced(reply.getPartition(), id, repeated, duplicates.contains(index++)));
      }
      telemetry.sent(parcel.send(), produced);
      parcel.answer().complete(produced);
    }
  }

  private void fail(Parcel parcel, QueratorException failure) {
    telemetry.notSent(parcel.send(), parcel.items().size(), failure);
    parcel.answer().completeExceptionally(failure);
  }

  @Override
  public void close() {
    buffer.close();
    if (!onSender()) {
      ended.join();
    }
  }
}
