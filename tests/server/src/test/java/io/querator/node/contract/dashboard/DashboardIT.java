package io.querator.node.contract.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Keyboard;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import io.querator.client.Call;
import io.querator.client.MessageId;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.NamespaceInfo;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueDone;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueTenant;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.RoleBindingCreateRequest;
import io.querator.client.message.RoleCreateRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.StorageItem;
import io.querator.client.message.Subscription;
import io.querator.client.message.UserCreateRequest;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.Browser;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.DashboardTab;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.api.PutQueueIT;
import io.querator.node.contract.queue.TenantItemsIT;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// A node's dashboard, used as a person would in a real browser. The browser console must stay
/// empty.
@TestMethodOrder(OrderAnnotation.class)
class DashboardIT {
  /// A name, a kind, an error: text wherever it comes.
  private static final String MARKUP = "<img/src=x/onerror=alert(1)>";

  /// As long as a name may be, 512 bytes, with quotes, an emoji and right-to-left.
  private static final String ODD = MARKUP + "\"'?#%🎁طلبات" + "W".repeat(465);

  /// Shows or hides the tab, which a browser without a window never does, and counts calls from
  /// then on.
  private static final String SHOWN =
      """
      shown => {
        const send = fetch;
        window.calls = 0;
        window.fetch = (...request) => (window.calls++, send(...request));
        Object.defineProperty(document, 'hidden', {value: !shown, configurable: true});
        document.dispatchEvent(new Event('visibilitychange'));
      }
      """;

  @AutoClose private static Browser browser;
  @AutoClose private static TestServer server;
  private static DashboardTab tab;
  private static Page page;

  @BeforeAll
  static void start() {
    browser = Browser.start();
    server = TestServer.start();
    page = browser.newPage();
    tab = new DashboardTab(page);
    tab.refreshWithoutBackOff();
  }

  @BeforeEach
  void load() {
    page.setViewportSize(1280, 900);
    if (page.url().startsWith(server.uri() + "/")) {
      tab.open("#/");
    } else {
      tab.load(server.uri());
    }
  }

  @AfterEach
  void hasAQuietConsole() {
    assertThat(tab.takeProblems()).isEmpty();
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(Browser.PATIENCE).pollDelay(Duration.ZERO).until(condition);
  }

  /// Leaves the current page first: its next refresh would fail, and show that in the console.
  private static void delete(TestQueue... queues) {
    tab.open("#/");
    List.of(queues).forEach(TestQueue::delete);
  }

  private static String hash(TestQueue queue) {
    return "#/queue/" + URLEncoder.encode(queue.name(), UTF_8);
  }

  private static String hash(TestQueue queue, String item) {
    return "#/item/" + URLEncoder.encode(queue.name(), UTF_8) + "/" + item;
  }

