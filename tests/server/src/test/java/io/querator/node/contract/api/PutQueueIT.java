package io.querator.node.contract.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueTenant;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Reply;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.Encoding;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// queues.put, and the errors that lead to it.
@ExtendWith(SharedServer.class)
public class PutQueueIT {

  private final ApiClient api;
  private final String name = TestServer.freshName();
  private final String dead = name + "-dead";

  public PutQueueIT(TestServer server) {
    api = server.api();
  }

  private static QueueInfo info(ApiClient api, String queue) {
    var request = QueuesInfoRequest.newBuilder().setQueueName(queue);
    return api.send(Call.QUEUES_INFO, request, Encoding.any(), "application/protobuf")
        .as(Call.QUEUES_INFO.answer());
  }

  /// Asserts that `queue` and its dead-letter queue have the settings that the manual gives.
  public static void assertDefaults(ApiClient api, String queue) {
    QueueInfo.Builder expected =
        QueueInfo.newBuilder()
            .setNamespace("_system")
            .setLeaseTimeout("1m0s")
            .setExpireTimeout("876000h0m0s")
            .setRequestedPartitions(1)
            .setCountRetries(true)
            .setRetryDelay("1s")
            .setRetryFactor(2)
            .setRetryDelayMax("1h0m0s");
    assertThat(settings(info(api, queue + "-dead"))).isEqualTo(expected.build());
    assertThat(settings(info(api, queue)))
        .isEqualTo(
            expected
                .setDeadQueue(queue + "-dead")
                .setMaxAttempts(10)
                .setExpireTimeout("720h0m0s")
                .build());
  }

  private static QueueInfo settings(QueueInfo info) {
    return info.toBuilder()
        .clearQueueName()
        .clearCreatedAt()
        .clearUpdatedAt()
        .clearPartitions()
        .build();
  }

  /// Declares `queue` through all of `nodes` at once, and returns the results.
  public static List<String> putTogether(List<ApiClient> nodes, QueuesPutRequest.Builder queue) {
    return IntStream.range(0, 18)
        .mapToObj(i -> nodes.get(i % nodes.size()).later(Call.QUEUES_PUT, queue.build()))
        .toList()
        .stream()
        .map(ApiClient::join)
        .map(answer ->
            answer.ok() ? answer.as(Call.QUEUES_PUT.answer()).getResult() : answer.toString())
        .toList();
  }

  private QueuesPutRequest.Builder request() {
    return QueuesPutRequest.newBuilder().setQueueName(name);
  }

  private String put(QueuesPutRequest.Builder request) {
    return api.ok(Call.QUEUES_PUT, request).getResult();
  }

  private boolean exists(String queue) {
    return api.send(Call.QUEUES_INFO, QueuesInfoRequest.newBuilder().setQueueName(queue)).ok();
  }

  @Test
  void createsOneSafeQueueForManyCallers() {
    assertThat(putTogether(List.of(api), request()))
        .containsOnly("created", "unchanged")
        .containsOnlyOnce("created");

    assertDefaults(api, name);
  }

  @Test
  void createsTheSameQueuesIfTheDeadLetterQueueIsDeclaredFirst() {
    put(request().setQueueName(dead));
    put(request());

    assertDefaults(api, name);
  }

  @Test
  void deadLettersAnItemAfterTenRetries() {
    put(request().setRetryDelay("0s"));
    TestQueue queue = new TestQueue(api, name);
    queue.produce("poison");

    for (int attempt = 1; attempt <= 10; attempt++) {
      QueueLeaseItem item = queue.leaseOne();
      assertThat(item.getAttempts()).isEqualTo(attempt);
      assertThat(queue.retry(TestQueue.retried(item.getId())).ok()).isTrue();
    }

    await().until(() -> new TestQueue(api, dead).total() == 1);
    assertThat(queue.total()).isZero();
  }

  @Test
  public void changesOnlyTheGivenFieldsAndWritesNothingTwice() {
    put(request().setReference("shop").setFlow(QueueFlow.newBuilder().setRate(5)));
    api.ok(Call.QUEUE_PAUSE, QueuePauseRequest.newBuilder().setQueueName(name).setLease(true));
    QueueInfo before = info(api, name);

    assertThat(put(request().setMaxAttempts(0).setExpireTimeout("7d"))).isEqualTo("updated");
    QueueInfo after = info(api, name);
    assertThat(put(request().setMaxAttempts(0).setExpireTimeout("168h"))).isEqualTo("unchanged");

    assertThat(settings(after))
        .isEqualTo(
            settings(before).toBuilder().clearMaxAttempts().setExpireTimeout("168h0m0s").build());
    assertThat(info(api, name)).isEqualTo(after);
  }

