package io.querator.node.check;

import com.google.protobuf.InvalidProtocolBufferException;
import io.querator.cluster.Member;
import io.querator.cluster.NodeId;
import io.querator.cluster.link.ControlPlane;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.link.PeerLink;
import io.querator.node.check.MarkerReport.Kind;
import io.querator.node.peer.message.Wire;
import io.querator.storage.Markers;
import io.querator.storage.Markers.Marker;
import io.querator.storage.StorageException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Asks other nodes whether they can read a marker. Thread-safe.
final class Witnesses {
  static final String SUBJECT = "cluster/marker";

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /// How long a serving node waits for a node whose last answer has timed out.
  private static final Duration HANGING_WAIT = Duration.ofMillis(250);

  /// How many members are asked besides the seed nodes. The oldest ones are chosen.
  private static final int MEMBERS_MAX = 4;

  private final NodeId node;
  private final Set<NodeId> seeds;
  private final PeerLink link;
  private final Supplier<List<Member>> members;
  private final Timer timer;
  private final Map<String, Set<NodeId>> hangingByStorage = new ConcurrentHashMap<>();
  private final Executor callers = ControlPlane.pool("marker-message");

  /// Measures the wait for one answer.
  @FunctionalInterface
  interface Timer {
    /// Returns a future that completes when the time is over.
    CompletableFuture<?> after(Duration time);
  }

  Witnesses(NodeId node, Set<NodeId> seeds, PeerLink link, Supplier<List<Member>> members) {
    this(node, seeds, link, members, Witnesses::after);
  }

  Witnesses(
      NodeId node, Set<NodeId> seeds, PeerLink link, Supplier<List<Member>> members, Timer timer) {
    this.timer = timer;
    this.node = node;
    this.seeds = seeds;
    this.link = link;
    this.members = members;
  }

  private static CompletableFuture<?> after(Duration time) {
    return new CompletableFuture<Boolean>()
        .completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS);
  }

  NodeId node() {
    return node;
  }

  /// Blocks until all nodes have answered, or for [#TIMEOUT] at most. If calls are waiting for the
  /// result, the first confirmed node that has read the marker is enough.
  ///
  /// @param storage as in [Wire.MarkerQuery]
  /// @param markers those of this node's database
  Comparison compare(String storage, Marker marker, IdentityStatus own, Markers markers) {
    boolean serves =
        !(own instanceof IdentityStatus.Unproven || own instanceof IdentityStatus.Mismatch);
    byte[] query =
        Wire.MarkerQuery.newBuilder()
            .setStorage(storage)
            .setId(marker.id().toString())
            .setMillis(marker.millis())
            .setAcceptsLastMarker(!serves)
            .build()
            .toByteArray();
    boolean urgent = !own.isUsable() && !(own instanceof IdentityStatus.Mismatch);
    List<NodeId> others = others();
    Map<NodeId, MarkerReport> answers = new ConcurrentHashMap<>();
    answers.put(node, new MarkerReport(Kind.SAME, own.confirmedMillis(System.nanoTime())));
    Set<NodeId> hanging =
        hangingByStorage.computeIfAbsent(storage, _ -> ConcurrentHashMap.newKeySet());
    hanging.retainAll(others);
    Map<NodeId, CompletableFuture<Boolean>> waits = new HashMap<>();
    CompletableFuture<Boolean> enough = new CompletableFuture<>();
    for (NodeId other : others) {
      Duration limit = serves && hanging.contains(other) ? HANGING_WAIT : TIMEOUT;
      CompletableFuture<Boolean> answered = new CompletableFuture<>();
      waits.put(other, answered);
      var _ = timer.after(limit).thenRun(() -> answered.complete(false));
      answers.put(other, new MarkerReport(Kind.UNKNOWN));
      callers.execute(() -> {
        long asked = System.nanoTime();
        MarkerReport answer = ask(other, query, own, markers);
        if (answer.kind() == Kind.UNKNOWN && System.nanoTime() - asked > TIMEOUT.toNanos() / 2) {
          hanging.add(other);
        } else {
          hanging.remove(other);
        }
        answers.put(other, answer);
        answered.complete(true);
        if (urgent && answer.kind() == Kind.SAME && answer.confirmedMillis() > 0) {
          enough.complete(true);
        }
      });
    }
    CompletableFuture.anyOf(
            enough, CompletableFuture.allOf(waits.values().toArray(CompletableFuture<?>[]::new)))
        .join();
    // The next round can begin just before a call of this round reports its timeout.
    waits.forEach((other, answered) -> {
      if (!answered.getNow(true) && new MarkerReport(Kind.UNKNOWN).equals(answers.get(other))) {
        hanging.add(other);
      }
    });
    return new Comparison(seeds, Map.copyOf(answers));
  }

  boolean areAllSeeds() {
    return seeds.containsAll(others());
  }

  /// Returns the nodes to ask.
  List<NodeId> others() {
    Stream<NodeId> oldest =
        members.get().stream()
            .sorted(Comparator.comparingLong(Member::storageSince))
            .map(Member::id)
            .filter(id -> !seeds.contains(id))
            .limit(MEMBERS_MAX);
    return Stream.concat(seeds.stream(), oldest).filter(id -> !id.equals(node)).toList();
  }

  private MarkerReport ask(NodeId other, byte[] query, IdentityStatus own, Markers markers) {
    try {
      Wire.MarkerAnswer answer =
          Wire.MarkerAnswer.parseFrom(link.call(other, SUBJECT, query, TIMEOUT));
      if (answer.getLastId().isEmpty()) {
        return decode(answer, own);
      }
      Marker last = new Marker(UUID.fromString(answer.getLastId()), answer.getLastMillis());
      return new MarkerReport(
          markers.contains(last) ? Kind.LAST_MARKER_FOUND : Kind.LAST_MARKER_MISSING);
    } catch (StorageException reportedByTheRound) {
      return new MarkerReport(Kind.UNKNOWN);
    } catch (PeerException e) {
      return new MarkerReport(
          switch (e.kind()) {
            case REFUSED -> Kind.DOWN;
            case NOT_EXECUTED, NOT_UNDERSTOOD, UNKNOWN -> Kind.UNKNOWN;
          });
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a malformed answer from " + other, e);
    }
  }

  private static MarkerReport decode(Wire.MarkerAnswer answer, IdentityStatus own) {
    // A starting node knows no members, so it may not have asked the node that prevails.
    if (own instanceof IdentityStatus.Unproven && answer.getFound() && answer.getOverruled()) {
      return new MarkerReport(Kind.UNKNOWN);
    }
    return answer.getLacksStorage()
        ? new MarkerReport(Kind.ABSTAINS)
        : new MarkerReport(
            answer.getFound() ? Kind.SAME : Kind.DIFFERENT, answer.getConfirmedMillis());
  }
}
