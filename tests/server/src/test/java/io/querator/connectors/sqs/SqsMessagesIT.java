package io.querator.connectors.sqs;

import static io.querator.connectors.sqs.SqsTestQueue.each;
import static io.querator.connectors.sqs.SqsTestQueue.texts;
import static io.querator.connectors.sqs.SqsWire.map;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.querator.client.Call;
import io.querator.client.MessageId;
import io.querator.client.message.ItemAttribute;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.Reply;
import io.querator.connectors.sqs.SqsWire.Failure;
import io.querator.connectors.sqs.SqsWire.Format;
import io.querator.node.contract.Answer;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestServer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Sending and receiving the messages of standard queues.
@ExtendWith(SharedServer.class)
class SqsMessagesIT extends BothProtocols {
  private static final List<String> ALL = List.of("All");

  SqsMessagesIT(Format format, TestServer server) {
    super(format, server);
  }

  private QueueLeaseItem leaseNatively(SqsTestQueue queue) {
    return callNative(
            Call.QUEUE_LEASE,
            QueueLeaseRequest.newBuilder()
                .setQueueName(queue.name())
                .setClientId("native")
                .setBatchSize(1)
                .setRequestTimeout("1m"))
        .getItems(0);
  }

  private Reply produceNatively(SqsTestQueue queue, QueueProduceItem.Builder item) {
    return callNative(
        Call.QUEUE_PRODUCE,
        QueueProduceRequest.newBuilder().setQueueName(queue.name()).addItems(item));
  }

  @Test
  void sendsReceivesAndDeletesAMessage() {
    SqsTestQueue queue = queue();
    long before = System.currentTimeMillis();

    JsonNode sent = queue.send("hello");
    JsonNode message = queue.ok("ReceiveMessage").at("/Messages/0");

    String id = sent.path("MessageId").asText();
    String md5 = "5d41402abc4b2a76b9719d911017c592";
    assertThat(UUID.fromString(id).version()).isEqualTo(4);
    assertThat(texts(sent)).isEqualTo(Map.of("MessageId", id, "MD5OfMessageBody", md5));
    String handle = SqsTestQueue.handle(message);
    assertThat(handle).matches("[A-Za-z0-9_-]+");
    assertThat(texts(message))
        .isEqualTo(
            Map.of("MessageId", id, "ReceiptHandle", handle, "MD5OfBody", md5, "Body", "hello"));
    assertThat(queue.ok("ReceiveMessage")).isEmpty();

    queue.changeVisibility(message, 0);
    JsonNode again = queue.receiveOne();
    Map<String, String> attributes = texts(again.path("Attributes"));
    long sentAt = Long.parseLong(attributes.remove("SentTimestamp"));
    long firstAt = Long.parseLong(attributes.remove("ApproximateFirstReceiveTimestamp"));
    assertThat(List.of(sentAt, firstAt))
        .allSatisfy(
            at -> assertThat(at).isBetween(before - 60_000, System.currentTimeMillis() + 60_000));
    assertThat(attributes)
        .isEqualTo(Map.of("SenderId", "querator", "ApproximateReceiveCount", "2"));
    assertThat(again.path("MessageId").asText()).isEqualTo(id);

    queue.delete(again);
    queue.awaitCounts(0, 0, 0);
  }

  @Test
  void keepsTextThatLooksLikeMarkup() {
    SqsTestQueue queue = queue();
    String text =
        " </Body><Body>&amp; ]]> <!-- \"' \\ \r\n\r\t+%20&a=b \u0085\u2028\uD7FF\uE000\uFFFD😀 ";
    Map<String, Object> attributes = map("größe", attribute("String." + text, text));

    queue.send(text, "MessageAttributes", attributes, "MessageGroupId", "<a>&\"");
    queue.ok("TagQueue", "Tags", map(text, text));

    JsonNode message = queue.receiveOne("MessageAttributeNames", ALL);
    assertThat(message.path("Body").asText()).isEqualTo(text);
    assertThat(texts(message.at("/MessageAttributes/größe"))).isEqualTo(attributes.get("größe"));
    assertThat(message.at("/Attributes/MessageGroupId").asText()).isEqualTo("<a>&\"");
    assertThat(texts(queue.ok("ListQueueTags").path("Tags"))).isEqualTo(Map.of(text, text));
    assertThat(queue.refusedSet(text, "1").message()).isEqualTo("Unknown Attribute " + text + ".");
    assertThat(queue.refusedSet("a\0b", "1").message()).matches("Unknown Attribute a.b\\.");
  }