  @Test
  @Order(1)
  void leadsFromAnEmptyNodeToARedrivenItem() {
    TestQueue queue = new TestQueue(server.api(), MARKUP);
    TestQueue dead = new TestQueue(server.api(), "dead");
    tab.awaitText("No queues yet");
    tab.awaitText(
        "curl %s/v1/queue.lease -H 'Content-Type: application/json' -d".formatted(server.uri()));

    tab.press("Create a queue here instead");
    tab.fill("queue_name", "dead");
    page.getByLabel("No dead-letter queue").check();
    tab.confirm();
    tab.awaitText("Items a second");
    tab.open("#/queues");
    tab.press("New queue");
    tab.fill("queue_name", MARKUP);
    tab.fill("lease_timeout", "1h");
    tab.fill("dead_queue", "dead");
    tab.confirm();

    tab.press("Produce an item");
    tab.fill("kind", MARKUP);
    tab.fill("utf8", "{\"account\": 9007199254740993123, \"note\": \"" + MARKUP + "\"}");
    tab.confirm();
    tab.awaitText("1 item is ready");
    String id = queue.leaseOne().getId();
    tab.press("Items");
    tab.press("Leased");
    tab.press(id);
    tab.awaitText("account: 9007199254740993123");
    tab.press("Hex");
    tab.awaitText("7b 22 61 63");

    tab.press("Dead-letter");
    tab.fill("error", "no <b>luck</b>");
    tab.confirm();
    eventually(() -> dead.total() == 1);
    tab.open("#/dead");
    tab.press("no <b>luck</b>", "Redrive");
    tab.confirm();
    assertThat(queue.leaseOne().getKind()).isEqualTo(MARKUP);

    tab.open(hash(dead));
    tab.press("Delete");
    assertThat(tab.yes().isDisabled()).as("it is not deleted by a slip").isTrue();
    tab.fill("sure", "dead");
    tab.yes().click();
    tab.awaitText("is the dead-letter queue of another queue");
    tab.fill("sure", "dead");
    tab.confirm();
    assertThat(tab.takeProblems()).singleElement().asString().contains("400", "queues.delete");
    assertThat(
            server
                .api()
                .send(Call.QUEUES_INFO, QueuesInfoRequest.newBuilder().setQueueName("dead"))
                .status())
        .isEqualTo(400);
  }

  @Test
  void createsTheSameQueueAsTheApi() {
    TestQueue queue = new TestQueue(server.api(), TestServer.freshName());
    tab.open("#/queues");
    tab.press("New queue");
    tab.fill("queue_name", queue.name());
    tab.confirm();
    tab.awaitText("Produce an item");

    PutQueueIT.assertDefaults(server.api(), queue.name());
    delete(queue, new TestQueue(server.api(), queue.name() + "-dead"));
  }

  @Test
  void leadsFromANoticeToTheErrorOfAnItemThatFails() {
    TestQueue queue = server.queue();
    queue.produce("a");
    for (int i = 0; i < 12; i++) {
      queue.retry(TestQueue.retried(queue.leaseOne().getId()).setError("no such mailbox"));
    }

    tab.follow("Most attempts fail in " + queue.name(), "See the errors");
    tab.awaitText("no such mailbox");
    tab.press(queue.items().getFirst().getId());

    tab.awaitText("Details");
    assertThat(tab.text("main")).contains("no such mailbox");
    delete(queue);
  }

  @Test
  void showsTheMessageIdAndAttributesOfAnItemAsText() {
    TestQueue queue = server.queue();
    QueueProduceItem.Builder item = TestQueue.item("a").toBuilder();
    item.addAttributesBuilder().setName(MARKUP).setType("String.html").setText(MARKUP + " value");
    queue.produce(item.build());
    String id = queue.items().getFirst().getId();

    tab.open("#/queues");
    tab.press(queue.name());
    tab.press("Items");
    tab.press(id);

    tab.awaitText("SQS MessageId");
    assertThat(tab.text("[aria-labelledby=facts]"))
        .contains(MessageId.of(id), MARKUP + " value (String.html)");
    delete(queue);
  }

  @Test
  void showsAKeptItemWithItsResultAndReplaysIt() {
    TestQueue queue = server.queue(info -> info.setKeep("1h"));
    TestQueue copies = server.queue();
    queue.produce("a");
    String id = queue.leaseOne().getId();
    server
        .client()
        .complete(
            QueueCompleteRequest.newBuilder()
                .setQueueName(queue.name())
                .addDone(QueueDone.newBuilder().setId(id).setResult(MARKUP))
                .build());

    tab.open(hash(queue, id));
    tab.awaitText("Result");
    assertThat(tab.text("[aria-labelledby=facts]")).contains(MARKUP);
    tab.open(hash(queue) + "/kept");
    tab.awaitText("1 found among 1");
    tab.open(hash(queue));
    tab.press("Replay");
    page.locator("#to").fill(copies.name());
    tab.confirm();

    tab.awaitText("1 subscription");
    eventually(() -> copies.items().size() == 1);
    delete(queue, copies);
  }

