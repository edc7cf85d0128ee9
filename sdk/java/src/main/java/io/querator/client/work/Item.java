package io.querator.client.work;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.querator.client.Limits;
import io.querator.client.http.Threads;
import io.querator.client.internal.base.Log;
import io.querator.client.internal.base.Outputs;
import io.querator.client.internal.base.ReturnedValues;
import io.querator.client.internal.base.Throwables;
import io.querator.client.internal.base.Timestamps;
import io.querator.client.internal.steps.Attempt;
import io.querator.client.internal.steps.JobStore;
import io.querator.client.internal.steps.Loops;
import io.querator.client.internal.steps.Records;
import io.querator.client.internal.steps.Scope;
import io.querator.client.internal.steps.Step;
import io.querator.client.internal.steps.StepFutures;
import io.querator.client.internal.steps.StoredValues;
import io.querator.client.internal.steps.Workflow;
import io.querator.client.internal.values.Json;
import io.querator.client.internal.values.JsonValues;
import io.querator.client.internal.values.ValueChange;
import io.querator.client.message.ItemAttribute;
import io.querator.client.message.QueueAttempt;
import io.querator.client.message.QueueLeaseItem;
import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A leased item, as its handler gets it. Thread-safe.
public final class Item<T> {
  /// Keeping such a payload twice costs less than copying the item's other fields without it.
  private static final int SMALL_BYTES = 512;

  private final Attempt attempt;
  private final int partition;
  private final T payload;

  /// Null unless this is the item that a round of a loop has received.
  private final @Nullable Scope round;

  /// A step without a result.
  @FunctionalInterface
  public interface Action {
    void run() throws Exception;
  }

  /// A step that is given as a method reference. Do not implement this interface.
  ///
  /// A reference to an overloaded method fits both [Action] and [Callable], and this common subtype
  /// keeps such a call from being ambiguous. Lambdas cannot implement its generic method.
  @FunctionalInterface
  public interface ActionReference extends Action, Callable<@Nullable Object>, Serializable {
    <X> void invoke() throws Exception;

    @Override
    default void run() throws Exception {
      invoke();
    }

    @SuppressWarnings("FunctionalInterfaceMethodChanged") // It only adds the null result.
    @Override
    default @Nullable Object call() throws Exception {
      invoke();
      return null;
    }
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
    ///
    /// If the tasks have their own mapper, call this on the handler's thread or in a step.
    public <V> V value(Class<V> type) {
      return JsonValues.current().parse(Json.quoteUnlessValid(text), type);
    }
  }

  private Item(Attempt attempt, int partition, T payload, @Nullable Scope round) {
    this.attempt = attempt;
    this.partition = partition;
    this.payload = payload;
    this.round = round;
  }

  static Item<byte[]> of(String queue, int partition, QueueLeaseItem leased, JobStore store) {
    QueueLeaseItem fields =
        leased.getBytes().size() <= SMALL_BYTES ? leased : leased.toBuilder().clearBytes().build();
    return new Item<>(
        new Attempt(queue, fields, store), partition, leased.getBytes().toByteArray(), null);
  }

  <U> Item<U> with(U decoded) {
    return new Item<>(attempt, partition, decoded, round);
  }

  /// Returns the item for a further call of a batch handler.
  Item<byte[]> again(byte[] sent) {
    return new Item<>(attempt.again(), partition, sent, round);
  }

  Item<T> in(Scope scope) {
    return new Item<>(attempt, partition, payload, scope);
  }

  public T payload() {
    return payload;
  }

  public String queue() {
    return attempt.queue;
  }

  public int partition() {
    return partition;
  }

  /// Returns the item's current id, which changes when it is retried. See [#origin()].
  public String id() {
    return attempt.leased.getId();
  }

  /// Returns the id that the item was produced with. Use it to recognize work that is already done.
  public String origin() {
    return attempt.leased.getOrigin();
  }

  /// Returns the alias that the producer set, or an empty string.
  public String alias() {
    return attempt.leased.getAlias();
  }

  /// Returns the kind that the producer set, or an empty string.
  public String kind() {
    return attempt.leased.getKind();
  }

  /// Returns the reference that the producer set, or an empty string.
  public String reference() {
    return attempt.leased.getReference();
  }

