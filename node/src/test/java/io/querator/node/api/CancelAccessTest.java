package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.node.api.TestNode.Answer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Who may cancel which items, and which requests are refused.
@Tag("slow")
class CancelAccessTest {
  @AutoClose private final TestNode node = new TestNode(new AdminKey());
  private String order = "";

  @BeforeEach
  void leaseAnOrder() {
    admin("namespaces.create", "{'name':'shop'}");
    admin("namespaces.create", "{'name':'bank'}");
    admin(
        "queues.put",
        "{'queue_name':'orders','namespace':'shop','keep':'1h','lease_timeout':'1h'}");
    admin("queues.put", "{'queue_name':'order-lines','namespace':'shop','lease_timeout':'1h'}");
    admin("queues.put", "{'queue_name':'payments','namespace':'bank','lease_timeout':'1h'}");
    admin("queue.produce", "{'queue_name':'orders','items':[{}]}");
    order = lease("orders");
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

  private String key(String fields) {
    return admin("apikeys.create", "{" + fields + "}").path("key").asText();
  }

  private String lease(String queue) {
    return admin(
            "queue.lease",
            "{'queue_name':'%s','client_id':'w','batch_size':1,'request_timeout':'1m'}"
                .formatted(queue))
        .at("/items/0/id")
        .asText();
  }

  private void splitInTwo(String queue, String id, String target) {
    admin(
        "queue.split",
        "{'queue_name':'%s','id':'%s','parts':[{'queue_name':'%s'},{'queue_name':'%s'}]}"
            .formatted(queue, id, target, target));
  }

  private Answer cancel(String key) {
    return with(key, "queue.cancel", "{'queue_name':'orders','ids':['" + order + "']}");
  }

  private boolean isCancelled(String queue, String id) {
    return admin(
            "queue.extend",
            "{'queue_name':'%s','ids':['%s'],'check_only':true}".formatted(queue, id))
        .at("/items/0/cancelled")
        .asBoolean();
  }

  private void awaitSent(String queue) {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            admin("queue.explain", "{'queue_name':'" + queue + "'}").at("/figures/outgoing").asInt()
                == 0);
  }

  @Test
  void needsThePermissionToCancelOrToClear() {
    assertThat(
            cancel(key("'permissions':['queue.produce','queue.lease','queue.complete']")).status())
        .isEqualTo(403);
    assertThat(cancel(key("'namespace_scope':'bank','permissions':['queue.cancel']")).status())
        .isEqualTo(403);
    assertThat(isCancelled("orders", order)).isFalse();

    for (String permission : List.of("queue.cancel", "queue.clear", "queue.*")) {
      assertThat(cancel(key("'permissions':['" + permission + "']")).status()).isEqualTo(200);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"'namespace_scope':'shop'", "'queues':['order*']"})
  void skipsAndReportsAQueueAtADeeperLevel(String restriction) {
    splitInTwo("orders", order, "order-lines");
    splitInTwo("order-lines", lease("order-lines"), "payments");
    String line = lease("order-lines");
    String payment = lease("payments");

    Answer answer = cancel(key(restriction + ",'permissions':['queue.cancel']"));
    awaitSent("orders");
    awaitSent("order-lines");

    assertThat(answer.body().path("skipped_queues"))
        .extracting(JsonNode::asText)
        .containsExactly("payments");
    assertThat(isCancelled("order-lines", line)).isTrue();
    assertThat(isCancelled("payments", payment)).isFalse();

    assertThat(cancel(AdminKey.TEXT).body().path("skipped_queues")).isEmpty();
    awaitSent("orders");
    assertThat(isCancelled("payments", payment)).isTrue();
  }