  @Test
  void refusesABodyThatIsEmptyOrHasOtherCharacters() {
    SqsTestQueue queue = queue();

    for (String body : List.of("\0", "a\u0008", "\u000B", "\u001F", "\uFFFE", "\uFFFF")) {
      assertThat(queue.refusedSend(body).code()).isEqualTo("InvalidMessageContents");
    }
    assertThat(queue.refusedSend("")).isEqualTo(Failure.missing("MessageBody"));
    assertThat(queue.refused("SendMessage")).isEqualTo(Failure.missing("MessageBody"));

    assertThat(queue.receive()).isEmpty();
  }

  @Test
  void limitsTheSizeOfTheBodyAndTheAttributesTogether() {
    SqsTestQueue queue = queue();
    String largest = "ä".repeat(512 * 1024);
    String tooLong =
        "One or more parameters are invalid. Reason: Message must be shorter than %d bytes.";
    queue.send(largest);
    assertThat(queue.receiveOne().path("Body").asText()).isEqualTo(largest);
    assertThat(queue.refusedSend(largest + "a"))
        .isEqualTo(Failure.invalid(tooLong.formatted(1_048_576)));

    queue.set("MaximumMessageSize", "1024");

    // The name, the type and the decoded value have 1 + 6 + 3 bytes.
    Map<String, Object> attributes = map("n", attribute("Binary", "AAAA"));
    queue.send("a".repeat(1_014), "MessageAttributes", attributes);
    assertThat(queue.refusedSend("a".repeat(1_015), "MessageAttributes", attributes))
        .isEqualTo(Failure.invalid(tooLong.formatted(1_024)));
  }

  @Test
  void letsAMessageReplaceTheDelayOfItsQueue() {
    SqsTestQueue queue = queue("DelaySeconds", "900");

    queue.send("late");
    queue.send("soon", "DelaySeconds", 1);
    assertThat(queue.receiveOne("WaitTimeSeconds", 20).path("Body").asText()).isEqualTo("soon");
    queue.send("now", "DelaySeconds", 0);

    assertThat(queue.receiveOne().path("Body").asText()).isEqualTo("now");
    assertThat(queue.refusedSend("a", "DelaySeconds", -1).code()).isEqualTo(INVALID);
    assertThat(queue.refusedSend("a", "DelaySeconds", 901).code()).isEqualTo(INVALID);
    queue.awaitCounts(0, 2, 1);
  }

