package io.querator.queue.flow;

import io.querator.queue.turn.KeySweep;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.Micros;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.catalog.PauseHistory;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.job.JobPhase;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.checkpoint.GroupHoldRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps the items of a group from expiring while they are behind a suspended job. Owned by the
/// partition loop; lives for one turn. Its methods may block.
///
/// Rows never change in place, so a [GroupHoldRecord] extends the expiry of the whole group. For
/// example, with an expire timeout of 30 days, `a` starts to wait for a signal for up to a year,
/// and its group is held for a year and 30 days. When `a` ends, the hold is shortened to 30 days
/// from then if `b` waits behind it, and it is deleted with the last item of the group.
public final class GroupHolds {
  /// How often a hold is checked while a pause extends it.
  private static final long PAUSED_CHECK_MICROS = Micros.of(Duration.ofDays(1));

  private static final int READ_AHEAD = 256;

  private final TurnContext turn;
  private final KeySweep sweep;

  /// The records as this turn sees them, by group. A null value means that the group has none.
  private final Map<Long, @Nullable KeyEntry> records = new HashMap<>();

  /// See [#expect].
  private final Set<Long> expected = new HashSet<>();

  /// A job of a group that begins to wait, or that ends.
  ///
  /// @param waitsAt the job's new row, or null if it has ended
  public record Change(ItemFlow flow, String origin, @Nullable ItemHead waitsAt) {
    private long group() {
      return Subqueue.key(flow.subqueue());
    }
  }

  public GroupHolds(TurnContext turn) {
    this.turn = turn;
    sweep = turn.memory().chains.groupHolds;
  }

  /// Returns the time before which a queued row does not expire, or [Long#MIN_VALUE].
  public long until(ItemHead row) {
    if (!row.hasGroup() || !sweep.mayExist()) {
      return Long.MIN_VALUE;
    }
    long group = group(row);
    read(Stream.of(group));
    GroupHoldRecord hold = record(group);
    return hold == null ? Long.MIN_VALUE : hold.until();
  }

  /// Reads what [#until] needs for those of `rows` whose own expiry time is not after `horizon`.
  public void prefetch(Collection<ItemHead> rows, long horizon) {
    if (sweep.mayExist()) {
      List<ItemHead> overdue =
          rows.stream()
              .filter(row -> row.hasGroup() && row.expireAt() <= horizon)
              .filter(row -> turn.rows().waits(row) || turn.memory().leases.holds(row.position()))
              .toList();
      turn.rows().tenants().readNames(overdue);
      read(overdue.stream().map(this::group));
    }
  }

  /// If the expiry of `row` needs a query, reads the holds of the `upcoming` rows with it.
  ///
  /// @param upcoming returns about as many rows as its argument says
  void readAhead(ItemHead row, IntFunction<Stream<ItemHead>> upcoming) {
    if (row.hasGroup()
        && row.expireAt() <= turn.now()
        && sweep.mayExist()
        && !records.containsKey(group(row))) {
      prefetch(Stream.concat(Stream.of(row), upcoming.apply(READ_AHEAD)).toList(), turn.now());
    }
  }

  /// Adds the holds of `groups` to the turn's next query for holds, if there is one.
  void expect(Set<ItemFlow> groups) {
    if (sweep.mayExist()) {
      groups.forEach(group -> expected.add(Subqueue.key(group.subqueue())));
    }
  }

  /// Returns `rows` with the expiry times that their holds give them. Any thread may call this.
  public static List<StoredItem> withHolds(
      List<StoredItem> rows, PartitionStore store, Opened opened) {
    Map<Long, Long> groups = new HashMap<>();
    rows.stream()
        .filter(row -> row.head().hasGroup())
        .forEach(row -> groups.put(row.position(), Subqueue.key(row.extra().flow().subqueue())));
    if (groups.isEmpty()) {
      return rows;
    }
    Map<Long, Long> ends =
        store.keys(opened, hashes(groups.values()), KeyEntry.KEPT).values().stream()
            .map(GroupHoldRecord::decode)
            .collect(Collectors.toMap(GroupHoldRecord::group, GroupHoldRecord::until, Math::max));
    return rows.stream()
        .map(row -> {
          long end = ends.getOrDefault(groups.get(row.position()), Long.MIN_VALUE);
          return end > row.head().expireAt()
              ? new StoredItem(row.head().withExpireAt(end), row.content())
              : row;
        })
        .toList();
  }

  private static Set<KeyHash> hashes(Collection<Long> groups) {
    return groups.stream()
        .map(GroupHoldRecord::hash)
        .flatMap(hash -> Stream.of(hash, hash.twin()))
        .collect(Collectors.toSet());
  }

  private long group(ItemHead row) {
    return Subqueue.key(turn.rows().tenants().hashed(row));
  }

