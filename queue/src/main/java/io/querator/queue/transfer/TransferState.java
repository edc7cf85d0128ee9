package io.querator.queue.transfer;

import io.querator.queue.CronRun;
import io.querator.queue.memory.PartitionMemory;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.OutboxReceipt;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.TransferBatch;
import io.querator.storage.state.TransferReceipt;
import io.querator.storage.state.TransferSender;
import io.querator.storage.state.TransferStart;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// What a partition remembers about transfers besides its [TransferLane]s: where its numbered
/// batches start, and the receipts for the batches of other partitions and of outboxes. Owned by
/// the partition loop.
public final class TransferState {
  final Map<TransferSender, TransferReceipt> receipts = new HashMap<>();

  /// The decision about the latest batch of each outbox, by the outbox's name.
  final Map<String, BatchDecision> outboxReceipts = new HashMap<>();

  /// Null until the partition queues a row while all nodes know numbered batches.
  @Nullable TransferStart start;

  /// The highest batch number that any target has reported for this sender.
  long highestNumber;

  /// By the position of a cron run's row, the requests that wait for the result of that run.
  final Map<Long, CompletableFuture<CronRun.Ended>> awaitedRuns = new HashMap<>();

  /// Reads the stored state, blocking. `storedStart` must be read after the lanes, so that even an
  /// owner that has been replaced knows the [TransferStart] of every row that it has seen.
  public void load(
      PartitionStore store, PartitionMemory memory, @Nullable TransferStart storedStart) {
    Opened opened = memory.opened();
    // A damaged start must not be written again. Its value does not matter, because nothing is
    // sent.
    start = memory.damage.has(TransferStart.KEY) ? new TransferStart(Long.MIN_VALUE) : storedStart;
    if (start != null || memory.chains.isInUse()) {
      for (StateEntry entry : readAll(store, opened, StateKind.TRANSFER_BATCH)) {
        loadBatch(TransferBatch.decode(entry), store, memory);
      }
    }
    readReceipts(store, opened).forEach(receipt -> receipts.put(receipt.sender(), receipt));
    readOutboxReceipts(store, opened)
        .forEach(receipt -> outboxReceipts.put(receipt.outbox(), receipt.decision()));
  }

  private static void loadBatch(TransferBatch batch, PartitionStore store, PartitionMemory memory) {
    if (batch.copies() instanceof TransferBatch.Copies copies) {
      memory
          .lanes
          .lane(ChainRows.lane(ChainRows.OUTGOING, copies.anchor()))
          .open(new OpenBatch(batch, List.of(), null));
      return;
    }
    long[] positions = batch.positions().stream().mapToLong(Long::longValue).toArray();
    List<ItemHead> rows = memory.withoutCleared(store.heads(memory.opened(), positions));
    // The rows may have been deleted or cleared, or a newer owner may have settled the batch.
    long dueAt = rows.isEmpty() ? batch.source().dueAt() : rows.getFirst().lane();
    memory.lanes.lane(dueAt).open(new OpenBatch(batch, rows, null));
  }

  static List<TransferReceipt> readReceipts(PartitionStore store, Opened opened) {
    return readAll(store, opened, StateKind.TRANSFER_RECEIPT).stream()
        .map(TransferReceipt::decode)
        .toList();
  }

  static List<OutboxReceipt> readOutboxReceipts(PartitionStore store, Opened opened) {
    return readAll(store, opened, StateKind.OUTBOX_RECEIPT).stream()
        .map(OutboxReceipt::decode)
        .toList();
  }

  private static List<StateEntry> readAll(PartitionStore store, Opened opened, StateKind kind) {
    List<StateEntry> entries = new ArrayList<>();
    List<StateEntry> page;
    do {
      String after = entries.isEmpty() ? "" : entries.getLast().key().name();
      page = store.state(opened, kind, after, PartitionStore.STATE_PAGE_MAX);
      entries.addAll(page);
    } while (page.size() == PartitionStore.STATE_PAGE_MAX);
    return entries;
  }

  /// Whether the partition has sent or received numbered batches.
  public boolean usesBatches() {
    return start != null || !receipts.isEmpty() || !outboxReceipts.isEmpty();
  }

  /// Whether a row must be delivered with the per-item protocol.
  ///
  /// An owner that has been replaced can still read the rows that its successor has queued. It must
  /// not deliver them this way, because this protocol sends without committing first.
  boolean isLegacy(ItemHead row, Opened opened) {
    return row.isItem()
        && (start == null || row.position() < start.position())
        && !opened.isOfNewerOwner(row.position());
  }

  /// Completes with the result of the cron run in the row at `position`. It never completes if the
  /// partition is reloaded first, so the caller needs a timeout.
  public CompletableFuture<CronRun.Ended> awaitRun(long position) {
    awaitedRuns.values().removeIf(CompletableFuture::isDone);
    CompletableFuture<CronRun.Ended> result = new CompletableFuture<>();
    awaitedRuns.put(position, result);
    return result;
  }
}
