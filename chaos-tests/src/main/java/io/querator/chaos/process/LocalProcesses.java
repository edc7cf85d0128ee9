package io.querator.chaos.process;

import io.querator.cli.process.ChildNode;
import io.querator.cli.process.CleanUp;
import io.querator.logs.ServerLogs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Real processes on this machine. No node outlives this object or this JVM.
public final class LocalProcesses implements Processes {
  private static final String CLOCK = "clock";
  private static final List<String> JVM =
      List.of(
          "-XX:TieredStopAtLevel=1",
          "-XX:+UseSerialGC",
          "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"));

  private final Path directory;
  private final CleanUp cleanUp;

  /// @param directory is created if necessary
  public LocalProcesses(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
    cleanUp = new CleanUp(directory);
  }

  @Override
  public Path directory() {
    return directory;
  }

  @Override
  public NodeChild startNode(NodeLaunch launch) throws IOException {
    Path home = Files.createDirectories(home(launch.name()));
    Path clock = home.resolve(CLOCK);
    if (!Files.exists(clock)) {
      moveClock(launch.name(), 0);
    }
    List<String> jvm = new ArrayList<>(JVM);
    jvm.addAll(List.of("-Xmx256m", "-Dquerator.clock-offset-file=" + clock));
    jvm.addAll(launch.jvm());
    List<String> program = List.of("-jar", launch.jar().toString());
    Consumer<String> output = ServerLogs.lines("node " + launch.name()).andThen(launch.output());
    ChildNode node =
        ChildNode.start(home, launch.prefix(), program, jvm, launch.settings(), output);
    cleanUp.watch(node.pid());
    return new LocalNode(node, cleanUp);
  }

  @Override
  public Child startWorker(Class<?> main, List<String> arguments, Path log) throws IOException {
    List<String> command = new ArrayList<>(JVM);
    command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            "-Xmx128m",
            "--sun-misc-unsafe-memory-access=allow",
            "-Dlogback.configurationFile=logback-chaos.xml",
            "-cp",
            System.getProperty("java.class.path"),
            main.getName()));
    command.addAll(arguments);
    return new LocalWorker(
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start());
  }

  @Override
  public void moveClock(String node, int millis) throws IOException {
    // The file is replaced atomically, because the node may read it at any moment.
    Path next = Files.writeString(home(node).resolve(CLOCK + ".next"), Integer.toString(millis));
    Files.move(next, home(node).resolve(CLOCK), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public int freePort() throws IOException {
    return ChildNode.freePort();
  }

  @Override
  public boolean areReal() {
    return true;
  }

  @Override
  public void close() throws IOException {
    cleanUp.close();
  }

  private record LocalWorker(Process process) implements Child {
    @Override
    public boolean isAlive() {
      return process.isAlive();
    }

    @Override
    public void kill() throws InterruptedException {
      process.destroyForcibly().waitFor();
    }
  }

  private record LocalNode(ChildNode node, CleanUp cleanUp) implements NodeChild {
    @Override
    public boolean isAlive() {
      return node.isAlive();
    }

    @Override
    public void kill() throws IOException, InterruptedException {
      node.kill();
      cleanUp.forget(node.pid());
    }

    @Override
    public void awaitReady(Duration patience) throws IOException, InterruptedException {
      node.awaitReady(patience);
    }

    @Override
    public Optional<URI> readyUri() {
      return node.readyUri();
    }

    @Override
    public void signal(String name) throws IOException, InterruptedException {
      node.signal(name);
    }

    @Override
    public void stop(Duration patience) throws IOException {
      node.stop(patience);
      cleanUp.forget(node.pid());
    }

    @Override
    public void limitFiles(String bytes) throws IOException, InterruptedException {
      String pid = Long.toString(node.pid());
      int status =
          new ProcessBuilder("prlimit", "--pid", pid, "--fsize=" + bytes + ":").start().waitFor();
      if (status != 0) {
        throw new IOException("prlimit ended with " + status);
      }
    }

    @Override
    public String output() {
      return node.output();
    }
  }
}
