package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.client.Limits;
import io.querator.cluster.Release;
import io.querator.node.api.TestNode.Answer;
import io.querator.storage.catalog.DeadLetterRule;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Pause;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Dead items are deleted only if somebody has asked for that.
class DeadItemsTest {
  private static final String REQUIRED =
      ",'lease_timeout':'1m','expire_timeout':'720h','requested_partitions':1";
  private static final String NEVER = "876000h0m0s";

  @AutoClose private TestNode node = new TestNode();

  @Test
  void retriesCountAndTheFirstDeathCreatesTheDeadLetterQueue() {
    ok("queues.create", "jobs", REQUIRED + ",'max_attempts':2");
    node.produce("jobs", "a");
    retryNext("jobs", "");
    assertThat(exists("jobs-dead")).isFalse();

    retryNext("jobs", "");

    awaitItems("jobs-dead", 1);
    assertThat(info("jobs").path("dead_queue").asText()).isEqualTo("jobs-dead");
    assertThat(expireTimeout("jobs-dead")).isEqualTo(NEVER);
  }

  @Test
  void anEmptyDeadQueueDeletesThemAndSurvivesAnEdit() {
    ok("queues.create", "jobs", REQUIRED + ",'dead_queue':''");
    ok("queues.update", "jobs", ",'if_updated_at':" + info("jobs").path("updated_at"));

    kill("jobs");

    assertThat(scheduled("jobs")).isZero();
    assertThat(exists("jobs-dead")).isFalse();
  }

  @Test
  void theyWaitWithANoticeWhileTheDefaultNameCannotBeUsed() {
    ok("queues.create", "jobs-dead", REQUIRED + ",'topic':true");
    ok("queues.create", "jobs", REQUIRED);

    kill("jobs");

    awaitNotice("jobs", "is a topic");
    ok("queues.put", "jobs", ",'dead_queue':'failed'");
    awaitItems("failed", 1);
  }

  @Test
  void aDeadLetterQueueKeepsAnItemThatDiesThereAndGetsNoQueueOfItsOwn() {
    ok("queues.put", "jobs", "");

    kill("jobs-dead");

    awaitNotice("jobs-dead", "itself a dead-letter queue");
    assertThat(exists("jobs-dead-dead")).isFalse();
  }

  @Test
  void theAdviceToEmptyADeadQueueSaysThatThisDeletesThem() {
    ok("queues.put", "failed", "");

    Answer refusal = post("queues.put", "jobs", ",'dead_queue':'failed'");

    assertThat(refusal.status()).isEqualTo(400);
    assertThat(refusal.body().toString()).contains("name a new queue", "deletes the items");
  }

  @Test
  void theyWaitWhileTheClusterHasANodeOfThePreviousRelease() {
    node.close();
    node = new TestNode(Release.V0_8);
    ok("queues.create", "jobs", REQUIRED);

    kill("jobs");

    awaitNotice("jobs", "all nodes have been upgraded");
    assertThat(exists("jobs-dead")).isFalse();
  }

  @Test
  void aStoredDeadLetterQueueWithTheDefaultTimeoutKeepsItsOverdueItems() {
    Duration timeout = DeadLetterRule.DEFAULT_EXPIRY;
    QueueDefinition stored =
        new QueueDefinition(
            "", "", Duration.ofMinutes(1), timeout, 0, 1, RetryRule.NONE, Pause.NONE);
    var _ =
        node.service()
            .definitions()
            .create("failed", Limits.SYSTEM_NAMESPACE, stored, Long.MAX_VALUE / 2);
    ok("queues.put", "jobs", ",'dead_queue':'failed'");
    Instant overdue = Instant.now().minus(Duration.ofDays(1));

    ok(
        "storage/items.import",
        "failed",
        ",'items':[{'payload':'YQ==','created_at':'%s','expire_deadline':'%s'}]"
            .formatted(overdue.minus(timeout), overdue));

    assertThat(expireTimeout("failed")).isEqualTo(NEVER);
    assertThat(node.lease("failed", 1, "5s").body().path("items")).hasSize(1);
  }

