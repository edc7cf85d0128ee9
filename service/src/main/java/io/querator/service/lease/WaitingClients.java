package io.querator.service.lease;

import io.querator.cluster.NodeId;
import io.querator.service.lease.LeasePeers.Answer;
import io.querator.storage.Micros;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The registrar's list of waiting clients, for the queues whose first partition this node owns.
/// [WaiterRegistrations] describes the protocol. Thread-safe.
///
/// An entry may be out of date. Before a request is rejected because of an entry, the entry's node
/// is therefore asked whether the client is still waiting there.
public final class WaitingClients {
  /// The maximum number of entries. Further clients are not recorded, and are allowed to wait.
  private static final int MAX = 100_000;

  /// Expired entries are only purged when there are at least this many entries, and at most once
  /// per [#PURGE_MICROS].
  private static final int PURGE_MIN = 1_000;

  private static final long PURGE_MICROS = 1_000_000;

  private final InstantSource clock;
  private final Holders holders;
  private final Map<Key, Place> places = new ConcurrentHashMap<>();
  private volatile int purgeAt = PURGE_MIN;
  private volatile long purgedAt;

  /// Asks the node on which a client is recorded as waiting.
  @FunctionalInterface
  public interface Holders {
    /// Returns whether `call` may wait although its client is recorded as waiting on `node`. See
    /// [WaiterRegistrations#yields].
    ///
    /// @param node the node to ask, or null for this node
    Answer yields(@Nullable NodeId node, WaitingCall call);
  }

  private record Key(String queue, String client) {
    static Key of(WaitingCall call) {
      return new Key(call.queue(), call.client());
    }
  }

  /// An entry in the list. Times are microseconds since 1970.
  ///
  /// @param node the node on which the request waits, or null for this node
  private record Place(@Nullable NodeId node, long token, long begun, long until) {
    boolean isOn(@Nullable NodeId other) {
      return Objects.equals(node, other);
    }

    /// Returns whether `other` replaces this entry, because this entry has expired or `other` is a
    /// later request on the same node. A node only admits a client's request after the previous one
    /// has ended.
    boolean isFollowedBy(Place other, long now) {
      return until < now || isOn(other.node) && begun <= other.begun;
    }
  }

  public WaitingClients(InstantSource clock, Holders holders) {
    this.clock = clock;
    this.holders = holders;
  }

  /// Registers a request that waits on `node`.
  ///
  /// @param node null for this node
  /// @return `NO` if the client has an earlier request waiting on another node, or `UNKNOWN` if
  ///   that node is unreachable but has not left the cluster
  public Answer begin(@Nullable NodeId node, WaitingCall call) {
    long now = Micros.of(clock.instant());
    purge(now);
    Key key = Key.of(call);
    Place mine = new Place(node, call.token(), call.begun(), call.until());
    while (places.size() < MAX) {
      Place kept =
          places.merge(
              key, mine, (before, after) -> before.isFollowedBy(after, now) ? after : before);
      if (kept.isOn(node)) {
        return Answer.YES;
      }
      Answer yields = holders.yields(kept.node(), call);
      if (yields != Answer.YES) {
        return yields;
      }
      places.remove(key, kept);
    }
    return Answer.YES;
  }

  private void purge(long now) {
    if (places.size() >= purgeAt && now - purgedAt >= PURGE_MICROS) {
      purgedAt = now;
      places.values().removeIf(place -> place.until() < now);
      purgeAt = Math.clamp(2L * places.size(), PURGE_MIN, MAX);
    }
  }

  /// Removes the entry of a request that has stopped waiting on `node`.
  ///
  /// @param node null for this node
  public void end(@Nullable NodeId node, String queue, String client, long token) {
    places.computeIfPresent(
        new Key(queue, client),
        (_, place) -> place.isOn(node) && place.token() == token ? null : place);
  }
}
