package io.querator.service.relocation;

import io.querator.queue.CommitListener;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.queue.loop.Seal;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.LowWater;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.StoredLease;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// Copies a partition to another storage while its loop keeps writing to it. One thread does the
/// copying: it calls [#approach] while the partition is served, and [#finish] after the loop has
/// ended.
///
/// Rows are added at the end and deleted, but never changed in place. A copy that reads in
/// ascending order therefore finds every added row by itself. The loop reports deleted rows through
/// [#listener], and the copy deletes those that it has already passed. The reported deletions are
/// applied before each page is read. A row that was deleted earlier is not in the page, and a row
/// that is deleted later is reported afterwards, so no deletion is missed.
///
/// Rows below the low-water mark count as deleted, and are not copied unless they are leased. In a
/// partition that uses the job format they are copied too, because the checkpoints and the alias of
/// a cleared job are deleted only together with its row.
public final class PartitionCopy implements AutoCloseable {
  private static final int PAGE_ITEMS = 5_000;
  private static final long PAGE_BYTES = 2L << 20;

  /// A larger item is left out of its page, and copied after its own memory has been reserved.
  private static final long ITEM_BYTES = 64 << 10;

  /// The size of a checkpoint is not known before it is read, so a page assumes the largest.
  private static final int PAGE_CHECKPOINT_BYTES = 4 << 20;

  /// How many changes the loop may make while one page is copied. Allowing three for every four
  /// copied rows ensures that the copy catches up.
  private static final int MEANWHILE_MAX = PAGE_ITEMS * 3 / 4;

  private static final Duration MEMORY_TIMEOUT = Duration.ofMinutes(1);

  private final PartitionStore source;
  private final TargetPartition target;
  private final int pageItems;
  private final Reservation memory;
  private final ChangeBuffer buffer;
  private final CopyCursor ready;
  private final CopyCursor notReady;
  private final Set<Long> leases = new HashSet<>();
  private Opened from;
  private volatile long copied;

  /// @param from a handle for the source partition, from its loop
  /// @param to a new partition that nothing else uses, opened with a higher epoch than any of the
  ///   source's
  /// @param memory an empty reservation, which holds each page while it is copied
  public PartitionCopy(
      PartitionStore source,
      Opened from,
      PartitionStore target,
      Opened to,
      Reservation memory,
      RandomGenerator random) {
    this(source, from, target, to, memory, random, PAGE_ITEMS, MEANWHILE_MAX);
  }

  /// @param meanwhileMax how many changes the loop may make while one page is copied, before it has
  ///   to wait
  PartitionCopy(
      PartitionStore source,
      Opened from,
      PartitionStore target,
      Opened to,
      Reservation memory,
      RandomGenerator random,
      int pageItems,
      int meanwhileMax) {
    this.source = source;
    this.from = from;
    this.target = new TargetPartition(target, to, random);
    this.pageItems = pageItems;
    this.memory = memory;
    buffer = new ChangeBuffer(from, meanwhileMax);
    ready = new CopyCursor(PositionRange.READY, from.lowWater().ready());
    notReady = new CopyCursor(PositionRange.NOT_READY, from.lowWater().notReady());
  }

  /// Returns the listener that must be attached to the partition loop before [#approach] is called.
  /// It slows the loop down if the copy would otherwise never catch up.
  public CommitListener listener() {
    return buffer;
  }

  /// Returns how many rows have been copied. Any thread may call this.
  public long copied() {
    return copied;
  }

  /// Copies until only a few rows are missing. Blocks.
  ///
  /// @param isWanted is checked before each page, and cancels the copy by returning false
  /// @return false if the copy was cancelled
  /// @throws CopyException if the copy cannot be used
  /// @throws io.querator.storage.StorageException if either storage is unavailable. The copy cannot
  ///   be used then either
  public boolean approach(BooleanSupplier isWanted) {
    if (!isWanted.getAsBoolean()) {
      return false;
    }
    if (!source.state(from, StateKind.JOB_FORMAT, "", 1).isEmpty()) {
      ready.rewind();
    }
    leasedBelow();
    keys(isWanted);
    for (StateKind kind : StateKind.values()) {
      state(kind, isWanted);
    }
    while (isWanted.getAsBoolean()) {
      long rows = follow();
      boolean more = page(ready);
      more |= page(notReady);
      if (!more && rows < pageItems / 2) {
        leases();
        follow();
        return true;
      }
    }
    return false;
  }

  /// Copies the remaining rows after the loop's last commit. Blocks.
  ///
  /// @param sealed the source, reopened under a new epoch after the loop has ended
  /// @throws CopyException if the copy cannot be used
  /// @throws io.querator.storage.StorageException if either storage is unavailable. The copy cannot
  ///   be used then either
  public void finish(Opened sealed) {
    follow();
    from = sealed;
    while (page(ready)) {}
    while (page(notReady)) {}
    leases();
    LowWater mark = sealed.lowWater();
    target.mark(mark);
  }

