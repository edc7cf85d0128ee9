package io.querator.service.browse;

import io.querator.queue.InspectCommand.Describe;
import io.querator.queue.InspectCommand.Description;
import io.querator.queue.InspectCommand.LeaseState;
import io.querator.queue.InspectCommand.Locate;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.Partition;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.queue.chain.ChainReader;
import io.querator.queue.checkpoint.CheckpointReader;
import io.querator.queue.flow.GroupHolds;
import io.querator.queue.inspect.ItemLocation;
import io.querator.queue.time.NodeClock;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.alarm.LimitedWait;
import io.querator.storage.catalog.PauseHistory;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.job.JobPhase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads a partition's items directly from its storage, so that a large listing does not delay the
/// partition loop. The loop is asked only for what the rows do not show, such as active leases and
/// low-water marks. Thread-safe.
///
/// A [Selection] determines which rows are read, and [MergedPages] sorts their heads by id. The
/// heads show how much memory to reserve before the contents are read.
public final class ItemReader {
  /// How much content a listing reads at once, unless a single item is larger.
  private static final long PAGE_BYTES = 1 << 20;

  /// The same while memory is short. Such a page does not have to wait behind large items.
  private static final long SMALL_PAGE_BYTES = 16 << 10;

  /// A small item is read together with its head, which saves a query.
  private static final PageLimit SMALL_ITEM = new PageLimit(1, SMALL_PAGE_BYTES, SMALL_PAGE_BYTES);

  private final NodeClock clock;
  private final MemoryPool pool;
  private final @Nullable Reservation callers;
  private final boolean readsDetails;

  /// @param clock the clock that deadlines refer to
  public ItemReader(NodeClock clock, MemoryPool pool) {
    this(clock, pool, null, true);
  }

  private ItemReader(
      NodeClock clock, MemoryPool pool, @Nullable Reservation callers, boolean readsDetails) {
    this.clock = clock;
    this.pool = pool;
    this.callers = callers;
    this.readsDetails = readsDetails;
  }

  /// Returns a reader for one call, which reserves in `memory`. An item that it finds stays
  /// reserved there, and a page of a listing is released when the sink has seen it.
  public ItemReader keepingIn(Reservation memory) {
    return new ItemReader(clock, pool, memory, readsDetails);
  }

  /// Returns a reader whose [#find] saves up to three queries. Its items may have outdated counts
  /// of parts, an outdated expiry, and no flag for checkpoints.
  public ItemReader withoutDetails() {
    return new ItemReader(clock, pool, callers, false);
  }

  /// Which items are listed.
  public enum Kind {
    /// Items that are queued or leased.
    READY,
    /// Items that are not ready yet.
    SCHEDULED,
    /// Items that wait for their backoff to end, and possibly other items that have failed. Only
    /// [ListedItem#retryAt] shows which are retrying.
    RETRYING,

    /// Items that wait for parts, wait for signals or sleep, and possibly other items. Only
    /// [ListedItem#suspension] shows which do.
    SUSPENDED,
    /// Items that have ended, in the order in which they did.
    KEPT;

    /// Whether the row is an item that may be of this kind.
    boolean admits(ItemHead head) {
      return switch (this) {
        case READY -> head.isQueued();
        case KEPT -> head.isKept();
        case SUSPENDED -> head.isScheduled() || head.hasGroup();
        case SCHEDULED -> head.countsAsScheduled();
        case RETRYING -> head.isRetrying() || (head.attempts() > 0 && head.isQueued());
      };
    }
  }

  /// Passes items to `sink` in the order of their ids, until `sink` returns false or no items
  /// remain. It holds only about one page in memory, and waits for that memory if the node is short
  /// of it. An item that is removed or moved during the listing may be left out.
  ///
  /// @param pivot the id to start at, or null to start at the first item
  /// @param sink returns false to end the listing
  /// @return `Done`, or the reason why the partition could not be asked
  /// @throws StorageException if the partition's storage is unavailable
  public Outcome<Boolean> list(
      ServedQueue queue,
      PartitionSlot slot,
      Kind kind,
      @Nullable ItemId pivot,
      long deadline,
      Predicate<ListedItem> sink) {
    return list(queue, slot, new Selection(kind, null, false), pivot, deadline, sink);
  }

