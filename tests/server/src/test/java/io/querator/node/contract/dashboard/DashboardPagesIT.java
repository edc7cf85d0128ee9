package io.querator.node.contract.dashboard;

import static io.querator.node.contract.ChainCalls.to;
import static io.querator.node.contract.dashboard.DashboardWorkflows.PARTS;
import static io.querator.node.contract.dashboard.DashboardWorkflows.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import io.querator.client.Call;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.APIKeysDeleteRequest;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.client.message.QueuesOverviewRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.node.contract.Browser;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.DashboardTab;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A page never shows what is unknown or out of date as healthy. Each test signs in with a key for
/// its own queues, so that the totals are its own too.
@Tag("long")
class DashboardPagesIT {
  @AutoClose private static Browser browser;
  @AutoClose private static TestServer server;
  @AutoClose private static QueratorClient client;
  private static ChainCalls calls;

  private final String name = TestServer.freshName();
  private Page page;
  private DashboardTab tab;

  @BeforeAll
  static void start() {
    browser = Browser.start();
    server = TestServer.start("--access-mode=keys");
    client =
        new QueratorClient(
            ClientSettings.builder(List.of(server.uri())).apiKey(key(server, "*", "*")).build());
    calls = new ChainCalls(client);
  }

  @BeforeEach
  void openTab() {
    page = browser.newPage();
    tab = new DashboardTab(page);
    tab.load(server.uri());
    page.locator("dialog[open] #key").waitFor();
  }

  @AfterEach
  void hasNoScriptErrors() {
    List<String> problems = tab.takeProblems();
    page.close();
    assertThat(problems).allMatch(problem -> problem.matches(".*status of 40[013].*"));
  }

  private void signIn(String key) {
    tab.fill("key", key);
    tab.confirm();
    page.getByLabel("Refresh interval").selectOption("1");
  }

  private void signIn() {
    signIn(key(server, name + "*", "queue.*"));
  }

  private static TestQueue queue(String name, UnaryOperator<QueuesPutRequest.Builder> change) {
    calls.queue(request -> change.apply(request.setQueueName(name)));
    return new TestQueue(server.api(), name);
  }

  /// Produces items that die at their first attempt, and waits until they are dead letters.
  private static void kill(TestQueue queue, int items, String error) {
    int before = calls.figures(queue.name()).getDead();
    queue.produce(Collections.nCopies(items, "a").toArray(String[]::new));
    queue.retry(
        queue.lease(items).getItemsList().stream()
            .map(item -> TestQueue.retried(item.getId()).setDead(true).setError(error))
            .toList());
    await()
        .atMost(Browser.PATIENCE)
        .until(() -> calls.figures(queue.name()).getDead() == before + items);
  }

  private String figure(String state) {
    return page.locator(".flow > div:has(dt:text-is('" + state + "'))")
        .innerText()
        .replaceAll("\\s+", " ");
  }

  private void awaitTopBar(int dead) {
    page.locator(".nav a:has-text('Dead') b:text-is('" + dead + "')").waitFor();
  }

  @Test
  void saysThatAKeyCannotReadTheDeadLetterQueue() throws IOException {
    kill(queue(name, request -> request), 3, "no disk");

    signIn(key(server, name, "queue.*"));

    tab.awaitText("Your key cannot read all dead-letter queues");
    assertThat(tab.text("main")).doesNotContain("All is well", "Nothing needs you");
    assertThat(figure("Dead")).isEqualTo("Dead ? not readable");
    tab.assertFits("a hidden dead-letter queue");
    tab.open("#/queue/" + name);
    assertThat(tab.text("main")).contains("cannot read the dead-letter queue " + name + "-dead");
    tab.open("#/dead");
    assertThat(tab.text("h1")).isEqualTo("The number of dead items is unknown");
  }

  @Test
  void offersANewKeyTheDeadLetterQueuesOfItsQueues() {
    queue(name, request -> request.setDeadQueue(name + "-failed"));
    signIn(
        server
            .api()
            .ok(Call.APIKEYS_CREATE, APIKeyCreateRequest.newBuilder().addPermissions("*"))
            .getKey());
    tab.open("#/access");

    tab.press("New key");
    tab.fill("queues", name + ", future");
    page.getByText("Add " + name + "-failed, future-dead").click();

    assertThat(page.locator("#queues").inputValue())
        .isEqualTo("%s, future, %s-failed, future-dead".formatted(name, name));
    assertThat(tab.text("dialog")).doesNotContain("could neither see");
  }

  @Test
  void followsTheDeadItemsInTheGroupsAndInTheTopBar() {
    TestQueue queue = queue(name, request -> request);
    kill(queue, 4, "no disk");
    signIn();
    tab.open("#/dead/" + name + "-dead");
    tab.awaitText("no disk");
    awaitTopBar(4);

    server
        .api()
        .ok(Call.QUEUE_REDRIVE, QueueRedriveRequest.newBuilder().setDeadQueue(name + "-dead"));
    await().atMost(Browser.PATIENCE).until(() -> calls.figures(name).getDead() == 0);
    queue.complete(queue.lease(4));
    kill(queue, 6, "no network");

    tab.awaitText("6 dead items, 1 cause");
    assertThat(tab.text("main table.top")).contains("no network").doesNotContain("no disk");
    awaitTopBar(6);
    tab.open("#/queue/" + name + "/waiting");
    kill(queue, 1, "no network");
    awaitTopBar(7);
  }

