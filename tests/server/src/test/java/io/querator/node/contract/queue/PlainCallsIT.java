package io.querator.node.contract.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.querator.client.Call;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.node.api.ApiDescription;
import io.querator.node.contract.Answer;
import io.querator.node.contract.Encoding;
import io.querator.node.contract.PlainWorker;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The defaults, `json`, `payload_as` and `lost`, which keep a worker without an SDK short.
@ExtendWith(SharedServer.class)
@Tag("basic")
final class PlainCallsIT {
  private final TestServer server;
  private final TestQueue queue;
  private final PlainWorker worker;

  PlainCallsIT(TestServer server) {
    this.server = server;
    queue = server.queue();
    worker = new PlainWorker(server.api(), queue.name());
  }

  private String leaseOne() {
    return worker.ok("queue.lease", "").at("/items/0/id").asText();
  }

  private static List<String> lost(JsonNode response) {
    return response.path("lost").valueStream().map(JsonNode::asText).toList();
  }

  @Test
  void theShortestLoopCompletesEveryItemOnce() {
    worker.ok("queue.produce", "'items':[{'json':{'n':1}},{'json':{'n':2}}]");
    List<Integer> handled = new ArrayList<>();

    List<JsonNode> done = List.of();
    JsonNode reply;
    do {
      reply = worker.ok("queue.next", "'ids':%s,'payload_as':'json','request_timeout':'1s'", done);
      reply.get("items").forEach(item -> handled.add(item.at("/json/n").asInt()));
      done = reply.get("items").findValues("id");
      assertThat(done).hasSizeLessThan(2);
    } while (handled.size() < 2 || !done.isEmpty());

    assertThat(handled).containsExactly(1, 2);
    assertThat(queue.total()).isZero();
    assertThat(reply.toString()).endsWith("\"partition\":0,\"items\":[]}");
  }

  @Test
  void responsesHaveTheFieldsThatOpenApiRequires() {
    assertRequired("Reply", worker.ok("queue.produce", "'items':[{}]"));
    JsonNode leased = worker.ok("queue.lease", "");
    assertRequired("QueueLeaseResponse", leased);
    assertRequired("QueueLeaseItem", leased.at("/items/0"));
    assertRequired("QueueLeaseResponse", worker.ok("queue.next", ""));
    assertRequired(
        "QueueExtendResponse", worker.ok("queue.extend", "'ids':[%s]", leased.at("/items/0/id")));
  }

  private static void assertRequired(String schema, JsonNode message) {
    assertThat(ApiDescription.API.at("/components/schemas/" + schema + "/required"))
        .isNotEmpty()
        .allMatch(field -> message.has(field.asText()));
  }

