package io.querator.queue.memory;

import io.querator.queue.PartitionLimits;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The waiting items of one priority that have no tenant or group. These are the ready rows for the
/// default priority, and one [Subqueue] for each other priority. Owned by the partition loop.
///
/// The first items are cached with their payloads in a [ReadyWindow]. The backlog tracks how far
/// the window reaches and what to read next. For example, if the window ends at position 500 and
/// the tail is 900, new items are not added to the window, and the next refill reads from position
/// 501.
///
/// An item that is large, or for which the [MemoryBudget] has no room, is cached without its
/// content. The turn that leases it reads the content.
public final class PriorityBacklog {
  /// A window may hold this many bytes whatever the partition's limits are.
  private static final long WINDOW_BYTES_MIN = 16 << 10;

  /// A window may hold this many heads even if the node's memory budget is used up.
  private static final int HEADS_MIN = 16;

  /// Until an item is taken, a window is filled ahead only this far. A failover would otherwise
  /// read every backlog ahead, although most of them may have no consumer.
  private static final int UNUSED_WINDOW_ITEMS = 1_000;

  private static final long UNUSED_WINDOW_BYTES = 1 << 20;

  /// A refill expects its rows to have at least this size, and reads at least the second amount.
  private static final long EXPECTED_ITEM_BYTES = 2 << 10;

  private static final long EXPECTED_PAGE_BYTES = 64 << 10;

  /// The [ItemHead#dueAt] of this backlog's rows, which identifies the backlog.
  public final long dueAt;

  public final ReadyWindow window = new ReadyWindow();

  private final PartitionMemory memory;
  private final PartitionLimits limits;
  private final CacheShare cached;

  /// The memory of the reads that are under way.
  private final CacheShare reading;

  /// The limit of the current refill, or null if there is none.
  private @Nullable PageLimit refilling;

  /// The size of the last item whose content could have been cached.
  private long lastItemBytes;

  /// Every unleased row up to this position is in the window, except those in [#returned].
  private long windowEnd;

  /// The rows that the current turn has released in place, and must read back into the window.
  private final List<ItemHead> returned = new ArrayList<>();

  /// The highest position that a row of this backlog can have.
  private long tail;

  /// The tail at the start of the current turn. Later rows are not committed yet.
  private long storedTail;

  private long refills;

  /// Whether an item has been taken from the window since it was loaded.
  private boolean isUsed;

  /// The window's size when a row last did not fit. No refill starts until the window has shrunk,
  /// because the row would be rejected again.
  private long refusedAtBytes = Long.MAX_VALUE;

  /// The items that were appended since the current refill began, which that refill does not read.
  private final List<StoredItem> sinceRefill = new ArrayList<>();

  private long sinceRefillBytes;
  private boolean sinceRefillComplete;

  /// @param stored the range in which the store may have rows of this backlog
  PriorityBacklog(
      PartitionMemory memory, PartitionLimits limits, long dueAt, PositionRange stored) {

    this.memory = memory;
    this.limits = limits;
    cached = memory.evictableShare();
    reading = memory.share();
    this.dueAt = dueAt;
    windowEnd = stored.from() - 1;
    tail = stored.to();
    storedTail = tail;
  }

  public int priority() {
    return Subqueue.priority(dueAt);
  }

  /// Assigns the next position, which becomes the new tail.
  long nextPosition() {
    tail = dueAt == ItemHead.READY ? memory.nextReady() : memory.nextNotReady();
    return tail;
  }

  public long tail() {
    return tail;
  }

  public long windowEnd() {
    return windowEnd;
  }

  /// Whether there may be rows beyond the window.
  public boolean hasBeyond() {
    return windowEnd < tail;
  }

  public void beginTurn() {
    storedTail = tail;
  }

  /// Whether committed rows may lie beyond the window. Lower priorities must wait until those rows
  /// are read. Rows of the current turn do not count, because a few retries in every turn would
  /// then starve the lower priorities.
  boolean isBehind() {
    return windowEnd < storedTail;
  }

  /// Returns when the window's first item got its position, or [Long#MAX_VALUE] if the window is
  /// empty.
  long headPlacedAt() {
    StoredItem head = window.peek();
    return head == null ? Long.MAX_VALUE : head.head().placedAt();
  }

