package io.querator.client.work;

import io.querator.client.message.QueueProduceItem;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/// What one caller of a [Producer] has given, and waits for.
///
/// @param key its own idempotency key, or empty
/// @param send its span, which tells since when it waits
/// @param awake opens when the caller does not block for the answer, or no longer
record Parcel(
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