  /// Returns the encoding that the producer set, or an empty string.
  public String encoding() {
    return attempt.leased.getEncoding();
  }

  public Map<String, String> headers() {
    return attempt.leased.getHeadersMap();
  }

  /// The typed values that its producer set (SQS: message attributes), by name.
  public Map<String, ItemAttribute> attributes() {
    Map<String, ItemAttribute> byName = new TreeMap<>();
    attempt.leased.getAttributesList().forEach(one -> byName.put(one.getName(), one));
    return Collections.unmodifiableMap(byName);
  }

  /// The `MessageId` in the SQS API. Empty unless the item has attributes or its queue has SQS
  /// settings.
  public String messageId() {
    return attempt.leased.getMessageId();
  }

  /// Returns the priority, from 1 (leased first) to 5.
  public int priority() {
    return attempt.leased.hasPriority() ? attempt.leased.getPriority() : Limits.PRIORITY_DEFAULT;
  }

  /// Returns the tenant whose fair share and limits apply to the item, or an empty string.
  public String tenant() {
    return attempt.leased.getTenant();
  }

  /// Returns the item's group, or an empty string. Items with the same tenant and group are
  /// processed one at a time.
  public String group() {
    return attempt.leased.getGroup();
  }

  /// Returns the number of this attempt, starting at 1.
  public int attempts() {
    return attempt.leased.getAttempts();
  }

  /// Returns how often the item was released. Releases do not count as attempts.
  public int releases() {
    return attempt.leased.getReleases();
  }

  /// Why the last attempt failed, or empty.
  public String error() {
    return attempt.leased.getError();
  }

  /// Returns when the item was added to this queue, according to the node's clock.
  public Instant createdAt() {
    return Timestamps.instant(attempt.leased.getCreatedAt());
  }

  /// For a follow-up, a part or a subscription's copy, the [#origin()] of the item that it came
  /// from. Otherwise empty.
  public String parent() {
    return attempt.leased.getParent();
  }

  /// The queue of the [#parent()], or empty.
  public String parentQueue() {
    return attempt.leased.getParentQueue();
  }

  /// For a part, its index in the split.
  public OptionalInt part() {
    return attempt.leased.hasPart()
        ? OptionalInt.of(attempt.leased.getPart())
        : OptionalInt.empty();
  }

  /// How often the item has [#split].
  public int step() {
    return attempt.leased.getStep();
  }

  /// The memo of the last split as it was sent, or empty.
  public String memoText() {
    return attempt.leased.getMemo();
  }

  /// Reads the memo of the last split as JSON.
  public <M> M memo(Class<M> type) {
    return Json.decode(memoText().getBytes(UTF_8), type);
  }

  /// The parts of the last split.
  public Parts parts() {
    return new Parts(attempt.rules, attempt.leased.getParts(), attempt.store::parts);
  }

  /// In a queue with `keep`, the last ten failed attempts, oldest first.
  public List<QueueAttempt> failures() {
    return attempt.leased.getFailuresList();
  }

  /// Reports progress, such as `3/12`, to those who wait for the result. It may have 256 bytes, and
  /// is sent at most once a second.
  public void progress(String text) {
    outputs().progress(text);
  }

  /// In a [BatchHandler], gives this item the outcome that throwing `error` has in a [Handler]. The
  /// last mark counts. It takes effect only if the handler then returns normally.
  ///
  /// @throws IllegalStateException if the item is not in a batch
  public void fail(Exception error) {
    if (!attempt.isInBatch()) {
      throw new IllegalStateException("fail is only for batch handlers; throw the error instead");
    }
    attempt.mark = requireNonNull(error, "error");
  }

  private void checkMayHaveOutputs() {
    if (attempt.isInBatch()) {
      throw new IllegalStateException("a batch handler cannot have results, follow-ups or parts");
    }
  }

