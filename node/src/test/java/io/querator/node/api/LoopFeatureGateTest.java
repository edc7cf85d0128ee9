package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.cluster.Release;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Loops and large values are refused while the cluster has a node of version 0.4.0.
class LoopFeatureGateTest {
  @AutoClose private final TestNode node = new TestNode(Release.V0_4);

  @Test
  void offersAndStoresOnlyWhatTheOlderNodeCanRead() {
    post("queues.put", "'keep':'1h'");
    post("queue.produce", "'items':[{}]");
    JsonNode job =
        post("queue.lease", "'client_id':'a','batch_size':1,'request_timeout':'1m'")
            .body()
            .at("/items/0");
    String step = "'id':'%s','name':'a',".formatted(job.path("id").asText());
    String value = "'value':'" + "x".repeat(64 << 10);

    assertThat(job.has("has_checkpoints")).isTrue();
    assertThat(job.path("can_loop").asBoolean()).isFalse();
    assertThat(post("queue.checkpoint", step + "'round':1").detail("reason")).isEqualTo("too-old");
    assertThat(post("queue.checkpoint", step + value + "x'").detail("reason")).isEqualTo("too-old");
    assertThat(post("queue.checkpoint", step + value + "'").body().path("created").asBoolean())
        .isTrue();
  }

  private TestNode.Answer post(String call, String fields) {
    return node.postWith(
        "/v1/" + call,
        "{'queue_name':'jobs'," + fields + "}",
        "Accept",
        "application/json;fields=all");
  }
}
