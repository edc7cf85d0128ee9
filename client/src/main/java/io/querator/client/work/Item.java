package io.querator.client.work;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Timestamp;
import io.querator.client.Limits;
import io.querator.client.http.Threads;
import io.querator.client.message.ItemAttribute;
import io.querator.client.message.QueueAttempt;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueuePart;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// A leased item, as its handler gets it. Thread-safe.
public final class Item<T> {
  private final Source source;
  private final QueueLeaseItem leased;
  private final T payload;
  private final CompletableFuture<Cancellation> cancelled;

  /// @param parts returns the page of the item's parts that starts at a number
  private record Source(
      String queue, int partition, Outputs outputs, IntFunction<List<QueuePart>> parts) {}

  private Item(
      Source source, QueueLeaseItem leased, T payload, CompletableFuture<Cancellation> cancelled) {
    this.source = source;
    this.leased = leased;
    this.payload = payload;
    this.cancelled = cancelled;
  }

  static Item<byte[]> of(String queue, int partition, QueueLeaseItem leased) {
    return of(queue, partition, leased, pivot -> List.of());
  }

  static Item<byte[]> of(
      String queue, int partition, QueueLeaseItem leased, IntFunction<List<QueuePart>> parts) {
    return new Item<>(
        new Source(queue, partition, new Outputs(), parts),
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

  /// Returns the item's current id, which changes when it is retried. See [#origin()].
  public String id() {
    return leased.getId();
  }

  /// Returns the id that the item was produced with. Use it to recognize work that is already done.
  public String origin() {
    return leased.getOrigin();
  }

  /// Returns the kind that the producer set, or an empty string.
  public String kind() {
    return leased.getKind();
  }

  /// Returns the reference that the producer set, or an empty string.
  public String reference() {
    return leased.getReference();
  }

  /// Returns the encoding that the producer set, or an empty string.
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

  /// Returns the priority, from 1 (leased first) to 5.
  public int priority() {
    return leased.hasPriority() ? leased.getPriority() : Limits.PRIORITY_DEFAULT;
  }

  /// Returns the tenant whose fair share and limits apply to the item, or an empty string.
  public String tenant() {
    return leased.getTenant();
  }

  /// Returns the item's group, or an empty string. Items with the same tenant and group are
  /// processed one at a time.
  public String group() {
    return leased.getGroup();
  }

  /// Returns the number of this attempt, starting at 1.
  public int attempts() {
    return leased.getAttempts();
  }

  /// Returns how often the item was released. Releases do not count as attempts.
  public int releases() {
    return leased.getReleases();
  }

  /// Why the last attempt failed, or empty.
  public String error() {
    return leased.getError();
  }

  /// Returns when the item was added to this queue, according to the node's clock.
  public Instant createdAt() {
    Timestamp at = leased.getCreatedAt();
    return Instant.ofEpochSecond(at.getSeconds(), at.getNanos());
  }

  /// For a follow-up, a part or a subscription's copy, the [#origin()] of the item that it came
  /// from. Otherwise empty.
  public String parent() {
    return leased.getParent();
  }

  /// The queue of the [#parent()], or empty.
  public String parentQueue() {
    return leased.getParentQueue();
  }

  /// For a part, its index in the split.
  public OptionalInt part() {
    return leased.hasPart() ? OptionalInt.of(leased.getPart()) : OptionalInt.empty();
  }

  /// How often the item has [#split].
  public int step() {
    return leased.getStep();
  }

  /// The memo of the last split as it was sent, or empty.
  public String memoText() {
    return leased.getMemo();
  }

  /// Reads the memo of the last split as JSON.
  public <M> M memo(Class<M> type) {
    return Json.decode(memoText().getBytes(UTF_8), type);
  }

  /// The parts of the last split.
  public Parts parts() {
    return new Parts(leased.getParts(), source.parts());
  }

  /// In a queue with `keep`, the last ten failed attempts, oldest first.
  public List<QueueAttempt> failures() {
    return leased.getFailuresList();
  }

  /// Reports progress, such as `3/12`, to those who wait for the result. It may have 256 bytes, and
  /// is sent at most once a second.
  public void progress(String text) {
    outputs().progress(text);
  }

  /// Sets the result, as JSON of up to 64 KiB. Like [#then] and [#split], this takes effect only if
  /// the handler then returns normally.
  public void setResult(Object value) {
    setResultText(new String(Json.encode(value), UTF_8));
  }

  /// Like [#setResult], but sends the text as it is.
  public void setResultText(String text) {
    outputs().result(text);
  }

  /// Adds follow-ups, which are produced exactly once if this attempt completes the item.
  public void then(NewItem... followUps) {
    then(List.of(followUps));
  }

  /// @param followUps at most 10,000 for one item
  public void then(List<NewItem> followUps) {
    outputs().then(followUps);
  }

  /// Makes the item wait for up to 10,000 parts, instead of completing it. It is delivered again
  /// when they have ended, with the next [#step()].
  public void split(List<NewItem> parts) {
    split(parts, null, null);
  }

  /// @param memo is sent as JSON of up to 4 KiB, and becomes the [#memo] of the next step
  /// @param timeout after which the item continues even if parts are missing. Null means the
  ///   queue's expire timeout
  public void split(List<NewItem> parts, @Nullable Object memo, @Nullable Duration timeout) {
    splitWithText(parts, memo == null ? "" : new String(Json.encode(memo), UTF_8), timeout);
  }

  /// Like [#split(List, Object, Duration)], but sends the memo as it is.
  public void splitWithText(List<NewItem> parts, String memo, @Nullable Duration timeout) {
    outputs().split(parts, memo, timeout);
  }

  Outputs outputs() {
    return source.outputs();
  }

  /// Returns why the handler must stop, or empty if it has not been cancelled.
  public Optional<Cancellation> cancellation() {
    return cancelled.isDone() ? Optional.of(cancelled.join()) : Optional.empty();
  }

  /// Runs `action` on a new thread when the handler is cancelled, or immediately if it already was.
  /// Use it to stop work that ignores interrupts, such as a JDBC statement or a child process.
  public void onCancel(Consumer<Cancellation> action) {
    cancelled.thenAccept(
        reason -> Threads.daemon("querator-cancel", () -> action.accept(reason)).start());
  }

  /// Only the first reason counts.
  void cancel(Cancellation reason) {
    cancelled.complete(reason);
  }

  /// Describes the item for logs, without its payload.
  @Override
  public String toString() {
    return "queue=%s id=%s origin=%s attempt=%s".formatted(queue(), id(), origin(), attempts());
  }
}
