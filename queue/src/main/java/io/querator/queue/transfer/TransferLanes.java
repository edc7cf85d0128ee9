package io.querator.queue.transfer;

import io.querator.queue.PendingWork;
import io.querator.queue.QueueSettings;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.Due;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.RowState;
import io.querator.storage.state.TransferBatch;
import io.querator.storage.state.TransferSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Stream;

/// All rows that a partition has to send, and the choice of the lanes that run next. Owned by the
/// partition loop.
///
/// A lane is its own range of the index of due times, so its rows are sent without reading those of
/// another lane. [#dead] and [#redriven] always exist, and never wait for other lanes. Each queue
/// that gets follow-ups, parts or copies has a lane while it has rows, and so has each partition
/// that gets reports. At most [#ACTIVE_MAX] of those lanes are active at once.
public final class TransferLanes {
  private static final int ACTIVE_MAX = 8;

  /// A target that has failed may hang again, so such lanes leave room for the others.
  private static final int FAILING_ACTIVE_MAX = ACTIVE_MAX / 2;

  /// A lane may cache this many rows, however many lanes share the memory.
  private static final int SHARE_MIN = 100;

  private static final int SEARCH_PAGE_ROWS = 100;

  public final TransferLane dead = new TransferLane(TransferSource.DEAD, ItemHead.NEVER);
  public final TransferLane redriven = new TransferLane(TransferSource.REDRIVEN, ItemHead.REDRIVEN);

  /// The other lanes, by due time. The lane whose last task began first is the first.
  private final SequencedMap<Long, TransferLane> ofTargets = new LinkedHashMap<>();

  private int itemsMax;

  /// @param itemsMax see [#limitTo]
  public TransferLanes(int itemsMax) {
    this.itemsMax = itemsMax;
  }

  /// Finds the targets that have stored rows, without reading through long lanes. Blocks.
  public void load(PartitionStore store, Opened opened) {
    long from = ChainRows.MIN;
    while (from <= ChainRows.LANES_MAX) {
      List<ItemHead> page =
          store.due(opened, new Due(from, Long.MIN_VALUE), ChainRows.LANES_MAX, SEARCH_PAGE_ROWS);
      page.forEach(row -> lane(row.lane()).load(List.of(), false));
      from = page.size() < SEARCH_PAGE_ROWS ? Long.MAX_VALUE : page.getLast().lane() + 1;
    }
  }

  /// Returns the lane of the rows with this due time, and creates it if necessary.
  TransferLane lane(long dueAt) {
    return switch (RowState.of(dueAt)) {
      case DEAD -> dead;
      case REDRIVEN -> redriven;
      case OUTGOING ->
          ofTargets.computeIfAbsent(
              dueAt, _ -> new TransferLane(TransferSource.ofLane(dueAt), dueAt));
      case QUEUED, DELAYED, PART_RESULT, KEPT, CRON_SCHEDULE ->
          throw new IllegalArgumentException(RowState.of(dueAt) + " rows are not transferred");
    };
  }

  private Stream<TransferLane> all() {
    return Stream.concat(Stream.of(dead, redriven), ofTargets.values().stream());
  }

  /// Adds a row that the current turn writes.
  public void add(ItemHead row) {
    TransferLane lane = lane(row.lane());
    lane.add(row, share(lane));
  }

  /// See [TransferLane#isSending].
  public boolean isSending(long dueAt) {
    return lane(dueAt).isSending();
  }

  /// Forgets an outgoing row that is to be deleted without being sent.
  ///
  /// @return false if the row must stay, because it is in an open batch
  public boolean withdraw(ItemHead row) {
    TransferLane lane = lane(row.lane());
    boolean withdrawn = lane.withdraw(row.position());
    if (!lane.isActive()) {
      removeIfDrained(lane);
    }
    return withdrawn;
  }

  /// Whether there may be [RowState#OUTGOING] rows, or open batches of copies.
  public boolean hasOutgoing() {
    return !ofTargets.isEmpty();
  }

  /// Returns the queues for which batches of [RowState#OUTGOING] rows are open.
  public Stream<String> receivingQueues() {
    return ofTargets.values().stream().flatMap(TransferLane::receivingQueues);
  }

