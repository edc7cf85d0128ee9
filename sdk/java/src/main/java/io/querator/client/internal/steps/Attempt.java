package io.querator.client.internal.steps;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.querator.client.internal.base.Endings;
import io.querator.client.internal.base.Log;
import io.querator.client.internal.base.Outputs;
import io.querator.client.internal.base.TaskRules;
import io.querator.client.internal.base.Throwables;
import io.querator.client.internal.testing.Probe;
import io.querator.client.internal.worker.BatchLog;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueSplitRequest;
import io.querator.client.work.Cancellation;
import io.querator.client.work.Ending;
import io.querator.client.work.GiveBack;
import io.querator.client.work.Middleware;
import io.querator.client.work.NewItem;
import io.querator.client.work.Reject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One run of a handler, and the way in which it ends. Thread-safe, because a handler may run steps
/// concurrently.
///
/// A wait, or a problem such as a checkpoint that cannot be stored, ends the attempt. The outcome
/// is recorded here, and an [Unwind] leaves the handler. If the handler catches it, no further step
/// starts, and [#supervise] still applies the recorded outcome.
public final class Attempt {
  /// The attempt whose handler runs on the current thread.
  private static final ThreadLocal<@Nullable Attempt> CURRENT = new ThreadLocal<>();

  public final String queue;
  public final JobStore store;
  public final Outputs outputs;
  public final CompletableFuture<Cancellation> cancelled = new CompletableFuture<>();

  /// Changes only when a `StraightRun` continues after a wait.
  public volatile QueueLeaseItem leased;

  public volatile @Nullable String cancelMessage;
  public volatile TaskRules rules = TaskRules.NONE;
  public volatile BooleanSupplier inTransaction = SpringTransactions.IS_ACTIVE;

  /// The result type of the task, if it has one.
  public volatile @Nullable Class<?> resultType;

  /// Set if the job was given back because this worker cannot read it: the time until which it
  /// would do so again.
  public volatile @Nullable Instant declinedUntil;

  /// Why the result was refused. The job is rejected unless the handler catches this exception.
  public volatile @Nullable RuntimeException unstorableResult;

  public volatile Probe probe = Probe.NONE;

  /// Null unless the item is in a batch.
  public volatile @Nullable BatchLog batchLog;

  /// The error with which a batch handler has marked the item.
  public volatile @Nullable Exception mark;

  private volatile boolean holdsQueue;
  private boolean warnedOfRepeat;

  /// Null until the handler uses a checkpoint.
  private volatile @Nullable Workflow workflow;

  /// The split with which the job is going to wait.
  private volatile @Nullable Outputs waiting;

  private volatile @Nullable Exception failure;
  private volatile boolean halted;
  private volatile boolean closed;
  private final List<RunningStep> running = new ArrayList<>();

  /// Leaves the handler. It is an [Error], so that `catch (Exception e)` does not see it.
  public static final class Unwind extends Error {
    private static final long serialVersionUID = 1;

    /// The attempt that has refused a call outside any step, if that is the cause.
    private final transient @Nullable Attempt refusedBy;

    Unwind() {
      this(null);
    }

    private Unwind(@Nullable Attempt refusedBy) {
      super("this attempt has ended, for example because the job waits", null, false, false);
      this.refusedBy = refusedBy;
    }

    /// `Future.get` calls this on the thread that waits. If that thread runs a step, the refused
    /// call was inside that step, which must not be stored without it.
    @Override
    public @Nullable String getMessage() {
      RunningStep reader = RunningStep.current();
      if (reader != null && reader.attempt.equals(refusedBy)) {
        reader.incomplete = true;
      }
      return super.getMessage();
    }
  }

  public Attempt(String queue, QueueLeaseItem leased, JobStore store) {
    this(queue, leased, store, new Outputs());
  }

  private Attempt(String queue, QueueLeaseItem leased, JobStore store, Outputs outputs) {
    this.queue = queue;
    this.leased = leased;
    this.store = store;
    this.outputs = outputs;
  }

