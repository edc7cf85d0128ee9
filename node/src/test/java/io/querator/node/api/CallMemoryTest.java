package io.querator.node.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.queue.budget.Account;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What calls reserve, and what happens while a pool is full.
@Timeout(120)
@Tag("slow")
final class CallMemoryTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @AutoClose private final TestNode node = new TestNode();
  private final MemoryPool deliveries = node.service().pools().deliveries();
  private final String queue = node.queue("'keep':'1h'");

  private TestNode.Answer call(String name, String fields) {
    return later(name, fields).join();
  }

  private CompletableFuture<TestNode.Answer> later(String name, String fields) {
    return node.postLater("/v1/" + name, "{'queue_name':'" + queue + "'" + fields + "}");
  }

  private void produce(QueueProduceItem.Builder item) {
    QueueProduceRequest request =
        QueueProduceRequest.newBuilder().setQueueName(queue).addItems(item).build();
    assertThat(node.postProtobuf("/v1/queue.produce", request).status()).isEqualTo(200);
  }

  private long reservedBytes() {
    return deliveries.usedBytes() + node.requests().usedBytes();
  }

  private void awaitNothingReserved() {
    await().atMost(PATIENCE).until(() -> reservedBytes() == 0);
  }

  @Test
  void letsALargeRequestWaitInTheLineOfItsQueueAndServesSmallOnes() {
    // The first calls load classes, which must not count against the wait of the large request.
    node.produce(queue, "first");
    assertThat(call("queue.explain", "").body().findValuesAsText("code"))
        .doesNotContain("waiting_for_memory");
    Reservation all = node.requests().open(Account.NONE);
    assertThat(all.grow(node.requests().maxBytes(), PATIENCE)).isTrue();

    CompletableFuture<TestNode.Answer> large =
        later("queue.produce", ",'items':[{'utf8':'" + "x".repeat(1_000_000) + "'}]");
    await().atMost(PATIENCE).until(() -> !node.requests().waiting().isEmpty());

    assertThat(node.produce(queue, "small").status()).isEqualTo(200);
    assertThat(call("queue.explain", "").body().findValuesAsText("code"))
        .contains("waiting_for_memory");
    assertThat(large).isNotDone();
    all.close();
    assertThat(large.join().status()).isEqualTo(200);
    awaitNothingReserved();
  }

  @Test
  void streamsTextThatGrowsSixfoldInJson() {
    String kind = "\1".repeat(600_000);
    produce(QueueProduceItem.newBuilder().setKind("first"));
    produce(QueueProduceItem.newBuilder().setKind(kind));

    assertThat(call("storage/items.list", "").body().findValuesAsText("kind"))
        .containsExactly("first", kind);
    node.lease(queue, 1, "1m");
    assertThat(node.lease(queue, 1, "1m").body().findValuesAsText("kind")).containsExactly(kind);
    awaitNothingReserved();
  }

  @Test
  void keepsTheMemoryOfAResponseUntilItsReaderHasGone() throws IOException {
    produce(QueueProduceItem.newBuilder().setKind("\1".repeat(4_000_000)));
    String lease =
        "{\"queue_name\":\"%s\",\"client_id\":\"c\",\"batch_size\":1,\"request_timeout\":\"1m\"}"
            .formatted(queue);
    String head = "POST /v1/queue.lease HTTP/1.1\r\nHost: x\r\nContent-Length: " + lease.length();

    try (Socket reader = new Socket("localhost", node.port())) {
      reader.getOutputStream().write((head + "\r\n\r\n" + lease).getBytes(UTF_8));
      assertThat(reader.getInputStream().read()).isEqualTo('H');

      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(reservedBytes()).isBetween(4_000_000L, 4_100_000L));
    }

    awaitNothingReserved();
    assertThat(node.lease(queue, 1, "30s").body().findValuesAsText("attempts"))
        .containsExactly("1");
  }

  @Test
  void holdsNoItemWhileItWaitsAndReadsItAgainAtTheEnd() {
    String kind = "x".repeat(1_000_000);
    produce(QueueProduceItem.newBuilder().setKind(kind));
    String id = node.lease(queue, 1, "1m").body().findValue("id").asText();
    String fields = ",'id':'" + id + "','request_timeout':";

    CompletableFuture<TestNode.Answer> patient = later("queue.wait", fields + "'5m'");
    TestNode.Answer brief = call("queue.wait", fields + "'300ms'");

    assertThat(brief.body().findValuesAsText("kind")).containsExactly(kind);
    await().until(() -> reservedBytes() == 0);
    node.complete(queue, 0, id);
    assertThat(patient.join().body().path("state").asText()).isEqualTo("completed");
  }

  @Test
  void endsAPageOfSearchResultsByItsSize() {
    String kind = "x".repeat(2_200_000);
    for (int i = 0; i < 3; i++) {
      produce(QueueProduceItem.newBuilder().setKind(kind));
    }

    JsonNode page = call("storage/items.search", ",'state':'waiting'").body();

    assertThat(page.path("items").findValuesAsText("kind")).containsExactly(kind, kind);
    assertThat(page.path("next").asText()).isNotEmpty();
  }

  @Test
  void namesTheLimitOfASplitWithTooManyParts() {
    TestNode.Answer answer = call("queue.split", ",'parts':[" + "{},".repeat(1_599_999) + "{}]");

    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.message())
        .isEqualTo("parts is invalid; max_items is 10000 but received 1600000");
  }
}
