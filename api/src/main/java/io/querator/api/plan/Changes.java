package io.querator.api.plan;

import com.google.protobuf.ByteString;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.Texts;
import io.querator.client.Text;
import io.querator.client.message.PlannedChange;
import io.querator.client.message.StringMap;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Describes what a put would do.
public final class Changes {
  public static final PlannedChange CREATED = of("created").build();
  public static final PlannedChange UNCHANGED = of("unchanged").build();
  static final PlannedChange SKIPPED = of("skipped").build();

  /// Stands for a stored secret in printed definitions.
  public static final String HIDDEN = "...";

  private static final int VALUE_BYTES_MAX = 200;
  private static final Pattern PLAIN = Pattern.compile("[^\\s,\"]+");

  private Changes() {}

  private static PlannedChange.Builder of(String result) {
    return PlannedChange.newBuilder().setResult(result);
  }

  static PlannedChange refused(ReplyException refusal) {
    return of("refused").setError(refusal.reply()).build();
  }

  /// The error for a put that would store [#HIDDEN] as the value of a header.
  public static ReplyException hiddenHeaders() {
    return Refusals.invalid(
        "headers is invalid; a change needs their real values instead of '...'");
  }

  /// Returns an update with one line for each field that differs.
  public static PlannedChange updated(Message before, Message after) {
    Map<String, String> old = new LinkedHashMap<>();
    Map<String, String> wanted = new LinkedHashMap<>();
    flatten("", before, old);
    flatten("", after, wanted);
    PlannedChange.Builder change = of("updated");
    Stream.concat(wanted.keySet().stream(), old.keySet().stream())
        .distinct()
        .filter(path -> !Objects.equals(old.get(path), wanted.get(path)))
        .forEach(path ->
            change.addDifferences(
                path + ": " + shown(old.get(path)) + " -> " + shown(wanted.get(path))));
    return change.build();
  }

  private static String shown(@Nullable String value) {
    if (value == null) {
      return "(none)";
    }
    return Text.utf8Bytes(value) > VALUE_BYTES_MAX
        ? Texts.beginning(value, VALUE_BYTES_MAX) + "…"
        : value;
  }

  private static void flatten(String path, Object value, Map<String, String> into) {
    switch (value) {
      case Timestamp time ->
          into.put(path, Instant.ofEpochSecond(time.getSeconds(), time.getNanos()).toString());
      case ByteString bytes ->
          into.put(path, Base64.getEncoder().encodeToString(bytes.toByteArray()));
      case StringMap map ->
          map.getEntriesMap().forEach((key, text) -> into.put(path + "." + key, text));
      case Message message ->
          message
              .getAllFields()
              .forEach((field, inner) ->
                  flatten((path.isEmpty() ? "" : path + ".") + field.getJsonName(), inner, into));
      case List<?> list when list.getFirst() instanceof Message ->
          list.forEach(element -> flattenElement(path, (Message) element, into));
      case List<?> list ->
          into.put(path, list.stream().map(one -> quoted(one.toString())).toList().toString());
      default -> into.put(path, value.toString());
    }
  }

  /// Quotes an element of a list that would otherwise look like several elements, or like none.
  private static String quoted(String text) {
    return PLAIN.matcher(text).matches()
        ? text
        : '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  /// The first field identifies a map entry, a tenant or an attribute.
  private static void flattenElement(String path, Message element, Map<String, String> into) {
    Object name = element.getField(element.getDescriptorForType().getFields().getFirst());
    flatten(
        path + "[" + name + "]",
        element instanceof MapEntry<?, ?> entry ? entry.getValue() : element,
        into);
  }
}
