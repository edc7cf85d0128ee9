package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.node.api.TestNode.Answer;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Follow-ups, parts and subscriptions respect permissions and quotas across namespaces.
@Tag("slow")
class ChainAccessTest {
  @AutoClose private final TestNode node = new TestNode(new AdminKey());

  @BeforeEach
  void createQueues() {
    admin("namespaces.create", "{'name':'shop'}");
    admin("namespaces.create", "{'name':'bank','quota':{'items':1}}");
    admin("queues.put", "{'queue_name':'orders','namespace':'shop','keep':'1h'}");
    admin("queues.put", "{'queue_name':'mail','namespace':'shop'}");
    admin("queues.put", "{'queue_name':'payments','namespace':'bank'}");
  }

  private Answer with(String key, String call, String json) {
    return node.postWith(
        "/v1/" + call, json, "Authorization", "Bearer " + key, "Accept", "application/json");
  }

  private JsonNode admin(String call, String json) {
    Answer answer = with(AdminKey.TEXT, call, json);
    assertThat(answer.status()).as("%s", answer.body()).isEqualTo(200);
    return answer.body();
  }

  private String key(String permissions) {
    return admin("apikeys.create", "{'namespace_scope':'shop','permissions':[" + permissions + "]}")
        .path("key")
        .asText();
  }

  private String leased() {
    admin("queue.produce", "{'queue_name':'orders','items':[{}]}");
    return admin(
            "queue.lease",
            "{'queue_name':'orders','client_id':'w','batch_size':1,'request_timeout':'1m'}")
        .at("/items/0/id")
        .asText();
  }

  private Answer complete(String key, String id, String then) {
    return with(
        key,
        "queue.complete",
        "{'queue_name':'orders','request_timeout':'1m','done':[{'id':'%s','then':[%s]}]}"
            .formatted(id, then));
  }

  private Answer split(String key, String id, String queue) {
    return with(
        key,
        "queue.split",
        "{'queue_name':'orders','id':'%s','parts':[{'queue_name':'%s'}]}".formatted(id, queue));
  }

  @Test
  void needsThePermissionToProduceForEachTarget() {
    String completes = key("'queue.complete','queue.lease'");
    String produces = key("'queue.complete','queue.produce'");
    String id = leased();

    for (String target : List.of("", "mail", "missing")) {
      assertThat(complete(completes, id, "{'queue_name':'" + target + "'}").status())
          .isEqualTo(403);
      assertThat(split(completes, id, target).status()).isEqualTo(403);
    }
    String next =
        "{'queue_name':'orders','client_id':'w','batch_size':1,'done':[{'id':'"
            + id
            + "','then':[{}]}]}";
    assertThat(with(completes, "queue.next", next).status()).isEqualTo(403);
    assertThat(split(produces, id, "payments").status()).isEqualTo(403);
    assertThat(
            complete(produces, id, "{'queue_name':'payments'}").body().at("/details/ids").asText())
        .isEqualTo(id);
    assertThat(complete(produces, id, "{'queue_name':'mail'}").status()).isEqualTo(200);
  }

  @Test
  void refusesFollowUpsAtTwiceTheQuota() {
    String payment = "{'queue_name':'payments'}";
    assertThat(complete(AdminKey.TEXT, leased(), payment + "," + payment).status()).isEqualTo(200);
    await()
        .until(() ->
            admin("queue.stats", payment).at("/logicalQueues/0/partitions/0/total").asInt() == 2);
    String id = leased();

    // The usage of a namespace is counted again after a few milliseconds.
    await().until(() -> split(AdminKey.TEXT, "0".repeat(27), "payments").status() == 454);

    assertThat(complete(AdminKey.TEXT, id, payment).body().at("/details/quota").asText())
        .isEqualTo("items");
    assertThat(complete(AdminKey.TEXT, id, "{'queue_name':'mail'}").status()).isEqualTo(200);
  }

  @Test
  void doesNotCreditTheQuotaWithItemsThatAreNotLeased() {
    admin("queue.produce", "{'queue_name':'payments','items':[{}]}");
    String payment = "{'queue_name':'payments'}";
    assertThat(complete(AdminKey.TEXT, leased(), payment).status()).isEqualTo(200);
    await().until(() -> split(AdminKey.TEXT, "0".repeat(27), "payments").status() == 454);
    String worker = "'queue_name':'payments','client_id':'w','batch_size':1,'request_timeout':'1m'";
    String id = admin("queue.lease", "{" + worker + "}").at("/items/0/id").asText();
    String stale = "{'id':'%s','then':[{'queue_name':'mail'}]}".formatted("0".repeat(27));
    String twoForOne = "'done':[{'id':'%s','then':[{},{}]},%s]".formatted(id, stale);
    String partial = "{'queue_name':'payments','request_timeout':'1m','partial':true,%s}";

    Answer complete = with(AdminKey.TEXT, "queue.complete", partial.formatted(twoForOne));

    assertThat(complete.detail("quota")).isEqualTo("items");
    assertThat(
            with(AdminKey.TEXT, "queue.next", "{" + worker + "," + twoForOne + "}").detail("quota"))
        .isEqualTo("items");
    String oneForOne = "'done':[{'id':'%s','then':[{}]}]".formatted(id);
    assertThat(admin("queue.complete", partial.formatted(oneForOne)).toString()).doesNotContain(id);
  }

  @Test
  void letsASubscriberChangeOnlyItsOwnSubscriptions() {
    String subscriber = key("'queue.lease','queue.produce'");
    admin("subscriptions.put", "{'queue_name':'orders','to':'payments'}");

    assertThat(
            with(
                    subscriber,
                    "subscriptions.put",
                    "{'queue_name':'orders','to':'payments','name':'x'}")
                .status())
        .isEqualTo(403);
    assertThat(
            with(
                    subscriber,
                    "subscriptions.put",
                    "{'queue_name':'orders','to':'mail','name':'payments'}")
                .status())
        .isEqualTo(400);
    assertThat(
            with(subscriber, "subscriptions.delete", "{'queue_name':'orders','name':'payments'}")
                .status())
        .isEqualTo(403);
    assertThat(
            with(subscriber, "subscriptions.put", "{'queue_name':'orders','to':'mail'}").status())
        .isEqualTo(200);
    assertThat(
            with(subscriber, "subscriptions.delete", "{'queue_name':'orders','name':'mail'}")
                .status())
        .isEqualTo(200);
    assertThat(admin("subscriptions.list", "{'queue_name':'orders'}").findValuesAsText("to"))
        .containsExactly("payments");
  }

  @Test
  void doesNotNameAForeignSubscriptionThatEndsWithAQueue() {
    admin("queues.put", "{'queue_name':'payments','keep':'1h'}");
    admin("subscriptions.put", "{'queue_name':'payments','to':'mail'}");

    Answer deleted = with(key("'queue.delete'"), "queues.delete", "{'queue_name':'mail'}");

    assertThat(deleted.body().path("warnings").toString())
        .contains("of another queue")
        .doesNotContain("payments");
  }
}