  /// The digests were computed with Python's hashlib, as the SQS developer guide describes.
  @Test
  void returnsTheSelectedAttributesWithTheirMd5() {
    SqsTestQueue queue = queue("VisibilityTimeout", "0");
    Map<String, Object> attributes =
        map(
            "b.two", attribute("Number.java.lang.Integer", "+007.50"),
            "bin", attribute("Binary.gif", "AAH/"),
            "A", attribute("String", "größe"));

    JsonNode sent = queue.send("a", "MessageAttributes", attributes);

    assertThat(sent.path("MD5OfMessageAttributes").asText())
        .isEqualTo("ad955ad59480639f73142ea7b2e09f59");
    for (String all : List.of("All", "*", ".*")) {
      JsonNode message = queue.receiveOne("MessageAttributeNames", List.of(all));
      assertThat(message.path("MessageAttributes"))
          .isEqualTo(new ObjectMapper().valueToTree(attributes));
      assertThat(message.get("MD5OfMessageAttributes"))
          .isEqualTo(sent.get("MD5OfMessageAttributes"));
    }
    JsonNode some = queue.receiveOne("MessageAttributeNames", List.of("b.*", "a"));
    assertThat(texts(some.path("MessageAttributes"))).containsOnlyKeys("b.two", "bin");
    assertThat(some.path("MD5OfMessageAttributes").asText())
        .isEqualTo("0fc56b5b0dbf523f9d859913884d96fa");
    assertThat(
            texts(
                queue.receiveOne("MessageAttributeNames", List.of("A")).path("MessageAttributes")))
        .containsOnlyKeys("A");
    for (List<String> none : List.of(List.<String>of(), List.of("unknown", "b"))) {
      assertThat(texts(queue.receiveOne("MessageAttributeNames", none)))
          .doesNotContainKeys("MessageAttributes", "MD5OfMessageAttributes");
    }
  }

  @Test
  void checksTheNamesAndNumberOfAttributes() {
    SqsTestQueue queue = queue();
    Map<String, Object> text = attribute("String", "x");
    Map<String, Object> attributes = map("n".repeat(256), text, "名前-1_a.b", text, "awsome", text);
    IntStream.range(0, 7).forEach(i -> attributes.put("n" + i, text));

    queue.send("ten", "MessageAttributes", attributes);

    attributes.put("eleventh", text);
    assertThat(queue.refusedSend("a", "MessageAttributes", attributes).code()).isEqualTo(INVALID);
    for (String name :
        List.of("", "n".repeat(257), "a b", "a!", ".a", "a.", "a..b", "AWS.a", "aMazon.a")) {
      assertThat(queue.refusedSend("a", "MessageAttributes", map(name, text)).code())
          .as(name)
          .isEqualTo(INVALID);
    }
    assertThat(queue.receiveOne("MessageAttributeNames", ALL).path("MessageAttributes"))
        .hasSize(10);
  }

  @Test
  void checksTheTypesAndValuesOfAttributes() {
    SqsTestQueue queue = queue();
    String longestType = "String." + "t".repeat(249);
    Map<String, Object> valid =
        map("a", attribute(longestType, "x"), "b", attribute("Number", "-.5E-3"));

    queue.send("valid", "MessageAttributes", valid);

    for (Map<String, Object> value :
        List.of(
            attribute(longestType + "t", "x"),
            attribute("Text", "x"),
            attribute("string", "x"),
            attribute("Strings", "x"),
            attribute("String.", "x"),
            attribute("String", "\0"),
            attribute("Number", "1,5"),
            attribute("Number", "NaN"),
            attribute("Binary", "not base64"),
            map("StringValue", "x"),
            map("DataType", "Binary", "StringValue", "x"),
            map("DataType", "String", "StringValue", "x", "BinaryValue", "AAAA"))) {
      assertThat(queue.refusedSend("a", "MessageAttributes", map("n", value)).code())
          .as("%s", value)
          .isEqualTo(INVALID);
    }
    assertThat(queue.refusedSend("a", "MessageAttributes", map("n", attribute("String", ""))))
        .isEqualTo(
            Failure.invalid(
                "Message (user) attribute 'n' must contain a non-empty value of type 'String'."));
    assertThat(each(queue.receive(), "Body")).containsExactly("valid");
  }

