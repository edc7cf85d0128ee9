package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.Release;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node of version 0.4.0 would ignore the fields that protect a job.
final class ProtectionFeatureGateTest {
  @AutoClose private final TestNode node = new TestNode(Release.V0_4);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          queue.produce     | 'items':[{'unique_key':'k','protect_started':true}]     | protect_started
          queue.complete    | 'done':[{'id':'a','then':[{'protect_started':true}]}]   | protect_started
          storage/items.run | 'ids':['a'],'protect_joins':true                        | protect_joins
          """)
  void refusesTheField(String call, String fields, String name) {
    TestNode.Answer answer =
        node.postWith(
            "/v1/" + call,
            "{'queue_name':'%s',%s}".formatted(node.queue(""), fields),
            "Accept",
            "application/json;fields=all");

    assertThat(answer.message())
        .isEqualTo(name + " cannot be used; a node of the cluster is too old");
    assertThat(answer.detail("reason")).isEqualTo("too-old");
  }
}
