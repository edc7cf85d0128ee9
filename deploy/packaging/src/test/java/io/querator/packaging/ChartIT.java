package io.querator.packaging;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.node.config.CommandLine;
import io.querator.node.config.HostPort;
import io.querator.node.config.InvalidSettingsException;
import io.querator.node.config.NodeSettings;
import io.querator.node.config.SettingsReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What `helm` makes of the chart, and what a node makes of that.
final class ChartIT {
  private static final String MONITORING =
      "--set metrics.serviceMonitor.enabled=true,metrics.prometheusRule.enabled=true,access.metricsKeyKey=metrics-key";

  private final Path directory;
  @AutoClose private final Shell shell;

  ChartIT(@TempDir Path directory) throws IOException {
    this.directory = directory;
    shell = new Shell(directory);
  }

  @BeforeEach
  void needsHelm() {
    shell.assumeInstalled("helm");
  }

  @Test
  void passesTheLinter() {
    String lint = "helm lint --strict" + Release.CHART;

    shell.run(lint, lint + Release.EVERYTHING + MONITORING);
  }

  @Test
  void rendersWhatIsStored() throws IOException {
    assertThat(Yaml.parse(shell.run("\"$ROOT\"/deploy/packaging/render-chart")).documents())
        .as("deploy/packaging/TESTS.md says how to store a change")
        .containsExactlyInAnyOrderElementsOf(
            Yaml.read("deploy/packaging/src/test/resources/rendered.yaml").documents());
  }

  @Test
  void hasTheVersionOfTheNode() throws IOException {
    Yaml chart = Yaml.read("deploy/helm/Chart.yaml");

    assertThat(chart.texts("version")).containsExactly(Built.version());
    assertThat(chart.texts("appVersion")).containsExactly(Built.version());
  }

  @ParameterizedTest
  @CsvSource({
    "replicas=5, replicas",
    "cluster.seeds=2, seeds",
    "cluster.separate=racks, machines",
    "replicaCount=2, must be cluster.seeds (3) or more",
    "image.repository=, set image.repository",
    "config.cluster.secret=0123456789abcdef, secret in secret",
    "config.access\\.admin_key=qtr-admin-1, secret in access.admin_key",
    "config.storages[0].password=123, secret in password",
    "config.outboxes[0].url=postgres://u:p@db/app, secret in url",
    "config.outboxes[0].url=postgres://db/app?password=p, secret in url",
    "config.push.proxy=http://u:p@proxy:3128, secret in proxy",
    "metrics.serviceMonitor.enabled=true, access.metricsKeyKey",
    "ingress.enabled=true, needs ingress.hosts",
    "httpRoute.enabled=true, needs httpRoute.parentRefs",
    "'httpRoute.enabled=true,httpRoute.parentRefs[0].name=a,tls.existingSecret=a', backendTLS",
    "'autoscaling.enabled=true,autoscaling.minReplicas=2', must be cluster.seeds (3) or more",
    "'autoscaling.enabled=true,autoscaling.maxReplicas=2', autoscaling.minReplicas (3) or more"
  })
  void refusesWrongValues(String value, String message) {
    assertThat(shell.refused(Release.TEMPLATE + "--set '" + value + "'")).contains(message);
  }

  @ParameterizedTest
  @CsvSource({
    "podDisruptionBudget.maxUnavailable=2, allows 2 evictions",
    "podDisruptionBudget.maxUnavailable=34%, allows 2 evictions",
    "'podDisruptionBudget.maxUnavailable=33%,autoscaling.enabled=true', allows 3 evictions",
    "'startupProbe=null,readinessProbe.httpGet.path=/health/live', must check /health/ready",
    "extraEnv[0].name=QUERATOR_CLUSTER_SEEDS, use cluster.seeds"
  })
  void warnsOfRiskyValues(String value, String message) {
    assertThat(shell.run(Release.TEMPLATE + "--set '" + value + "'").lines())
        .anyMatch(line -> line.startsWith("# WARNING: ") && line.contains(message));
  }

  @Test
  void takesVariablesInPlaceOfSecrets() {
    String config =
        """
        --set-json 'config.outboxes=[{"url": "postgres://u:${A}@db:5432/app", "password": "${B}"},
          {"url": "postgres://u@db:5432/app", "password-file": "/run/password"}]'\
        """;

    assertThat(Release.render(shell, config).settingsFile()).contains("${A}", "${B}");
  }

  @Test
  void leavesTheReplicasToTheAutoscalerOnRequest() {
    String omit = "--set autoscaling.omitReplicas=true,autoscaling.enabled=";

    assertThat(Release.render(shell, omit + true).manifests().texts("replicas")).isEmpty();
    assertThat(Release.render(shell, omit + false).manifests().texts("replicas"))
        .containsExactly("3");
  }