  @Test
  void takesTheTraceHeaderFromTheMessageOrElseFromTheRequest() {
    SqsTestQueue queue = queue();
    SqsTestQueue traced = new SqsTestQueue(sqs.with("X-Amzn-Trace-Id", "Root=2"), queue.name());
    Map<String, Object> trace = attribute("String", "Root=1");

    JsonNode own = traced.send("a", "MessageSystemAttributes", map("AWSTraceHeader", trace));
    JsonNode inherited = traced.send("b");

    assertThat(own.path("MD5OfMessageSystemAttributes").asText())
        .isEqualTo("d6619b3d47b81d3fc72c0db005a70eda");
    assertThat(inherited.has("MD5OfMessageSystemAttributes")).isFalse();
    assertThat(queue.receive())
        .extracting(message -> message.at("/Attributes/AWSTraceHeader").asText())
        .containsExactly("Root=1", "Root=2");
    for (Map<String, Object> bad :
        List.of(
            map("Other", trace),
            map("AWSTraceHeader", attribute("Binary", "AAAA")),
            map("AWSTraceHeader", attribute("String", "")))) {
      assertThat(queue.refusedSend("a", "MessageSystemAttributes", bad).code()).isEqualTo(INVALID);
    }
  }

  @Test
  void returnsTheUnionOfTheRequestedSystemAttributes() {
    SqsTestQueue queue = queue("VisibilityTimeout", "0");
    queue.send("a");

    JsonNode both =
        queue.ok(
            "ReceiveMessage",
            "AttributeNames",
            List.of("SenderId", "Unknown"),
            "MessageSystemAttributeNames",
            List.of("ApproximateReceiveCount"));
    JsonNode none = queue.ok("ReceiveMessage", "MessageSystemAttributeNames", List.of("Unknown"));

    assertThat(texts(both.at("/Messages/0/Attributes")))
        .isEqualTo(Map.of("SenderId", "querator", "ApproximateReceiveCount", "1"));
    assertThat(texts(none.at("/Messages/0"))).containsKey("Body").doesNotContainKey("Attributes");
  }

  @Test
  void checksTheParametersOfAReceive() {
    SqsTestQueue queue = queue();
    queue.send("first");
    queue.send("second");

    for (Object count : List.of(0, 11, "x", 1.5, 1L << 32)) {
      assertThat(queue.refused("ReceiveMessage", "MaxNumberOfMessages", count))
          .isEqualTo(
              Failure.invalid(
                  "MaxNumberOfMessages", count, "Must be between 1 and 10, if provided."));
    }
    for (int wait : List.of(-1, 21)) {
      assertThat(queue.refused("ReceiveMessage", "WaitTimeSeconds", wait))
          .isEqualTo(
              Failure.invalid("WaitTimeSeconds", wait, "Must be >= 0 and <= 20, if provided."));
    }
    assertThat(queue.refused("ReceiveMessage", "VisibilityTimeout", -1).code()).isEqualTo(INVALID);
    assertThat(queue.refused("ReceiveMessage", "VisibilityTimeout", 43_201).code())
        .isEqualTo(INVALID);

    assertThat(
            each(queue.ok("ReceiveMessage", "VisibilityTimeout", 43_200).path("Messages"), "Body"))
        .containsExactly("first");
  }

  @Test
  void waitsAsLongAsTheQueueSaysAndAnswersWithTheFirstMessage() {
    SqsTestQueue queue = queue("ReceiveMessageWaitTimeSeconds", "20");
    assertThat(queue.receive("WaitTimeSeconds", 0)).isEmpty();
    assertThat(queue.receive("WaitTimeSeconds", 1)).isEmpty();
    CompletableFuture<Answer> poll = poll(queue, "MaxNumberOfMessages", 10);

    queue.send("a");

    assertThat(each(sqs.result("ReceiveMessage", poll.join()).path("Messages"), "Body"))
        .containsExactly("a");
    var explain = QueueExplainRequest.newBuilder().setQueueName(queue.name());
    assertThat(callNative(Call.QUEUE_EXPLAIN, explain).getHolders(0).getClientId())
        .matches("sqs/[^/]+/127\\.0\\.0\\.1:[0-9]+");
  }

