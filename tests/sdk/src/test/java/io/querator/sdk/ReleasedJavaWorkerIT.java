package io.querator.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.task.JobState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Workers with the released Java client and with today's client share a queue during a deploy.
@Order(2)
@ExtendWith(Nodes.Shared.class)
final class ReleasedJavaWorkerIT {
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
  void sharesWorkflowsWithBothModesOfTheLastRelease(Nodes nodes, @TempDir Path directory)
      throws Exception {
    List<String> released = new ReleasedDrivers(directory).build(Sdk.JAVA);
    TestQueue queue = nodes.queue(Duration.ofHours(1), 1).keeping(3);
    Submitted upgraded = queue.submit(Job.scripted("upgraded", SAGA));
    Submitted caught = queue.submit(Job.scripted("caught", "fallback:card:bank", "wait:go"));
    List<String> steps = new ArrayList<>();
    try (Driver old = queue.with(Sdk.JAVA).worker(released, 1)) {
      awaitGo(upgraded);
      awaitGo(caught);
      old.stop();
      steps.addAll(old.after("ran"));
    }

    Submitted downgraded = queue.submit(Job.scripted("downgraded", SAGA));
    Submitted limited = queue.submit(Job.scripted("limited", "attempts:card:5", "wait:go"));
    try (Driver current = queue.with(Sdk.JAVA).worker(Sdk.JAVA.driver(), 1)) {
      finish(upgraded);
      finish(caught);
      awaitGo(downgraded);
      awaitGo(limited);
      try (Driver old = queue.with(Sdk.JAVA).worker(strict(released), 1)) {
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

  private static List<String> strict(List<String> driver) {
    List<String> command = new ArrayList<>(driver);
    command.add(command.indexOf("-cp"), "-Ddriver.strict=true");
    return command;
  }
}
