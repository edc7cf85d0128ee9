package io.querator.cluster.member;

import static java.util.Objects.requireNonNull;

import io.querator.cluster.NodeId;
import io.querator.cluster.atomix.RaftSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;

/// How a process takes part.
///
/// @param incarnation fresh for each start of the process
/// @param api where clients reach it, `host:port`
/// @param peer where other nodes reach it, `host:port`
/// @param seeds the nodes that keep the table, the same for all; this one may be none of them
/// @param directory for Raft's log, where this node is a seed
/// @param lease for how long a renewal holds, in [500 ms, 1 min]
/// @param electionTimeout see [RaftSettings]; of no meaning where there is one seed
/// @param featureLevel what this program can do, rising with its versions
/// @param version of this program, for people
public record MemberSettings(
    NodeId node,
    UUID incarnation,
    String api,
    String peer,
    Set<NodeId> seeds,
    Path directory,
    Duration lease,
    Duration electionTimeout,
    int featureLevel,
    String version) {
  /// Twice the worst pause of a quiet machine.
  public static final Duration LEASE = Duration.ofMillis(1_500);

  private static final Duration LEASE_MIN = Duration.ofMillis(500);
  private static final Duration LEASE_MAX = Duration.ofMinutes(1);

  /// Of the election time-out.
  private static final int HEARTBEAT_PERCENT = 32;

  public MemberSettings {
    requireNonNull(node, "node");
    requireNonNull(incarnation, "incarnation");
    requireNonNull(api, "api");
    requireNonNull(peer, "peer");
    requireNonNull(directory, "directory");
    requireNonNull(electionTimeout, "electionTimeout");
    requireNonNull(version, "version");
    seeds = Set.copyOf(seeds);
    if (seeds.isEmpty()) {
      throw new IllegalArgumentException("a cluster needs a seed");
    }
    if (lease.compareTo(LEASE_MIN) < 0 || lease.compareTo(LEASE_MAX) > 0) {
      throw new IllegalArgumentException("lease out of range: " + lease);
    }
  }

  boolean isSeed() {
    return seeds.contains(node);
  }

  RaftSettings raft() {
    // the only seed has nobody whose silence could mean something
    Duration silence = seeds.size() == 1 ? RaftSettings.ELECTION_TIMEOUT_MIN : electionTimeout;
    Duration heartbeat = silence.multipliedBy(HEARTBEAT_PERCENT).dividedBy(100);
    return new RaftSettings(node, seeds, directory, silence, heartbeat, RaftSettings.SEGMENT_BYTES);
  }
}