  public void joinBatch(BatchLog log, TaskRules workerRules) {
    batchLog = log;
    rules = workerRules;
  }

  public boolean isInBatch() {
    return batchLog != null;
  }

  /// Returns the state for a further call of a batch handler, without a mark or a cancellation.
  public Attempt again() {
    Attempt next = new Attempt(queue, leased, store, outputs);
    next.joinBatch(requireNonNull(batchLog), rules);
    return next;
  }

  /// Only the first reason counts.
  public void cancel(Cancellation reason) {
    cancelled.complete(reason);
  }

  /// Remembers whether an error asks for a hold, for which [Ending] has no component.
  public void noteHold(@Nullable Throwable error) {
    if (error instanceof GiveBack giveBack && giveBack.holds()) {
      holdsQueue = true;
    }
  }

  /// Returns the outcome for what [#supervise] has thrown.
  public Ending endingOf(Throwable thrown) {
    Ending ending = Endings.of(thrown);
    return Optional.ofNullable(workflow)
        .flatMap(used -> used.errors().note())
        .map(note -> Endings.withNote(ending, note))
        .orElse(ending);
  }

  /// Whether a release with a delay also holds the queue's deliveries.
  public boolean holdsQueue() {
    return holdsQueue;
  }

  /// Warns once about a retry loop that has caught the [Unwind] of a wait, as those do that catch
  /// `Throwable`.
  synchronized void warnOfRepeat(String name) {
    if (!warnedOfRepeat) {
      warnedOfRepeat = true;
      Log.aboutAttempt(
          "the handler called a wait or a step again, but a wait ends the attempt; move the wait out of the retry loop, or let that loop catch only Exception",
          this,
          "'" + name + "' was called again");
    }
  }

  public static Optional<Attempt> current() {
    return Optional.ofNullable(CURRENT.get());
  }

  public synchronized Workflow workflow() {
    Workflow existing = workflow;
    if (existing == null) {
      existing = Workflow.of(this);
      workflow = existing;
    }
    return existing;
  }

  /// Runs a handler and waits for the steps that it has started. Returns normally, with a split in
  /// the outputs, if the job has to wait.
  public void supervise(Middleware.Next handler) throws Exception {
    Attempt outer = CURRENT.get();
    Throwable thrown = null;
    try {
      CURRENT.set(this);
      handler.proceed();
    } catch (Exception | Error e) {
      thrown = e;
    } finally {
      CURRENT.set(outer);
    }
    finish(thrown);
  }

  /// Runs a handler for a wrapper that judges its errors. Those include a step's error that the
  /// handler has caught.
  public void revealErrors(Middleware.Next handler) throws Exception {
    supervise(handler);
    if (isWaiting()) {
      throw unwind();
    }
  }

  private void finish(@Nullable Throwable thrown) throws Exception {
    conclude(thrown);
    if (failure != null) {
      throw failure;
    }
    if (waiting != null && !halted) {
      outputs.replaceWith(waiting);
      return;
    }
    Throwable outcome = halted ? workflow().errors().outcome(thrown) : thrown;
    if (outcome == null) {
      return;
    }
    if (outcome.equals(unstorableResult)) {
      throw new Reject("the result cannot be stored: " + outcome.getMessage());
    }
    throw Throwables.rethrow(Throwables.unwrapVerdict(outcome));
  }

  /// Waits for the running steps, and stores what the next attempt has to know.
  ///
  /// @param thrown what the handler has thrown, or null if it has returned
  public void conclude(@Nullable Throwable thrown) throws InterruptedException {
    Workflow used = workflow;
    // A middleware may have made the whole handler a step, which cannot end before this returns.
    if (used == null || RunningStep.current() != null) {
      return;
    }
    awaitSteps(step -> true);
    if (!closed && !cancelled.isDone()) {
      try {
        used.conclude(thrown, halted ? null : waiting);
      } catch (Unwind e) {
        // The reason has been recorded as the attempt's failure.
      }
    }
  }

