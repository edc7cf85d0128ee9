package io.querator.cli.trial;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Table;
import io.querator.cli.shell.TrialException;
import io.querator.cli.text.NodeKey;
import io.querator.client.http.Exchange;
import io.querator.client.http.HttpSender;
import io.querator.client.http.Request;
import io.querator.client.http.Response;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/// Formats the cluster status that a node reports.
public final class ClusterStatus {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int QUEUES_MAX = 50;
  private static final int FAILOVERS_MAX = 5;

  private final JsonNode page;

  /// @param page what `GET /cluster` answers
  public ClusterStatus(JsonNode page) {
    this.page = page;
  }

  /// Fetches the status from a node.
  ///
  /// @throws TrialException if the node does not respond, or is still starting
  public static ClusterStatus of(URI node) throws InterruptedException {
    Map<String, String> headers =
        NodeKey.of(node).map(key -> Map.of("Authorization", "Bearer " + key)).orElse(Map.of());
    Request request = Request.to(node.resolve("/cluster"), headers, null, Long.MAX_VALUE);
    try (HttpSender sender = new HttpSender(TIMEOUT, null, null)) {
      Response answer = sender.send(request, new Exchange(TIMEOUT));
      String body = new String(answer.body(), UTF_8);
      if (answer.status() != 200) {
        throw new TrialException(node + " answers " + answer.status() + body, null);
      }
      return new ClusterStatus(Json.parse(body));
    } catch (IOException | TimeoutException e) {
      throw new TrialException("no answer from " + node + ": " + e, e);
    }
  }

  /// Whether a node is a member.
  public boolean has(String node) {
    return page.path("nodes").findValuesAsText("name").contains(node);
  }

  /// Whether every partition is served.
  public boolean servesAll() {
    for (JsonNode partition : page.path("partitions")) {
      if (!partition.path("state").asText().equals("serving")) {
        return false;
      }
    }
    return true;
  }

  /// Tables of the nodes, of their load, of the queues, and of the last failovers.
  public String text() {
    return String.join("\n\n", parts()) + "\n";
  }

  private List<String> parts() {
    List<String> parts = new ArrayList<>(List.of(nodes()));
    page.path("nodes")
        .valueStream()
        .filter(node -> node.has("excluded"))
        .forEach(node -> parts.add(exclusion(node)));
    // A healthy single seed has nothing to report.
    if (page.path("seeds").size() > 1 || !page.path("missing_seeds").isEmpty()) {
      parts.add(seeds());
    }
    if (page.path("nodes").findValue("load") != null) {
      parts.add(loads());
    }
    parts.add(queues());
    page.path("missing_partitions")
        .properties()
        .forEach(problem ->
            parts.add("Storage " + problem.getKey() + " " + problem.getValue().asText()));
    if (!page.path("failovers").isEmpty()) {
      parts.add(failovers());
    }
    return parts;
  }

  private String nodes() {
    Table table =
        Table.ofWords("NODE", "STATE", "RAFT", "PARTITIONS", "STORAGE", "LEVEL", "VERSION", "API");
    for (JsonNode node : page.path("nodes")) {
      table.row(
          node.path("name").asText(),
          // Previous release: its nodes do not report whether a member is reachable.
          node.path("reachable").asBoolean(true) ? node.path("state").asText() : "unreachable",
          node.path("raft_role").asText(),
          node.path("partitions").asText(),
          node.path("storage_reachable").asBoolean() ? "reachable" : "away",
          node.path("feature_level").asText(),
          node.path("version").asText(),
          node.path("api").asText());
    }
    return table.text();
  }

  private static String exclusion(JsonNode node) {
    JsonNode excluded = node.path("excluded");
    return "Node %s gets no partitions for another %d s, because it has failed %s."
        .formatted(
            node.path("name").asText(),
            (long) Math.ceil(excluded.path("seconds_left").asDouble()),
            excluded.path("failures").asInt() == 1 ? "recently" : "repeatedly");
  }

  /// Leaves out the nodes that have not reported their load.
  private String loads() {
    Table table = Table.ofWords("LOAD OF", "CPU", "CORES", "BUSIEST QUEUES");
    for (JsonNode node : page.path("nodes")) {
      JsonNode load = node.path("load");
      if (load.isObject()) {
        table.row(
            node.path("name").asText(),
            use(load),
            load.path("processors").decimalValue().stripTrailingZeros().toPlainString(),
            load.path("queues")
                .valueStream()
                .map(queue -> queue.path("queue_name").asText() + " " + use(queue))
                .collect(Collectors.joining(", ")));
      }
    }
    return table.text();
  }

  private static String use(JsonNode load) {
    return Math.round(100 * load.path("use").asDouble()) + "%";
  }

  private String seeds() {
    String missing =
        page.path("missing_seeds")
            .valueStream()
            .map(JsonNode::asText)
            .collect(Collectors.joining(", "));
    int tolerated = page.path("seed_failures_tolerated").asInt();
    String outlook =
        switch (tolerated) {
          case -1 -> "No Raft leader can be reached, so failover is out of order.";
          case 0 -> "The cluster survives no further failure of a seed node.";
          case 1 -> "The cluster survives 1 further failure of a seed node.";
          default -> "The cluster survives %d further failures of seed nodes.".formatted(tolerated);
        };
    return missing.isEmpty() ? outlook : "Missing seed nodes: " + missing + ". " + outlook;
  }

  private String queues() {
    Map<String, Map<String, Integer>> owners = new TreeMap<>();
    Map<String, Integer> waiting = new TreeMap<>();
    for (JsonNode partition : page.path("partitions")) {
      String queue = partition.path("queue_name").asText("(unknown)");
      boolean serving = partition.path("state").asText().equals("serving");
      owners
          .computeIfAbsent(queue, _ -> new TreeMap<>())
          .merge(partition.path("owner").asText("nobody"), 1, Integer::sum);
      waiting.merge(queue, serving ? 0 : 1, Integer::sum);
    }
    if (owners.isEmpty()) {
      return "There are no queues.";
    }
    Table table = Table.ofWords("QUEUE", "PARTITIONS", "NOT SERVED", "OWNERS");
    owners.entrySet().stream()
        .limit(QUEUES_MAX)
        .forEach(entry ->
            table.row(
                entry.getKey(),
                Integer.toString(entry.getValue().values().stream().mapToInt(n -> n).sum()),
                Integer.toString(waiting.getOrDefault(entry.getKey(), 0)),
                entry.getValue().entrySet().stream()
                    .map(owner -> owner.getKey() + " " + owner.getValue())
                    .collect(Collectors.joining(", "))));
    String more =
        owners.size() > QUEUES_MAX ? "\nand " + (owners.size() - QUEUES_MAX) + " queues more" : "";
    return table.text() + more;
  }

  private String failovers() {
    Table table =
        Table.ofWords("FAILOVER OF", "CAUSE", "SECONDS AGO", "PARTITIONS", "NOT SERVED FOR");
    int shown = 0;
    for (JsonNode failover : page.path("failovers")) {
      if (shown++ == FAILOVERS_MAX) {
        break;
      }
      boolean goesOn = failover.path("not_served_yet").asInt() > 0;
      table.row(
          failover.path("node").asText(),
          failover.path("cause").asText(),
          Long.toString(Math.round(failover.path("seconds_ago").asDouble())),
          failover.path("partitions").asText(),
          failover.path("seconds").asText() + " s" + (goesOn ? ", goes on" : ""));
    }
    return table.text();
  }
}
