package io.querator.client.work;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.querator.client.Limits;
import io.querator.client.http.Threads;
import io.querator.client.message.ItemAttribute;
import io.querator.client.message.QueueAttempt;
import io.querator.client.message.QueueLeaseItem;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A leased item, as its handler gets it. Thread-safe.
public final class Item<T> {
  private final Source source;
  private final QueueLeaseItem leased;
  private final T payload;

  /// What the raw item and the decoded item of one attempt share.
  private static final class Source {
    final String queue;
    final int partition;
    final JobStore store;
    final Outputs outputs = new Outputs();
    final CompletableFuture<Cancellation> cancelled = new CompletableFuture<>();
    final Steps steps;
    final Waits waits;
    volatile @Nullable String cancelMessage;

    Source(String queue, int partition, QueueLeaseItem leased, JobStore store) {
      this.queue = queue;
      this.partition = partition;
      this.store = store;
      steps = new Steps(store, leased, outputs, cancelled);
      waits = new Waits(store, steps, leased);
    }
  }

  /// A step without a result.
  @FunctionalInterface
  public interface Action {
    void run() throws Exception;
  }

  /// Computes one value from the results of parts.
  @FunctionalInterface
  public interface Combiner<P, R> {
    R apply(P parts) throws Exception;
  }

  /// A signal that the job has received.
  ///
  /// @param text the value as it was sent
  public record Signal(String name, String text) {
    /// Reads the value as JSON. Text that is not JSON is read as a string.
    public <V> V value(Class<V> type) {
      return Json.parseOrQuote(text, type);
    }
  }

  private Item(Source source, QueueLeaseItem leased, T payload) {
    this.source = source;
    this.leased = leased;
    this.payload = payload;
  }

  /// Creates an item that belongs to no node, and keeps its checkpoints in memory.
  static Item<byte[]> of(String queue, int partition, QueueLeaseItem leased) {
    return of(queue, partition, leased, new FakeJob(new FakeJobs(), queue, leased));
  }

  static Item<byte[]> of(String queue, int partition, QueueLeaseItem leased, JobStore store) {
    QueueLeaseItem fields = leased.toBuilder().clearBytes().build();
    return new Item<>(
        new Source(queue, partition, fields, store), fields, leased.getBytes().toByteArray());
  }

  <U> Item<U> with(U decoded) {
    return new Item<>(source, leased, decoded);
  }

  public T payload() {
    return payload;
  }

  public String queue() {
    return source.queue;
  }

  public int partition() {
    return source.partition;
  }

  /// Returns the item's current id, which changes when it is retried. See [#origin()].
  public String id() {
    return leased.getId();
  }

  /// Returns the id that the item was produced with. Use it to recognize work that is already done.
  public String origin() {
    return leased.getOrigin();
  }

  /// Returns the alias that the producer set, or an empty string.
  public String alias() {
    return leased.getAlias();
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
    return Timestamps.instant(leased.getCreatedAt());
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
    return new Parts(leased.getParts(), source.store::parts);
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
    split(parts, SplitOptions.DEFAULTS);
  }

  /// Like [#split(List)], with options such as [SplitOptions#requireSuccess()].
  public void split(List<NewItem> parts, SplitOptions options) {
    outputs().split(parts, options.request());
  }

  /// @param memo is sent as JSON of up to 4 KiB, and becomes the [#memo] of the next step
  /// @param timeout after which the item continues even if parts are missing. Null means the
  ///   queue's expire timeout
  public void split(List<NewItem> parts, @Nullable Object memo, @Nullable Duration timeout) {
    splitWithText(parts, memo == null ? "" : new String(Json.encode(memo), UTF_8), timeout);
  }

  /// Like [#split(List, Object, Duration)], but sends the memo as it is.
  public void splitWithText(List<NewItem> parts, String memo, @Nullable Duration timeout) {
    SplitOptions options = SplitOptions.DEFAULTS.memoText(memo);
    split(parts, timeout == null ? options : options.timeout(timeout));
  }

  /// Runs a step unless an earlier attempt has finished it, and returns its stored result. Like all
  /// checkpoints, this needs a queue with `keep`.
  ///
  /// A step that is running during a crash runs again, so give external services the [#origin()]
  /// and the name as an idempotency key. A [Reject] from the step is stored, and thrown again in
  /// later attempts. Any other exception stores nothing.
  ///
  /// @param name may be used only once in an attempt
  /// @param type for a list, use an array or a record. A result that is not JSON of up to 64 KiB
  ///   rejects the job
  public <R> R once(String name, Class<R> type, Callable<? extends R> step) throws Exception {
    return Json.parse(steps().once(name, step), type);
  }