  /// Lists only the items in `selection`, and otherwise behaves like the method above.
  public Outcome<Boolean> list(
      ServedQueue queue,
      PartitionSlot slot,
      Selection selection,
      @Nullable ItemId pivot,
      long deadline,
      Predicate<ListedItem> sink) {
    Outcome<Description> described = queue.call(slot, new Describe(new long[0]), deadline);
    Partition partition = slot.partition(deadline);
    if (!(described instanceof Done<Description>(var description)) || partition == null) {
      return failed(described);
    }
    PartitionStore store = partition.store();
    Opened opened = partition.opened();
    ToLongFunction<PositionRange> from =
        range ->
            pivot == null
                ? range.from()
                : new PivotSearch(slot.key(), store, opened, range).firstNotBefore(pivot);
    HeldPages held =
        new HeldPages(
            new HeadPages(store, opened),
            command -> {
              Outcome<long[]> outcome = queue.call(slot, command, deadline);
              if (outcome instanceof Done<long[]>(var positions)) {
                return positions;
              }
              throw new NoAnswerException(outcome);
            });
    try {
      List<HeadPages.Source> sources =
          selection.sources(partition, held, description.marks(), from);
      return deliver(queue, slot, partition, new MergedPages(slot.key(), sources), deadline, sink);
    } catch (NoAnswerException e) {
      return failed(e.outcome);
    }
  }

  /// Ends a listing whose partition loop has not executed a command.
  private static final class NoAnswerException extends RuntimeException {
    private final transient Outcome<?> outcome;

    NoAnswerException(Outcome<?> outcome) {
      this.outcome = outcome;
    }
  }

  private Outcome<Boolean> deliver(
      ServedQueue queue,
      PartitionSlot slot,
      Partition partition,
      HeadPages.Source pages,
      long deadline,
      Predicate<ListedItem> sink) {
    List<ItemHead> heads = pages.next();
    while (!heads.isEmpty()) {
      try (ReadMemory memory = new ReadMemory(pool, queue.account(), callers)) {
        List<ItemHead> page = reservePage(heads, memory);
        if (page.isEmpty()) {
          return new NotExecuted<>(Reason.OVERLOADED);
        }
        Outcome<Description> state =
            queue.call(slot, new Describe(Heads.positions(page)), deadline);
        if (!(state instanceof Done<Description>(var now))) {
          return failed(state);
        }
        if (!read(page, now, slot.key(), partition).stream()
            .allMatch(item -> sink.test(withPauses(item, queue)))) {
          return new Done<>(true);
        }
        heads = heads.subList(page.size(), heads.size());
      }
      if (heads.isEmpty()) {
        heads = pages.next();
      }
    }
    return new Done<>(true);
  }

  /// Returns the first of `heads` for which memory could be reserved, or none after a timeout.
  private static List<ItemHead> reservePage(List<ItemHead> heads, ReadMemory memory) {
    List<ItemHead> page = Heads.first(heads, PAGE_BYTES);
    if (memory.tryReserve(page)) {
      return page;
    }
    List<ItemHead> small = Heads.first(heads, SMALL_PAGE_BYTES);
    return memory.reserve(small) ? small : List.of();
  }

  /// Reads those of `heads` that still exist, in the same order.
  private static List<ListedItem> read(
      List<ItemHead> heads, Description now, PartitionKey key, Partition partition) {
    Map<Long, StoredItem> found = new HashMap<>();
    partition
        .store()
        .items(partition.opened(), Heads.positions(heads))
        .forEach(row -> found.put(row.position(), row));
    List<StoredItem> rows =
        heads.stream().flatMap(head -> Stream.ofNullable(found.get(head.position()))).toList();
    return overlaid(withDetails(rows, key, partition), now, key);
  }

  /// Reserves the memory for one row, and reads its content if that was left out.
  ///
  /// @return empty if the row has been deleted in the meantime
  public Outcome<Optional<StoredItem>> withContent(
      ServedQueue queue, Partition partition, StoredItem row) {
    try (ReadMemory memory = new ReadMemory(pool, queue.account(), callers)) {
      if (!memory.reserve(List.of(row.head()))) {
        return new NotExecuted<>(Reason.OVERLOADED);
      }
      Optional<StoredItem> whole =
          row.hasContent()
              ? Optional.of(row)
              : partition.store().items(partition.opened(), new long[] {row.position()}).stream()
                  .findFirst();
      whole.ifPresent(_ -> memory.keep());
      return new Done<>(whole);
    }
  }

