package io.querator.service.browse;

import io.querator.queue.InspectCommand.Describe;
import io.querator.queue.InspectCommand.Description;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.Partition;
import io.querator.queue.PartitionStats;
import io.querator.queue.memory.LowWaterMarks;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.item.Due;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.Subqueue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// Takes a sample of the items of a partition that have had a failed attempt. Safe for use by many
/// threads.
///
/// The cost depends only on the size of the sample. Candidates are the scheduled rows that are due
/// next and the queued rows that were written last, because a failed item goes to one of these two
/// places. No payload is read.
public record FailedItems(ItemReader reader) {
  /// For each item of the sample, this many rows of each kind are read without their errors.
  private static final int ROWS_PER_ITEM = 5;

  private static final int ROWS_MAX = 10_000;

  /// The most rows whose `extra` is read in one query. Each may have several kilobytes.
  private static final int EXTRAS_MAX = 500;

  /// @param errors the last errors of the examined items
  /// @param mostAttempts the failed items that were seen, those with the most attempts first
  /// @param all whether `errors` covers every failed item of the partition
  public record Sample(List<String> errors, List<ItemId> mostAttempts, boolean all) {}

  /// @param size how many errors to read at most, from 1 to 10,000
  /// @param deadline microseconds since 1970
  /// @throws io.querator.storage.StorageException if the storage is unavailable
  public Outcome<Sample> sample(ServedQueue queue, PartitionSlot slot, int size, long deadline) {
    Outcome<Description> described = queue.call(slot, new Describe(new long[0]), deadline);
    Partition partition = slot.partition(deadline);
    if (!(described instanceof Done<Description>(var description)) || partition == null) {
      return ItemReader.failed(described);
    }
    Sample sample = reader.by(deadline, () -> read(slot, partition, description, size));
    return sample == null ? new NotExecuted<>(Reason.TIMEOUT) : new Done<>(sample);
  }

  private static Sample read(
      PartitionSlot slot, Partition partition, Description description, int size) {
    int rowsMax = Math.min(ROWS_MAX, size * ROWS_PER_ITEM);
    PartitionStats stats = partition.stats();
    boolean fewQueued = stats.exact() && stats.total() < rowsMax;
    List<ItemHead> scheduled =
        stats.exact() && stats.retrying().scheduled() == 0
            ? List.of()
            : partition.store().due(partition.opened(), Due.FIRST, Subqueue.MIN - 1, rowsMax);
    List<ItemHead> queued = queued(partition, description, fewQueued, rowsMax);
    List<ItemHead> failed = new ArrayList<>(scheduled);
    failed.addAll(queued);
    failed.removeIf(head -> head.attempts() <= 0 || description.marks().isCleared(head));
    boolean allScheduled =
        scheduled.size() < rowsMax
            || failed.stream().filter(ItemHead::isRetrying).count() >= stats.retrying().scheduled();
    return new Sample(
        errors(partition, failed, size),
        failed.stream()
            .sorted(Comparator.comparingInt(ItemHead::attempts).reversed())
            .limit(size)
            .map(head -> ItemId.of(slot.key(), head))
            .toList(),
        fewQueued && queued.size() < rowsMax && allScheduled && failed.size() <= size);
  }

  /// Returns all queued rows if there are `few`, and otherwise those at the last `rowsMax`
  /// positions.
  private static List<ItemHead> queued(
      Partition partition, Description description, boolean few, int rowsMax) {
    LowWaterMarks marks = description.marks();
    long first = few ? 0 : Math.max(0, description.lastNumber() - rowsMax);
    PositionRange ready = new PositionRange(Math.max(first, marks.ready()), Long.MAX_VALUE);
    List<ItemHead> rows =
        new ArrayList<>(partition.store().heads(partition.opened(), ready, rowsMax));
    if (marks.hasSubqueues() && few) {
      rows.addAll(
          partition.store().due(partition.opened(), Due.FIRST_SUBQUEUE, Subqueue.LAST, rowsMax));
    } else if (marks.hasSubqueues()) {
      PositionRange recent = new PositionRange(Position.notReady(first), -1);
      partition.store().heads(partition.opened(), recent, rowsMax).stream()
          .filter(ItemHead::isQueued)
          .forEach(rows::add);
    }
    return rows;
  }

  /// Reads the errors of up to `size` rows that are spread evenly over `failed`. A row that has
  /// moved in the meantime is left out.
  private static List<String> errors(Partition partition, List<ItemHead> failed, int size) {
    int count = Math.min(size, failed.size());
    long[] positions =
        IntStream.range(0, count)
            .mapToLong(i -> failed.get((int) ((long) i * failed.size() / count)).position())
            .sorted()
            .distinct()
            .toArray();
    List<String> errors = new ArrayList<>();
    for (int from = 0; from < positions.length; from += EXTRAS_MAX) {
      long[] page =
          Arrays.copyOfRange(positions, from, Math.min(positions.length, from + EXTRAS_MAX));
      partition
          .store()
          .extras(partition.opened(), page)
          .values()
          .forEach(extra -> errors.add(ItemExtra.decode(extra).error()));
    }
    return errors;
  }
}
