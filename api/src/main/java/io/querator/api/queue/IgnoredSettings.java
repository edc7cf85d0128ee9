package io.querator.api.queue;

import io.querator.api.Refusals;
import io.querator.api.push.PushDefinitions;
import io.querator.client.message.Push;
import io.querator.client.message.QueueInfo;
import io.querator.storage.catalog.PushTarget;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks the fields of a request that cannot change a queue. A request may repeat their values,
/// because a client can send back everything that `queues.info` has returned.
final class IgnoredSettings {
  private IgnoredSettings() {}

  static List<String> of(QueueInfo request, QueueRecord queue) {
    List<String> warnings = new ArrayList<>();
    if (!request.getNamespace().isEmpty() && !request.getNamespace().equals(queue.namespace())) {
      warnings.add(
          "'%s' stays in the namespace '%s', because a queue cannot move. Create a new queue instead."
              .formatted(queue.name(), queue.namespace()));
    }
    return warnings;
  }

  /// Refuses a `paused` or `push` that differs from the queue's. The caller would otherwise believe
  /// that deliveries have stopped, or go to another URL.
  static void checkRepeated(QueueInfo request, QueueDefinition queue) {
    if (request.hasPaused() && !request.getPaused().equals(QueueInfos.paused(queue.pause()))) {
      throw Refusals.invalid("paused is invalid; change it with queue.pause or queue.resume");
    }
    if (request.hasPush() && !repeatsPush(request, queue.push())) {
      throw Refusals.invalid("push is invalid; change it with push.put or push.delete");
    }
  }

  /// Some callers see the push settings without their paths.
  private static boolean repeatsPush(QueueInfo request, @Nullable PushTarget stored) {
    if (stored == null) {
      return false;
    }
    Push shown = PushDefinitions.message(request.getQueueName(), stored);
    return request.getPush().equals(shown)
        || request.getPush().equals(PushDefinitions.withoutPaths(shown));
  }
}