  /// Appends a new item, and caches it if the window reaches the tail and has room.
  ///
  /// @param before the tail before the item got its position
  public void append(StoredItem item, long before) {
    StoredItem admitted = windowEnd == before ? admit(item) : null;
    if (admitted != null) {
      window.add(admitted);
      windowEnd = item.position();
      return;
    }
    StoredItem row = cacheable(item);
    long bytes = row.heldBytes();
    if (sinceRefillComplete
        && refilling != null
        && sinceRefill.size() < refilling.items()
        && sinceRefillBytes + bytes <= refilling.bytes()) {
      sinceRefill.add(row);
      sinceRefillBytes += bytes;
    } else {
      sinceRefillComplete = false;
    }
  }

  /// Records that a row was moved to the tail. Its payload is not in memory, so only a refill can
  /// add it to the window.
  public void appendUnseen() {
    sinceRefillComplete = false;
  }

  /// Records that an already leased row was appended. The window skips it.
  public void appendLeased(long position, long before) {
    if (windowEnd == before) {
      windowEnd = position;
    }
  }

  private static StoredItem cacheable(StoredItem item) {
    return item.heldBytes() > CacheShare.ITEM_BYTES_MAX
        ? StoredItem.withoutContent(item.head())
        : item;
  }

  /// Reserves room for `item` in the window.
  ///
  /// @return the item as the window holds it, or null if the window is full
  private @Nullable StoredItem admit(StoredItem item) {
    if (item.head().sizeBytes() <= CacheShare.ITEM_BYTES_MAX) {
      lastItemBytes = item.head().sizeBytes();
    }
    StoredItem row = cacheable(item);
    long bytes = window.bytes() + row.heldBytes();
    boolean isWithinLimits =
        window.isEmpty()
            || bytes <= WINDOW_BYTES_MIN
            || (window.size() < limits.windowItems() && bytes <= limits.windowSize().bytes());
    boolean hasRoom = cost(row) <= cached.room();
    if (!isWithinLimits || (!hasRoom && window.size() >= HEADS_MIN)) {
      return null;
    }
    StoredItem admitted = hasRoom ? row : StoredItem.withoutContent(row.head());
    cached.add(cost(admitted));
    return admitted;
  }

  private static long cost(StoredItem row) {
    return row.heldBytes() + CacheShare.ROW_BYTES;
  }

  /// Truncates the window if other caches need its memory.
  void evictExcess() {
    long excess = cached.excess();
    if (excess == 0) {
      return;
    }
    List<StoredItem> rows = new ArrayList<>(window.size());
    window.forEach(rows::add);
    int kept = rows.size();
    while (excess > 0 && kept > 0) {
      excess -= cost(rows.get(--kept));
    }
    endWindowBefore(rows.get(kept).position());
  }

  /// Removes `first`, which must be the window's first item.
  public void take(StoredItem first) {
    isUsed = true;
    window.poll();
    released(first);
  }

  /// Releases the memory budget of an item that was removed from the window.
  public void released(StoredItem item) {
    cached.add(-cost(item));
  }

  public boolean wantsRefill() {
    long room = Math.max(WINDOW_BYTES_MIN, limits.windowSize().bytes());
    return hasBeyond()
        && window.size() <= limits.windowItems() / 2
        && window.bytes() <= room / 2
        && window.bytes() < refusedAtBytes
        && (window.size() <= HEADS_MIN / 2 || cached.bytes() <= cached.room());
  }

  /// Whether to refill the window although no request is waiting for the rows.
  boolean wantsReadAhead() {
    return wantsRefill()
        && (isUsed
            || (window.size() < UNUSED_WINDOW_ITEMS && window.bytes() < UNUSED_WINDOW_BYTES));
  }

  /// Whether this backlog should be refilled before `other`. Backlogs with equally full windows
  /// alternate. Otherwise a low priority might never be read, and its overdue items would go
  /// unnoticed.
  boolean isNeedierThan(PriorityBacklog other) {
    return window.size() == other.window.size()
        ? refills < other.refills
        : window.size() < other.window.size();
  }

  /// Reserves the memory for a read of [#beyond], and returns how much that read may return.
  private PageLimit reservePage() {
    long room = cached.room() / 3;
    int items =
        (int) Math.min(limits.refillItems(), Math.max(HEADS_MIN, room / CacheShare.ROW_BYTES));
    long expected =
        Math.clamp(tail - windowEnd, 1, items) * Math.max(EXPECTED_ITEM_BYTES, lastItemBytes);
    long bytes =
        Math.min(
            Math.min(room, limits.refillSize().bytes()), Math.max(EXPECTED_PAGE_BYTES, expected));
    PageLimit limit =
        new PageLimit(
            items,
            Math.max(bytes, HEADS_MIN * ItemContent.FIXED_BYTES),
            Math.min(bytes / 2, CacheShare.ITEM_BYTES_MAX));
    reading.add(pageCost(limit));
    return limit;
  }

