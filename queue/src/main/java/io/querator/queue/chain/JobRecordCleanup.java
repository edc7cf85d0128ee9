package io.querator.queue.chain;

import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.KeptTenantRecord;
import java.util.List;

/// Releases the records that are attached to a job, in the commit in which its last row leaves the
/// partition. That row is either its kept record, or an item that ends without one. Owned by the
/// partition loop; lives for one turn.
record JobRecordCleanup(TurnContext turn) {
  /// The last row of a job, as it was stored.
  record LastRow(String origin, ItemHead head, ItemExtra extra) {}

  /// Whether a job of this partition may have such records. If not, kept rows are deleted unread.
  static boolean isNeeded(PartitionMemory memory) {
    return memory.usesJobFormat() || memory.chains.tenants.hasKeys();
  }

  /// May block.
  void release(List<LastRow> rows) {
    rows.forEach(turn.chain().aliases::release);
    RetainedJobs retained = new RetainedJobs(turn);
    rows.stream()
        .filter(row -> row.head().isKept() && row.extra().chain().handler() != null)
        .forEach(row -> retained.forget(row.head()));
    // A handler's job that went to the dead-letter queue has retained its failed job until now.
    retained.release(
        rows.stream().filter(row -> row.head().isKept() && isFailedHandler(row.extra().chain())));
    rows.stream().filter(row -> row.head().isKept()).forEach(this::removeTenantKey);

    if (turn.memory().checkpoints.isInUse()) {
      discardCheckpoints(rows);
    }
  }

  private static boolean isFailedHandler(ItemChain kept) {
    return kept.failedJob() != null && kept.ending() != null && !kept.ending().isCompleted();
  }

  private void removeTenantKey(LastRow kept) {
    ItemExtra extra = kept.extra();
    turn.memory()
        .chains
        .tenants
        .remove(
            kept.head(), KeptTenantRecord.tenantOf(extra), extra.chain().ending(), turn.changes());
  }

  private void discardCheckpoints(List<LastRow> rows) {
    turn.checkpoints()
        .discard(rows.stream().filter(row -> !row.head().isKept()).map(LastRow::origin).toList());
    rows.stream()
        .filter(row -> row.head().isKept() && row.extra().chain().hadCheckpoints())
        .forEach(row -> turn.checkpoints().discardKept(row.origin(), row.head()));
  }
}
