package io.querator.client.work;

import static java.util.Objects.requireNonNull;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The calls for each queue of a worker. Immutable.
final class Queues {
  private final Map<String, QueueCalls> byName = new LinkedHashMap<>();

  Queues(List<QueueCalls> queues) {
    queues.forEach(calls -> byName.put(calls.queue(), calls));
  }

  Collection<QueueCalls> all() {
    return List.copyOf(byName.values());
  }

  /// The calls for the queue that an item came from.
  QueueCalls of(Held held) {
    return of(held.item.queue());
  }

  QueueCalls of(String queue) {
    return requireNonNull(byName.get(queue));
  }
}