  @Test
  void findsEveryAcknowledgedMessageWithoutWaiting() {
    SqsTestQueue queue =
        nativeQueue(info -> info.setRequestedPartitions(3).setLeaseTimeout("1h"), "");

    for (int i = 0; i < 20; i++) {
      queue.send("message " + i, "MessageGroupId", "tenant-" + i);
      assertThat(each(queue.receive(), "Body")).containsExactly("message " + i);
    }
  }

  @Test
  void treatsTheGroupOfAStandardQueueAsATenant() {
    SqsTestQueue queue = queue();
    String longest = "~".repeat(128);

    queue.send("a", "MessageGroupId", longest);

    assertThat(leaseNatively(queue).getTenant()).isEqualTo(longest);
    for (String bad : List.of("", longest + "!", "a b", "ä")) {
      assertThat(queue.refusedSend("a", "MessageGroupId", bad))
          .isEqualTo(
              Failure.invalid(
                  "MessageGroupId",
                  bad,
                  "MessageGroupId can only include alphanumeric and punctuation characters. 1 to"
                      + " 128 in length."));
    }
    assertThat(queue.refusedSend("a", "MessageDeduplicationId", "1").code()).isEqualTo(INVALID);
  }

  @Test
  void givesNativeConsumersTheBodyAndTheAttributes() {
    SqsTestQueue queue = queue();
    String trace = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

    JsonNode sent =
        new SqsTestQueue(sqs.with("traceparent", trace), queue.name())
            .send("größe", "MessageAttributes", map("N", attribute("Number", "1")));

    QueueLeaseItem item = leaseNatively(queue);
    assertThat(item.getBytes().toStringUtf8()).isEqualTo("größe");
    assertThat(item.getHeadersMap()).isEmpty();
    assertThat(item.getAttributesList())
        .containsExactly(
            ItemAttribute.newBuilder().setName("N").setType("Number").setText("1").build());
    assertThat(item.getMessageId()).isEqualTo(sent.path("MessageId").asText());
  }

  @Test
  void deliversNativeItemsWithTheirHeadersAndByPriority() {
    SqsTestQueue queue = queue();
    ByteString binary = ByteString.copyFrom(new byte[] {(byte) 0xFF, 1});

    Reply text =
        produceNatively(queue, QueueProduceItem.newBuilder().setUtf8("text").putHeaders("h", "v"));
    produceNatively(queue, QueueProduceItem.newBuilder().setUtf8("\0"));
    produceNatively(queue, QueueProduceItem.newBuilder().setBytes(binary).setPriority(1));

    List<JsonNode> messages = queue.receive("MessageAttributeNames", ALL);
    assertThat(each(messages, "Body")).containsExactly("/wE=", "text", "AA==");
    assertThat(messages)
        .extracting(
            message -> message.at("/MessageAttributes/querator.encoding/StringValue").asText())
        .containsExactly("base64", "", "base64");
    assertThat(messages.get(1).path("MessageId").asText()).isEqualTo(MessageId.of(text.getIds(0)));
    assertThat(texts(messages.get(1).at("/MessageAttributes/h")))
        .isEqualTo(attribute("String", "v"));
  }

  @Test
  void refusesSendsAndReturnsNothingWhileTheQueueIsPaused() {
    SqsTestQueue queue = queue();
    queue.send("a");

    callNative(
        Call.QUEUE_PAUSE,
        QueuePauseRequest.newBuilder().setQueueName(queue.name()).setLease(true).setProduce(true));

    assertThat(queue.receive()).isEmpty();
    assertThat(queue.refusedSend("b"))
        .isEqualTo(new Failure(503, "ServiceUnavailable", "queue is paused"));
  }

  @Test
  @Tag("long")
  void returnsTenMessagesOfTheLargestSizeInOneReceive() {
    SqsTestQueue queue = queue();
    String body = ("\"<ä😀" + "a".repeat(1_016)).repeat(1_024);
    for (int i = 0; i < 10; i++) {
      queue.send(body);
    }

    assertThat(each(queue.receive(), "Body")).map(body::equals).hasSize(10).containsOnly(true);
  }
}
