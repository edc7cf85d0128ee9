package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks where the real scheduler puts the chart's pods. The machines are only Node objects, whose
/// names start with a letter for their zone. Each release has machines of its own.
@Tag("long")
final class PlacementIT {
  private static final String UNSCHEDULABLE = "Unschedulable";

  @TempDir private static Path directory;
  @AutoClose private static Shell shell;

  @BeforeAll
  static void startKubernetes() throws IOException {
    shell = new Shell(directory);
    ApiServer.start(shell);
    ApiServer.startStatefulSetController(shell);
    ApiServer.startScheduler(shell);
  }

  @Test
  void aTrialNeedsOnlyOneMachine() {
    assertThat(machinesOfPods(install("single", "a1", "cluster.separate=none")))
        .containsExactly("a1", "a1", "a1");
  }

  @Test
  void anEvictedSeedWaitsForAMachineOfItsOwn() {
    RunningRelease release = install("drain", "a1 a2 a3", "replicaCount=3");
    List<String> before = machinesOfPods(release);
    assertThat(before).containsExactlyInAnyOrder("a1", "a2", "a3");

    release.kubectl("cordon drain-" + before.get(0));
    release.kubectl("delete pod querator-0 --force");
    assertThat(machinesOfPods(release)).startsWith(UNSCHEDULABLE);

    release.kubectl("uncordon drain-" + before.get(0));
    shell.eventually(() -> assertThat(machinesOfPods(release)).isEqualTo(before));
  }

  @ParameterizedTest
  @CsvSource({
    "machines, 3, a1 a2 a3, 2, 1",
    "zones, 3, a1 a2 a3 b1 c1, 1, 1",
    "zones, 5, a1 a2 a3 a4 b1 c1, 1, 2"
  })
  void seedsAreSeparatedWhileOtherPodsFitAnywhere(
      String separate, int seeds, String machines, int lettersOfDomain, int seedsPerDomainMax) {
    String values =
        "replicaCount=7,cluster.separate=%s,cluster.seeds=%d".formatted(separate, seeds);

    List<String> placed = machinesOfPods(install(separate + seeds, machines, values));

    assertThat(placed).hasSize(7).doesNotContain(UNSCHEDULABLE);
    List<String> domains =
        placed.stream().limit(seeds).map(name -> name.substring(0, lettersOfDomain)).toList();
    assertThat(domains)
        .allMatch(domain -> Collections.frequency(domains, domain) <= seedsPerDomainMax);
  }

  @Test
  void twoZonesAreNotEnough() {
    assertThat(machinesOfPods(install("two", "a1 a2 b1 b2", "cluster.separate=zones")))
        .containsOnlyOnce(UNSCHEDULABLE);
  }

  private static RunningRelease install(String namespace, String machines, String values) {
    for (String machine : machines.split(" ", -1)) {
      shell.run(
          """
          api /api/v1/nodes -d '
          metadata:
            name: %1$s-%2$s
            labels: {release: %1$s, kubernetes.io/hostname: %1$s-%2$s, topology.kubernetes.io/zone: %3$s}
          status: {capacity: {cpu: "8", memory: 16Gi, pods: "20"}}'\
          """
              .formatted(namespace, machine, machine.charAt(0)));
    }
    shell.run("kubectl taint nodes -l release=" + namespace + " node.kubernetes.io/not-ready-");
    return RunningRelease.installUnready(
        shell, namespace, Release.CHART + "--set " + values + ",nodeSelector.release=" + namespace);
  }

  /// Waits until the scheduler has seen every pod. Returns, in the order of the pods' names, each
  /// one's machine or [#UNSCHEDULABLE].
  private static List<String> machinesOfPods(RunningRelease release) {
    String query =
        """
        get pods -o jsonpath='{range .items[*]}pod-{.spec.nodeName}{.status.conditions[?(@.type=="PodScheduled")].reason}{"\\n"}{end}'\
        """;
    shell.eventually(() ->
        assertThat(release.kubectl(query).lines()).hasSize(release.size()).doesNotContain("pod-"));
    return shell.output().lines().map(line -> line.replaceAll(".*-", "")).toList();
  }
}