  @Test
  void showsSubscriptionsAndKeptItemsFirstOnATopicsPage() {
    TestQueue topic = server.queue(info -> info.setTopic(true));
    TestQueue mail = server.queue();
    server
        .client()
        .subscribe(Subscription.newBuilder().setQueueName(topic.name()).setTo(mail.name()).build());
    topic.produce("a");

    tab.open(hash(topic));

    tab.awaitText("This is a topic with 1 subscription and 1 kept item.");
    assertThat(tab.text("main"))
        .containsSubsequence("See the kept items", mail.name(), "History")
        .doesNotContain("producers", "queue.lease", "consumer");
    page.getByText("See the kept items").click();
    tab.awaitText("1 found among 1");
    delete(topic, mail);
  }

  @Test
  void showsWhetherItemsWithAReferenceRanAndWhatHappenedToThem() {
    ChainCalls calls = new ChainCalls(server.client());
    TestQueue videos = server.queue(info -> info.setKeep("1h").setLeaseTimeout("1h"));
    TestQueue segments = server.queue(info -> info.setKeep("1h").setLeaseTimeout("1h"));
    String reference = TestServer.freshName();
    String film =
        calls.produce(
            videos.name(), QueueProduceItem.newBuilder().setKind("film").setReference(reference));
    calls.fail(calls.lease(videos.name()), "disk full", false);
    calls.fail(calls.lease(videos.name()), MARKUP, false);
    QueueProduceItem.Builder part = ChainCalls.to(segments.name(), "a").setReference(reference);
    calls.split(calls.lease(videos.name()), "", part, part, part);
    List<ChainCalls.Leased> parts = calls.lease(segments.name(), 3);
    calls.complete(parts.get(0), "0.ts");
    calls.fail(parts.get(1), "no audio", true);
    calls
        .client()
        .extend(
            QueueExtendRequest.newBuilder()
                .setQueueName(segments.name())
                .addIds(parts.get(2).item().getId())
                .setProgress("frame 7")
                .build());
    eventually(() -> calls.parts(videos.name(), film).size() == 2);

    tab.open(hash(segments));
    page.getByLabel("Find a queue or an item").fill("reference:" + reference);
    page.keyboard().press("Enter");
    tab.awaitText("3 items found");
    assertThat(tab.text("tbody")).contains("Completed", "Dead", "no audio", "Leased");
    tab.press("Search all queues");
    tab.awaitText("in all queues");
    tab.awaitText("4 items found");
    eventually(() -> !tab.text(".sweep").contains("so far"));
    tab.press("Leased");
    tab.awaitText("frame 7");
    assertThat(tab.text("[aria-labelledby=facts]")).contains("Part 2 of");
    tab.press(film);

    tab.awaitText("1 of 3 parts completed, 1 failed");
    assertThat(page.locator("progress").getAttribute("value")).isEqualTo("2");
    assertThat(tab.text("[aria-labelledby=line]"))
        .contains("Attempt 1 failed", "disk full", "Attempt 2 failed", MARKUP)
        .doesNotContain("Expires");
    tab.press("Stop waiting…");
    tab.awaitText("without the results of 2 of its 3 parts");
    page.keyboard().press("Escape");
    tab.open(hash(segments, parts.get(1).item().getId()));
    tab.awaitText("no audio");
    delete(videos, segments);
  }

