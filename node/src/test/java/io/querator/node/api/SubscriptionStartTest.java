package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.service.ServiceSettings;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.memory.MemoryCatalogue;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A subscription is in force when `subscriptions.put` returns, even if another node has stored it
/// and the owner of the partition has missed the announcement.
class SubscriptionStartTest {
  private static final String TO_MAIL = "{'queue_name':'events','to':'mail','kinds':[%s]}";

  private final Catalogue catalogue = new MemoryCatalogue();

  @AutoClose
  private final TestNode node =
      new TestNode(ServiceSettings.DEFAULT, List.of(TestNode.memory("default")), catalogue);

  @BeforeEach
  void createQueues() {
    call("queues.put", "{'queue_name':'events','topic':true}");
    call("queues.put", "{'queue_name':'mail'}");
  }

  private TestNode.Answer call(String name, String json) {
    TestNode.Answer answer =
        node.postWith("/v1/" + name, json, "Accept", "application/json;fields=all");
    assertThat(answer.status()).as("%s", answer.body()).isEqualTo(200);
    return answer;
  }

  private QueueRecord stored() {
    return catalogue.queue("events").orElseThrow();
  }

  private void complete(String kind) {
    String id =
        call("queue.produce", "{'queue_name':'events','items':[{'kind':'%s'}]}".formatted(kind))
            .body()
            .at("/ids/0")
            .asText();
    call("queue.wait", "{'queue_name':'events','id':'%s','request_timeout':'1m'}".formatted(id));
  }

  private String firstCopy() {
    return node.lease("mail", 1, "30s").body().at("/items/0/kind").asText();
  }

  @Test
  void copiesExactlyTheItemsThatEndAfterTheCall() {
    call("subscriptions.put", TO_MAIL.formatted(""));
    QueueDefinition subscribed = stored().definition();
    call("subscriptions.delete", "{'queue_name':'events','name':'mail'}");
    complete("before");
    assertThat(catalogue.replace(stored().with(subscribed))).isTrue();

    call("subscriptions.put", TO_MAIL.formatted(""));
    complete("after");

    assertThat(firstCopy()).isEqualTo("after");
  }

  @Test
  void appliesChangedKindsToTheItemsThatEndAfterTheCall() {
    call("subscriptions.put", TO_MAIL.formatted("'new'"));
    QueueDefinition changed = stored().definition();
    call("subscriptions.put", TO_MAIL.formatted("'old'"));
    assertThat(catalogue.replace(stored().with(changed))).isTrue();

    call("subscriptions.put", TO_MAIL.formatted("'new'"));
    complete("new");

    assertThat(firstCopy()).isEqualTo("new");
  }
}