  /// Returns the item that currently has this id, if there is one.
  ///
  /// @throws StorageException if the partition's storage is unavailable
  public Outcome<Optional<ListedItem>> find(
      ServedQueue queue, PartitionSlot slot, ItemId id, long deadline) {
    long[] position = {id.position()};
    Partition partition = slot.partition(deadline);
    List<StoredItem> rows =
        partition == null || !id.partition().equals(slot.key())
            ? List.of()
            : partition
                .store()
                .items(
                    partition.opened(),
                    new PositionRange(id.position(), id.position()),
                    SMALL_ITEM);
    Outcome<Description> described = queue.call(slot, new Describe(position), deadline);
    if (!(described instanceof Done<Description>(var now)) || partition == null) {
      return described instanceof NotExecuted<Description>(var reason)
          ? new NotExecuted<>(reason)
          : new NotExecuted<>(Reason.FAILING);
    }
    // An item without a lease may have been completed since its row was read.
    if (rows.isEmpty()
        || !id.names(rows.getFirst().head())
        || (now.leases().isEmpty()
            && partition.store().heads(partition.opened(), position).isEmpty())) {
      return new Done<>(Optional.empty());
    }
    Outcome<Optional<StoredItem>> read = withContent(queue, partition, rows.getFirst());
    if (!(read instanceof Done<Optional<StoredItem>>(var row))) {
      return failed(read);
    }
    List<StoredItem> found = row.stream().toList();
    return new Done<>(
        overlaid(readsDetails ? withDetails(found, slot.key(), partition) : found, now, slot.key())
            .stream()
            .map(item -> withPauses(item, queue))
            .findFirst());
  }

  /// Shows the expiry that the item has if all pauses end now. Otherwise an item that is exported
  /// from a paused queue would expire as soon as it is imported.
  private ListedItem withPauses(ListedItem listed, ServedQueue queue) {
    PauseHistory pauses = queue.settings().pauses();
    if (pauses.equals(PauseHistory.NONE) && !queue.settings().holdsDeadLetters()) {
      return listed;
    }
    StoredItem item = listed.item();
    String tenant = ItemExtra.waitsWith(item.content().extra()).tenant();
    long expiry =
        pauses.expiry(
            queue.settings().withFullLifetime(item.head()),
            tenant,
            Micros.of(clock.calendar().instant()));
    StoredItem shown = new StoredItem(item.head().withExpireAt(expiry), item.content());
    return new ListedItem(
        listed.id(), shown, listed.phase(), listed.lease(), listed.delayedUntil());
  }

  static <T> Outcome<T> failed(Outcome<?> outcome) {
    return outcome instanceof NotExecuted<?>(var reason)
        ? new NotExecuted<>(reason)
        : new NotExecuted<>(Reason.FAILING);
  }

  /// Combines rows with their lease state. Rows are left out if they are below a low-water mark.
  private static List<ListedItem> overlaid(
      List<StoredItem> rows, Description now, PartitionKey key) {
    Map<Long, LeaseState> leases = now.leasesByPosition();

    List<ListedItem> items = new ArrayList<>(rows.size());
    for (StoredItem row : rows) {
      LeaseState lease = leases.get(row.position());
      if (lease != null || row.head().isKept() || now.marks().isLive(row.head())) {
        StoredItem item = row.released(now.releases().getOrDefault(row.position(), 0));
        items.add(
            new ListedItem(
                ItemId.of(key, row.head()),
                item,
                phase(row, lease, now),
                lease,
                now.delayedUntil(row.head())));
      }
    }
    return items;
  }

  private static List<StoredItem> withDetails(
      List<StoredItem> rows, PartitionKey key, Partition partition) {
    List<StoredItem> flagged =
        partition.usesJobFormat()
            ? new CheckpointReader(partition.store(), partition.opened()).withFlags(key, rows)
            : rows;
    List<StoredItem> held =
        partition.usesChains()
            ? GroupHolds.withHolds(flagged, partition.store(), partition.opened())
            : flagged;
    return new ChainReader(partition.store(), partition.opened()).withCounts(held);
  }

  private static JobPhase phase(StoredItem row, @Nullable LeaseState lease, Description now) {
    // The `extra` of a queued row is decoded only if the row delays its group.
    boolean isPlain = row.head().isQueued() && now.delayedUntil(row.head()) == null;
    return now.phase(row.head(), isPlain ? ItemChain.NONE : row.extra().chain(), lease);
  }

