package io.querator.node.contract.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Page;
import io.querator.client.Call;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListRequest;
import io.querator.node.TestCertificates;
import io.querator.node.contract.Browser;
import io.querator.node.contract.DashboardTab;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.cluster.Balancer;
import io.querator.storage.InstalledPrograms;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One pass through the main pages, in the environments that the other tests do not use.
@Tag("long")
class DashboardTourIT {
  @AutoClose private static TestServer server;
  private static String key;

  @BeforeAll
  static void start() {
    server = TestServer.start("--access-mode=keys");
    key =
        server
            .api()
            .ok(Call.APIKEYS_CREATE, APIKeyCreateRequest.newBuilder().addPermissions("*"))
            .getKey();
  }

  @Test
  void worksInFirefox(@TempDir Path folder) throws IOException, InterruptedException {
    Optional<Path> firefox = InstalledPrograms.find("firefox-esr");
    assumeTrue(firefox.isPresent(), "firefox-esr is missing");
    assumeTrue(InstalledPrograms.find("npm").isPresent(), "npm is missing");
    for (String name : List.of(".npmrc", "package.json", "package-lock.json", "tour.js")) {
      Files.copy(Path.of("src/test/firefox", name), folder.resolve(name));
    }
    run(folder, "npm", "ci", "--ignore-scripts");
    TestQueue dead = server.queue();
    TestQueue queue = server.queue(info -> info.setDeadQueue(dead.name()));
    queue.produce("a");
    queue.retry(TestQueue.retried(queue.leaseOne().getId()).setDead(true).setError("no disk"));

    run(
        folder,
        "node",
        "tour.js",
        firefox.orElseThrow().toString(),
        server.uri().toString(),
        queue.name());

    assertThat(TestQueue.payloads(queue.items())).containsExactly("a", "{\"order\": 17}");
    assertThat(
            server
                .api()
                .ok(
                    Call.SCHEDULES_LIST,
                    SchedulesListRequest.newBuilder().setQueueName(queue.name()))
                .getItemsList())
        .extracting(Schedule::getCron)
        .containsExactly("@yearly");
  }

  private static void run(Path folder, String... command) throws IOException, InterruptedException {
    Path output = folder.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("QUERATOR_API_KEY", key);
    Process process = builder.start();
    try {
      boolean succeeded = process.waitFor(Duration.ofMinutes(5)) && process.exitValue() == 0;
      assertThat(succeeded).as("%s", Files.readString(output)).isTrue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  @Test
  void worksBehindAProxyWithTlsAndAPathPrefix() throws IOException, InterruptedException {
    var files = TestCertificates.FIRST.copy();
    String tls =
        "listen 2319 ssl; ssl_certificate %s; ssl_certificate_key %s;"
            .formatted(files.nodeCertificate(), files.nodeKey());
    Optional<Balancer> nginx =
        Balancer.nginx(
            Collections.nCopies(3, server.port()),
            example ->
                example
                    .replace("listen 2319;", tls)
                    .replace("location / {", "location /ops/queues/ {")
                    .replace("proxy_pass http://querator;", "proxy_pass http://querator/;"));
    assumeTrue(nginx.isPresent(), "nginx is missing");

    try (Balancer proxy = nginx.orElseThrow();
        Browser browser = Browser.start();
        Page page = browser.newPageForAnyCertificate()) {
      String address = "https://127.0.0.1:" + proxy.uri().getPort() + "/ops/queues/";
      List<String> requests = new ArrayList<>();
      page.onRequest(request -> requests.add(request.url()));

      walk(page, URI.create(address));

      assertThat(requests).isNotEmpty().allMatch(url -> url.startsWith(address));
    }
  }

  private static void walk(Page page, URI address) {
    TestQueue queue = new TestQueue(server.api(), TestServer.freshName());
    DashboardTab tab = new DashboardTab(page);
    tab.load(address);
    tab.fill("key", key);
    tab.confirm();
    page.locator("main h1").waitFor();
    tab.takeProblems(); // The calls before the sign-in were refused.

    tab.open("#/queues");
    page.locator("main button").getByText(Pattern.compile("New queue|Create a queue")).click();
    tab.fill("queue_name", queue.name());
    tab.confirm();
    page.locator("rate-chart canvas").first().waitFor();
    tab.press("Produce an item");
    tab.fill("utf8", "{\"order\": 17}");
    tab.confirm();
    tab.press("Items");
    tab.press(queue.items().getFirst().getId());
    tab.awaitText("order: 17");

    queue.retry(TestQueue.retried(queue.leaseOne().getId()).setDead(true).setError("no disk"));
    tab.open("#/");
    tab.follow("1 dead item waits", "Group and redrive");
    tab.press("no disk", "Redrive");
    tab.confirm();
    await().atMost(Browser.PATIENCE).until(() -> queue.total() == 1);

    tab.open("#/queue/" + queue.name());
    tab.press("New schedule");
    tab.fill("name", "yearly");
    tab.fill("cron", "@yearly");
    tab.awaitText("1 Jan");
    assertThat(page.locator("dialog .command pre").textContent()).contains(address + "v1/");
    tab.confirm();
    tab.awaitText("The item of each run");
    tab.open("#/cluster");
    tab.awaitText("1 node serves all");
    tab.open("#/access");
    tab.awaitText("yours");
    assertThat(page.evaluate(DashboardTab.HIDDEN_WIDTH)).isEqualTo(0);
    assertThat(tab.takeProblems()).isEmpty();

    page.locator(".bar").getByText("Sign out").click();
    tab.awaitText("Enter your API key");
  }
}
