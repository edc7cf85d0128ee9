package io.querator.client.work;

import com.google.protobuf.Timestamp;
import io.querator.client.Limits;
import io.querator.client.http.Threads;
import io.querator.client.message.ItemAttribute;
import io.querator.client.message.QueueLeaseItem;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A leased item, as its handler gets it. Thread-safe.
public final class Item<T> {
  private final Source source;
  private final QueueLeaseItem leased;
  private final T payload;
  private final CompletableFuture<Cancellation> cancelled;

  private record Source(String queue, int partition) {}

  private Item(
      Source source, QueueLeaseItem leased, T payload, CompletableFuture<Cancellation> cancelled) {
    this.source = source;
    this.leased = leased;
    this.payload = payload;
    this.cancelled = cancelled;
  }

  static Item<byte[]> of(String queue, int partition, QueueLeaseItem leased) {
    return new Item<>(
        new Source(queue, partition),
        leased.toBuilder().clearBytes().build(),
        leased.getBytes().toByteArray(),
        new CompletableFuture<>());
  }

  <U> Item<U> with(U decoded) {
    return new Item<>(source, leased, decoded, cancelled);
  }

  public T payload() {
    return payload;
  }

  public String queue() {
    return source.queue();
  }

  public int partition() {
    return source.partition();
  }

  /// Names this attempt; a retried item has another. See [#origin()].
  public String id() {
    return leased.getId();
  }

  /// The id that the item was produced with. Recognise by it what is done already.
  public String origin() {
    return leased.getOrigin();
  }

  /// As its producer gave it, or empty.
  public String kind() {
    return leased.getKind();
  }

  /// As its producer gave it, or empty.
  public String reference() {
    return leased.getReference();
  }

  /// As its producer gave it, or empty.
  public String encoding() {
    return leased.getEncoding();
  }

  public Map<String, String> headers() {
    return leased.getHeadersMap();
  }

  /// The typed values that its producer set (SQS: message attributes), by name.
  public Map<String, ItemAttribute> attributes() {
    Map<String, ItemAttribute> byName = new TreeMap<>();
    leased.getAttributesList().forEach(one -> byName.put(one.getName(), one));
    return Collections.unmodifiableMap(byName);
  }

  /// The `MessageId` in the SQS API. Empty unless the item has attributes or its queue has SQS
  /// settings.
  public String messageId() {
    return leased.getMessageId();
  }

  /// From 1, which is leased first, to 5.
  public int priority() {
    return leased.hasPriority() ? leased.getPriority() : Limits.PRIORITY_DEFAULT;
  }

  /// Whose share and limits it falls under, or empty.
  public String tenant() {
    return leased.getTenant();
  }

  /// Items of one tenant and group are handled one after the other. Empty: it is in none.
  public String group() {
    return leased.getGroup();
  }

  /// 1 the first time.
  public int attempts() {
    return leased.getAttempts();
  }

  /// How often it was given back, which counts no attempt.
  public int releases() {
    return leased.getReleases();
  }

  /// Why the last attempt failed, or empty.
  public String error() {
    return leased.getError();
  }

  /// When it came into this queue, by the node's clock.
  public Instant createdAt() {
    Timestamp at = leased.getCreatedAt();
    return Instant.ofEpochSecond(at.getSeconds(), at.getNanos());
  }

  /// Why the handler is to end now; empty while it may go on.
  public Optional<Cancellation> cancellation() {
    return cancelled.isDone() ? Optional.of(cancelled.join()) : Optional.empty();
  }

  /// Has `action` run on a thread of its own if the handler is cancelled, or has been: to end what
  /// an interrupt does not, such as a JDBC statement or a process.
  public void onCancel(Consumer<Cancellation> action) {
    cancelled.thenAccept(
        reason -> Threads.daemon("querator-cancel", () -> action.accept(reason)).start());
  }

  /// Only the first reason counts.
  void cancel(Cancellation reason) {
    cancelled.complete(reason);
  }

  /// For logs: without the payload.
  @Override
  public String toString() {
    return "queue=%s id=%s origin=%s attempt=%s".formatted(queue(), id(), origin(), attempts());
  }
}
