package io.querator.client.work;

import static java.util.Objects.requireNonNullElse;

import io.querator.client.QueratorException;
import io.querator.client.Text;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueuePart;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The checkpoints of one attempt. Thread-safe, because a handler may run steps concurrently.
///
/// A wait, or a checkpoint that cannot be stored, ends the attempt. The outcome is recorded here,
/// and an [Unwind] leaves the handler. If the handler catches it, no further step starts, and
/// [#supervise] still applies the recorded outcome.
final class Steps {
  static final int NAME_BYTES_MAX = 256;
  static final int VALUE_BYTES_MAX = 65_536;
  private static final Duration WRITE_PAUSE = Duration.ofMillis(200);

  /// How a node refuses a checkpoint that exceeds a limit. Any other refusal may be temporary.
  private static final Pattern EXCEEDS_LIMIT = Pattern.compile("(name|value) is invalid;");

  /// The step that the current thread is executing.
  private static final ThreadLocal<@Nullable RunningStep> ENCLOSING = new ThreadLocal<>();

  private final JobStore store;
  private final Outputs outputs;
  private final CompletableFuture<Cancellation> cancelled;
  private final Map<Key, Checkpoint> stored = new LinkedHashMap<>();
  private final Map<Key, Use> used = new HashMap<>();
  private boolean loaded;
  private boolean closed;
  private int running;

  /// The split with which the job is going to wait.
  private @Nullable Outputs waiting;

  private @Nullable RuntimeException failure;

  /// Identifies a checkpoint. A signal and a step may have the same name.
  record Key(boolean signal, String name) {
    Key {
      if (name.isEmpty()
          || Text.utf8Bytes(NewItem.encodable("name", name)) > NAME_BYTES_MAX
          || Text.containsNul(name)) {
        throw new IllegalArgumentException(
            "the name of a step or signal must have 1 to 256 bytes and no NUL character, but is '"
                + name
                + "'");
      }
    }

    static Key ofStep(String name) {
      return new Key(false, name);
    }

    static Key ofSignal(String name) {
      return new Key(true, name);
    }

    static Key of(Checkpoint checkpoint) {
      return new Key(checkpoint.getSignal(), checkpoint.getName());
    }
  }

  /// How often an attempt may use a name.
  enum Use {
    ONCE,
    REPEATEDLY
  }

  /// Owned by the thread that executes the step.
  private static final class RunningStep {
    /// An [Unwind] was thrown inside the step, so what it returns or throws is not its outcome.
    boolean unwound;
  }

  /// Leaves the handler. It is an [Error], so that `catch (Exception e)` does not see it.
  static final class Unwind extends Error {
    private static final long serialVersionUID = 1;

    Unwind() {
      super("this attempt has ended, for example because the job waits", null, false, false);
    }
  }

  Steps(
      JobStore store,
      QueueLeaseItem leased,
      Outputs outputs,
      CompletableFuture<Cancellation> cancelled) {
    this.store = store;
    this.outputs = outputs;
    this.cancelled = cancelled;
    loaded = leased.hasHasCheckpoints() && !leased.getHasCheckpoints();
  }

  /// Runs a handler and waits for the steps that it has started. Returns normally, with a split in
  /// the outputs, if the job has to wait.
  void supervise(Middleware.Next handler) throws Exception {
    try {
      handler.proceed();
    } catch (Exception | Error e) {
      if (!finish()) {
        throw e;
      }
      return;
    }
    finish();
  }

  /// @return whether the job has to wait
  private synchronized boolean finish() throws InterruptedException {
    // A middleware may have made the whole handler a step, which cannot end before this returns.
    while (running > 0 && !cancelled.isDone() && ENCLOSING.get() == null) {
      wait();
    }
    if (failure != null) {
      throw failure;
    }
    if (waiting != null) {
      outputs.replaceWith(waiting);
    }
    return waiting != null;
  }

  /// Prevents all further writes. A released item keeps its id, so the node could not tell them
  /// from those of the next worker.
  synchronized void close() {
    closed = true;
  }

  /// Returns the stored JSON of a step, after running the step if necessary.
  String once(String name, Callable<?> step) throws Exception {
    claim(Key.ofStep(name), Use.ONCE);
    return run(name, step);
  }

  /// Like [#once], for a name that has been claimed.
  String run(String name, Callable<?> step) throws Exception {
    Optional<Checkpoint> found = find(Key.ofStep(name));
    Checkpoint outcome = found.isPresent() ? found.get() : execute(name, step);
    if (outcome.getRejected()) {
      throw new Reject(outcome.getValue());
    }
    return outcome.getValue();
  }

  private Checkpoint execute(String name, Callable<?> step) throws Exception {
    synchronized (this) {
      checkNotEnded();
      checkNotCancelled();
      running++;
    }
    RunningStep outer = ENCLOSING.get();
    RunningStep current = new RunningStep();
    try {
      QueueCheckpointRequest.Builder outcome;
      try {
        ENCLOSING.set(current);
        outcome = outcomeOf(name, step);
      } finally {
        ENCLOSING.set(outer);
      }
      // A step that was interrupted may have returned before its work was complete.
      checkNotCancelled();
      if (!current.unwound) {
        return write(outcome);
      }
    } catch (Exception | Error e) {
      if (!current.unwound && !(e instanceof Unwind)) {
        failIfWaiting(e);
        throw e;
      }
    } finally {
      synchronized (this) {
        running--;
        notifyAll();
      }
    }
    throw unwind();
  }

