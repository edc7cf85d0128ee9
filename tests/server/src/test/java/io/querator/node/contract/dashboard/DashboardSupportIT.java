package io.querator.node.contract.dashboard;

import static io.querator.node.contract.CheckpointCalls.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Page;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.message.Schedule;
import io.querator.client.message.ScheduleRequest;
import io.querator.client.message.SchedulesListRequest;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.ChainCalls.Leased;
import io.querator.node.contract.CheckpointCalls;
import io.querator.node.contract.DashboardTab;
import io.querator.node.contract.StepRecords;
import io.querator.node.contract.TestServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Finding a customer's job and checking a schedule, in a real browser.
@Tag("long")
class DashboardSupportIT extends DashboardWorkflows {
  private static final String RIGHT_TO_LEFT = Character.toString(0x202E);
  private static final String MARKUP = "<img src=x>";
  private static final String RUNS = "[aria-labelledby=runs]";

  private static Schedule schedule(ChainCalls node, String queue, String name) {
    return node.client()
        .putSchedule(
            Schedule.newBuilder()
                .setQueueName(queue)
                .setName(name)
                .setCron("0 0 29 2 *")
                .setTimeZone("Europe/Berlin")
                .setJitter("5s")
                .setNote(MARKUP)
                .setItem(
                    ChainCalls.to("", "sales figures")
                        .setTenant("acme")
                        .setPriority(2)
                        .putHeaders("a", "b"))
                .build());
  }

  private static Leased run(ChainCalls node, String queue, String name) {
    node.client()
        .runSchedule(ScheduleRequest.newBuilder().setQueueName(queue).setName(name).build());
    return node.lease(queue);
  }

  private static void kill(ChainCalls node, Leased job, String error) {
    CheckpointCalls jobs = new CheckpointCalls(node, job.queue());
    int before = jobs.deadLetters().size();
    node.fail(job, error, true);
    await()
        .atMost(PATIENCE)
        .until(() ->
            jobs.deadLetters().size() > before && node.figures(job.queue()).getScheduled() == 0);
  }

  private Schedule stored(String queue) {
    return client
        .schedules(SchedulesListRequest.newBuilder().setQueueName(queue).build())
        .getItems(0);
  }

  @Test
  void findsATextInThePayloadsOfAllStatesAndQueues() throws IOException {
    String queue = keeping("carts");
    String customer = "Ann \"" + MARKUP;
    String payload = customer + RIGHT_TO_LEFT + "W".repeat(300) + "the end";
    calls.produce(queue, payload);
    calls.complete(calls.lease(queue), "");
    calls.produce(queue, payload);
    kill(calls, calls.lease(queue), MARKUP);
    calls.produce(queue, "Ann Other");
    calls.produce(calls.queue(), ChainCalls.to("", payload).setDelay("1h"));

    search(customer);
    tab.awaitText("No queue has this name");
    tab.assertFits("offer to search");
    tab.press("Search payloads");

    tab.awaitText("3 items found.");
    assertThat(tab.text("tbody"))
        .containsSubsequence("Delayed", "Dead letter", "Completed")
        .contains(customer)
        .doesNotContain(RIGHT_TO_LEFT, "the end", "Other");
    assertThat(page.locator("img").count()).isZero();
    tab.assertFits("matches");

    tab.open("#/queue/carts/kept");
    assertThat(tab.text("tbody")).contains(customer).doesNotContain(RIGHT_TO_LEFT);
    tab.assertFits("payloads in a list");
    search("payload:\"the end\"");
    tab.awaitText("2 items found.");
  }