  @Test
  void showsNoTrendInTheBacklogWhileItemsDie() {
    queue(name + "-idle", request -> request).produce("waits");
    kill(queue(name, request -> request), 100, "no disk");
    var deadQueue = QueuesOverviewRequest.newBuilder().setFilter(name + "-dead").build();
    await()
        .atMost(Browser.PATIENCE)
        .until(() -> client.overview(deadQueue).getItems(0).getWaitedList().contains(100));

    signIn();

    tab.awaitText("100 dead items wait for your decision");
    assertThat(figure("Waiting")).isEqualTo("Waiting 1 steady");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-dead", "-failed"})
  void showsDeadLettersAfterTheirQueueWasDeleted(String suffix) throws IOException {
    TestQueue target = queue(name + "-target", request -> request);
    kill(queue(name, request -> request.setDeadQueue(name + suffix)), 2, "no disk");
    server
        .api()
        .ok(Call.QUEUES_DELETE, QueuesDeleteRequest.newBuilder().setQueueName(name).setForce(true));

    signIn();
    tab.awaitText("2 dead items wait for your decision");
    tab.open("#/dead");
    tab.awaitText("2 dead items, 1 cause");
    tab.open("#/queue/" + name + suffix);

    tab.awaitText("This is a dead-letter queue.");
    assertThat(figure("Dead")).startsWith("Dead 2");
    assertThat(tab.text("main")).doesNotContain("Start a worker", "queue.lease");
    tab.assertFits("a dead-letter queue");
    tab.press("Redrive");
    tab.fill("to", target.name());
    tab.confirm();
    await().atMost(Browser.PATIENCE).until(() -> target.total() == 2);
  }

  @Test
  void opensTheCancelledPartsOfACancelledJob() {
    TestQueue kept = queue(name + "-kept", request -> request.setKeep("1h"));
    TestQueue plain = queue(name + "-plain", request -> request);
    queue(name, request -> request.setKeep("1h"));
    String id = calls.produce(name, "film");
    calls.split(calls.lease(name), "", to(kept.name(), "first segment"), to(plain.name(), "b"));
    await().atMost(Browser.PATIENCE).until(() -> kept.total() + plain.total() == 2);
    server
        .api()
        .ok(Call.QUEUE_CANCEL, QueueCancelRequest.newBuilder().setQueueName(name).addIds(id));
    await().atMost(Browser.PATIENCE).until(() -> kept.total() + plain.total() == 0);
    signIn();

    tab.open("#/item/" + name + "/" + id);
    page.locator(".shares + p:has-text('2 cancelled')").waitFor();
    assertThat(tab.text(PARTS)).doesNotContain("too late", "unknown");

    tab.press("Part 0");
    tab.awaitText("first segment");
    assertThat(tab.text("h1 .tag")).isEqualTo("cancelled");
    tab.open("#/item/" + name + "/" + id);
    tab.press("Part 1");
    tab.awaitText("Part 1 was cancelled with its job");
  }

  /// A list of items does not refresh by itself, and an item's page does.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void emptiesThePageWhenItsKeyIsRevoked(boolean isList) {
    queue(name, request -> request);
    String id = calls.produce(name, "a secret");
    var created =
        server
            .api()
            .ok(Call.APIKEYS_CREATE, APIKeyCreateRequest.newBuilder().addPermissions("queue.*"));
    signIn(created.getKey());
    tab.open(isList ? "#/queue/" + name + "/waiting" : "#/item/" + name + "/" + id);
    tab.awaitText("a secret");

    server.api().ok(Call.APIKEYS_DELETE, APIKeysDeleteRequest.newBuilder().setId(created.getId()));

    tab.awaitText("The last key was rejected");
    assertThat(page.content()).doesNotContain("a secret");
  }

  @Test
  void emptiesThePageForAWeakerKeyAndAfterSigningOut() {
    queue(name, request -> request);
    String item = "#/item/" + name + "/" + calls.produce(name, "a secret");
    signIn();
    tab.open(item);
    tab.awaitText("a secret");

    tab.press("API key");
    signIn(key(server, "other", "queue.*"));
    page.locator("main .none[role=alert]").waitFor();
    assertThat(page.content()).doesNotContain("a secret");

    tab.press("API key");
    signIn();
    tab.awaitText("a secret");
    page.locator(".bar").getByText("Sign out").click();
    tab.awaitText("Enter your API key");
    assertThat(page.content()).doesNotContain("a secret");
    assertThat(page.evaluate("sessionStorage.length")).isEqualTo(0);
  }

  @Test
  void leadsToTheErrorsOfItemsThatDieAtTheirFirstAttempt() throws IOException {
    kill(queue(name, request -> request), 3, "no disk");
    signIn();

    tab.open("#/queue/" + name);
    assertThat(tab.text("main")).doesNotContain("producers");
    tab.assertFits("items that die at once");
    tab.press("See the errors of 3 dead items");

    tab.awaitText("no disk");
  }

  @Test
  void keepsTheFocusOnItsQueueWhileTheRowsChangeTheirOrder() {
    queue(name + "-a", request -> request).produce("1");
    TestQueue second = queue(name + "-b", request -> request);
    signIn();
    tab.open("#/queues?sort=waiting");
    Locator first = page.locator("tbody tr:first-child a.name");
    first.focus();

    second.produce("1", "2");
    page.locator("tbody tr:first-child a.name[title='" + second.name() + "']").waitFor();

    assertThat(page.locator(":focus").getAttribute("title")).isEqualTo(name + "-a");
    new TestQueue(server.api(), name + "-a").delete();
    page.locator("main:focus").waitFor();
  }
}