  /// Sets the result, as JSON of up to 64 KiB. Like [#then] and [#split], this takes effect only if
  /// the handler then returns normally.
  ///
  /// A value that cannot be stored is dropped if nobody could read it, because the queue has no
  /// `keep` and the item is not a part. Otherwise it causes an exception, which rejects the item
  /// unless the handler catches it.
  ///
  /// @throws IllegalStateException if the value is or contains a failure, such as an exception. Use
  ///   [#setResultText] for data that only looks like one.
  /// @throws Reject if it is or contains unfinished work, such as a `Stream` or a running future
  public void setResult(Object value) {
    checkMayHaveOutputs();
    ReturnedValues.check(value);
    outputs().checkNoSplit();
    try {
      Class<?> type = requireNonNullElse(attempt.resultType, ValueChange.typeOf(value));
      outputs().result(new String(attempt.rules.encode("result", value, type), UTF_8));
    } catch (RuntimeException e) {
      if (attempt.leased.hasHasCheckpoints() || attempt.leased.hasPart()) {
        attempt.unstorableResult = e;
        throw e;
      }
      Log.warn("the result cannot be stored, and is dropped because the queue keeps none", this);
    }
  }

  /// Like [#setResult], but sends the text as it is, and never drops it.
  public void setResultText(String text) {
    checkMayHaveOutputs();
    try {
      outputs().result(text);
    } catch (IllegalArgumentException e) {
      attempt.unstorableResult = e;
      throw e;
    }
  }

  /// Adds follow-ups, which are produced exactly once if this attempt completes the item.
  public void then(NewItem... followUps) {
    then(List.of(followUps));
  }

  /// @param followUps at most 10,000 for one item
  public void then(List<NewItem> followUps) {
    checkMayHaveOutputs();
    attempt.checkItems(followUps);
    outputs().then(followUps);
  }

  /// Makes the item wait for up to 10,000 parts, instead of completing it. It is delivered again
  /// when they have ended, with the next [#step()].
  public void split(List<NewItem> parts) {
    split(parts, SplitOptions.DEFAULTS);
  }

