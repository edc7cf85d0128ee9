package io.querator.client.internal.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.client.internal.steps.Attempt;
import java.time.ZoneId;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The first part of a value that would not arrive as it was sent. The same check serves payloads,
/// steps, loops, saved values, signals and results: it reads the JSON back, and compares.
///
/// @param path such as `payload.lines[2].price`
/// @param why the difference and its remedy
public record ValueChange(String path, String why) {

  /// Returns the type as which a value is checked if none is declared. The class of a collection
  /// does not say what it contains, so only plain JSON survives in it.
  public static Class<?> typeOf(@Nullable Object value) {
    if (value == null || value instanceof Collection || value instanceof Map) {
      return value instanceof Set ? Set.class : Object.class;
    }
    if (value instanceof Enum<?> constant) {
      return constant.getDeclaringClass();
    }
    return value instanceof ZoneId ? ZoneId.class : value.getClass();
  }

  public static @Nullable ValueChange inJson(
      JsonValues values, String root, Object sent, byte[] json, Class<?> type) {
    try {
      Optional<Object> copy =
          values == JsonValues.DEFAULT && type.isInstance(sent) && type.isRecord()
              ? PlainRecords.copy(sent)
              : Optional.empty();
      return between(values, root, sent, copy.isPresent() ? copy.get() : values.decode(json, type));
    } catch (RuntimeException | AssertionError e) {
      return unreadable(values, root, e, new String(json, UTF_8));
    }
  }

  public static @Nullable ValueChange inCheckpoint(
      Attempt attempt, @Nullable Object sent, String json, Class<?> type) {
    JsonValues values = attempt.rules.json();
    try {
      return between(values, "value", sent, values.parseStored(json, type, attempt));
    } catch (RuntimeException | AssertionError e) {
      return unreadable(values, "value", e, json);
    }
  }

  private static ValueChange unreadable(
      JsonValues values, String root, Throwable error, String json) {
    return new ValueChange(
        root,
        values.fields.problem(error, json)
            + "; "
            + JsonTypes.adviceForJackson2(error)
                .orElse("use a record, or another class that Jackson can create"));
  }

  public static @Nullable ValueChange between(
      JsonValues values, String root, @Nullable Object sent, @Nullable Object arrived) {
    try {
      ValueChange change = new ValueComparison(values).compare(sent, arrived);
      return change == null ? null : change.under(root);
    } catch (RuntimeException | IllegalAccessException | StackOverflowError e) {
      return new ValueChange(
          root, "inspecting it throws " + e.getClass().getName() + "; copy its data into a record");
    }
  }

  ValueChange under(String parent) {
    return new ValueChange(parent + path, why);
  }

  @Override
  public String toString() {
    return path + " would not arrive as it was sent: " + why;
  }
}