  /// Like [#once(String, Class, Callable)], for a step without a result.
  public void once(String name, Action step) throws Exception {
    steps()
        .once(
            name,
            () -> {
              step.run();
              return null;
            });
  }

  /// Stores a value, such as a cursor, and replaces the previous one. It is durable on return.
  public void save(String name, @Nullable Object value) {
    steps().save(name, value);
  }

  /// Returns the value that this or an earlier attempt has last [saved][#save].
  public <V> Optional<V> saved(String name, Class<V> type) {
    return steps()
        .find(Steps.Key.ofStep(name))
        .map(saved -> Json.parseOrQuote(saved.getValue(), type));
  }

  /// Sleeps without occupying a worker or using an attempt.
  ///
  /// Every wait leaves the handler by throwing an [Error], so `finally` blocks run. Afterwards the
  /// handler starts again from its first line, and finished steps return their stored results.
  public void pause(String name, Duration time) {
    source.waits.pause(name, time);
  }

  /// Waits for a signal as [#pause] does, and returns its value. The signal may arrive before the
  /// wait.
  public <V> V waitFor(String name, Class<V> type) {
    return source.waits.signal(name, null).orElseThrow(() -> timedOut(name)).value(type);
  }

  /// Like [#waitFor(String, Class)], but returns `fallback` after the timeout. All later attempts
  /// then return it too, and a late sender learns that the signal was not accepted.
  public <V> V waitFor(String name, Class<V> type, Duration timeout, V fallback) {
    Optional<Signal> signal = source.waits.signal(name, requireNonNull(timeout, "timeout"));
    return signal.isPresent() ? signal.get().value(type) : fallback;
  }

  /// Waits for the first of up to 32 signals. All later attempts get the same signal.
  public Signal waitForAny(List<String> names) {
    return source
        .waits
        .firstSignal(names, null)
        .orElseThrow(() -> timedOut(String.join(",", names)));
  }

  /// Like [#waitForAny(List)], but returns empty after the timeout.
  public Optional<Signal> waitForAny(List<String> names, Duration timeout) {
    return source.waits.firstSignal(names, requireNonNull(timeout, "timeout"));
  }

  private static Reject timedOut(String name) {
    return new Reject("an earlier wait for the signal '" + name + "' has timed out");
  }

  /// Runs up to 10,000 parts, waits for them as [#pause] does, and stores their combined results as
  /// the step `name`.
  ///
  /// @throws Reject if parts have failed or timed out. [#parts()] has the details
  public <R> R gather(
      String name, List<NewItem> parts, Class<R> type, Combiner<Parts, ? extends R> combine)
      throws Exception {
    return gather(name, parts, SplitOptions.DEFAULTS, type, combine);
  }

  /// Like [#gather(String, List, Class, Combiner)], with options.
  public <R> R gather(
      String name,
      List<NewItem> parts,
      SplitOptions options,
      Class<R> type,
      Combiner<Parts, ? extends R> combine)
      throws Exception {
    return Json.parse(source.waits.gather(name, parts, options, combine), type);
  }

  Steps steps() {
    return source.steps;
  }

  Outputs outputs() {
    return source.outputs;
  }

  /// Returns why the handler must stop, or empty if it has not been cancelled.
  public Optional<Cancellation> cancellation() {
    return source.cancelled.isDone() ? Optional.of(source.cancelled.join()) : Optional.empty();
  }

  /// Present if someone has cancelled the job, with the reason that they gave, which may be an
  /// empty string. The handler is then interrupted with [Cancellation#LEASE_LOST].
  public Optional<String> cancelMessage() {
    return Optional.ofNullable(source.cancelMessage);
  }

  void setCancelMessage(String message) {
    source.cancelMessage = message;
  }

  /// Runs `action` on a new thread when the handler is cancelled, or immediately if it already was.
  /// Use it to stop work that ignores interrupts, such as a JDBC statement or a child process.
  public void onCancel(Consumer<Cancellation> action) {
    source.cancelled.thenAccept(
        reason -> Threads.daemon("querator-cancel", () -> action.accept(reason)).start());
  }

  /// Only the first reason counts.
  void cancel(Cancellation reason) {
    source.cancelled.complete(reason);
  }

  /// Describes the item for logs, without its payload.
  @Override
  public String toString() {
    return "queue=%s id=%s origin=%s attempt=%s".formatted(queue(), id(), origin(), attempts());
  }
}
