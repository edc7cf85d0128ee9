package io.querator.service.join;

import io.querator.queue.Command;
import io.querator.queue.Outcome;
import io.querator.queue.Partition;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.storage.StorageException;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemAttributes;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

/// Reads the metadata of rows without their payloads, within the node's memory. Used by one thread.
record ExtraPages(Partition partition, Reservation memory) {
  private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(1);
  private static final int ROWS = 500;

  record Row(ItemHead head, ItemExtra extra) {}

  /// Passes the rows to `sink` in pages. Rows that have moved in the meantime are left out.
  ///
  /// @param isWanted selects rows by their encoded metadata, so that the others are not decoded
  void read(List<ItemHead> heads, Predicate<byte[]> isWanted, Consumer<List<Row>> sink) {
    for (List<ItemHead> page : heads.stream().gather(Gatherers.windowFixed(ROWS)).toList()) {
      long cost =
          page.stream()
              .mapToLong(head ->
                  MemoryPool.costOf(Math.min(head.sizeBytes(), ItemAttributes.SMALL_EXTRA_BYTES)))
              .sum();
      reserve(memory, cost);
      Map<Long, byte[]> extras =
          partition.store().extras(partition.opened(), Heads.positions(page));
      List<Row> rows = new ArrayList<>();
      for (ItemHead head : page) {
        byte[] extra = extras.get(head.position());
        if (extra != null && isWanted.test(extra)) {
          rows.add(new Row(head, ItemExtra.decode(extra)));
        }
      }
      if (!rows.isEmpty()) {
        sink.accept(rows);
      }
      memory.shrinkTo(memory.bytes() - cost);
    }
  }

  /// @throws StorageException.Unavailable if the memory does not become free in time
  static void reserve(Reservation memory, long bytes) {
    if (!memory.grow(bytes, MEMORY_TIMEOUT)) {
      throw new StorageException.Unavailable(
          "the node is short of memory for a search for parts", null);
    }
  }

  /// Returns the result of a command that only reads or can be repeated.
  ///
  /// @throws StorageException.Unavailable if the partition has not executed it
  <R> R ask(Command<R> command, long deadline) {
    Outcome<R> outcome = partition.call(command, deadline);
    if (outcome instanceof Outcome.Done<R>(var value)) {
      return value;
    }
    throw new StorageException.Unavailable(
        "expected a result from partition " + partition.index() + " but got " + outcome, null);
  }
}