  /// Like [#split(List)], with options such as [SplitOptions#requireSuccess()].
  public void split(List<NewItem> parts, SplitOptions options) {
    checkMayHaveOutputs();
    attempt.checkItems(parts);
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
  /// A step that is running during a crash runs again, so give external services its [#stepKey]. A
  /// [Reject] from the step is stored, and thrown again in later attempts. Any other exception ends
  /// the attempt, whatever the handler catches, and the step runs again in the next attempt.
  ///
  /// @param name using it twice in an attempt rejects the job. See [#loop]
  /// @param type for a list, use an array or a record. A result that is not JSON of up to 1 MiB, or
  ///   that cannot be read back as this type, rejects the job
  public <R> R once(String name, Class<R> type, Callable<? extends R> step) throws Exception {
    return once(name, StepOptions.NONE, type, step);
  }

  /// Like [#once(String, Class, Callable)], with options such as [StepOptions#attempts(int)].
  public <R> R once(String name, StepOptions options, Class<R> type, Callable<? extends R> step)
      throws Exception {
    return run(name, options, type, step, step);
  }

  /// Like [#once(String, Class, Callable)], for a step without a result.
  public void once(String name, Action step) throws Exception {
    once(name, StepOptions.NONE, step);
  }

  /// Like [#once(String, Action)], with options such as [StepOptions#attempts(int)].
  public void once(String name, StepOptions options, Action step) throws Exception {
    run(
        name,
        options,
        Void.class,
        step,
        () -> {
          step.run();
          return null;
        });
  }

  /// Like [#once(String, Action)], for a lambda whose value is not stored. The step waits for that
  /// value if it is a future.
  public <V> void once(String name, Callable<V> step) throws Exception {
    once(name, StepOptions.NONE, step);
  }

  /// Like the form without options, with options such as [StepOptions#attempts(int)].
  public <V> void once(String name, StepOptions options, Callable<V> step) throws Exception {
    run(name, options, Void.class, step, () -> StepFutures.discard(attempt, step.call()));
  }

  /// Like [#once(String, Action)], for a method reference. A method that returns a future rejects
  /// the job; call it in a lambda instead.
  public void once(String name, ActionReference step) throws Exception {
    once(name, StepOptions.NONE, step);
  }

  /// Like the form without options, with options such as [StepOptions#attempts(int)].
  public void once(String name, StepOptions options, ActionReference step) throws Exception {
    run(name, options, Void.class, step, () -> StepFutures.invoke(attempt, step));
  }

  /// Runs a step that starts asynchronous work, and waits for that work. The value or exception of
  /// the future is that of the step.
  public <R> R onceFuture(String name, Class<R> type, Callable<? extends Future<? extends R>> step)
      throws Exception {
    return onceFuture(name, StepOptions.NONE, type, step);
  }

  /// Like the form without options, with options such as [StepOptions#attempts(int)].
  public <R> R onceFuture(
      String name, StepOptions options, Class<R> type, Callable<? extends Future<? extends R>> step)
      throws Exception {
    return run(name, options, type, step, () -> StepFutures.await(step.call()));
  }

  /// Like [#once(String, Class, Callable)], for use in a lambda that may not throw checked
  /// exceptions. It throws the step's exception unchanged, without declaring it.
  public <R> R onceUnchecked(String name, Class<R> type, Callable<? extends R> step) {
    return onceUnchecked(name, StepOptions.NONE, type, step);
  }

  /// Like the form without options, with options such as [StepOptions#attempts(int)].
  public <R> R onceUnchecked(
      String name, StepOptions options, Class<R> type, Callable<? extends R> step) {
    try {
      return once(name, options, type, step);
    } catch (Exception e) {
      throw Throwables.rethrow(e);
    }
  }

  /// Like [#once(String, Action)], without declaring the step's exception.
  public void onceUnchecked(String name, Action step) {
    onceUnchecked(name, StepOptions.NONE, step);
  }

  /// Like the form without options, with options such as [StepOptions#attempts(int)].
  public void onceUnchecked(String name, StepOptions options, Action step) {
    try {
      once(name, options, step);
    } catch (Exception e) {
      throw Throwables.rethrow(e);
    }
  }

  /// Like [#once(String, Callable)], without declaring the step's exception.
  public <V> void onceUnchecked(String name, Callable<V> step) {
    onceUnchecked(name, StepOptions.NONE, step);
  }

  /// Like the form without options, with options such as [StepOptions#attempts(int)].
  public <V> void onceUnchecked(String name, StepOptions options, Callable<V> step) {
    try {
      once(name, options, step);
    } catch (Exception e) {
      throw Throwables.rethrow(e);
    }
  }

  /// @param given the application's lambda, which `code` calls
  private <R> R run(String name, StepOptions options, Class<R> type, Object given, Callable<?> code)
      throws Exception {
    return workflow()
        .steps()
        .once(new Step<>(scope(), name, type, options.attempts, given.getClass()), code);
  }

  /// Returns an idempotency key for a step. It is the same in all attempts, and differs between
  /// jobs and between the rounds of a loop. A job that is restarted after a final failure handler
  /// gets new keys.
  public String stepKey(String name) {
    return scope().stepKey(origin(), attempt.leased.getUndoneRuns(), name);
  }

  /// Repeats `body` until it returns [Loop#done], and returns that result. Each round has its own
  /// names for steps, pauses and gathers. After a crash or a wait, the loop continues in its
  /// current round, and finished rounds take no storage.
  ///
  /// ```java
  /// boolean approved = item.loop("reminders", Integer.class, 0, Boolean.class, (round, sent) -> {
  ///   if (round.pause("a-day", Duration.ofDays(1), "approval")) {
  ///     return Loop.done(round.waitFor("approval", Boolean.class));
  ///   }
  ///   round.once("mail", () -> sendReminder(round.stepKey("mail")));
  ///   return Loop.again(sent + 1);
  /// });
  /// ```
  ///
  /// The job is rejected if two rounds take the value of the same signal, or if loops are nested or
  /// concurrent.
  ///
  /// @param name has at most 128 bytes
  /// @param initial the state of the first round. A state is stored as JSON of up to 1 MiB
  public <S, R> R loop(String name, Class<S> state, S initial, Class<R> result, Loop<T, S, R> body)
      throws Exception {
    return workflow().loops().run(this, new Loops.Definition<>(name, state, initial, result), body);
  }

  /// Stores a value, such as a cursor, and replaces the previous one. It is durable on return. To
  /// repeat steps or waits, use [#loop] instead of a cursor.
  public void save(String name, @Nullable Object value) {
    workflow().steps().save(scope(), name, value);
  }

  /// Returns the value that this or an earlier attempt has last [saved][#save]. A value that a
  /// round of a loop has saved ends with that round.
  public <V> Optional<V> saved(String name, Class<V> type) {
    return workflow().steps().saved(scope(), name, type);
  }

  /// Sleeps without occupying a worker or using an attempt.
  ///
  /// Every wait leaves the handler by throwing an [Error], so `finally` blocks run. Afterwards the
  /// handler starts again from its first line, and finished steps return their stored results.
  public void pause(String name, Duration time) {
    workflow().waits().pause(scope(), name, time);
  }

  /// Like [#pause(String, Duration)], but ends early when a signal arrives. The signal can still be
  /// sent after the pause. Read its value with [#waitFor(String, Class)].
  ///
  /// @return whether the signal has ended the pause
  public boolean pause(String name, Duration time, String signal) {
    return workflow().waits().pause(scope(), name, time, Records.Key.ofSignal(signal));
  }

  /// Waits for a signal as [#pause] does, and returns its value. The signal may arrive before the
  /// wait.
  public <V> V waitFor(String name, Class<V> type) {
    Signal signal =
        workflow().waits().signal(scope(), name, null).orElseThrow(() -> timedOut(name));
    return StoredValues.awaitedSignal(attempt, signal, type, null);
  }

  /// Like [#waitFor(String, Class)], but returns `fallback` after the timeout. All later attempts
  /// then return it too, and a late sender learns that the signal was not accepted.
  public <V> V waitFor(String name, Class<V> type, Duration timeout, V fallback) {
    Optional<Signal> signal =
        workflow().waits().signal(scope(), name, requireNonNull(timeout, "timeout"));
    return signal.isPresent()
        ? StoredValues.awaitedSignal(attempt, signal.get(), type, fallback)
        : fallback;
  }

  /// Waits for the first of up to 32 signals. All later attempts get the same signal.
  public Signal waitForAny(List<String> names) {
    return workflow()
        .waits()
        .firstSignal(scope(), names, null)
        .orElseThrow(() -> timedOut(String.join(",", names)));
  }

  /// Like [#waitForAny(List)], but returns empty after the timeout.
  public Optional<Signal> waitForAny(List<String> names, Duration timeout) {
    return workflow().waits().firstSignal(scope(), names, requireNonNull(timeout, "timeout"));
  }

  private static Reject timedOut(String name) {
    return new Reject("an earlier wait for the signal '" + name + "' has timed out");
  }

  /// Runs up to 10,000 parts, waits for them as [#pause] does, and stores their combined results as
  /// the step `name`. Concurrent gathers run one after another.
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
    return workflow()
        .gathers()
        .gather(new Step<>(scope(), name, type, 0, combine.getClass()), parts, options, combine);
  }