  @Test
  void leadsFromRetryingItemsToTheirCauseAndRunsTheWorstOne() throws IOException {
    TestQueue queue = server.queue();
    queue.imported(
        StorageItem.newBuilder().setReference("easy").setAttempts(1),
        StorageItem.newBuilder().setReference("worst").setAttempts(8),
        StorageItem.newBuilder().setReference("other"));
    int order = 0;
    for (QueueLeaseItem item : queue.lease(3).getItemsList()) {
      String error = "<b>timeout</b> for order " + ++order + "\n  at send(mail.js:7)";
      queue.retry(TestQueue.retried(item.getId()).setDelay("1h").setError(error));
    }

    tab.open("#/");
    tab.awaitText("Most frequent error (3 of 3 failed items): <b>timeout</b> for order <n>");
    tab.follow("Items are retrying in " + queue.name(), "See the errors");
    page.getByText("Stack trace").click();
    assertThat(tab.text("[aria-labelledby=causes]")).contains("at send(mail.js:7)");
    assertThat(tab.text("[aria-labelledby=most] tbody"))
        .containsSubsequence("worst", "easy", "other");
    tab.assertFits("failures");
    tab.press("3 items");
    tab.awaitText("3 with the most attempts among 3");
    assertThat(tab.text("main tbody")).containsSubsequence("worst", "easy", "other");
    tab.assertFits("retrying items");
    tab.press("Retry now");
    tab.confirm();

    assertThat(queue.lease(3).getItemsList())
        .extracting(QueueLeaseItem::getReference)
        .containsExactly("worst");
    delete(queue);
  }

  @Test
  void groupsDeadItemsByCauseAndRedrivesSelectedOnes() {
    TestQueue dead = server.queue();
    TestQueue queue = server.queue(info -> info.setDeadQueue(dead.name()));
    queue.produce(IntStream.rangeClosed(1, 30).mapToObj(Integer::toString).toArray(String[]::new));
    queue.retry(
        queue.lease(30).getItemsList().stream()
            .map(item ->
                TestQueue.retried(item.getId())
                    .setDead(true)
                    .setError("gateway timeout for order " + item.getBytes().toStringUtf8()))
            .toList());
    eventually(() -> dead.total() == 30);

    tab.open("#/dead/" + dead.name());
    tab.awaitText("30 dead items, 1 cause");
    tab.press("30");
    tab.awaitText("30 with this cause found among 30");
    assertThat(page.locator("td[data-l=Attempts]").allInnerTexts()).containsOnly("1");
    dead.items()
        .subList(4, 7)
        .forEach(item -> page.locator("[aria-label='Select " + item.getId() + "']").check());
    tab.press("Redrive 3");
    tab.confirm();

    eventually(() -> queue.total() == 3);
    assertThat(TestQueue.payloads(queue.items())).containsExactly("5", "6", "7");
    delete(queue, dead);
  }

  @Test
  void escapesARightToLeftOverrideInUserText() {
    TestQueue queue = server.queue();
    String override = Character.toString(0x202E);
    var pause = QueuePauseRequest.newBuilder().setQueueName(queue.name()).setLease(true);
    server.api().ok(Call.QUEUE_PAUSE, pause.setNote("fix " + override + "soon"));

    for (String hash : List.of("#/", hash(queue))) {
      tab.open(hash);
      assertThat(tab.text("main"))
          .as(hash)
          .contains("fix \\" + "u202esoon")
          .doesNotContain(override);
    }
    delete(queue);
  }

  @Test
  void leadsFromTheTenantLineupToTheItemsOfATenant() {
    String name = MARKUP + " \"" + "W".repeat(400);
    TestQueue queue =
        server.queue(info ->
            info.setLeaseTimeout("1h")
                .setFlow(
                    QueueFlow.newBuilder()
                        .addTenants(QueueTenant.newBuilder().setName(name).setMaxLeased(1))));
    QueueProduceItem item = QueueProduceItem.newBuilder().setTenant(name).setGroup(MARKUP).build();
    queue.produce(queue.produceRequest().addItems(item).addItems(item));
    String leased = queue.leaseOne().getId();
    TenantItemsIT.produce(queue, "small//1");
    Schedule _ =
        server
            .api()
            .ok(
                Call.SCHEDULES_PUT,
                Schedule.newBuilder()
                    .setQueueName(queue.name())
                    .setName("nightly")
                    .setCron("30 2 * * *")
                    .setPaused(true)
                    .setNote(MARKUP)
                    .setItem(TestQueue.item("a")));

    page.setViewportSize(360, 900);
    tab.open(hash(queue));
    tab.awaitText("1 group waits");
    assertThat(tab.text("[aria-labelledby=next]"))
        .containsSubsequence("small", "ready", name, "1 of 1");
    assertThat(tab.text("[aria-labelledby=groups]")).contains(MARKUP, leased);
    assertThat(tab.text("[aria-labelledby=schedules]"))
        .contains("nightly " + MARKUP, "30 2 * * *", "paused");
    assertThat(tab.text(".facts")).contains(name + " at most 1 leased");
    assertThat(page.evaluate(DashboardTab.HIDDEN_WIDTH)).isEqualTo(0);
    page.locator("[aria-labelledby=next] a").last().click();
    tab.awaitText("1 found among 1");
    assertThat(tab.text("main tbody")).contains(name + " " + MARKUP);
    delete(queue);
  }

