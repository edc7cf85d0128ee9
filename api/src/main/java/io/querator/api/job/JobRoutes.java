package io.querator.api.job;

import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.AliasFields;
import io.querator.api.field.Deadlines;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.service.ServedQueue;
import io.querator.service.job.Job;
import io.querator.service.job.JobLocator;
import io.querator.service.job.PartitionJobs;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.Peers;
import io.querator.service.routing.Placed;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds the partition and the current id of a job for a call, on any node. The methods throw
/// [io.querator.api.ReplyException] with 454 if a partition is unavailable or a scan gives up. Each
/// `timeout` counts from the start of the call.
public record JobRoutes(QueueLookup queues, Deadlines deadlines, JobLocator locator, Peers peers) {
  public static final String LONGER_TIMEOUT = "give a longer request_timeout";
  private static final String USE_FIND = "ask storage/items.find for its present id";

  private static final Duration CATALOGUE_TIMEOUT = Duration.ofSeconds(2);

  /// Returns the jobs that exist, by the given origins or current ids.
  public Map<ItemId, Job> locate(
      ServedQueue queue, Collection<ItemId> ids, RequestContext context, Duration timeout) {
    Placed<Map<ItemId, Job>> found = locate(queue, ids, false, deadlines.of(context, timeout));
    return value(found.partition(), found.outcome());
  }

  /// Like `locate`, for calls that report a missing job as gone. It fails if such a job may be in a
  /// damaged row.
  public Map<ItemId, Job> locateUnlessDamaged(
      ServedQueue queue, Collection<ItemId> ids, RequestContext context, Duration timeout) {
    Placed<Map<ItemId, Job>> found = locate(queue, ids, true, deadlines.of(context, timeout));
    return value(found.partition(), found.outcome());
  }

  /// Validates the fields `id` and `alias` of a request, and returns the job that they name.
  public Optional<Job> locate(
      ServedQueue queue, String id, String alias, RequestContext context, Duration timeout) {
    long deadline = deadlines.of(context, timeout);
    if (alias.isEmpty()) {
      Placed<Map<ItemId, Job>> found = locate(queue, List.of(ItemSearches.id(id)), false, deadline);
      return ItemSearches.value(found.partition(), found.outcome(), LONGER_TIMEOUT)
          .values()
          .stream()
          .findAny();
    }
    AliasFields.checkLookup(id, alias);
    AliasFields.check(alias, queue);
    return withAlias(queue, alias, context, timeout);
  }

  /// Returns the newest job that has a valid `alias`, even if its queue no longer has `keep`.
  public Optional<Job> withAlias(
      ServedQueue queue, String alias, RequestContext context, Duration timeout) {
    Placed<Optional<Job>> found = locator.locate(queue, alias, deadlines.of(context, timeout));
    return Refusals.value(found.partition(), found.outcome());
  }

  /// An unknown id may be from a partition that another node has just added. This node then reads
  /// the catalogue, as it does for an unknown queue.
  private Placed<Map<ItemId, Job>> locate(
      ServedQueue queue, Collection<ItemId> ids, boolean failsOnDamage, long deadline) {
    List<ItemId> foreign =
        ids.stream().filter(id -> queue.partition(id.partition()) == null).toList();
    Placed<Map<ItemId, Job>> found = locator.locate(queue, ids, failsOnDamage, deadline);
    boolean hasNewPartition =
        found.outcome() instanceof Outcome.Done<Map<ItemId, Job>>(var jobs)
            && !jobs.keySet().containsAll(foreign)
            && !peers.others().isEmpty()
            && queues.catchUp(CATALOGUE_TIMEOUT)
            && foreign.stream().anyMatch(id -> queue.partition(id.partition()) != null);
    return hasNewPartition ? locator.locate(queue, ids, failsOnDamage, deadline) : found;
  }

  /// Like `locate`, but returns a failure instead of throwing it, and does not read the catalogue.
  public Placed<Map<ItemId, Job>> tryLocate(
      ServedQueue queue, Collection<ItemId> ids, RequestContext context, Duration timeout) {
    return locator.locate(queue, ids, deadlines.of(context, timeout));
  }

  /// Returns the jobs of a partition that this node owns.
  public PartitionJobs in(ServedQueue queue, PartitionSlot slot, long deadline) {
    return locator.in(queue, slot, deadline);
  }

  /// Returns the only partition that can have the job. The job need not exist there.
  public Optional<PartitionSlot> partitionOf(
      ServedQueue queue, ItemId id, RequestContext context, Duration timeout) {
    if (needsLookup(queue)) {
      return Optional.ofNullable(locate(queue, List.of(id), context, timeout).get(id))
          .map(Job::slot);
    }
    List<PartitionSlot> slots = queue.partitions();
    return Optional.ofNullable(
        slots.size() == 1 ? slots.getFirst() : queue.partition(id.partition()));
  }

  /// Whether a call should locate its jobs before it turns to their partitions.
  public boolean needsLookup(ServedQueue queue) {
    return queue.partitions().size() > 1;
  }

  /// Returns the result of a lookup in one partition.
  public static <R> R value(int partition, Outcome<R> outcome) {
    return ItemSearches.value(partition, outcome, USE_FIND);
  }
}
