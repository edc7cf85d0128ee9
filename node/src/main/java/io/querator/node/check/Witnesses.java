package io.querator.node.check;

import com.google.protobuf.InvalidProtocolBufferException;
import io.querator.cluster.Member;
import io.querator.cluster.NodeId;
import io.querator.cluster.link.ControlPlane;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.link.PeerLink;
import io.querator.node.check.Testimony.Kind;
import io.querator.node.peer.message.Wire;
import io.querator.storage.Markers.Marker;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Asks other nodes whether they can read a marker. Thread-safe.
final class Witnesses {
  static final String SUBJECT = "cluster/marker";

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /// How many members are asked besides the seed nodes. The oldest ones are chosen.
  private static final int MEMBERS_MAX = 4;

  private final NodeId node;
  private final Set<NodeId> seeds;
  private final PeerLink link;
  private final Supplier<List<Member>> members;
  private final Executor callers = ControlPlane.pool("marker-message");

  Witnesses(NodeId node, Set<NodeId> seeds, PeerLink link, Supplier<List<Member>> members) {
    this.node = node;
    this.seeds = seeds;
    this.link = link;
    this.members = members;
  }

  NodeId node() {
    return node;
  }

  /// Blocks until all nodes have answered, or for [#TIMEOUT] at most. If calls are waiting for the
  /// result, the first confirmed node that has read the marker is enough.
  ///
  /// @param storage as in [Wire.MarkerQuery]
  Comparison compare(String storage, Marker marker, Standing own) {
    byte[] query =
        Wire.MarkerQuery.newBuilder()
            .setStorage(storage)
            .setId(marker.id().toString())
            .setMillis(marker.millis())
            .build()
            .toByteArray();
    boolean urgent = !own.isUsable() && !(own instanceof Standing.Mismatch);
    List<NodeId> others = others();
    Map<NodeId, Testimony> answers = new ConcurrentHashMap<>();
    answers.put(node, new Testimony(Kind.SAME, own.confirmedMillis(System.nanoTime())));
    AtomicInteger open = new AtomicInteger(others.size());
    CompletableFuture<Boolean> enough = new CompletableFuture<>();
    for (NodeId other : others) {
      answers.put(other, new Testimony(Kind.UNKNOWN));
      callers.execute(() -> {
        Testimony answer = ask(other, query, own);
        answers.put(other, answer);
        if (open.decrementAndGet() == 0
            || (urgent && answer.kind() == Kind.SAME && answer.confirmedMillis() > 0)) {
          enough.complete(true);
        }
      });
    }
    if (!others.isEmpty()) {
      enough.completeOnTimeout(false, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
    }
    return new Comparison(seeds, Map.copyOf(answers));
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

  private Testimony ask(NodeId other, byte[] query, Standing own) {
    try {
      return decode(Wire.MarkerAnswer.parseFrom(link.call(other, SUBJECT, query, TIMEOUT)), own);
    } catch (PeerException e) {
      return new Testimony(
          switch (e.kind()) {
            case REFUSED -> Kind.DOWN;
            case NOT_UNDERSTOOD -> Kind.ABSTAINS;
            case NOT_EXECUTED, UNKNOWN -> Kind.UNKNOWN;
          });
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a malformed answer from " + other, e);
    }
  }

  private static Testimony decode(Wire.MarkerAnswer answer, Standing own) {
    // A starting node knows no members, so it may not have asked the node that prevails.
    if (own instanceof Standing.Unproven && answer.getFound() && answer.getOverruled()) {
      return new Testimony(Kind.UNKNOWN);
    }
    return answer.getLacksStorage()
        ? new Testimony(Kind.ABSTAINS)
        : new Testimony(
            answer.getFound() ? Kind.SAME : Kind.DIFFERENT, answer.getConfirmedMillis());
  }
}
