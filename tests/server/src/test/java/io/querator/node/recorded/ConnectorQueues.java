package io.querator.node.recorded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.hash.Hashing;
import io.querator.connectors.sqs.SqsTestQueue;
import io.querator.connectors.sqs.SqsWire;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.TestReceiver;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/// The SQS queues and push settings of version 0.3.0. A released node stores them with [#fill], and
/// this build continues with [#finish]. Both nodes need [TestReceiver#ALLOW].
public final class ConnectorQueues extends QueueCalls {
  private static final byte[] SECRET = "the signing secret of this test".getBytes(UTF_8);

  /// Gets no request, because the queue is paused for as long as it has this URL.
  private static final String STORED_URL = "http://127.0.0.1/hook";

  private final SqsWire sqs;
  private final SqsTestQueue standard;
  private final SqsTestQueue dead;
  private final SqsTestQueue fifo;

  public ConnectorQueues(ApiClient api) {
    super(api);
    sqs = new SqsWire(api, SqsWire.Format.JSON);
    standard = new SqsTestQueue(sqs, "resize");
    dead = new SqsTestQueue(sqs, "resize-dead");
    fifo = new SqsTestQueue(sqs, "payments.fifo");
  }

  public void fill() {
    fillStandard();
    fillFifo();
    fillPush();
  }

  public void finish() {
    assertAll(this::finishStandard, this::finishFifo, this::finishPush);
  }

  /// The message has used one of its two receives.
  private void fillStandard() {
    SqsTestQueue.create(sqs, dead.name());
    SqsTestQueue.create(
        sqs, standard.name(), "VisibilityTimeout", "600", "RedrivePolicy", dead.asTarget(2));
    standard.ok("TagQueue", "Tags", Map.of("team", "media"));
    standard.send(
        "photo",
        "MessageAttributes",
        Map.of("width", Map.of("DataType", "Number.px", "StringValue", "640")));
    standard.changeVisibility(standard.receiveOne("WaitTimeSeconds", 20), 0);
    standard.awaitCounts(1, 0, 0);
  }

  private void finishStandard() {
    assertThat(standard.ok("ListQueueTags").at("/Tags/team").asText()).isEqualTo("media");
    JsonNode settings = standard.ok("GetQueueAttributes", "AttributeNames", List.of("All"));
    assertThat(settings.at("/Attributes/VisibilityTimeout").asInt()).isEqualTo(600);

    JsonNode message =
        standard.receiveOne("WaitTimeSeconds", 20, "MessageAttributeNames", List.of("All"));
    assertThat(texts(message, "/Body", "/Attributes/ApproximateReceiveCount"))
        .containsExactly("photo", "2");
    assertThat(texts(message.at("/MessageAttributes/width"), "/DataType", "/StringValue"))
        .containsExactly("Number.px", "640");

    standard.changeVisibility(message, 0);
    awaitPayloads(dead.name(), "photo");
  }

  private void fillFifo() {
    SqsTestQueue.create(
        sqs, fifo.name(), "ContentBasedDeduplication", "true", "VisibilityTimeout", "600");
    fifo.sendInGroup("account", "1", "first");
    fifo.sendInGroup("account", "2", "second");
  }

  private void finishFifo() {
    fifo.send("third", "MessageGroupId", "account");
    fifo.send("third", "MessageGroupId", "account");

    List<JsonNode> messages = fifo.receive("WaitTimeSeconds", 20);
    assertThat(SqsTestQueue.each(messages, "Body")).containsExactly("first", "second", "third");
    assertThat(
            texts(
                messages.getFirst().path("Attributes"),
                "/MessageGroupId",
                "/MessageDeduplicationId"))
        .containsExactly("account", "1");
    messages.forEach(fifo::delete);
    fifo.awaitCounts(0, 0, 0);
  }

  private void fillPush() {
    create("hooks", 1, "");
    call("queue.pause", "hooks", ",'lease':true");
    call(
        "push.put",
        "hooks",
        ",'url':'%s','secrets':['whsec_%s']".formatted(STORED_URL, base64(SECRET))
            + ",'headers':{'x-team':'media'},'timeout':'45s','in_flight':7,'format':'cloudevents'");
  }

  /// The receiver's port differs in each run, so the URL is replaced. The stored secret stays.
  private void finishPush() {
    JsonNode push = call("queues.info", "hooks", "").path("push");
    assertThat(texts(push, "/url", "/header_names/0", "/timeout", "/in_flight", "/format"))
        .containsExactly(STORED_URL, "x-team", "45s", "7", "cloudevents");

    try (TestReceiver receiver = new TestReceiver()) {
      call("push.put", "hooks", ",'url':'%s'".formatted(receiver.url("/hook")));
      call("queue.resume", "hooks", "");
      produce("hooks", "{'utf8':'event'}");

      TestReceiver.Received request = receiver.awaitRequests(1).getFirst();
      String signed =
          String.join(
              ".", request.header("webhook-id"), request.header("webhook-timestamp"), "event");
      assertThat(request.header("webhook-signature"))
          .isEqualTo(
              "v1," + base64(Hashing.hmacSha256(SECRET).hashString(signed, UTF_8).asBytes()));
      awaitPayloads("hooks");
    }
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