  @Test
  void theClusterAutoscalerMayEvictPodsOnlyWithinABudget() {
    String annotation = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes";
    Yaml manifests = Release.render(shell, "").manifests();
    Yaml withoutBudget =
        Release.render(shell, "--set podDisruptionBudget.enabled=false").manifests();

    assertThat(manifests.kind("StatefulSet").at("/spec/template/spec/volumes"))
        .filteredOn(volume -> volume.has("emptyDir"))
        .map(volume -> volume.path("name").asText())
        .containsExactlyInAnyOrder(manifests.texts(annotation).getFirst().split(",", -1));
    assertThat(withoutBudget.texts(annotation)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"QUERATOR_API_KEY, admin-key", "QUERATOR_CLUSTER_MACHINE, spec.nodeName"})
  void setsAVariableUnlessExtraEnvDoes(String name, String source) {
    String extra = "--set extraEnv[0].value=own,extraEnv[0].name=" + name;

    assertThat(Release.render(shell, "").node().path("env"))
        .filteredOn(variable -> variable.path("name").asText().equals(name))
        .singleElement()
        .asString()
        .contains(source);
    assertThat(Release.render(shell, extra).node().path("env"))
        .filteredOn(variable -> variable.path("name").asText().equals(name))
        .map(variable -> variable.path("value").asText())
        .containsExactly("own");
  }

  @Test
  void anIngressUsesHttpsIfTheNodesDo() {
    String annotation = "nginx.ingress.kubernetes.io/backend-protocol";

    assertThat(Release.render(shell, Release.EVERYTHING).manifests().texts(annotation))
        .containsExactly("HTTPS");
    assertThat(
            Release.render(shell, Release.EVERYTHING + "--set tls.existingSecret=")
                .manifests()
                .texts(annotation))
        .isEmpty();
  }

  @Test
  void keepsTheSeedsUnderAnAutoscalerWithoutAskingTheCluster() {
    Yaml manifests = Release.render(shell, "--set autoscaling.enabled=true").manifests();

    assertThat(manifests.texts("replicas")).containsExactly("3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.2", "::1"})
  void givesNodesSettingsThatTheyTake(String podIp) throws IOException {
    Release release = Release.render(shell, Release.EVERYTHING);

    SettingsReader.Read read = read(release, podIp, "postgres://first/querator");

    NodeSettings settings = read.settings();
    assertThat(read.unknownVariables()).isEmpty();
    assertThat(settings.queue().leasesMax()).isEqualTo(2_000_000);
    assertThat(settings.storages()).hasSize(2);
    assertThat(settings.cluster().address()).isEqualTo(new HostPort(podIp, 2330));
    assertThat(requireNonNull(settings.cluster().seeds()).addresses())
        .hasSize(5)
        .containsKey(settings.name())
        .allSatisfy(
            (_, address) -> assertThat(release.manifests().texts("name")).contains(address.host()));
    assertThat(settings.cluster().drainDelay().plus(settings.shutdownTimeout()).toSeconds())
        .isLessThan(
            Long.parseLong(release.manifests().texts("terminationGracePeriodSeconds").getFirst()));
  }

  @Test
  void anEmptyUrlDoesNotMeanTheEmbeddedDatabase() {
    Release release = Release.render(shell, Release.EVERYTHING);

    assertThatThrownBy(() -> read(release, "127.0.0.2", ""))
        .isInstanceOf(InvalidSettingsException.class)
        .hasMessageContaining("storages.0.url");
  }

  @Test
  void alertsWatchTheirOwnRelease() {
    Yaml manifests =
        Release.render(
                shell,
                MONITORING + " -n shop --set 'metrics.prometheusRule.disabled={QueratorItemsWait}'")
            .manifests();

    assertThat(manifests.texts("alert"))
        .contains("QueratorNoNode")
        .doesNotContain("QueratorItemsWait");
    assertThat(manifests.texts("expr"))
        .allMatch(query -> query.contains("job=\"querator-nodes\", namespace=\"shop\""));
  }

  private SettingsReader.Read read(Release release, String podIp, String url) throws IOException {
    Path file = Files.writeString(directory.resolve("querator.yaml"), release.settingsFile());
    Map<String, String> sources =
        Map.of(
            "status.podIP",
            podIp,
            "metadata.name",
            "querator-4",
            "spec.nodeName",
            "machine-a",
            "uri",
            url,
            "username",
            "user",
            "password",
            "p@ss",
            "next-secret",
            "sixteen other characters",
            "cluster-secret",
            "sixteen characters",
            "metrics-key",
            Release.ADMIN_KEY.replace("admin", "metrics"),
            "admin-key",
            Release.ADMIN_KEY);
    return SettingsReader.read(
        CommandLine.parse(List.of("--config=" + file)),
        Release.environment(release.node(), sources));
  }
}
