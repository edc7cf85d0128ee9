package io.querator.cli.item;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.querator.cli.shell.Json;
import io.querator.cli.text.DurationArgument;
import io.querator.cli.text.TimeArgument;
import io.querator.cli.text.UsageException;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.message.ItemAttribute;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.StorageItem;
import java.io.IOException;
import java.io.Reader;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// An item as `items`, `tail` and `export` print it, and as `import` reads it.
public final class ItemJson {
  private static final String FIELDS =
      "an item has json, utf8 or bytes (base64), and may have kind, reference, alias, encoding, headers, attributes, trace_header, deduplication_id, priority, tenant, group, unique_key, unique_scope, unique, replace, protect_started, max_delay, and enqueue_at or delay";

  private static final String ATTRIBUTES =
      "attributes must be a list of objects with name, type, and text or bytes (base64)";

  /// Exported fields that `import` ignores, because an imported item starts without a history.
  private static final Set<String> HISTORY =
      Set.of(
          "id",
          "origin",
          "source_id",
          "partition",
          "state",
          "status",
          "phase",
          "is_leased",
          "lease_deadline",
          "expire_deadline",
          "created_at",
          "attempts",
          "max_attempts",
          "releases",
          "error",
          "dead_from",
          "retry_at",
          "continues_at",
          "dead_attempts",
          "message_id",
          "first_leased_at",
          "produced_at",
          "dead_reason",
          "parent_queue",
          "parent",
          "part",
          "step",
          "memo",
          "parts",
          "failures",
          "progress",
          "result",
          "events",
          "require_success",
          "part_queues",
          "until",
          "has_checkpoints",
          "gather",
          "failed_job",
          "handler_job",
          "undone",
          "ended_at",
          "dead_at");

  private ItemJson() {}

  /// The payload is in `utf8` if it is text, else in `bytes`.
  public static ObjectNode of(QueueItem found) {
    return of(found, Json.of(found.getItem()));
  }

  /// Leaves out the fields that are zero or empty, which would be most of an export.
  static ObjectNode exported(QueueItem found) {
    return of(found, Json.ofSetFields(found.getItem()));
  }

  private static ObjectNode of(QueueItem found, ObjectNode fields) {
    StorageItem item = found.getItem();
    ObjectNode json =
        Json.object()
            .put("id", item.getId())
            .put("state", found.getState())
            .put("partition", found.getPartition());
    json.setAll(fields.remove(List.of("payload", "is_leased")));
    json.put("status", item.getStatus().isEmpty() ? found.getState() : item.getStatus());
    if (!item.getIsLeased()) {
      json.remove("lease_deadline");
    }
    ByteString payload = item.getPayload();
    return payload.isValidUtf8()
        ? json.put("utf8", payload.toStringUtf8())
        : json.put("bytes", payload.toByteArray());
  }

