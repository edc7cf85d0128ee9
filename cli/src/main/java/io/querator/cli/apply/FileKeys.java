package io.querator.cli.apply;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MessageOrBuilder;
import io.querator.client.message.Push;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.Subscription;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// Decides which fields of the API's messages are keys in a file. A new setting becomes a key
/// without a change here.
final class FileKeys {
  /// The fields that follow from the position in the file, or that only report a state.
  private static final Map<Class<?>, Set<String>> EXCLUDED =
      Map.of(
          QueuesPutRequest.class, Set.of("create_only", "if_updated_at", "topic"),
          Subscription.class, Set.of("copied", "missed", "behind_seconds", "ended"),
          Push.class, Set.of("secret", "header_names", "warnings"),
          Schedule.class,
              Set.of(
                  "name",
                  "keep_paused",
                  "only_paused",
                  "dry_run",
                  "next",
                  "last_at",
                  "last_id",
                  "missed",
                  "missed_at",
                  "skipped",
                  "skipped_at",
                  "warnings"));

  private FileKeys() {}

  static Map<String, FieldDescriptor> of(MessageOrBuilder message) {
    Map<String, FieldDescriptor> keys = new LinkedHashMap<>();
    message
        .getDescriptorForType()
        .getFields()
        .forEach(field -> keys.put(field.getJsonName(), field));
    keys.remove("queue_name");
    keys.keySet()
        .removeAll(EXCLUDED.getOrDefault(message.getDefaultInstanceForType().getClass(), Set.of()));
    return keys;
  }
}
