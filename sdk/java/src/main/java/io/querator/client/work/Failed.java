package io.querator.client.work;

import io.querator.client.internal.base.Log;
import io.querator.client.internal.steps.JobStore;
import io.querator.client.internal.steps.Records;
import io.querator.client.internal.steps.Scope;
import io.querator.client.internal.steps.StoredValues;
import io.querator.client.internal.steps.Unreadable;
import io.querator.client.internal.tasks.FailedParts;
import io.querator.client.internal.values.Json;
import io.querator.client.internal.worker.Handlers;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.FailedJob;
import java.io.Serializable;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A job that has died or was cancelled, as its failure handler gets it. Only [#cancelParts] makes
/// calls. Thread-safe.
///
/// ```java
/// tasks.worker()
///     .handleVoid(ORDER, shop::order)
///     .onFailureFinal(ORDER, (failed, item) -> failed.saved("reserve", Hold.class).ifPresent(stock::release))
///     .build();
/// ```
///
/// @param <P> the task's arguments
public final class Failed<P> {
  private final Item<byte[]> item;
  private final FailedJob job;
  private final Class<P> arguments;
  private final Map<String, Checkpoint> steps = new HashMap<>();
  private final Map<String, Checkpoint> signals = new HashMap<>();
  private final List<Scope> openRounds;

  /// Why the steps cannot be read. A handler that does not use them can still run.
  private final @Nullable String stepsGone;

  /// Why a job has failed.
  public enum Reason {
    /// It has used all attempts that its queue allows.
    ATTEMPTS,
    /// It has waited for longer than the queue's `expire_timeout`.
    EXPIRED,
    /// Its handler has thrown [Reject], or it has used the task's own `maxAttempts`.
    REJECTED,
    /// Someone has cancelled it, or the job of which it is a part.
    CANCELLED
  }

  /// Runs after a job has failed. It ends as any [io.querator.client.work.Handler] does.
  @FunctionalInterface
  public interface Handler<P> extends Serializable {
    /// @param item the handler's own job, which has its own attempts and steps. Its payload is that
    ///   of the failed job, as it was stored
    void handle(Failed<P> failed, Item<byte[]> item) throws Exception;
  }

  Failed(Item<byte[]> item, Class<P> arguments) {
    if (!item.attempt().leased.hasFailedJob()) {
      throw new Reject(
          "only the queue can add jobs of the kind '%s'; this one names no failed job"
              .formatted(item.kind()));
    }
    this.item = item;
    this.job = item.attempt().leased.getFailedJob();
    this.arguments = arguments;
    this.stepsGone = job.getHasCheckpoints() ? readSteps() : null;
    this.openRounds =
        steps.values().stream().filter(Failed::isOpenLoop).map(Scope::currentRoundOf).toList();
  }

  private @Nullable String readSteps() {
    try {
      for (Checkpoint stored : item.attempt().store.failedCheckpoints()) {
        (stored.getSignal() ? signals : steps).put(stored.getName(), stored);
      }
      return null;
    } catch (JobStore.GoneException e) {
      return "cannot read the steps of the failed job: " + e.getMessage();
    }
  }

  /// Returns the id that the producer got.
  public String id() {
    return job.getId();
  }

  public Reason reason() {
    return Reason.valueOf(job.getReason().toUpperCase(Locale.ROOT));
  }

  /// Returns the error of the last failed attempt, or the reason for cancelling. It can be empty.
  public String error() {
    return job.getError();
  }

  /// Returns the task's arguments, without those that this worker does not know. If the failed job
  /// has steps, arguments that do not fit give this job back.
  ///
  /// @throws Reject if they do not fit the task, which may be why the job has failed
  public P payload() {
    boolean started = steps.values().stream().anyMatch(Unreadable::isProgress);
    Consumer<String> onUnknown =
        field -> {
          if (started) {
            throw item.attempt().workflow().unreadable().reportUnknown("the payload", field);
          }
        };
    return Handlers.decode(
        stored -> item.attempt().rules.json().readPayload(stored.payload(), arguments, onUnknown),
        item,
        () -> started);
  }

  /// Returns whether a step has returned, even without a value. A step that was interrupted may be
  /// unrecorded.
  ///
  /// @throws Reject if the job's steps no longer exist
  public boolean finished(String name) {
    return find(name).filter(stored -> !isOpenLoop(stored)).isPresent();
  }

  /// Returns the value of a step or of [Item#save]. It is empty if the step has not run, has
  /// failed, was rejected or has no value. The name of a loop gives its latest state or its result,
  /// and the steps of its unfinished round are found by their own names.
  ///
  /// @throws Reject if the job's steps no longer exist
  public <V> Optional<V> saved(String name, Class<V> type) {
    if (signals.containsKey(name) && find(name).isEmpty()) {
      Log.warnOnce(
          "failed.saved was given the name of a signal, which it does not read; use failed.signal",
          item.queue());
    }
    return find(name)
        .map(stored -> Json.quoteUnlessValid(stored.getValue()))
        .map(json ->
            StoredValues.decodeEarlier(item.attempt(), "the step '" + name + "'", json, type));
  }

  /// Returns the value of a signal. It is empty if the signal was not sent before its wait timed
  /// out.
  ///
  /// @throws Reject if the job's signals no longer exist
  public <V> Optional<V> signal(String name, Class<V> type) {
    requireSteps();
    return Optional.ofNullable(signals.get(name))
        .filter(Records::isSent)
        .map(sent ->
            StoredValues.signal(item.attempt(), new Item.Signal(name, sent.getValue()), type));
  }

  /// Returns the idempotency key that the failed job had for a step outside its loops.
  ///
  /// @throws Reject if the step is recorded only in a loop
  public String stepKey(String name) {
    for (Scope round : openRounds) {
      if (steps.containsKey(round.storedName(name)) && !steps.containsKey(name)) {
        throw new Reject(round.describe("step", name) + " is in a loop; call stepKey(name, loop)");
      }
    }
    return Scope.outside().stepKey(id(), job.getUndoneRuns(), name);
  }

  /// Returns the idempotency key of a step in the unfinished round of a loop. If the loop has not
  /// started or has ended, no step has used the key.
  ///
  /// @throws Reject if the job's steps no longer exist
  public String stepKey(String name, String loop) {
    requireSteps();
    Checkpoint stored = steps.get(Scope.LOOP_PREFIX + loop);
    Scope round = stored == null ? Scope.firstRoundOf(loop) : Scope.currentRoundOf(stored);
    return round.stepKey(id(), job.getUndoneRuns(), name);
  }

  /// Cancels the job's parts at every depth, and waits until none of them is waiting or running.
  /// Call it before you undo anything, because parts outlive a gather that has timed out.
  ///
  /// @throws IllegalStateException if the API key may not cancel some of the parts
  /// @throws Reject if the failed job was redriven or deleted
  public void cancelParts() throws InterruptedException {
    new FailedParts(item.attempt().store, item.queue(), id()).cancel();
  }

  private void requireSteps() {
    if (stepsGone != null) {
      throw new Reject(stepsGone);
    }
  }

  private Optional<Checkpoint> find(String name) {
    requireSteps();
    return Stream.concat(
            openRounds.stream().map(round -> round.storedName(name)),
            Stream.of(name, Scope.LOOP_PREFIX + name))
        .map(steps::get)
        .filter(Objects::nonNull)
        .findFirst()
        .filter(stored -> !stored.getRejected());
  }

  private static boolean isOpenLoop(Checkpoint stored) {
    return stored.getName().startsWith(Scope.LOOP_PREFIX) && !stored.getFinished();
  }

  /// Describes the job for logs, without its payload.
  @Override
  public String toString() {
    return "queue=%s id=%s reason=%s".formatted(item.queue(), id(), job.getReason());
  }
}