  @Test
  void releasesRetriesAndDeletesAnItem() {
    TestQueue queue = server.queue(info -> info.setLeaseTimeout("1h"));
    queue.produce("a");
    String id = queue.leaseOne().getId();
    tab.open(hash(queue, id));

    page.context().grantPermissions(List.of("clipboard-read", "clipboard-write"));
    tab.press("Copy as curl");
    page.getByText("Copied").waitFor();
    assertThat(page.evaluate("navigator.clipboard.readText()"))
        .asString()
        .contains("items.find", id);

    tab.press("Release");
    tab.confirm();
    assertThat(queue.releases()).containsExactly(1);

    tab.open(hash(queue, queue.leaseOne().getId()));
    tab.press("Retry");
    tab.fill("delay", "1h");
    tab.fill("error", "not today");
    tab.confirm();
    tab.awaitText("not today");
    assertThat(queue.scheduled()).hasSize(1);

    tab.press("Delete");
    tab.confirm();
    assertThat(queue.scheduled()).isEmpty();
  }

  @Test
  void changesPausesSearchesAndClearsAQueue() {
    TestQueue queue = server.queue(info -> info.setRetryDelay("5s"));
    queue.produceKinds(110);
    queue.produce("a needle");
    tab.open(hash(queue));

    tab.press("Settings");
    tab.fill("max_attempts", "7");
    tab.fill("retry_delay", "");
    page.getByLabel("Strict order").check();
    tab.confirm();
    tab.awaitText("7, then dead");
    assertThat(tab.text(".facts")).doesNotContain("Retried").contains("with a group never die");

    tab.press("Pause");
    tab.confirm();
    assertThat(queue.isEmpty()).as("nothing can be leased").isTrue();
    tab.press("Resume");
    tab.confirm();
    tab.awaitText("Pause…");

    tab.press("Items");
    page.getByLabel("Find items").fill("needle");
    page.keyboard().press("Enter");
    tab.awaitText("1 found among 111");
    page.getByLabel("Select all").check();
    tab.press("Delete 1");
    tab.confirm();
    assertThat(queue.total()).isEqualTo(110);

    tab.open(hash(queue));
    tab.press("Remove items");
    assertThat(tab.yes().isDisabled()).isTrue();
    tab.fill("sure", queue.name());
    tab.confirm();
    assertThat(queue.total()).isZero();
  }

  @Test
  void resumesAQueueThatAWorkerHolds() {
    TestQueue queue = server.queue();
    queue.produce("limited");
    server
        .api()
        .ok(
            Call.QUEUE_RELEASE,
            QueueReleaseRequest.newBuilder()
                .setQueueName(queue.name())
                .addIds(queue.leaseOne().getId())
                .setHold("1h"));
    tab.open(hash(queue));

    tab.press("Resume");
    tab.confirm();

    assertThat(queue.leaseOne().getAttempts()).isOne();
  }