  private Workflow workflow() {
    if (attempt.isInBatch()) {
      throw new IllegalStateException("a batch handler cannot use steps or waits");
    }
    attempt.probe.entered();
    return attempt.workflow();
  }

  private Scope scope() {
    return round != null ? round : workflow().loops().currentScope();
  }

  Attempt attempt() {
    return attempt;
  }

  private Outputs outputs() {
    return attempt.outputs;
  }

  /// Returns why the handler must stop, or empty if it has not been cancelled.
  public Optional<Cancellation> cancellation() {
    return attempt.cancelled.isDone() ? Optional.of(attempt.cancelled.join()) : Optional.empty();
  }

  /// Present if someone has cancelled the job, with the reason that they gave, which may be an
  /// empty string. The handler is then interrupted with [Cancellation#LEASE_LOST].
  public Optional<String> cancelMessage() {
    return Optional.ofNullable(attempt.cancelMessage);
  }

  /// Runs `action` on a new thread when the handler is cancelled, or immediately if it already was.
  /// Use it to stop work that ignores interrupts, such as a JDBC statement or a child process.
  public void onCancel(Consumer<Cancellation> action) {
    attempt.cancelled.thenAccept(
        reason -> Threads.daemon("querator-cancel", () -> action.accept(reason)).start());
  }

  @Override
  public String toString() {
    return attempt.toString();
  }
}
