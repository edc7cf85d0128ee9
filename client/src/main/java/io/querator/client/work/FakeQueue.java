package io.querator.client.work;

import com.google.protobuf.Timestamp;
import io.querator.client.Limits;
import io.querator.client.QueratorException;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueProduceItem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A queue for tests, without a network: it records what is produced, and runs handlers on the
/// caller's thread. It has no leases and no clock, but refuses the items that a node refuses. An
/// item that is unique for a time stays so. Thread-safe.
///
/// ```java
/// FakeQueue mails = new FakeQueue();
/// new SignUp(mails).register("ada@example.com");
/// assertEquals(List.of(new Mail("ada@example.com")), mails.payloads(Mail.class));
/// ```
public final class FakeQueue implements Producer {
  private static final String NAME = "fake";

  private final List<NewItem> items = new ArrayList<>();
  private final Map<String, List<Produced>> byKey = new HashMap<>();
  private final Map<String, List<NewItem>> sentByKey = new HashMap<>();
  private final FakeItems open = new FakeItems();

  /// Runs a handler once, and tells what a worker would do with the item.
  public static <T> Ending runItem(Handler<T> handler, T payload) {
    return run(
        handler, Item.of(NAME, 0, leased(QueueProduceItem.getDefaultInstance(), 1)).with(payload));
  }

  private static <T> Ending run(Handler<T> handler, Item<T> item) {
    try {
      handler.handle(item);
      return Ending.COMPLETED;
    } catch (Exception e) {
      return Ending.of(Throwables.normalize(e));
    }
  }

  /// Leads each item that waits through the middleware, decoding and handlers of a worker, which
  /// need not be started. What is retried, given back or produced meanwhile waits for the next
  /// call, whatever its delay, and so does the rest of its group.
  ///
  /// @return what has become of each, in order
  public List<Ending> drain(Worker worker) {
    return drain(worker, NAME);
  }

  /// Like [#drain(Worker)], as if the items came from the queue of that name.
  public List<Ending> drain(Worker worker, String queue) {
    List<Ending> endings = new ArrayList<>();
    for (QueueLeaseItem leased : waiting()) {
      if (lease(leased)) {
        Ending ending = run(worker.handlers(), Item.of(queue, 0, leased));
        settle(leased, ending);
        endings.add(ending);
      }
    }
    return endings;
  }

  private synchronized List<QueueLeaseItem> waiting() {
    return open.byPriority();
  }

  private synchronized boolean lease(QueueLeaseItem item) {
    return open.lease(item);
  }

  private synchronized void settle(QueueLeaseItem item, Ending ending) {
    open.settle(item, ending);
  }

  /// All that was ever added, in order: replaced items, too, but no duplicates.
  public synchronized List<NewItem> items() {
    return List.copyOf(items);
  }

  /// The payloads of [#items()], read as JSON.
  public <T> List<T> payloads(Class<T> type) {
    return items().stream()
        .map(item -> Json.decode(item.message().getBytes().toByteArray(), type))
        .toList();
  }

  @Override
  public synchronized List<Produced> produceAll(List<NewItem> given) {
    String key = NewItem.keyOf(given);
    FakeChecks.check(given, key);
    List<Produced> before = byKey.get(key);
    if (before != null) {
      FakeChecks.require(
          given.equals(sentByKey.get(key)),
          "idempotency key is invalid; it has been used for a request with other items");
      return before.stream()
          .map(first -> new Produced(0, first.id(), true, first.duplicate()))
          .toList();
    }
    List<Produced> produced = given.stream().map(this::add).toList();
    if (!key.isEmpty()) {
      byKey.put(key, produced);
      sentByKey.put(key, List.copyOf(given));
    }
    return produced;
  }

  private Produced add(NewItem item) {
    Produced produced = open.add(leased(item.message(), items.size() + 1), item.message());
    if (!produced.duplicate()) {
      items.add(item);
    }
    return produced;
  }

  @Override
  public CompletableFuture<Produced> produceAsync(NewItem item) {
    try {
      return CompletableFuture.completedFuture(produce(item));
    } catch (QueratorException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Does nothing: the items can still be looked at.
  @Override
  public void close() {}

  private static QueueLeaseItem leased(QueueProduceItem item, int number) {
    return QueueLeaseItem.newBuilder()
        .setId("item-" + number)
        .setOrigin("item-" + number)
        .setAttempts(1)
        .setCreatedAt(Timestamp.newBuilder().setSeconds(Instant.now().getEpochSecond()))
        .setKind(item.getKind())
        .setReference(item.getReference())
        .setEncoding(item.getEncoding())
        .putAllHeaders(item.getHeadersMap())
        .addAllAttributes(item.getAttributesList())
        .setPriority(item.hasPriority() ? item.getPriority() : Limits.PRIORITY_DEFAULT)
        .setTenant(item.getTenant())
        .setGroup(item.getGroup().isEmpty() ? item.getUniqueKey() : item.getGroup())
        .setUniqueKey(item.getUniqueKey())
        .setBytes(item.getBytes())
        .build();
  }
}
