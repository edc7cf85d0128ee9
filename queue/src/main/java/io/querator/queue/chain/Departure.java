package io.querator.queue.chain;

import static java.util.Objects.requireNonNull;

import io.querator.queue.FollowUp;
import io.querator.queue.ItemId;
import io.querator.queue.QueueSettings;
import io.querator.queue.SplitRequest;
import io.querator.queue.flow.GroupHolds;
import io.querator.queue.flow.ParkedJobs;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An item that leaves its position in the current turn, because it moves, ends or is deleted.
final class Departure {
  /// Up to this size, sending an `extra` back to the database costs less than letting it merge one.
  private static final int STORED_EXTRA_BYTES_MAX = 2 << 10;

  /// The row as it was before the turn, or as the turn has inserted it.
  final ItemHead head;

  /// The item's `extra` at that position, or null until it has been read.
  @Nullable ItemExtra extra;

  /// The same as it was read, with the fields that this release does not know. Null unless it was
  /// read and is small.
  byte @Nullable [] storedExtra;

  /// Null if the row is deleted.
  @Nullable Move move;

  /// Null if the item stays in the queue.
  ItemChain.@Nullable Ending ending;

  /// The error of the attempt that has just failed, or null if none has.
  @Nullable String failure;

  /// The error that the item has from now on, or empty if it keeps its last error.
  String error = "";

  boolean endsWithCheckpoints;
  List<FollowUp> then = List.of();
  @Nullable SplitRequest split;

  Departure(ItemHead head) {
    this.head = head;
  }

  void setExtra(byte @Nullable [] stored) {
    extra = ItemExtra.decode(stored);
    storedExtra = stored != null && stored.length <= STORED_EXTRA_BYTES_MAX ? stored : null;
  }

  ItemExtra extra() {
    return requireNonNull(extra, "extra");
  }

  /// Whether the item's join, if it has one, is no longer needed.
  boolean leavesJoin() {
    return ending != null || (split != null && !split.isWait());
  }

  boolean mayBeParked() {
    ItemChain chain = extra().chain();
    return !extra().flow().group().isEmpty()
        && (split != null || chain.lastWait() != null || chain.split() != null);
  }

  ParkedJobs.Change change() {
    return new ParkedJobs.Change(extra().flow(), head.position(), nextRow());
  }

  /// Whether a job of a group begins to wait, or ends. A dead letter has no group in its
  /// dead-letter queue.
  boolean mayChangeHold(boolean holdsMayExist) {
    boolean waits = split != null && (split.isWait() || !split.parts().isEmpty());
    return (ending == null ? waits : holdsMayExist)
        && !extra().flow().group().isEmpty()
        && extra().death().equals(ItemExtra.Death.NONE);
  }

  GroupHolds.Change hold(PartitionKey partition) {
    return new GroupHolds.Change(extra().flow(), origin(partition), nextRow());
  }

  /// Returns null if the item has ended.
  private @Nullable ItemHead nextRow() {
    return move == null || ending != null ? null : head.after(move);
  }

  /// Returns the item's first id.
  String origin(PartitionKey partition) {
    if (!extra().origin().isEmpty()) {
      return extra().origin();
    }
    // A move has already formatted the id of the row that it starts from.
    ItemExtra noted = move != null && move.from() == head.position() ? move.noted() : null;
    return noted == null ? ItemId.of(partition, head).toString() : noted.origin();
  }

  /// Whether the job goes to the dead-letter queue, and leaves a kept row from which it can resume.
  boolean leavesKeptCopy(QueueSettings settings) {
    return move != null && move.dueAt() == ItemHead.NEVER && settings.keeping().keeps();
  }

  /// Whether the job ends here and leaves no kept row.
  boolean isLastRow(QueueSettings settings) {
    boolean isKept = (move != null && ChainRows.isKept(move.dueAt())) || leavesKeptCopy(settings);
    return ending != null && !isKept;
  }
}
