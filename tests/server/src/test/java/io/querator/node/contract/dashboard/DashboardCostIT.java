package io.querator.node.contract.dashboard;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.Request;
import io.querator.client.Call;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.Browser;
import io.querator.node.contract.DashboardTab;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Measures what the pages cost with many queues on three nodes, and prints it.
@Tag("measurement")
class DashboardCostIT {
  private static final String QUEUES = "querator.dashboard.queues";

  private static final int DRAWINGS = 11;
  private static final int CALLS = 100;

  /// Milliseconds from the answer's last byte until the page, which was empty, is painted.
  private static final String DRAW =
      """
      hash => new Promise(done => {
        performance.clearResourceTimings();
        history.replaceState(null, '', hash);
        dispatchEvent(new Event('hashchange'));
        const answered = () => performance.getEntriesByType('resource').findLast(one => one.name.includes('/v1/')).responseEnd;
        const look = () => document.querySelector('main h1') ? setTimeout(() => done(Math.round(performance.now() - answered()))) : requestAnimationFrame(look);
        requestAnimationFrame(look);
      })
      """;

  private static final String BYTES =
      "performance.getEntries().filter(one => one.initiatorType !== 'fetch').reduce((sum, one) => sum + (one.transferSize ?? 0), 0)";

  @Test
  void measuresThePagesWithManyQueues() throws IOException {
    try (Browser browser = Browser.start();
        TestCluster cluster = new TestCluster();
        Page page = browser.newPage()) {
      fill(cluster.api("a"));
      DashboardTab tab = new DashboardTab(page);
      tab.load(cluster.node("a").uri());
      tab.awaitText("Busiest queues");
      tab.open("#/queue/q0");
      page.locator("canvas").first().waitFor();
      System.out.println("bytes of all files with their headers: " + page.evaluate(BYTES));
      System.out.println("read anew: " + page.locator(".fresh option").first().textContent());

      for (String hash : List.of("#/", "#/queues")) {
        List<Integer> millis =
            IntStream.range(0, DRAWINGS)
                .mapToObj(_ -> (Integer) page.evaluate(DRAW, hash))
                .sorted()
                .toList();
        System.out.println("ms to draw " + hash + ": " + millis);
      }
      Request overview = page.waitForRequest("**/queues.overview", () -> tab.open("#/"));
      tab.open("#/access"); // which is not read anew
      for (int round = 0; round < 3; round++) {
        printCost(cluster, requireNonNull(overview.postData()));
      }
      assertThat(tab.takeProblems()).isEmpty();
    }
  }

  private static void fill(ApiClient api) {
    List<TestQueue> queues = new ArrayList<>();
    for (int i = 0; i < Integer.getInteger(QUEUES, 1000); i++) {
      queues.add(TestQueue.create(api, "q" + i, info -> info));
    }
    queues.forEach(queue -> queue.produceKinds(10));
  }

  /// Whatever else the node does meanwhile is counted, too.
  private static void printCost(TestCluster cluster, String request) {
    ProcessHandle node = ProcessHandle.of(cluster.node("a").pid()).orElseThrow();
    Duration before = node.info().totalCpuDuration().orElseThrow();
    long begun = System.nanoTime();
    for (int i = 0; i < CALLS; i++) {
      assertThat(
              cluster
                  .api("a")
                  .json(Call.QUEUES_OVERVIEW.path(), request, "Accept", "application/json")
                  .ok())
          .isTrue();
    }
    double millis = (System.nanoTime() - begun) / 1e6;
    double used = (double) node.info().totalCpuDuration().orElseThrow().minus(before).toMillis();
    System.out.printf(
        "an overview: %.1f ms, %.1f ms of the node's processor time%n",
        millis / CALLS, used / CALLS);
  }
}
