package io.querator.simulation.kernel;

/// The scheduler's view of a thread. `java.lang.SimulatedThread` implements it.
public abstract class Strand {
  private static int count;

  /// Unlike a thread's id, this number does not count the JVM's own threads.
  public final int number = count++;

  final Machine machine = Machine.current();
  long stalledUntil;

  public abstract Thread thread();

  /// Runs the thread until it blocks, and returns whether it now waits for a monitor.
  protected abstract boolean step();

  /// Wakes the thread if its monitor has been released or notified.
  protected abstract void unblockIfReleased();
}
