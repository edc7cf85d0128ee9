package io.querator.queue.flow;

import static java.util.Objects.requireNonNull;

import io.querator.queue.memory.Lease;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.KeyKind;
import io.querator.storage.state.checkpoint.ParkedJobRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps the groups of waiting jobs blocked without using memory. Owned by the partition loop;
/// lives for one turn. Its methods may block.
///
/// A job of a group normally waits in its subqueue, with a [GroupHeadMarker] in memory. Once there
/// are many markers, further jobs are *parked*: each becomes a delayed item, and a
/// [ParkedJobRecord] under the name of its group follows its position. Group order rests on a
/// single check, [#precede], which every item of a group must pass before it is leased.
///
/// For example, `a` is parked, and `b` is then produced into its group. When `b` is about to be
/// leased, the check finds the record and blocks the group in memory. When `a` wakes, it gets a
/// marker in place of the record, and so sorts before `b` again. See ADR 60.
public final class ParkedJobs {
  private static final int READ_AHEAD_MIN = 16;
  private static final int READ_AHEAD_MAX = 1_000;

  private final TurnContext turn;
  private final PartitionMemory memory;

  /// The places of the jobs that this turn parks, by the positions that they leave.
  private final Map<Long, Long> parking = new HashMap<>();

  /// The records as this turn sees them, by [ParkedJobRecord#hash]. A null value means that the
  /// group has none.
  private final Map<KeyHash, @Nullable KeyEntry> records = new HashMap<>();

  // What was read for the assignment, by position.
  private final Map<Long, KeyHash> groupsOfCandidates = new HashMap<>();
  private final Map<Long, ItemHead> jobs = new HashMap<>();

  /// A job that leaves the position `from`.
  ///
  /// @param to its new row, or null if it has ended
  public record Change(ItemFlow flow, long from, @Nullable ItemHead to) {}

  public ParkedJobs(TurnContext turn) {
    this.turn = turn;
    memory = turn.memory();
  }

  /// Whether the partition may have stored records.
  public static boolean mayExist(PartitionStore store, Opened opened) {
    return !store
        .keysBetween(opened, ParkedJobRecord.START.hash(), KeyKind.PARKED_JOB.last(), 1)
        .isEmpty();
  }

  /// Decides whether to park a job that has just left `lease`. If so, the caller must delay it.
  public boolean tryPark(ItemHead job, @Nullable Lease lease) {
    FlowControl flow = memory.flow();
    SubqueueWindow behind = flow.subqueues.find(job.subqueue());
    // An imported lease has not passed the check, so its group may already have a parked job.
    boolean wasChecked = lease != null && !lease.client.isEmpty();
    boolean parks =
        wasChecked
            && flow.groups.hasManyMarkers()
            && (behind == null || behind.rows.isEmpty())
            && flow.groups
                .delivered(job.subqueue())
                .allMatch(one -> one.position() == job.position());
    if (parks) {
      parking.put(job.position(), flow.groups.place(job.position()));
      memory.chains.hasParkedJobs = true;
      turn.useJobFormat();
    }
    return parks;
  }

  /// Writes, updates and deletes the records for the turn's changes.
  public void follow(List<Change> changes) {
    read(changes.stream().map(change -> ParkedJobRecord.hash(change.flow())).toList());
    changes.forEach(this::follow);
  }

  private void follow(Change change) {
    KeyHash group = ParkedJobRecord.hash(change.flow());
    ParkedJobRecord stored = record(group);
    Long place = parking.remove(change.from());
    if (stored != null && stored.position() == change.from()) {
      place = stored.place();
      delete(group);
    }
    boolean wasBlocking = memory.flow().unblock(change.from());
    ItemHead row = change.to();
    if (place == null || row == null) {
      return;
    }
    if (wasBlocking && row.isQueued()) {
      // At the limit on markers, only a group that has one is served.
      memory.flow().moveForward(row, place, turn.changes());
    } else {
      KeyHash free = turn.changes().removes(group) ? group.twin() : group;
      KeyEntry key = new ParkedJobRecord(row.position(), place).encode(free);
      turn.changes().addKey(key);
      records.put(group, key);
    }
  }

