package io.querator.node.contract.dashboard;

import static io.querator.node.contract.Browser.PATIENCE;
import static io.querator.node.contract.ChainCalls.to;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import io.querator.client.Call;
import io.querator.client.message.APIKeysListRequest;
import io.querator.client.message.ClusterNodeRequest;
import io.querator.client.message.FailureHandler;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.task.Job;
import io.querator.client.task.TaskQueue;
import io.querator.client.task.Tasks;
import io.querator.client.work.Reject;
import io.querator.client.work.SplitOptions;
import io.querator.client.work.Worker;
import io.querator.node.contract.ChainCalls.Leased;
import io.querator.node.contract.CheckpointCalls;
import io.querator.node.contract.DashboardTab;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each action affects what its dialog showed, and reports what happened.
@Tag("long")
final class DashboardActionsIT extends DashboardWorkflows {
  private static final String DIALOG = "dialog[open]";

  record Input(int number) {}

  private void produce(String queue, int items, QueueProduceItem.Builder item) {
    client.produce(
        QueueProduceRequest.newBuilder()
            .setQueueName(queue)
            .addAllItems(Collections.nCopies(items, item.build()))
            .build());
  }

  private TestQueue queue(String name) {
    return new TestQueue(server.api(), name);
  }

  private void filter(String words) {
    page.getByLabel("Find items").fill(words);
    page.keyboard().press("Enter");
  }

  private void awaitNote(String text) {
    page.locator(".note").getByText(text).waitFor();
  }

  /// The browser logs each call that is refused or lost.
  private void assertOnlyFailed(String call) {
    assertThat(tab.takeProblems()).isNotEmpty().allMatch(problem -> problem.contains(call));
  }

  @Test
  void deletesOnlyTheCountedItemsOfExactlyOneKind() throws IOException {
    String queue = calls.queue();
    produce(queue, 150, to("", "").setKind("email").setReference("order-170"));
    produce(queue, 40, to("", "").setKind("email-receipt").setReference("order-17"));
    tab.open("#/queue/" + queue + "/waiting");

    filter("reference:order-17");
    tab.awaitText("40 found among 190");
    filter("kind:*-rec* reference:order-1*");
    tab.awaitText("40 found among 190");
    filter("kind:email");
    tab.awaitText("100 found among 100");
    page.getByLabel("Select all").check();
    tab.press("Delete all that match");
    tab.awaitText("150 items will be deleted");
    assertThat(tab.text(DIALOG)).contains(queue, "Kind is email");
    tab.assertFits("delete all that match");
    calls.produce(queue, to("", "").setKind("email"));
    tab.fill("sure", queue);
    tab.confirm();

    awaitNote("Deleted 150 items");
    assertThat(queue(queue).items())
        .extracting(StorageItem::getKind)
        .hasSize(41)
        .containsOnlyOnce("email");
  }

  @Test
  void asksBeforeASettingDeletesTheHistoryOrTheDeadItems() throws IOException {
    String queue = calls.keeping();
    produce(queue, 20, to("", ""));
    complete(queue, 20);
    tab.open("#/queue/" + queue);
    tab.press("Settings");

    tab.fill("keep", "1 ms");
    tab.yes().click();
    tab.awaitText("20 of 20 kept items will be deleted");
    page.getByText("Go back").click();
    tab.fill("keep", "");
    tab.fill("dead_queue", "");
    tab.yes().click();

    tab.awaitText("All 20 kept items will be deleted");
    tab.awaitText("Items that die or expire will be deleted");
    tab.assertFits("settings that delete");
    assertThat(tab.yes().isDisabled()).isTrue();
    assertThat(calls.figures(queue).getKept()).isEqualTo(20);
    tab.fill("sure", queue);
    tab.confirm();
    await().atMost(PATIENCE).until(() -> calls.figures(queue).getKept() == 0);
    assertThat(queue(queue).info().getDeadQueue()).isEmpty();
  }

  private void retryAll(String queue, int items) {
    calls.lease(queue, items).forEach(one -> calls.fail(one, "busy", false));
  }

