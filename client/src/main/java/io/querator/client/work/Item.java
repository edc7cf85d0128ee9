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
