package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A time in the year 1 is the same as a field that is left out.
class UnsetTimesTest {
  private static final String UNSET = "'0001-01-01T00:00:00Z'";

  @AutoClose private final TestNode node = new TestNode();
  private final String queue =
      node.queue("'retry_delay':'8000h','retry_delay_max':'8000h','keep':'1h'");

  private JsonNode post(String call, String fields) {
    return call(call, "'queue_name':'" + queue + "'," + fields.replace("UNSET", UNSET));
  }

  private JsonNode call(String call, String fields) {
    TestNode.Answer answer =
        node.postWith("/v1/" + call, "{" + fields + "}", "Accept", "application/json");
    assertThat(answer.status()).as("%s: %s", call, answer.body()).isEqualTo(200);
    return answer.body();
  }

  private JsonNode scheduled() {
    return post("storage/scheduled.list", "'partition':0").path("items");
  }

  @ParameterizedTest
  @ValueSource(strings = {UNSET, "'0001-01-01T00:00:00-05:00'"})
  void givesARetryTheBackOff(String time) {
    node.produce(queue, "a");
    String id = node.lease(queue, 1, "1m").body().at("/items/0/id").asText();

    post("queue.retry", "'items':[{'id':'" + id + "','retry_at':" + time + "}]");

    assertThat(scheduled()).hasSize(1);
  }

  @Test
  void acceptsADelayBesideIt() {
    String id =
        post("queue.produce", "'items':[{'delay':'1h','enqueue_at':UNSET}]").at("/ids/0").asText();
    post("storage/items.run", "'ids':['" + id + "'],'delay':'2h','enqueue_at':UNSET");

    assertThat(scheduled()).hasSize(1);
  }

  @Test
  void acceptsItInDefinitions() {
    post("schedules.put", "'name':'a','every':'1h','item':{'enqueue_at':UNSET}");
    post("queues.update", "'if_updated_at':UNSET");
    post("subscriptions.put", "'to':'" + node.queue("") + "','since':UNSET,'until':UNSET");

    assertThat(
            call("subscriptions.list", "'queue_name':'" + queue + "'").at("/items/0").has("until"))
        .isFalse();
  }

  @Test
  void makesAKeyThatDoesNotExpire() {
    String user = call("users.create", "'username':'ann'").path("id").asText();
    JsonNode key =
        call("apikeys.create", "'user_id':'" + user + "','name':'a','expires_at':" + UNSET);

    TestNode.Answer me =
        node.postWith("/v1/access.me", "{}", "Authorization", "Bearer " + key.path("key").asText());
    assertThat(me.status()).as("%s", me.body()).isEqualTo(200);
    assertThat(me.body().has("expires_at")).isFalse();
  }
}
