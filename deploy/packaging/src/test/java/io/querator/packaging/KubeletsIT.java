package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.release.LastRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Operates the chart on real kubelets with the manual's commands, under a [CheckedLoad].
@Order(1)
@Tag("packages")
final class KubeletsIT {
  private static final String UPGRADE = "helm upgrade querator deploy/helm --reuse-values ";
  private static final String AWAIT_PODS =
      "kubectl rollout status statefulset/querator --timeout 5m";

  @TempDir private static Path directory;
  @AutoClose private static Shell shell;

  @BeforeAll
  static void startKubernetes() throws IOException, InterruptedException {
    shell = new Shell(directory);
    Kubelets.start(shell);
    shell.run("ln -s \"$ROOT/deploy\" deploy");
  }

  @BeforeEach
  void provideThreeMachinesAndADatabase() throws IOException {
    shell.run("kubectl cordon node-1", "kubectl uncordon node-2 node-3 node-4");
    Kubelets.sql(shell, "CREATE DATABASE app");
    shell.run(printed("Install", "kubectl create secret"));
  }

  @AfterEach
  void uninstallingLeavesNothing() throws IOException {
    System.out.println(
        shell.run(
            "kubectl get pods -o wide; kubectl logs --prefix --ignore-errors --tail 40 -l app.kubernetes.io/component=node || true"));
    shell.run("for n in 2 3 4; do on-node 1 ip link set node-$n up; done");
    shell.run(printed("Uninstall", "helm uninstall"));
    String left =
        shell.run(
            "kubectl get all,configmap,secret,serviceaccount,pdb -l app.kubernetes.io/instance=querator -o name");
    shell.run("kubectl delete secret --all");
    Kubelets.sql(shell, "DROP DATABASE app WITH (FORCE)");

    assertThat(left).isEmpty();
  }

  @Test
  void survivesADrainAndLostMachines() throws IOException {
    shell.run(printed("Install", "helm install"));
    awaitTheNameOfTheService();
    assertThat(shell.run(printed("Install", "helm test")))
        .contains("produced, leased and completed");

    try (CheckedLoad load = new CheckedLoad(shell, directory.resolve("machines"), "")) {
      drainAMachine(load);
      loseAMachineForAWhile(load);
      replaceThePodOfALostMachine(load);
    }
  }

  private static void drainAMachine(CheckedLoad load) throws IOException {
    shell.run(printed("Drain a machine", "kubectl drain"));
    shell.repeat(
        "kubectl get events --field-selector reason=FailedScheduling | grep 'topology spread'");
    load.check();

    shell.run(
        printed("Drain a machine", "kubectl uncordon"),
        printed("Drain a machine", "kubectl rollout status"));
    assertThat(machines()).containsExactlyInAnyOrder("node-2", "node-3", "node-4");
    assertHealthy(load);
  }

  private static void loseAMachineForAWhile(CheckedLoad load) throws IOException {
    Kubelets.disconnect(shell, "node-4");
    shell.repeat(
        "on-node 1 curl -fsS --max-time 2 --oauth2-bearer $(kubectl get secret querator -o jsonpath={.data.admin-key} | base64 -d)"
            + " querator:2319/metrics | grep -E '^cluster_partitions_not_serving 0(.0)?$'");
    load.check();

    Kubelets.reconnect(shell, "node-4");
    shell.run(AWAIT_PODS);
    assertHealthy(load);
  }

  private static void replaceThePodOfALostMachine(CheckedLoad load) throws IOException {
    Kubelets.disconnect(shell, "node-3");
    shell.run(
        "kubectl uncordon node-1",
        printed("When a machine is lost", "kubectl delete"),
        printed("When a machine is lost", "kubectl rollout status"));
    assertThat(machines()).containsExactlyInAnyOrder("node-1", "node-2", "node-4");
    load.check();

    // The kubelet now stops the old process, which has the same name as its successor.
    Kubelets.reconnect(shell, "node-3");
    shell.repeat("! on-node 3 ctr --namespace k8s.io tasks list | grep RUNNING");
    assertHealthy(load);
  }

