package io.querator.simulation.kernel;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// A simulated process, which can be paused or killed. A thread belongs to the machine of the
/// thread that created it.
public final class Machine {
  private static int count;

  /// The clients, the network's proxies, and the test itself.
  static final Machine OUTSIDE = new Machine("test");

  private static Machine current = OUTSIDE;

  private final String name;
  private final int number = count++;
  private final Set<Runnable> releases = new LinkedHashSet<>();
  private final List<Strand> held = new ArrayList<>();

  /// The threads that have run, and have not ended.
  final Set<Thread> threads = new LinkedHashSet<>();

  private boolean paused;
  private boolean dead;
  private long wallOffset;

  public Machine(String name) {
    this.name = name;
  }

  public static Machine current() {
    return current;
  }

  public String name() {
    return name;
  }

  /// Stands for the process id.
  public int number() {
    return number;
  }

  public boolean isAlive() {
    return !dead;
  }

  public List<Thread> threads() {
    return List.copyOf(threads);
  }

  public Thread start(Runnable task) {
    Machine creator = current;
    current = this;
    Thread thread = new Thread(task);
    current = creator;
    thread.start();
    return thread;
  }

  /// Sets by how much the wall clock is ahead.
  public void moveClock(long nanos) {
    wallOffset = nanos;
  }

  public void pause() {
    paused = true;
  }

  public void resume() {
    paused = false;
    held.forEach(Scheduler::makeReady);
    held.clear();
  }

  /// Registers what the operating system would do when the process ends, such as closing a socket.
  public void onExit(Runnable release) {
    releases.add(release);
  }

  public void cancelOnExit(Runnable release) {
    releases.remove(release);
  }

  /// No thread of this machine ever runs again, so no `finally` block runs either.
  public void kill() {
    dead = true;
    held.clear();
    threads.clear();
    List.copyOf(releases).forEach(Runnable::run);
    releases.clear();
  }

  /// Returns whether the thread may run now. Otherwise, this machine keeps it for [#resume].
  boolean admits(Strand strand) {
    if (paused && !dead) {
      held.add(strand);
    }
    return !paused && !dead;
  }

  void enter() {
    current = this;
    SimulatedClock.wallOffset = wallOffset;
  }
}
