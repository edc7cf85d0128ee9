package io.querator.cli.item;

import com.google.protobuf.ByteString;
import io.querator.cli.input.InputRecord;
import io.querator.cli.text.TimeArgument;
import io.querator.cli.text.UsageException;
import io.querator.client.message.QueueProduceItem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Takes the fields of an item from the columns of a CSV row, or from the keys of a JSON object.
final class ColumnOptions {
  private static final String PAYLOAD = "payload";
  private static final String ENQUEUE_AT = "enqueue-at";
  private static final String DELAY = "delay";
  private static final List<String> FIELDS =
      List.of(
          PAYLOAD,
          "tenant",
          "group",
          "reference",
          "kind",
          "priority",
          "unique-key",
          "alias",
          ENQUEUE_AT,
          DELAY);

  @Option(
      names = "--column",
      paramLabel = "FIELD=NAME",
      description =
          "take a field from a CSV column or a JSON key: tenant, group, reference, kind, priority,"
              + " unique-key, alias, enqueue-at, delay or payload; can be repeated")
  private List<String> arguments = new ArrayList<>();

  private @Nullable Map<String, String> parsed;

  /// The names of the columns that are used.
  Set<String> names() {
    return Set.copyOf(columnsByField().values());
  }

  private Map<String, String> columnsByField() {
    if (parsed == null) {
      Map<String, String> columns = new LinkedHashMap<>();
      for (String argument : arguments) {
        String[] parts = argument.split("=", 2);
        String field = parts[0].toLowerCase(Locale.ROOT).replace('_', '-');
        if (!FIELDS.contains(field)) {
          throw new UsageException(
              "--column takes FIELD=NAME, where FIELD is one of %s, not '%s'"
                  .formatted(String.join(", ", FIELDS), parts[0]));
        }
        if (columns.put(field, parts[parts.length - 1]) != null) {
          throw new UsageException("--column names " + field + " twice");
        }
      }
      if (columns.containsKey(ENQUEUE_AT) && columns.containsKey(DELAY)) {
        throw new UsageException("--column takes either enqueue-at or delay, not both");
      }
      parsed = columns;
    }
    return parsed;
  }

  /// Sets the fields that columns will supply, apart from times, so that the other options can be
  /// checked before the input is read.
  QueueProduceItem.Builder withPlaceholders(QueueProduceItem.Builder item) {
    columnsByField().keySet().stream()
        .filter(field -> !field.equals(ENQUEUE_AT) && !field.equals(DELAY))
        .forEach(field -> set(item, field, "1"));
    return item;
  }

  /// Sets the payload and the fields from the record. An empty cell leaves its field as it is.
  QueueProduceItem.Builder applyTo(QueueProduceItem.Builder item, InputRecord record) {
    if (!columnsByField().containsKey(PAYLOAD)) {
      item.setBytes(ByteString.copyFromUtf8(record.payload()));
      if (record.isJson() && item.getEncoding().isEmpty()) {
        item.setEncoding("application/json");
      }
    }
    columnsByField()
        .forEach((field, column) -> {
          String value = record.columns().getOrDefault(column, "");
          if (!value.isBlank()) {
            set(item, field, value);
          } else if (field.equals(PAYLOAD)) {
            throw new UsageException("the payload in '" + column + "' is empty");
          }
        });
    return item;
  }

  private static void set(QueueProduceItem.Builder item, String field, String value) {
    switch (field) {
      case PAYLOAD -> item.setBytes(ByteString.copyFromUtf8(value));
      case "tenant" -> item.setTenant(value.strip());
      case "group" -> item.setGroup(value.strip());
      case "reference" -> item.setReference(value.strip());
      case "alias" -> item.setAlias(value.strip());
      case "kind" -> item.setKind(value.strip());
      case "priority" -> item.setPriority(priority(value.strip()));
      case "unique-key" -> item.setUniqueKey(value.strip());
      case ENQUEUE_AT -> item.clearDelay().setEnqueueAt(TimeArgument.parse(field, value.strip()));
      case DELAY -> item.setDelay(ItemJson.delay(value.strip()));
      default -> throw new IllegalStateException("unknown field " + field);
    }
  }

  /// Spreadsheets may save 2 as `2.0` or `2,00`.
  private static int priority(String text) {
    if (!text.matches("\\d([.,]0*)?")) {
      throw new UsageException(Batches.PRIORITIES);
    }
    return text.charAt(0) - '0';
  }
}
