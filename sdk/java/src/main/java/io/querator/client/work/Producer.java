package io.querator.client.work;

import io.opentelemetry.api.OpenTelemetry;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.internal.base.Telemetry;
import io.querator.client.internal.client.GatheringProducer;
import io.querator.client.message.QueuesPutRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Adds items to one queue. Share one producer among all threads, because items that are produced
/// while a call is in flight are batched into the next call.
///
/// When no call is in flight, an item is sent immediately. Items are stored in the order in which
/// they were submitted. Each caller gets its own result, so an invalid item does not fail other
/// callers. A failed call is retried with an idempotency key, according to the client's settings.
/// Once 10,000 items or 32 MiB are buffered, producing blocks until there is room, for at most the
/// client's request timeout.
///
/// In tests, use [FakeQueue] instead.
public interface Producer extends AutoCloseable {
  /// Creates a producer that uses the global OpenTelemetry, if that is already registered. Close
  /// the producer before its client.
  static Producer to(QueratorClient client, String queue) {
    return to(client, queue, Telemetry.global());
  }

  static Producer to(QueratorClient client, String queue, OpenTelemetry openTelemetry) {
    return new GatheringProducer(
        client, new Telemetry(openTelemetry, client.settings(), queue, false), queue, null);
  }

  /// Like [#to(QueratorClient, String)], but creates the queue with these settings if it does not
  /// exist. It never changes an existing queue.
  static Producer creating(QueratorClient client, QueuesPutRequest queue) {
    String name = queue.getQueueName();
    return new GatheringProducer(
        client, new Telemetry(Telemetry.global(), client.settings(), name, false), name, queue);
  }

  /// Blocks until the item is stored durably.
  ///
  /// @throws QueratorException if the item was not stored, or the outcome is
  ///   [unknown][QueratorException#outcome()]
  default Produced produce(NewItem item) {
    return produceAll(List.of(item)).get(0);
  }

  /// Like [#produce], for any number of items, with one request for each 1,000.
  ///
  /// A request stores all its items or none. In a queue with several partitions, that holds for
  /// each tenant, or each group without a tenant. If a later request fails, the exception's detail
  /// `stored` says how many items are stored. If the items have an idempotency key, you can send
  /// the whole list again.
  List<Produced> produceAll(List<NewItem> items);

  /// Like [#produce], but does not wait for the response. Callbacks of the future run on the
  /// producer's thread and must not block. Cancelling the future does not withdraw the item.
  ///
  /// This method blocks while 10,000 items or 32 MiB wait to be sent, as they may during an outage.
  /// If there is still no room after the client's request timeout, the item is not sent.
  CompletableFuture<Produced> produceAsync(NewItem item);

  /// Rejects new items, and waits until every pending item has been stored or has failed.
  @Override
  void close();
}
