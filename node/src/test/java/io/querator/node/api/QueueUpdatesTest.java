package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.querator.client.message.QueuesPutRequest;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The compiler does not notice if a call ignores a queue's setting, or resets one that the request
/// leaves out.
class QueueUpdatesTest {
  private static final Set<String> NOT_CHANGEABLE =
      Set.of("queue_name", "namespace", "create_only", "if_updated_at", "topic");

  /// A queue cannot have this setting together with `drop_expired`, so it has a test of its own.
  private static final String STRICT_ORDER = "strict_order";

  /// A value other than the default for every setting, written as `queues.info` returns it.
  private static final String ALL =
      """
      'dead_queue':'dead','reference':'shop','max_attempts':3,
      'lease_timeout':'7s','expire_timeout':'5h0m0s','requested_partitions':2,
      'retry_delay':'3s','retry_delay_max':'9s','retry_factor':1.5,'count_retries':true,
      'flow':{'max_leased':4},'drop_expired':true,'tags':{'entries':{'team':'a'}},
      'keep':'2h0m0s','failure_handlers':[{'kind':'order','handler':'undo'}]
      """;

  private static final String PAUSED_TENANTS =
      """
      'flow':{'tenants':[
        {'name':'a','paused':true},{'name':'b','paused':true},{'name':'c','paused':true}]}
      """;

  @AutoClose private final TestNode node = new TestNode();

  @Test
  void everyCallSetsEverySetting() throws IOException {
    post("queues.put", "new", ALL);
    assertHasAll("new");

    post("queues.create", "created", ALL);
    assertHasAll("created");

    for (String call : new String[] {"queues.put", "queues.update"}) {
      String queue = node.queue("");
      post(call, queue, ALL);
      assertHasAll(queue);
    }
  }

  @Test
  void aChangeKeepsTheSettingsThatItDoesNotName() throws IOException {
    post("queues.put", "jobs", ALL);
    post("queue.pause", "jobs", "'lease':true");

    assertThat(post("queues.put", "jobs", "").path("result").asText()).isEqualTo("unchanged");
    post("queues.put", "jobs", "'reference':'other'");
    post("queues.update", "jobs", "'reference':'shop'");

    assertHasAll("jobs");
    assertThat(post("queues.info", "jobs", "").at("/paused/lease").asBoolean()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"lease,produce", "produce,lease"})
  void aPauseAddsToAnEarlierOne(String first, String second) {
    post("queues.put", "jobs", "");
    post("queue.pause", "jobs", "'note':'repair','" + first + "':true");

    post("queue.pause", "jobs", "'" + second + "':true");

    assertThat(post("queues.info", "jobs", "").path("paused"))
        .hasToString("{\"lease\":true,\"produce\":true,\"note\":\"repair\"}");
  }

  @Test
  void anUpdateAcceptsAResponseOfInfo() throws IOException {
    post("queues.put", "jobs", ALL);

    TestNode.Answer answer =
        node.post("/v1/queues.update", post("queues.info", "jobs", "").toString());

    assertThat(answer.status()).isEqualTo(200);
    assertHasAll("jobs");
  }

  @Test
  void anUpdateCanRepeatThePauseButCannotChangeIt() {
    post("queues.put", "jobs", "");
    post("queue.pause", "jobs", "'lease':true");
    String info = post("queues.info", "jobs", "").toString();

    assertThat(update(info).status()).isEqualTo(200);
    assertThat(update("{'queue_name':'jobs','paused':{}}").body().path("message").asText())
        .startsWith("paused is invalid");
  }

  private TestNode.Answer update(String body) {
    return node.post("/v1/queues.update", body);
  }

