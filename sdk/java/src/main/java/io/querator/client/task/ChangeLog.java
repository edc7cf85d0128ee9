package io.querator.client.task;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.querator.client.work.Worker;
import java.util.Set;

/// Logs what a starting worker changes, because that may undo a newer deploy or `querator apply`.
final class ChangeLog {
  private static final System.Logger LOG = System.getLogger(Worker.class.getPackageName());
  private static final int VALUE_CHARS_MAX = 1_000;
  private static final Set<String> NOT_SETTINGS =
      Set.of("createdAt", "updatedAt", "partitions", "push", "note");

  private ChangeLog() {}

  /// Logs one line for each field that differs.
  static <M extends Message> void compare(String message, M before, M after) {
    for (FieldDescriptor field : before.getDescriptorForType().getFields()) {
      if (!NOT_SETTINGS.contains(field.getName())
          && !before.getField(field).equals(after.getField(field))) {
        warn(
            "%s setting=%s old=%s new=%s"
                .formatted(
                    message,
                    field.getJsonName(),
                    quote(before.getField(field)),
                    quote(after.getField(field))));
      }
    }
  }

  static String quote(Object value) {
    String text = value.toString().strip();
    return "\""
        + (text.length() > VALUE_CHARS_MAX ? text.substring(0, VALUE_CHARS_MAX) + "..." : text)
        + "\"";
  }

  static void warn(String text) {
    LOG.log(System.Logger.Level.WARNING, text.replaceAll("\\p{Cc}+", " "));
  }
}
