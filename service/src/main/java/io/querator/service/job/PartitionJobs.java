package io.querator.service.job;

import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.RemovalCommand;
import io.querator.queue.chain.ChainReader;
import io.querator.queue.damage.Damage;
import io.querator.service.browse.ItemReader;
import io.querator.service.browse.ListedItem;
import io.querator.service.routing.Placed;
import io.querator.storage.LookupLimit;
import io.querator.storage.StorageException;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.StoredItem;
import io.querator.storage.job.JobPhase;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds, reads and deletes jobs in one partition that this node owns. An id may be an origin or a
/// current id. All methods block, and fail with [Reason#TIMEOUT] if a scan reaches the deadline.
/// Except for [#answer], they throw [StorageException] if the storage is unavailable.
public final class PartitionJobs {
  private final Supplier<JobSearch> searches;

  /// An item, and a future that completes when it has changed. The caller must complete the future
  /// when it stops waiting.
  public record Watched(ListedItem item, CompletableFuture<Boolean> changed) {}

  PartitionJobs(Supplier<JobSearch> searches) {
    this.searches = searches;
  }

  /// Returns the jobs that exist, by the given ids.
  public Outcome<Map<ItemId, Job>> locate(Collection<ItemId> ids) {
    return run(search -> search.byIds(ids, 0));
  }

  /// Answers the [JobLocator] of any node. The job for an alias is returned under its origin.
  public Outcome<Map<ItemId, Job>> answer(JobQuery query) {
    try {
      return run(search -> {
        search.rows.checkStillOpen(); // A read would wait for a storage that is known to be down.
        return query.alias().isEmpty()
            ? byIds(search, query)
            : search.byAlias(query.alias()).map(job -> Map.of(job.origin(), job)).orElse(Map.of());
      });
    } catch (StorageException.Unavailable | StorageException.Fenced e) {
      return new NotExecuted<>(Reason.FAILING);
    }
  }

  private static Map<ItemId, Job> byIds(JobSearch search, JobQuery query) {
    Map<ItemId, Job> found = search.byIds(query.ids(), query.scans() ? 0 : JobSearch.NO_SCAN);
    if (query.failsOnDamage()) {
      search.checkUndamaged(query.ids().stream().filter(id -> !found.containsKey(id)).toList());
    }
    return found;
  }

  /// Returns the job's live row with its content, or else its latest kept row.
  public Outcome<Optional<ListedItem>> read(ItemId id, ItemReader items) {
    return run(search -> follow(search, id, current -> readAt(search.rows, current, items)));
  }

  /// Like [#read], and also watches the job for changes.
  public Outcome<Optional<Watched>> watch(ItemId id, ItemReader items) {
    return run(search ->
        completed(search.rows, id, items)
            .or(() -> follow(search, id, current -> watchAt(search.rows, current, items))));
  }

  /// Deletes all rows of the jobs, whether or not they are leased.
  ///
  /// @return the ids for which a row was found
  public Outcome<Set<ItemId>> delete(Collection<ItemId> ids) {
    return deleteWith((search, deletedRows) -> deleteAll(search, ids, deletedRows));
  }

  /// Deletes the jobs that have not ended, and leaves all kept records.
  ///
  /// @return the ids whose jobs were deleted
  public Outcome<Set<ItemId>> deleteUnfinished(Collection<ItemId> ids) {
    return deleteWith((search, deletedRows) -> deleteUnfinished(search, ids, deletedRows));
  }

  /// @param deletion adds each row that it deletes to the given set
  private Outcome<Set<ItemId>> deleteWith(
      BiFunction<JobSearch, Set<ItemId>, Outcome<Set<ItemId>>> deletion) {
    Set<ItemId> deletedRows = new HashSet<>();
    Outcome<Outcome<Set<ItemId>>> outcome = run(search -> deletion.apply(search, deletedRows));
    Outcome<Set<ItemId>> result =
        outcome instanceof Done<Outcome<Set<ItemId>>>(var inner) ? inner : failed(outcome);
    return result instanceof Done<?> || deletedRows.isEmpty()
        ? result
        : new Outcome.Unknown<>(true);
  }

  private static Outcome<Set<ItemId>> deleteAll(
      JobSearch search, Collection<ItemId> ids, Set<ItemId> deletedRows) {
    long firstNew = search.rows.describe().lastNumber() + 1;
    Map<ItemId, Job> found = search.byIds(ids, 0);
    List<Job> jobs = List.copyOf(found.values());
    while (!jobs.isEmpty()) {
      List<ItemId> current = jobs.stream().map(Job::id).distinct().toList();
      Outcome<Boolean> deleted = search.rows.call(new RemovalCommand.Delete(current));
      if (!(deleted instanceof Done<Boolean>)) {
        return failed(deleted);
      }
      deletedRows.addAll(current);
      // A job may have moved just before the command, and a job that has died can have more rows.
      List<Job> followed =
          jobs.stream()
              .filter(job -> found.containsKey(job.origin()) || job.stage() == Job.Stage.UNFINISHED)
              .toList();
      long scanFrom = followed.stream().anyMatch(Job::hasDied) ? 0 : firstNew;
      jobs =
          search.byIds(followed.stream().map(Job::origin).toList(), scanFrom).values().stream()
              .filter(job -> !deletedRows.contains(job.id()))
              .filter(job ->
                  found.containsKey(job.origin())
                      || Position.number(job.id().position()) >= firstNew)
              .toList();
    }
    return deleteDamaged(search.rows, ids, _ -> true, found.keySet());
  }

