package io.querator.client.work;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A real node for tests, in a process of its own. It keeps its items in memory.
///
/// ```java
/// try (LocalNode node = LocalNode.start();
///     QueratorClient client = QueratorClient.to(node.uri())) {
///   client.putQueue("mail");
/// }
/// ```
public final class LocalNode implements AutoCloseable {
  private static final Duration START = Duration.ofMinutes(2);
  private static final Duration BETWEEN_PROBES = Duration.ofMillis(50);
  private static final int PROBE_MILLIS = 5000;
  private static final int STOP_SECONDS = 10;

  private final URI uri;
  private final Path log;
  private final Path folder;
  private final Process process;

  private LocalNode(String command) throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      uri = URI.create("http://127.0.0.1:" + free.getLocalPort());
    }
    folder = Files.createTempDirectory("querator-");
    log = folder.resolve("log");
    String program = command.contains("/") ? Path.of(command).toAbsolutePath().toString() : command;
    ProcessBuilder builder =
        new ProcessBuilder(program, "--storage", "memory", "--listen", uri.getAuthority())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    // Settings of the developer's own node must not apply.
    builder.environment().keySet().removeIf(name -> name.startsWith("QUERATOR_"));
    try {
      process = builder.start();
    } catch (IOException e) {
      delete(folder);
      throw new IOException(
          "cannot run '" + command + "'; set QUERATOR_COMMAND to the server's program", e);
    }
  }

  /// Runs the program that `QUERATOR_COMMAND` names, else `querator` on the PATH.
  public static LocalNode start() throws IOException, InterruptedException {
    String command = System.getenv().getOrDefault("QUERATOR_COMMAND", "");
    return start(command.isEmpty() ? "querator" : command);
  }

  /// Returns when the node is ready.
  ///
  /// @param command the server's program
  /// @throws IOException with the node's log, if it does not get ready
  public static LocalNode start(String command) throws IOException, InterruptedException {
    LocalNode node = new LocalNode(command);
    try {
      node.awaitReady();
      return node;
    } catch (IOException | InterruptedException e) {
      node.close();
      throw e;
    }
  }

  private void awaitReady() throws IOException, InterruptedException {
    long begunNanos = System.nanoTime();
    while (!isReady()) {
      if (process.waitFor(BETWEEN_PROBES.toMillis(), TimeUnit.MILLISECONDS)
          || System.nanoTime() - begunNanos > START.toNanos()) {
        throw new IOException("the node did not start:\n" + Files.readString(log));
      }
    }
  }

  private boolean isReady() throws IOException {
    HttpURLConnection probe =
        (HttpURLConnection) uri.resolve("/health/ready").toURL().openConnection(Proxy.NO_PROXY);
    probe.setConnectTimeout(PROBE_MILLIS);
    probe.setReadTimeout(PROBE_MILLIS);
    try {
      return probe.getResponseCode() == HttpURLConnection.HTTP_OK;
    } catch (IOException e) {
      // The node is not listening yet.
      return false;
    } finally {
      probe.disconnect();
    }
  }

  public URI uri() {
    return uri;
  }

  /// Stops the node, which discards its queues and items.
  @Override
  public void close() throws IOException {
    process.destroy();
    process.onExit().completeOnTimeout(process, STOP_SECONDS, TimeUnit.SECONDS).join();
    process.destroyForcibly().onExit().join();
    if (Files.exists(folder)) {
      delete(folder);
    }
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> paths = Files.walk(folder)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