  /// Finds out where an item is within its partition, for example waiting, leased or scheduled.
  ///
  /// @return the location, empty if the item does not exist, or the reason why the partition could
  ///   not be asked
  /// @throws StorageException if the partition's storage is unavailable
  public Outcome<Optional<ItemLocation>> locate(
      ServedQueue queue, PartitionSlot slot, ItemId id, long deadline) {
    if (!id.partition().equals(slot.key())) {
      return new Done<>(Optional.empty());
    }
    Outcome<ItemLocation> located = queue.call(slot, new Locate(id), deadline);
    Partition partition = slot.partition(deadline);
    if (!(located instanceof Done<ItemLocation>(var where)) || partition == null) {
      return located instanceof NotExecuted<ItemLocation>(var reason)
          ? new NotExecuted<>(reason)
          : new NotExecuted<>(Reason.FAILING);
    }
    if (!(where instanceof ItemLocation.NotInMemory beyond)) {
      return new Done<>(Optional.of(where));
    }
    Outcome<Description> described = queue.call(slot, new Describe(new long[0]), deadline);
    return new Done<>(
        partition.store().heads(partition.opened(), new long[] {id.position()}).stream()
            .filter(head -> id.names(ItemId.of(slot.key(), head)))
            .filter(head ->
                described instanceof Done<Description>(var now) && !now.marks().isCleared(head))
            .findFirst()
            .flatMap(head -> stored(head, beyond)));
  }

  /// A row that is not cached is neither leased nor delaying its group. An [ItemLocation] treats
  /// all delays alike, so the row's `extra` is not needed.
  private static Optional<ItemLocation> stored(ItemHead head, ItemLocation.NotInMemory beyond) {
    if (!head.isItem()) {
      return Optional.empty();
    }
    return switch (JobPhase.of(head, ItemChain.NONE, JobPhase.Hold.NONE)) {
      case WAITING -> Optional.of(beyond.waiting(head.priority()));
      case DELAYED, RETRYING, WAITING_FOR_PARTS, WAITING_FOR_SIGNAL, SLEEPING ->
          Optional.of(new ItemLocation.Scheduled(head.delayedUntil(), head.attempts()));
      case REDRIVING -> Optional.of(new ItemLocation.Redriven());
      case DEAD_LETTERING -> Optional.of(new ItemLocation.Dying());
      case LEASED, CANCELLING, COMPLETED, DEAD, CANCELLED -> Optional.empty();
    };
  }

  /// Returns the states of the items that a complete or retry request has named.
  ///
  /// @return the states in the order of `ids`, or the reason why the partition could not be asked
  /// @throws StorageException if the partition's storage is unavailable
  public Outcome<List<ItemState>> states(
      ServedQueue queue, PartitionSlot slot, List<ItemId> ids, long deadline) {
    long[] positions =
        ids.stream()
            .filter(id -> id.partition().equals(slot.key()))
            .mapToLong(ItemId::position)
            .sorted()
            .distinct()
            .toArray();
    Outcome<Description> described = queue.call(slot, new Describe(positions), deadline);
    Partition partition = slot.partition(deadline);
    if (!(described instanceof Done<Description>(var description)) || partition == null) {
      return described instanceof NotExecuted<Description>(var reason)
          ? new NotExecuted<>(reason)
          : new NotExecuted<>(Reason.FAILING);
    }
    List<ItemHead> there =
        by(deadline, () -> partition.store().heads(partition.opened(), positions));
    if (there == null) {
      return new NotExecuted<>(Reason.TIMEOUT);
    }
    Map<Long, LeaseState> leases = description.leasesByPosition();
    Map<Long, ItemHead> heads = new HashMap<>();
    there.forEach(head -> heads.put(head.position(), head));
    return new Done<>(ids.stream().map(id -> state(id, slot, heads, leases, description)).toList());
  }

  /// Returns the result of `read`, or null if it has not finished by `deadline`. The storage has
  /// its own timeouts, but they are longer than the deadlines of most calls.
  <T> @Nullable T by(long deadline, Supplier<T> read) {
    CompletableFuture<T> result = CompletableFuture.supplyAsync(read, Thread::startVirtualThread);
    try {
      return new LimitedWait<>(result).await(deadline - Micros.of(clock.instant()));
    } catch (CompletionException e) {
      throw e.getCause() instanceof StorageException failure ? failure : e;
    }
  }

  private static ItemState state(
      ItemId id,
      PartitionSlot slot,
      Map<Long, ItemHead> heads,
      Map<Long, LeaseState> leases,
      Description description) {
    ItemHead head = heads.get(id.position());
    if (head == null || !head.isQueued() || !id.names(ItemId.of(slot.key(), head))) {
      return ItemState.UNKNOWN;
    }
    if (leases.containsKey(id.position())) {
      return ItemState.LEASED;
    }
    return description.marks().isCleared(head) ? ItemState.UNKNOWN : ItemState.NOT_LEASED;
  }
}
