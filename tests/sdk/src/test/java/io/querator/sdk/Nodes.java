package io.querator.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.cluster.Cluster;
import io.querator.chaos.cluster.Jars;
import io.querator.chaos.cluster.Storage;
import io.querator.chaos.network.Host;
import io.querator.chaos.process.LocalProcesses;
import io.querator.cli.process.ChildNode;
import io.querator.client.QueratorClient;
import io.querator.logs.ServerLogs;
import io.querator.storage.embedded.TestPrograms;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.support.TypeBasedParameterResolver;

/// The cluster that all tests share: three nodes on two PostgreSQL servers, and their collector.
final class Nodes implements AutoCloseable {
  static final Path JAR = Path.of("../../node/target/querator.jar").toAbsolutePath().normalize();
  static final List<String> NAMES = List.of("n1", "n2", "n3");

  /// A JVM ignores `TMPDIR`, so each one that a test starts needs this option.
  private static final String TEMPORARY =
      "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir");

  static final List<String> JVM =
      List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", TEMPORARY);

  private final Collector collector = new Collector();
  private final Cluster cluster;
  private final QueratorClient client;

  /// Hands them to tests: started for the first, ended after the last.
  static final class Shared extends TypeBasedParameterResolver<Nodes> {
    @Override
    public Nodes resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return context
          .getRoot()
          .getStore(ExtensionContext.Namespace.GLOBAL)
          .computeIfAbsent(Nodes.class);
    }
  }

  Nodes() throws IOException, InterruptedException {
    this(JAR, "nodes");
  }

  /// @param first what each node runs until it first stops
  /// @param logFolder the name of the folder for the nodes' output
  Nodes(Path first, String logFolder) throws IOException, InterruptedException {
    TestPrograms.provide();
    Path directory = Files.createTempDirectory("querator-sdk-");
    for (String name : NAMES) {
      // with the usual lease, a busy machine would cause failovers that no scenario has asked for
      Files.writeString(
          Files.createDirectory(directory.resolve(name)).resolve("querator.yaml"),
          "{traces: {endpoint: '%s'}, cluster: {lease: 3s}}".formatted(collector.uri()));
    }
    cluster =
        new Cluster(
            new Jars(first, JAR),
            new LocalProcesses(directory),
            logs().resolve(logFolder),
            Storage.Own.POSTGRES,
            Storage.Own.POSTGRES,
            NAMES.size(),
            Set.of(),
            () -> Host.SHARED);
    client = QueratorClient.to(uris().toArray(URI[]::new));
  }

  /// Where the output of all processes is kept.
  static Path logs() throws IOException {
    return Files.createDirectories(Path.of("target", "logs").toAbsolutePath());
  }

  /// The command for a JVM that lives for seconds.
  static List<String> java() {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    return Stream.concat(Stream.of(java, "--sun-misc-unsafe-memory-access=allow"), JVM.stream())
        .toList();
  }

  /// Adds the variables for a script that runs `java` or `mvn` itself.
  static Map<String, String> withJava(Map<String, String> variables) {
    Map<String, String> environment = new HashMap<>(variables);
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put(
        "JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC \"" + TEMPORARY + "\"");
    return environment;
  }

  /// Writes a program that starts a node, as an installed `querator` does.
  static String command(Path directory) throws IOException {
    return program(directory.resolve("querator"), "");
  }

  /// Like [#command], for a `LocalNode`, which would delete its log before a failure can show it.
  static String server(Path directory) throws IOException {
    Path log = ServerLogs.file("node", Files.createTempFile(logs(), "node-", ".log"));
    return program(directory.resolve("querator-server"), " >>" + quoted(log.toString()) + " 2>&1");
  }

  private static String quoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }

  private static String program(Path file, String redirection) throws IOException {
    String server =
        Stream.of(java(), ChildNode.cache(JAR), List.of("-jar", JAR.toString()))
            .flatMap(List::stream)
            .map(Nodes::quoted)
            .collect(Collectors.joining(" ", "#!/bin/sh\nexec ", " \"$@\"" + redirection + "\n"));
    Path command = Files.writeString(file, server);
    assertThat(command.toFile().setExecutable(true)).isTrue();
    return command.toString();
  }

  QueratorClient client() {
    return client;
  }

  Cluster cluster() {
    return cluster;
  }

  Collector collector() {
    return collector;
  }

  /// Stays the same when the node starts again.
  URI uri(String name) {
    return URI.create("http://" + cluster.clientLink(name).entry());
  }

  private List<URI> uris() {
    return NAMES.stream().map(this::uri).toList();
  }

  TestQueue queue(Duration lease, int partitions) {
    return new TestQueue(client, uris(), lease, partitions);
  }

  @Override
  public void close() throws IOException {
    try (collector;
        cluster) {
      client.close();
    }
  }
}