  /// The signal for which another thread waits may depend on a step, so its failure is retried.
  private synchronized void failIfWaiting(Throwable thrown) {
    if (waiting != null && failure == null && !(thrown.getCause() instanceof Unwind)) {
      failure = thrown instanceof RuntimeException e ? e : new CompletionException(thrown);
    }
  }

  private QueueCheckpointRequest.Builder outcomeOf(String name, Callable<?> step) throws Exception {
    try {
      return value(name, step.call());
    } catch (Exception e) {
      if (Throwables.normalize(e) instanceof Reject reject) {
        return rejection(name, reject);
      }
      throw e;
    }
  }

  private static QueueCheckpointRequest.Builder rejection(String name, Reject reject) {
    return QueueCheckpointRequest.newBuilder()
        .setName(name)
        .setRejected(true)
        .setValue(reject.ending().error());
  }

  /// Returns the stored JSON of a value that the SDK itself remembers, such as a deadline.
  String remember(String name, @Nullable Object value) {
    return find(Key.ofStep(name)).orElseGet(() -> write(value(name, value))).getValue();
  }

  void save(String name, @Nullable Object value) {
    claim(Key.ofStep(name), Use.REPEATEDLY);
    load();
    // A handler may save its position after it was interrupted for a shutdown.
    boolean interrupted = Thread.interrupted();
    try {
      write(value(name, value).setReplace(true));
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private QueueCheckpointRequest.Builder value(String name, @Nullable Object value) {
    try {
      return QueueCheckpointRequest.newBuilder()
          .setName(name)
          .setValue(Outputs.storable("a value", Json.text(value), VALUE_BYTES_MAX));
    } catch (RuntimeException e) {
      throw fail(unstorable(name, e));
    }
  }

  /// The job is rejected, because each further attempt would repeat the step and fail again.
  private static Reject unstorable(String name, RuntimeException cause) {
    return new Reject("cannot store the checkpoint '" + name + "': " + cause.getLocalizedMessage());
  }

  synchronized void claim(Key key, Use use) {
    checkNotEnded();
    Use before = used.putIfAbsent(key, use);
    if (before != null && (before == Use.ONCE || use == Use.ONCE)) {
      throw new IllegalStateException(
          "the name '"
              + key.name()
              + "' is used twice in one attempt; in a loop, add the index to the name");
    }
  }

  Optional<Checkpoint> find(Key key) {
    load();
    synchronized (this) {
      return Optional.ofNullable(stored.get(key));
    }
  }

  /// Returns the signal among `names` that arrived first. A node lists signals in that order.
  Optional<Checkpoint> firstSent(List<String> names) {
    load();
    synchronized (this) {
      return stored.values().stream()
          .filter(one -> one.getSignal() && !one.getTimedOut() && names.contains(one.getName()))
          .findFirst();
    }
  }

  /// Reads a page of ended parts, or ends the attempt.
  List<QueuePart> parts(int pivot) {
    try {
      return store.parts(pivot);
    } catch (QueratorException e) {
      throw fail(e);
    }
  }

  private void load() {
    synchronized (this) {
      if (loaded) {
        return;
      }
    }
    try {
      List<Checkpoint> all = store.checkpoints();
      synchronized (this) {
        all.forEach(checkpoint -> stored.putIfAbsent(Key.of(checkpoint), checkpoint));
        loaded = true;
      }
    } catch (QueratorException e) {
      throw fail(e);
    }
  }

  /// Stores a checkpoint, or ends the attempt. The handler must not mistake a failed write for a
  /// failed step, and compensate for work that has succeeded.
  Checkpoint write(QueueCheckpointRequest.Builder request) {
    try {
      Checkpoint checkpoint = writeWhileLeased(request.build());
      synchronized (this) {
        stored.put(new Key(request.getTimedOut(), request.getName()), checkpoint);
      }
      return checkpoint;
    } catch (QueratorException e) {
      boolean exceedsLimit =
          e.isFromNode() && EXCEEDS_LIMIT.matcher(String.valueOf(e.getMessage())).lookingAt();
      throw fail(exceedsLimit ? unstorable(request.getName(), e) : e);
    } catch (RuntimeException e) {
      throw fail(e);
    }
  }

  private Checkpoint writeWhileLeased(QueueCheckpointRequest request) {
    while (true) {
      checkNotClosed();
      try {
        return store.write(request);
      } catch (QueratorException e) {
        if (!Failures.isPassing(e)
            || cancelled.isDone()
            || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        LockSupport.parkNanos(WRITE_PAUSE.toNanos());
      }
    }
  }

  /// Makes the job wait with the split in `split`. The caller throws the returned error.
  synchronized Unwind suspend(Outputs split) {
    checkNotEnded();
    waiting = requireNonNullElse(waiting, split);
    return unwind();
  }

  private synchronized Unwind fail(RuntimeException cause) {
    failure = requireNonNullElse(failure, cause);
    return unwind();
  }

  private synchronized void checkNotEnded() {
    checkNotClosed();
    // A step that was running when the wait began finishes, together with the steps inside it.
    RunningStep enclosing = ENCLOSING.get();
    if (failure != null || (waiting != null && (enclosing == null || enclosing.unwound))) {
      throw unwind();
    }
  }

  private synchronized void checkNotClosed() {
    if (closed) {
      throw unwind();
    }
  }

  private void checkNotCancelled() {
    if (cancelled.isDone()) {
      throw unwind();
    }
  }

  private static Unwind unwind() {
    RunningStep enclosing = ENCLOSING.get();
    if (enclosing != null) {
      enclosing.unwound = true;
    }
    return new Unwind();
  }
}
