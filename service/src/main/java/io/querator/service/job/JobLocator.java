package io.querator.service.job;

import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.budget.MemoryPool;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.Placed;
import io.querator.storage.Parallel;
import io.querator.storage.PartitionStore;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds jobs in all partitions of a queue. Thread-safe; all methods block. Deadlines are
/// microseconds since 1970.
///
/// An id names the partition that issued it, so that partition is asked first. The others are asked
/// only if it has no row for the job, or only the record of a death. For example, a job that died
/// in a draining partition is redriven into another one, and its live row there takes precedence.
///
/// A lookup fails if a partition that it needs is unavailable. It fails with [Reason#TIMEOUT] if a
/// scan does not finish by the deadline.
public final class JobLocator {
  private static final int SCANS_MAX = 2;

  private final PartitionRouter router;
  private final JobPeers peers;
  private final MemoryPool pool;
  private final InstantSource clock;

  /// A partition has a new store object each time it is opened, so the keys must be weak.
  private final Map<PartitionStore, Semaphore> scans =
      Collections.synchronizedMap(new WeakHashMap<>());

  public JobLocator(JobPeers peers, MemoryPool pool, InstantSource clock) {
    router = new PartitionRouter(peers, clock);
    this.peers = peers;
    this.pool = pool;
    this.clock = clock;
  }

  /// Returns the lookups within a partition that this node owns.
  public PartitionJobs in(ServedQueue queue, PartitionSlot slot, long deadline) {
    return new PartitionJobs(() -> {
      JobRows rows = new JobRows(queue, slot, pool, deadline);
      Semaphore permits = scans.computeIfAbsent(rows.store, _ -> new Semaphore(SCANS_MAX, true));
      return new JobSearch(rows, new ScanLimit(permits, clock, deadline));
    });
  }

  /// Finds jobs by their origins or current ids.
  ///
  /// @return the jobs that exist, in the order of `ids`, or the failure of one partition
  public Placed<Map<ItemId, Job>> locate(ServedQueue queue, Collection<ItemId> ids, long deadline) {
    return locate(queue, ids, false, deadline);
  }

  /// @param failsOnDamage see [JobQuery]
  public Placed<Map<ItemId, Job>> locate(
      ServedQueue queue, Collection<ItemId> ids, boolean failsOnDamage, long deadline) {
    return LookupException.caught(() -> {
      Map<ItemId, Job> found = new LinkedHashMap<>();
      for (List<ItemId> page : JobSearch.pages(ids)) {
        Map<ItemId, Job> jobs = locatePage(queue, page, failsOnDamage, deadline);
        page.forEach(id -> found.computeIfAbsent(id, jobs::get));
      }
      return found;
    });
  }

  /// Finds the newest job that has `alias`.
  public Placed<Optional<Job>> locate(ServedQueue queue, String alias, long deadline) {
    JobQuery query = new JobQuery(List.of(), alias, true, true);
    return LookupException.caught(
        () -> ask(queue, _ -> query, deadline).values().stream().reduce(Job::current));
  }

  private Map<ItemId, Job> locatePage(
      ServedQueue queue, List<ItemId> ids, boolean failsOnDamage, long deadline) {
    Map<ItemId, Job> found =
        ask(queue, slot -> query(ids, id -> isFrom(slot, id), true, failsOnDamage), deadline);
    List<ItemId> missing = ids.stream().filter(id -> !found.containsKey(id)).toList();
    List<ItemId> dead = ids.stream().filter(id -> mayBeRedriven(id, found.get(id))).toList();
    found.putAll(
        ask(queue, slot -> query(missing, id -> !isFrom(slot, id), true, failsOnDamage), deadline));
    // With keep, a redrive records the job's location.
    boolean scansForDead = !queue.settings().keeping().keeps();
    ask(queue, slot -> query(dead, id -> !isFrom(slot, id), scansForDead, failsOnDamage), deadline)
        .forEach((id, job) -> found.merge(id, job, Job::current));
    return found;
  }

  private static boolean mayBeRedriven(ItemId id, @Nullable Job job) {
    return job != null && job.hasDied() && job.origin().equals(id);
  }

  private static boolean isFrom(PartitionSlot slot, ItemId id) {
    return id.partition().equals(slot.key());
  }

  private static JobQuery query(
      List<ItemId> ids, Predicate<ItemId> selects, boolean scans, boolean failsOnDamage) {
    return new JobQuery(ids.stream().filter(selects).toList(), "", scans, failsOnDamage);
  }

  /// Asks the partitions whose queries are not empty in parallel, and merges their answers.
  private Map<ItemId, Job> ask(
      ServedQueue queue, Function<PartitionSlot, JobQuery> queryOf, long deadline) {
    List<Map.Entry<PartitionSlot, JobQuery>> queries =
        queue.partitions().stream()
            .map(slot -> Map.entry(slot, queryOf.apply(slot)))
            .filter(one -> !one.getValue().ids().isEmpty() || !one.getValue().alias().isEmpty())
            .toList();
    Map<ItemId, Job> found = new HashMap<>();
    Parallel.map(queries, one -> askOwner(queue, one.getKey(), one.getValue(), deadline))
        .forEach(jobs -> jobs.forEach((id, job) -> found.merge(id, job, Job::current)));
    return found;
  }

  private Map<ItemId, Job> askOwner(
      ServedQueue queue, PartitionSlot slot, JobQuery query, long deadline) {
    Outcome<Map<ItemId, Job>> outcome =
        router.onOwner(
            slot,
            deadline,
            () -> in(queue, slot, deadline).answer(query),
            owner -> peers.locate(owner, slot, query, deadline));
    // A partition that has been dropped in the meantime was empty.
    return queue.partition(slot.key()) == null
        ? Map.of()
        : LookupException.value(slot.index(), outcome);
  }
}