  @Test
  void leadsFromASearchInOneListToTheMatchesInOtherStates() throws IOException {
    TestQueue dead = server.queue();
    TestQueue queue = server.queue(info -> info.setLeaseTimeout("1h").setDeadQueue(dead.name()));
    queue.produce("order-17 died", "order-17 runs", "order-18 waits");
    queue.retry(TestQueue.retried(queue.leaseOne().getId()).setDead(true));
    String running = queue.leaseOne().getId();
    eventually(() -> dead.total() == 1);

    tab.open(hash(queue) + "/waiting?find=order-19");
    tab.awaitText("No matches in other states");
    tab.open(hash(queue) + "/waiting?find=order-17");
    tab.awaitText("Matches in other states: Leased 1 Dead 1");

    assertThat(tab.text("main .none")).isEqualTo("No matching item is waiting");
    tab.assertFits("matches in other states");
    page.locator("main .chosen").getByText("Leased 1").click();
    tab.awaitText(running);
    tab.awaitText("Matches in other states: Dead 1");
    delete(queue, dead);
  }

  @Test
  void deletesAllThatMatch() {
    TestQueue queue = server.queue();
    for (int i = 0; i < 2; i++) {
      queue.produce(Collections.nCopies(600, "bad one").toArray(String[]::new));
      queue.produce("one bad");
    }
    tab.open(hash(queue) + "/waiting?find=%22bad+one%22");
    tab.awaitText("100 found among 100 of 1,202");

    page.getByLabel("Select all").check();
    tab.press("Delete all that match");
    assertThat(tab.yes().isDisabled()).isTrue();
    tab.fill("sure", queue.name());
    tab.confirm();

    assertThat(TestQueue.payloads(queue.items())).containsExactly("one bad", "one bad");
  }

  @Test
  void deletesNoItemOfAGroupWithALongerError() {
    TestQueue dead = server.queue();
    TestQueue queue = server.queue(info -> info.setDeadQueue(dead.name()));
    for (String error : List.of("exit 1", "exit 137", "exit 1")) {
      queue.produce(error);
      var died = TestQueue.retried(queue.leaseOne().getId()).setDead(true).setError(error);
      assertThat(queue.retry(died).ok()).isTrue();
    }
    eventually(() -> dead.total() == 3);
    tab.open("#/dead/" + dead.name());

    page.locator("tr:has(bdi:text-is('exit 1')) a.name").click();
    tab.awaitText("2 with this cause found among 3");
    page.getByLabel("Select all").check();
    tab.press("Delete 2");
    tab.confirm();

    assertThat(TestQueue.payloads(dead.items())).containsExactly("exit 137");
  }

  @Test
  void showsWaitingConsumersAndSixHoursOfHistory() {
    TestQueue queue = server.queue();
    var waiting =
        server.api().later(Call.QUEUE_LEASE, queue.leaseRequest(1, "5m").setClientId(MARKUP));
    queue.awaitWaiting(1);
    tab.open(hash(queue));
    assertThat(tab.text("tr:has-text('waits for items')")).contains(MARKUP);

    queue.produce("a");
    assertThat(waiting.join().ok()).isTrue();
    tab.press("6 hours");

    page.locator("[aria-current='true']:text('6 hours')").waitFor();
    assertThat(page.url()).endsWith("last=6h");
    assertThat(tab.text("[data-l='Last commit']")).endsWith("s");
  }

  @Test
  void stopsARedrive() {
    TestQueue dead = server.queue();
    dead.produceKinds(500);
    server
        .api()
        .ok(
            Call.QUEUE_REDRIVE,
            QueueRedriveRequest.newBuilder()
                .setDeadQueue(dead.name())
                .setTo(server.queue().name())
                .setRate(1));

    tab.open("#/dead");
    tab.press("Stop");
    tab.confirm();

    tab.awaitText("stopped");
  }

