package io.querator.benchmarks.features;

import io.querator.benchmarks.harness.Numbers;

/// What some items have cost.
///
/// @param nanos the time from the first produce to the last arrival
/// @param nodeNanos the node's processor time, without that of the JIT compiler
/// @param rows the rows that the partitions' commits inserted, moved or deleted
record Usage(long items, long nanos, long nodeNanos, long databaseNanos, long rows) {
  /// Turns two readings of a [Subject] into the usage of the items between them.
  Usage since(Usage before, long newItems, long elapsedNanos) {
    return new Usage(
        newItems,
        elapsedNanos,
        nodeNanos - before.nodeNanos,
        databaseNanos - before.databaseNanos,
        rows - before.rows);
  }

  Usage plus(Usage other) {
    return new Usage(
        items + other.items,
        nanos + other.nanos,
        nodeNanos + other.nodeNanos,
        databaseNanos + other.databaseNanos,
        rows + other.rows);
  }

  String text() {
    return Numbers.format(
        "%,.0f items/s, %,.0f µs in the node and %,.0f in the database",
        itemsPerSecond(), nodeMicrosPerItem(), databaseMicrosPerItem());
  }

  double itemsPerSecond() {
    return items * 1e9 / nanos;
  }

  double nodeMicrosPerItem() {
    return nodeNanos / 1e3 / items;
  }

  double databaseMicrosPerItem() {
    return databaseNanos / 1e3 / items;
  }

  double microsPerItem() {
    return nodeMicrosPerItem() + databaseMicrosPerItem();
  }

  double rowsPerItem() {
    return (double) rows / items;
  }
}
