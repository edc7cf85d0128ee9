package io.querator.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.task.JobState;
import io.querator.release.ReleasedJar;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Workers with the released Java client and with today's client share a queue during a deploy.
@Order(2)
@ExtendWith(Nodes.Shared.class)
final class ReleasedJavaWorkerIT {
  private static final String STRICT = "-Ddriver.strict=true";
  private static final String[] SAGA = {
    "once:a",
    "reject:r",
    "wait:late:1",
    "gather:g:2",
    "any:go:stop",
    "pause:p:300",
    "gather:h:1",
    "once:b"
  };

  @Test
  void sharesWorkflowsWithBothModesOfTheLastRelease(Nodes nodes) throws Exception {
    TestQueue queue = nodes.queue(Duration.ofHours(1), 1).keeping(3);
    Submitted upgraded = queue.submit(Job.scripted("upgraded", SAGA));
    Submitted caught = queue.submit(Job.scripted("caught", "fallback:card:bank", "wait:go"));
    List<String> steps = new ArrayList<>();
    try (Driver old = releasedWorker(queue)) {
      awaitGo(upgraded);
      awaitGo(caught);
      old.stop();
      steps.addAll(old.after("ran"));
    }

    Submitted downgraded = queue.submit(Job.scripted("downgraded", SAGA));
    Submitted limited = queue.submit(Job.scripted("limited", "attempts:card:5", "wait:go"));
    List<String> strict = new ArrayList<>(Sdk.JAVA.driver());
    strict.add(strict.indexOf("-cp"), STRICT);
    try (Driver current = queue.with(Sdk.JAVA).worker(strict)) {
      finish(upgraded);
      finish(caught);
      awaitGo(downgraded);
      awaitGo(limited);
      try (Driver old = releasedWorker(queue, STRICT)) {
        IntStream.range(0, 4)
            .mapToObj(n -> queue.submit(Job.scripted("shared" + n, SAGA)))
            .toList()
            .forEach(ReleasedJavaWorkerIT::finish);
        current.stop();
        finish(downgraded);
        finish(limited);
        steps.addAll(current.after("ran"));
        steps.addAll(old.after("ran"));
      }
    }

    assertThat(steps).filteredOn("limited card"::equals).hasSize(5);
    assertThat(steps)
        .filteredOn(step -> !step.equals("limited card"))
        .contains("caught card", "caught bank")
        .hasSize(6 * 3 + 2)
        .doesNotHaveDuplicates();
  }

  private static void awaitGo(Submitted job) {
    Patience.await().until(job.handle()::awaitedSignals, names -> names.contains("go"));
  }

  private static void finish(Submitted job) {
    job.handle().signal("go", true);
    job.awaitState(JobState.COMPLETED);
  }

  /// Starts the driver with the client of a release in place of today's.
  private static Driver releasedWorker(TestQueue queue, String... options) throws Exception {
    Path client = ReleasedJar.client(ReleasedJar.of(Path.of("../.."), "0.8.0").orElseThrow());
    assertThat(client).exists();
    List<String> command = new ArrayList<>(Sdk.JAVA.driver());
    command.set(command.indexOf("-cp") + 1, client + File.pathSeparator + Sdk.classPath());
    command.addAll(command.indexOf("-cp"), List.of(options));
    return queue.with(Sdk.JAVA).worker(command);
  }
}