  /// One of each, about a queue with an item that is dead, one that is leased and one that is
  /// scheduled.
  private static List<String> pages() {
    TestQueue dead = server.queue();
    TestQueue queue =
        server.queue(info -> info.setDeadQueue(dead.name()).setLeaseTimeout("1h"), ODD);
    queue.produce("text", "{\"a\": [1, {\"b\": null}]}");
    queue.produce(TestQueue.item("later").toBuilder().setKind(ODD).setDelay("5h").build());
    assertThat(
            queue
                .retry(TestQueue.retried(queue.leaseOne().getId()).setDead(true).setError(ODD))
                .ok())
        .isTrue();
    eventually(() -> dead.total() == 1);
    return List.of(
        "#/",
        "#/queues",
        hash(queue),
        hash(queue) + "/delayed",
        hash(queue, queue.leaseOne().getId()),
        "#/dead",
        "#/cluster",
        "#/access");
  }

  @Test
  @Tag("long")
  void pagesAreAccessibleAndNeedFewCalls() throws IOException {
    tab.open("#/"); // a tab asks once who the caller is
    page.getByLabel("Refresh interval").selectOption("0"); // The top bar would make calls too.
    for (String hash : pages()) {
      // The cluster page also reads the notices about storages, and the outboxes.
      assertThat(tab.callsOf(hash)).as(hash).isEqualTo(hash.equals("#/cluster") ? 3 : 1);
      tab.assertFits(hash);
    }
    tab.open("#/queues");
    tab.press("New queue");
    tab.assertFits("a question");
    page.keyboard().press("Escape");
    page.setViewportSize(1280, 900);
    page.getByLabel("Refresh interval").selectOption("");
  }

  @Test
  void worksByKeyboardAlone() {
    TestQueue queue = server.queue(info -> info, "by-keyboard");
    Keyboard keyboard = page.keyboard();

    // the second key counts for a moment only, which a busy machine may miss
    for (int i = 0; i < 5 && !page.url().endsWith("#/queues"); i++) {
      keyboard.type("gq");
    }
    tab.awaitText("New queue");
    keyboard.type("j\n");
    tab.awaitText("Items a second");
    keyboard.type("/by-keyboard\n");
    page.locator("h1:has-text('by-keyboard')").waitFor();
    Locator focused = page.locator("button:focus:has-text('Produce an item')");
    for (int i = 0; i < 40 && focused.count() == 0; i++) {
      keyboard.press("Tab");
    }
    keyboard.type("\nk\n");

    assertThat(queue.leaseOne().getKind()).isEqualTo("k");
    page.locator("main:focus").waitFor();
  }

  @Test
  void worksUnderAPathPrefixAndStopsPollingWhileHidden() {
    String prefix = server.uri() + "/ops/queues/";
    List<String> asked = new ArrayList<>();
    try (Page other = browser.newPage()) {
      other.clock().install();
      // as a proxy does, which takes its prefix off
      other.route(
          "**/*",
          route -> {
            String url = route.request().url();
            asked.add(url);
            route.resume(new Route.ResumeOptions().setUrl(url.replace("/ops/queues/", "/")));
          });
      other.navigate(prefix + hash(server.queue()));
      other.locator("rate-chart canvas").first().waitFor();
      assertThat(asked).allMatch(url -> url.startsWith(prefix));

      other.evaluate(SHOWN, false);
      other.clock().fastForward("10:00");
      assertThat(other.evaluate("window.calls")).isEqualTo(0);
      other.waitForRequest("**/queue.explain", () -> other.evaluate(SHOWN, true));
    }
  }

