package io.querator.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.node.NodeProcess;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.recorded.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Previous release: its nodes neither read nor search the tenant of an item's ancestor.
@Tag("long")
final class EraseUpgradeIT {
  private static final int JOBS = 30;

  @Test
  void anOlderNodeRunsFollowUpsAndAnErasureWaitsForTheUpgrade(@TempDir Path home)
      throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(NodeProcess.JAR, Map.of(), TestCluster.LONG_LEASE)) {
      User user = User.of(cluster.node("a").uri(), home);
      TestQueue mails = cluster.queue(3);
      TestQueue untouched = cluster.queue(3);
      user.ok("queues put orders");
      for (TestQueue next : List.of(mails, untouched)) {
        user.pipe("x\n".repeat(JOBS).getBytes(UTF_8), "produce orders --tenant acme").with(0);
        user.ok("work orders -e -o json --then " + next.name() + " -- cat");
      }

      replace(cluster, Release.V0_8_0.jar(), mails);
      for (String node : List.of("a", "c")) {
        assertThat(User.of(cluster.node(node).uri(), home).run("erase --tenant acme --yes").with(1))
            .satisfies(ended -> assertThat(ended.err()).contains("nothing was erased"));
      }
      assertThat(user.ok("work " + mails.name() + " -e -o json -- cat").each("output"))
          .hasSize(JOBS);

      replace(cluster, NodeProcess.JAR, mails);
      await().atMost(User.PATIENCE).untilAsserted(() -> user.ok("erase --tenant acme --dry-run"));
      assertThat(user.ok("erase --tenant acme --yes -o json").json().path("items").asInt())
          .isEqualTo(JOBS);
      assertThat(user.items(untouched.name(), "id")).isEmpty();
    }
  }

  private static void replace(TestCluster cluster, Path jar, TestQueue queue)
      throws IOException, InterruptedException {
    assertThat(cluster.stop("c", "TERM")).isZero();
    cluster.install(jar);
    cluster.start("c");
    cluster.awaitSpread(queue, 3);
  }
}
