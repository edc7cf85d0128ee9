package io.querator.client.internal.testing;

import static io.querator.client.work.Internals.attemptOf;
import static java.util.Objects.requireNonNullElse;

import io.querator.client.http.Threads;
import io.querator.client.internal.base.Endings;
import io.querator.client.internal.base.Outputs;
import io.querator.client.internal.client.ProduceChecks;
import io.querator.client.internal.steps.RunningStep;
import io.querator.client.internal.worker.Handlers;
import io.querator.client.work.Ending;
import io.querator.client.work.FakeNode;
import io.querator.client.work.Item;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs a handler straight through for [FakeNode#compareReplays], and checks before each of its
/// steps and waits that a [Replay] would do the same next. Thread-safe.
///
/// The handler has its own thread, which blocks during a wait, so that it keeps its local
/// variables. A handler that uses further threads cannot be stopped like that. Its waits end the
/// run, as they do in a worker.
final class StraightRun implements Probe {
  /// How long a handler may take to reach its next wait or its end.
  static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Handlers handlers;
  private final FakeJob job;
  private final Item<byte[]> item;
  private final Thread thread = Threads.daemon("querator-fake-handler", this::runHandler);

  /// The actions that have not been compared yet.
  private final List<Replay.Point> points = new CopyOnWriteArrayList<>();

  /// The latest action of the handler's own thread.
  private volatile String lastAction = "";

  private volatile boolean reachedWaitOrEnd;
  private volatile boolean concurrent;
  private volatile CompletableFuture<Stop> stopped = new CompletableFuture<>();

  /// Whether the handler continues after its current wait.
  private volatile CompletableFuture<Boolean> continues = new CompletableFuture<>();

  /// @param split present if the handler is blocked in a wait
  private record Stop(Ending ending, @Nullable Outputs split) {}

  private StraightRun(Handlers handlers, FakeJob job, Item<byte[]> item) {
    this.handlers = handlers;
    this.job = job;
    this.item = item;
  }

  /// Runs or continues the handler of a job that has been leased as `leased`, up to its next wait.
  ///
  /// @throws AssertionError if a replay differs
  static Ending attempt(Handlers handlers, FakeJob job, Item<byte[]> leased) {
    StraightRun run = job.blocked;
    if (run == null || !run.resume(handlers, leased)) {
      job.abandonRun();
      run = new StraightRun(handlers, job, leased);
      attemptOf(leased).probe = run;
      run.thread.start();
    }
    Stop stop = run.awaitStop();
    job.blocked = stop.split() == null ? null : run;
    run.compare(stop.ending());
    return job.settle(
        run.item, requireNonNullElse(stop.split(), attemptOf(run.item).outputs), stop.ending());
  }

  /// @return false if the handler has to start again, for example because the worker is another one
  private synchronized boolean resume(Handlers current, Item<?> leased) {
    if (concurrent || !current.equals(handlers)) {
      return false;
    }
    job.running = item;
    reachedWaitOrEnd = false;
    attemptOf(item).resume(attemptOf(leased).leased);
    stopped = new CompletableFuture<>();
    return continues.complete(true);
  }

  /// Lets a handler that is blocked in a wait end without any further step.
  void abandon() {
    attemptOf(item).close();
    continues.complete(false);
  }

  private void runHandler() {
    try {
      Ending ending = FakeJobs.attempt(handlers, item);
      if (ending.equals(Endings.COMPLETED) && !attemptOf(item).isWaiting()) {
        before(Replay.END);
        reachedWaitOrEnd = true;
      }
      stopped.complete(new Stop(ending, null));
    } catch (Throwable e) {
      stopped.completeExceptionally(e);
    }
  }

  private Stop awaitStop() {
    try {
      return stopped.orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      abandon();
      throw new IllegalStateException(
          "the handler does not end; with compareReplays(), handlers must not hold a lock during a wait: "
              + item,
          e);
    }
  }

  private void compare(Ending ending) {
    List<Replay.Point> due = List.copyOf(points);
    points.clear();
    due.forEach(point -> Replay.check(handlers, item, point, ""));
    // A race shows if its winner is slow in a replay that also has the value of the loser.
    if (concurrent && reachedWaitOrEnd && ending.equals(Endings.COMPLETED)) {
      Replay.Point settled = new Replay.Point(lastAction, true, snapshot());
      due.stream()
          .filter(point -> !point.onHandlerThread())
          .forEach(slow -> Replay.check(handlers, item, settled, slow.action()));
    }
  }

  @Override
  public synchronized void entered() {
    if (!isHandlerThread()) {
      concurrent = true;
    }
  }

  /// Leaves out the signals that the handler has not seen yet, with which a replay would skip a
  /// wait.
  private FakeJob snapshot() {
    return job.snapshot(attemptOf(item).workflow().records().cached());
  }

  private boolean isHandlerThread() {
    return thread.equals(Thread.currentThread());
  }

  @Override
  public void before(String action) {
    if (RunningStep.current() == null) {
      points.add(new Replay.Point(action, isHandlerThread(), snapshot()));
      if (isHandlerThread()) {
        lastAction = action;
      }
    }
  }

  @Override
  public boolean waitInPlace(Outputs split) {
    if (!isHandlerThread() || RunningStep.current() != null) {
      return false;
    }
    reachedWaitOrEnd = true;
    if (concurrent) {
      return false;
    }
    try {
      ProduceChecks.check(split);
    } catch (RuntimeException e) {
      throw attemptOf(item).fail(e);
    }
    attemptOf(item).workflow().conclude(null, split);
    continues = new CompletableFuture<>();
    stopped.complete(new Stop(Endings.COMPLETED, split));
    return continues.join();
  }
}
