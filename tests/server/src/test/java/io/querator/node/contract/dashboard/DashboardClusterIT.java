package io.querator.node.contract.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import io.querator.node.contract.Browser;
import io.querator.node.contract.DashboardTab;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What the pages show while nodes are frozen or dead.
@Tag("long")
class DashboardClusterIT {
  /// How soon a page that is refreshed every second must show a failure, on a busy machine.
  private static final Locator.WaitForOptions SOON =
      new Locator.WaitForOptions().setTimeout(15_000);

  private static Locator unreachable(Page page, String node) {
    return page.locator("tr:has(b:text-is('" + node + "')) .tag:text-is('unreachable')");
  }

  @Test
  void showsFrozenAndDeadNodesWithinSeconds() throws IOException, InterruptedException {
    try (Browser browser = Browser.start();
        TestCluster cluster = new TestCluster(_ -> List.of(TestCluster.LONG_LEASE));
        Page page = browser.newPage()) {
      TestQueue queue = cluster.queue(3);
      DashboardTab tab = new DashboardTab(page);
      tab.load(cluster.node("a").uri());
      page.getByLabel("Refresh interval").selectOption("1");
      tab.open("#/cluster");
      tab.awaitText("3 nodes serve all");

      cluster.node("c").signal("STOP");
      unreachable(page, "c").waitFor(SOON);
      assertThat(tab.text("h1")).startsWith("1 node is unreachable. 2 nodes serve");
      tab.awaitText("2 nodes serve all");

      cluster.stop("b", "KILL");
      cluster.stop("c", "KILL");
      unreachable(page, "b").waitFor(SOON);
      tab.awaitText("2 nodes are unreachable. 1 node serves");
      tab.awaitText("failover is out of order");
      page.waitForCondition(
          () -> cluster.page("a").findValuesAsText("reachable").contains("false"));
      tab.assertFits("unreachable nodes");
      page.setViewportSize(1280, 900);

      tab.open("#/queue/" + queue.name());
      assertThat(tab.text(".flow")).contains("not fully counted").doesNotContain("nothing is late");
      tab.open("#/");
      assertThat(tab.text("h1")).containsPattern("^\\d+ things? needs? you now");

      cluster.node("a").signal("STOP");
      page.getByText("This page is out of date.").waitFor(SOON);
      tab.assertFits("out of date");
    }
  }
}
