package io.querator.cluster;

import io.querator.cluster.Failover.Cause;
import io.querator.cluster.Ownership.State;
import io.querator.cluster.OwnershipCommand.BeginGeneration;
import io.querator.cluster.OwnershipCommand.Define;
import io.querator.cluster.OwnershipCommand.Drain;
import io.querator.cluster.OwnershipCommand.Evict;
import io.querator.cluster.OwnershipCommand.Leave;
import io.querator.cluster.OwnershipCommand.PartitionDefinition;
import io.querator.cluster.OwnershipCommand.Swap;
import io.querator.cluster.OwnershipCommand.Tick;
import io.querator.cluster.OwnershipList.Change;
import io.querator.cluster.Renewal.Fate;
import io.querator.cluster.Renewal.Report;
import io.querator.storage.PartitionKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The state machine that assigns partitions to nodes. Every seed node has a replica.
///
/// The table decides which node *should* own a partition, and the database prevents other nodes
/// from writing to it. The table has its own clock, which only ticks advance. A command that does
/// not apply is ignored instead of causing an exception, because a replica that throws would
/// diverge from the others.
///
/// Not thread-safe.
public final class OwnershipTable {
  /// The most that a tick advances the clock, so that a pause of the leader expires nothing.
  public static final long ELAPSED_MAX_MILLIS = 300;

  /// The limit for a tick that cannot expire anything, because the table [#isAtRest] and the tick
  /// renews every member.
  static final long REST_MAX_MILLIS = 60_000;

  /// A partition that is not released within this time is reassigned anyway. The database fences
  /// the old owner. A live owner gets more time; see [ReleaseWait].
  public static final long RELEASE_MAX_MILLIS = 5_000;

  /// How many departed processes are remembered, so that their late heartbeats can be ignored.
  private static final int LEFT_MAX = 64;

  /// How many failovers are remembered.
  static final int FAILOVERS_MAX = 16;

  private final SortedMap<NodeId, Member> members = new TreeMap<>();
  private final SortedMap<PartitionKey, Ownership> partitions = new TreeMap<>();
  private final SortedMap<NodeId, Failures> failures = new TreeMap<>();

  /// The processes that are being drained. An entry survives a temporary loss of heartbeats.
  private final SortedMap<NodeId, UUID> draining = new TreeMap<>();

  private final List<UUID> left = new ArrayList<>();
  private final List<Failover> failovers = new ArrayList<>();
  private long moves;
  private long generation;
  private long index;
  private long changedAt;
  private long now;
  private @Nullable UUID controller;

  /// The eligible nodes of the last plan. Together with `changed`, this shows whether a new plan is
  /// needed. Neither is part of the replicated state, because planning again has no effect.
  private SortedSet<NodeId> plannedFor = new TreeSet<>();

  private boolean changed = true;

  /// The last plan, while some of its moves are held back. Not part of the state.
  private SortedMap<PartitionKey, NodeId> plan = new TreeMap<>();

  /// Whether the current command has changed anything besides membership leases.
  private boolean touched;

  /// How many of [#partitions] are [State#RELEASING].
  private int releasing;

  /// How many of [#partitions] are [State#SERVING].
  private int serving;

  /// Derived from [#partitions].
  private final HomeCounts homes = new HomeCounts();

  /// The partitions of the last view. Not part of the state.
  private OwnershipList listed = OwnershipList.EMPTY;

  /// The partitions that have changed since the last view. Not part of the state.
  private final SortedSet<PartitionKey> unlisted = new TreeSet<>();

  /// Applies the next command of the Raft log.
  ///
  /// @param at the command's log index, which increases with each call
  public void apply(long at, OwnershipCommand command) {
    index = at;
    touched = false;
    switch (command) {
      case BeginGeneration(var next) -> beginGeneration(next);
      case Tick tick -> tick(tick);
      case Drain(var node, var on) -> drain(node, on);
      case Leave(var node, var incarnation) -> leave(node, incarnation);
      case Evict(var node, var incarnation) -> fail(node, incarnation, Cause.REFUSED);
      case Define(var added, var removed) -> define(added, removed);
      case Swap swap -> swap(swap);
    }
    assign();
    if (touched) {
      changedAt = at;
    }
  }

