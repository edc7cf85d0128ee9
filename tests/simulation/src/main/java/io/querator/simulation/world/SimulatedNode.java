package io.querator.simulation.world;

import io.querator.chaos.process.NodeChild;
import io.querator.node.Node;
import io.querator.node.config.CommandLine;
import io.querator.node.config.NodeSettings;
import io.querator.node.config.SettingsReader;
import io.querator.simulation.kernel.Machine;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// An unchanged [Node] on a [Machine].
final class SimulatedNode implements NodeChild {
  private static final Duration SLOW_STOP = Duration.ofSeconds(4);

  private final Machine machine;
  private final Journal journal;

  /// Completes when the node is ready.
  private final CompletableFuture<Node> node;

  private int port;

  SimulatedNode(Machine machine, Map<String, String> variables, Journal journal) {
    this.machine = machine;
    this.journal = journal;
    node = CompletableFuture.supplyAsync(() -> start(variables), machine::start);
  }

  private Node start(Map<String, String> variables) {
    NodeSettings settings = SettingsReader.read(CommandLine.parse(List.of()), variables).settings();
    Node started = new Node(settings, (database, _) -> DatabaseClient.open(database));
    started.start();
    port = started.port();
    return started;
  }

  @Override
  public void awaitReady(Duration patience) throws IOException, InterruptedException {
    try {
      node.get(patience.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException(machine.name() + " has not become ready: " + e, e);
    }
  }

  @Override
  public Optional<URI> readyUri() {
    return node.state() == Future.State.SUCCESS
        ? Optional.of(URI.create("http://127.0.0.1:" + port))
        : Optional.empty();
  }

  @Override
  public boolean isAlive() {
    return machine.isAlive();
  }

  @Override
  public void kill() {
    machine.kill();
  }

  @Override
  public void signal(String name) {
    switch (name) {
      case "STOP" -> machine.pause();
      case "CONT" -> machine.resume();
      case "KILL" -> machine.kill();
      default -> throw new IllegalArgumentException("the signal " + name + " is not simulated");
    }
  }

  @Override
  public void stop(Duration patience) throws InterruptedException {
    long start = System.nanoTime();
    Thread stopping = machine.start(() -> node.join().close());
    if (!stopping.join(SLOW_STOP)) {
      journal.noteThreads(machine);
    }
    if (!stopping.join(patience.minus(SLOW_STOP))) {
      journal.violation("A_STOP_ENDS", machine.name() + " is still running after " + patience);
    }
    journal.note(machine.name() + " has stopped in " + Duration.ofNanos(System.nanoTime() - start));
    machine.kill();
  }

  @Override
  public void limitFiles(String bytes) {
    throw new UnsupportedOperationException("a full disk is not simulated");
  }

  @Override
  public String output() {
    return "see the file log";
  }
}
