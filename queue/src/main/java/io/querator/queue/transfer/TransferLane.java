package io.querator.queue.transfer;

import io.querator.queue.PendingWork;
import io.querator.queue.ProgressTimer;
import io.querator.queue.QueueSettings;
import io.querator.queue.budget.Reservation;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.Due;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.TransferBatch;
import io.querator.storage.state.TransferSource;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rows with one [ItemHead#lane] that wait to be sent to other partitions, and the open batches
/// that contain some of them. Owned by the partition loop. Memory holds a bounded number of the
/// rows, and the others are read later. A lane runs one background task at a time.
public final class TransferLane {
  final SourceRules rules;
  private final TransferSource source;
  private final long dueAt;
  private final TreeMap<Long, ItemHead> heads = new TreeMap<>();
  private final Map<PartitionKey, OpenBatch> batches = new LinkedHashMap<>();

  /// Whether every stored row after [Pass#skippedUpTo] is in [#heads].
  private boolean complete = true;

  /// The lane has no stored row up to this position. A load starts here, because the database would
  /// otherwise step over all delivered rows that it has not purged yet.
  private long emptyUpTo = Long.MIN_VALUE;

  /// Whether rows were added that the running load may not have seen.
  private boolean missed;

  /// Whether rows were withdrawn that the running load may still have seen.
  boolean withdrawnSinceLoad;

  Pass pass = new Pass();
  private boolean running;

  /// No task begins before this time, because the last one has thrown an exception.
  long notBefore = Long.MIN_VALUE;

  /// Whether the target may have changed since the latest task began.
  boolean woken;

  /// The queue that has last failed to accept rows, or empty if rows were accepted since.
  String waitsFor = "";

  private final ProgressTimer timer = new ProgressTimer(PendingWork.Kind.TRANSFER);

  /// The memory of the contents, from before they are read until their target has answered.
  private @Nullable Reservation memory;

  TransferLane(TransferSource source, long dueAt) {
    this.source = source;
    this.dueAt = dueAt;
    rules = SourceRules.of(source);
  }

  public TransferSource source() {
    return source;
  }

  /// The [ItemHead#dueAt] of the rows.
  public long dueAt() {
    return dueAt;
  }

  // Tasks

  private boolean hasWork(QueueSettings settings) {
    boolean hasTarget = source != TransferSource.DEAD || !settings.dropsDead();
    return (hasNext() && hasTarget) || needsLoad() || !dueBatches().isEmpty();
  }

  /// Returns when the next task or pass is due, or [Long#MAX_VALUE].
  long nextBegin(QueueSettings settings) {
    if (running) {
      return Long.MAX_VALUE;
    }
    return hasWork(settings) ? notBefore : Math.max(notBefore, nextPass());
  }

  /// Begins the next pass if it is due, unless a task of the current pass is still running.
  ///
  /// @return whether a task can begin now
  boolean prepareTask(QueueSettings settings, long now) {
    if (nextBegin(settings) > now) {
      return false;
    }
    if (nextPass() <= now) {
      beginPass();
    }
    return hasWork(settings);
  }

  void beginTask() {
    running = true;
    woken = false;
  }

  /// Whether the lane runs a task or holds payloads.
  boolean isActive() {
    return running || hasUnsentBatch();
  }

  void keep(Reservation contents) {
    releaseMemory();
    memory = contents;
  }

  /// Releases the memory after a task, unless the next task has contents to send.
  void endTask() {
    running = false;
    if (!hasUnsentBatch()) {
      releaseMemory();
    }
  }

  void releaseMemory() {
    if (memory != null) {
      memory.close();
      memory = null;
    }
  }

  // Rows

  /// @param max the row is left to a later load if this many are in memory
  void add(ItemHead head, int max) {
    if (isComplete()) {
      emptyUpTo = (heads.isEmpty() ? head.position() : heads.firstKey()) - 1;
    }
    if (!complete || heads.size() >= max) {
      complete = false;
      missed = true;
      return;
    }
    heads.put(head.position(), head);
  }

  /// Whether the pass has run out of rows in memory, and the store has more.
  boolean needsLoad() {
    return !complete && !pass.stopped && heads.higherKey(pass.skippedUpTo) == null;
  }

  /// Begins to read stored rows.
  ///
  /// @return the place after which to read
  Due beginLoad() {
    withdrawnSinceLoad = false;
    missed = false;
    pass.evicted |= !heads.isEmpty();
    heads.clear();
    return new Due(dueAt, Math.max(emptyUpTo, pass.skippedUpTo));
  }

  /// Adds rows that were read from the store.
  ///
  /// @param last whether there were no further rows when the load began
  public void load(List<ItemHead> rows, boolean last) {
    if (!rows.isEmpty() && pass.skippedUpTo <= emptyUpTo) {
      emptyUpTo = rows.getFirst().position() - 1;
    }
    rows.forEach(head -> heads.putIfAbsent(head.position(), head));
    complete = last && !missed;
  }

  /// Forgets a row that is being deleted or moved.
  ///
  /// @return null if the row was not in memory
  public @Nullable ItemHead remove(long position) {
    batches.values().forEach(batch -> batch.rows.remove(position));
    timer.progressed();
    return heads.remove(position);
  }

  /// See [TransferLanes#withdraw].
  boolean withdraw(long position) {
    if (batches.values().stream().anyMatch(batch -> batch.rows.containsKey(position))) {
      return false;
    }
    remove(position);
    withdrawnSinceLoad = true;
    return true;
  }

  Stream<String> receivingQueues() {
    return batches.values().stream().map(batch -> batch.stored.queue());
  }

  /// Returns the open batches that have [TransferBatch#copies].
  Stream<TransferBatch> copyBatches() {
    return batches.values().stream()
        .map(batch -> batch.stored)
        .filter(batch -> batch.copies() != null);
  }

  /// Returns since when the lane has had rows, and none of them has left.
  PendingWork observe(TransferTargets targets, long now) {
    boolean hasWork = !isDrained() && (waitsFor.isEmpty() || !targets.isPaused(waitsFor));
    return timer.observe(hasWork, waitsFor, now);
  }

  public @Nullable ItemHead get(long position) {
    return heads.get(position);
  }

  /// The first `max` rows in memory, including skipped ones.
  public List<ItemHead> first(int max) {
    return heads.values().stream().limit(max).toList();
  }

  public boolean isEmpty() {
    return heads.isEmpty();
  }

  public int size() {
    return heads.size();
  }

  /// Whether every waiting row is in memory.
  public boolean isComplete() {
    return complete && !pass.evicted;
  }

  /// Whether no row and no open batch is left.
  public boolean isDrained() {
    return isEmpty() && isComplete() && batches.isEmpty();
  }

  /// Forgets all rows. Open batches stay open, because their targets may still accept them.
  public void clear() {
    heads.clear();
    batches.values().forEach(batch -> batch.rows.clear());
    complete = true;
    pass = new Pass();
  }

  // Batches

  void open(OpenBatch batch) {
    if (batches.putIfAbsent(batch.stored.target(), batch) != null) {
      throw new IllegalStateException("a second open batch for " + batch.stored.target());
    }
  }

  @Nullable OpenBatch batchFor(PartitionKey target) {
    return batches.get(target);
  }

  /// Whether a batch still holds the payloads of its rows.
  private boolean hasUnsentBatch() {
    return batches.values().stream().anyMatch(OpenBatch::isUnsent);
  }

  /// Returns up to `max` rows in memory that have expired and are in no batch.
  List<ItemHead> expired(long now, int max) {
    return heads.values().stream()
        .filter(row -> row.expireAt() <= now)
        .filter(row ->
            batches.values().stream().noneMatch(batch -> batch.rows.containsKey(row.position())))
        .limit(max)
        .toList();
  }

  void close(OpenBatch batch) {
    batches.remove(batch.stored.target());
  }

  /// The open batches that have not failed in this pass.
  List<OpenBatch> dueBatches() {
    return batches.isEmpty()
        ? List.of()
        : batches.values().stream().filter(batch -> !pass.failed.contains(batch)).toList();
  }

  /// A copy of what stands in the way of the next rows, for a background task.
  ///
  /// @param queues the queues that are unavailable
  /// @param partitions the targets of the open batches
  /// @param positions the rows in the open batches
  /// @param sequences those of which a row has been held back
  record Obstacles(
      Set<String> queues,
      Set<PartitionKey> partitions,
      Set<Long> positions,
      Set<OutgoingRow.Sequence> sequences) {}

  Obstacles obstacles() {
    Set<Long> positions = new HashSet<>();
    batches.values().forEach(batch -> positions.addAll(batch.rows.keySet()));
    return new Obstacles(
        Set.copyOf(pass.unavailable),
        Set.copyOf(batches.keySet()),
        positions,
        Set.copyOf(pass.held));
  }

  // Passes

  private boolean hasNext() {
    return !pass.stopped && heads.higherKey(pass.skippedUpTo) != null;
  }

  /// The next rows of the pass. They stay in the lane until they are removed or skipped.
  List<ItemHead> next(int max) {
    Collection<ItemHead> rest = heads.tailMap(pass.skippedUpTo, false).values();
    boolean singly = hasNext() && heads.higherKey(pass.skippedUpTo) <= pass.singlyUpTo;
    return rest.stream().limit(singly ? 1 : max).toList();
  }

  /// Skips a row that waits for an open batch, if it is the next row. The pass must not move beyond
  /// an earlier row that is being sent, because the target may still decline that row.
  ///
  /// @param heldMax after so many rows of one queue, the whole queue counts as unavailable
  void hold(TransferEvent.Held row, int heldMax) {
    if (!Objects.equals(heads.higherKey(pass.skippedUpTo), row.position())) {
      return;
    }
    pass.skippedUpTo = row.position();
    pass.held.add(row.sequence());
    String queue = row.sequence().queue();
    if (pass.heldByQueue.merge(queue, 1, Integer::sum) >= heldMax) {
      pass.unavailable.add(queue);
    }
  }

  /// Leaves the next rows to a later pass, as long as they are among `positions`. As in [#hold],
  /// the pass does not move beyond another row.
  void skipLeading(Set<Long> positions, long retryTime) {
    heads.tailMap(pass.skippedUpTo, false).keySet().stream()
        .takeWhile(positions::contains)
        .forEach(position -> pass.skip(position, retryTime));
  }

  /// Starts the next pass at once if this one was stopped, because the target may be usable now.
  public void wake(long now) {
    woken = true;
    if (pass.stopped) {
      pass.retryAt = now;
    }
  }

  /// The names of the queues that have failed in this pass, wholly or in one partition.
  public Set<String> unavailable() {
    Set<String> queues = new HashSet<>(pass.unavailable);
    pass.failed.forEach(batch -> queues.add(batch.stored.queue()));
    return queues;
  }

  /// Whether every row has been delivered or left for a later pass.
  public boolean isPassOver() {
    return pass.stopped || (complete && !hasNext());
  }

  /// Whether rows are on their way to a target that has not failed.
  public boolean isSending() {
    return !isPassOver() && waitsFor.isEmpty();
  }

  /// When the next pass begins; [Long#MAX_VALUE] while one is under way, or if none is needed.
  private long nextPass() {
    return isPassOver() ? pass.retryAt : Long.MAX_VALUE;
  }

  /// Starts again at the first row.
  private void beginPass() {
    if (pass.evicted) {
      heads.clear();
      complete = false;
    }
    boolean probes = rules.probes() && pass.refused && !heads.isEmpty();
    pass = new Pass();
    if (probes) {
      pass.singlyUpTo = heads.firstKey();
    }
  }
}
