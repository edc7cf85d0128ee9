package io.querator.cli.watch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.cli.shell.TerminalText;
import io.querator.cli.shell.Words;
import io.querator.client.message.NodeFinding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The nodes' findings that have the same cause, so that an outage of many partitions takes one
/// line.
record FindingGroup(List<NodeFinding> alike) {
  private static final int NAMED_MAX = 10;

  static List<FindingGroup> of(List<NodeFinding> findings) {
    return findings.stream()
        .collect(
            Collectors.groupingBy(
                one -> List.of(one.getKind(), one.getStorage(), one.getCause()),
                LinkedHashMap::new,
                Collectors.toList()))
        .values()
        .stream()
        .map(FindingGroup::new)
        .toList();
  }

  /// @param page the response to `GET /cluster`
  static List<FindingGroup> ofCluster(JsonNode page) {
    List<NodeFinding> findings = new ArrayList<>();
    page.path("findings").forEach(one -> findings.add(parse(one)));
    return of(findings);
  }

  private static NodeFinding parse(JsonNode json) {
    return NodeFinding.newBuilder()
        .setKind(json.path("kind").asText())
        .setCritical(json.path("critical").asBoolean())
        .setNode(json.path("node").asText())
        .setStorage(json.path("storage").asText())
        .setQueueName(json.path("queue_name").asText())
        .setPartition(json.path("partition").asInt())
        .setCause(json.path("cause").asText())
        .setRemedy(json.path("remedy").asText())
        .setSeconds(json.path("seconds").asDouble())
        .build();
  }

  NodeFinding first() {
    return alike.getFirst();
  }

  Severity severity() {
    return alike.stream().anyMatch(NodeFinding::getCritical) ? Severity.CRITICAL : Severity.WARNING;
  }

  /// Returns a line such as `Partition failing: orders/0 (storage default, seen by node-a for
  /// 40s)`.
  String title() {
    String kind = first().getKind().replace('_', ' ');
    double seconds = alike.stream().mapToDouble(NodeFinding::getSeconds).max().orElse(0);
    return Character.toUpperCase(kind.charAt(0))
        + kind.substring(1)
        + places()
        + (first().getStorage().isEmpty() ? " (" : " (storage " + first().getStorage() + ", ")
        + "seen by "
        + String.join(", ", nodes())
        + (seconds < 1 ? ")" : " for " + Words.span(seconds) + ")");
  }

  String paragraph() {
    return Stream.of(
            severity().text() + ": " + title(),
            "  Cause:  " + first().getCause(),
            "  Remedy: " + first().getRemedy())
        .map(TerminalText::safe)
        .collect(Collectors.joining("\n", "", "\n"));
  }

  private String places() {
    List<String> names =
        alike.stream()
            .filter(one -> !one.getQueueName().isEmpty())
            .map(one ->
                one.getQueueName() + (one.getPartition() < 0 ? "" : "/" + one.getPartition()))
            .distinct()
            .toList();
    String more = names.size() > NAMED_MAX ? " and " + (names.size() - NAMED_MAX) + " more" : "";
    return names.isEmpty()
        ? ""
        : names.stream().limit(NAMED_MAX).collect(Collectors.joining(", ", ": ", more));
  }

  private List<String> nodes() {
    return alike.stream().map(NodeFinding::getNode).distinct().sorted().toList();
  }

  /// Adds the fields for programs. Unlike the title, they list every partition.
  void write(ObjectNode json) {
    json.put("kind", first().getKind())
        .put("cause", first().getCause())
        .put("remedy", first().getRemedy());
    if (!first().getStorage().isEmpty()) {
      json.put("storage", first().getStorage());
    }
    nodes().forEach(json.putArray("nodes")::add);
    ArrayNode partitions = json.putArray("partitions");
    for (NodeFinding one : alike) {
      if (one.getPartition() >= 0) {
        partitions
            .addObject()
            .put("queue_name", one.getQueueName())
            .put("partition", one.getPartition());
      }
    }
  }
}
