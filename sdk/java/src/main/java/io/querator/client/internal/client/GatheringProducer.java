package io.querator.client.internal.client;

import static java.util.Objects.requireNonNull;

import io.opentelemetry.context.Context;
import io.querator.client.GoDuration;
import io.querator.client.Outcome;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.TraceParent;
import io.querator.client.http.Threads;
import io.querator.client.internal.base.Log;
import io.querator.client.internal.base.Telemetry;
import io.querator.client.internal.base.TraceHeaders;
import io.querator.client.internal.transport.Failures;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Reply;
import io.querator.client.work.Internals;
import io.querator.client.work.NewItem;
import io.querator.client.work.Produced;
import io.querator.client.work.Producer;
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
public final class GatheringProducer implements Producer {
  private static final Duration WAKING_MAX = Duration.ofMillis(2);

  private final ProduceCalls calls;
  private final Telemetry telemetry;
  private final String queue;
  private final Duration timeout;
  private final SendBuffer buffer = new SendBuffer();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final Thread sender;
  private final AtomicBoolean failing = new AtomicBoolean();

  /// @param declaration creates the queue if it is missing, unless this is null
  public GatheringProducer(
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
    return LongLists.produce(items, this::produceInOneCall);
  }

  private List<Produced> produceInOneCall(List<NewItem> items, String key) {
    CountDownLatch awake = new CountDownLatch(1);
    try {
      return submit(items, key, awake).get();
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
    CompletableFuture<List<Produced>> answer =
        submit(List.of(item), Internals.keyOf(List.of(item)), new CountDownLatch(0));
    var _ = answer.whenComplete((_, failure) -> logFirstFailure(failure));
    return answer.thenApply(produced -> produced.get(0));
  }

  /// The caller may never look at its future. One line stands for a whole series of failures.
  private void logFirstFailure(@Nullable Throwable failure) {
    if (!failing.getAndSet(failure != null) && failure != null) {
      Log.notStored(queue, failure);
    }
  }

  private CompletableFuture<List<Produced>> submit(
      List<NewItem> items, String key, CountDownLatch awake) {
    Telemetry.Operation send = telemetry.send(items.size());
    List<QueueProduceItem> messages = new ArrayList<>(items.size());
    for (NewItem item : items) {
      // A keyed repeat needs identical headers but has a new span, so only the call gets the trace.
      messages.add(
          key.isEmpty() ? TraceHeaders.add(item.message(), send.context()) : item.message());
    }
    PendingSend pending = new PendingSend(messages, key, send, new CompletableFuture<>(), awake);
    try {
      buffer.add(pending, onSender() ? Duration.ZERO : timeout);
    } catch (QueratorException e) {
      fail(pending, e);
    }
    return pending.answer();
  }

  private boolean onSender() {
    return Thread.currentThread().equals(sender);
  }

  private void sendAll() {
    for (List<PendingSend> pendingSends = buffer.take();
        !pendingSends.isEmpty();
        pendingSends = buffer.take()) {
      try {
        send(withoutOverdue(pendingSends));
        letCallersWake(pendingSends);
      } catch (Throwable e) {
        pendingSends.forEach(pending -> pending.answer().completeExceptionally(e));
      }
    }
    ended.complete(true);
  }

  /// Waits briefly for callers to wake up, so that threads that produce in a loop can join the next
  /// call. Otherwise they would form two alternating groups, which doubles the number of calls.
  private static void letCallersWake(List<PendingSend> answered) throws InterruptedException {
    long untilNanos = System.nanoTime() + WAKING_MAX.toNanos();
    for (int i = answered.size() - 1; i >= 0; i--) {
      answered.get(i).awake().await(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  /// While no node answers, a caller must not wait for the timeouts of all calls before its own.
  private List<PendingSend> withoutOverdue(List<PendingSend> pendingSends) {
    List<PendingSend> timely = new ArrayList<>(pendingSends.size());
    for (PendingSend pending : pendingSends) {
      if (pending.waited().compareTo(timeout) < 0) {
        timely.add(pending);
      } else {
        fail(
            pending,
            SendBuffer.notSent("the calls before it took over " + GoDuration.format(timeout)));
      }
    }
    return timely;
  }

  private void send(List<PendingSend> pendingSends) {
    if (pendingSends.isEmpty()) {
      return;
    }
    try {
      answer(pendingSends, call(pendingSends));
    } catch (QueratorException e) {
      boolean ofOne =
          Failures.isOfContent(e)
              && !e.is(RefusalCode.NO_QUEUE)
              && e.outcome() == Outcome.NOT_EXECUTED;
      if (ofOne && pendingSends.size() > 1) {
        // Bisect the batch to find the caller whose items are rejected.
        send(pendingSends.subList(0, pendingSends.size() / 2));
        send(pendingSends.subList(pendingSends.size() / 2, pendingSends.size()));
      } else {
        pendingSends.forEach(pending -> fail(pending, e));
      }
    }
  }

  private Reply call(List<PendingSend> pendingSends) {
    QueueProduceRequest.Builder request =
        QueueProduceRequest.newBuilder()
            .setQueueName(queue)
            .setIdempotencyKey(pendingSends.get(0).key());
    pendingSends.forEach(pending -> request.addAllItems(pending.items()));
    String trace = "";
    // A node puts the trace of the call on items that have none, which may be another caller's.
    if (!request.getIdempotencyKey().isEmpty()
        || request.getItemsList().stream()
            .allMatch(item -> item.containsHeaders(TraceParent.HEADER))) {
      List<Context> sends = pendingSends.stream().map(pending -> pending.send().context()).toList();
      trace = TraceHeaders.parent(TraceHeaders.leading(sends));
    }
    return TraceParent.with(trace, () -> calls.produce(request));
  }

  private void answer(List<PendingSend> pendingSends, Reply reply) {
    Iterator<String> ids = reply.getIdsList().iterator();
    Set<Integer> duplicates = Set.copyOf(reply.getDuplicatesList());
    int index = 0;
    for (PendingSend pending : pendingSends) {
      // The producer's own retries are not reported as repeats.
      boolean repeated = reply.getRepeated() && !pending.key().isEmpty();
      List<Produced> produced = new ArrayList<>(pending.items().size());
      for (int i = 0; i < pending.items().size(); i++) {
        String id = ids.hasNext() ? ids.next() : "";
        produced.add(
            new Produced(reply.getPartition(), id, repeated, duplicates.contains(index++)));
      }
      telemetry.sent(pending.send(), produced);
      pending.answer().complete(produced);
    }
  }

  private void fail(PendingSend pending, QueratorException failure) {
    telemetry.notSent(pending.send(), pending.items().size(), failure);
    pending.answer().completeExceptionally(failure);
  }

  @Override
  public void close() {
    buffer.close();
    if (!onSender()) {
      ended.join();
    }
  }
}
