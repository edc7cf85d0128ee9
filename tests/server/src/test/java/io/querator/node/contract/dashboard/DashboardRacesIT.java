package io.querator.node.contract.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.Call;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListRequest;
import io.querator.client.message.Subscription;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.Browser;
import io.querator.node.contract.DashboardTab;
import io.querator.node.contract.JobNodes.Database;
import io.querator.node.contract.TestNodes;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// The dashboard's forms, while their queue is changed through another node.
@Tag("long")
@ParameterizedClass
@MethodSource("nodes")
final class DashboardRacesIT {
  @AutoClose private static Browser browser;

  @AutoClose private final ApiClient api;
  private final TestQueue queue;
  private final DashboardTab tab;

  DashboardRacesIT(TestNodes nodes) {
    api = new ApiClient(nodes::last);
    queue = TestQueue.create(api, TestServer.freshName(), info -> info.setRequestedPartitions(3));
    tab = new DashboardTab(browser.newPage());
    tab.load(nodes.first());
  }

  static Stream<TestNodes> nodes() {
    return Stream.of(TestNodes.one(Database.POSTGRES), TestNodes.three(Database.POSTGRES));
  }

  @BeforeAll
  static void startBrowser() {
    browser = Browser.start();
  }

  /// The browser logs each refused call.
  @AfterEach
  void hasNoOtherProblems() {
    assertThat(tab.takeProblems()).allMatch(problem -> problem.contains("status of 400"));
    tab.page().close();
  }

  private void press(String page, String button) {
    tab.open("#/queue/" + queue.name() + page);
    tab.press(button);
  }

  private void beforeNext(Call<?, ?> call, Runnable action) {
    AtomicBoolean done = new AtomicBoolean();
    tab.page()
        .route(
            "**" + call.path(),
            route -> {
              if (!done.getAndSet(true)) {
                action.run();
              }
              route.resume();
            });
  }

  private void answerWithName() {
    tab.fill("sure", queue.name());
    tab.yes().click();
  }

  private boolean exists() {
    return api.send(Call.QUEUES_INFO, QueuesInfoRequest.newBuilder().setQueueName(queue.name()))
        .ok();
  }

  @Test
  void asksAgainBeforeItDeletesAQueueThatHasGrown() {
    queue.produce("a");
    press("", "Delete…");
    tab.awaitText("It has 1 item,");

    queue.produce("b", "c");
    answerWithName();

    tab.awaitText("It has 3 items");
    assertThat(queue.total()).isEqualTo(3);
    queue.produce("d");
    answerWithName();
    tab.page().getByText(queue.name() + " was deleted").waitFor();
    assertThat(exists()).isFalse();
  }

  @Test
  void forcesNoDeletionAfterItHasShownAnEmptyQueue() throws Exception {
    press("", "Delete…");
    tab.awaitText("It is empty.");

    beforeNext(Call.QUEUES_DELETE, () -> queue.produce("a", "b"));
    answerWithName();

    tab.awaitText("It has 2 items");
    assertThat(queue.total()).isEqualTo(2);
    assertThat(tab.barriers()).isEmpty();
  }

  @Test
  void asksAgainBeforeItDeletesAnEmptyDeadLetterQueue() {
    TestQueue.create(api, TestServer.freshName(), info -> info.setDeadQueue(queue.name()));
    press("", "Delete…");

    answerWithName();

    tab.awaitText("is the dead-letter queue of another queue");
    tab.fill("sure", queue.name());
    tab.confirm();
    assertThat(exists()).isFalse();
  }

  @Test
  void asksAgainBeforeItRemovesMoreItems() {
    press("", "Remove items");
    tab.awaitText("0 waiting items");

    queue.produce("a", "b");
    tab.yes().click();

    tab.awaitText("2 waiting items");
    assertThat(queue.total()).isEqualTo(2);
    tab.confirm();
    assertThat(queue.total()).isZero();
  }

  @Test
  void doesNotReportAnItemAsDeletedThatHasRunMeanwhile() {
    queue.produce("a", "b");
    tab.open("#/queue/" + queue.name() + "/waiting");
    tab.page().getByLabel("Select all").check();
    tab.press("Delete 2");

    queue.complete(queue.lease(1));
    tab.confirm();

    tab.page().getByText("Deleted 1 of 2").waitFor();
    assertThat(queue.total()).isZero();
  }

  @Test
  void deletesNoItemThatArrivesAfterTheCount() {
    queue.produceKinds(110);
    tab.open("#/queue/" + queue.name() + "/waiting");
    tab.page().getByLabel("Select all").check();
    tab.press("Delete all 110");

    tab.awaitText("110 items will be deleted");
    queue.produce("a", "b");
    tab.fill("sure", queue.name());
    tab.confirm();

    assertThat(queue.total()).isEqualTo(2);
  }

  @Test
  void savesOnlyTheEditedSettings() {
    press("", "Settings");
    QueuesPutRequest.Builder put = QueuesPutRequest.newBuilder().setQueueName(queue.name());
    api.ok(Call.QUEUES_PUT, put.clone().setLeaseTimeout("7m").setReference("while it was open"));
    beforeNext(Call.QUEUES_UPDATE, () -> api.ok(Call.QUEUES_PUT, put.clone().setMaxAttempts(4)));

    tab.fill("expire_timeout", "9h");
    tab.confirm();

    assertThat(queue.info())
        .returns("9h0m0s", QueueInfo::getExpireTimeout)
        .returns("7m0s", QueueInfo::getLeaseTimeout)
        .returns("while it was open", QueueInfo::getReference)
        .returns(4, QueueInfo::getMaxAttempts);
  }

  @Test
  void pausesAScheduleWithoutUndoingItsChange() {
    Schedule.Builder schedule = Schedule.newBuilder().setQueueName(queue.name()).setName("digest");
    api.ok(Call.SCHEDULES_PUT, schedule.clone().setEvery("1h"));
    tab.open("#/queue/" + queue.name());
    tab.press("digest", "Pause…");
    beforeNext(
        Call.SCHEDULES_PUT, () -> api.ok(Call.SCHEDULES_PUT, schedule.clone().setEvery("2h")));

    tab.confirm();

    assertThat(
            api.ok(
                    Call.SCHEDULES_LIST,
                    SchedulesListRequest.newBuilder().setQueueName(queue.name()))
                .getItems(0))
        .returns("2h0m0s", Schedule::getEvery)
        .returns(true, Schedule::getPaused);
  }

  @Test
  void showsTheWarningsOfAnAction() {
    TestQueue source = TestQueue.create(api, TestServer.freshName(), info -> info.setKeep("1h"));
    api.ok(
        Call.SUBSCRIPTIONS_PUT,
        Subscription.newBuilder().setQueueName(source.name()).setTo(queue.name()));
    press("", "Delete…");

    answerWithName();

    tab.page().getByText("subscribe again").waitFor();
    assertThat(exists()).isFalse();
  }
}