  @Test
  void createsANamespaceAndManagesItsRolesUsersAndKeys() {
    tab.open("#/access");
    tab.press("New namespace");
    tab.fill("name", "shop");
    tab.confirm();
    tab.awaitText("Roles in shop");
    tab.press("New role");
    tab.fill("name", "Watcher");
    tab.fill("permissions", "queue.stats");
    tab.confirm();
    tab.press("New user");
    tab.fill("username", "zoe");
    tab.confirm();
    tab.press("zoe", "Roles…");
    page.getByLabel("Watcher").check();
    tab.confirm();
    tab.press("New key");
    tab.fill("name", MARKUP);
    tab.fill("queues", "orders-*");
    page.locator("#scope").selectOption("shop");
    tab.yes().click();
    tab.awaitText("Copy the key now");
    tab.confirm();
    tab.awaitText("queue.produce on orders-* in shop");
    assertThat(server.api().json(Call.ROLEBINDINGS_LIST.path(), "{'namespace':'shop'}").text())
        .contains("role_id");

    for (String row : List.of(MARKUP, "zoe", "Watcher")) {
      tab.press(row, "Delete…");
      tab.confirm();
      tab.open("#/access?namespace=shop");
      assertThat(tab.text("main")).doesNotContain(row);
    }
  }

  /// Its user owns one namespace, and may look at another.
  @Test
  void offersWhatTheKeyAllows() {
    try (TestServer guarded =
        TestServer.start("--access-mode=keys", "--dashboard-hide-payloads=true")) {
      ApiClient api = guarded.api();
      String user =
          api.ok(Call.USERS_CREATE, UserCreateRequest.newBuilder().setUsername("ana")).getId();
      for (String namespace : List.of("shop", "bank")) {
        api.ok(Call.NAMESPACES_CREATE, NamespaceInfo.newBuilder().setName(namespace));
      }
      api.ok(
          Call.ROLES_CREATE,
          RoleCreateRequest.newBuilder()
              .setNamespace("bank")
              .setName("Guest")
              .addPermissions("queue.stats"));
      Map.of("shop", "NamespaceOwner", "bank", "Guest")
          .forEach((namespace, role) ->
              api.ok(
                  Call.ROLEBINDINGS_CREATE,
                  RoleBindingCreateRequest.newBuilder()
                      .setNamespace(namespace)
                      .setRoleName(role)
                      .setUserId(user)));
      TestQueue foreign = guarded.queue(info -> info.setNamespace("bank"));

      tab.load(guarded.uri());
      tab.fill("key", "wrong");
      tab.yes().click();
      tab.awaitText("The last key was rejected: api key is invalid");
      tab.fill(
          "key",
          api.ok(Call.APIKEYS_CREATE, APIKeyCreateRequest.newBuilder().setUserId(user)).getKey());
      tab.confirm();
      tab.awaitText("Busiest queues");
      assertThat(tab.takeProblems()).allMatch(problem -> problem.contains("401"));

      tab.open(hash(foreign));
      assertThat(tab.text("main .buttons")).isEqualTo("Items");
      assertThat(tab.text(".nav")).isEqualToNormalizingWhitespace("Overview Queues Dead");
      foreign.produce("a secret");
      tab.open(hash(foreign, foreign.items().getFirst().getId()));
      assertThat(tab.text("main")).doesNotContain("a secret");
      tab.press("Show it");
      tab.awaitText("a secret");
      tab.open("#/queues");
      tab.press("New queue");
      tab.fill("queue_name", "own");
      tab.confirm();
      tab.awaitText("Produce an item…");
      tab.open("#/queues");
      page.getByLabel("Namespace").selectOption("bank");
      tab.awaitText("1 of 1");
      assertThat(tab.text("tbody .name")).isEqualToIgnoringWhitespace(foreign.name());
      tab.open("#/access");
      tab.awaitText("This page needs the permission apikey.list");
      assertThat(page.context().cookies()).isEmpty();
      tab.load(server.uri()); // The top bar must not ask a node that has stopped.
    }
  }

  /// Last, since it changes what the node serves.
  @Test
  @Order(Order.DEFAULT + 1)
  void drainsANode() {
    tab.open("#/cluster");

    tab.press("Drain");
    tab.yes().click();
    tab.fill("sure", "force");
    tab.confirm();
    tab.press("Serve");
    tab.confirm();

    tab.awaitText("Drain…");
    assertThat(tab.takeProblems()).singleElement().asString().contains("cluster.drain");
  }
}
