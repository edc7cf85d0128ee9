package io.querator.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.querator.client.task.JobState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/// In every SDK, a workflow has the effects that its code describes, or it dies with an
/// explanation. The workflows share one worker, because starting it takes most of the time.
@Order(2)
@ExtendWith(Nodes.Shared.class)
@Tag("long")
class WorkflowScenariosIT {
  private static final int ATTEMPTS = 4;

  private final TestQueue queue;
  private final List<Consumer<Driver>> checks = new ArrayList<>();

  WorkflowScenariosIT(Nodes nodes) {
    queue = nodes.queue(Duration.ofHours(1), 1).keeping(ATTEMPTS);
  }

  @Scenario
  void doesWhatItsCodeSays(Sdk sdk) throws Exception {
    cancels();
    caughtErrors();
    repeatedNames();
    loops();
    concurrentWaits();
    values(sdk);
    limits();

    try (Driver worker = queue.with(sdk).worker(10)) {
      assertAll(checks.stream().map(check -> () -> check.accept(worker)));
    }
  }

  private void caughtErrors() {
    workflow("fallback", "fallback:card:bank", "once:ship")
        .reaches(JobState.DEAD)
        .ran("card", "card", "card", "card")
        .hasError("declined card", "error ends the attempt", "attempts and catch Reject");
    workflow("alert", "alert:charge:page", "once:ship").completes("charge", "charge", "ship");
    workflow("swallowed", "try:flaky:x", "once:y").completes("x", "x", "y");
    workflow("limited", "try:attempts:x:2", "once:undo", "pause:p:500").completes("x", "x", "undo");
    // The step has more attempts than its job.
    workflow("patient", "attempts:x:5", "once:undo").completes("x", "x", "x", "x", "x", "undo");
  }

  private void repeatedNames() {
    workflow("step", "once:x", "try:once:x", "once:y").isRejected("used twice", "x");
    workflow("wait", "wait:go", "once:x", "try:wait:go", "once:y")
        .signal("go", true)
        .isRejected("used twice", "x");
    workflow("round", "loop:l:3:wait:go,once:x").signal("go", true).isRejected("used twice", "x");
  }

  private void loops() {
    Workflow rounds =
        workflow("rounds", "once:x", "loop:l:2:once:x,attempts:y:2,pause:p:300,gather:g:1");
    rounds
        .completes("x", "x", "y", "y", "x", "y", "y")
        .prints("round", "0 " + rounds.job.id() + "/l/1/x", "1 " + rounds.job.id() + "/l/2/x");
    checks.add(worker -> assertThat(worker.after("start rounds.1")).hasSize(2));
    checks.add(_ -> assertThat(rounds.job.checkpointNames()).containsOnly("x", "querator:loop:l"));

    workflow("approvals", "loop:l:2:wait:go#,both:x:y")
        .answer("go0")
        .answer("go1")
        .reaches(JobState.COMPLETED);
    checks.add(worker ->
        assertThat(worker.after("ran approvals")).containsExactlyInAnyOrder("x", "y", "x", "y"));
    workflow("nested", "loop:a:2:loop:b:2:once:x").isRejected("cannot be nested");
    workflow("reminder", "nap:short:300:go", "wait:next", "nap:long:3600000:go", "wait:go")
        .answer("next")
        .answer("go")
        .completes()
        .prints("got", "short false", "next true", "long true", "go true");
  }

  private void concurrentWaits() {
    workflow("signals", "all:wait:a,wait:b,once:x").signal("b", true).answer("a").completes("x");
    workflow("renamed", "first:gather:old:1", "gather:new:2").completes().prints("got", "new 3");
    workflow("gathers", "all:gather:a:1,gather:b:2,gather:c:3")
        .completes()
        .prints("got", "a 1", "b 3", "c 6");
    checks.add(worker -> assertThat(worker.after("start gathers.1")).hasSize(3));
  }

