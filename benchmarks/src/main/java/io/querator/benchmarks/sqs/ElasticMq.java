package io.querator.benchmarks.sqs;

import io.querator.benchmarks.sides.Child;
import io.querator.benchmarks.sides.Programs;
import io.querator.benchmarks.sides.UnavailableException;
import io.querator.cli.process.ChildNode;
import io.querator.cli.process.CleanUp;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/// An ElasticMQ server on loopback. Its jars are fetched only when the benchmark runs, so no module
/// depends on them.
record ElasticMq(URI uri, Child process) {
  static final String VERSION = "1.7.1";

  private static final String POM =
      """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>io.querator</groupId>
        <artifactId>elasticmq-for-benchmarks</artifactId>
        <version>1</version>
        <dependencies>
          <dependency>
            <groupId>org.elasticmq</groupId>
            <artifactId>elasticmq-server_2.13</artifactId>
            <version>%s</version>
          </dependency>
        </dependencies>
      </project>
      """;

  private static final String SETTINGS =
      """
      include classpath("application.conf")
      node-address { host = "127.0.0.1", port = %1$d }
      rest-sqs { bind-hostname = "127.0.0.1", bind-port = %1$d }
      rest-stats.enabled = false
      messages-storage { enabled = %2$b, uri = "jdbc:h2:./messages" }
      """;

  /// Has Maven fetch ElasticMQ, and returns its class path.
  static String fetch(Path directory) throws IOException, InterruptedException {
    Path pom = Files.writeString(directory.resolve("pom.xml"), POM.formatted(VERSION));
    Path classPath = directory.resolve("elasticmq.classpath");
    Programs.output(
        "mvn",
        "-q",
        "-B",
        "-f",
        pom.toString(),
        "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath",
        "-Dmdep.outputFile=" + classPath);
    return Files.readString(classPath).strip();
  }

  /// Starts a server on the same Java, and with the same heap, as the node.
  ///
  /// @param persistent whether it stores its messages in an embedded H2 database
  static ElasticMq start(String classPath, boolean persistent, Path directory, CleanUp cleanUp)
      throws IOException, InterruptedException, UnavailableException {
    Path home = Files.createDirectories(directory.resolve("elasticmq-" + persistent));
    int port = ChildNode.freePort();
    Path settings =
        Files.writeString(home.resolve("settings.conf"), SETTINGS.formatted(port, persistent));
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:MaxRAMPercentage=25",
            "-Dconfig.file=" + settings,
            "-cp",
            classPath,
            "org.elasticmq.server.Main");
    Child process = Child.start(builder.directory(home.toFile()), home.resolve("output"), cleanUp);
    process.awaitPort(port);
    return new ElasticMq(URI.create("http://127.0.0.1:" + port), process);
  }
}
