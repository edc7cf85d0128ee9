package io.querator.api.checkpoint;

import static java.util.Objects.requireNonNull;

import io.querator.api.Refusals;
import io.querator.api.job.JobRoutes;
import io.querator.queue.ItemId;
import io.querator.service.browse.ItemReader;
import io.querator.service.browse.ListedItem;
import io.querator.service.job.PartitionJobs;
import io.querator.storage.item.ItemExtra;
import java.util.Optional;

/// The record of the failure that a failure handler's job handles. Both are in one partition, which
/// this node owns. All methods block.
///
/// @param handler the origin of the handler's job
/// @param origin the origin of the failed job
record FailedJobRecord(Lookup lookup, String handler, String origin) {
  /// Reads the jobs of one partition.
  record Lookup(int partition, PartitionJobs jobs, ItemReader items) {
    private Optional<ListedItem> read(ItemId id) {
      return JobRoutes.value(partition, jobs.read(id, items));
    }
  }

  /// @param id the origin or the current id of the handler's job
  static FailedJobRecord of(Lookup lookup, ItemId id) {
    ListedItem job = lookup.read(id).orElseThrow(() -> Refusals.noItem(id.toString()));
    ItemExtra extra = job.item().extra();
    if (extra.chain().failedJob() == null) {
      throw Refusals.invalid(
          "of_failed_job is invalid; '" + id + "' is not the job of a failure handler");
    }
    return new FailedJobRecord(
        lookup,
        extra.origin().isEmpty() ? job.id().toString() : extra.origin(),
        requireNonNull(extra.chain().parent(), "parent").origin());
  }

  /// The checkpoints change only when the record is deleted. So if it still exists after they were
  /// read, they are complete, and are not those of a later run.
  void checkExists() {
    boolean exists =
        lookup
            .read(ItemId.parse(origin))
            .filter(job -> job.item().head().isKept())
            .map(job -> job.item().extra().chain().handler())
            .filter(link -> link.origin().equals(handler))
            .isPresent();
    if (!exists) {
      throw Refusals.invalid(
          "checkpoints are gone; the failed job '%s' was redriven or deleted, or is no longer kept where its handler runs"
              .formatted(origin));
    }
  }
}