  private static Outcome<Set<ItemId>> deleteUnfinished(
      JobSearch search, Collection<ItemId> ids, Set<ItemId> deletedRows) {
    Set<ItemId> deleted = new HashSet<>();
    Set<ItemId> triedRows = new HashSet<>();
    Map<ItemId, Job> jobs = search.byIds(ids, 0);
    while (true) {
      jobs.values()
          .removeIf(job -> job.stage() != Job.Stage.UNFINISHED || triedRows.contains(job.id()));
      if (jobs.isEmpty()) {
        return deleteDamaged(search.rows, ids, ItemHead::isUnfinished, deleted);
      }
      List<ItemId> current = jobs.values().stream().map(Job::id).distinct().toList();
      Outcome<Set<ItemId>> outcome = search.rows.call(new RemovalCommand.DeleteUnfinished(current));
      if (!(outcome instanceof Done<Set<ItemId>>(var rows))) {
        return outcome;
      }
      triedRows.addAll(current);
      deletedRows.addAll(rows);
      List<ItemId> movedOrEnded = new ArrayList<>();
      jobs.forEach((id, job) -> (rows.contains(job.id()) ? deleted : movedOrEnded).add(id));
      jobs = search.byIds(movedOrEnded, 0);
    }
  }

  /// Deletes the damaged rows with these ids, which no lookup finds, and adds them to `found`.
  private static Outcome<Set<ItemId>> deleteDamaged(
      JobRows rows, Collection<ItemId> ids, Predicate<ItemHead> wanted, Set<ItemId> found) {
    Damage damage = rows.partition.damage();
    List<ItemId> damaged =
        ids.stream()
            .filter(id -> id.partition().equals(rows.slot.key()))
            .filter(id -> damage.find(id) instanceof ItemHead row && wanted.test(row))
            .toList();
    Outcome<Boolean> deleted =
        damaged.isEmpty() ? new Done<>(true) : rows.call(new RemovalCommand.Delete(damaged));
    return deleted instanceof Done<Boolean>
        ? new Done<>(Stream.concat(found.stream(), damaged.stream()).collect(Collectors.toSet()))
        : failed(deleted);
  }

  private static <R> Outcome<R> failed(Outcome<?> outcome) {
    return new Placed<>(0, outcome).<R>failed().outcome();
  }

  private <R> Outcome<R> run(Function<JobSearch, R> lookup) {
    return LookupException.caught(() -> LookupLimit.asLookup(() -> lookup.apply(searches.get())))
        .outcome();
  }

  /// Reads the job's row, and searches again if the job has moved in between.
  private static <T> Optional<T> follow(
      JobSearch search, ItemId id, Function<ItemId, Optional<T>> read) {
    Optional<T> item = read.apply(id);
    while (item.isEmpty()) {
      Job job = search.byIds(List.of(id), 0).get(id);
      if (job == null) {
        search.checkUndamaged(List.of(id));
        break;
      }
      search.checkTime();
      item = read.apply(job.id());
    }
    return item;
  }

  /// A job that was completed in the partition of its origin cannot run again, so the most common
  /// request for a result takes a single query.
  private static Optional<Watched> completed(JobRows rows, ItemId id, ItemReader items) {
    if (!id.partition().equals(rows.slot.key())) {
      return Optional.empty();
    }
    Optional<StoredItem> kept =
        new ChainReader(rows.store, rows.opened)
            .kept(id)
            .filter(row ->
                row.hasContent()
                    && JobPhase.of(row.head(), row.extra().chain(), JobPhase.Hold.NONE)
                        == JobPhase.COMPLETED);
    kept.ifPresent(row -> rows.confirm(row.head()));
    return kept.flatMap(row -> rows.value(items.withContent(rows.queue, rows.partition, row)))
        .map(row ->
            new ListedItem(
                ItemId.of(rows.slot.key(), row.head()), row, JobPhase.COMPLETED, null, null))
        .map(item -> new Watched(item, new CompletableFuture<>()));
  }

  private static Optional<ListedItem> readAt(JobRows rows, ItemId id, ItemReader items) {
    return rows.value(items.find(rows.queue, rows.slot, id, rows.deadline));
  }

  private static Optional<Watched> watchAt(JobRows rows, ItemId id, ItemReader items) {
    CompletableFuture<Boolean> changed = rows.value(rows.call(new JobCommand.Watch(id.position())));
    Optional<ListedItem> item = Optional.empty();
    try {
      item = readAt(rows, id, items);
      return item.map(one -> new Watched(one, changed));
    } finally {
      if (item.isEmpty()) {
        changed.complete(false);
      }
    }
  }
}
