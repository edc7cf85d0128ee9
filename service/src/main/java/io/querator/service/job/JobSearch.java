package io.querator.service.job;

import static java.util.Objects.requireNonNull;

import io.querator.queue.ItemId;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.damage.Damage;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.Due;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.state.AliasRecord;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Gatherers;

/// Searches one partition for jobs, in the cheapest places first. Lives for one lookup.
///
/// 1. An id contains a position, so a job that has not moved is read directly.
/// 2. With `keep`, or after a split, indexes lead to a job's current row and to its kept record.
/// 3. Any other job needs a scan. With `keep`, that covers only the rows that are being sent to
///    another queue, and older rows until the partition has added their locations.
final class JobSearch {
  /// As the start of a scan, this turns scanning off.
  static final long NO_SCAN = Long.MAX_VALUE;

  private static final int IDS_MAX = 5_000;
  private static final int PAGE_MAX = 1_000;
  private static final int ALIASES_MIN = 4;

  final JobRows rows;
  private final JobIndexes indexes;
  private final ScanLimit limit;

  /// See [JobIndexes#lastUnindexed].
  private long lastUnindexed = Long.MAX_VALUE;

  JobSearch(JobRows rows, ScanLimit limit) {
    this.rows = rows;
    this.limit = limit;
    indexes = new JobIndexes(rows.store, rows.opened);
  }

  /// Divides `ids` into the lists that one search takes.
  static List<List<ItemId>> pages(Collection<ItemId> ids) {
    return ids.stream().distinct().gather(Gatherers.windowFixed(IDS_MAX)).toList();
  }

  /// @param scanFrom the lowest position number that a scan has to cover
  /// @return the jobs that exist, by the given ids
  Map<ItemId, Job> byIds(Collection<ItemId> ids, long scanFrom) {
    Map<ItemId, Job> found = new HashMap<>();
    for (List<ItemId> page : pages(ids)) {
      Progress progress = new Progress(new HashSet<>(page), found);
      List<Job> unmoved = rows.at(page.stream().filter(this::isOwn).map(ItemId::position).toList());
      progress.add(unmoved);
      progress.addForDeliveries(unmoved);
      readIndexes(progress);
      if (!progress.isDone() && scanFrom != NO_SCAN && scan(progress, scanFrom)) {
        readIndexes(progress); // A job may have moved out of the scanned range.
      }
      if (!progress.isDone()) {
        rows.checkStillOpen();
      }
    }
    return found;
  }

  /// Returns the newest job that has `alias`. The record of a cleared job can still exist.
  Optional<Job> byAlias(String alias) {
    KeyHash after = AliasRecord.start(alias).hash();
    KeyHash last = after.lastWithSameHigh();
    for (int size = ALIASES_MIN; ; size = Math.min(PAGE_MAX, 4 * size)) {
      List<KeyEntry> page = rows.store.keysBetween(rows.opened, after, last, size);
      Optional<Job> newest =
          newest(
              page.stream()
                  .filter(row -> AliasRecord.isFor(alias, row))
                  .map(AliasRecord::decode)
                  .toList());
      if (newest.isPresent()) {
        return newest;
      }
      if (page.size() < size) {
        rows.checkStillOpen();
        return Optional.empty();
      }
      checkTime();
      after = page.getLast().hash();
    }
  }

  private Optional<Job> newest(List<AliasRecord> records) {
    Map<ItemId, Long> createdAt = new HashMap<>();
    records.forEach(one ->
        createdAt.put(
            new ItemId(one.second(), new PartitionKey(one.partition()), one.serial()),
            one.createdAt()));
    Optional<Job> newest =
        byIds(createdAt.keySet(), 0).entrySet().stream()
            .map(one -> one.getValue().withAliasedAt(requireNonNull(createdAt.get(one.getKey()))))
            .reduce(Job::current);
    long foundAt = newest.map(Job::aliasedAt).orElse(Long.MIN_VALUE);
    createdAt.values().removeIf(at -> at <= foundAt);
    checkUndamaged(createdAt.keySet());
    return newest;
  }

  /// Fails the lookup if one of the jobs that were not found may be in a damaged row. The origin in
  /// such a row is unreadable, so without `keep`, any later row may be a job that has moved.
  void checkUndamaged(Collection<ItemId> missing) {
    Damage damage = rows.partition.damage();
    if (damage.isEmpty() || missing.isEmpty()) {
      return;
    }
    if (missing.stream().anyMatch(id -> isOwn(id) && mayBeIn(damage, id))
        || (rows.hasIndexes() && indexes.locations(missing).stream().anyMatch(damage::has))) {
      throw new LookupException(rows.slot.index(), Reason.FAILING);
    }
  }

