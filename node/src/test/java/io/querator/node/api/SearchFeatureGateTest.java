package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.Release;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node of version 0.5.0 would return all items as the runs of a schedule, and no previews.
final class SearchFeatureGateTest {
  @AutoClose private final TestNode node = new TestNode(Release.V0_5);

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {"schedule, 'nightly'", "preview, true"})
  void refusesTheField(String name, String value) {
    TestNode.Answer answer =
        node.postWith(
            "/v1/storage/items.search",
            "{'queue_name':'%s','%s':%s}".formatted(node.queue(""), name, value),
            "Accept",
            "application/json;fields=all");

    assertThat(answer.message())
        .isEqualTo(name + " cannot be used; a node of the cluster is too old");
    assertThat(answer.detail("reason")).isEqualTo("too-old");
  }
}