  @Test
  void anUpdateClearsTheSettingsThatItNamesWithEmptyValues() {
    post("queues.put", "jobs", ALL);

    post("queues.update", "jobs", "'dead_queue':'','reference':'','retry_delay':''");

    JsonNode info = post("queues.info", "jobs", "");
    assertThat(List.of("dead_queue", "reference", "retry_delay"))
        .allMatch(name -> info.path(name).asText().isEmpty());
    assertThat(info.path("max_attempts").asInt()).isEqualTo(3);
  }

  @Test
  void anUpdateNeedsTheDeadLetterQueueOnlyIfItNamesIt() {
    post("queues.put", "jobs", "");
    post("queues.delete", "jobs-dead", "'force':true");

    post("queues.update", "jobs", "'reference':'other'");
    TestNode.Answer named =
        node.post("/v1/queues.update", "{'queue_name':'jobs','dead_queue':'jobs-dead'}");

    assertThat(post("queues.info", "jobs", "").path("dead_queue").asText()).isEqualTo("jobs-dead");
    assertThat(named.body().path("message").asText()).startsWith("dead_queue does not exist");
  }

  @ParameterizedTest
  @ValueSource(strings = {"queues.put", "queues.update"})
  void aFlowResumesOnlyTheTenantsForWhichItSaysSo(String call) {
    post("queues.put", "jobs", PAUSED_TENANTS);

    post(call, "jobs", "'flow':{'tenants':[{'name':'a','weight':2},{'name':'b','paused':false}]}");

    assertThat(post("queues.info", "jobs", "").at("/flow/tenants"))
        .filteredOn(tenant -> tenant.path("paused").asBoolean())
        .extracting(tenant -> tenant.path("name").asText())
        .containsExactly("a", "c");
  }

  @Test
  void anUpdateWithIfUpdatedAtDescribesTheWholeQueue() {
    post("queues.put", "jobs", "'reference':'shop'," + PAUSED_TENANTS);
    String read = post("queues.info", "jobs", "").path("updated_at").asText();

    post("queues.update", "jobs", "'if_updated_at':'" + read + "','flow':{'rate':5}");

    JsonNode info = post("queues.info", "jobs", "");
    assertThat(List.of("dead_queue", "reference", "max_attempts")).noneMatch(info::has);
    assertThat(info.at("/flow/tenants")).isEmpty();
  }

  @Test
  void everyCallSetsStrictOrderAndKeepsItUnlessItIsNamed() {
    String strict = "'strict_order':true";
    post("queues.put", "new", strict);
    post(
        "queues.create",
        "created",
        strict + ",'lease_timeout':'1m','expire_timeout':'1h','requested_partitions':1");
    String put = node.queue("");
    post("queues.put", put, strict);
    String updated = node.queue("");
    post("queues.update", updated, strict);

    for (String queue : new String[] {"new", "created", put, updated}) {
      post("queues.put", queue, "'reference':'other'");
      post("queues.update", queue, "'reference':'another'");
      assertThat(post("queues.info", queue, "").path(STRICT_ORDER).asBoolean()).as(queue).isTrue();
    }
  }

  private void assertHasAll(String queue) throws IOException {
    JsonNode expected = new ObjectMapper().readTree("{" + ALL.replace('\'', '"') + "}");
    JsonNode info = post("queues.info", queue, "");
    for (FieldDescriptor field : QueuesPutRequest.getDescriptor().getFields()) {
      String name = field.getJsonName();
      if (!NOT_CHANGEABLE.contains(name) && !name.equals(STRICT_ORDER)) {
        assertThat(expected.has(name)).as("ALL has a value for %s", name).isTrue();
        assertThat(info.get(name)).as(name).isEqualTo(expected.get(name));
      }
    }
  }

  private JsonNode post(String call, String queue, String fields) {
    String body = "{'queue_name':'" + queue + (fields.isEmpty() ? "'" : "'," + fields) + "}";
    TestNode.Answer answer = node.postWith("/v1/" + call, body, "Accept", "application/json");
    assertThat(answer.status()).as("%s: %s", call, answer.body()).isEqualTo(200);
    return answer.body();
  }
}
