package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.service.catalog.DefinitionResult;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The plan of a subscription predicts what its put does.
class SubscriptionPlanTest {
  private static final String SUBSCRIPTION = "{'queue_name':'events','name':'s','to':'target'}";

  @AutoClose private final TestNode node = new TestNode();

  @Test
  void aSubscriptionToADeletedQueueDoesNotHoldItsName() {
    post("queues.put", "{'queue_name':'events','topic':true}");
    post("queues.put", "{'queue_name':'target'}");
    post("subscriptions.put", SUBSCRIPTION);
    assertThat(planned()).isEqualTo("unchanged");

    // As if the node had crashed before it removed the subscription too.
    assertThat(node.service().definitions().delete("target", false, Long.MAX_VALUE / 2))
        .isEqualTo(DefinitionResult.DONE);
    post("queues.put", "{'queue_name':'target'}");

    assertThat(planned()).isEqualTo("created");
    post("subscriptions.put", SUBSCRIPTION);
  }

  private String planned() {
    return post("queues.plan", "{'puts':[{'subscription':" + SUBSCRIPTION + "}]}")
        .at("/changes/0/result")
        .asText();
  }

  private JsonNode post(String call, String json) {
    TestNode.Answer answer = node.postWith("/v1/" + call, json, "Accept", "application/json");
    assertThat(answer.status()).as("%s", answer.body()).isEqualTo(200);
    return answer.body();
  }
}