  @Test
  void doesNotLimitAttemptsWithoutADeadLetterQueue() {
    put(request().setDeadQueue(""));

    assertThat(info(api, name).getMaxAttempts()).isZero();
    assertThat(exists(dead)).isFalse();
  }

  @Test
  void removesTheLimitOnAttemptsWithTheDeadLetterQueue() {
    put(request());

    assertThat(put(request().setDeadQueue(""))).isEqualTo("updated");

    assertThat(info(api, name).getMaxAttempts()).isZero();
  }

  @Test
  void keepsATenantPausedUntilARequestResumesIt() {
    QueueFlow declared = QueueFlow.newBuilder().setRate(5).build();
    QueueTenant.Builder acme = QueueTenant.newBuilder().setName("acme");
    put(request().setFlow(declared.toBuilder().addTenants(acme.clone().setPaused(true))));

    assertThat(put(request().setFlow(declared))).isEqualTo("unchanged");
    assertThat(put(request().setFlow(declared.toBuilder().addTenants(acme))))
        .isEqualTo("unchanged");
    put(request().setFlow(declared.toBuilder().addTenants(acme.clone().setPaused(false))));

    assertThat(info(api, name).getFlow().getTenantsList()).containsExactly(acme.build());
  }

  @Test
  void createsADeadLetterQueueThatIsNewOrWasDeleted() {
    put(request().setDeadQueue(""));

    assertThat(put(request().setDeadQueue(dead).setMaxAttempts(10))).isEqualTo("updated");
    new TestQueue(api, dead).delete();
    assertThat(put(request())).isEqualTo("updated");

    assertDefaults(api, name);
  }

  @Test
  void leavesAnExistingQueueAloneOnRequest() {
    put(request());

    Reply refusal = api.refused(Call.QUEUES_PUT, request().setMaxAttempts(1).setCreateOnly(true));

    assertThat(refusal.getDetailsMap()).containsEntry("reason", "queue-exists");
    assertDefaults(api, name);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "'lease_timeout':'31d' | lease timeout is too long",
        "'lease_timeout':'0s' | lease timeout is invalid",
        "'expire_timeout':'' | expire timeout is invalid",
        "'requested_partitions':0 | partitions is invalid",
        "'max_attempts':-1 | max attempts is invalid",
        "'retry_delay':'2h' | retry delay max is invalid",
        "'flow':{'burst':1} | flow is invalid",
        "'dead_queue':'a b' | dead queue is invalid",
      })
  void changesNothingForInvalidSettings(String field, String message) {
    String json = "{'queue_name':'%s',%s}".formatted(name, field).replace('\'', '"');

    assertThat(api.json(Call.QUEUES_PUT.path(), json).reply().getMessage()).startsWith(message);
    assertThat(List.of(name, dead)).noneMatch(this::exists);
    put(request());
    assertThat(api.json(Call.QUEUES_PUT.path(), json).reply().getMessage()).startsWith(message);
    assertDefaults(api, name);
  }

  @ParameterizedTest
  @CsvSource({"''", "',\"partitions\":1'", "',\"partitions\":[1]'"})
  void namesTheMissingFieldOfACreateRequest(String more) {
    String json = "{\"queue_name\":\"%s\"%s}".formatted(name, more);

    assertThat(api.json(Call.QUEUES_CREATE.path(), json).reply().getDetailsMap())
        .containsEntry("field", "requested_partitions");
  }

  @Test
  void suggestsASimilarQueueAndHowToCreateAMissingOne() {
    put(request().setQueueName("put-invoices").setDeadQueue(""));

    Reply refusal =
        api.refused(Call.QUEUE_PRODUCE, new TestQueue(api, "put-invocies").produceRequest("a"));

    assertThat(refusal.getMessage())
        .isEqualTo("queue does not exist; no such queue named 'put-invocies'");
    assertThat(refusal.getDetailsMap())
        .containsEntry("reason", "no-queue")
        .containsEntry(
            "advice",
            "did you mean 'put-invoices'? If not, create it with `querator queues put put-invocies`,"
                + " or POST {\"queue_name\": \"put-invocies\"} to /v1/queues.put");
  }
}
