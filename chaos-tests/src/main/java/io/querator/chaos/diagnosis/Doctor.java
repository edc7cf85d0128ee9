package io.querator.chaos.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.chaos.history.Diagnosis;
import io.querator.cli.process.ChildNode;
import io.querator.cli.shell.Json;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Runs the packaged `querator doctor` in a process of its own, as an operator would.
///
/// @param status the exit status, or -1 if the command did not end in time
/// @param problems the critical findings, or all output if that is not a list of findings
/// @param alerts the warnings and the critical findings
record Doctor(int status, List<Diagnosis.Problem> problems, List<Diagnosis.Alert> alerts) {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  static Doctor run(Path jar, URI node) throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("querator-doctor-");
    Path output = directory.resolve("output");
    Path errors = directory.resolve("errors");
    ProcessBuilder builder =
        new ProcessBuilder(command(jar, node))
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("QUERATOR_"));
    Process process = builder.start();
    try {
      int status = process.waitFor(TIMEOUT) ? process.exitValue() : -1;
      return of(status, Files.readString(output), Files.readString(errors));
    } finally {
      process.destroyForcibly();
      for (Path path : List.of(output, errors, directory)) {
        Files.delete(path);
      }
    }
  }

  private static List<String> command(Path jar, URI node) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ChildNode.cache(jar));
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-jar", jar.toString()));
    command.addAll(List.of("doctor", "--url", node.toString(), "-o", "json"));
    return command;
  }

  private static Doctor of(int status, String output, String errors) {
    Optional<JsonNode> findings = Json.document(output).filter(JsonNode::isArray);
    if (findings.isEmpty()) {
      return new Doctor(
          status, List.of(new Diagnosis.Problem(output + errors, "", List.of())), List.of());
    }
    List<Diagnosis.Problem> problems = new ArrayList<>();
    List<Diagnosis.Alert> alerts = new ArrayList<>();
    for (JsonNode finding : findings.get()) {
      String severity = finding.path("status").asText();
      if (severity.equals("critical")) {
        problems.add(problem(finding));
      }
      if (severity.equals("critical") || severity.equals("warning")) {
        alerts.add(alert(finding));
      }
    }
    return new Doctor(status, problems, alerts);
  }

  private static Diagnosis.Alert alert(JsonNode finding) {
    return new Diagnosis.Alert(
        finding.path("check").asText(),
        finding.path("kind").asText(),
        finding.path("finding").asText());
  }

  private static Diagnosis.Problem problem(JsonNode finding) {
    List<Diagnosis.Partition> partitions = new ArrayList<>();
    for (JsonNode one : finding.path("partitions")) {
      partitions.add(
          new Diagnosis.Partition(one.path("queue_name").asText(), one.path("partition").asInt()));
    }
    return new Diagnosis.Problem(
        finding.path("finding").asText(), finding.path("cause").asText(), partitions);
  }
}
