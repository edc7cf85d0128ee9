package io.querator.storage.item;

import static io.querator.storage.item.JsonFields.first;
import static io.querator.storage.item.JsonFields.next;
import static io.querator.storage.item.JsonFields.put;
import static io.querator.storage.item.JsonFields.text;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.storage.StorageException;
import io.querator.storage.encoding.StoredJson;
import io.querator.storage.item.ItemAttributes.Attribute;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reads and writes the JSON of an [ItemExtra]. Unknown fields are ignored.
///
/// The JSON is streamed, because a follow-up or part is converted several times on its way. With
/// trees and data binding, that takes nearly half of the node's time.
final class ExtraJson {
  private static final String HEADERS = "headers";
  private static final String ORIGIN = "origin";
  private static final String ERROR = "error";
  private static final String DEAD_FROM = "dead_from";
  private static final String DEAD_REASON = "dead_reason";
  private static final String DEAD_AT = "dead_at_micros";
  private static final String DEAD_ATTEMPTS = "dead_attempts";
  private static final String REDRIVEN_TO = "redriven_to";
  private static final String RELEASES = "releases";
  static final String PRIORITY = "priority";
  static final String TENANT = "tenant";
  static final String GROUP = "group";
  static final String UNIQUE_KEY = "unique_key";
  private static final String ISOLATED_ATTEMPT = "isolated_attempt";
  private static final String TRACE_HEADER = "trace_header";
  private static final String DEDUPLICATION_ID = "deduplication_id";
  private static final String LEASED_AT = "first_leased_at_micros";
  private static final String PRODUCED_AT = "produced_at_micros";
  private static final String CHAIN = "chain";
  static final String ALIAS = "alias";
  private static final String ALIAS_AT = "alias_at_micros";

  static final List<String> SET_ONCE = List.of(ORIGIN, LEASED_AT, PRODUCED_AT);

  /// Selects the fields to write.
  enum Fields {
    /// The fields that a [Move] sets only if the item does not have them yet.
    ONCE,
    /// The fields that a [Move] always overwrites.
    LATEST,
    /// Both of those groups, and the release count.
    MOVED,
    ALL
  }

  private ExtraJson() {}

  static ItemExtra read(byte[] extra) {
    try (JsonParser json = StoredJson.parser(extra)) {
      json.nextToken();
      ItemExtra decoded = read(json);
      if (json.nextToken() != null) {
        throw new IOException("more text follows the object");
      }
      return decoded;
    } catch (IOException e) {
      throw new StorageException.Corrupt("an item's stored metadata is not a valid JSON object", e);
    }
  }

  private static ItemExtra read(JsonParser json) throws IOException {
    Map<String, String> headers = Map.of();
    String origin = "";
    String error = "";
    String deadFrom = "";
    String deadReason = "";
    long deadAt = 0;
    int deadAttempts = 0;
    String redrivenTo = "";
    int releases = 0;
    int priority = Subqueue.PRIORITY_NORMAL;
    String tenant = "";
    String group = "";
    String uniqueKey = "";
    int isolatedAttempt = 0;
    List<Attribute> attributes = List.of();
    String traceHeader = "";
    String deduplicationId = "";
    long leasedAt = 0;
    long producedAt = 0;
    ItemChain chain = ItemChain.NONE;
    String alias = "";
    long aliasAt = 0;
    for (String name = first(json); name != null; name = next(json)) {
      switch (name) {
        case HEADERS -> headers = readHeaders(json);
        case ORIGIN -> origin = text(json);
        case ERROR -> error = text(json);
        case DEAD_FROM -> deadFrom = text(json);
        case DEAD_REASON -> deadReason = text(json);
        case DEAD_AT -> deadAt = json.getLongValue();
        case DEAD_ATTEMPTS -> deadAttempts = json.getIntValue();
        case REDRIVEN_TO -> redrivenTo = text(json);
        case RELEASES -> releases = json.getIntValue();
        case PRIORITY -> priority = json.getIntValue();
        case TENANT -> tenant = text(json);
        case GROUP -> group = text(json);
        case UNIQUE_KEY -> uniqueKey = text(json);
        case ISOLATED_ATTEMPT -> isolatedAttempt = json.getIntValue();
        case ItemAttributes.FIELD -> attributes = List.of(json.readValueAs(Attribute[].class));
        case TRACE_HEADER -> traceHeader = text(json);
        case DEDUPLICATION_ID -> deduplicationId = text(json);
        case LEASED_AT -> leasedAt = json.getLongValue();
        case PRODUCED_AT -> producedAt = json.getLongValue();
        case CHAIN -> chain = ChainJson.read(json);
        case ALIAS -> alias = text(json);
        case ALIAS_AT -> aliasAt = json.getLongValue();
        default -> {}
      }
    }
    return new ItemExtra(
        headers,
        origin,
        error,
        new ItemExtra.Death(deadFrom, deadReason, deadAt, deadAttempts),
        redrivenTo,
        releases,
        new ItemFlow(priority, tenant, group, uniqueKey),
        isolatedAttempt,
        new ItemAttributes(attributes, traceHeader, deduplicationId),
        new FirstTimes(leasedAt, producedAt),
        chain,
        new ItemAlias(alias, aliasAt));
  }

