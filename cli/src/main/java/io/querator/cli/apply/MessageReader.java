package io.querator.cli.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.querator.cli.apply.YamlValues.Entry;
import io.querator.client.message.Push;
import io.querator.client.message.QueueTenant;
import io.querator.client.message.StringMap;
import io.querator.settings.YamlText;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/// Sets the fields of an API message from YAML. It checks only keys and types, and leaves all other
/// rules to the node. Errors do not quote values, which may be secrets.
record MessageReader(YamlValues values) {
  private static final Pattern SEPARATOR = Pattern.compile("[,;|\\s]");

  Lines read(Entry mapping, Message.Builder message) {
    return read(mapping, message, List.of());
  }

  /// @param sections further keys, which the caller reads
  Lines read(Entry mapping, Message.Builder message, List<String> sections) {
    Lines lines = new Lines(mapping.line());
    Map<String, FieldDescriptor> fields = FileKeys.of(message);
    for (Entry entry : values.settings(mapping).values()) {
      FieldDescriptor field = fields.get(entry.key());
      if (field != null) {
        if (message instanceof Push.Builder) {
          values.refusePlaceholders(entry);
        }
        lines.keys().put(entry.key(), set(entry, field, message));
      } else if (!sections.contains(entry.key())) {
        values.reportUnknown(
            entry, Stream.concat(fields.keySet().stream(), sections.stream()).toList());
      }
    }
    return lines;
  }

  private Lines set(Entry entry, FieldDescriptor field, Message.Builder message) {
    Lines lines = new Lines(entry.line());
    if (field.isRepeated()) {
      checkHasValue(entry, field.isMapField() ? "{}" : "[]");
    }
    if (field.isMapField()) {
      List<FieldDescriptor> pair = field.getMessageType().getFields();
      for (Entry one : values.named(entry)) {
        values
            .text(one)
            .ifPresent(text ->
                message.addRepeatedField(
                    field,
                    message
                        .newBuilderForField(field)
                        .setField(pair.getFirst(), one.key())
                        .setField(pair.getLast(), text)
                        .build()));
      }
    } else if (field.isRepeated()) {
      for (Entry one : values.elements(entry)) {
        Lines below = new Lines(one.line());
        value(one, field, message, below)
            .ifPresent(value -> {
              message.addRepeatedField(field, value);
              if (value instanceof QueueTenant tenant) {
                lines.keys().put("'" + tenant.getName() + "'", below);
              } else if (value instanceof String text) {
                refuseSeveral(one, text);
              }
            });
      }
    } else {
      value(entry, field, message, lines).ifPresent(value -> message.setField(field, value));
    }
    return lines;
  }

  /// Reports a list or mapping whose entries are missing, as when they are commented out. Reading
  /// it as empty would remove the stored limits or headers, or subscribe to all kinds.
  private void checkHasValue(Entry entry, String empty) {
    if (YamlValues.isEmpty(entry.value())) {
      values.report(
          entry,
          "%s has no value; give one, write %s for %s, or remove the line"
              .formatted(entry.key(), empty, entry.key().equals("kinds") ? "all kinds" : "none"));
    }
  }

  private void refuseSeveral(Entry element, String text) {
    if (element.value() instanceof ScalarNode scalar
        && (scalar.isPlain() || text.contains("\n"))
        && SEPARATOR.matcher(text).find()) {
      values.report(
          element,
          element.key()
              + " has one entry that looks like several; write a list as [a, b], or put a single entry in quotes");
    }
  }

  private Optional<Object> value(
      Entry entry, FieldDescriptor field, Message.Builder parent, Lines lines) {
    return switch (field.getJavaType()) {
      case STRING -> parse(entry, "a text", text -> text);
      case INT ->
          parse(entry, "a whole number below 2147483648", text -> Integer.valueOf(digits(text)));
      case DOUBLE ->
          parse(
              entry,
              "a number, such as 2 or 0.5",
              text -> new BigDecimal(digits(text)).doubleValue());
      case BOOLEAN -> parse(entry, "true or false", YamlText::parseBoolean);
      case BYTE_STRING ->
          parse(
              entry,
              "base64; use utf8 for text",
              text -> ByteString.copyFrom(Base64.getDecoder().decode(text.replace("\n", ""))));
      case MESSAGE -> nested(entry, parent.newBuilderForField(field), lines);
      case LONG, FLOAT, ENUM ->
          throw new IllegalStateException("the API has no such type: " + field);
    };
  }

  private Optional<Object> nested(Entry entry, Message.Builder message, Lines lines) {
    if (message instanceof Timestamp.Builder) {
      return parse(
          entry, "a time with its zone, such as 2030-01-31T08:00:00Z", MessageReader::time);
    }
    checkHasValue(entry, "{}");
    Lines below =
        message instanceof StringMap.Builder
            ? set(entry, StringMap.getDescriptor().getFields().getFirst(), message)
            : read(entry, message);
    lines.keys().putAll(below.keys());
    return Optional.of(message.build());
  }

  private Optional<Object> parse(Entry entry, String expected, Function<String, Object> parser) {
    try {
      return values.text(entry).map(parser);
    } catch (IllegalArgumentException | DateTimeException e) {
      values.report(entry, entry.key() + " must be " + expected);
      return Optional.empty();
    }
  }

  private static String digits(String text) {
    return text.strip().replace("_", "");
  }

  private static Timestamp time(String text) {
    OffsetDateTime time = OffsetDateTime.parse(text.strip().replace(' ', 'T'));
    return Timestamp.newBuilder().setSeconds(time.toEpochSecond()).setNanos(time.getNano()).build();
  }
}
