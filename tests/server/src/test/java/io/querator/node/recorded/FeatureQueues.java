package io.querator.node.recorded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.node.contract.ApiClient;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Queues that use what version 0.2.0 added: flow control, schedules and a redrive that is under
/// way. A released node stores them with [#fill], and this build continues with [#finish].
///
/// In between, the items do not change, however much time passes.
public final class FeatureQueues extends QueueCalls {
  private static final int GROUPS = 6;
  private static final int PARTITIONS = 3;

  public FeatureQueues(ApiClient api) {
    super(api);
  }

  public void fill() {
    fillFlow();
    create("groups", PARTITIONS, "");
    produceIntoEachGroup("first");
    fillRedrive();
    fillSchedules();
  }

  /// Works off what [#fill] has stored, and checks that every rule still applies.
  public void finish() {
    finishFlow();
    finishGroups();
    finishRedrive();
    finishSchedules();
  }

  private void fillFlow() {
    create(
        "flow",
        1,
        ",'flow':{'tenants':[{'name':'paused','paused':true},{'name':'narrow','max_leased':1}]}");
    produce(
        "flow",
        "{'utf8':'a1','group':'a'}",
        "{'utf8':'a2','group':'a'}",
        "{'utf8':'b1','group':'b'}",
        "{'utf8':'b2','group':'b'}",
        "{'utf8':'narrow 1','tenant':'narrow'}",
        "{'utf8':'narrow 2','tenant':'narrow'}");
    assertThat(lease("flow")).containsExactlyInAnyOrder("a1", "b1", "narrow 1");
    call("queue.retry", "flow", ",'items':[{'id':'%s'}]".formatted(id("flow", "b1")));
    produce(
        "flow",
        "{'utf8':'idle','priority':5}",
        "{'utf8':'urgent','priority':1}",
        "{'utf8':'paused','tenant':'paused'}",
        "{'utf8':'unique','group':'u','unique':'done'}",
        "{'utf8':'replaced','group':'r','replace':true,'enqueue_at':'2149-01-01T00:00:00Z'}");
  }

  private void finishFlow() {
    produce("flow", "{'utf8':'replacement','group':'r','replace':true}");
    assertThat(lease("flow"))
        .containsExactlyInAnyOrder("urgent", "b1", "unique", "replacement", "idle")
        .startsWith("urgent")
        .endsWith("idle");
    assertThat(call("storage/scheduled.list", "flow", "").path("items")).isEmpty();

    complete("flow", "a1", "b1", "narrow 1", "unique");
    assertThat(lease("flow")).containsExactlyInAnyOrder("a2", "b2", "narrow 2");

    call("queues.update", "flow", ",'flow':{'tenants':[{'name':'paused','paused':false}]}");
    assertThat(lease("flow")).containsExactly("paused");
  }

  private void produceIntoEachGroup(String payload) {
    produce(
        "groups",
        IntStream.range(0, GROUPS)
            .mapToObj(group -> "{'utf8':'%d %s','group':'g%d'}".formatted(group, payload, group))
            .toArray(String[]::new));
  }

  /// A group keeps its order only if both versions choose the same partition for it.
  private void finishGroups() {
    produceIntoEachGroup("second");

    List<List<String>> partitions =
        IntStream.range(0, PARTITIONS).mapToObj(number -> payloads("groups", number)).toList();
    for (int group = 0; group < GROUPS; group++) {
      List<String> both = List.of(group + " first", group + " second");
      assertThat(partitions).anySatisfy(items -> assertThat(items).containsSubsequence(both));
    }
  }

  /// The redrive returns the items of one queue, and then waits because the other one is paused.
  private void fillRedrive() {
    create("failed", 1, "");
    for (String queue : List.of("open", "blocked")) {
      create(queue, 1, ",'dead_queue':'failed'");
      produce(queue, "{'utf8':'%s 1'}".formatted(queue), "{'utf8':'%s 2'}".formatted(queue));
      for (String payload : lease(queue)) {
        reject(queue, payload);
        await().until(() -> payloads("failed", 0).contains(payload));
      }
    }
    call("queue.pause", "blocked", ",'produce':true");
    var _ = Exchange.withAllFields(api, "/v1/queue.redrive", "{'dead_queue':'failed'}");
    await().until(() -> payloads("open", 0).size() == 2);
  }

  private void finishRedrive() {
    assertThat(redrive().has("ended_at")).isFalse();
    assertThat(payloads("blocked", 0)).isEmpty();

    call("queue.resume", "blocked", "");

    await().until(() -> redrive().has("ended_at"));
    assertThat(redrive().path("moved").asInt()).isEqualTo(4);
    assertThat(payloads("open", 0)).containsExactly("open 1", "open 2");
    assertThat(payloads("blocked", 0)).containsExactly("blocked 1", "blocked 2");
    assertThat(payloads("failed", 0)).isEmpty();
  }

  private JsonNode redrive() {
    return Exchange.withAllFields(api, "/v1/redrives.list", "{'dead_queue':'failed'}")
        .answer()
        .path("items")
        .get(0);
  }

  /// The schedule `often` skips its runs while the item of its first run is in the queue.
  private void fillSchedules() {
    create("cron", 1, "");
    call(
        "schedules.put",
        "cron",
        ",'name':'nightly','cron':'30 2 * * *','time_zone':'Europe/Berlin','paused':true,"
            + "'note':'später','item':{'utf8':'report'}");
    call(
        "schedules.put",
        "cron",
        ",'name':'often','every':'1s','overlap':'skip','item':{'utf8':'tick'}");
    await().until(() -> !payloads("cron", 0).isEmpty());
  }

  private void finishSchedules() {
    JsonNode schedules = call("schedules.list", "cron", "").path("items");
    assertThat(schedules.findValuesAsText("name")).containsExactly("nightly", "often");
    assertThat(Stream.of("cron", "time_zone", "paused", "note").map(schedules.get(0)::path))
        .extracting(JsonNode::asText)
        .containsExactly("30 2 * * *", "Europe/Berlin", "true", "später");
    assertThat(lease("cron")).containsExactly("tick");

    call("schedules.run", "cron", ",'name':'nightly'");
    assertThat(lease("cron")).containsExactly("report");

    complete("cron", "tick");
    awaitPayloads("cron", "report", "tick");
  }
}
