package io.querator.node.api;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.node.config.MetricSettings;
import io.querator.node.metric.Exposition;
import io.querator.node.metric.NodeMetrics;
import io.querator.node.metric.QueueReading;
import io.querator.node.metric.QueueReading.PartitionReading;
import io.querator.service.routing.PartitionSlot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The metrics of kept, outgoing and copied items show what a partition has done.
@Tag("slow")
class ChainMetricsTest {
  @AutoClose private final TestNode node = new TestNode();
  @AutoClose private final NodeMetrics metrics = new NodeMetrics("1.2.3");

  private record Values(double kept, double outgoing, double copied) {}

  @BeforeEach
  void createQueues() {
    call("queues.put", "{'queue_name':'source','keep':'1h'}");
    call("queues.put", "{'queue_name':'open'}");
    call("queues.put", "{'queue_name':'paused'}");
    call("queue.pause", "{'queue_name':'paused','produce':true}");
    metrics.observe(this::source, new MetricSettings(10, 10), node.service().clock());
  }

  @Test
  void countsKeptItemsAndTheFollowUpsThatHaveNotArrived() {
    complete("{'queue_name':'paused'},{'queue_name':'paused'}");
    awaitValues(new Values(1, 2, 0));

    call("queue.resume", "{'queue_name':'paused'}");
    awaitValues(new Values(1, 0, 0));
  }

  @Test
  void countsTheItemsThatSubscriptionsCopy() {
    call("subscriptions.put", "{'queue_name':'source','to':'open'}");
    call("subscriptions.put", "{'queue_name':'source','to':'open','name':'second'}");
    call("subscriptions.put", "{'queue_name':'source','to':'paused'}");
    complete("");
    complete("");
    awaitValues(new Values(2, 0, 4));

    call("queues.put", "{'queue_name':'source','keep':'1ms'}");
    call("queue.resume", "{'queue_name':'paused'}");
    awaitValues(new Values(0, 0, 6));
  }

  @Test
  void countsACancelledItemAsNeitherDeadNorRetried() {
    node.produce("source", "a");
    String id = node.lease("source", 1, "1m").body().at("/items/0/id").asText();

    call("queue.cancel", "{'queue_name':'source','ids':['%s']}".formatted(id));
    call("queue.retry", "{'queue_name':'source','items':[{'id':'%s','dead':true}]}".formatted(id));

    Map<String, Double> samples = Exposition.parse(metrics.text()).samples();
    assertThat(
            Stream.of("cancelled", "dead_lettered", "dropped", "retried")
                .map(name -> value(samples, "queue_items_" + name + "_total")))
        .containsExactly(1.0, 0.0, 0.0, 0.0);
  }

  @Test
  void countsTheItemsThatWaitForParts() {
    node.produce("source", "a");
    String id = node.lease("source", 1, "1m").body().at("/items/0/id").asText();

    call(
        "queue.split", "{'queue_name':'source','id':'" + id + "','parts':[{'queue_name':'open'}]}");

    Map<String, Double> samples = Exposition.parse(metrics.text()).samples();
    assertThat(Stream.of("scheduled", "waiting_for_parts", "waiting_for_signal", "sleeping"))
        .map(state -> value(samples, "queue_" + state + "_items"))
        .containsExactly(1.0, 1.0, 0.0, 0.0);
  }

  private void call(String name, String json) {
    TestNode.Answer answer = node.post("/v1/" + name, json);
    assertThat(answer.status()).as("%s", answer.body()).isEqualTo(200);
  }

  private void complete(String followUps) {
    node.produce("source", "a");
    String id = node.lease("source", 1, "1m").body().at("/items/0/id").asText();
    call(
        "queue.complete",
        "{'queue_name':'source','request_timeout':'1m','done':[{'id':'%s','then':[%s]}]}"
            .formatted(id, followUps));
  }

  private List<QueueReading> source() {
    PartitionSlot slot =
        requireNonNull(node.service().queues().find("source")).partitions().getFirst();
    PartitionReading partition =
        new PartitionReading(0, QueueReading.Status.SERVING, slot.stats(), 0, slot.pending());
    return List.of(new QueueReading("source", false, 0, List.of(partition)));
  }

  private void awaitValues(Values expected) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(values()).isEqualTo(expected));
  }

  private Values values() {
    Map<String, Double> samples = Exposition.parse(metrics.text()).samples();
    return new Values(
        value(samples, "queue_kept_items"),
        value(samples, "queue_outgoing_items"),
        value(samples, "queue_items_copied_total"));
  }

  private static double value(Map<String, Double> samples, String metric) {
    return requireNonNull(samples.get(metric + "{partition=\"0\",queue=\"source\"}"), metric);
  }
}