  private static Map<String, String> readHeaders(JsonParser json) throws IOException {
    Map<String, String> headers = new HashMap<>();
    for (String name = first(json); name != null; name = next(json)) {
      headers.put(name, text(json));
    }
    return headers;
  }

  static byte[] write(ItemExtra extra, Fields fields) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator json = StoredJson.generator(bytes)) {
      json.writeStartObject();
      switch (fields) {
        case ONCE -> writeOnce(json, extra);
        case LATEST -> writeLatest(json, extra);
        case MOVED -> writeMoved(json, extra);
        case ALL -> {
          writeMoved(json, extra);
          writeProduced(json, extra);
        }
      }
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write an item's metadata as JSON", e);
    }
    return bytes.toByteArray();
  }

  private static void writeMoved(JsonGenerator json, ItemExtra extra) throws IOException {
    writeOnce(json, extra);
    writeLatest(json, extra);
    put(json, RELEASES, extra.releases());
  }

  private static void writeOnce(JsonGenerator json, ItemExtra extra) throws IOException {
    put(json, ORIGIN, extra.origin());
    put(json, LEASED_AT, extra.firstTimes().leasedAt());
    put(json, PRODUCED_AT, extra.firstTimes().producedAt());
  }

  private static void writeLatest(JsonGenerator json, ItemExtra extra) throws IOException {
    put(json, ERROR, extra.error());
    put(json, REDRIVEN_TO, extra.redrivenTo());
    if (!extra.chain().equals(ItemChain.NONE)) {
      json.writeFieldName(CHAIN);
      ChainJson.write(json, extra.chain());
    }
    put(json, DEAD_FROM, extra.death().from());
    put(json, DEAD_REASON, extra.death().reason());
    put(json, ISOLATED_ATTEMPT, extra.isolatedAttempt());
    put(json, DEAD_ATTEMPTS, extra.death().attempts());
    put(json, DEAD_AT, extra.death().at());
  }

  /// Writes the fields that the producer sets.
  private static void writeProduced(JsonGenerator json, ItemExtra extra) throws IOException {
    if (extra.priority() != Subqueue.PRIORITY_NORMAL) {
      json.writeNumberField(PRIORITY, extra.priority());
    }
    put(json, TENANT, extra.flow().tenant());
    put(json, GROUP, extra.flow().group());
    put(json, UNIQUE_KEY, extra.flow().uniqueKey());
    if (!extra.headers().isEmpty()) {
      json.writeObjectFieldStart(HEADERS);
      for (Map.Entry<String, String> header : extra.headers().entrySet()) {
        json.writeStringField(header.getKey(), header.getValue());
      }
      json.writeEndObject();
    }
    put(json, TRACE_HEADER, extra.attributes().traceHeader());
    put(json, DEDUPLICATION_ID, extra.attributes().deduplicationId());
    put(json, ItemAttributes.FIELD, extra.attributes().values());
    if (!extra.alias().isEmpty()) {
      json.writeStringField(ALIAS, extra.alias().name());
      json.writeNumberField(ALIAS_AT, extra.alias().createdAt());
    }
  }

  /// Merges the [Fields#MOVED] in `moved` into `stored`, whose unknown fields are preserved.
  static byte[] merge(byte[] stored, byte[] moved) {
    ObjectNode json = (ObjectNode) ItemExtra.read(stored);
    for (var field : ItemExtra.read(moved).properties()) {
      String name = field.getKey();
      if (name.equals(RELEASES)) {
        json.put(name, json.path(name).asInt() + field.getValue().asInt());
      } else if (!SET_ONCE.contains(name) || !json.has(name)) {
        json.set(name, field.getValue());
      }
    }
    return ItemExtra.write(json);
  }
}