  @Test
  void callsWithOnlyAQueueNameWaitSideBySideForOneItemEach() {
    QueueLeaseRequest request = QueueLeaseRequest.newBuilder().setQueueName(queue.name()).build();
    List<CompletableFuture<Answer>> calls =
        List.of(
            server.api().later(Call.QUEUE_LEASE, request),
            server.api().later(Call.QUEUE_LEASE, request));
    queue.awaitWaiting(2);

    queue.produce("a", "b", "c", "d");

    assertThat(calls)
        .map(call -> call.join().as(Call.QUEUE_LEASE.answer()).getItemsCount())
        .containsExactly(1, 1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          queue.complete | 'ids':['%s','%s']
          queue.retry    | 'items':[{'id':'%s'},{'id':'%s'}]
          queue.release  | 'ids':['%s','%s']
          """)
  void endsTheOtherLeasesOnlyWithPartial(String call, String ids) {
    queue.produce("gone", "held");
    String gone = leaseOne();
    String held = leaseOne();
    worker.ok("queue.complete", "'ids':['%s']", gone);

    Answer refused = worker.send(call, ids + ",'partial':false", gone, held);
    assertThat(refused.status()).isEqualTo(400);
    assertThat(refused.reply().getLostList()).containsExactly(gone);
    assertThat(queue.stats(0).getTotalLeased()).isEqualTo(1);

    JsonNode reply = worker.ok(call, ids + ",'partial':true,'request_timeout':'9s'", gone, held);
    assertThat(lost(reply)).containsExactly(gone);
    assertThat(reply.at("/details/ids").asText()).isEqualTo(gone);
    assertThat(queue.stats(0).getTotalLeased()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"queue.extend", "queue.release", "queue.next"})
  void listsLostIdsWithoutFailing(String call) {
    queue.produce("gone", "held");
    String gone = leaseOne();
    String held = leaseOne();
    worker.ok("queue.complete", "'ids':['%s']", gone);

    assertThat(lost(worker.ok(call, "'ids':['%s','%s']", gone, held))).containsExactly(gone);
  }

  @Test
  void storesJsonAsItIsWritten() {
    String value = "{\"price\": 1.10, \"id\": 123456789012345678901234567890}";

    worker.ok(
        "queue.produce",
        "'items':[{'json':%s},{'json':null,'encoding':'a/b+json'},{'json':null,'utf8':'text'}]",
        value);

    assertThat(queue.items())
        .map(item -> item.getEncoding() + " " + item.getPayload().toStringUtf8())
        .containsExactly("json " + value, "a/b+json null", " text");
    assertThat(worker.send("queue.lease", "'payload_as':'json'").text())
        .contains("\"json\":" + value)
        .doesNotContain("bytes");
  }

  @Test
  void refusesJsonBesideAnotherPayload() {
    assertThat(worker.send("queue.produce", "'items':[{'json':1,'utf8':'a'}]").reply().getMessage())
        .isEqualTo("item is invalid; give the payload in either 'json' or 'utf8'");
    assertThat(
            worker
                .send("storage/items.import", "'items':[{'json':1,'payload':'YQ'}]")
                .reply()
                .getMessage())
        .isEqualTo("item is invalid; give the payload in either 'json' or 'payload'");
    assertThat(queue.total()).isZero();
  }

  @Test
  void takesJsonWhereverAnItemIsGiven() {
    worker.ok("storage/items.import", "'items':[{'json':[1]}]");
    worker.ok("queue.complete", "'done':[{'id':'%s','then':[{'json':[2]}]}]", leaseJson("[1]"));
    worker.ok(
        "queue.next", "'done':[{'id':'%s','then':[{'json':[3],'delay':'1s'}]}]", leaseJson("[2]"));
    worker.ok("queue.split", "'id':'%s','parts':[{'json':[4]}]", leaseJson("[3]"));
    leaseJson("[4]");
    String schedule = "'name':'s','cron':'0 0 29 2 *','item':{'json':[5]}";
    worker.ok("schedules.put", schedule);
    worker.ok("schedules.run", "'name':'s'");
    leaseJson("[5]");

    Answer plan =
        server
            .api()
            .json(
                "/v1/queues.plan",
                "{'puts':[{'schedule':{'queue_name':'%s',%s}}]}".formatted(queue.name(), schedule));
    assertThat(PlainWorker.read(plan).at("/changes/0/result").asText()).isEqualTo("unchanged");
  }

  /// Leases the next item, checks its payload, and returns its id.
  private String leaseJson(String expected) {
    JsonNode item = worker.ok("queue.lease", "'payload_as':'json'").at("/items/0");
    assertThat(item.path("json")).hasToString(expected);
    assertThat(item.path("encoding").asText()).isEqualTo("json");
    return item.path("id").asText();
  }

  @ParameterizedTest
  @CsvSource({
    "bytes, bytes bytes bytes bytes",
    "utf8, utf8 utf8 utf8 bytes",
    "json, json bytes bytes bytes"
  })
  void returnsAPayloadOfAnotherFormInBytes(String form, String fields) {
    ByteString binary = ByteString.copyFrom(new byte[] {-1});
    QueueProduceItem.Builder item = QueueProduceItem.newBuilder();
    inProtobuf(
        Call.QUEUE_PRODUCE,
        queue
            .produceRequest()
            .addItems(item.clone().setJson("[1]"))
            .addItems(item.clone().setUtf8("[1"))
            .addItems(item.clone())
            .addItems(item.clone().setBytes(binary)));

    List<QueueLeaseItem> items =
        inProtobuf(Call.QUEUE_LEASE, queue.leaseRequest(4, "10s").setPayloadAs(form))
            .getItemsList();

    assertThat(items)
        .map(one -> one.hasJson() ? "json" : one.hasUtf8() ? "utf8" : "bytes")
        .containsExactly(fields.split(" "));
    assertThat(items)
        .map(one -> one.getBytes().concat(one.getUtf8Bytes()).concat(one.getJsonBytes()))
        .containsExactly(
            ByteString.copyFromUtf8("[1]"),
            ByteString.copyFromUtf8("[1"),
            ByteString.EMPTY,
            binary);
  }

  private <A extends Message> A inProtobuf(Call<?, A> call, MessageOrBuilder request) {
    return server
        .api()
        .send(call, request, Encoding.PROTOBUF, Encoding.PROTOBUF.type())
        .as(call.answer());
  }
}
