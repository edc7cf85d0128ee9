package io.querator.storage.item;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.node.ObjectNode;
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

  public ItemAttributes {
    values =
        values.isEmpty()
            ? List.of()
            : values.stream().sorted(Comparator.comparing(Attribute::name)).toList();
    requireNonNull(traceHeader, "traceHeader");
    requireNonNull(deduplicationId, "deduplicationId");
  }

  /// @param value the text, or the bytes in base64 if [#isBinary]
  @JsonInclude(JsonInclude.Include.ALWAYS)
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
}
