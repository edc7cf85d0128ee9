package io.querator.benchmarks.scale;

import io.querator.benchmarks.sides.Child;
import io.querator.benchmarks.sides.UnavailableException;
import io.querator.cli.process.ChildNode;
import io.querator.cli.process.CleanUp;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// An HAProxy process that balances each request on its own, and knows nothing about partitions.
///
/// @param uri where clients reach it
record Haproxy(Child process, URI uri) implements AutoCloseable {
  /// Far more than the load needs. HAProxy reserves two file descriptors per client, and stops
  /// reusing its connections to the nodes when a fifth of them are open (`tune.pool-low-fd-ratio`).
  /// With a fixed `maxconn`, only large clusters would pay for a new connection with each request.
  private static final int CONNECTIONS_PER_NODE = 250;

  private static final String CONFIGURATION =
      """
      global
        nbthread 1
        maxconn %d
      defaults
        mode http
        timeout connect 10s
        timeout client 5m
        timeout server 5m
      listen querator
        bind 127.0.0.1:%d
        balance %s
        http-reuse always
      """;

  /// Finds the program.
  ///
  /// @param path the directories to search, in the format of the variable `PATH`
  /// @throws IOException if it is not installed
  static Path find(String path) throws IOException {
    return Stream.of(path.split(File.pathSeparator, -1))
        .map(folder -> Path.of(folder, "haproxy"))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() ->
            new IOException(
                "bench scale needs HAProxy, and there is no haproxy on the PATH. Install it with"
                    + " 'apt install haproxy' (Debian, Ubuntu) or 'dnf install haproxy' (Fedora)"));
  }

  /// Starts a balancer in front of `nodes`, and waits until it listens.
  static Haproxy start(
      Path program, String balance, List<URI> nodes, Path directory, CleanUp cleanUp)
      throws IOException, InterruptedException {
    int port = ChildNode.freePort();
    StringBuilder text =
        new StringBuilder(
            CONFIGURATION.formatted(CONNECTIONS_PER_NODE * nodes.size(), port, balance));
    nodes.forEach(
        node -> text.append("  server n%d %s\n".formatted(node.getPort(), node.getAuthority())));
    Path file = Files.writeString(directory.resolve("haproxy.cfg"), text);
    Child process =
        Child.start(
            new ProcessBuilder(program.toString(), "-db", "-f", file.toString()),
            directory.resolve("haproxy.log"),
            cleanUp);
    try {
      process.awaitPort(port);
    } catch (UnavailableException e) {
      throw new IOException("HAProxy failed: " + e.getMessage(), e);
    }
    return new Haproxy(process, URI.create("http://127.0.0.1:" + port));
  }

  @Override
  public void close() {
    process.close();
  }
}
