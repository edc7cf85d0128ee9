package io.querator.simulation.kernel;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/// Runs one thread at a time, in an order that the seed chooses. When no thread can run, the clock
/// jumps to the next timer.
public final class Scheduler {
  public static final String SEED_PROPERTY = "querator.simulation.seed";

  /// The exit status of a run that could not be completed.
  private static final int ABORTED = 3;

  /// The source of all choices of the simulation.
  public static final SplittableRandom RANDOM =
      new SplittableRandom(Long.getLong(SEED_PROPERTY, 0));

  private static final int STEP_NANOS = 2_000;
  private static final int PREEMPT_ONE_IN = 16 << RANDOM.nextInt(6);
  private static final int STALL_ONE_IN = 8;

  /// The longest stall of a run is between 1 ms and 134 ms.
  private static final int STALL_BITS = RANDOM.nextInt(20, 28);

  private static final List<Strand> ready = new ArrayList<>();
  private static final List<Strand> atMonitors = new ArrayList<>();
  private static final TreeSet<Timer> timers = new TreeSet<>();
  private static @Nullable Thread carrier;
  private static @Nullable Strand running;
  private static long timerCount;
  private static long steps;
  private static long trace;

  private Scheduler() {}

  /// Returns when `test` has ended. It can be called once in a JVM.
  public static void run(Runnable test) {
    carrier = Thread.currentThread();
    Thread main = Machine.OUTSIDE.start(test);
    while (main.isAlive()) {
      if (!ready.isEmpty() && (timers.isEmpty() || timers.first().at > now())) {
        Collections.swap(ready, RANDOM.nextInt(ready.size()), ready.size() - 1);
        step(ready.removeLast());
      } else if (timers.isEmpty()) {
        abort(new IllegalStateException("all threads wait, and none has a timeout"));
      } else {
        SimulatedClock.now = Math.max(now(), timers.first().at);
        timers.first().run();
      }
    }
  }

  private static void step(Strand strand) {
    if (strand.stalledUntil > now()) {
      var _ = after(strand.stalledUntil - now(), () -> ready.add(strand));
      return;
    }
    atMonitors.remove(strand);
    if (!strand.machine.admits(strand)) {
      return;
    }
    steps++;
    SimulatedClock.now += STEP_NANOS;
    record(now() * 31 + strand.number);
    running = strand;
    strand.machine.enter();
    if (strand.step()) {
      atMonitors.add(strand);
    }
    if (strand.thread().isAlive()) {
      strand.machine.threads.add(strand.thread());
    } else {
      strand.machine.threads.remove(strand.thread());
    }
    Machine.OUTSIDE.enter();
    running = null;
    atMonitors.forEach(Strand::unblockIfReleased);
  }

  /// @param caller the operating system's thread that wakes `strand`
  public static void wake(Strand strand, Thread caller) {
    if (!caller.equals(carrier)) {
      abort(new IllegalStateException("the real thread " + caller + " has woken a simulated one"));
    }
    makeReady(strand);
  }

  static void makeReady(Strand strand) {
    ready.add(strand);
  }

  /// Sometimes lets other threads run first, and sometimes stalls this one as a busy machine would.
  public static void mayPreempt() {
    if (running != null && RANDOM.nextInt(PREEMPT_ONE_IN) == 0) {
      if (RANDOM.nextInt(STALL_ONE_IN) == 0) {
        running.stalledUntil = now() + RANDOM.nextLong(2L << RANDOM.nextInt(10, STALL_BITS));
      }
      Thread.yield();
    }
  }

  /// @param action runs outside of any thread, and must not block
  public static Future<?> after(long nanos, Runnable action) {
    Timer timer = new Timer(now() + Math.clamp(nanos, 0, Long.MAX_VALUE / 2), action);
    timers.add(timer);
    return timer;
  }

  /// Nanoseconds since the start of the run.
  public static long now() {
    return SimulatedClock.now;
  }

  public static long steps() {
    return steps;
  }

  /// A hash of every scheduling decision, and of everything that was passed to [#record].
  public static long trace() {
    return trace;
  }

  public static void record(long value) {
    trace = Long.rotateLeft(trace ^ value, 23) * 0x9E3779B97F4A7C15L;
  }

  public static @Nullable Thread runningThread() {
    return running == null ? null : running.thread();
  }

  /// Ends the JVM, because the run cannot continue.
  public static void abort(Throwable why) {
    why.printStackTrace();
    System.out.flush();
    Runtime.getRuntime().halt(ABORTED);
  }

  private static final class Timer extends FutureTask<Boolean> implements Comparable<Timer> {
    private final long at;
    private final long number = timerCount++;

    Timer(long at, Runnable action) {
      super(action, true);
      this.at = at;
    }

    @Override
    protected void done() {
      timers.remove(this);
    }

    @Override
    protected void setException(Throwable failure) {
      abort(failure);
    }

    @Override
    public int compareTo(Timer other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(number, other.number);
    }
  }
}
