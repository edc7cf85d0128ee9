package io.querator.service.job;

import io.querator.queue.Command;
import io.querator.queue.InspectCommand;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.Partition;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.job.JobPhase;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Gatherers;

/// Reads rows of a partition that is open on this node, and determines which jobs they belong to.
/// It reads no payloads. Lives for one lookup. All methods block, and throw [LookupException] if
/// the partition does not answer.
final class JobRows {
  private static final long PAGE_BYTES = 1 << 20;
  private static final int POSITIONS_MAX = 10_000;

  /// A row that is larger than this consists mostly of its payload, which is not read.
  private static final long EXTRA_BYTES = 256 << 10;

  private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(5);

  final ServedQueue queue;
  final PartitionSlot slot;
  final Partition partition;
  final PartitionStore store;
  final Opened opened;
  final long deadline;
  private final MemoryPool pool;

  /// The database server at the start of the lookup.
  private final String server;

  JobRows(ServedQueue queue, PartitionSlot slot, MemoryPool pool, long deadline) {
    this.queue = queue;
    this.slot = slot;
    this.pool = pool;
    this.deadline = deadline;
    Partition open = slot.partition(deadline);
    if (open == null) {
      var _ = describe(); // A call reports why the partition is not open here.
      throw new LookupException(slot.index(), Reason.MOVED);
    }
    partition = open;
    store = open.store();
    opened = open.opened();
    server = store.server();
  }

  /// A loop that does not answer in time counts as failing, because a timeout means a long scan.
  <R> R value(Outcome<R> outcome) {
    boolean isLate = outcome instanceof NotExecuted<R>(var reason) && reason == Reason.TIMEOUT;
    return LookupException.value(
        slot.index(), isLate ? new NotExecuted<>(Reason.FAILING) : outcome);
  }

  <R> Outcome<R> call(Command<R> command) {
    return queue.call(slot, command, deadline);
  }

  InspectCommand.Description describe(long... positions) {
    return value(call(new InspectCommand.Describe(positions)));
  }

  /// Makes sure that a job was not missed because the partition has moved during the lookup.
  void checkStillOpen() {
    var _ = describe();
    if (!slot.isOpen(partition)) {
      throw new LookupException(slot.index(), Reason.MOVED);
    }
  }

  /// Whether the partition may have kept rows or locations.
  boolean hasIndexes() {
    return queue.settings().keeping().keeps() || partition.usesChains();
  }

  /// Returns the jobs whose rows are at `positions`.
  List<Job> at(Collection<Long> positions) {
    return positions.stream()
        .distinct()
        .sorted()
        .gather(Gatherers.windowFixed(POSITIONS_MAX))
        .map(page -> store.heads(opened, page.stream().mapToLong(Long::longValue).toArray()))
        .flatMap(heads -> jobs(heads).stream())
        .toList();
  }

  /// Returns the jobs of `heads`, without the rows that have been cleared or are not items.
  List<Job> jobs(List<ItemHead> heads) {
    if (heads.isEmpty()) {
      return List.of();
    }
    InspectCommand.Description now = describe(Heads.positions(heads));
    Map<Long, InspectCommand.LeaseState> leases = now.leasesByPosition();
    if (heads.stream().anyMatch(head -> head.isKept() && !isOwnWrite(head))) {
      awaitReplicas();
    }
    List<ItemHead> rows =
        heads.stream()
            .filter(head ->
                head.isKept() || now.marks().isLive(head) || leases.containsKey(head.position()))
            .toList();
    return Heads.pages(rows, PAGE_BYTES).stream()
        .flatMap(page ->
            withExtras(
                page,
                (head, extra) ->
                    job(head, extra, now.phase(head, extra.chain(), leases.get(head.position()))))
                .stream())
        .toList();
  }

  private List<Job> withExtras(List<ItemHead> page, BiFunction<ItemHead, ItemExtra, Job> job) {
    long bytes = page.stream().mapToLong(head -> Math.min(head.sizeBytes(), EXTRA_BYTES)).sum();
    try (Reservation memory = pool.open(queue.account())) {
      if (!memory.grow(MemoryPool.costOf(bytes), MEMORY_TIMEOUT)) {
        throw new LookupException(slot.index(), Reason.OVERLOADED);
      }
      Map<Long, byte[]> extras = store.extras(opened, Heads.positions(page));
      return page.stream()
          .filter(head -> !head.isKept() || extras.containsKey(head.position()))
          .map(head -> job.apply(head, ItemExtra.decode(extras.get(head.position()))))
          .toList();
    }
  }

  private Job job(ItemHead head, ItemExtra extra, JobPhase phase) {
    ItemId id = ItemId.of(slot.key(), head);
    ItemId origin = extra.origin().isEmpty() ? id : ItemId.parse(extra.origin());
    return new Job(slot, id, origin, Job.Stage.of(phase), head.placedAt(), 0);
  }

  /// Waits until a kept row that was just read is durable.
  void confirm(ItemHead kept) {
    if (!(call(new InspectCommand.Describe(new long[0])) instanceof Done<?>) || !isOwnWrite(kept)) {
      awaitReplicas();
    }
  }

  /// The partition loop responds only after its earlier commits are durable. That proves nothing
  /// about a row of a newer owner, or after the database has failed over.
  private boolean isOwnWrite(ItemHead row) {
    return !opened.isOfNewerOwner(row.position()) && store.server().equals(opened.server());
  }

  private void awaitReplicas() {
    store.confirmWrites();
    if (!store.server().equals(server)) {
      // The new server has confirmed what it has, which may not include the row.
      throw new StorageException.Unavailable(
          "the database has failed over while an item was read", null);
    }
  }
}
