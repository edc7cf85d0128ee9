package io.querator.packaging;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/// A release in its own namespace, whose pods the real StatefulSet controller manages.
final class RunningRelease {
  private final Shell shell;
  private final String namespace;
  private Map<String, String> seen = Map.of();

  private RunningRelease(Shell shell, String namespace) {
    this.shell = shell;
    this.namespace = namespace;
  }

  /// Installs a chart and makes all pods ready.
  ///
  /// @param arguments the chart and further arguments of `helm install`
  static RunningRelease install(Shell shell, String namespace, String arguments) {
    RunningRelease release = installUnready(shell, namespace, arguments);
    release.setReady(true, IntStream.range(0, release.size()).toArray());
    return release;
  }

  /// Like [#install], but only waits until the pods exist.
  static RunningRelease installUnready(Shell shell, String namespace, String arguments) {
    RunningRelease release = new RunningRelease(shell, namespace);
    shell.run("helm install querator --create-namespace -n " + namespace + " " + arguments);
    release.stopped();
    return release;
  }

  /// Upgrades without the check of the settings, because no kubelet would run it.
  void upgrade(String flags) {
    shell.run(upgradeCommand(flags));
  }

  /// Runs a command of Helm, and ends the pod of its check in `phase`.
  ///
  /// @return the output of Helm, whose last line is its exit status
  String helmWithCheck(String arguments, String phase) {
    shell.run(
        "(helm -n %s %s; echo \"exit $?\") >helm.log 2>&1 &".formatted(namespace, arguments),
        "helm_job=$!");
    shell.repeat("kubectl -n " + namespace + " get pod querator-check | grep Pending");
    return shell.run(
        "set_status %s pod/querator-check %s False".formatted(namespace, phase),
        "wait $helm_job",
        "cat helm.log");
  }

  /// Runs an upgrade that must fail, and returns its output.
  String refusedUpgrade(String flags) {
    return shell.refused(upgradeCommand(flags));
  }

  private String upgradeCommand(String flags) {
    return "helm upgrade querator \"$ROOT/deploy/helm\" --reuse-values --no-hooks -n %s %s"
        .formatted(namespace, flags);
  }

  String kubectl(String arguments) {
    return shell.run("kubectl -n " + namespace + " " + arguments);
  }

  void setReady(boolean ready, int... ordinals) {
    for (int ordinal : ordinals) {
      shell.run(
          "set_status %s pod/querator-%d Running %s"
              .formatted(namespace, ordinal, ready ? "True" : "False"));
    }
  }

  /// The number of pods at the last call of [#stopped].
  int size() {
    return seen.size();
  }

  /// Waits until the controller has acted on all changes, and returns the pods that it has deleted
  /// or replaced since the last call.
  List<String> stopped() {
    Map<String, String> before = seen;
    shell.eventually(this::readSettledPods);
    return before.keySet().stream()
        .filter(name -> !Objects.equals(before.get(name), seen.get(name)))
        .sorted()
        .toList();
  }

  /// The controller writes the status after it has acted, so the status is read before the pods.
  private void readSettledPods() {
    var statefulSet = Yaml.parse(kubectl("get statefulset querator -o json")).kind("StatefulSet");
    List<String[]> pods =
        kubectl(
                """
                get pods -l app.kubernetes.io/component=node -o jsonpath='{range .items[*]}{.metadata.name} {.metadata.uid} {.status.conditions[?(@.type=="Ready")].status}.{"\\n"}{end}'\
                """)
            .lines()
            .map(line -> line.split(" ", 3))
            .toList();

    assertThat(statefulSet.at("/status/observedGeneration"))
        .isEqualTo(statefulSet.at("/metadata/generation"));
    assertThat(pods).hasSize(statefulSet.at("/spec/replicas").asInt());
    assertThat(pods)
        .filteredOn(pod -> pod[2].equals("True."))
        .hasSize(statefulSet.at("/status/availableReplicas").asInt());
    seen = pods.stream().collect(toMap(pod -> pod[0], pod -> pod[1]));
  }
}