  private void values(Sdk sdk) {
    workflow("flag", "flag:go", "once:charge").signal("go", "no").reaches(JobState.DEAD).ran();
    workflow("large", "large:x:1000000", "fail").completes("x").prints("got", "x 1000000");
    workflow("oversized", "once:x", "try:save:s:1100000", "once:y")
        .isRejected("cannot be stored", "x");
    workflow("child", "child:mail", "fail").completes("mail");
    checks.add(worker -> {
      List<String> ids = worker.after("got child mail");
      assertThat(ids)
          .hasSize(2)
          .containsOnly(ids.getFirst())
          .allMatch(id -> id.matches("\"\\w+\""));
    });
    // TypeScript has no types at run time.
    if (sdk != Sdk.TYPESCRIPT && sdk != Sdk.TYPESCRIPT_PROCESSES) {
      workflow("misfit", "try:misfit:charge", "once:undo").isRejected("does not fit", "charge");
    }
  }

  private void limits() {
    new Workflow("result", queue.submit(Job.of("result", "oversized").always()))
        .isRejected("cannot be stored");

    // With their quotes, these signals have 16 MiB, which is as much as a job's steps may have.
    Workflow flooded = workflow("flooded", "once:x", "once:y");
    for (int n = 0; n < 256; n++) {
      flooded.signal("noise" + n, "x".repeat(65_534));
    }
    flooded.completes("x", "y");
  }

  private void cancels() {
    Workflow parent = workflow("parent", "result:child");
    Workflow cleanup = workflow("cleanup", "cleanup:tidy");
    checks.add(worker -> {
      worker.awaitLines("hanging cleanup");
      cleanup.job.handle().cancel();
      Patience.await().until(worker::log, log -> log.contains("use item.gather"));
      parent.job.handle().cancel();
    });
    parent.reaches(JobState.CANCELLED);
    cleanup.reaches(JobState.CANCELLED).ran();
    checks.add(worker -> assertThat(worker.log()).contains("does not run", "tidy"));
  }

  private Workflow workflow(String name, String... script) {
    return new Workflow(name, queue.submit(Job.scripted(name, script)));
  }

  /// A submitted job. What is expected of it is checked in order, once the worker runs.
  private final class Workflow {
    private final String name;
    private final Submitted job;

    Workflow(String name, Submitted job) {
      this.name = name;
      this.job = job;
    }

    /// Sends a signal before the job starts.
    Workflow signal(String signal, Object value) {
      job.handle().signal(signal, value);
      return this;
    }

    /// Sends a signal when the job waits for it.
    Workflow answer(String signal) {
      return check(_ -> {
        Patience.await()
            .alias(name)
            .until(job.handle()::awaitedSignals, names -> names.contains(signal));
        assertThat(job.handle().signal(signal, true)).as(name).isTrue();
      });
    }

    Workflow completes(String... steps) {
      return reaches(JobState.COMPLETED).ran(steps);
    }

    Workflow isRejected(String error, String... steps) {
      return reaches(JobState.DEAD)
          .ran(steps)
          .hasError(error)
          .check(worker -> assertThat(worker.after("start " + name)).as(name).containsOnly("1"));
    }

    Workflow hasError(String... parts) {
      return check(
          _ -> assertThat(job.handle().status().item().getError()).as(name).contains(parts));
    }

    Workflow reaches(JobState state) {
      Set<JobState> ends = Set.of(JobState.COMPLETED, JobState.DEAD, JobState.CANCELLED);
      return check(_ -> {
        var status =
            Patience.await()
                .alias(name)
                .until(job.handle()::status, now -> ends.contains(now.state()));
        assertThat(status.state()).as("%s: %s", name, status.item().getError()).isEqualTo(state);
      });
    }

    Workflow ran(String... steps) {
      return check(
          worker -> assertThat(worker.after("ran " + name)).as(name).containsExactly(steps));
    }

    /// Replays may repeat these lines.
    Workflow prints(String event, String... lines) {
      return check(
          worker -> assertThat(worker.after(event + " " + name)).as(name).containsOnly(lines));
    }

    private Workflow check(Consumer<Driver> check) {
      checks.add(check);
      return this;
    }
  }
}
