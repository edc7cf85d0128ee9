package io.querator.api.job;

import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.field.KeepFields;
import io.querator.queue.InspectCommand;
import io.querator.queue.ItemId;
import io.querator.queue.Partition;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ItemReader;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.catalog.KeepRule;

/// Decides whether a job may use checkpoints, signals and waits. These need a queue with `keep`,
/// but a job that has begun to use them can still finish after that setting has been removed.
public record CheckpointUse(JobRoutes jobs, ItemReader items) {
  /// Must be called on the owner of the job's partition. Blocks if the queue has no `keep`.
  ///
  /// @param id the job's origin or current id
  public void check(ServedQueue queue, PartitionSlot slot, String id, long deadline) {
    KeepRule rule = queue.settings().keeping();
    if (!rule.keeps() && !hasBegun(queue, slot, id, deadline)) {
      KeepFields.checkKeeps(queue.name(), rule);
    }
  }

  private boolean hasBegun(ServedQueue queue, PartitionSlot slot, String id, long deadline) {
    ItemId parsed;
    try {
      parsed = ItemId.parse(id);
    } catch (ItemId.MalformedException _) {
      return false; // No job has this id.
    }
    Partition open = slot.partition(deadline);
    // Only a loaded partition knows its format, and any command waits for the load.
    var _ =
        Refusals.value(
            slot.index(), queue.call(slot, new InspectCommand.Describe(new long[0]), deadline));
    return (open == null || open.usesJobFormat())
        && JobRoutes.value(slot.index(), jobs.in(queue, slot, deadline).read(parsed, items))
            .filter(job -> job.item().extra().usesCheckpoints())
            .isPresent();
  }

  /// Returns `missing`, which is the error for a job that does not exist, if the queue has `keep`.
  ///
  /// @throws ReplyException otherwise, because the setting is the more likely mistake
  public static ReplyException orKeepsNothing(ServedQueue queue, ReplyException missing) {
    KeepFields.checkKeeps(queue.name(), queue.settings().keeping());
    return missing;
  }
}
