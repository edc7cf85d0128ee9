package io.querator.cluster;

import io.querator.cluster.OwnershipCommand.Define;
import io.querator.cluster.OwnershipCommand.Evict;
import io.querator.cluster.OwnershipCommand.PartitionDefinition;
import io.querator.cluster.OwnershipCommand.Tick;
import io.querator.storage.PartitionKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// What the node that leads writes into the log, for as long as it leads: what it heard in one
/// tick, at once if somebody has news, else when the next one is due.
///
/// Each tick is a write to the disk of every seed. While the table is at rest and all members say
/// what it knows, one tick stands for seconds; it comes at once when a member falls silent.
///
/// For one thread at a time.
public final class Controller {
  /// Every so often time passes in the table.
  public static final long TICK_NANOS = 200_000_000;

  /// Every so often it does at rest.
  static final long REST_NANOS = 5_000_000_000L;

  /// The end of a rest may take 300 ms from a lease, which a shorter one cannot spare.
  private static final long REST_LEASE_MIN_MILLIS = 1_000;

  /// A member that has not been heard of for so long has missed a renewal.
  static final long SILENCE_NANOS = 400_000_000;

  /// News wait so long for more of them, so that many nodes cost few commands.
  static final long NEWS_NANOS = 5_000_000;

  /// Reports cause a tick at most once in this time per partition, which is 100 ms for 100,000
  /// partitions. Every seed may have to plan the whole table again for such a tick, and every node
  /// is sent the changes.
  static final long TICK_GAP_NANOS_PER_PARTITION = 1_000;

  /// A port that refuses so often in a row belongs to no process any more.
  static final int REFUSALS = 2;

  /// How many processes' refusals are remembered.
  private static final int REFUSING_MAX = 256;

  private static final int NANOS_PER_MILLI = 1_000_000;

  private final UUID id;
  private final long leaseMillis;
  private final Map<NodeId, Renewal> heard = new LinkedHashMap<>();
  private final Map<UUID, Integer> refusals = new HashMap<>();
  private final Map<NodeId, Long> heardAt = new HashMap<>();
  private final long beganAt;
  private long tickedAt;
  private long newsAt = Long.MAX_VALUE;
  private long tickGapNanos;

  /// The table, while it is at rest.
  private @Nullable OwnershipView resting;

  /// Whether all that was heard since the last tick is known to the table at rest.
  private boolean routine = true;

  /// @param id fresh each time that a node begins to lead
  /// @param leaseMillis for how long a renewal holds
  /// @param nowNanos of a clock that never goes back, as everywhere here
  public Controller(UUID id, long leaseMillis, long nowNanos) {
    this.id = id;
    this.leaseMillis = leaseMillis;
    beganAt = nowNanos;
    tickedAt = nowNanos;
  }

  /// What the table is like now.
  ///
  /// @param atRest see [OwnershipTable#isAtRest]
  public void follow(OwnershipView view, boolean atRest) {
    boolean mayRest =
        atRest
            && leaseMillis >= REST_LEASE_MIN_MILLIS
            && id.equals(view.controller())
            && view.members().stream().allMatch(one -> one.endsWithin(view.now(), leaseMillis));
    resting = mayRest ? view : null;
    tickGapNanos = view.partitions().size() * TICK_GAP_NANOS_PER_PARTITION;
  }

  /// A renewal has arrived. A later one of the same node replaces it, and repeats what is news.
  public void heard(Renewal renewal, long nowNanos) {
    refusals.remove(renewal.incarnation());
    heard.put(renewal.node(), renewal);
    heardAt.put(renewal.node(), nowNanos);
    routine &= resting != null && renewal.isKnownTo(resting);
    if (!renewal.reports().isEmpty()) {
      newsAt = Math.min(newsAt, nowNanos);
    }
  }

  /// Whether nothing that was heard since the last tick brings the next one nearer.
  public boolean rests() {
    return resting != null && routine;
  }

  /// Whether a node has missed a renewal, or has sent none to this leader yet. An election usually
  /// means that a node has died, so a new leader checks the nodes' ports without waiting.
  public boolean isSilent(NodeId node, long nowNanos) {
    return !heardAt.containsKey(node) || nowNanos - heardAt(node) >= SILENCE_NANOS;
  }

  private long heardAt(NodeId node) {
    return heardAt.getOrDefault(node, beganAt);
  }

  /// How long until [#tick] should be called, if nothing more is heard.
  public long waitNanos(long nowNanos) {
    long due = tickedAt + TICK_NANOS - nowNanos;
    if (resting != null && routine) {
      long rest = tickedAt + REST_NANOS - nowNanos;
      for (Member member : resting.members()) {
        rest = Math.min(rest, heardAt(member.id()) + SILENCE_NANOS - nowNanos);
      }
      return Math.max(0, Math.max(due, rest));
    }
    long news =
        newsAt == Long.MAX_VALUE
            ? due
            : Math.max(newsAt + NEWS_NANOS, tickedAt + tickGapNanos) - nowNanos;
    return Math.max(0, Math.min(due, news));
  }

  /// What was heard since the last one.
  public Tick tick(long nowNanos) {
    long elapsed = Math.max(0, nowNanos - tickedAt - heldBackNanos(nowNanos)) / NANOS_PER_MILLI;
    // what is less than a millisecond counts next time
    tickedAt += elapsed * NANOS_PER_MILLI;
    newsAt = Long.MAX_VALUE;
    Tick tick = new Tick(id, elapsed, leaseMillis, List.copyOf(heard.values()));
    heard.clear();
    routine = true;
    return tick;
  }

  /// How much of a rest is left to the next tick. The oldest renewal may be a member's last, whose
  /// lease must begin as with ticks all the time: on average half a tick after it came.
  private long heldBackNanos(long nowNanos) {
    long oldest = heard.keySet().stream().mapToLong(this::heardAt).min().orElse(nowNanos);
    return rests() ? Math.max(0, nowNanos - oldest - TICK_NANOS / 2) : 0;
  }

  /// A node's port refuses connections.
  ///
  /// @return what to do once it has refused often enough
  public Optional<Evict> refused(NodeId node, UUID incarnation) {
    if (refusals.size() == REFUSING_MAX) {
      refusals.clear();
    }
    if (refusals.merge(incarnation, 1, Integer::sum) < REFUSALS) {
      return Optional.empty();
    }
    refusals.remove(incarnation);
    return Optional.of(new Evict(node, incarnation));
  }

  /// What makes the table know the partitions that there are.
  ///
  /// @return empty if it does
  public static Optional<Define> define(
      OwnershipView view, Collection<PartitionDefinition> partitions) {
    Set<PartitionKey> known = new HashSet<>();
    view.partitions().forEach(partition -> known.add(partition.key()));
    List<PartitionDefinition> added = new ArrayList<>();
    Set<PartitionKey> wanted = new HashSet<>();
    for (PartitionDefinition partition : partitions) {
      wanted.add(partition.key());
      if (!known.contains(partition.key())) {
        added.add(partition);
      }
    }
    List<PartitionKey> removed =
        view.partitions().stream()
            .map(Ownership::key)
            .filter(key -> !wanted.contains(key))
            .toList();
    return added.isEmpty() && removed.isEmpty()
        ? Optional.empty()
        : Optional.of(new Define(added, removed));
  }
}
