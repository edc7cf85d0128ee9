package io.querator.queue.damage;

import io.querator.queue.ItemId;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.StoredLease;

/// Describes a damaged row to an operator, in whole sentences and without the row's content.
///
/// @param cause the table and key of the row, what is wrong with it, and which work waits for it
public record DamageReport(String cause, String remedy) {
  private static final String RESTORE = "Repair the row or restore it from a backup";
  private static final String DELETE = "Delete the row in the database";
  private static final String RELOAD = ", and call queue.reload.";
  private static final String READ_FIRST =
      " Before you delete it instead, read \"Damaged rows\" in the manual.";

  static DamageReport ofRow(PartitionKey stored, ItemId id, ItemHead row, String problem) {
    String effect =
        switch (row.state()) {
          case QUEUED ->
              row.hasGroup()
                  ? "The item and its group are not delivered."
                  : "The item is not delivered.";
          case DELAYED -> "The delayed item is not delivered.";
          case REDRIVEN, DEAD, OUTGOING -> "It is not sent to its target queue.";
          case PART_RESULT -> "Its job cannot read the results of its parts.";
          case KEPT -> "The kept item is not shown, and subscriptions copy it only after a repair.";
          case CRON_SCHEDULE -> "The schedule does not run.";
        };
    return new DamageReport(
        "The row with position %d in table q_%s cannot be used: %s. %s"
            .formatted(row.position(), stored, problem, effect),
        RESTORE + RELOAD + " To discard it, call storage/items.delete with the id " + id + ".");
  }

  static DamageReport ofRecord(PartitionKey stored, StateKey key) {
    String effect =
        switch (key.kind()) {
          case CHECKPOINT, LARGE_CHECKPOINT, CHECKPOINT_IDS, CHECKPOINT_INDEX ->
              "Its job is not delivered.";
          case TRANSFER_RECEIPT, OUTBOX_RECEIPT -> "The items of that sender wait.";
          case TRANSFER_BATCH, TRANSFER_START -> "The partition sends nothing to other partitions.";
          case TOMBSTONE ->
              "The partition delivers and sends nothing, because any part may be cancelled.";
          case SUBSCRIPTION_CURSOR -> "Its subscription waits, and kept items are not deleted.";
          case OUTGOING_CANCELLATION -> "The parts of a cancelled job are not cancelled.";
          case REFUSED_RESUMES -> "Redrives do not count the jobs that they cannot resume.";
          case CANCEL_MARK ->
              "The partition only accepts new items, because any leased job may be cancelled.";
          case CHAIN_SUMMARY ->
              "It is a copy of the damaged record, which the node has rebuilt. Until the copy is"
                  + " deleted, kept items do not expire, and the partition is not dropped.";
          case JOB_FORMAT -> "The partition cannot be served without it.";
        };
    return new DamageReport(
        "The row with partition %d, %s in table state (MongoDB: q_%s) has a damaged value. %s"
            .formatted(stored.bits(), key.describe(), stored, effect),
        key.kind() == StateKind.CHAIN_SUMMARY ? DELETE + RELOAD : RESTORE + RELOAD + READ_FIRST);
  }

  /// @param ofWorker whether the row is known to be a worker's lease
  static DamageReport ofLease(PartitionKey stored, StoredLease lease, boolean ofWorker) {
    String row =
        "The row with partition %d and id %d in table lease (MongoDB: q_%s) is damaged. "
            .formatted(stored.bits(), lease.id(), stored);
    return ofWorker
        ? new DamageReport(
            row
                + "Its items are unknown, so deliveries wait for its deadline, %s."
                    .formatted(Micros.instant(lease.deadline())),
            DELETE + RELOAD)
        : new DamageReport(row + "The partition cannot be served without it.", RESTORE + ".");
  }

  StorageException.Corrupt exception() {
    return new StorageException.Corrupt(cause + " " + remedy, null);
  }
}
