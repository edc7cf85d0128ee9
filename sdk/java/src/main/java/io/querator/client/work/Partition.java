package io.querator.client.work;

/// One partition of one of a worker's queues.
record Partition(String queue, int index) {
  static Partition of(Item<?> item) {
    return new Partition(item.queue(), item.partition());
  }
}
