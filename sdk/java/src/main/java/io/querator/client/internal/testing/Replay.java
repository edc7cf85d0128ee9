package io.querator.client.internal.testing;

import static io.querator.client.work.Internals.attemptOf;

import io.querator.client.http.Threads;
import io.querator.client.internal.base.Endings;
import io.querator.client.internal.base.Throwables;
import io.querator.client.internal.steps.Attempt;
import io.querator.client.internal.worker.Handlers;
import io.querator.client.work.Ending;
import io.querator.client.work.Item;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Starts a handler again on a copy of its job, and checks that it reaches the action that a
/// [StraightRun] took next. It runs no step: a thread that reaches a new step or a wait blocks, as
/// if that were slow. Thread-safe.
final class Replay implements Probe {
  static final String END = "the end of the handler";

  /// How long a step is held back, so that the other steps of a race can overtake it.
  private static final Duration HANDICAP = Duration.ofMillis(100);

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final Point expected;
  private final String slowStep;
  private final Thread thread;
  private final List<String> reached = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> agrees = new CompletableFuture<>();

  /// An action of a straight run, with the state of the job just before it.
  record Point(String action, boolean onHandlerThread, FakeJob job) {}

  private Replay(Point expected, String slowStep, Supplier<Ending> handler) {
    this.expected = expected;
    this.slowStep = slowStep;
    thread = Threads.daemon("querator-fake-replay", () -> run(handler));
  }

  /// @param slowStep the step that returns its stored value late, or empty
  /// @throws AssertionError if the replay does something else
  static void check(Handlers handlers, Item<?> original, Point expected, String slowStep) {
    if (!expected.job().hasCheckpoints()) {
      return;
    }
    Item<byte[]> item =
        expected.job().snapshot(expected.job().checkpoints()).leaseAs(original.queue());
    Replay replay = new Replay(expected, slowStep, () -> FakeJobs.attempt(handlers, item));
    attemptOf(item).probe = replay;
    replay.thread.start();
    boolean agrees =
        replay.agrees.completeOnTimeout(false, PATIENCE.toMillis(), TimeUnit.MILLISECONDS).join();
    attemptOf(item).close();
    replay.awaitEnd();
    if (!agrees) {
      throw new AssertionError(
          "a replay differs: the handler went on to %s, but after a restart it would go on to %s. Let it branch only on its payload and on the values of steps and waits, put a race inside one step, and use item.loop to repeat steps (%s)"
              .formatted(
                  expected.action(),
                  replay.reached.isEmpty()
                      ? "nothing, because it blocks"
                      : String.join(" and ", replay.reached),
                  original));
    }
  }

  private void run(Supplier<Ending> handler) {
    try {
      Ending ending = handler.get();
      reach(ending.equals(Endings.COMPLETED) ? END : "the error '" + ending.error() + "'");
    } catch (Throwable e) {
      reach("the error '" + Throwables.describe(e) + "'");
    }
  }

  /// A handler that waits for something that only a step's code does is interrupted.
  private void awaitEnd() {
    try {
      thread.join(HANDICAP.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    thread.interrupt();
  }

  private synchronized void reach(String action) {
    if (agrees.isDone()) {
      return;
    }
    reached.add(action);
    if (action.equals(expected.action())) {
      agrees.complete(true);
    } else if (expected.onHandlerThread() && thread.equals(Thread.currentThread())) {
      agrees.complete(false);
    }
  }

  @Override
  public void before(String action) {
    reach(action);
    agrees.join();
    throw Attempt.unwind();
  }

  @Override
  public void replaying(String action) {
    if (action.equals(slowStep)) {
      agrees.copy().completeOnTimeout(false, HANDICAP.toMillis(), TimeUnit.MILLISECONDS).join();
    }
  }
}
