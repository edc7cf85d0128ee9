package io.querator.cli.apply;

import io.querator.client.QueueDeclaration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Orders the queues of a file, so that their order in the file does not matter.
///
/// A queue cannot become a dead-letter queue while it has one of its own. A queue that would get
/// one therefore comes after its sources, whose puts create it without one.
final class QueueOrder {
  private QueueOrder() {}

  static List<Definition> of(Map<String, Definition> queues) {
    Map<String, Integer> sources = new HashMap<>();
    queues.values().forEach(queue -> sources.merge(deadQueue(queue), 1, Integer::sum));
    Map<String, Definition> ordered = new LinkedHashMap<>();
    for (Definition queue : queues.values()) {
      Definition dead = queues.get(deadQueue(queue));
      if (dead != null
          && (deadQueue(dead).isEmpty() || !namespace(dead).equals(namespace(queue)))) {
        ordered.put(dead.queue(), dead);
      }
    }
    for (Definition queue : queues.values()) {
      Definition next = queue;
      while (next != null
          && sources.getOrDefault(next.queue(), 0) == 0
          && ordered.putIfAbsent(next.queue(), next) == null) {
        sources.merge(deadQueue(next), -1, Integer::sum);
        next = queues.get(deadQueue(next));
      }
    }
    // The node reports any cycle among the remaining queues.
    queues.forEach(ordered::putIfAbsent);
    return List.copyOf(ordered.values());
  }

  private static String deadQueue(Definition queue) {
    return new QueueDeclaration(queue.put().getQueue()).newQueue().getDeadQueue();
  }

  private static String namespace(Definition queue) {
    return queue.put().getQueue().getNamespace();
  }
}
