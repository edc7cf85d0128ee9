package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.StringJoiner;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The chart's hook that checks the nodes' settings before an upgrade.
final class CheckHookIT {
  private static final String HOOK = "querator-check";

  private final Path directory;
  @AutoClose private final Shell shell;

  CheckHookIT(@TempDir Path directory) throws IOException {
    this.directory = directory;
    shell = new Shell(directory);
  }

  @BeforeEach
  void needsHelm() {
    shell.assumeInstalled("helm");
  }

  @Test
  void passesWithAGoodSettingAndFailsWithAMisspeltOne() throws IOException {
    assertThat(shell.run(command("--set config.queue.leases-max=123456")))
        .contains("leases-max: 123456")
        .doesNotContain("warning", Release.ADMIN_KEY);
    assertThat(shell.refused(command("--set config.queue.lease-max=123456")))
        .containsPattern("querator: .*lease-max");
  }

  @Test
  void getsWhatTheNodesGetExceptForTheirVolumeAndProbes() {
    Release release = upgrade(Release.EVERYTHING);
    JsonNode hook = release.manifests().named(HOOK);
    JsonNode container = hook.at("/spec/containers/0");
    JsonNode nodes = release.manifests().kind("StatefulSet").at("/spec/template/spec");

    for (String field : new String[] {"/image", "/env", "/volumeMounts", "/resources/limits"}) {
      assertThat(container.at(field)).isEqualTo(release.node().at(field));
    }
    assertThat(hook.findPath("querator/settings").asText()).isEqualTo(release.settingsFile());
    assertThat(hook.at("/spec/volumes"))
        .containsAll(nodes.path("volumes"))
        .anyMatch(volume -> volume.path("name").asText().equals("data") && volume.has("emptyDir"));
    assertThat(hook.at("/spec/affinity")).containsExactly(nodes.at("/affinity/nodeAffinity"));
    assertThat(hook.toString()).doesNotContain("Probe", "topologySpreadConstraints");
  }

  @Test
  void hasNoLabelByWhichNodesAreSelected() throws IOException {
    JsonNode hook =
        render(
                """
                podLabels: {team: shop, app: queue, tier: data}
                affinity:
                  podAntiAffinity:
                    requiredDuringSchedulingIgnoredDuringExecution:
                      - topologyKey: kubernetes.io/hostname
                        labelSelector:
                          matchLabels: {app.kubernetes.io/name: querator}
                          matchExpressions: [{key: app, operator: Exists}]
                extraObjects:
                  - {apiVersion: v1, kind: Service, metadata: {name: own}, spec: {selector: {tier: data}}}
                """)
            .named(HOOK);

    JsonNode labels = hook.at("/metadata/labels");
    assertThat(labels.path("app.kubernetes.io/component").asText()).isEqualTo("check");
    assertThat(labels.fieldNames())
        .toIterable()
        .contains("team")
        .doesNotContain("app", "tier", "app.kubernetes.io/name");
    assertThat(hook.path("spec").has("affinity")).isFalse();
  }

  @Test
  void needsNoObjectThatTheSameUpgradeCreatesOrChanges() throws IOException {
    Yaml manifests =
        render(
            """
            database: {existingSecret: own}
            imagePullSecrets: [{name: own}]
            extraVolumes:
              - {name: a, configMap: {name: own}}
              - {name: b, secret: {secretName: own}}
              - {name: c, projected: {sources: [{configMap: {name: queues}}, {secret: {name: queues}}]}}
            extraObjects:
              - {apiVersion: v1, kind: Secret, metadata: {name: own, annotations: {mirror: all}}, stringData: {database-url: new}}
              - {apiVersion: v1, kind: ConfigMap, metadata: {name: queues}, data: {file: '{{ .Release.Name }}'}}
              - {apiVersion: v1, kind: ConfigMap, metadata: {name: unused}}
            """);

    JsonNode spec = manifests.named(HOOK).path("spec");
    JsonNode secret = manifests.named(HOOK + "-own");
    assertThat(spec.has("serviceAccountName")).isFalse();
    assertThat(spec.findValues("secretKeyRef"))
        .map(reference -> reference.path("name").asText())
        .containsOnly("querator", HOOK + "-own");
    assertThat(spec.at("/imagePullSecrets/0/name").asText()).isEqualTo(HOOK + "-own");
    assertThat(spec.findValuesAsText("secretName")).containsExactly(HOOK + "-own");
    assertThat(spec.findPath("sources").findValuesAsText("name"))
        .containsExactly(HOOK + "-queues", "queues");
    assertThat(spec.findPath("configMap").path("name").asText()).isEqualTo("own");
    assertThat(secret.at("/stringData/database-url").asText()).isEqualTo("new");
    assertThat(secret.findPath("helm.sh/hook-weight").asText()).isEqualTo("-1");
    assertThat(secret.findPath("helm.sh/hook-delete-policy").asText()).contains("hook-failed");
    assertThat(secret.at("/metadata/annotations").has("mirror")).isFalse();
    assertThat(manifests.named(HOOK + "-queues").at("/data/file").asText()).isEqualTo("querator");
    assertThat(manifests.texts("name")).doesNotContain(HOOK + "-unused");
    assertThat(manifests.kind("StatefulSet").toString()).doesNotContain(HOOK);
  }

  @Test
  void doesNotStandInTheWayOfStoppingAllNodes() {
    assertThat(shell.run(Release.UPGRADE_TEMPLATE + "--set replicaCount=0")).doesNotContain(HOOK);
  }

  @Test
  void isLeftOutForToolsThatOnlyRenderTheChart() {
    assertThat(shell.run(Release.TEMPLATE)).doesNotContain(HOOK);
  }

  private Release upgrade(String flags) {
    return Release.render(shell, "--is-upgrade " + flags);
  }

  private Yaml render(String values) throws IOException {
    Files.writeString(directory.resolve("values.yaml"), values);
    return upgrade("-f values.yaml").manifests();
  }

  /// The command of the hook's container, with its variables and its file of settings.
  private String command(String flags) throws IOException {
    JsonNode hook = upgrade(flags).manifests().named(HOOK);
    JsonNode container = hook.at("/spec/containers/0");
    Map<String, String> environment =
        Release.environment(
            container,
            Map.ofEntries(
                Map.entry("metadata.name", HOOK),
                Map.entry("spec.nodeName", "machine-a"),
                Map.entry("status.podIP", "127.0.0.2"),
                Map.entry("database-url", "postgres://database.invalid/querator"),
                Map.entry("cluster-secret", "sixteen characters"),
                Map.entry("admin-key", Release.ADMIN_KEY)));
    environment.replace("QUERATOR_CONFIG", "settings.yaml");
    Files.writeString(
        directory.resolve("settings.yaml"), hook.findPath("querator/settings").asText());
    Files.writeString(directory.resolve("querator"), Walkthrough.LAUNCHER);
    StringJoiner command = new StringJoiner(" ");
    environment.forEach((name, value) -> command.add(name + "='" + value + "'"));
    command.add("sh querator");
    container.path("args").forEach(argument -> command.add(argument.asText()));
    return command.toString();
  }
}