  synchronized void awaitSteps(Predicate<RunningStep> selected) throws InterruptedException {
    while (running.stream().anyMatch(selected) && !cancelled.isDone()) {
      wait();
    }
  }

  synchronized List<RunningStep> findSteps(Predicate<RunningStep> selected) {
    return running.isEmpty() ? List.of() : running.stream().filter(selected).toList();
  }

  /// Registers a step that is about to run, and returns the number of other running steps.
  synchronized int stepStarts(RunningStep step) {
    checkNotEnded();
    running.add(step);
    return running.size() - 1;
  }

  synchronized void stepEnded(RunningStep step) {
    running.remove(step);
    notifyAll();
  }

  /// Prevents all further writes. Previous release: on its nodes a released item keeps its id, so
  /// they could not tell these writes from those of the next worker.
  public void close() {
    closed = true;
  }

  /// Makes the job wait with a split, unless another thread has already made it wait. This returns
  /// only in a `StraightRun`, after the wait.
  ///
  /// @param what describes the wait, as in `the pause 'cooling-off'`
  void suspend(String what, List<NewItem> parts, QueueSplitRequest.Builder request) {
    checkItems(parts);
    Outputs split = new Outputs();
    split.split(parts, request);
    probe.before(what);
    synchronized (this) {
      checkNotEnded();
      waiting = requireNonNullElse(waiting, split);
    }
    if (!probe.waitInPlace(split)) {
      throw unwind();
    }
  }

  public void checkItems(List<NewItem> items) {
    items.forEach(rules::checkMapper);
  }

  /// Continues after a wait that has not left the handler.
  public void resume(QueueLeaseItem next) {
    leased = next;
    workflow().records().reload();
    waiting = null;
  }

  /// Ends the attempt with `cause`, whatever the handler catches. The caller throws the result.
  public synchronized Unwind fail(Throwable cause) {
    if (failure == null) {
      failure = cause instanceof Exception e ? e : new CompletionException(cause);
    }
    return unwind();
  }

  /// Rejects the job, whatever the handler catches. The caller throws the result.
  Unwind reject(String reason) {
    return fail(new Reject(reason));
  }

  /// Lets the running steps finish with their inner steps, but starts nothing else. [StepErrors] or
  /// [Unreadable] then decides how the attempt ends.
  synchronized void halt() {
    halted = true;
    markCreator();
  }

  private synchronized void markCreator() {
    RunningStep creator = RunningStep.creatorOfThread();
    if (creator != null && running.contains(creator)) {
      creator.incomplete = true;
    }
  }

  boolean isHalted() {
    return halted;
  }

  public boolean isWaiting() {
    return waiting != null;
  }

  /// Whether the attempt has failed, was cancelled or has lost its lease.
  public boolean isBroken() {
    return failure != null || closed || cancelled.isDone();
  }

  void checkNotEnded() {
    checkNotClosed();
    // A step that was running at a wait or a halt finishes, together with the steps inside it.
    RunningStep enclosing = RunningStep.current();
    if (failure != null
        || ((waiting != null || halted)
            && (enclosing == null ? !worksForRunningStep() : enclosing.unwound))) {
      if (halted) {
        markCreator();
      }
      throw enclosing == null ? new Unwind(this) : unwind();
    }
  }

  /// Whether this thread runs inner steps for a step that can still succeed.
  private synchronized boolean worksForRunningStep() {
    RunningStep creator = RunningStep.creatorOfThread();
    return creator != null
        && running.contains(creator)
        && !creator.incomplete
        && !creator.unwound
        && creator.innerError == null
        && RunningStep.isThreadOfOneTask();
  }

  void checkNotClosed() {
    if (closed) {
      throw unwind();
    }
  }

  public static Unwind unwind() {
    RunningStep enclosing = RunningStep.current();
    if (enclosing != null) {
      enclosing.unwound = true;
    }
    return new Unwind();
  }

  @Override
  public String toString() {
    return "queue=%s id=%s origin=%s attempt=%s"
        .formatted(queue, leased.getId(), leased.getOrigin(), leased.getAttempts());
  }
}
