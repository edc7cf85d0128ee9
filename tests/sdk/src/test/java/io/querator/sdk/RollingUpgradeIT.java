package io.querator.sdk;

import static io.querator.sdk.Patience.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.message.QueuePartition;
import io.querator.client.task.JobState;
import io.querator.release.LastRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Begins to upgrade a cluster of the last release, abandons that upgrade, and then completes one.
/// Throughout, each language has a released producer whose worker is new, and a new producer whose
/// worker is released. A workflow on each of those queues spans every replacement of a node.
@Tag("long")
final class RollingUpgradeIT {
  private static final Duration SLOW_JOB = Duration.ofSeconds(1);
  private static final String[] WORKFLOW = {"once:a", "gather:g:2", "wait:go", "once:b"};

  @TempDir private Path directory;
  @AutoClose private Nodes nodes;
  private Path released;
  private final Map<Sdk, List<String>> releasedDrivers = new EnumMap<>(Sdk.class);
  private final List<Load> loads = new ArrayList<>();
  private int replacements;

  @BeforeEach
  void prepareTheRelease() throws IOException, InterruptedException {
    released = LastRelease.of(Path.of("../..")).jar();
    ReleasedDrivers drivers = new ReleasedDrivers(directory);
    for (Sdk sdk : List.of(Sdk.PYTHON, Sdk.TYPESCRIPT, Sdk.JAVA)) {
      releasedDrivers.put(sdk, drivers.build(sdk));
    }
    nodes = new Nodes(released, "upgraded-nodes");
  }

  @AfterEach
  void endLoads() {
    loads.forEach(Load::close);
  }

  @Test
  void releasedAndNewSdksDoEachJobOnce() throws IOException, InterruptedException {
    for (Sdk sdk : releasedDrivers.keySet()) {
      List<String> old = requireNonNull(releasedDrivers.get(sdk));
      loads.add(new Load(sdk, old, sdk.driver(), nodes, SLOW_JOB));
      loads.add(new Load(sdk, sdk.driver(), old, nodes, SLOW_JOB));
    }
    loads.forEach(load -> load.queue().keeping(3));

    replace(Nodes.JAR, "n1", "n2");
    restartWorkers();
    replace(released, "n2", "n1");
    replace(Nodes.JAR, "n1", "n2", "n3");
    restartWorkers();

    loads.forEach(Load::stopFeeding);
    List<String> steps =
        IntStream.range(0, replacements)
            .boxed()
            .<String>mapMulti((n, step) -> List.of("w" + n + " a", "w" + n + " b").forEach(step))
            .toList();
    for (Load load : loads) {
      System.out.println(load.verify());
      assertThat(load.steps()).containsExactlyElementsOf(steps);
    }
  }

  private void replace(Path jar, String... names) throws IOException, InterruptedException {
    for (String name : names) {
      Job workflow = Job.scripted("w" + replacements++, WORKFLOW);
      List<Submitted> jobs = loads.stream().map(load -> load.queue().submit(workflow)).toList();
      jobs.forEach(job -> await().until(job.handle()::awaitedSignals, List.of("go")::equals));

      nodes.cluster().stop(name);
      nodes.cluster().start(name, jar);

      awaitProgress();
      jobs.forEach(job -> job.handle().signal("go", true));
      jobs.forEach(job -> job.awaitState(JobState.COMPLETED));
    }
  }

  /// A worker makes other calls at its start than later.
  private void restartWorkers() throws IOException, InterruptedException {
    for (Load load : loads) {
      load.restartWorker();
    }
    awaitProgress();
  }

  private void awaitProgress() {
    for (Load load : loads) {
      await()
          .until(
              load.queue()::partitions,
              all -> all.stream().noneMatch(QueuePartition::getNotServed));
    }
    List<Callable<Boolean>> conditions = loads.stream().map(Load::progress).toList();
    conditions.forEach(condition -> await().until(condition));
  }
}