  /// Stops recording the loop's changes.
  @Override
  public void close() {
    buffer.close();
    memory.close();
  }

  /// Applies the buffered changes to the target.
  ///
  /// @return the number of rows that the loop has added, plus the number deleted from the target
  private long follow() {
    ChangeBuffer.Changes changes = buffer.take();
    from = changes.opened();
    long[] gone =
        Arrays.stream(changes.removed())
            .filter(position -> ready.hasPassed(position) || notReady.hasPassed(position))
            .toArray();
    target.remove(gone);
    target.removeKeys(changes.removedKeys());
    target.addKeys(changes.keys());
    target.deleteState(changes.state().deletes());
    target.putState(changes.state().puts());
    return changes.rows() + gone.length;
  }

  /// Copies the page at a cursor.
  ///
  /// @return whether the page was full, so that more rows may follow
  private boolean page(CopyCursor cursor) {
    try {
      reserve(MemoryPool.costOf(PAGE_BYTES));
      List<StoredItem> found =
          source.items(from, cursor.rest(), new PageLimit(pageItems, PAGE_BYTES, ITEM_BYTES));
      if (found.isEmpty()) {
        return false;
      }
      List<ItemHead> page = Heads.first(found.stream().map(StoredItem::head).toList(), PAGE_BYTES);
      List<StoredItem> rows = found.subList(0, page.size());
      add(rows.stream().allMatch(StoredItem::hasContent) ? rows : read(page));
      cursor.passed(page.getLast().position());
      return page.size() < found.size()
          || page.size() == pageItems
          || Heads.sizeBytes(page) >= PAGE_BYTES / 2;
    } finally {
      memory.shrinkTo(0);
    }
  }

  private List<StoredItem> read(List<ItemHead> page) {
    reserve(MemoryPool.costOf(page));
    return source.items(from, Heads.positions(page));
  }

  /// Grows the reservation to at least `bytes`.
  private void reserve(long bytes) {
    if (!memory.grow(Math.max(0, bytes - memory.bytes()), MEMORY_TIMEOUT)) {
      throw new CopyException("the node has no memory for the next page of items");
    }
  }

  // Only the copying thread writes the counter.
  @SuppressWarnings("NonAtomicVolatileUpdate")
  private void add(List<StoredItem> rows) {
    target.add(rows);
    copied += rows.size();
  }

  private void leasedBelow() {
    long[] positions =
        storedLeases().stream()
            .flatMapToLong(lease -> Arrays.stream(lease.positions()))
            .filter(position -> ready.hasPassed(position))
            .sorted()
            .toArray();
    for (int at = 0; at < positions.length; at += pageItems) {
      int to = Math.min(positions.length, at + pageItems);
      List<ItemHead> heads = source.heads(from, Arrays.copyOfRange(positions, at, to));
      for (List<ItemHead> page : Heads.pages(heads, PAGE_BYTES)) {
        add(read(page));
        memory.shrinkTo(0);
      }
    }
  }

  private void keys(BooleanSupplier isWanted) {
    KeyEntry last = null;
    List<KeyEntry> page;
    do {
      follow();
      page = source.keysAfter(from, last, pageItems);
      target.addKeys(page);
      last = page.isEmpty() ? last : page.getLast();
    } while (!page.isEmpty() && isWanted.getAsBoolean());
  }

  /// A page may miss a record that changes during the read, or have an outdated value. The next
  /// [#follow] corrects both.
  private void state(StateKind kind, BooleanSupplier isWanted) {
    boolean hasValues = kind == StateKind.CHECKPOINT || kind == StateKind.LARGE_CHECKPOINT;
    int largest =
        kind == StateKind.CHECKPOINT
            ? CheckpointRecord.INLINE_BYTES_MAX
            : StateEntry.VALUE_BYTES_MAX;
    int max =
        Math.min(
            pageItems, hasValues ? PAGE_CHECKPOINT_BYTES / largest : PartitionStore.STATE_PAGE_MAX);
    String last = "";
    List<StateEntry> page;
    do {
      follow();
      if (hasValues) {
        reserve(MemoryPool.costOf((long) max * largest));
      }
      page = source.state(from, kind, last, max);
      target.putState(page);
      memory.shrinkTo(0);
      last = page.isEmpty() ? last : page.getLast().key().name();
    } while (page.size() == max && isWanted.getAsBoolean());
  }

  /// Copies the new leases, and deletes the leases that have ended from the target.
  private void leases() {
    List<StoredLease> stored = storedLeases();
    Set<Long> there = new HashSet<>();
    stored.forEach(lease -> there.add(lease.id()));
    target.endLeases(
        leases.stream()
            .filter(id -> !there.contains(id))
            .mapToLong(Long::longValue)
            .sorted()
            .toArray());
    target.addLeases(stored.stream().filter(lease -> !leases.contains(lease.id())).toList());
    leases.clear();
    leases.addAll(there);
  }

  private List<StoredLease> storedLeases() {
    return source.leases(from).stream().filter(lease -> !Seal.is(lease)).toList();
  }
}