  private void touch() {
    changed = true;
    touched = true;
  }

  // Commands

  private void beginGeneration(long next) {
    if (next > generation) {
      generation = next;
      touch();
    }
  }

  private void tick(Tick tick) {
    boolean rested = isAtRest() && renewsAll(tick);
    now += Math.clamp(tick.elapsedMillis(), 0, rested ? REST_MAX_MILLIS : ELAPSED_MAX_MILLIS);
    long until = now + Math.max(0, tick.leaseMillis());
    if (!tick.controller().equals(controller)) {
      controller = tick.controller();
      members.replaceAll((_, member) -> member.until(Math.max(member.leaseUntil(), until)));
    }
    Set<PartitionKey> served = new HashSet<>();
    tick.renewals().forEach(renewal -> renew(renewal, until, served));
    notWaiting(served);
    for (Member member : new ArrayList<>(members.values())) {
      if (member.leaseUntil() <= now) {
        fail(member.id(), member.incarnation(), Cause.SILENT);
      }
    }
    failures.values().removeIf(failure -> failure.isForgotten(now));
    // Forget draining nodes that have not come back.
    draining.keySet().removeIf(node -> !members.containsKey(node) && !failures.containsKey(node));
    if (releasing > 0) {
      List<Ownership> late = partitions.values().stream().filter(this::isLate).toList();
      late.forEach(partition -> put(partition.freed(now)));
    }
  }

  /// Whether the tick gives every member a lease that ends no earlier than its current lease.
  private boolean renewsAll(Tick tick) {
    Set<UUID> renewed = new HashSet<>();
    tick.renewals().forEach(renewal -> renewed.add(renewal.incarnation()));
    return allMembers(
        one -> renewed.contains(one.incarnation()) && one.endsWithin(now, tick.leaseMillis()));
  }

  /// Uses no stream, because a start may replay 100,000 ticks before the JVM is warm.
  private boolean allMembers(Predicate<Member> condition) {
    for (Member member : members.values()) {
      if (!condition.test(member)) {
        return false;
      }
    }
    return true;
  }

  private boolean isLate(Ownership partition) {
    return isReleasing(partition) && now - partition.since() >= RELEASE_MAX_MILLIS;
  }

  /// @param served collects the partitions that the heartbeat reports as opened
  private void renew(Renewal renewal, long until, Set<PartitionKey> served) {
    if (left.contains(renewal.incarnation())) {
      return;
    }
    if (renewal.generation() > generation) {
      beginGeneration(renewal.generation() + 1);
    }
    Member before = members.get(renewal.node());
    if (before != null && !before.incarnation().equals(renewal.incarnation())) {
      fail(before.id(), before.incarnation(), Cause.RESTARTED);
      before = null;
    }
    Member renewed =
        before == null ? Member.of(renewal, now, until) : before.renewed(renewal, now, until);
    members.put(renewal.node(), renewed);
    touched |= before == null || !before.saysTheSameAs(renewed);
    renewal.reports().forEach(report -> report(renewed, report, served));
  }

  private void report(Member by, Report report, Set<PartitionKey> served) {
    Ownership partition = partitions.get(report.partition());
    if (partition == null) {
      return;
    }
    if (report.epoch() > partition.epoch()) {
      partition = partition.seen(report.epoch());
      put(partition);
    }
    if (partition.version() != report.version() || !partition.isOf(by.id(), by.incarnation())) {
      return;
    }
    if (report.fate() == Fate.OPENED) {
      put(partition.opened(report.epoch(), now));
      served.add(partition.key());
    } else {
      release(partition);
    }
  }

  /// Assigns a released partition directly to its intended owner, if that node is still eligible,
  /// so that a new plan cannot send it elsewhere.
  private void release(Ownership partition) {
    NodeId next = partition.next();
    Member to = next != null && eligibility().eligible().contains(next) ? members.get(next) : null;
    if (to == null) {
      put(partition.freed(now));
    } else {
      moves++;
      put(partition.assigned(to, index, now));
    }
  }

  private void drain(NodeId node, boolean on) {
    Member member = members.get(node);
    if (on && member != null && !isDraining(member)) {
      draining.put(node, member.incarnation());
      touch();
    } else if (!on && draining.remove(node) != null) {
      touch();
    }
  }

