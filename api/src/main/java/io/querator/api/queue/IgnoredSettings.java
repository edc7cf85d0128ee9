package io.querator.api.queue;

import io.querator.client.message.QueueInfo;
import io.querator.storage.catalog.QueueRecord;
import java.util.ArrayList;
import java.util.List;

/// Warns about the fields of a request that cannot change an existing queue. They are no error,
/// because a client may send back everything that `queues.info` has returned.
final class IgnoredSettings {
  private IgnoredSettings() {}

  static List<String> of(QueueInfo request, QueueRecord queue) {
    List<String> warnings = new ArrayList<>();
    if (!request.getNamespace().isEmpty() && !request.getNamespace().equals(queue.namespace())) {
      warnings.add(
          "'%s' stays in the namespace '%s', because a queue cannot move. Create a new queue instead."
              .formatted(queue.name(), queue.namespace()));
    }
    if (request.hasPush() && queue.definition().push() == null) {
      warnings.add("The field push was ignored. Turn on push delivery with push.put.");
    }
    if (request.hasPaused()
        && !request.getPaused().equals(QueueInfos.paused(queue.definition().pause()))) {
      warnings.add("The field paused was ignored. Change it with queue.pause or queue.resume.");
    }
    return warnings;
  }
}
