package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Upgrades releases under the real StatefulSet controller, and checks which pods it stops.
@Tag("long")
final class RolloutIT {
  @TempDir private static Path directory;
  @AutoClose private static Shell shell;

  @BeforeAll
  static void startKubernetes() throws IOException {
    shell = new Shell(directory);
    ApiServer.start(shell);
    ApiServer.startStatefulSetController(shell);
  }

  @Test
  void autoscalingStopsNoSeed() {
    RunningRelease release = RunningRelease.install(shell, "autoscaling", Release.CHART);

    release.upgrade("--set autoscaling.enabled=true");
    assertThat(release.stopped()).isEmpty();

    release.kubectl("scale statefulset querator --replicas 5");
    release.upgrade("--set autoscaling.maxReplicas=7");
    assertThat(release.stopped()).isEmpty();
    assertThat(release.size()).isEqualTo(5);

    release.upgrade("--set autoscaling.enabled=false --force-conflicts");
    assertThat(release.stopped()).containsExactly("querator-3", "querator-4");
  }

  @Test
  void aRolloutStopsOneSeedAtATime() {
    RunningRelease release = RunningRelease.install(shell, "rollout", Release.CHART);

    release.upgrade("--set image.tag=broken,autoscaling.enabled=true");
    assertThat(release.stopped()).containsExactly("querator-2");
    release.upgrade("--set image.tag=fixed");
    assertThat(release.stopped()).containsExactly("querator-2");

    release.setReady(true, 2);
    assertThat(release.stopped()).containsExactly("querator-1");
    assertThat(release.refusedUpgrade("--set image.tag=next")).contains("not ready (querator-1)");
    release.setReady(true, 1);
    assertThat(release.stopped()).containsExactly("querator-0");
  }

  @Test
  void aFailedCheckOfTheSettingsStopsNoPod() throws IOException {
    RunningRelease release = RunningRelease.install(shell, "checked", Release.CHART);
    String upgrade = "upgrade querator \"$ROOT/deploy/helm\" --reuse-values ";
    Files.writeString(
        directory.resolve("secret.yaml"),
        """
        imagePullSecrets: [{name: own}]
        extraObjects: [{apiVersion: v1, kind: Secret, metadata: {name: own}}]
        """);

    assertThat(release.helmWithCheck(upgrade + "-f secret.yaml --set config.misspelt=1", "Failed"))
        .contains("pre-upgrade hooks failed")
        .endsWith("exit 1");
    assertThat(release.kubectl("get secrets -o name")).doesNotContain("querator-check");
    assertThat(release.kubectl("get pod querator-check -o jsonpath={..serviceAccountName}"))
        .endsWith("querator");
    assertThat(release.stopped()).isEmpty();

    assertThat(release.helmWithCheck(upgrade + "--set image.tag=next", "Succeeded"))
        .endsWith("exit 0");
    assertThat(release.stopped()).containsExactly("querator-2");
    assertThat(release.kubectl("get pods -o yaml")).doesNotContain("misspelt", "querator-check");

    // Revision 3 has the hook. No kubelet would run it, so a rollback that did would time out.
    shell.run("helm -n checked rollback querator 3 --timeout 20s");
  }

  @Test
  void anUnreadySeedIsUpdatedBeforeAnyOtherStops() {
    RunningRelease release = RunningRelease.install(shell, "unready", Release.CHART);
    release.setReady(false, 0);

    assertThat(release.refusedUpgrade("--set image.tag=next"))
        .contains("not ready (querator-0)", "updateStrategy=OnDelete");
    release.upgrade("--set replicaCount=4");
    // This waits for the fourth pod, which must be created before the image changes.
    assertThat(release.stopped()).isEmpty();
    release.upgrade("--set image.tag=next,updateStrategy=OnDelete");
    assertThat(release.refusedUpgrade("--set updateStrategy=RollingUpdate")).contains("not ready");
    assertThat(release.stopped()).isEmpty();

    release.kubectl("delete pod querator-0");
    assertThat(release.stopped()).containsExactly("querator-0");
    assertThat(release.kubectl("get pod querator-0 -o jsonpath={..image}")).endsWith(":next");
    release.setReady(true, 0, 3);
    release.upgrade("--set updateStrategy=RollingUpdate");
    assertThat(release.stopped()).containsExactly("querator-3");
  }

  @Test
  void fiveSeedsTolerateOneUnreadySeedDuringARollout() {
    RunningRelease release =
        RunningRelease.install(
            shell, "five", Release.CHART + "--set replicaCount=5,cluster.seeds=5");

    release.setReady(false, 0, 3);
    assertThat(release.refusedUpgrade("--set image.tag=next")).contains("querator-0, querator-3");

    release.setReady(true, 3);
    release.upgrade("--set image.tag=next");
    assertThat(release.stopped()).containsExactly("querator-4");
  }

