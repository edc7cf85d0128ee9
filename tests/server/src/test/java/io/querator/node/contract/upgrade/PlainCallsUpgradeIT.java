package io.querator.node.contract.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.node.NodeProcess;
import io.querator.node.contract.PlainWorker;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.recorded.Release;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Previous release: its nodes know neither `json` nor the defaults of a worker's calls.
@Tag("long")
final class PlainCallsUpgradeIT {
  @Test
  void anUpgradedNodeTranslatesTheCallsForOwnersOfBothReleases()
      throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(NodeProcess.JAR, Map.of(), TestCluster.LONG_LEASE)) {
      assertThat(cluster.stop("c", "TERM")).isZero();
      cluster.install(Release.LAST.jar());
      cluster.start("c");
      TestQueue queue = cluster.queue(3);
      cluster.awaitSpread(queue, 3);
      PlainWorker worker = new PlainWorker(cluster.api("a"), queue.name());

      for (int partition = 0; partition < 3; partition++) {
        worker.ok("storage/items.import", "'partition':%d,'items':[{'json':[1]}]", partition);
        String ids = "'partition':" + partition + ",'ids':['%s']";
        worker.ok("queue.release", ids + ",'partial':true", lease(worker));
        worker.ok(
            "queue.retry",
            "'partition':%d,'items':[{'id':'%s','delay':'0s'}],'request_timeout':'20s'",
            partition,
            lease(worker));
        String id = lease(worker);
        assertThat(worker.send("queue.release", ids + ",'partial':false", id).reply().getMessage())
            .isEqualTo("partial cannot be used; a node of the cluster is too old");
        worker.ok("storage/items.import", "'partition':%d,'items':[{'json':[2]}]", partition);
        JsonNode next =
            worker.ok("queue.next", ids + ",'payload_as':'json','request_timeout':'20s'", id);
        assertThat(next.at("/items/0/json")).hasToString("[2]");
        worker.ok("queue.complete", ids, next.at("/items/0/id").asText());

        assertThat(worker.ok("queue.complete", ids + ",'partial':true", id).at("/lost/0").asText())
            .isEqualTo(id);
        assertThat(worker.ok("queue.extend", ids, id).at("/lost/0").asText()).isEqualTo(id);
      }
      assertThat(queue.total()).isZero();
      findsOnlyWholeKindsAndReferences(worker);
    }
  }

  private static void findsOnlyWholeKindsAndReferences(PlainWorker worker) {
    for (int partition = 0; partition < 3; partition++) {
      worker.ok(
          "storage/items.import",
          "'partition':%d,'items':[{'kind':'ab','reference':'12'},{'kind':'a','reference':'1'}]",
          partition);
    }
    for (String search : List.of("'kind':'a'", "'reference':'1'", "'kind':'a','sort':'attempts'")) {
      assertThat(worker.ok("storage/items.search", search).path("items").findValuesAsText("kind"))
          .containsExactly("a", "a", "a");
    }
    JsonNode crowded = worker.ok("storage/items.search", "'kind':'b','sort':'attempts','limit':1");
    assertThat(crowded.path("items")).isEmpty();
    assertThat(crowded.path("incomplete").asBoolean()).isTrue();
  }

  private static String lease(PlainWorker worker) {
    JsonNode item = worker.ok("queue.lease", "'payload_as':'json'").at("/items/0");
    assertThat(item.path("json")).hasToString("[1]");
    return item.path("id").asText();
  }
}
