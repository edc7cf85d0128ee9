package io.querator.node.recorded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.node.contract.ApiClient;
import java.util.List;

/// Queues with the chains of version 0.3.0: kept items, a follow-up on its way, an open join and
/// subscriptions. A released node stores them with [#fill], and this build continues with
/// [#finish].
public final class ChainQueues extends QueueCalls {
  private static final String KEEP = ",'keep':'720h'";

  public ChainQueues(ApiClient api) {
    super(api);
  }

  public void fill() {
    fillResults();
    fillJoin();
    fillTopic();
  }

  public void finish() {
    assertAll(this::finishResults, this::finishJoin, this::finishTopic);
  }

  /// The follow-up waits because its queue is paused. Its payload has the ids of the kept items.
  private void fillResults() {
    create("results", 1, KEEP);
    create("follow-ups", 1, "");
    call("queue.pause", "follow-ups", ",'produce':true");
    produce("results", "{'utf8':'good'}", "{'utf8':'bad'}");
    assertThat(lease("results")).containsExactly("good", "bad");
    String ids = id("results", "good") + " " + id("results", "bad");
    reject("results", "bad");
    done(
        "results",
        "good",
        "'result':'größer','then':[{'queue_name':'follow-ups','utf8':'%s'}]".formatted(ids));
  }

  private void finishResults() {
    assertThat(payloads("follow-ups", 0)).isEmpty();
    call("queue.resume", "follow-ups", "");

    List<String> followUps = lease("follow-ups");
    assertThat(followUps).hasSize(1);
    String[] ids = followUps.getFirst().split(" ", 2);
    assertThat(texts(kept(ids[0]), "/state", "/item/result"))
        .containsExactly("completed", "größer");
    assertThat(texts(kept(ids[1]), "/state", "/item/error")).containsExactly("dead", "boom");
  }

  private JsonNode kept(String id) {
    return call("queue.wait", "results", ",'id':'%s'".formatted(id));
  }

  /// Of three parts, one is completed, one has failed, and one is still leased.
  private void fillJoin() {
    create("videos", 1, "");
    create("segments", 1, "");
    produce("videos", "{'utf8':'video'}");
    assertThat(lease("videos")).containsExactly("video");
    String id = id("videos", "video");
    String parts =
        "{%1$s'utf8':'done'},{%1$s'utf8':'failed'},{%1$s'utf8':'open'}"
            .formatted("'queue_name':'segments',");
    call("queue.split", "videos", ",'id':'%s','memo':'holiday','parts':[%s]".formatted(id, parts));
    awaitPayloads("segments", "done", "failed", "open");
    assertThat(lease("segments")).hasSize(3);
    done("segments", "done", "'result':'0.ts'");
    reject("segments", "failed");
    await().until(() -> parts(id).size() == 2);
  }

  /// Version 0.3.0 has stored neither a count of its joins nor the queues of their parts.
  void showOpenJoin() {
    String id =
        call("storage/items.search", "videos", ",'state':'waiting_for_parts'")
            .at("/items/0/item/id")
            .asText();

    assertThat(call("queue.explain", "videos", "").path("answer").asText())
        .contains("1 item is waiting for parts");
    assertThat(call("queue.parts", "videos", ",'id':'%s','open':true".formatted(id)).path("items"))
        .map(part -> texts(part, "/part", "/state"))
        .containsExactly(List.of("2", "leased"));
  }

  private void finishJoin() {
    assertThat(payloads("videos", 0)).isEmpty();

    done("segments", "open", "'result':'2.ts'");

    assertThat(lease("videos")).containsExactly("video");
    assertThat(
            texts(
                items("videos", 0).get(0),
                "/step",
                "/memo",
                "/parts/total",
                "/parts/completed",
                "/parts/failed"))
        .containsExactly("1", "holiday", "3", "2", "1");
    assertThat(parts(id("videos", "video")))
        .map(part -> texts(part, "/state", "/result", "/error"))
        .containsExactly(
            List.of("completed", "0.ts", ""),
            List.of("failed", "", "boom"),
            List.of("completed", "2.ts", ""));
    complete("videos", "video");
  }

  private JsonNode parts(String id) {
    return call("queue.parts", "videos", ",'id':'%s'".formatted(id)).path("items");
  }

  /// One subscription has copied its items, and the other is behind because its queue is paused.
  private void fillTopic() {
    create("events", 1, KEEP + ",'topic':true");
    create("mail", 1, "");
    create("search", 1, "");
    call("queue.pause", "search", ",'produce':true");
    call("subscriptions.put", "events", ",'to':'mail','kinds':['order.*']");
    call("subscriptions.put", "events", ",'to':'search'");
    publish(1);
    awaitPayloads("mail", "order 1");
  }

  private void finishTopic() {
    publish(2);
    awaitPayloads("mail", "order 1", "order 2");
    assertThat(payloads("search", 0)).isEmpty();

    call("queue.resume", "search", "");
    awaitPayloads("search", "user 1", "order 1", "user 2", "order 2");

    create("replayed", 1, "");
    call("subscriptions.put", "events", ",'to':'replayed','since':'2020-01-01T00:00:00Z'");
    awaitPayloads("replayed", "user 1", "order 1", "user 2", "order 2");
  }

  private void publish(int number) {
    produce(
        "events",
        "{'utf8':'user %d','kind':'user.new'}".formatted(number),
        "{'utf8':'order %d','kind':'order.paid'}".formatted(number));
  }
}
