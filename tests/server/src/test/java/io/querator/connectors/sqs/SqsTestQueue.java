package io.querator.connectors.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The SQS calls on one queue, for tests.
public record SqsTestQueue(SqsWire sqs, String name) {
  /// @param attributes alternating names and values
  public static SqsTestQueue create(SqsWire sqs, String name, Object... attributes) {
    Map<String, Object> all = SqsWire.map(attributes);
    if (name.endsWith(".fifo")) {
      all.put("FifoQueue", "true");
    }
    sqs.ok("CreateQueue", "QueueName", name, "Attributes", all);
    return new SqsTestQueue(sqs, name);
  }

  public String arn() {
    return "arn:aws:sqs:us-east-1:000000000000:" + name;
  }

  /// A redrive policy that names this queue.
  public String asTarget(int maxReceiveCount) {
    return "{\"deadLetterTargetArn\":\"%s\",\"maxReceiveCount\":%d}"
        .formatted(arn(), maxReceiveCount);
  }

  public JsonNode ok(String action, Object... parameters) {
    return sqs.ok(action, withUrl(parameters));
  }

  public SqsWire.Failure refused(String action, Object... parameters) {
    return sqs.refused(action, withUrl(parameters));
  }

  Object[] withUrl(Object... parameters) {
    return prepend("QueueUrl", "https://sqs.example.com/000000000000/" + name, parameters);
  }

  static Object[] prepend(String name, Object value, Object[] parameters) {
    return Stream.concat(Stream.of(name, value), Arrays.stream(parameters)).toArray();
  }

  public JsonNode send(String body, Object... parameters) {
    return ok("SendMessage", prepend("MessageBody", body, parameters));
  }

  /// Sends to a FIFO queue.
  public JsonNode sendInGroup(String group, String deduplicationId, String body) {
    return send(body, "MessageGroupId", group, "MessageDeduplicationId", deduplicationId);
  }

  SqsWire.Failure refusedSend(String body, Object... parameters) {
    return refused("SendMessage", prepend("MessageBody", body, parameters));
  }

  /// Receives up to ten messages, with all system attributes.
  public List<JsonNode> receive(Object... parameters) {
    Object[] all =
        prepend("MaxNumberOfMessages", 10, prepend("AttributeNames", List.of("All"), parameters));
    return ok("ReceiveMessage", all).path("Messages").valueStream().toList();
  }

  public JsonNode receiveOne(Object... parameters) {
    List<JsonNode> messages = receive(parameters);
    assertThat(messages).hasSize(1);
    return messages.getFirst();
  }

  public void delete(JsonNode message) {
    ok("DeleteMessage", "ReceiptHandle", handle(message));
  }

  public void changeVisibility(JsonNode message, int seconds) {
    ok("ChangeMessageVisibility", "ReceiptHandle", handle(message), "VisibilityTimeout", seconds);
  }

  void set(Object... attributes) {
    ok("SetQueueAttributes", "Attributes", SqsWire.map(attributes));
  }

  SqsWire.Failure refusedSet(Object... attributes) {
    return refused("SetQueueAttributes", "Attributes", SqsWire.map(attributes));
  }

  Map<String, String> attributes(String... names) {
    return texts(ok("GetQueueAttributes", "AttributeNames", List.of(names)).path("Attributes"));
  }

  /// Returns an empty string if the attribute is not set.
  String attribute(String attribute) {
    return attributes(attribute).getOrDefault(attribute, "");
  }

  /// Waits until the queue has these numbers of visible, in-flight and delayed messages.
  public void awaitCounts(int visible, int inFlight, int delayed) {
    Map<String, String> expected =
        Map.of(
            "ApproximateNumberOfMessages", Integer.toString(visible),
            "ApproximateNumberOfMessagesNotVisible", Integer.toString(inFlight),
            "ApproximateNumberOfMessagesDelayed", Integer.toString(delayed));
    String[] names = expected.keySet().toArray(String[]::new);
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(attributes(names)).isEqualTo(expected));
  }

  static String handle(JsonNode message) {
    return message.path("ReceiptHandle").asText();
  }

  /// Returns one member of each element.
  public static List<String> each(Iterable<JsonNode> elements, String member) {
    List<String> values = new ArrayList<>();
    elements.forEach(element -> values.add(element.path(member).asText()));
    return values;
  }

  static Map<String, String> texts(JsonNode object) {
    Map<String, String> texts = new TreeMap<>();
    object.properties().forEach(one -> texts.put(one.getKey(), one.getValue().asText()));
    return texts;
  }
}