  @Test
  void showsTheOutcomesOfASchedulesRuns() throws IOException {
    String queue = keeping("reports");
    String name = "nightly/" + MARKUP;
    schedule(calls, queue, name);
    schedule(calls, queue, "other");
    for (int i = 0; i < 14; i++) {
      calls.complete(run(calls, queue, name), "");
    }
    for (int i = 0; i < 8; i++) {
      kill(calls, run(calls, queue, name), "no disk " + MARKUP + RIGHT_TO_LEFT);
    }
    run(calls, queue, "other");

    tab.open("#/queue/" + queue);
    tab.awaitText("dead no disk " + MARKUP);
    tab.assertFits("schedules");
    tab.press("nightly");

    tab.awaitText("The latest 20 runs found: 8 dead, 12 completed.");
    assertThat(tab.text(RUNS)).contains(MARKUP).doesNotContain(RIGHT_TO_LEFT);
    assertThat(page.locator("img").count()).isZero();
    tab.assertFits("runs");
  }

  @Test
  void findsDeadRunsWithoutKeepInASharedDeadLetterQueue() {
    String queue = calls.queue();
    String other = calls.queue(request -> request.setDeadQueue(queue + "-dead"));
    for (String one : List.of(queue, other)) {
      schedule(calls, one, "nightly");
      calls.fail(run(calls, one, "nightly"), "no disk", true);
    }
    await()
        .atMost(PATIENCE)
        .until(() ->
            new CheckpointCalls(calls, queue).deadLetters().size() == 2
                && calls.figures(queue).getScheduled() == 0);

    tab.open("#/queue/" + queue);
    tab.awaitText("dead letter no disk");
    tab.press("nightly");

    tab.awaitText("1 run found: 1 dead.");
    assertThat(tab.text(RUNS)).contains("Completed runs are not listed");
    assertThat(tab.takeProblems()).allMatch(problem -> problem.contains("items.find"));
  }

  @Test
  void runsAndPausesAScheduleWithoutChangingIt() {
    String queue = calls.keeping();
    Schedule first = schedule(calls, queue, "nightly");
    tab.open("#/schedule/" + queue + "/nightly");
    Schedule deployed = client.putSchedule(first.toBuilder().setNote("deployed since").build());

    tab.press("Pause");
    tab.confirm();
    assertThat(stored(queue).getPaused()).isTrue();
    tab.press("Resume");
    tab.confirm();
    assertThat(stored(queue)).isEqualTo(deployed);

    tab.press("Run now");
    tab.confirm();
    tab.awaitText("1 run found: 1 waiting.");
    tab.press("Run now");
    tab.yes().click();
    tab.awaitText("The run was skipped");
  }

  @Test
  void hidesPayloadsAndOffersAReadOnlyKeyNoActions() throws IOException {
    try (TestServer guarded =
            TestServer.start("--access-mode=keys", "--dashboard-hide-payloads=true");
        QueratorClient admin =
            new QueratorClient(
                ClientSettings.builder(List.of(guarded.uri()))
                    .apiKey(key(guarded, "*", "queue.*"))
                    .build());
        Page other = browser.newPage()) {
      ChainCalls node = new ChainCalls(admin);
      String queue = node.keeping();
      schedule(node, queue, "nightly");
      Leased job = run(node, queue, "nightly");
      new StepRecords(new CheckpointCalls(node, queue)).rejected(job, "render", "no disk");
      kill(node, job, "no disk");
      DashboardTab user = new DashboardTab(other);
      other.navigate(guarded.uri() + "/#/find?text=payload:sales");
      user.fill("key", key(guarded, "*", "queue.stats"));
      user.confirm();

      user.awaitText("1 item found.");
      assertThat(other.content()).contains("13 bytes").doesNotContain("sales figures");
      user.assertFits("hidden matches");
      for (String path :
          List.of(
              "queue/%s",
              "schedule/%s/nightly", "queue/%s-dead/waiting", "item/%s/" + job.item().getId())) {
        user.open("#/" + path.formatted(queue));
        user.awaitText("no disk");
        assertThat(other.content())
            .as(path)
            .doesNotContain("sales figures", "Run now", "Pause", "Rerun");
      }
      assertThat(user.takeProblems()).allMatch(problem -> problem.contains("401"));
    }
  }
}
