package io.querator.node.contract.cluster;

import static org.awaitility.Awaitility.await;

import io.querator.logs.ServerLogs;
import io.querator.storage.InstalledPrograms;
import io.querator.storage.TestDirectories;
import io.querator.storage.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// A real load balancer in front of three nodes, set up as this project's documents say.
public final class Balancer implements AutoCloseable {
  private static final Path REPOSITORY = Path.of("../..");
  private static final List<String> NODES = List.of("node-a:2319", "node-b:2319", "node-c:2319");

  private final Process process;
  private final int port;
  private final int statisticsPort;

  /// @param folder of its own, which gets what it prints: the output of tests tells Maven
  /// @param statisticsPort zero for nginx, which has none
  private Balancer(Path folder, int port, int statisticsPort, List<String> command)
      throws IOException {
    this.port = port;
    this.statisticsPort = statisticsPort;
    Path output = ServerLogs.file("load balancer", folder.resolve("output"));
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    await().until(() -> listens(output));
  }

  private boolean listens(Path output) throws IOException {
    if (!process.isAlive()) {
      throw new AssertionError("the balancer has ended: " + Files.readString(output));
    }
    try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /// By `deploy/haproxy/haproxy.cfg`.
  ///
  /// @param nodes ports of three nodes
  /// @return nothing where it is not installed
  static Optional<Balancer> haproxy(List<Integer> nodes) throws IOException {
    return haproxy(nodes, UnaryOperator.identity());
  }

  /// @param change what is different from `deploy/haproxy/haproxy.cfg`
  static Optional<Balancer> haproxy(List<Integer> nodes, UnaryOperator<String> change)
      throws IOException {
    Optional<String> program = program("haproxy");
    if (program.isEmpty()) {
      return Optional.empty();
    }
    int port = TestPorts.reserve();
    int statisticsPort = TestPorts.reserve();
    String text =
        change
            .apply(Files.readString(REPOSITORY.resolve("deploy/haproxy/haproxy.cfg")))
            .replace("bind :2319", "bind 127.0.0.1:" + port)
            .replace("bind :8404", "bind 127.0.0.1:" + statisticsPort)
            .replaceAll("(?s)resolvers docker\\n.*?\\n\\n", "")
            .replace(" resolvers docker init-addr none", "")
            .replaceAll("server-template .*", "");
    Path folder = TestDirectories.create("haproxy");
    Path file = folder.resolve("haproxy.cfg");
    Files.writeString(file, withNodes(text, nodes));
    return Optional.of(
        new Balancer(
            folder, port, statisticsPort, List.of(program.get(), "-db", "-f", file.toString())));
  }

  /// By the example in `docs/operations/cluster.md`.
  ///
  /// @param nodes ports of three nodes
  /// @return nothing where it is not installed
  static Optional<Balancer> nginx(List<Integer> nodes) throws IOException {
    return nginx(nodes, UnaryOperator.identity());
  }

  /// @param change what is different from the example
  public static Optional<Balancer> nginx(List<Integer> nodes, UnaryOperator<String> change)
      throws IOException {
    Optional<String> program = program("nginx");
    if (program.isEmpty()) {
      return Optional.empty();
    }
    int port = TestPorts.reserve();
    String manual = Files.readString(REPOSITORY.resolve("docs/operations/cluster.md"));
    int start = manual.indexOf("```nginx\n") + "```nginx\n".length();
    String example =
        change
            .apply(manual.substring(start, manual.indexOf("```", start)))
            .replace("listen 2319", "listen 127.0.0.1:" + port);
    Path folder = TestDirectories.create("nginx");
    Files.writeString(
        folder.resolve("nginx.conf"),
        """
        daemon off;
        master_process off;
        pid nginx.pid;
        error_log stderr crit;
        events {}
        http {
          access_log off;
          client_body_temp_path body;
          proxy_temp_path proxy;
          fastcgi_temp_path fastcgi;
          uwsgi_temp_path uwsgi;
          scgi_temp_path scgi;
        %s}
        """
            .formatted(withNodes(example, nodes)));
    return Optional.of(
        new Balancer(
            folder,
            port,
            0,
            List.of(program.get(), "-e", "stderr", "-p", folder.toString(), "-c", "nginx.conf")));
  }

  private static String withNodes(String text, List<Integer> ports) {
    String changed = text;
    for (int i = 0; i < NODES.size(); i++) {
      changed = changed.replace(NODES.get(i), "127.0.0.1:" + ports.get(i));
    }
    return changed;
  }

  static boolean isAnyInstalled() {
    return program("haproxy").isPresent() || program("nginx").isPresent();
  }

  private static Optional<String> program(String name) {
    return InstalledPrograms.find(name).map(Path::toString);
  }

  public URI uri() {
    return URI.create("http://127.0.0.1:" + port);
  }

  /// Where HAProxy tells of its servers.
  URI statistics() {
    return URI.create("http://127.0.0.1:" + statisticsPort);
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
