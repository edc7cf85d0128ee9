package io.querator.node.contract.dashboard;

import static io.querator.node.contract.InProcessCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.APIResponse;
import com.microsoft.playwright.Route;
import io.querator.node.contract.Browser;
import io.querator.node.contract.DashboardTab;
import io.querator.node.contract.InProcessCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.recorded.TextDatabase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// How an operator sees the load of two nodes. A test cannot overload one node of this JVM, so the
/// findings are put into the responses; `OverloadsTest` checks when they arise.
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DashboardLoadIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String LOAD = "[aria-labelledby=load]";

  @AutoClose private Browser browser;
  @AutoClose private InProcessCluster cluster;
  private TestQueue queue;
  private DashboardTab tab;

  @BeforeAll
  void start() throws IOException {
    List<String> database = TextDatabase.Kind.POSTGRES.fresh().flags();
    browser = Browser.start();
    cluster = new InProcessCluster("a");
    cluster.start("a", database);
    cluster.start("b", database);
    cluster.awaitStarted("a", "b");
    queue = cluster.queue("a", 2);
    cluster.awaitOwners("a", "b");
  }

  @BeforeEach
  void openTab() {
    tab = new DashboardTab(browser.newPage());
    tab.refreshWithoutBackOff();
  }

  @AfterEach
  void closeTab() {
    assertThat(tab.takeProblems()).isEmpty();
    tab.page().unrouteAll();
    tab.page().close();
  }

  @Test
  void showsTheMeasuredLoadOfEveryNode() throws IOException {
    awaitLoadOnBothNodes();

    assertThat(cluster.run("a", "cluster", "status", "-o", "table"))
        .containsPattern("\\nb +\\d+% +[\\d.]+ +" + queue.name() + " \\d+%");
    assertThat(cluster.run("a", "cluster", "status", "-o", "json")).contains("\"processors\"");
    assertThat(cluster.api("b").get("/metrics").text())
        .containsPattern("\\ncluster_node_cpu_cores \\d")
        .containsPattern("\\ncluster_node_cpu_ratio \\d")
        .contains("cluster_queue_cpu_ratio{queue=\"" + queue.name() + "\"}");
  }

  @Test
  void leadsFromTheOverviewToTheOverloadedNodeAndItsQueue() throws IOException {
    awaitLoadOnBothNodes();
    edit(page -> {
      finding(page.putArray("findings"), "node_overloaded", "b", "Node b uses 97% of its CPU.");
      if (page.has("nodes")) {
        ((ObjectNode) page.at("/nodes/0")).remove("load"); // It has not reported yet.
        ((ObjectNode) page.at("/nodes/1/load")).put("use", 0.97).put("processors", 0.25);
      }
    });

    tab.load(cluster.uri("a"));
    tab.follow("Node overloaded", "See the cluster");

    assertThat(tab.text(LOAD + " tbody tr"))
        .containsSubsequence("b", "overloaded", "97% of 0.25 cores");
    tab.assertFits("load");
    tab.page().locator(LOAD + " a").click();
    tab.page().waitForURL("**/queue/" + queue.name());
  }

  @Test
  void showsTheCommandForABusyPartitionAsCode() {
    edit(page ->
        finding(page.putArray("findings"), "partition_too_busy", "b", "It is too busy.")
            .put("remedy", "Run `querator queues edit orders --partitions 4`."));

    tab.load(cluster.uri("a"));

    assertThat(tab.text(".problems code")).isEqualTo("querator queues edit orders --partitions 4");
  }

  @Test
  void showsTheClockSkewOfSeveralNodesOnce() {
    edit(page -> {
      ArrayNode findings = page.putArray("findings");
      finding(findings, "clock_skew", "a", "The clock is 60s behind.").put("storage", "main");
      finding(findings, "clock_skew", "b", "The clock is 61s behind.").put("storage", "main");
      finding(findings, "clock_skew", "b", "The clock is 61s behind.").put("storage", "second");
      page.putArray("storage_notices")
          .addObject()
          .put("notice", "clock")
          .put("node", "a")
          .put("storage", "main")
          .put("seconds", 60);
    });
    tab.load(cluster.uri("a"));

    for (String hash : List.of("#/", "#/cluster")) {
      tab.open(hash);

      assertThat(tab.text(".problems li:has-text('clock')"))
          .contains("Seen by a. The clock is 60s behind. Seen by b. The clock is 61s behind.");
    }
  }

  private void awaitLoadOnBothNodes() {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          queue.imported(0, 1);
          queue.imported(1, 1);
          JsonNode nodes = cluster.page("a").path("nodes");
          assertThat(nodes.findValuesAsText("queue_name"))
              .containsExactly(queue.name(), queue.name());
        });
  }

  private static ObjectNode finding(ArrayNode findings, String kind, String node, String cause) {
    return findings
        .addObject()
        .put("kind", kind)
        .put("node", node)
        .put("cause", cause)
        .put("remedy", "Act.");
  }

  /// Changes the responses from which the overview and the cluster page are drawn.
  private void edit(Consumer<ObjectNode> change) {
    tab.page()
        .route(
            url -> url.endsWith("/cluster") || url.endsWith("/queues.overview"),
            route -> {
              APIResponse response = route.fetch();
              try {
                ObjectNode page = (ObjectNode) JSON.readTree(response.body());
                change.accept(page);
                route.fulfill(
                    new Route.FulfillOptions().setResponse(response).setBody(page.toString()));
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
  }
}