  /// Returns the open batches that have [TransferBatch#copies].
  public Stream<TransferBatch> copyBatches() {
    return ofTargets.values().stream().flatMap(TransferLane::copyBatches);
  }

  /// Whether the lane `dueAt` has no rows, batch or task, and may become active now.
  boolean canStart(long dueAt) {
    return !ofTargets.containsKey(dueAt) && new Room().any > 0;
  }

  /// Returns how many rows the lanes have cached.
  public int size() {
    return ofTargets.isEmpty()
        ? dead.size() + redriven.size()
        : all().mapToInt(TransferLane::size).sum();
  }

  /// Changes how many rows are cached by [#dead], by [#redriven], and by the other lanes together.
  public void limitTo(int max) {
    itemsMax = max;
  }

  public void releaseMemory() {
    all().forEach(TransferLane::releaseMemory);
  }

  /// Returns how many rows `lane` may cache.
  int share(TransferLane lane) {
    int sharers = ofTargets.containsKey(lane.dueAt()) ? ofTargets.size() : 1;
    return Math.min(itemsMax, Math.max(SHARE_MIN, itemsMax / sharers));
  }

  /// Returns the sources that have an open batch for `target`.
  List<TransferSource> sendingTo(PartitionKey target) {
    return all().filter(lane -> lane.batchFor(target) != null).map(TransferLane::source).toList();
  }

  /// Returns the name of a queue that does not accept its [RowState#OUTGOING] rows now, or an empty
  /// string. Of several, it is the first by name, so that it does not change with each attempt.
  public String waitsFor() {
    return ofTargets.values().stream()
        .map(lane -> lane.waitsFor)
        .filter(queue -> !queue.isEmpty())
        .min(String::compareTo)
        .orElse("");
  }

  /// Returns the lane that has been without progress for the longest time.
  public PendingWork observe(TransferTargets targets, long now) {
    PendingWork oldest = dead.observe(targets, now).orOlder(redriven.observe(targets, now));
    for (TransferLane lane : ofTargets.values()) {
      oldest = oldest.orOlder(lane.observe(targets, now));
    }
    return oldest;
  }

  /// Returns the lanes whose next tasks the caller must start now. They count as running until
  /// [OutgoingTransfers#apply] has their results.
  public List<TransferLane> begin(QueueSettings settings, long now) {
    if (ofTargets.isEmpty() && nextBegin(settings) > now) {
      return List.of();
    }
    List<TransferLane> begun = new ArrayList<>();
    Room room = new Room();
    for (TransferLane lane : ofTargets.values()) {
      if (lane.prepareTask(settings, now) && (lane.isActive() || room.fits(lane))) {
        if (!lane.isActive()) {
          room.take(lane);
        }
        begun.add(lane);
      }
    }
    begun.forEach(lane -> ofTargets.putLast(lane.dueAt(), lane));
    Stream.of(dead, redriven).filter(lane -> lane.prepareTask(settings, now)).forEach(begun::add);
    begun.forEach(TransferLane::beginTask);
    return begun;
  }

  /// How many more lanes may become active.
  private final class Room {
    private int any = ACTIVE_MAX;
    private int failing = FAILING_ACTIVE_MAX;

    private Room() {
      ofTargets.values().stream().filter(TransferLane::isActive).forEach(this::take);
    }

    private boolean fits(TransferLane lane) {
      return any > 0 && (failing > 0 || lane.waitsFor.isEmpty());
    }

    private void take(TransferLane lane) {
      any--;
      failing -= lane.waitsFor.isEmpty() ? 0 : 1;
    }
  }

  /// Returns when [#begin] has something to do, unless a task finishes first, or [Long#MAX_VALUE].
  public long nextBegin(QueueSettings settings) {
    long next = Math.min(dead.nextBegin(settings), redriven.nextBegin(settings));
    if (ofTargets.isEmpty()) {
      return next;
    }
    return ofTargets.values().stream()
        .filter(new Room()::fits)
        .mapToLong(lane -> lane.nextBegin(settings))
        .reduce(next, Math::min);
  }

  /// Forgets the lane of a target if it has nothing left to send.
  void removeIfDrained(TransferLane lane) {
    if (lane.isDrained()) {
      ofTargets.remove(lane.dueAt());
    }
  }
}
