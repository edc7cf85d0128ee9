package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.Release;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Results, workflows and subscriptions are refused while the cluster has a node of version 0.2.0,
/// which would ignore them.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChainFeatureGateTest {
  @AutoClose private final TestNode node = new TestNode(Release.V0_2);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          queue.complete       | 'done':[{'id':'a'}] | done
          queue.next           | 'done':[{'id':'a'}] | done
          queue.split          | 'id':'a'            | split, parts and wait
          queue.parts          | 'id':'a'            | split, parts and wait
          queue.wait           | 'id':'a'            | split, parts and wait
          subscriptions.put    | 'to':'other'        | subscriptions
          subscriptions.delete | 'name':'other'      | subscriptions
          queues.create        | 'keep':'1h'         | keep and topic
          queues.create        | 'topic':true        | keep and topic
          queues.update        | 'keep':'1h'         | keep and topic
          queues.put           | 'keep':'1h'         | keep and topic
          queues.put           | 'topic':true        | keep and topic
          storage/items.search | 'state':'kept'      | newer_than and the state kept
          storage/items.search | 'newer_than':'1h'   | newer_than and the state kept
          """)
  void refusesANewFeature(String call, String field, String feature) {
    TestNode.Answer answer = post(call, node.queue(""), field);

    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.message())
        .isEqualTo(feature + " cannot be used; a node of the cluster is too old");
    assertThat(answer.detail("reason")).isEqualTo("too-old");
  }

  @Test
  void acceptsTheSameCallsWithoutTheNewFields() {
    String queue = node.queue("");
    node.produce(queue, "a");
    String id = node.lease(queue, 1, "1m").body().at("/items/0/id").asText();

    assertThat(node.complete(queue, 0, id).status()).isEqualTo(200);
    assertThat(post("queues.update", queue, "'reference':'a'").status()).isEqualTo(200);
    assertThat(post("queues.put", queue, "'reference':'b'").status()).isEqualTo(200);
    assertThat(post("storage/items.search", queue, "'older_than':'1h'").status()).isEqualTo(200);
  }

  private TestNode.Answer post(String call, String queue, String field) {
    return node.postWith(
        "/v1/" + call,
        "{'queue_name':'%s',%s}".formatted(queue, field),
        "Accept",
        "application/json;fields=all");
  }
}
