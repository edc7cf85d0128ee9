package java.lang;

import io.querator.simulation.kernel.Scheduler;
import io.querator.simulation.kernel.Strand;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Every thread of a simulation, whether the code asked for a virtual or a platform thread.
///
/// This is the only class that uses the internals of the JDK. Maven does not compile it. The
/// simulation does, against a rewritten `VirtualThread`.
public class SimulatedThread extends VirtualThread {
  private final Runnable task;
  private final Strand strand =
      new Strand() {
        @Override
        public Thread thread() {
          return SimulatedThread.this;
        }

        @Override
        protected boolean step() {
          runContinuation();
          return state() == BLOCKED || state() == WAIT || state() == TIMED_WAIT;
        }

        /// Does the work of the JDK's unblocker thread, whose timing would not follow the seed.
        @Override
        protected void unblockIfReleased() {
          VirtualThread released = onWaitingList ? takeVirtualThreadListToUnblock() : null;
          while (released != null) {
            VirtualThread one = released;
            released = one.next;
            one.next = null;
            one.onWaitingList = false;
            one.unblock();
          }
        }
      };

  // Rewritten code calls these constructors instead of those of VirtualThread and Thread.

  SimulatedThread(Executor scheduler, String name, int characteristics, Runnable task) {
    super(_ -> {}, name, characteristics, () -> Thread.currentThread().run());
    this.task = task;
  }

  SimulatedThread(ThreadGroup group, String name, int characteristics, Runnable task, long stack) {
    this((Executor) null, name, characteristics, task);
  }

  public SimulatedThread(
      ThreadGroup group, Runnable task, String name, long stack, boolean inherits) {
    this((Executor) null, name, inherits ? 0 : NO_INHERIT_THREAD_LOCALS, task);
  }

  public SimulatedThread(ThreadGroup group, Runnable task, String name, long stack) {
    this(task, name);
  }

  public SimulatedThread(Runnable task, String name) {
    this((Executor) null, name, 0, task);
  }

  public SimulatedThread(Runnable task) {
    this(task, "thread");
  }

  public SimulatedThread() {
    this(() -> {});
  }

  @Override
  public void run() {
    task.run();
  }

  @Override
  public int hashCode() {
    return strand.number;
  }

  @Override
  void submitRunContinuation(Executor scheduler, boolean retry) {
    Scheduler.wake(strand, Thread.currentCarrierThread());
  }

  @Override
  Future<?> schedule(Runnable timeout, long delay, TimeUnit unit) {
    return Scheduler.after(unit.toNanos(delay), timeout);
  }

  @Override
  void parkOnCarrierThread(boolean timed, long nanos) {
    Scheduler.abort(new IllegalStateException("a pinned thread blocks, as in a static initializer"));
  }
}