  /// A page exists twice, as the driver's buffer and as items.
  private static long pageCost(PageLimit limit) {
    return 2 * (limit.bytes() + limit.itemBytes());
  }

  /// Reads the first rows of [#beyond] for [#readMore]. Blocks.
  public List<StoredItem> read(BacklogRows stored) {
    PageLimit limit = reservePage();
    try {
      return stored.items(beyond(), limit);
    } finally {
      reading.add(-pageCost(limit));
    }
  }

  /// Starts refilling the window, and returns how much of [#beyond] to read. Items that are
  /// appended meanwhile are set aside, and [#refill] adds them after the rows that were read.
  public PageLimit beginRefill() {
    refills++;
    memory.watchRows();
    endRefill();
    sinceRefillComplete = true;
    refilling = reservePage();
    return refilling;
  }

  /// Releases the memory of the current refill, whether or not it has succeeded.
  public void endRefill() {
    reading.resize(0);
    refilling = null;
    sinceRefill.clear();
    sinceRefillBytes = 0;
    sinceRefillComplete = false;
  }

  /// Adds the rows that a refill has read.
  ///
  /// @param to the end of the range that was read
  /// @param complete whether that range has no further rows
  /// @return whether all rows fit into the window
  public boolean refill(List<StoredItem> rows, long to, boolean complete) {
    reading.resize(0);
    boolean all = addAll(rows);
    if (all && complete) {
      windowEnd = Math.max(windowEnd, to);
      if (sinceRefillComplete && addAll(sinceRefill)) {
        windowEnd = tail;
      }
    }
    endRefill();
    return all;
  }

  /// Returns the range from the end of the window to the tail.
  public PositionRange beyond() {
    return new PositionRange(windowEnd + 1, tail);
  }

  /// Adds rows that were read during the current turn.
  ///
  /// @param rows the first rows of [#beyond], or an empty list if that range has no rows
  /// @param isThere false for a position whose row the turn has already deleted or moved
  /// @return whether all rows fit and more rows may follow
  public boolean readMore(List<StoredItem> rows, LongPredicate isThere) {
    if (rows.isEmpty()) {
      windowEnd = tail;
      return false;
    }
    boolean all = addAll(rows.stream().filter(row -> isThere.test(row.position())).toList());
    if (all) {
      windowEnd = Math.max(windowEnd, rows.getLast().position());
    }
    return all && hasBeyond();
  }

  /// Records that a row was released in place. The turn reads it back into the window before it
  /// assigns items.
  public void returned(ItemHead head) {
    if (head.position() <= windowEnd) {
      returned.add(head);
    }
  }

  /// Returns and forgets the rows that were passed to [#returned(ItemHead)].
  public List<ItemHead> takeReturned() {
    List<ItemHead> taken = List.copyOf(returned);
    returned.clear();
    return taken;
  }

  /// Puts released rows back into the window. If a row does not fit, the window is truncated there.
  public void bringBack(List<StoredItem> rows) {
    for (StoredItem row : rows) {
      StoredItem admitted = admit(row);
      if (admitted == null) {
        endWindowBefore(row.position());
        return;
      }
      window.addBack(admitted);
    }
  }

  /// Truncates the window, so that the next refill starts at `position`.
  public void endWindowBefore(long position) {

    window.removeFrom(position);
    cached.resize(window.bytes() + (long) window.size() * CacheShare.ROW_BYTES);
    windowEnd = position - 1;
    sinceRefillComplete = false;
    memory.touchRange();
  }

  /// Adds rows until the window is full, and returns whether all of them fit.
  private boolean addAll(List<StoredItem> rows) {
    refusedAtBytes = Long.MAX_VALUE;
    for (StoredItem row : rows) {
      long position = row.position();
      if (position <= windowEnd) {
        continue;
      }
      if (!memory.isCleared(row.head()) && !memory.leases.holds(position)) {
        StoredItem admitted = admit(row);
        if (admitted == null) {
          refusedAtBytes = window.bytes();
          return false;
        }
        window.add(admitted);
      }
      windowEnd = position;
      memory.seen(row.head());
    }
    return true;
  }

  /// Empties the backlog, after a clear or when the memory is discarded.
  void clear() {
    cached.resize(0);
    window.clear();
    returned.clear();
    windowEnd = tail;
    sinceRefillComplete = false;
  }
}
