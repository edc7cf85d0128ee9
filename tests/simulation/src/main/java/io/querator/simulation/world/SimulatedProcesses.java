package io.querator.simulation.world;

import io.querator.chaos.process.Child;
import io.querator.chaos.process.NodeChild;
import io.querator.chaos.process.Processes;
import io.querator.simulation.kernel.Machine;
import io.querator.simulation.rewrite.Folders;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Runs the nodes and workers of the chaos tests as [Machine]s of this JVM.
public final class SimulatedProcesses implements Processes {
  private final Journal journal;
  private final Path directory = Path.of("data");
  private final Map<String, Machine> nodes = new TreeMap<>();
  private final Map<String, Long> clockOffsets = new HashMap<>();

  public SimulatedProcesses(Journal journal) {
    this.journal = journal;
    // A worker exits when its input ends.
    System.setIn(new EndlessInput());
  }

  @Override
  public Path directory() {
    return directory;
  }

  @Override
  public NodeChild startNode(NodeLaunch launch) throws IOException {
    Files.createDirectories(home(launch.name()));
    Machine machine = new Machine(launch.name());
    machine.moveClock(clockOffsets.getOrDefault(launch.name(), 0L));
    nodes.put(launch.name(), machine);
    journal.follow(machine, launch.output());
    return new SimulatedNode(machine, launch.settings(), journal);
  }

  @Override
  public Child startWorker(Class<?> main, List<String> arguments, Path log) {
    Machine machine = new Machine(String.valueOf(log.getFileName()).replace(".log", ""));
    machine.start(() -> {
      try {
        Method method = main.getMethod("main", String[].class);
        method.setAccessible(true);
        method.invoke(null, (Object) arguments.toArray(String[]::new));
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("the worker has failed", e);
      }
    });
    return new Worker(machine);
  }

  @Override
  public void moveClock(String node, int millis) {
    long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
    clockOffsets.put(node, nanos);
    if (nodes.get(node) instanceof Machine machine) {
      machine.moveClock(nanos);
    }
  }

  @Override
  public int freePort() {
    return SimulatedSocket.freePort();
  }

  @Override
  public boolean areReal() {
    return false;
  }

  @Override
  public void close() throws IOException {
    nodes.values().forEach(Machine::kill);
    Folders.delete(directory);
  }

  private record Worker(Machine machine) implements Child {
    @Override
    public boolean isAlive() {
      return machine.isAlive();
    }

    @Override
    public void kill() {
      machine.kill();
    }
  }

  private static final class EndlessInput extends InputStream {
    @Override
    public int read() {
      new Semaphore(0).acquireUninterruptibly();
      return -1;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) {
      return read();
    }
  }
}
