package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.node.api.TestNode.Answer;
import io.querator.storage.catalog.DeadLetterRule;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Permissions, namespaces and quotas of queues.put.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PutQueueAccessTest {

  private static final String PUT = "/v1/queues.put";

  @AutoClose private final TestNode node = new TestNode(new AdminKey());

  @BeforeAll
  void createNamespaces() {
    for (String json :
        List.of("{'name':'shop'}", "{'name':'bank'}", "{'name':'small','quota':{'queues':1}}")) {
      assertThat(admin("/v1/namespaces.create", json).status()).isEqualTo(200);
    }
  }

  private Answer admin(String path, String json) {
    return with(AdminKey.TEXT, path, json);
  }

  private Answer with(String key, String path, String json) {
    return node.postWith(path, json, "Authorization", "Bearer " + key, "Accept", "*/*");
  }

  private String key(String json) {
    return admin("/v1/apikeys.create", json).body().path("key").asText();
  }

  private String namespaceOf(String queue) {
    return admin("/v1/queues.info", "{'queue_name':'%s'}".formatted(queue))
        .body()
        .path("namespace")
        .asText();
  }

  @Test
  void needsThePermissionToUpdateOnlyForAChange() {
    String key = key("{'namespace_scope':'shop','permissions':['queue.create']}");
    String queue = "{'queue_name':'orders','namespace':'shop','max_attempts':%d}";

    assertThat(with(key, PUT, queue.formatted(3)).body().path("result").asText())
        .isEqualTo("created");
    assertThat(with(key, PUT, queue.formatted(3)).body().path("result").asText())
        .isEqualTo("unchanged");
    assertThat(with(key, PUT, queue.formatted(4)).detail("permission")).isEqualTo("queue.update");
    assertThat(namespaceOf("orders-dead")).isEqualTo("shop");
  }

  @Test
  void aWorkerMayRepeatAChoiceThatItsStoredQueueLacks() {
    String key = key("{'namespace_scope':'shop','permissions':['queue.create']}");
    String queue = "{'queue_name':'plain','namespace':'shop','dead_queue':''}";
    with(key, PUT, queue);
    DeadLetterRule automatic = new DeadLetterRule(false, true, false);
    admin(PUT, "{'queue_name':'plain-dead','namespace':'shop'}");

    for (String deadQueue : List.of("", "plain-dead")) {
      DeadLetterRule rule = deadQueue.isEmpty() ? DeadLetterRule.NONE : automatic;
      var _ =
          node.service()
              .definitions()
              .update("plain", stored -> stored.withDeadQueue(deadQueue, rule), Long.MAX_VALUE / 2);

      assertThat(with(key, PUT, queue).body().path("result").asText()).isEqualTo("unchanged");
    }
  }

  @Test
  void touchesNoQueueOfAnotherNamespace() {
    admin(PUT, "{'queue_name':'loans-dead','namespace':'bank'}");
    String key = key("{'namespace_scope':'shop','permissions':['queue.*']}");

    assertThat(with(key, PUT, "{'queue_name':'loans-dead','max_attempts':1}").status())
        .isEqualTo(403);
    assertThat(admin(PUT, "{'queue_name':'loans-dead','namespace':'shop'}").detail("reason"))
        .isEqualTo("queue-exists");
    assertThat(admin(PUT, "{'queue_name':'loans','namespace':'shop'}").message())
        .isEqualTo("dead_queue is invalid; 'loans-dead' belongs to another namespace");
  }

  @Test
  void createsNoDeadLetterQueueThatTheKeyIsNotFor() {
    String key = key("{'queues':['mail'],'permissions':['queue.*']}");

    assertThat(with(key, PUT, "{'queue_name':'mail'}").status()).isEqualTo(403);
    assertThat(List.of("mail", "mail-dead")).map(this::namespaceOf).containsOnly("");
  }

  @Test
  void countsTheDeadLetterQueueTowardsTheQuota() {
    assertThat(admin(PUT, "{'queue_name':'one','namespace':'small'}").message())
        .endsWith("has too many queues");
    assertThat(admin(PUT, "{'queue_name':'one','namespace':'small','dead_queue':''}").status())
        .isEqualTo(200);
  }

  @Test
  void suggestsOnlyNamesThatTheCallerMaySee() {
    admin(PUT, "{'queue_name':'payroll','namespace':'bank'}");
    String scoped = "{'namespace_scope':'%s','permissions':['queue.produce'%s]}";
    List<String> keys =
        List.of(
            key(scoped.formatted("bank", ",'queue.list'")),
            key(scoped.formatted("bank", "")),
            key(scoped.formatted("shop", ",'queue.list'")),
            key("{'queues':['payrol'],'permissions':['queue.*']}"));

    assertThat(keys)
        .map(key -> with(key, "/v1/queue.produce", "{'queue_name':'payrol'}").detail("advice"))
        .allMatch(advice -> advice.contains("queues.put"))
        .map(advice -> advice.contains("payroll"))
        .containsExactly(true, false, false, false);
  }
}
