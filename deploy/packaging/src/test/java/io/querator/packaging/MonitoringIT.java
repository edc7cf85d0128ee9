package io.querator.packaging;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.storage.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Holds the alerts, the Grafana board, the KEDA examples and the chart's test against a node.
final class MonitoringIT {
  private static final String ROUND_TRIP = " sh \"$ROOT/deploy/helm/files/round-trip.sh\"";
  private static final String RULES = "deploy/helm/files/prometheus-rules.yaml";
  private static final String BOARD = "deploy/helm/files/grafana-dashboard.json";
  private static final Pattern SELECTOR = Pattern.compile("(\\w+)\\{([^}]*)}");
  private static final Pattern LABEL = Pattern.compile("(\\w+)([=!]~?)\"([^\"]*)\"");
  private static final Pattern GROUPING = Pattern.compile("(?:by|without) \\(([^)]*)\\)");
  private static final Set<String> SCRAPE_LABELS = Set.of("job", "namespace", "instance");

  @TempDir private static Path directory;
  @AutoClose private static Shell shell;
  private static String samples;

  @BeforeAll
  static void startNode() throws IOException {
    shell = new Shell(directory);
    shell.assumeInstalled("curl", "openssl");
    shell.registerLog("node", "node.log");
    shell.run(
        "export QUERATOR_API_KEY=" + Release.ADMIN_KEY,
        // An outbox has metrics even while its database is down.
        "export QUERATOR_OUTBOXES_0_URL=postgres://shop@127.0.0.1:" + TestPorts.reserve() + "/shop",
        "set -- " + TestPorts.reserve(),
        ". \"$ROOT/deploy/packaging/src/test/resources/node.sh\"");
    shell.repeat("ask /health/ready");
    shell.run(
        """
        ask /v1/queues.create -d '{"queue_name": "emails", "lease_timeout": "1m", "expire_timeout": "1h", "requested_partitions": 1}'\
        """,
        """
        ask /v1/queue.produce -d '{"queue_name": "emails", "request_timeout": "1m", "items": [{"utf8": "a"}]}'\
        """);
    shell.run(
        """
        ask /v1/queues.create -d '{"queue_name": "hooks", "lease_timeout": "1m", "expire_timeout": "1h", "requested_partitions": 1}'\
        """,
        """
        ask /v1/push.put -d '{"queue_name": "hooks", "prefixes": ["https://"]}'\
        """);
    shell.repeat("ask /metrics | grep '^outbox_stalled_seconds'");
    shell.refused("(QUERATOR_API_KEY=wrong; ask /v1/queues.list -d {})");
    samples = "up 1\n" + shell.run("ask /metrics");
  }

  @Test
  void aFreshNodeReportsZeroFailoversOfEachCause() {
    assertThat(samples.lines().filter(line -> line.startsWith("cluster_failover_seconds_count")))
        .containsExactlyInAnyOrderElementsOf(
            Stream.of("left", "silent", "refused", "restarted")
                .map("cluster_failover_seconds_count{cause=\"%s\"} 0"::formatted)
                .toList());
  }

  static Stream<String> queries() throws IOException {
    return Stream.of(
            Yaml.read(RULES).texts("expr"),
            Yaml.read(BOARD).texts("expr"),
            Yaml.read("deploy/keda/prometheus.yaml").texts("query"))
        .flatMap(List::stream);
  }

  @ParameterizedTest
  @MethodSource("queries")
  void asksForMetricsAndLabelsThatExist(String query) {
    assertThat(SELECTOR.matcher(query).results())
        .isNotEmpty()
        .allSatisfy(selector -> {
          // The right side of "ignoring (label)" need not have that label.
          String before = query.substring(0, selector.start()).strip();
          List<String> labels =
              labels(query, selector.group(2)).stream()
                  .filter(label -> !before.endsWith("ignoring (" + label.replace("=", ")")))
                  .toList();
          assertThat(
                  samples
                      .lines()
                      .filter(line -> line.split("[{ ]", 2)[0].equals(selector.group(1))))
              .as("%s with %s", selector.group(1), labels)
              .anyMatch(line -> labels.stream().allMatch(line::contains));
        });
  }

  /// What a sample must have: `label="value"`, or `label=` for any value.
  private static List<String> labels(String query, String matchers) {
    Stream<String> matched =
        LABEL
            .matcher(matchers)
            .results()
            .map(label -> label.group(2).equals("=") ? label.group() : label.group(1) + "=");
    Stream<String> grouped =
        GROUPING
            .matcher(query)
            .results()
            .flatMap(group -> Stream.of(group.group(1).split(", ")))
            .map(name -> name + "=");
    return Stream.concat(matched, grouped)
        .filter(label -> !SCRAPE_LABELS.contains(label.split("=", 2)[0]))
        .toList();
  }

  @Test
  void prometheusUnderstandsEveryQuery() throws IOException {
    shell.assumeInstalled("promtool");
    Files.writeString(
        directory.resolve("queries.yaml"),
        queries()
            .map(query ->
                "{record: query, expr: '"
                    + query.replace("$__rate_interval", "1m")
                    + "', labels: {id: '"
                    + query.hashCode()
                    + "'}}")
            .collect(joining(", ", "groups: [{name: all, rules: [", "]}]")));

    shell.run("promtool check rules queries.yaml \"$ROOT/" + RULES + "\"");
  }

  @Test
  void alertsFireWhenTheyShould() {
    shell.assumeInstalled("promtool");

    shell.run("promtool test rules \"$ROOT/deploy/packaging/src/test/resources/alerts.yaml\"");
  }

  @Test
  void kedaFindsItsNumbers() throws IOException {
    JsonNode triggers =
        Yaml.read("deploy/keda/backlog.yaml").kind("ScaledObject").at("/spec/triggers");

    assertThat(triggers.findValues("metadata"))
        .flatMap(trigger ->
            Yaml.parse(shell.run("ask " + URI.create(trigger.path("url").asText()).getPath()))
                .texts(trigger.path("valueLocation").asText()))
        .containsExactly("1", "0");
  }

  @Test
  void theTestOfTheChartLeavesNoQueue() {
    assertThat(shell.run("CERTIFICATE=$(cat node.pem)" + ROUND_TRIP))
        .startsWith("produced, leased and completed");
    assertThat(shell.run("ask /v1/queues.list -d {}")).doesNotContain("round-trip");
  }

  @Test
  void theTestOfTheChartFailsWithoutTheKeyOrTheCertificate() {
    assertThat(shell.refused("QUERATOR_API_KEY= CERTIFICATE=$(cat node.pem)" + ROUND_TRIP))
        .contains("queues.create failed");
    assertThat(shell.refused("CERTIFICATE=$(cat other.pem)" + ROUND_TRIP))
        .contains("pinned public key");
  }
}
