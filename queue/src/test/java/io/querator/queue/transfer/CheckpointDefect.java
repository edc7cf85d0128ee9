package io.querator.queue.transfer;

import static java.util.Objects.requireNonNull;

import io.querator.storage.Batch;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.state.LeaseRecord;
import io.querator.storage.state.StateChanges;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.checkpoint.CheckpointIndex;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import io.querator.storage.state.checkpoint.DiscardRecord;
import io.querator.storage.state.checkpoint.Round;
import java.util.List;

/// A fault that a [CheckpointHistory] plants in its commits, to show that its checks notice.
enum CheckpointDefect {
  NONE,
  /// A job's index is not stored with its later checkpoints.
  INDEX_LOST,
  /// Leases are not stored, so after a failover two workers hold the same id.
  LEASE_LOST,
  /// A waiting job does not record which signals wake it.
  WAIT_LOST,
  /// A dead letter does not record that it had checkpoints.
  FLAG_LOST,
  /// Discarded checkpoints are never deleted.
  DISCARD_LOST,
  /// A loop discards its round, but does not store the next one.
  ROUND_LOST,
  /// `rerun_step` stores the record of attempts without its new value.
  RESET_LOST,
  /// A large value is not stored with its checkpoint.
  LARGE_VALUE_LOST;

  Batch plant(Batch batch) {
    return new Batch(
        batch.partition(),
        batch.token(),
        batch.items(),
        batch.moves().stream().map(this::plant).toList(),
        batch.removed(),
        batch.leases().stream()
            .filter(lease -> this != LEASE_LOST || LeaseRecord.decode(lease) != null)
            .toList(),
        batch.endedLeases(),
        batch.keys().stream()
            .filter(key -> this != DISCARD_LOST || !DiscardRecord.is(key))
            .toList(),
        batch.removedKeys(),
        batch.lowWater(),
        new StateChanges(
            batch.state().puts().stream().filter(this::stores).map(this::plant).toList(),
            batch.state().deletes()),
        0,
        0);
  }

  private boolean stores(StateEntry entry) {
    return switch (entry.key().kind()) {
      case CHECKPOINT_INDEX -> this != INDEX_LOST || CheckpointIndex.decode(entry).count() < 2;
      case CHECKPOINT ->
          this != ROUND_LOST
              || !CheckpointRecord.decode(entry).round().equals(new Round("", 3, false));
      case LARGE_CHECKPOINT -> this != LARGE_VALUE_LOST;
      default -> true;
    };
  }

  private StateEntry plant(StateEntry entry) {
    if (this != RESET_LOST || entry.key().kind() != StateKind.CHECKPOINT) {
      return entry;
    }
    CheckpointRecord one = CheckpointRecord.decode(entry);
    // The value keeps its size, so the job's totals stay exact.
    String value = "?".repeat(one.value().length());
    return one.name().startsWith(StepRerun.ATTEMPTS)
        ? new CheckpointRecord(one.kind(), one.name(), value, one.at())
            .with(one.round())
            .encode(entry.key())
        : entry;
  }

  private Move plant(Move move) {
    ItemExtra extra = requireNonNull(move.noted());
    if (this == WAIT_LOST && extra.chain().waitAt(move.to()) != null) {
      extra = extra.with(extra.chain().with(new ItemChain.Wait(move.to(), List.of())));
    } else if (this == FLAG_LOST && move.dueAt() == ItemHead.NEVER) {
      var json = ItemExtra.read(requireNonNull(extra.encode()));
      json.withObject("/chain").remove("had_checkpoints");
      extra = ItemExtra.decode(ItemExtra.write(json));
    }
    return move.with(move.dueAt(), extra);
  }
}
