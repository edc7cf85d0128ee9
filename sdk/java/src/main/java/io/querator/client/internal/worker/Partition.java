package io.querator.client.internal.worker;

import io.querator.client.work.Item;

/// One partition of one of a worker's queues.
record Partition(String queue, int index) {
  static Partition of(Item<?> item) {
    return new Partition(item.queue(), item.partition());
  }
}
