package io.querator.queue.damage;

import io.querator.queue.ItemId;
import io.querator.queue.cron.DueTimes;
import io.querator.queue.model.TransferTarget;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.ChainSummary;
import io.querator.storage.state.OutboxReceipt;
import io.querator.storage.state.PartReport;
import io.querator.storage.state.PartResults;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StoredSchedule;
import io.querator.storage.state.SubscriptionCursor;
import io.querator.storage.state.TransferBatch;
import io.querator.storage.state.TransferReceipt;
import io.querator.storage.state.TransferSource;
import io.querator.storage.state.TransferStart;
import io.querator.storage.state.cancel.CancelMark;
import io.querator.storage.state.cancel.OutgoingCancellation;
import io.querator.storage.state.cancel.Tombstone;
import io.querator.storage.state.checkpoint.CheckpointIndex;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import io.querator.storage.state.redrive.RedriveNotice;
import io.querator.storage.state.redrive.RefusedResumes;
import java.time.DateTimeException;
import org.jspecify.annotations.Nullable;

/// Decides whether stored data can be used, by decoding it as its readers will. The errors of the
/// decoders are not passed on, because they can quote a user's data.
final class RowChecks {
  private RowChecks() {}

  /// Returns what is wrong with a row, or null. The content is checked only if it has been read.
  static @Nullable String problem(StoredItem row) {
    ItemHead head = row.head();
    if (head.isUnreadable()) {
      return head.sourceId();
    }
    if (!row.hasContent()) {
      return null;
    }
    ItemExtra extra = decode(row.content().extra());
    if (extra == null) {
      return "extra is not a JSON object with valid fields";
    }
    try {
      return fitsState(row, extra) ? null : "extra lacks a field that this kind of row needs";
    } catch (RuntimeException e) {
      return "extra or payload is not valid for this kind of row";
    }
  }

  /// Returns null if `extra` is damaged.
  static @Nullable ItemExtra decode(byte @Nullable [] extra) {
    try {
      ItemExtra decoded = ItemExtra.decode(extra);
      var _ = Subqueue.of(decoded.priority());
      if (!decoded.origin().isEmpty()) {
        var _ = ItemId.parse(decoded.origin());
      }
      return decoded;
    } catch (RuntimeException e) {
      return null;
    }
  }

  private static boolean fitsState(StoredItem row, ItemExtra extra) {
    ItemHead head = row.head();
    return switch (head.state()) {
      case QUEUED ->
          (!head.hasGroup() || !extra.flow().group().isEmpty())
              && (head.tenant() == 0 || !extra.flow().tenant().isEmpty());
      case DELAYED, DEAD -> true;
      case REDRIVEN -> !TransferTarget.of(extra.redrivenTo()).queue().isEmpty();
      case OUTGOING ->
          extra.chain().send() != null
              && (TransferSource.ofLane(head.lane()) != TransferSource.REPORTS
                  || isReport(row.content()));
      case PART_RESULT ->
          PartResults.decode(row).reports().stream().allMatch(report -> report.ending() != null);
      case KEPT -> extra.chain().ending() != null;
      case CRON_SCHEDULE -> isSchedule(row.content());
    };
  }

  private static boolean isReport(ItemContent content) {
    return RedriveNotice.is(content)
        ? RedriveNotice.decode(content) != null
        : PartReport.decode(content).ending() != null;
  }

  private static boolean isSchedule(ItemContent content) {
    try {
      return DueTimes.of(StoredSchedule.decode(content).definition().timing()) != null;
    } catch (DateTimeException unknownZone) {
      return true; // A newer Java may know the zone. RunTimes reports this.
    }
  }

  static boolean isValid(StateEntry entry) {
    try {
      return switch (entry.key().kind()) {
        case TRANSFER_BATCH -> TransferBatch.decode(entry) != null;
        case TRANSFER_RECEIPT -> TransferReceipt.decode(entry) != null;
        case TRANSFER_START -> TransferStart.decode(entry) != null;
        case OUTBOX_RECEIPT -> OutboxReceipt.decode(entry) != null;
        // The partition loop replaces a damaged summary, and keeps a copy for the operator.
        case CHAIN_SUMMARY -> !ChainSummary.isDamagedCopy(entry.key());
        case SUBSCRIPTION_CURSOR -> SubscriptionCursor.decode(entry).key().equals(entry.key());
        case JOB_FORMAT -> true;
        case CHECKPOINT_INDEX, CHECKPOINT_IDS -> CheckpointIndex.isComplete(entry);
        case CHECKPOINT, LARGE_CHECKPOINT -> CheckpointRecord.decode(entry) != null;
        case REFUSED_RESUMES -> RefusedResumes.decode(entry) != null;
        case CANCEL_MARK -> !CancelMark.decode(entry).positions().isEmpty();
        case TOMBSTONE -> Tombstone.decode(entry).cancellation() != null;
        case OUTGOING_CANCELLATION -> OutgoingCancellation.decode(entry).cancellation() != null;
      };
    } catch (RuntimeException e) {
      return false;
    }
  }
}