  /// Whether a parked job has to run before `candidate`, which may be that job itself. In that case
  /// the group is now blocked or has the job at its front, and the caller must choose again.
  ///
  /// @param upcoming returns about as many later candidates as its argument says
  boolean precede(ItemHead candidate, IntFunction<Stream<ItemHead>> upcoming) {
    if (!groupsOfCandidates.containsKey(candidate.position())) {
      int ahead = Math.clamp(groupsOfCandidates.size(), READ_AHEAD_MIN, READ_AHEAD_MAX);
      readCandidates(Stream.concat(Stream.of(candidate), upcoming.apply(ahead)));
    }
    KeyHash group = requireNonNull(groupsOfCandidates.get(candidate.position()));
    ParkedJobRecord stored = record(group);
    ItemHead job =
        stored == null
            ? null
            : jobs.getOrDefault(stored.position(), memory.damage.head(stored.position()));
    if (stored == null || job == null || !turn.rows().waits(job)) {
      delete(group);
      return false;
    }
    if (job.isQueued() && !memory.damage.has(job.position())) {
      delete(group);
      memory.flow().moveForward(job, stored.place(), turn.changes());
    } else {
      memory.flow().block(candidate.subqueue(), job);
    }
    return true;
  }

  private void readCandidates(Stream<ItemHead> candidates) {
    List<Long> positions = candidates.filter(ItemHead::hasGroup).map(ItemHead::position).toList();
    Map<Long, ItemFlow> flows = turn.rows().flows(positions);
    List<KeyHash> groups = new ArrayList<>();
    for (long position : positions) {
      groups.add(ParkedJobRecord.hash(flows.getOrDefault(position, ItemFlow.PLAIN)));
      groupsOfCandidates.put(position, groups.getLast());
    }
    jobs.putAll(turn.rows().heads(positionsIn(groups).toList()));
  }

  /// Returns the parked jobs in the groups of `items`, and those that this turn has parked. Must be
  /// called during the turn's commands.
  public Map<ItemFlow, ItemHead> find(List<ItemFlow> items) {
    List<Long> positions =
        Stream.concat(
                positionsIn(items.stream().map(ParkedJobRecord::hash).toList()),
                parking.keySet().stream())
            .map(turn.chain()::currentPosition)
            .toList();
    Map<Long, ItemFlow> flows = turn.rows().flows(positions);
    Map<ItemFlow, ItemHead> found = new HashMap<>();
    for (ItemHead job : turn.rows().heads(positions).values()) {
      if (job.isUnfinished()
          && turn.rows().waits(job)
          && (job.isScheduled() || !turn.isExpired(job))) {
        found.put(flows.getOrDefault(job.position(), ItemFlow.PLAIN), job);
      }
    }
    return found;
  }

  private Stream<Long> positionsIn(List<KeyHash> groups) {
    read(groups);
    return groups.stream()
        .flatMap(group -> Stream.ofNullable(record(group)))
        .map(ParkedJobRecord::position);
  }

  private void read(List<KeyHash> groups) {
    List<KeyHash> unknown = groups.stream().filter(group -> !records.containsKey(group)).toList();
    if (!unknown.isEmpty()) {
      Set<KeyHash> hashes = new HashSet<>(unknown);
      unknown.forEach(group -> hashes.add(group.twin()));
      Map<KeyHash, KeyEntry> stored = turn.rows().keysFrom(KeyEntry.KEPT, hashes);
      unknown.forEach(
          group -> records.put(group, stored.getOrDefault(group, stored.get(group.twin()))));
    }
  }

  private @Nullable ParkedJobRecord record(KeyHash group) {
    KeyEntry key = records.get(group);
    return key == null ? null : ParkedJobRecord.decode(key);
  }

  private void delete(KeyHash group) {
    KeyEntry key = records.put(group, null);
    if (key != null) {
      turn.changes().removeKey(key.hash());
    }
  }
}
