package io.querator.client.internal.client;

import io.querator.client.internal.base.Telemetry;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.work.Produced;
import io.querator.client.work.Producer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/// The items that one caller has passed to a [Producer], and the future for their result.
///
/// @param key the caller's idempotency key, or empty
/// @param send the span, which also records when the items were submitted
/// @param awake released once the caller is not blocked on the result
public record PendingSend(
    List<QueueProduceItem> items,
    String key,
    Telemetry.Operation send,
    CompletableFuture<List<Produced>> answer,
    CountDownLatch awake) {
  long bytes() {
    long bytes = 0;
    for (QueueProduceItem item : items) {
      bytes += item.getSerializedSize();
    }
    return bytes;
  }

  Duration waited() {
    return Duration.ofNanos(System.nanoTime() - send.begunNanos());
  }
}
