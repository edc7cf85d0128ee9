package io.querator.storage.item;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The part of an [ItemExtra] that corresponds to the attributes of an SQS message. The producer
/// sets it, and it never changes.
///
/// @param values sorted by name. Unlike everything else in `extra`, they can be megabytes long
/// @param traceHeader an AWS X-Ray trace header, or empty
/// @param deduplicationId only shown to consumers, or empty
public record ItemAttributes(List<Attribute> values, String traceHeader, String deduplicationId) {
  public static final ItemAttributes NONE = new ItemAttributes(List.of(), "", "");

  /// The field of `extra` that holds the [#values].
  public static final String FIELD = "attributes";

  /// Reads that do not need the [#values] leave them out if `extra` is larger than this.
  public static final int SMALL_EXTRA_BYTES = 8_192;

  private static final String NAME = "name";
  private static final String TYPE = "type";
  private static final String VALUE = "value";
  private static final String TRACE_HEADER = "trace_header";
  private static final String DEDUPLICATION_ID = "deduplication_id";

  public ItemAttributes {
    values = values.stream().sorted(Comparator.comparing(Attribute::name)).toList();
    requireNonNull(traceHeader, "traceHeader");
    requireNonNull(deduplicationId, "deduplicationId");
  }

  /// @param value the text, or the bytes in base64 if [#isBinary]
  public record Attribute(String name, String type, String value) {
    public boolean isBinary() {
      return type.startsWith("Binary");
    }
  }

  /// Returns an encoded [ItemExtra], without its [#values] if it is large.
  public static byte[] leaveOutIfLarge(byte[] extra) {
    return extra.length <= SMALL_EXTRA_BYTES
        ? extra
        : ItemExtra.write(((ObjectNode) ItemExtra.read(extra)).without(FIELD));
  }

  static ItemAttributes read(JsonNode extra) {
    if (!extra.has(FIELD) && !extra.has(TRACE_HEADER) && !extra.has(DEDUPLICATION_ID)) {
      return NONE;
    }
    List<Attribute> values = new ArrayList<>();
    for (JsonNode one : extra.path(FIELD)) {
      values.add(
          new Attribute(
              one.path(NAME).asText(), one.path(TYPE).asText(), one.path(VALUE).asText()));
    }
    return new ItemAttributes(
        values, extra.path(TRACE_HEADER).asText(), extra.path(DEDUPLICATION_ID).asText());
  }

  void write(ObjectNode extra) {
    if (!traceHeader.isEmpty()) {
      extra.put(TRACE_HEADER, traceHeader);
    }
    if (!deduplicationId.isEmpty()) {
      extra.put(DEDUPLICATION_ID, deduplicationId);
    }
    if (!values.isEmpty()) {
      ArrayNode list = extra.putArray(FIELD);
      values.forEach(one ->
          list.addObject().put(NAME, one.name()).put(TYPE, one.type()).put(VALUE, one.value()));
    }
  }
}