  /// Writes and deletes the records for the turn's changes.
  public void follow(List<Change> changes) {
    read(changes.stream().map(Change::group));
    turn.rows()
        .tenants()
        .prepare(changes.stream().filter(one -> one.waitsAt() != null).map(Change::flow));
    long expireMicros = turn.settings().expireMicros();
    for (Change change : changes) {
      ItemHead row = change.waitsAt();
      if (row != null) {
        long own = row.isScheduled() ? row.delayedUntil() + expireMicros : row.expireAt();
        put(change.group(), change.origin().hashCode(), withOtherWaits(change.flow(), own));
      }
    }
    List<Change> ended = changes.stream().filter(this::mayEndHold).toList();
    if (ended.isEmpty()) {
      return;
    }
    GroupSearch others =
        new GroupSearch(
            turn,
            ended.stream().map(one -> GroupSearch.group(one.flow())).collect(Collectors.toSet()));
    for (Change change : ended) {
      ItemFlow group = GroupSearch.group(change.flow());
      GroupHoldRecord hold = record(change.group());
      if (!others.waiting.containsKey(group) && !others.leased.containsKey(group)) {
        delete(change.group());
      } else if (hold != null) {
        long until = withOtherWaits(group, turn.now() + expireMicros);
        if (hold.job() != GroupHoldRecord.ENDED || until < hold.until()) {
          put(change.group(), GroupHoldRecord.ENDED, until);
        }
      }
    }
  }

  /// Extends `until` to cover every job of the group that may be suspended. A group can have
  /// several, because one lease can get several of its items.
  private long withOtherWaits(ItemFlow group, long until) {
    Groups groups = turn.memory().flow().groups;
    return groups.markers(turn.rows().tenants().subqueue(group.subqueue(), group.tenant())).stream()
        .map(GroupHeadMarker::head)
        .filter(head -> groups.delayOf(head.position()) != null)
        .filter(head -> JobPhase.dependsOnChain(head, JobPhase.Hold.GROUP_DELAY))
        .mapToLong(ItemHead::expireAt)
        .reduce(until, Math::max);
  }

  /// While the job that holds a group has not ended, the ends of the items behind it change
  /// nothing.
  private boolean mayEndHold(Change change) {
    GroupHoldRecord hold = record(change.group());
    return change.waitsAt() == null
        && hold != null
        && (hold.job() == GroupHoldRecord.ENDED || hold.job() == change.origin().hashCode());
  }

  private void put(long group, int job, long until) {
    delete(group);
    KeyHash hash = GroupHoldRecord.hash(group);
    KeyEntry key =
        new GroupHoldRecord(group, job, until)
            .encode(turn.changes().removes(hash) ? hash.twin() : hash);
    turn.changes().addKey(key);
    records.put(group, key);
    sweep.watch(until);
    turn.memory().flow().expiry.watch(until);
  }

  private void delete(long group) {
    KeyEntry key = records.put(group, null);
    if (key != null) {
      turn.changes().removeKey(key.hash());
    }
  }

  private @Nullable GroupHoldRecord record(long group) {
    KeyEntry key = records.get(group);
    return key == null ? null : GroupHoldRecord.decode(key);
  }

  private void read(Stream<Long> groups) {
    Set<Long> unknown =
        groups
            .filter(one -> !records.containsKey(one))
            .collect(Collectors.toCollection(HashSet::new));
    if (unknown.isEmpty()) {
      return;
    }
    expected.stream().filter(one -> !records.containsKey(one)).forEach(unknown::add);
    expected.clear();
    unknown.forEach(group -> records.put(group, null));
    if (sweep.mayExist()) {
      turn.rows().keysFrom(KeyEntry.KEPT, hashes(unknown)).values().stream()
          .filter(key -> !turn.changes().removes(key.hash()))
          .forEach(key -> records.put(GroupHoldRecord.decode(key).group(), key));
    }
  }

  /// Deletes the records of `page` whose time is over, and returns their number. Must be called
  /// before the turn writes any record.
  public int deleteExpired(List<KeyEntry> page) {
    int deleted = 0;
    for (KeyEntry key : page.stream().filter(GroupHoldRecord::is).toList()) {
      long end = end(GroupHoldRecord.decode(key));
      if (end <= turn.now()) {
        turn.changes().removeKey(key.hash());
        deleted++;
      } else {
        sweep.watch(end == PauseHistory.OPEN ? turn.now() + PAUSED_CHECK_MICROS : end);
      }
    }
    return deleted;
  }

  /// Pauses and jumps of the clock extend a hold, as they extend the expiry of an item.
  private long end(GroupHoldRecord hold) {
    if (hold.until() > turn.now()) {
      return hold.until();
    }
    long tenant = Subqueue.tenant(Subqueue.of(Subqueue.PRIORITY_NORMAL, hold.group()));
    long end = turn.settings().pauses().latestExpiry(hold.until(), tenant);
    return end == PauseHistory.OPEN ? end : turn.memory().clock.hold().postpone(end);
  }
}