  @Test
  void survivesUpgradesFromTheLastReleaseAndARollback() throws IOException {
    shell.run(
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=querator -keyout tls.key -out tls.crt",
        "kubectl create secret tls tls --cert tls.crt --key tls.key",
        "kubectl cordon node-3 node-4",
        "helm install querator --wait"
            + Release.releasedChart(shell)
            + "--set tls.existingSecret=tls,minReadySeconds=0,config.cluster.drain-delay=3s");
    awaitTheNameOfTheService();

    try (CheckedLoad load = new CheckedLoad(shell, directory.resolve("upgrades"), "tls.crt")) {
      shell.run(UPGRADE + "--set cluster.separate=none", AWAIT_PODS);
      load.check();
      assertThat(machines()).containsExactly("node-2", "node-2", "node-2");
      shell.eventually(() -> assertThat(doctor()).contains("node-2 holds a majority"));

      refuseABadUpgrade();
      restartAContainerDuringABadUpgrade(load);

      shell.run(
          "kubectl uncordon node-3 node-4",
          "helm upgrade querator deploy/helm --reset-then-reuse-values --set config.misspelt=null,cluster.separate=machines",
          AWAIT_PODS);
      assertThat(machines()).containsExactlyInAnyOrder("node-2", "node-3", "node-4");
      assertHealthy(load);

      shell.run("helm rollback querator 1", AWAIT_PODS);
      assertThat(shell.run("kubectl get pods -o jsonpath={..spec..image}").split(" ", -1))
          .containsOnly("registry.example.com/querator:" + LastRelease.of(Shell.ROOT).version());
      load.check();
    }
  }

  private static void refuseABadUpgrade() {
    String generation = "kubectl get statefulset querator -o jsonpath={.metadata.generation}";
    String before = shell.run(generation);

    assertThat(shell.refused(UPGRADE + "--set config.misspelt=1"))
        .contains("pre-upgrade hooks failed")
        .containsPattern("querator: .*misspelt");
    assertThat(shell.run(generation)).isEqualTo(before);
  }

  /// Skips the check of the settings, to stand for a fault that the check cannot find.
  private static void restartAContainerDuringABadUpgrade(CheckedLoad load) throws IOException {
    shell.run(UPGRADE + "--no-hooks --set config.misspelt=1");
    shell.repeat("kubectl logs querator-2 | grep misspelt");
    // A change to a pod makes its kubelet refresh the mounted files, which can otherwise take a
    // minute.
    shell.run("kubectl annotate pod querator-0 refresh=now");
    load.check();

    shell.run("kubectl exec querator-0 -- sh -c 'kill 1'");
    shell.repeat("kubectl get pod querator-0 --no-headers | grep -E '1/1 +Running +1 '");
    shell.run("kubectl wait --for condition=Ready pod/querator-0 pod/querator-1 --timeout 3m");
    load.checkAfterOutage();
  }

  @Test
  void aFailedHelmTestShowsItsLog() throws IOException {
    shell.run("helm install querator --set replicaCount=0" + Release.CHART);

    assertThat(shell.refused(printed("Install", "helm test"))).contains("queues.create failed");
  }

  /// CoreDNS may still have the address of the previous test's Service in its cache.
  private static void awaitTheNameOfTheService() {
    shell.repeat(
        "on-node 1 getent hosts querator | grep -wF \"$(kubectl get service querator -o jsonpath={.spec.clusterIP})\"");
  }

  /// Checks the load, and that all pods are ready and `doctor` has no warning.
  private static void assertHealthy(CheckedLoad load) throws IOException {
    load.check();
    shell.eventually(() -> {
      assertThat(shell.run("kubectl get statefulset querator")).contains("3/3");
      assertThat(doctor().lines()).allMatch(line -> line.matches("\\w+\\tok\\t.*"));
    });
  }

  private static String doctor() throws IOException {
    return shell.run(printed("Check the cluster", "kubectl exec"));
  }

  private static List<String> machines() {
    return List.of(shell.run("kubectl get pods -o jsonpath={..nodeName}").split(" ", -1));
  }

  /// The command of the manual that has this heading and start.
  private static String printed(String section, String start) throws IOException {
    return PrintedCommand.on("docs/operations/kubernetes.md").stream()
        .filter(command -> command.section().equals(section) && command.text().startsWith(start))
        .map(command -> command.text().replace("db.example.com", Kubelets.DATABASE_HOST))
        .findFirst()
        .orElseThrow(() -> new AssertionError(section + " has no command " + start));
  }
}