  @Test
  void thirtyDaysCountIfTheyAreChosen() {
    ok("queues.create", "failed", REQUIRED);
    ok("queues.update", "failed", REQUIRED);
    ok("queues.put", "jobs", ",'dead_queue':'failed'");
    assertThat(expireTimeout("failed")).isEqualTo(NEVER);

    ok("queues.update", "failed", ",'expire_timeout':'30d'");
    ok("queues.put", "other-dead", ",'expire_timeout':'30d'");

    assertThat(expireTimeout("failed")).isEqualTo("720h0m0s");
    assertThat(expireTimeout("other-dead")).isEqualTo("720h0m0s");
  }

  @Test
  void deadLettersExpireIfTheirQueueHasATimeout() {
    ok("queues.put", "jobs", "");
    ok("queues.put", "jobs-dead", ",'lease_timeout':'1ms','expire_timeout':'1ms'");

    kill("jobs");

    await().until(() -> scheduled("jobs") == 0);
    awaitItems("jobs-dead", 0);
    assertThat(scheduled("jobs-dead")).isZero();
  }

  @Test
  void aDeadLetterQueueKeepsTheExpiredItemsThatWereProducedToIt() {
    String brief = ",'lease_timeout':'1ms','expire_timeout':'1ms','requested_partitions':1";
    ok("queues.create", "failed", brief);
    ok("queues.put", "jobs", ",'dead_queue':'failed'");
    ok("queues.put", "mark-dead", brief);

    for (String queue : List.of("failed", "mark-dead")) {
      node.produce(queue, "own");

      awaitNotice(queue, "itself a dead-letter queue");
    }
    ok("queues.put", "failed", ",'dead_queue':'rescued'");
    awaitItems("rescued", 1);
  }

  @Test
  void anSqsQueueLimitsAttemptsOnlyWithADeadLetterQueue() {
    ok("queues.create", "jobs", REQUIRED + ",'drop_expired':true,'sqs':{'entries':{'a':'b'}}");

    Answer refusal = post("queues.put", "jobs", ",'max_attempts':1");

    assertThat(refusal.body().toString()).contains("would delete its failing items");
    ok("queues.put", "jobs", ",'max_attempts':1,'dead_queue':'failed'");
  }

  @Test
  void aCallCannotCompleteAnItemThatItReportsAsFailed() {
    ok("queues.put", "jobs", "");
    node.produce("jobs", "a");
    String id = node.lease("jobs", 1, "10s").body().at("/items/0/id").asText();
    String failed = ",'client_id':'w','batch_size':1,'failed':[{'id':'" + id + "','dead':true}]";

    for (String completed : List.of(",'ids':['%s']", ",'done':[{'id':'%s'}]")) {
      assertThat(post("queue.next", "jobs", failed + completed.formatted(id)).body().toString())
          .contains("is also in ids or done");
    }

    ok("queue.next", "jobs", failed);
    awaitItems("jobs-dead", 1);
  }

  private void kill(String queue) {
    node.produce(queue, "a");
    retryNext(queue, ",'dead':true");
  }

  private void retryNext(String queue, String fields) {
    String id = node.lease(queue, 1, "10s").body().at("/items/0/id").asText();
    ok("queue.retry", queue, ",'partition':0,'items':[{'id':'" + id + "'" + fields + "}]");
  }

  private void awaitItems(String queue, int count) {
    await()
        .until(() -> exists(queue) && node.stats(queue).at("/partitions/0/total").asInt() == count);
  }

  private void awaitNotice(String queue, String cause) {
    await().until(() -> ok("queue.explain", queue, "").path("answer").asText().contains(cause));
    assertThat(ok("queue.explain", queue, "").at("/figures/notices").toString())
        .contains("stalled");
    assertThat(scheduled(queue)).isOne();
  }

  private int scheduled(String queue) {
    return node.stats(queue).at("/partitions/0/scheduled").asInt();
  }

  private boolean exists(String queue) {
    return post("queues.info", queue, "").status() == 200;
  }

  private String expireTimeout(String queue) {
    return info(queue).path("expire_timeout").asText();
  }

  private JsonNode info(String queue) {
    return ok("queues.info", queue, "");
  }

  private JsonNode ok(String call, String queue, String fields) {
    Answer answer = post(call, queue, fields);
    assertThat(answer.status()).as("%s: %s", call, answer.body()).isEqualTo(200);
    return answer.body();
  }

  private Answer post(String call, String queue, String fields) {
    String body = "{'queue_name':'" + queue + "'" + fields + "}";
    return node.postWith("/v1/" + call, body, "Accept", "application/json");
  }
}
