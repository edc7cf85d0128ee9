package io.querator.connectors.sqs;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.client.Permission;
import io.querator.client.message.StringMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The actions on a queue's tags. The native update enforces their number.
final class TagActions {
  private static final int KEY_LENGTH_MAX = 128;
  private static final int VALUE_LENGTH_MAX = 256;

  private TagActions() {}

  static void tag(Session session, Parameters parameters) {
    SqsQueue queue = session.queue(parameters, Permission.QUEUE_UPDATE);
    Map<String, String> tags = read(parameters, "Tags");
    if (tags.isEmpty()) {
      throw SqsException.missing("Tags");
    }
    change(session, queue, stored -> stored.putAllEntries(tags));
  }

  static void untag(Session session, Parameters parameters) {
    SqsQueue queue = session.queue(parameters, Permission.QUEUE_UPDATE);
    List<String> keys = parameters.texts("TagKeys");
    if (keys.isEmpty()) {
      throw SqsException.missing("TagKeys");
    }
    change(session, queue, stored -> keys.forEach(stored::removeEntries));
  }

  static ObjectNode list(Session session, Parameters parameters) {
    SqsQueue queue = session.queueWithAnyPermission(session.queueName(parameters));
    ObjectNode tags = Json.object();
    new TreeMap<>(queue.tags()).forEach(tags::put);
    return Json.putUnlessEmpty(Json.object(), "Tags", tags);
  }

  /// Returns the validated tags in the parameter `name`.
  static Map<String, String> read(Parameters parameters, String name) {
    Map<String, String> tags = parameters.textsByName(name);
    tags.forEach((key, value) -> {
      if (key.isEmpty() || !MessageText.isValid(key, KEY_LENGTH_MAX)) {
        throw SqsException.invalid(
            "Tag.Key", key, "A key must have 1 to 128 characters that are valid in a message.");
      }
      if (!MessageText.isValid(value, VALUE_LENGTH_MAX)) {
        throw SqsException.invalid(
            "Tag.Value",
            value,
            "A value can have up to 256 characters that are valid in a message.");
      }
    });
    return tags;
  }

  private static void change(Session session, SqsQueue queue, Consumer<StringMap.Builder> change) {
    session.update(
        queue.name(),
        stored -> {
          StringMap.Builder tags = StringMap.newBuilder().putAllEntries(stored.tags());
          change.accept(tags);
          return stored.info().setTags(tags);
        });
  }
}