  @Test
  void changesThatWouldReplaceAllPodsAreRefused() {
    RunningRelease release = RunningRelease.install(shell, "renamed", Release.CHART);

    assertThat(release.refusedUpgrade("--set fullnameOverride=other")).contains("be renamed");
    assertThat(release.refusedUpgrade("--set nameOverride=other")).contains("be renamed");
    assertThat(release.refusedUpgrade("--set nameOverride=other,fullnameOverride=querator"))
        .contains("nameOverride cannot be changed");
    assertThat(release.refusedUpgrade("--set cluster.tls.existingSecret=tls")).contains("with TLS");
    assertThat(release.refusedUpgrade("--set persistence.enabled=true")).contains("Forbidden");

    assertThat(release.stopped()).isEmpty();
  }

  @Test
  void theLastReleasesChartIsUpgradedSafely() throws IOException {
    RunningRelease release = RunningRelease.install(shell, "old", Release.releasedChart(shell));
    release.setReady(false, 1);

    assertThat(release.refusedUpgrade("")).contains("not ready (querator-1)");
    release.upgrade("--set updateStrategy=OnDelete,autoscaling.enabled=true");
    assertThat(release.stopped()).isEmpty();

    release.setReady(true, 1);
    release.upgrade("--set updateStrategy=RollingUpdate");
    assertThat(release.stopped()).containsExactly("querator-2");
  }

  @Test
  void theCommandsOfTheManualWorkAsPrinted() throws IOException {
    shell.assumeInstalled("jq");
    ApiServer.installDefinitions(shell);
    startNode();
    shell.run("ln -s \"$ROOT/deploy\" deploy", "start_all_pods >kubelet.log 2>&1 &");

    for (PrintedCommand command :
        Claim.commands(RolloutIT.class, "docs/operations/kubernetes.md")) {
      shell.run(command.text());
    }

    assertThat(shell.run("kubectl get statefulset,httproute,scaledobject --no-headers"))
        .contains("5/5", "queue.example.com", "email-worker");
    assertThat(shell.run("kubectl get secret email-worker -o jsonpath={.data.*}"))
        .matches("\\S{40,} \\S{40,}");
    runTheNotes();
    applyTheOtherExamples();
    assertThat(shell.run("kubectl get pods -o name")).doesNotContain("querator-test");
  }

  private static void startNode() throws IOException {
    String address = "127.0.0.1:" + TestPorts.reserve();
    Files.writeString(directory.resolve("querator"), Walkthrough.LAUNCHER);
    shell.run(
        "chmod +x querator",
        "./querator --storage memory --listen %s --access-admin-key %s >node.log 2>&1 &"
            .formatted(address, Release.ADMIN_KEY),
        "export PATH=\"$PWD:$PATH\" QUERATOR_URL=http://%s QUERATOR_API_KEY=%s"
            .formatted(address, Release.ADMIN_KEY));
    shell.repeat("curl -fs $QUERATOR_URL/health/ready");
  }

  /// Runs the commands that Helm prints, except for those that need a kubelet.
  private static void runTheNotes() {
    shell.run(
        shell
            .run("helm get notes querator")
            .lines()
            .filter(line -> line.startsWith("  ") && !line.matches(".* (port-forward|exec) .*"))
            .toArray(String[]::new));
    assertThat(shell.run("echo $QUERATOR_API_KEY"))
        .startsWith("qtr-admin-")
        .isNotEqualTo(Release.ADMIN_KEY);
  }

  private static void applyTheOtherExamples() throws IOException {
    String scaler = blocks("docs/operations/scaling.md", "yaml").getFirst();
    assertThat(scaler).contains("url: http://querator.default.svc:2319/");
    Files.writeString(directory.resolve("scaler.yaml"), scaler);
    shell.run("kubectl apply -f deploy/keda/prometheus.yaml", "kubectl apply -f scaler.yaml");

    shell.run(
        """
        helm upgrade querator deploy/helm --reuse-values --set tls.existingSecret=tls \
        --set-json 'httpRoute.backendTLS.caCertificateRefs=[{"group": "", "kind": "ConfigMap", "name": "ca"}]'\
        """);
    assertThat(shell.run("kubectl get backendtlspolicy,httproute querator -o yaml"))
        .contains("hostname: querator.default.svc", "request: 16m");
  }

  private static List<String> blocks(String page, String language) throws IOException {
    return Pattern.compile("(?s)```" + language + "\n(.*?)```")
        .matcher(Files.readString(Shell.ROOT.resolve(page)))
        .results()
        .map(block -> block.group(1))
        .toList();
  }
}
