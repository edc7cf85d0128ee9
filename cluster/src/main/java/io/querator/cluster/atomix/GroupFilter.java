package io.querator.cluster.atomix;

import io.querator.cluster.NodeId;
import io.querator.cluster.atomix.GroupMark.Marked;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.link.PeerLink;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Lets only the Raft messages of this seed's own group pass, in both directions. Thread-safe.
///
/// Atomix takes any two logs for copies of each other, and any sender for a voter. So each message
/// carries a [GroupMark]. The first leader gives the log a random id, and its followers adopt it.
///
/// While a rolling restart changes the seed list, there are two groups. A group holds no election
/// while the other group has a leader, so the new group takes over when the old one has lost its
/// majority. If both groups have a leader, as after a pause, one of the leaders steps down.
final class GroupFilter implements PeerLink {
  /// How long a mark of another group counts. It is longer than an election.
  static final Duration SIGHTING = Duration.ofSeconds(5);

  private static final byte[] REFUSAL = {};

  /// What this seed knows about its own group.
  enum State {
    /// This seed leads, or has just heard from a leader of its group.
    LED,
    /// The group has no leader.
    ELECTING,
    /// The group has no leader and needs this seed's vote, but this seed must not lead. It votes
    /// only for a log that is as long as its own, so its log can block every election.
    BLOCKING,
    /// The group has no leader, and another log of the same seed nodes takes precedence.
    REPLACED
  }

  /// @param leads whether this seed is the Raft leader
  /// @param mayLead see [RaftGroup#leadOnlyIf]
  /// @param clock like [System#nanoTime()]
  /// @param logIds returns a random id for a new log
  record Inputs(
      BooleanSupplier leads, BooleanSupplier mayLead, LongSupplier clock, LongSupplier logIds) {}

  private record Sighting(GroupMark mark, long atNanos) {}

  private final PeerLink link;
  private final LogStore folder;
  private final long seeds;
  private final long ledNanos;
  private final Inputs inputs;
  private final Map<NodeId, Sighting> strangers = new ConcurrentHashMap<>();
  private final CompletableFuture<Boolean> otherLeaderSeen = new CompletableFuture<>();

  /// Changed under this object's lock, together with its file.
  private volatile long log;

  private volatile long followedAt;
  private volatile long askedAt;

  GroupFilter(RaftSettings settings, LogStore folder, PeerLink link, Inputs inputs) {
    this.link = link;
    this.folder = folder;
    this.inputs = inputs;
    String names =
        settings.seeds().stream().map(NodeId::value).sorted().collect(Collectors.joining(","));
    long hash =
        UUID.nameUUIDFromBytes(names.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
    // A shorter list takes precedence, because nothing makes a single voter step down.
    seeds = ((long) settings.seeds().size() << 48) | (hash >>> 16);
    ledNanos = 2 * settings.electionTimeout().toNanos();
    followedAt = now() - ledNanos;
    askedAt = now() - SIGHTING.toNanos();
  }

  /// Reads the id of the log that is in the folder now.
  synchronized void reload() {
    log = folder.logId();
  }

  @Override
  public byte[] call(NodeId to, String subject, byte[] message, Duration timeout) {
    if (!inputs.mayLead().getAsBoolean()) {
      throw refused("this seed must not lead");
    }
    boolean yields =
        isOfElection(subject) ? hasOtherLeader() : otherLeaders().anyMatch(other -> other < seeds);
    if (yields && !otherSeedLists().contains(to)) {
      throw refused("seed nodes with another seed list have a leader");
    }
    if (isOfLeader(subject) && log == GroupMark.NO_LOG) {
      adopt(inputs.logIds().getAsLong());
    }
    Marked answer = GroupMark.split(link.call(to, subject, own().appendTo(message), timeout));
    boolean isForeign = !admits(to, answer.mark());
    // While this seed yields, it calls only to learn the mark, so no answer counts.
    if (isForeign || yields || answer.message().length == 0) {
      throw refused(to + " takes no part in this Raft group");
    }
    return answer.message();
  }

  private static PeerException refused(String why) {
    return new PeerException(PeerException.Kind.NOT_EXECUTED, why, null);
  }

  /// Passes a message to `raft`, unless it comes from another group.
  CompletableFuture<byte[]> answer(
      NodeId from, String subject, byte[] bytes, Function<byte[], CompletableFuture<byte[]>> raft) {
    Marked request = GroupMark.split(bytes);
    GroupMark mark = request.mark();
    if (!admits(from, mark) || (isOfElection(subject) && hasOtherLeader())) {
      return CompletableFuture.completedFuture(own().appendTo(REFUSAL));
    }
    if (isOfElection(subject)) {
      askedAt = now();
    }
    if (isOfLeader(subject)) {
      followedAt = now();
      if (log == GroupMark.NO_LOG) {
        adopt(mark.log());
      }
    }
    return raft.apply(request.message()).thenApply(message -> own().appendTo(message));
  }

  private static boolean isOfElection(String subject) {
    return subject.endsWith("-poll") || subject.endsWith("-vote");
  }

  private static boolean isOfLeader(String subject) {
    return subject.endsWith("-append")
        || subject.endsWith("-configure")
        || subject.endsWith("-install");
  }

  /// The lock is held over the write, because no entry may be stored before the id of its log.
  private synchronized void adopt(long id) {
    if (log == GroupMark.NO_LOG) {
      folder.storeLogId(id);
      log = id;
    }
  }

  private boolean admits(NodeId node, GroupMark mark) {
    boolean matches = own().matches(mark);
    if (matches) {
      strangers.remove(node);
    } else {
      strangers.put(node, new Sighting(mark, now()));
      if (hasOtherLeader()) {
        otherLeaderSeen.complete(true);
      }
    }
    return matches;
  }

  private GroupMark own() {
    boolean led = inputs.leads().getAsBoolean() || now() - followedAt < ledNanos;
    return new GroupMark(seeds, log, led);
  }

  State state() {
    GroupMark own = own();
    if (own.led()) {
      return State.LED;
    }
    if (recent().anyMatch(one -> one.getValue().mark().replaces(own))) {
      return State.REPLACED;
    }
    boolean isAsked = log != GroupMark.NO_LOG && now() - askedAt < SIGHTING.toNanos();
    return isAsked && !inputs.mayLead().getAsBoolean() ? State.BLOCKING : State.ELECTING;
  }

  private long now() {
    return inputs.clock().getAsLong();
  }

  /// Whether seed nodes with another seed list have a leader.
  private boolean hasOtherLeader() {
    return otherLeaders().findAny().isPresent();
  }

  /// Returns the [GroupMark#seeds] of the other seed lists that have a leader.
  private Stream<Long> otherLeaders() {
    return recent()
        .map(one -> one.getValue().mark())
        .filter(mark -> mark.seeds() != seeds && mark.led())
        .map(GroupMark::seeds);
  }

  CompletableFuture<?> whenOtherLeaderSeen() {
    return otherLeaderSeen;
  }

  /// Returns the seed nodes whose seed list has other names.
  List<NodeId> otherSeedLists() {
    return recent()
        .filter(one -> one.getValue().mark().seeds() != seeds)
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  private Stream<Map.Entry<NodeId, Sighting>> recent() {
    long now = now();
    strangers.values().removeIf(one -> now - one.atNanos() > SIGHTING.toNanos());
    return strangers.entrySet().stream();
  }
}