  private void leave(NodeId node, UUID incarnation) {
    if (remove(node, incarnation, Cause.LEFT)) {
      left.add(incarnation);
      if (left.size() > LEFT_MAX) {
        left.removeFirst();
      }
    }
  }

  /// Removes a member and counts a failure. The process can rejoin if it is still alive.
  private void fail(NodeId node, UUID incarnation, Cause cause) {
    if (remove(node, incarnation, cause)) {
      failures.merge(node, Failures.NONE.more(now), (before, _) -> before.more(now));
    }
  }

  private boolean remove(NodeId node, UUID incarnation, Cause cause) {
    Member member = members.get(node);
    if (member == null || !member.incarnation().equals(incarnation)) {
      return false;
    }
    members.remove(node);
    List<PartitionKey> owned = new ArrayList<>();
    for (Ownership partition : List.copyOf(partitions.values())) {
      if (partition.isOf(node, incarnation)) {
        put(partition.freed(now));
        owned.add(partition.key());
      }
    }
    if (!owned.isEmpty()) {
      begin(new Failover(node, cause, index, member.heardAt(), owned.size(), owned, 0));
    }
    touch();
    return true;
  }

  private void begin(Failover failover) {
    failovers.add(failover);
    if (failovers.size() > FAILOVERS_MAX) {
      failovers.removeFirst();
    }
  }

  private void notWaiting(Set<PartitionKey> keys) {
    if (!keys.isEmpty()) {
      failovers.replaceAll(failover -> failover.without(keys, now));
    }
  }

  private void define(List<PartitionDefinition> added, List<PartitionKey> removed) {
    for (PartitionDefinition definition : added) {
      if (!partitions.containsKey(definition.key())) {
        put(Ownership.free(definition.key(), definition.queue(), 0, now));
      }
    }
    for (PartitionKey key : removed) {
      Ownership before = partitions.remove(key);
      if (before != null) {
        replaced(key, before, null);
      }
    }
    notWaiting(new HashSet<>(removed));
  }

  private void swap(Swap swap) {
    Ownership first = partitions.get(swap.first());
    Ownership second = partitions.get(swap.second());
    if (swap.changedAt() == changedAt
        && isSettled()
        && first != null
        && second != null
        && !Objects.equals(first.owner(), second.owner())) {
      put(first.releasing(Objects.requireNonNull(second.owner()), now));
      put(second.releasing(Objects.requireNonNull(first.owner()), now));
    }
  }

  private void put(Ownership partition) {
    replaced(partition.key(), partitions.put(partition.key(), partition), partition);
  }

  private void replaced(PartitionKey key, @Nullable Ownership before, @Nullable Ownership after) {
    releasing += (isReleasing(after) ? 1 : 0) - (isReleasing(before) ? 1 : 0);
    serving += (isServing(after) ? 1 : 0) - (isServing(before) ? 1 : 0);
    if (before != null) {
      homes.remove(before);
    }
    if (after != null) {
      homes.add(after);
    }
    unlisted.add(key);
    touched = true;
    // A plan depends on where the partitions belong, but not on their states.
    changed |= before == null || after == null || !Objects.equals(before.home(), after.home());
  }

  private static boolean isOwned(@Nullable Ownership partition) {
    return partition != null && partition.state() != State.FREE;
  }

  private static boolean isReleasing(@Nullable Ownership partition) {
    return partition != null && partition.state() == State.RELEASING;
  }

  private static boolean isServing(@Nullable Ownership partition) {
    return partition != null && partition.state() == State.SERVING;
  }

  // Assignment

  private Eligibility eligibility() {
    return new Eligibility(members, failures, this::isDraining, now);
  }

  private boolean isDraining(Member member) {
    return member.incarnation().equals(draining.get(member.id()));
  }

