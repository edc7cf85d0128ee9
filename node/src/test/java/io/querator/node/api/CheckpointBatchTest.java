package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The entries of `queue.checkpoint.batch` are independent of each other.
class CheckpointBatchTest {
  @AutoClose private final TestNode node = new TestNode();

  @Test
  void eachEntryGetsTheResponseOfASingleCall() {
    String good = running();
    String ended = running();
    String cancelled = running();
    String released = running();
    post("queue.complete", "'request_timeout':'1m','ids':['" + ended + "']");
    post("queue.cancel", "'ids':['" + cancelled + "']");
    post("queue.release", "'ids':['" + cancelled + "','" + released + "']");
    assertThat(lease()).isNotEmpty().isNotEqualTo(released);
    List<String> bad =
        List.of(
            entry(ended, "'name':'a'"),
            entry(cancelled, "'name':'a'"),
            entry(released, "'name':'a','releases':0"),
            entry("malformed", "'name':'a'"),
            entry(good, "'name':''"),
            entry(good, "'name':'nul','value':'\\u0000'"),
            entry(good, "'name':'large','value':'" + "x".repeat((1 << 20) + 1) + "'"),
            entry(good, "'name':'loop','round':7"));

    JsonNode results =
        batch(entry(good, "'name':'first'"), String.join(",", bad), entry(good, "'name':'last'"));

    assertThat(results).hasSize(bad.size() + 2);
    assertThat(results.at("/0/checkpoint/name").asText()).isEqualTo("first");
    assertThat(results.get(bad.size() + 1).at("/checkpoint/name").asText()).isEqualTo("last");
    for (int i = 0; i < bad.size(); i++) {
      assertThat(results.get(i + 1).get("error"))
          .isEqualTo(node.post("/v1/queue.checkpoint", bad.get(i)).body());
    }
    assertThat(names(good)).containsExactly("first", "last");
    assertThat(names(released)).isEmpty();
  }

  /// The released `querator checkpoint once` would repeat its step if this error had a reason.
  @Test
  void namesALimitWithoutGivingAReason() {
    String job = running();

    JsonNode results =
        batch(
            IntStream.rangeClosed(0, 64)
                .mapToObj(i -> entry(job, "'round':1,'name':'" + i + "'"))
                .toArray(String[]::new));

    assertThat(results.at("/64/error/details")).hasToString("{\"limit\":\"loops\"}");
  }

  @Test
  void returnsAnEarlierValueUnlessItIsLarge() {
    String job = running();
    String large = entry(job, "'name':'large','value':'" + "x".repeat(70_000) + "'");
    assertThat(batch(large).at("/0/checkpoint/value").asText()).hasSize(70_000);

    JsonNode results =
        batch(
            entry(job, "'name':'a','value':'1'"),
            entry(job, "'name':'large'"),
            entry(job, "'name':'a','value':'2'"));

    assertThat(results.at("/1/error/message").asText()).endsWith("use queue.checkpoint");
    assertThat(results.at("/2/checkpoint/value").asText()).isEqualTo("1");
  }

  @Test
  void anEntryCannotWriteToAnotherQueue() {
    String job = running();
    node.post("/v1/queues.put", "{'queue_name':'other','keep':'1h'}");
    String entry = entry(job, "'name':'a'");
    List<String> entries = List.of(entry, entry.replace("'jobs'", "'other'"));

    JsonNode results =
        node.post("/v1/queue.checkpoint.batch", "{'queue_name':'other','items':" + entries + "}")
            .body();

    assertThat(results.findValuesAsText("message"))
        .containsExactly(
            "queue name is invalid; an entry must name the queue of its batch",
            "invalid storage id; '" + job + "' does not exist");
    assertThat(names(job)).isEmpty();
  }

  private String running() {
    post("queues.put", "'keep':'1h'");
    post("queue.produce", "'items':[{}]");
    return lease();
  }

  private String lease() {
    return node.lease("jobs", 1, "1m").body().at("/items/0/id").asText();
  }

  private List<String> names(String id) {
    return post("queue.checkpoints", "'id':'" + id + "'").findValuesAsText("name");
  }

  private static String entry(String id, String fields) {
    return "{'queue_name':'jobs','id':'" + id + "'," + fields + "}";
  }

  private JsonNode batch(String... entries) {
    return post("queue.checkpoint.batch", "'items':" + List.of(entries)).path("items");
  }

  private JsonNode post(String call, String fields) {
    TestNode.Answer answer = node.post("/v1/" + call, "{'queue_name':'jobs'," + fields + "}");
    assertThat(answer.status()).as("%s", answer.body()).isEqualTo(200);
    return answer.body();
  }
}