  private boolean mayBeIn(Damage damage, ItemId id) {
    return damage.find(id) != null || damage.heads().anyMatch(row -> mayHaveMovedTo(row, id));
  }

  private boolean mayHaveMovedTo(ItemHead row, ItemId origin) {
    long number = Position.number(row.position());
    boolean isLater = number > Position.number(origin.position());
    return switch (row.state()) {
      case KEPT -> ChainRows.isKeptFor(row, origin.position());
      case QUEUED, DELAYED -> isLater && number <= lastUnindexed;
      case DEAD, REDRIVEN -> isLater;
      case OUTGOING, PART_RESULT, CRON_SCHEDULE -> false;
    };
  }

  void checkTime() {
    if (limit.isOver()) {
      throw new LookupException(rows.slot.index(), Reason.TIMEOUT);
    }
  }

  private boolean isOwn(ItemId id) {
    return id.partition().equals(rows.slot.key());
  }

  /// A job can move, end or be redriven between two reads. It therefore counts as missing only
  /// after two rounds in a row that have shown no new location.
  private void readIndexes(Progress progress) {
    Set<Long> seen = new HashSet<>();
    int unchanged = 0;
    while (rows.hasIndexes() && !progress.isDone() && unchanged < 2) {
      if (unchanged == 1) {
        // This precedes the last round, which then sees the locations that were added in between.
        lastUnindexed = indexes.lastUnindexed();
      }
      Set<Long> positions = indexes.locations(progress.missing);
      if (seen.addAll(positions)) {
        checkTime();
        unchanged = 0;
        progress.add(rows.at(positions));
      } else {
        unchanged++;
        progress.add(rows.jobs(indexes.kept(progress.missing)));
      }
    }
  }

  /// @return whether there were rows without an index to scan
  private boolean scan(Progress progress, long scanFrom) {
    List<ItemId> origins = progress.missing.stream().filter(this::mayBeHere).toList();
    if (origins.isEmpty()) {
      return false;
    }
    // A job that came from another partition can be at any position.
    long first =
        origins.stream()
            .mapToLong(id -> isOwn(id) ? Position.number(id.position()) : 1)
            .min()
            .orElseThrow();

    PositionRange numbers = new PositionRange(Math.max(first, scanFrom), lastUnindexed);
    OriginSearch search = new OriginSearch(rows.store, rows.opened, origins, numbers, limit);
    while (!progress.isDone()) {
      List<Long> positions = LookupException.value(rows.slot.index(), search.more());
      if (positions.isEmpty()) {
        break;
      }
      progress.add(rows.at(positions));
    }
    if (lastUnindexed != Long.MAX_VALUE) {
      scanLeaving(progress);
    }
    return !numbers.isEmpty();
  }

  /// Only a redrive brings a job from another partition of the same queue.
  private boolean mayBeHere(ItemId origin) {
    return isOwn(origin)
        || rows.queue.partition(origin.partition()) == null
        || !rows.queue.settings().deadQueue().isEmpty()
        || rows.partition.usesBatches();
  }

  /// Dead and redriven rows have no locations. There are few, unless their target is unavailable.
  private void scanLeaving(Progress progress) {
    Due after = Due.FIRST_REDRIVEN;
    while (!progress.isDone()) {
      List<ItemHead> page = rows.store.due(rows.opened, after, ItemHead.NEVER, PAGE_MAX);
      progress.add(rows.jobs(page));
      if (page.size() < PAGE_MAX) {
        return;
      }
      checkTime();
      after = page.getLast().due();
    }
  }

  private record Progress(Set<ItemId> missing, Map<ItemId, Job> found) {
    boolean isDone() {
      return missing.isEmpty();
    }

    /// Takes those of `jobs` that are wanted by the id of a lease after a release.
    void addForDeliveries(List<Job> jobs) {
      Map<Long, Job> byPosition = new HashMap<>();
      jobs.forEach(job -> byPosition.put(job.id().position(), job));
      for (ItemId id : missing) {
        Job job = byPosition.get(id.position());
        if (job != null && id.names(job.id())) {
          found.put(id, job);
        }
      }
      missing.removeIf(found::containsKey);
    }

    /// Takes those of `jobs` that are wanted.
    void add(List<Job> jobs) {
      for (Job job : jobs) {
        if (missing.contains(job.id())) {
          found.put(job.id(), job);
        }
        // A kept row that was read for its own id may be outdated, so it stands for no other id.
        boolean isCurrent = job.stage() == Job.Stage.UNFINISHED || !missing.contains(job.id());
        if (isCurrent && missing.contains(job.origin())) {
          found.merge(job.origin(), job, Job::current);
        }
      }
      missing.removeIf(found::containsKey);
    }
  }
}