  private void assign() {
    Eligibility eligibility = eligibility();
    SortedSet<NodeId> eligible = eligibility.eligible();
    boolean outdated = changed || !eligible.equals(plannedFor);
    if (generation == 0 || (!outdated && plan.isEmpty())) {
      return;
    }
    if (outdated) {
      plan = Balancer.moves(eligible, partitions.values(), homes);
    }
    changed = false;
    boolean heldBack = false;
    HandOverPace pace = new HandOverPace(members, partitions.values(), this::isDraining, now);
    int movesMax = pace.movesMax(eligible);
    Map<NodeId, Integer> moving =
        plan.keySet().stream().anyMatch(key -> isOwned(partitions.get(key)))
            ? pace.moving()
            : Map.of();
    for (Map.Entry<PartitionKey, NodeId> move : plan.entrySet()) {
      Ownership partition = Objects.requireNonNull(partitions.get(move.getKey()));
      NodeId home = move.getValue();
      switch (partition.state()) {
        case FREE -> assign(partition, home);
        case RELEASING -> put(partition.releasing(home, now));
        case ASSIGNED, SERVING -> {
          if (eligibility.isCutOff(partition.owner())) {
            // The owner cannot release the partition while its database is unreachable, so do not
            // wait. The database will fence its writes.
            assign(partition, home);
          } else if (moving.getOrDefault(home, 0) < movesMax
              && pace.mayMove(partition.owner(), home)) {
            moving.merge(home, 1, Integer::sum);
            put(partition.releasing(home, now));
          } else {
            heldBack = true;
          }
        }
      }
    }
    plannedFor = eligible;
    // Moves that were held back are tried again with each command. They need a new plan only if
    // some other move has started.
    if (!heldBack) {
      changed = false;
      plan = new TreeMap<>();
    }
  }

  private void assign(Ownership partition, NodeId home) {
    put(partition.assigned(Objects.requireNonNull(members.get(home)), index, now));
  }

  // Snapshots

  /// Encodes a snapshot. Tables that have applied the same commands produce equal bytes.
  public byte[] encode() {
    return TableCodec.encode(
        new TableCodec.Contents(
            generation,
            index,
            changedAt,
            now,
            controller,
            List.copyOf(members.values()),
            List.copyOf(partitions.values()),
            List.copyOf(failures.entrySet()),
            List.copyOf(draining.entrySet()),
            List.copyOf(left),
            moves,
            List.copyOf(failovers)));
  }

  /// @throws IllegalArgumentException if the bytes are not an intact result of [#encode]
  public static OwnershipTable decode(byte[] bytes) {
    TableCodec.Contents contents = TableCodec.decode(bytes);
    OwnershipTable table = new OwnershipTable();
    table.generation = contents.generation();
    table.index = contents.index();
    table.changedAt = contents.changedAt();
    table.now = contents.now();
    table.controller = contents.controller();
    contents.members().forEach(member -> table.members.put(member.id(), member));
    contents.partitions().forEach(table::put);
    contents.failures().forEach(entry -> table.failures.put(entry.getKey(), entry.getValue()));
    contents.draining().forEach(entry -> table.draining.put(entry.getKey(), entry.getValue()));
    table.left.addAll(contents.left());
    table.moves = contents.moves();
    table.failovers.addAll(contents.failovers());
    return table;
  }

  // Reading

  private OwnershipList listed() {
    listed =
        listed.with(unlisted.stream().map(key -> new Change(key, partitions.get(key))).toList());
    unlisted.clear();
    return listed;
  }

  /// Whether the passing of time can only expire membership leases. The length of a tick then
  /// affects no other decision.
  public boolean isAtRest() {
    return generation > 0
        && serving == partitions.size()
        && failures.isEmpty()
        && allMembers(this::isCalm);
  }

  /// Whether all partitions are served, and no member is draining, cut off or excluded after a
  /// failure. Only then may partitions be swapped.
  public boolean isSettled() {
    return serving == partitions.size() && eligibility().areAllWell();
  }

  private boolean isCalm(Member member) {
    return member.storageReachable() && now - member.storageSince() >= HandOverPace.CALM_MAX_MILLIS;
  }

  /// Returns an immutable view of the current state.
  public OwnershipView view() {
    return new OwnershipView(
        generation,
        index,
        changedAt,
        now,
        controller,
        List.copyOf(members.values()),
        members.values().stream().filter(this::isDraining).map(Member::id).toList(),
        listed(),
        moves,
        List.copyOf(failovers),
        failures);
  }
}