  /// Reads items from a sequence of JSON objects, or of arrays of objects.
  ///
  /// @param name the file name, for messages
  /// @throws UsageException with the line number, if the input is invalid
  static void read(Reader text, String name, Consumer<QueueProduceItem> taker) throws IOException {
    try (JsonParser parser = Json.mapper().createParser(text)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token != JsonToken.START_ARRAY && token != JsonToken.END_ARRAY) {
          int line = parser.currentTokenLocation().getLineNr();
          JsonNode json = readItem(parser);
          try {
            taker.accept(Batches.checked(item(json)));
          } catch (UsageException e) {
            throw new UsageException(name + ", line " + line + ": " + e.getMessage());
          }
        }
      }
    } catch (JsonProcessingException e) {
      String line = e.getLocation() == null ? "" : ", line " + e.getLocation().getLineNr();
      throw new UsageException(name + line + ": " + Json.problem(e));
    }
  }

  /// Reads the value of `json` as text, because a tree would round its numbers.
  private static JsonNode readItem(JsonParser parser) throws IOException {
    if (parser.currentToken() != JsonToken.START_OBJECT) {
      return Json.mapper().readTree(parser);
    }
    ObjectNode item = Json.object();
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      parser.nextToken();
      if (name.equals("json")) {
        item.put(name, Json.copyValue(parser));
      } else {
        item.set(name, Json.mapper().readTree(parser));
      }
    }
    if (item.path("json").asText().equals("null")
        && (item.hasNonNull("utf8") || item.hasNonNull("bytes"))) {
      item.remove("json");
    }
    return item;
  }

  private static QueueProduceItem item(JsonNode json) {
    if (Stream.of("json", "utf8", "bytes").filter(json::hasNonNull).count() != 1
        || (json.hasNonNull("enqueue_at") && json.hasNonNull("delay"))) {
      throw new UsageException(FIELDS + ". To make each line a payload, use querator produce");
    }
    QueueProduceItem.Builder item = QueueProduceItem.newBuilder();
    for (Map.Entry<String, JsonNode> field : json.properties()) {
      if (!HISTORY.contains(field.getKey()) && !field.getValue().isNull()) {
        set(item, field);
      }
    }
    if (json.has("json") && item.getEncoding().isEmpty()) {
      item.setEncoding("json");
    }
    // an export may hold several items with one key, and importing it must not drop any
    if (json.has("origin") && !item.getUniqueKey().isEmpty() && item.getUnique().isEmpty()) {
      item.setUnique("off");
    }
    return item.build();
  }

  private static void set(QueueProduceItem.Builder item, Map.Entry<String, JsonNode> field) {
    switch (field.getKey()) {
      case "json", "utf8" -> item.setBytes(ByteString.copyFromUtf8(text(field)));
      case "bytes" -> item.setBytes(base64(text(field)));
      case "kind" -> item.setKind(text(field));
      case "reference" -> item.setReference(text(field));
      case "encoding" -> item.setEncoding(text(field));
      case "delay" -> item.setDelay(delay(text(field)));
      case "enqueue_at" -> item.setEnqueueAt(TimeArgument.parse("enqueue_at", text(field)));
      case "priority" -> {
        if (!field.getValue().canConvertToExactIntegral() || !field.getValue().canConvertToInt()) {
          throw new UsageException(Batches.PRIORITIES);
        }
        item.setPriority(field.getValue().intValue());
      }
      case "alias" -> item.setAlias(text(field));
      case "tenant" -> item.setTenant(text(field));
      case "group" -> item.setGroup(text(field));
      case "unique_key" -> item.setUniqueKey(text(field));
      case "unique_scope" -> item.setUniqueScope(text(field));
      case "trace_header" -> item.setTraceHeader(text(field));
      case "deduplication_id" -> item.setDeduplicationId(text(field));
      case "attributes" -> {
        if (!field.getValue().isArray()) {
          throw new UsageException(ATTRIBUTES);
        }
        field.getValue().forEach(one -> item.addAttributes(attribute(one)));
      }
      case "unique" -> item.setUnique(ItemFlowOptions.unique(text(field)));
      case "max_delay" ->
          item.setMaxDelay(ItemFlowOptions.maxDelay(DurationArgument.parse(text(field))));
      case "replace" -> item.setReplace(flag(field));
      case "protect_started" -> item.setProtectStarted(flag(field));
      case "headers" -> {
        if (!field.getValue().isObject()) {
          throw new UsageException("headers must be an object, such as {\"tenant\": \"acme\"}");
        }
        field
            .getValue()
            .properties()
            .forEach(
                header -> item.putHeaders(header.getKey().toLowerCase(Locale.ROOT), text(header)));
      }
      default -> throw new UsageException("there is no field '" + field.getKey() + "'; " + FIELDS);
    }
  }

  /// Converts a delay as a user has written it to the API's form.
  static String delay(String text) {
    return GoDuration.format(
        DurationArgument.within(
            "delay", DurationArgument.parse(text), Duration.ZERO, Limits.DELAY_MAX));
  }

  private static ItemAttribute attribute(JsonNode json) {
    if (!json.has("name") || !json.has("type")) {
      throw new UsageException(ATTRIBUTES);
    }
    ItemAttribute.Builder attribute = ItemAttribute.newBuilder();
    for (Map.Entry<String, JsonNode> field : json.properties()) {
      switch (field.getKey()) {
        case "name" -> attribute.setName(text(field));
        case "type" -> attribute.setType(text(field));
        case "text" -> attribute.setText(text(field));
        case "bytes" -> attribute.setBytes(base64(text(field)));
        default -> throw new UsageException(ATTRIBUTES);
      }
    }
    return attribute.build();
  }

  private static boolean flag(Map.Entry<String, JsonNode> field) {
    if (!field.getValue().isBoolean()) {
      throw new UsageException(field.getKey() + " must be true or false");
    }
    return field.getValue().booleanValue();
  }

  private static String text(Map.Entry<String, JsonNode> field) {
    if (!field.getValue().isTextual() && !field.getValue().isIntegralNumber()) {
      throw new UsageException(field.getKey() + " must be a text in quotes");
    }
    String text = field.getValue().asText();
    if (!UTF_8.newEncoder().canEncode(text)) {
      throw new UsageException(field.getKey() + " has half of a surrogate pair");
    }
    return text;
  }

  private static ByteString base64(String text) {
    try {
      return ByteString.copyFrom(
          Base64.getDecoder()
              .decode(text.replaceAll("[\r\n]", "").replace('-', '+').replace('_', '/')));
    } catch (IllegalArgumentException e) {
      throw new UsageException("bytes must be base64; text goes into utf8");
    }
  }
}
