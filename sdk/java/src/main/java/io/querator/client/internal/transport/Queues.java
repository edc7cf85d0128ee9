package io.querator.client.internal.transport;

import static java.util.Objects.requireNonNull;

import io.querator.client.internal.worker.Held;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The calls for each queue of a worker. Immutable.
public final class Queues {
  private final Map<String, QueueCalls> byName = new LinkedHashMap<>();

  public Queues(List<QueueCalls> queues) {
    queues.forEach(calls -> byName.put(calls.queue(), calls));
  }

  public Collection<QueueCalls> all() {
    return List.copyOf(byName.values());
  }

  /// The calls for the queue that an item came from.
  public QueueCalls of(Held held) {
    return of(held.item.queue());
  }

  public QueueCalls of(String queue) {
    return requireNonNull(byName.get(queue));
  }
}