  @Test
  void followsSelectedItemsThatAWorkerRetries() {
    String queue = calls.queue();
    produce(queue, 3, to("", "").setKind("mail"));
    retryAll(queue, 3); // The listed ids then differ from the origins.
    tab.open("#/queue/" + queue + "/waiting");
    String link = page.locator("tbody a").first().getAttribute("href");
    page.getByLabel("Select all").check();
    tab.press("Delete 3");

    retryAll(queue, 3);
    try (Page other = browser.newPage()) {
      other.navigate(server.uri() + "/" + link);
      other.locator("h1 .tag:text-is('waiting')").waitFor();
    }
    tab.confirm();

    awaitNote("Deleted 3 items");
    assertThat(queue(queue).total()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sparesTheRecordsOfSelectedItemsThatEndMeanwhile(boolean wereRetried) {
    String queue = calls.keeping();
    produce(queue, 4, to("", ""));
    if (wereRetried) {
      retryAll(queue, 4);
    }
    pressDelete(queue + "/waiting", 4);

    complete(queue, 1);
    calls.fail(calls.lease(queue), "card declined", true);
    calls.lease(queue);
    tab.confirm();

    awaitNote("Deleted 2 of 4 items");
    await().atMost(PATIENCE).until(() -> queue(queue).total() == 0);
    assertThat(kept(queue)).isEqualTo(2);

    pressDelete(queue + "/kept", 2);
    tab.confirm();
    awaitNote("Deleted 2 items");
    assertThat(kept(queue)).isZero();
  }

  /// Previous release: a cluster that has one of its nodes refuses `skip_ended`.
  @Test
  void asksAgainIfTheClusterCannotSpareEndedJobs() {
    String queue = calls.keeping();
    produce(queue, 1, to("", ""));
    String tooOld = "{\"message\":\"too old\",\"details\":{\"reason\":\"too-old\"}}";
    page.route(
        "**" + Call.STORAGE_ITEMS_DELETE.path(),
        route -> {
          if (requireNonNull(route.request().postData()).contains("skip_ended")) {
            route.fulfill(new Route.FulfillOptions().setStatus(400).setBody(tooOld));
          } else {
            route.resume();
          }
        });
    pressDelete(queue + "/waiting", 1);

    tab.yes().click();
    tab.awaitText("also deletes and counts the kept records");
    assertThat(queue(queue).total()).isOne();
    tab.confirm();

    awaitNote("Deleted 1 item");
    assertThat(queue(queue).total()).isZero();
    assertOnlyFailed("items.delete");
  }

  private void pressDelete(String list, int items) {
    tab.open("#/queue/" + list);
    page.getByLabel("Select all").check();
    tab.press("Delete " + items);
  }

  private int kept(String queue) {
    return client
        .searchItems(
            StorageItemsSearchRequest.newBuilder().setQueueName(queue).setState("kept").build())
        .getItemsCount();
  }

  private void kill(String queue, int items, String reference) {
    int before = queue(queue + "-dead").total();
    produce(queue, items, to("", "").setKind("charge").setReference(reference));
    calls.lease(queue, items).forEach(one -> calls.fail(one, "card declined", true));
    await().atMost(PATIENCE).until(() -> queue(queue + "-dead").total() == before + items);
  }

  @Test
  void redrivesNoItemThatDiesWhileTheDialogIsOpen() throws IOException {
    String queue = calls.queue();
    kill(queue, 4, "confirmed");
    tab.open("#/dead/" + queue + "-dead");
    tab.press("card declined", "Redrive");
    tab.awaitText("4 would be moved");
    assertThat(tab.text(DIALOG)).contains(queue + "-dead", "charge", "card declined");
    tab.assertFits("redrive");

    kill(queue, 150, "later");
    tab.confirm();

    awaitNote("4 items redriven");
    assertThat(queue(queue).items())
        .extracting(StorageItem::getReference)
        .containsExactly("confirmed", "confirmed", "confirmed", "confirmed");
  }

  @Test
  void saysThatARedriveMovedFewerItemsThanWereConfirmed() {
    String queue = calls.queue();
    kill(queue, 4, "");
    tab.open("#/dead/" + queue + "-dead");
    tab.press("Redrive all");
    tab.awaitText("4 would be moved");

    complete(queue + "-dead", 1);
    tab.confirm();

    awaitNote("3 of 4 items redriven");
    assertThat(queue(queue).total()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(ints = {-2, 2})
  void replaysTheLastHourAlthoughTheBrowsersClockIsWrong(int hours) {
    String queue = calls.keeping();
    String copies = calls.queue();
    produce(queue, 3, to("", ""));
    complete(queue, 3);
    try (Page other = browser.newPage()) {
      other.clock().setFixedTime(Instant.now().plus(Duration.ofHours(hours)).toEpochMilli());
      DashboardTab skewed = new DashboardTab(other);
      skewed.load(server.uri());
      skewed.open("#/queue/" + queue);

      skewed.press("Replay");
      skewed.fill("to", copies);
      skewed.fill("hours", "1");
      skewed.confirm();
    }

    await().atMost(PATIENCE).until(() -> queue(copies).total() == 3);
  }

  @Test
  void saysWhetherACancelRunsAFailureHandler() {
    String queue =
        calls.queue(request ->
            request
                .setKeep("1h")
                .addFailureHandlers(FailureHandler.newBuilder().setKind("order").setFinal(true)));
    open(queue, calls.produce(queue, to("", "").setKind("note").setDelay("1h")));
    tab.press("Cancel");
    tab.awaitText("this queue has no failure handler for this item");

    open(queue, calls.produce(queue, to("", "").setKind("order")));
    tab.press("Cancel");
    tab.awaitText("The failure handler order.on_failure runs");
    tab.confirm();

    assertThat(calls.lease(queue).item().getKind()).isEqualTo("order.on_failure");
  }

  @Test
  void warnsThatAJoinDiesWithoutItsPartsAndThenOffersOnlyARestart() throws Exception {
    TaskQueue films = TaskQueue.named(TestServer.freshName()).keep(Duration.ofHours(1));
    var film = films.task("film", Input.class, Integer.class);
    var segment = films.task("segment", Input.class, Integer.class);
    AtomicBoolean isFixed = new AtomicBoolean();
    try (Tasks tasks = new Tasks(client);
        Worker _ =
            tasks
                .worker()
                .handle(
                    film,
                    item ->
                        item.gather(
                            "segments",
                            List.of(segment.item(new Input(1))),
                            SplitOptions.DEFAULTS.requireSuccess(),
                            Integer.class,
                            _ -> 7))
                .handle(
                    segment,
                    _ -> {
                      if (!isFixed.get()) {
                        throw new Reject("no audio");
                      }
                      return 1;
                    })
                .build()
                .start()) {
      Job<Integer> job = tasks.enqueue(film, new Input(1));
      open(job.queue(), job.id());
      tab.awaitText("Retry failed parts");

      tab.press("Stop waiting");
      tab.awaitText("Stop waiting for the parts?");
      assertThat(tab.text(DIALOG)).contains("so the job dies", "Retry failed parts");
      tab.assertFits("stop waiting");
      tab.confirm();

      awaitState("dead");
      tab.awaitText("Restart…");
      assertThat(tab.text("main .buttons")).doesNotContain("Rerun", "Resume", "Retry", "Redrive");
      assertThat(tab.text(".why")).doesNotContain("rerun");
      isFixed.set(true);
      tab.press("Restart");
      tab.confirm();
      awaitState("completed");
    }
  }

  @Test
  void producesOneItemAlthoughAResponseIsLost() {
    String queue = calls.queue();
    tab.open("#/queue/" + queue);
    tab.press("Produce an item");
    page.route(
        "**" + Call.QUEUE_PRODUCE.path(),
        route -> {
          route.fetch();
          route.abort();
        },
        new Page.RouteOptions().setTimes(1));

    tab.yes().click();
    tab.awaitText("The action may still have succeeded");
    tab.confirm();

    awaitNote("The earlier attempt had already added the item");
    assertThat(queue(queue).total()).isOne();
    assertOnlyFailed("queue.produce");
  }

  @Test
  void deletesTheOnlyAdminKeyAndDrainsTheOnlyNodeOnlyByForce() throws IOException {
    try (TestServer guarded = TestServer.start("--access-mode=keys", "--name=only");
        Page other = browser.newPage()) {
      DashboardTab admin = new DashboardTab(other);
      admin.load(guarded.uri());
      admin.fill("key", Files.readString(guarded.folder().resolve("admin-key")).strip());
      admin.confirm();

      admin.open("#/cluster");
      admin.press("Drain");
      admin.yes().click();
      admin.awaitText("No other node is active");
      assertThat(guarded.api().get("/health/ready").status()).isEqualTo(200);
      admin.fill("sure", "force");
      admin.confirm();
      await().atMost(PATIENCE).until(() -> guarded.api().get("/health/ready").status() == 503);
      guarded.api().ok(Call.CLUSTER_UNDRAIN, ClusterNodeRequest.newBuilder().setNode("only"));

      admin.open("#/access");
      admin.press("first key", "Delete…");
      admin.awaitText("You are signed in with this key");
      admin.yes().click();
      admin.awaitText("No API key with all permissions would be left");
      var list = APIKeysListRequest.newBuilder();
      assertThat(guarded.api().ok(Call.APIKEYS_LIST, list).getItemsList()).hasSize(1);
      admin.fill("sure", "force");
      admin.yes().click();
      await()
          .atMost(PATIENCE)
          .until(() -> guarded.api().send(Call.APIKEYS_LIST, list).status() == 401);
    }
  }

  @Test
  void warnsThatARetryOfTheLastAttemptKillsTheItem() {
    String queue = calls.queue(request -> request.setMaxAttempts(1));
    String id = calls.produce(queue, "");
    calls.lease(queue);
    open(queue, id);

    tab.press("Retry");
    tab.awaitText("This is its last attempt");
    tab.confirm();

    await().atMost(PATIENCE).until(() -> queue(queue + "-dead").total() == 1);
  }

  private void assertRefusedAt(String field, String typed, String text) {
    String before = page.locator("#" + field).inputValue();
    tab.fill(field, typed);
    tab.yes().click();

    Locator refusal = page.locator("#" + field + "[aria-invalid]:focus + .refused");
    assertThat(refusal.innerText()).contains(text);
    assertThat(requireNonNull(refusal.boundingBox()).y).isBetween(0.0, 380.0);
    tab.fill(field, before);
  }

  @Test
  void showsARefusalAtItsFieldAndAcceptsWhatThePagePrints() {
    String queue = calls.queue(request -> request.setKeep("30d"));
    tab.open("#/queue/" + queue);
    assertThat(tab.text(".facts")).contains("30 d").doesNotContain("720");
    page.setViewportSize(360, 400);
    tab.press("Settings");
    assertThat(page.locator("#keep").inputValue()).isEqualTo("30 d");

    assertRefusedAt("max_attempts", "many", "Enter a whole number.");
    assertRefusedAt("retry_factor", "double", "Enter a number.");
    assertRefusedAt("lease_timeout", "soon", "Enter a duration with a unit");
    assertRefusedAt("keep", "for ever", "Enter a duration with a unit");
    assertRefusedAt("requested_partitions", "-1", "less than 1");
    assertRefusedAt("dead_queue", "nowhere", "nowhere");
    tab.fill("lease_timeout", "1 min 30 s");
    tab.fill("max_attempts", "1,000");
    tab.confirm();

    assertThat(queue(queue).info())
        .returns("1m30s", QueueInfo::getLeaseTimeout)
        .returns(1000, QueueInfo::getMaxAttempts)
        .returns("720h0m0s", QueueInfo::getKeep);
    assertThat(page.evaluate("document.activeElement.id")).isEqualTo("main");
    assertOnlyFailed("queues.update");
  }

  @Test
  void keepsAMistypedFilterAndFindsAReferenceByABareWord() {
    String queue = calls.keeping();
    String reference = "order-" + "17".repeat(40);
    kill(queue, 1, reference);
    calls.produce(queue, to("", "").setKind("email").setReference(reference));
    tab.open("#/queue/" + queue + "/waiting");

    filter("older:soon");
    tab.awaitText("older: needs a duration");
    assertThat(page.getByLabel("Find items").inputValue()).isEqualTo("older:soon");
    filter("knd:email");
    tab.awaitText("“knd:” is not a filter");
    filter("kind:mail");
    tab.awaitText("must match as a whole");
    filter(reference);
    tab.awaitText("1 found among 1");
    Locator cell = page.locator("td:has-text('order-') > span");
    assertThat(cell.evaluate("span => span.scrollWidth > span.clientWidth")).isEqualTo(false);

    tab.open("#/find?queue=" + queue + "&text=" + "reference:" + reference);
    tab.press("Search all queues");
    tab.awaitText("in all queues");
    tab.awaitText("2 items found.");
    assertThat(tab.text("tbody")).containsOnlyOnce("Dead");
  }

  @Test
  void sendsASignalWithoutTheSpacesAroundItsName() {
    CheckpointCalls orders = new CheckpointCalls(calls, calls.keeping());
    String id = orders.produce();
    Leased job = orders.lease();
    orders.waitFor(job, "1h", "approval");
    open(orders.queue(), id);

    tab.press("Send signal");
    tab.fill("name", " approval ");
    page.locator("#type").selectOption("true");
    tab.confirm();

    assertThat(orders.lease().item().getOrigin()).isEqualTo(id);
  }
}
