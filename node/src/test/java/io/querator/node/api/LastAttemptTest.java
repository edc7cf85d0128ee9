package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The SDKs give up on a step in a job's last attempt, so a lease must not announce that too early.
class LastAttemptTest {
  @AutoClose private final TestNode node = new TestNode();

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anAttemptIsTheLastOnlyIfTheQueueCountsRetries(boolean counted) {
    post("queues.put", "'keep':'1h','max_attempts':1,'count_retries':" + counted);
    post("queue.produce", "'items':[{}]");

    JsonNode job =
        post("queue.lease", "'client_id':'a','batch_size':1,'request_timeout':'1m'")
            .body()
            .at("/items/0");

    assertThat(job.path("attempts").asInt()).isOne();
    assertThat(job.path("last_attempt").asBoolean()).isEqualTo(counted);
  }

  private TestNode.Answer post(String call, String fields) {
    return node.postWith(
        "/v1/" + call, "{'queue_name':'jobs'," + fields + "}", "Accept", "application/json");
  }
}