  @Test
  void cancelsThePartsOfADeadJobWithTheCallersPermissions() {
    splitInTwo("orders", order, "payments");
    String payment = lease("payments");
    admin(
        "storage/items.run",
        "{'queue_name':'orders','ids':['" + order + "'],'protect_joins':false}");
    admin(
        "queue.retry",
        "{'queue_name':'orders','items':[{'id':'" + lease("orders") + "','dead':true}]}");
    String request = "{'queue_name':'orders','ids':['" + order + "'],'cancel_parts':true}";

    Answer answer =
        with(
            key("'namespace_scope':'shop','permissions':['queue.cancel']"),
            "queue.cancel",
            request);
    cancel(AdminKey.TEXT);
    awaitSent("orders");

    assertThat(answer.body().path("skipped_queues"))
        .extracting(JsonNode::asText)
        .containsExactly("payments");
    assertThat(isCancelled("payments", payment)).isFalse();
    admin("queue.cancel", request);
    await().atMost(Duration.ofMinutes(1)).until(() -> isCancelled("payments", payment));
    assertThat(with(AdminKey.TEXT, "queue.cancel", request.replace("orders", "payments")).message())
        .contains("keep");
    assertThat(
            with(AdminKey.TEXT, "queue.cancel", request.replace("cancel_parts", "after_outbox"))
                .message())
        .contains("needs 'alias'");
  }

  @Test
  void rerunsAStepOnlyForACallerWhoMayResumeTheJob() {
    admin(
        "queue.checkpoint",
        "{'queue_name':'orders','id':'" + order + "','name':'pay','rejected':true}");
    admin("queue.retry", "{'queue_name':'orders','items':[{'id':'" + order + "','dead':true}]}");
    lease("orders-dead");
    String request = "{'dead_queue':'orders-dead','ids':['" + order + "'],'rerun_step':'pay'}";

    assertThat(
            with(
                    key("'queues':['orders-dead'],'permissions':['queue.*']"),
                    "queue.redrive",
                    request)
                .status())
        .isEqualTo(403);
    assertThat(with(key("'permissions':['queue.*']"), "queue.redrive", request).message())
        .contains("is leased");
    assertThat(
            admin("queue.checkpoints", "{'queue_name':'orders','id':'" + order + "'}")
                .at("/items/0/rejected")
                .asBoolean())
        .isTrue();
  }

  @Test
  void stillSendsThePartsForASkippedQueue() {
    admin("queue.pause", "{'queue_name':'payments','produce':true}");
    splitInTwo("orders", order, "payments");

    cancel(key("'namespace_scope':'shop','permissions':['queue.cancel']"));
    admin("queue.resume", "{'queue_name':'payments'}");

    assertThat(isCancelled("payments", lease("payments"))).isFalse();
  }

  @Test
  void changesNothingForAnInvalidRequest() {
    String id = "'" + order + "'";
    Map.of(
            "'ids':[]",
            "give either",
            "'alias':'a','ids':[" + id + "]",
            "give either",
            "'ids':[" + id + ",'wrong']",
            "invalid storage id",
            "'ids':[" + (id + ",").repeat(1_000) + id + "]",
            "max_items is 1000",
            "'ids':[" + id + "],'reason':'" + "x".repeat(1_025) + "'",
            "'1024' bytes",
            "'ids':[" + id + "],'request_timeout':'1h'",
            "maximum timeout")
        .forEach((fields, message) ->
            assertThat(
                    with(AdminKey.TEXT, "queue.cancel", "{'queue_name':'orders'," + fields + "}")
                        .message())
                .contains(message));

    assertThat(isCancelled("orders", order)).isFalse();
  }

  @Test
  void tellsAWorkerWhyItsCompleteIsRefused() {
    cancel(AdminKey.TEXT);

    for (boolean partial : List.of(false, true)) {
      Answer answer =
          with(
              AdminKey.TEXT,
              "queue.complete",
              "{'queue_name':'orders','request_timeout':'1m','partial':%s,'ids':['%s']}"
                  .formatted(partial, order));
      assertThat(List.of(answer.detail("ids"), answer.detail("cancelled"))).containsOnly(order);
    }
  }
}
