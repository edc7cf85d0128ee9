package io.querator.queue.transfer;

import static java.util.Objects.requireNonNull;

import io.querator.queue.model.TransferTarget;
import io.querator.queue.turn.Timeouts;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.Redrive.Kept;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.redrive.JobHistory;
import io.querator.storage.state.redrive.RefusedResumes;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Returns the jobs that their queues could not resume to the dead-letter queue, and counts them
/// for the redrive. Owned by the partition loop; lives for one turn.
final class RefusedJobs {
  private final TurnContext turn;

  /// The partition that has refused each row.
  private final Map<ItemHead, PartitionKey> targets = new LinkedHashMap<>();

  RefusedJobs(TurnContext turn) {
    this.turn = turn;
  }

  /// Takes a row out of its batch, so that it is not deleted with the rows that have arrived.
  void add(OpenBatch batch, int index) {
    ItemHead row = batch.rows.remove(batch.stored.positions().get(index));
    // A row that the lane has not loaded since a restart is sent and refused once more.
    if (row != null && turn.memory().lanes.redriven.get(row.position()) != null) {
      targets.put(row, batch.stored.target());
    }
  }

  /// Blocks if a job was refused.
  void takeBack(Timeouts time) {
    if (targets.isEmpty()) {
      return;
    }
    List<ItemHead> rows =
        targets.keySet().stream().sorted(Comparator.comparingLong(ItemHead::position)).toList();
    Map<Long, ItemExtra> extras =
        turn.chain().extras(rows.stream().map(ItemHead::position).toList());
    // Earlier rows may be left from a redrive that was stopped.
    String redrive = redriveOf(requireNonNull(extras.get(rows.getLast().position())));
    Kept counts =
        RefusedResumes.read(turn.chain().reader().store(), turn.memory().opened(), redrive);
    for (ItemHead row : rows) {
      ItemExtra extra = requireNonNull(extras.get(row.position()));
      if (redriveOf(extra).equals(redrive)) {
        boolean returned =
            new JobHistory(extra.chain()).hasDiedIn(requireNonNull(targets.get(row)));
        counts = counts.plus(returned ? Kept.ONE_EXPIRED : Kept.ONE_DISPLACED);
      }
    }
    if (!turn.memory().damage.has(RefusedResumes.KEY)) {
      turn.changes().putState(new RefusedResumes(redrive, counts).encode());
    }
    time.refused(rows);
    targets.clear();
  }

  private static String redriveOf(ItemExtra row) {
    return TransferTarget.of(row.redrivenTo()).resumedBy();
  }
}
