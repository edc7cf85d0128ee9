package io.querator.node.recorded;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.querator.client.Call;
import io.querator.node.contract.Answer;
import io.querator.node.contract.ApiClient;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/// A call, and what the node answered.
record Exchange(String path, JsonNode request, JsonNode answer) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String LEASE_DEADLINE = "lease_deadline";
  private static final int FIRST_ADDED_NUMBER = 100;

  /// The added fields that have lower numbers, because the original's protocol has them.
  private static final Set<String> ADDED =
      Set.of(
          "querator.PartitionInfo.storageName",
          "querator.PartitionInfo.state",
          "querator.QueueInfo.pending",
          "querator.QueuePartitionStats.unLeased",
          "querator.QueuePartitionStats.nextLifecycleRun");

  /// Makes a call, and keeps only the fields of the answer that every release has.
  ///
  /// @param request JSON in which `'` stands for `"`
  static Exchange of(ApiClient api, String path, String request) {
    return of(api, path, read(request.replace('\'', '"')));
  }

  /// Like [#of], but with the whole answer. Releases up to 0.8.0 need `fields=all` for that.
  static Exchange withAllFields(ApiClient api, String path, String request) {
    return of(api, path, read(request.replace('\'', '"')), "application/json;fields=all");
  }

  private static Exchange of(ApiClient api, String path, JsonNode request) {
    Exchange exchange = of(api, path, request, "application/json");
    removeAddedFields(exchange.answer, Call.at(path).orElseThrow().answer().getDescriptorForType());
    return exchange;
  }

  private static void removeAddedFields(JsonNode json, Descriptor type) {
    if (!(json instanceof ObjectNode message)) {
      json.forEach(element -> removeAddedFields(element, type));
      return;
    }
    for (FieldDescriptor field : type.getFields()) {
      if (field.getNumber() >= FIRST_ADDED_NUMBER || ADDED.contains(field.getFullName())) {
        message.remove(field.getJsonName());
      } else if (field.getType() == FieldDescriptor.Type.MESSAGE && !field.isMapField()) {
        removeAddedFields(message.path(field.getJsonName()), field.getMessageType());
      }
    }
  }

  private static Exchange of(ApiClient api, String path, JsonNode request, String accept) {
    Answer answer = api.json(path, request.toString(), "Accept", accept);
    if (!answer.ok()) {
      throw new AssertionError(path + " " + request + " answered " + answer);
    }
    return new Exchange(path, request, read(answer.text()));
  }

  /// Makes the same call again.
  Exchange again(ApiClient api) {
    return of(api, path, request);
  }

  static Exchange parse(String line) {
    JsonNode json = read(line);
    return new Exchange(json.get("path").textValue(), json.get("request"), json.get("answer"));
  }

  /// @param shift is added for leased items. An imported item only carries the value it was given
  List<Instant> leaseDeadlines(Duration shift) {
    return answer.findParents(LEASE_DEADLINE).stream()
        .map(item ->
            Instant.parse(item.get(LEASE_DEADLINE).asText())
                .plus(item.path("is_leased").asBoolean() ? shift : Duration.ZERO))
        .toList();
  }

  Exchange withoutLeaseDeadlines() {
    JsonNode rest = answer.deepCopy();
    rest.findParents(LEASE_DEADLINE).forEach(item -> ((ObjectNode) item).remove(LEASE_DEADLINE));
    return new Exchange(path, request, rest);
  }

  /// Leaves out the expiry of the items with this payload.
  Exchange withoutExpiryOf(String payload) {
    String base64 = Base64.getEncoder().encodeToString(payload.getBytes(UTF_8));
    JsonNode rest = answer.deepCopy();
    rest.findParents("payload").stream()
        .filter(item -> item.get("payload").asText().equals(base64))
        .forEach(item -> ((ObjectNode) item).remove("expire_deadline"));
    return new Exchange(path, request, rest);
  }

  /// Leaves out the empty `dead_queue` with which a stored FIFO queue shows that it deletes its
  /// dead items, as SQS does. No other queue may show one.
  Exchange withoutEmptyDeadQueueOfSqs() {
    JsonNode rest = answer.deepCopy();
    rest.findParents("dead_queue").stream()
        .filter(queue -> queue.path("queue_name").asText().endsWith(".fifo"))
        .filter(queue -> queue.get("dead_queue").asText().isEmpty())
        .forEach(queue -> ((ObjectNode) queue).remove("dead_queue"));
    return new Exchange(path, request, rest);
  }

  /// On one line.
  @Override
  public String toString() {
    ObjectNode json = JSON.createObjectNode().put("path", path);
    json.set("request", request);
    json.set("answer", answer);
    return json.toString();
  }

  private static JsonNode read(String json) {
    try {
      return JSON.readTree(json);
    } catch (JsonProcessingException e) {
      throw new AssertionError("not JSON: " + json, e);
    }
  }
}
