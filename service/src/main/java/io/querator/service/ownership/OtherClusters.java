package io.querator.service.ownership;

import io.querator.cluster.Holdings.Decision;
import io.querator.cluster.Member;
import io.querator.service.finding.Finding;
import io.querator.storage.Claim;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recognizes that the nodes of another cluster use the same database schema. One thread reports
/// events, and any thread may read the findings. Times are those of a monotonic clock.
///
/// Losing partitions to an unknown process proves nothing, because this node may have been cut off
/// while that process joined. The sign is a process that takes a partition back after this cluster
/// has overruled it, and that has not been a member in between.
public final class OtherClusters {
  public static final String KIND = "other_cluster";

  /// How long a finding is shown after the other process is known to have been running.
  static final Duration SHOWN = Duration.ofSeconds(30);

  /// How often a node may take partitions back from another cluster. Each time uses an epoch of
  /// every partition. Two rounds of both sides must fit into [#SHOWN].
  static final Duration REOPEN_INTERVAL = Duration.ofSeconds(6);

  /// A process is forgotten when it has taken nothing for this long.
  private static final Duration GAP_MAX = Duration.ofMinutes(5);

  private static final int COMEBACKS_MIN = 2;
  private static final int RIVALS_MAX = 64;

  private static final Comparator<Decision> ORDER =
      Comparator.comparingLong(Decision::generation).thenComparingLong(Decision::version);
  private static final Logger log = LoggerFactory.getLogger(OtherClusters.class);

  private record Key(String storage, UUID incarnation) {}

  /// @param claim the latest known claim of a process that is no member
  /// @param comebacks how often it has taken a partition back since `firstNanos`
  /// @param runningNanos the process was running after this time. That is the time of the loss
  ///   before the last, because an idle node can notice a loss long after the winner has stopped
  private record Rival(
      String storage,
      Claim claim,
      int comebacks,
      long firstNanos,
      long runningNanos,
      long lastNanos) {
    Rival back(Claim next, long nowNanos) {
      return new Rival(storage, next, comebacks + 1, firstNanos, lastNanos, nowNanos);
    }
  }

  private final Map<Key, Rival> rivals = new ConcurrentHashMap<>();

  /// When the partitions that are held back are opened again. Owned by the reporting thread.
  private OptionalLong reopenNanos = OptionalLong.empty();

  /// Records the current members of this cluster.
  public void see(List<Member> members) {
    rivals
        .keySet()
        .removeIf(
            key -> members.stream().anyMatch(one -> one.incarnation().equals(key.incarnation())));
  }

  /// Records that this node has lost a partition that it had open.
  ///
  /// @param own the decision under which this node had opened the partition
  /// @param winner the claim that holds the partition now
  public void lost(String storage, Decision own, Claim winner, long nowNanos) {
    rivals.values().removeIf(rival -> nowNanos - rival.lastNanos() > GAP_MAX.toNanos());
    Key key = new Key(storage, winner.incarnation());
    Rival known = rivals.get(key);
    if (known == null) {
      if (rivals.size() < RIVALS_MAX) {
        rivals.put(key, new Rival(storage, winner, 0, nowNanos, nowNanos, nowNanos));
      }
    } else if (isBetween(own, known.claim(), winner)) {
      Rival rival = known.back(winner, nowNanos);
      rivals.put(key, rival);
      if (rival.comebacks() == COMEBACKS_MIN) {
        log.atError()
            .addKeyValue("storage", storage)
            .addKeyValue("node", winner.owner())
            .addKeyValue("incarnation", winner.incarnation())
            .log("a node of another cluster uses the same database schema");
      }
    }
  }

  /// Returns how long to wait before a lost partition may be claimed again. That is zero unless
  /// another cluster keeps taking this storage's partitions. All waits end together, because a
  /// single claim starts a new generation, which reopens every partition.
  public Duration reopenDelay(String storage, long nowNanos) {
    boolean contested =
        rivals.values().stream()
            .anyMatch(rival ->
                rival.storage().equals(storage)
                    && rival.comebacks() >= COMEBACKS_MIN
                    && nowNanos - rival.lastNanos() < SHOWN.toNanos());
    if (!contested) {
      return Duration.ZERO;
    }
    if (reopenNanos.isEmpty() || reopenNanos.getAsLong() - nowNanos <= 0) {
      reopenNanos = OptionalLong.of(nowNanos + REOPEN_INTERVAL.toNanos());
    }
    return Duration.ofNanos(reopenNanos.getAsLong() - nowNanos);
  }

  private static boolean isBetween(Decision own, Claim earlier, Claim later) {
    return ORDER.compare(decision(earlier), own) < 0 && ORDER.compare(own, decision(later)) <= 0;
  }

  private static Decision decision(Claim claim) {
    return new Decision(claim.generation(), claim.version());
  }

  public List<Finding> findings(long nowNanos) {
    return rivals.values().stream()
        .filter(rival -> rival.comebacks() >= COMEBACKS_MIN)
        .filter(rival -> nowNanos - rival.runningNanos() < SHOWN.toNanos())
        .map(rival -> finding(rival).lasting(Duration.ofNanos(nowNanos - rival.firstNanos())))
        .toList();
  }

  private static Finding finding(Rival rival) {
    return Finding.critical(
            KIND,
            "Node %s (process %s) is not a member of this cluster, but uses the same database schema and keeps taking its partitions."
                .formatted(rival.claim().owner(), rival.claim().incarnation()),
            "Stop that node and its cluster, or give them their own schema. If the nodes should form one cluster, give them the same cluster.seeds.")
        .inStorage(rival.storage());
  }
}
