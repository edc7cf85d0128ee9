package io.querator.cluster.member;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.cluster.Failover;
import io.querator.cluster.Holdings;
import io.querator.cluster.Holdings.Decision;
import io.querator.cluster.Holdings.Step;
import io.querator.cluster.Member;
import io.querator.cluster.NodeId;
import io.querator.cluster.NodeLoad;
import io.querator.cluster.Ownership;
import io.querator.cluster.OwnershipCommand.PartitionDefinition;
import io.querator.cluster.OwnershipView;
import io.querator.cluster.Release;
import io.querator.cluster.Renewal;
import io.querator.cluster.RenewalCall;
import io.querator.cluster.RenewalCall.Answer;
import io.querator.cluster.atomix.RaftSettings;
import io.querator.cluster.link.ControlPlane;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.link.PeerException.Kind;
import io.querator.cluster.link.PeerLink;
import io.querator.storage.PartitionKey;
import io.querator.storage.TestDirectories;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Members in one JVM with real Raft logs, and a database that only counts epochs.
class ClusterMemberIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Set<NodeId> SEEDS =
      Set.of(new NodeId("a"), new NodeId("b"), new NodeId("c"));
  private static final int PARTITIONS = 12;
  private static final String PEER = "where-peers-call";

  private final Map<NodeId, Path> directories = new TreeMap<>();
  private final Map<NodeId, ClusterMember> members = new ConcurrentHashMap<>();
  private final Map<NodeId, TestHost> hosts = new ConcurrentHashMap<>();
  private final Set<PartitionKey> catalogue =
      new CopyOnWriteArraySet<>(
          IntStream.rangeClosed(1, PARTITIONS).mapToObj(PartitionKey::new).toList());
  private final AtomicInteger fullReads = new AtomicInteger();
  private final Database database = new Database();

  /// The kinds of the answers to heartbeats that have been sent between members.
  private final Set<Integer> answerKinds = ConcurrentHashMap.newKeySet();

  /// The sender and the receiver of each ping, answered or not.
  private final Set<List<NodeId>> pings = ConcurrentHashMap.newKeySet();

  /// When a tick was last sent to a seed.
  private volatile long renewalsWrittenAt;

  /// Models the fence rows, which hold each partition's latest claim and its epoch.
  private static final class Database {
    private final Map<PartitionKey, long[]> fences = new HashMap<>();

    /// @return the new epoch, 0 if a newer claim holds the partition
    synchronized long open(Step.Open claim) {
      Decision by = claim.decision();
      long[] fence = fences.computeIfAbsent(claim.key(), _ -> new long[3]);
      boolean newer =
          by.generation() > fence[0] || (by.generation() == fence[0] && by.version() > fence[1]);
      if (!newer) {
        return 0;
      }
      fence[0] = by.generation();
      fence[1] = by.version();
      fence[2]++;
      return fence[2];
    }

    synchronized long generation() {
      return fences.values().stream().mapToLong(fence -> fence[0]).max().orElse(0);
    }
  }

  /// A host that opens and closes its partitions without delay.
  private final class TestHost implements OwnershipHost, AutoCloseable {
    private final CompletableFuture<ClusterMember> joined = new CompletableFuture<>();
    private final Set<PartitionKey> open = ConcurrentHashMap.newKeySet();
    private final ExecutorService keeper = Executors.newSingleThreadExecutor();

    private final Holdings holdings;

    TestHost(NodeId node, UUID incarnation) {
      holdings = new Holdings(node, incarnation);
    }

    @Override
    public void follow(OwnershipView view) {
      keeper.execute(() -> {
        take(holdings.follow(view));
        joined.join().holds(holdings.reports(), holdings.news());
      });
    }

    private void take(List<Step> steps) {
      steps.forEach(this::take);
    }

    private void take(Step step) {
      switch (step) {
        case Step.Open claim -> {
          long epoch = database.open(claim);
          if (epoch == 0) {
            take(holdings.lost(claim.key(), claim.decision(), 0));
          } else {
            open.add(claim.key());
            take(holdings.opened(claim.key(), claim.decision(), epoch));
          }
        }
        case Step.Close(var key) -> {
          open.remove(key);
          take(holdings.closed(key));
        }
      }
    }

    @Override
    public boolean storageReachable() {
      return true;
    }

    @Override
    public Optional<NodeLoad> load() {
      return Optional.empty();
    }

    @Override
    public String describe(PartitionKey key) {
      return key.toString();
    }

    @Override
    public long seenGeneration() {
      return 0;
    }

    @Override
    public OptionalLong highestGeneration() {
      return OptionalLong.of(database.generation());
    }

    @Override
    public CompletableFuture<?> refreshCatalogue() {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public Optional<Collection<PartitionDefinition>> partitions() {
      fullReads.incrementAndGet();
      return Optional.of(partitionsAmong(catalogue));
    }

    @Override
    public Collection<PartitionDefinition> partitionsAmong(Set<PartitionKey> keys) {
      return keys.stream()
          .filter(catalogue::contains)
          .map(key -> new PartitionDefinition(key, key.bits() % 3))
          .toList();
    }

    @Override
    public void close() {
      keeper.shutdownNow();
    }
  }

  @BeforeEach
  void startAll() throws IOException {
    for (NodeId seed : SEEDS) {
      directories.put(seed, TestDirectories.create("raft"));
    }
    SEEDS.forEach(this::start);
    awaitServedBy(SEEDS);
  }

  private void start(NodeId node) {
    start(node, link(node));
  }

  private void start(NodeId node, PeerLink link) {
    vote(node, link, Release.CURRENT.featureLevel()).join();
  }

  private ClusterMember vote(NodeId node, PeerLink link, int featureLevel) {
    Path directory = directories.getOrDefault(node, Path.of("unused"));
    UUID incarnation = UUID.randomUUID();
    TestHost host = new TestHost(node, incarnation);
    hosts.put(node, host);
    ClusterMember member =
        new ClusterMember(
            new MemberSettings(
                node,
                incarnation,
                "api",
                PEER,
                "",
                SEEDS,
                directory,
                MemberSettings.LEASE,
                RaftSettings.ELECTION_TIMEOUT,
                true,
                featureLevel,
                "1.0"),
            link,
            host);
    members.put(node, member);
    host.joined.complete(member);
    CompletableFuture<?> _ = member.vote();
    return member;
  }

  private PeerLink link(NodeId from) {
    return (to, subject, message, timeout) -> {
      if (subject.equals("cluster/ping")) {
        pings.add(List.of(from, to));
      }
      ClusterMember member = members.get(to);
      if (member == null || !members.containsKey(from)) {
        throw new PeerException(Kind.REFUSED, to + " is not there", null);
      }
      if (subject.endsWith("append") && new String(message, ISO_8859_1).contains(PEER)) {
        renewalsWrittenAt = System.nanoTime();
      }
      byte[] answer = member.answer(from, subject, message);
      if (subject.startsWith("cluster/renew")) {
        answerKinds.add((int) answer[1]);
      }
      return answer;
    };
  }

  private void stop(NodeId node) {
    Objects.requireNonNull(members.remove(node)).close();
    Objects.requireNonNull(hosts.remove(node)).close();
  }

  @AfterEach
  void stopAll() {
    CompletableFuture.allOf(
            List.copyOf(members.keySet()).stream()
                .map(node -> CompletableFuture.runAsync(() -> stop(node)))
                .toArray(CompletableFuture[]::new))
        .join();
  }

  /// Waits until each of `nodes` serves its share, and the table and the nodes agree on the owners.
  private void awaitServedBy(Set<NodeId> nodes) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          OwnershipView view = view();
          assertThat(view.partitions())
              .hasSize(PARTITIONS)
              .allMatch(partition -> partition.state() == Ownership.State.SERVING);
          Map<NodeId, Set<PartitionKey>> owned =
              view.partitions().stream()
                  .collect(
                      Collectors.groupingBy(
                          partition -> Objects.requireNonNull(partition.owner()),
                          Collectors.mapping(Ownership::key, Collectors.toSet())));
          assertThat(owned.keySet()).isEqualTo(nodes);
          owned.forEach((node, keys) -> {
            assertThat(keys).hasSize(PARTITIONS / nodes.size());
            assertThat(Objects.requireNonNull(hosts.get(node)).open).isEqualTo(keys);
          });
        });
  }

  /// Returns the view of an arbitrary running member.
  private OwnershipView view() {
    return members.values().iterator().next().view();
  }

  private NodeId leader() {
    await().atMost(PATIENCE).until(() -> members.values().iterator().next().leader().isPresent());
    return members.values().iterator().next().leader().orElseThrow();
  }

  @Test
  void aDeadLeadersPartitionsGoToTheOthers() {
    NodeId dead = leader();

    stop(dead);

    awaitServedBy(members.keySet());
    assertThat(view().members()).extracting(Member::id).doesNotContain(dead);
  }

  @Test
  @Tag("long")
  void aFailoverAgesWhileThereIsNoLeader() {
    stop(leader());
    awaitServedBy(members.keySet());
    ClusterMember witness = members.values().iterator().next();
    NodeId other = members.keySet().stream().skip(1).findFirst().orElseThrow();
    Failover failover = witness.view().failovers().getLast();
    Duration ageBefore = witness.timing(failover).age();
    long before = System.nanoTime();

    stop(other);
    await().atMost(PATIENCE).until(witness::isUnheard);
    start(other);
    await()
        .atMost(PATIENCE)
        .until(() -> Objects.requireNonNull(members.get(other)).isListedIn(witness.view()));

    Duration elapsed = Duration.ofNanos(System.nanoTime() - before);
    assertThat(witness.timing(failover).age().minus(ageBefore))
        .isGreaterThan(elapsed.minusSeconds(1));
  }

  @Test
  void aWithdrawnLeaderLosesItsPartitionsAndStillFollowsTheTable() {
    NodeId failing = leader();
    ClusterMember member = Objects.requireNonNull(members.get(failing));
    member.leadOnlyIf(() -> true);

    Set<NodeId> others =
        SEEDS.stream().filter(seed -> !seed.equals(failing)).collect(Collectors.toSet());
    member.withdrawFor(others);

    awaitServedBy(others);
    await()
        .atMost(PATIENCE)
        .until(() -> member.leader().filter(one -> !one.equals(failing)).isPresent());
    await().atMost(PATIENCE).until(() -> Objects.requireNonNull(hosts.get(failing)).open.isEmpty());
    assertThat(member.isAdmitted()).isFalse();
    member.withdrawFor(Set.of());
    await().atMost(PATIENCE).until(member::isAdmitted);
  }

  @Test
  void aWithdrawnLeaderKeepsLeadingIfNoSeedCanSucceedIt() {
    NodeId failing = leader();
    ClusterMember member = Objects.requireNonNull(members.get(failing));
    member.leadOnlyIf(() -> true);
    SEEDS.stream()
        .filter(seed -> !seed.equals(failing))
        .forEach(seed -> Objects.requireNonNull(members.get(seed)).leadOnlyIf(() -> false));

    member.withdrawFor(Set.of(new NodeId("d")));

    await().atMost(PATIENCE).until(() -> !member.isAdmitted());
  }

  @Test
  void beginsAnotherGenerationForANodeThatKnowsAnEarlierLogOfThisOne() {
    long generation = view().generation();
    Renewal renewal =
        new Renewal(
            new NodeId("d"), UUID.randomUUID(), "api", PEER, true, 1, "1.0", generation, List.of());
    byte[] call = new RenewalCall(renewal, generation, 1_000_000).encode();

    await()
        .atMost(PATIENCE)
        .until(() -> {
          Objects.requireNonNull(members.get(leader()))
              .answer(renewal.node(), "cluster/renew", call);
          return view().generation() > generation;
        });
  }

  @Test
  void replacesPartitionsWithoutReadingTheWholeCatalogueEachTime() {
    int before = fullReads.get();

    for (int i = 1; i <= PARTITIONS; i++) {
      PartitionKey removed = new PartitionKey(i);
      PartitionKey added = new PartitionKey(PARTITIONS + i);
      catalogue.remove(removed);
      catalogue.add(added);
      members.values().forEach(member -> member.catalogueChanged(List.of(removed, added)));
      await().atMost(PATIENCE).until(() -> view().partitions().find(added) != null);
    }

    awaitServedBy(SEEDS);
    assertThat(view().partitions()).extracting(Ownership::key).hasSameElementsAs(catalogue);
    // On a busy machine, an election or a slow write can cause a full read.
    assertThat(fullReads.get() - before).isLessThan(PARTITIONS);
  }

  @Test
  void followersConnectToEachOtherBeforeAnElection() {
    await().atMost(PATIENCE).until(() -> pings.size() == SEEDS.size() * (SEEDS.size() - 1));

    assertThat(ClusterMember.subjects()).allMatch(ControlPlane::includes);
  }

  @Test
  @Tag("long")
  void aClusterAtRestStopsTickingAndStillNoticesADeath() {
    await()
        .atMost(PATIENCE)
        .until(() -> System.nanoTime() - renewalsWrittenAt > MemberSettings.LEASE.toNanos());
    assertThat(view().members()).hasSameSizeAs(SEEDS);
    NodeId leader = leader();

    stop(SEEDS.stream().filter(node -> !node.equals(leader)).findAny().orElseThrow());

    awaitServedBy(members.keySet());
  }

  @Test
  void aMemberThatIsNoSeedGetsItsShareAndGivesItBackWhenItDrains() {
    NodeId fourth = new NodeId("d");
    start(fourth);
    awaitServedBy(Set.of(new NodeId("a"), new NodeId("b"), new NodeId("c"), fourth));

    assertThat(answerKinds).contains(Answer.DELTA);

    assertThat(Objects.requireNonNull(members.get(fourth)).drain(fourth, true)).isTrue();
    awaitServedBy(SEEDS);
    assertThat(Objects.requireNonNull(members.get(fourth)).leave()).isTrue();

    await()
        .atMost(PATIENCE)
        .until(() ->
            Objects.requireNonNull(members.get(leader())).view().members().stream()
                .noneMatch(member -> member.id().equals(fourth)));
    stop(fourth);
  }

  @Test
  void aReplacedProcessNeitherDrainsNorEvictsItsSuccessor() {
    NodeId fourth = new NodeId("d");
    start(fourth);
    try (ClusterMember old = Objects.requireNonNull(members.get(fourth));
        TestHost _ = Objects.requireNonNull(hosts.get(fourth))) {
      await().atMost(PATIENCE).until(old::isAdmitted);
      start(fourth);
      ClusterMember successor = Objects.requireNonNull(members.get(fourth));
      await().atMost(PATIENCE).until(() -> old.isReplaced() && successor.isAdmitted());

      await().atMost(PATIENCE).until(old::drainSelf);

      await()
          .atMost(PATIENCE)
          .during(Duration.ofSeconds(2))
          .failFast(() -> !successor.view().draining().isEmpty())
          .until(successor::isAdmitted);
      awaitDrained(successor);
    }
  }

  @Test
  @Tag("long")
  void aLeaderThatNeverSawAReplacedProcessIgnoresItToo() throws IOException {
    NodeId fourth = new NodeId("d");
    AtomicBoolean cutOff = new AtomicBoolean();
    start(
        fourth,
        (to, subject, message, timeout) -> {
          if (cutOff.get()) {
            throw new PeerException(Kind.REFUSED, "the process is cut off", null);
          }
          return link(fourth).call(to, subject, message, timeout);
        });
    try (ClusterMember old = Objects.requireNonNull(members.get(fourth));
        TestHost _ = Objects.requireNonNull(hosts.get(fourth))) {
      await().atMost(PATIENCE).until(old::isAdmitted);
      cutOff.set(true);
      members.remove(fourth);
      hosts.remove(fourth);
      restartWithoutLogs();
      start(fourth);
      ClusterMember successor = Objects.requireNonNull(members.get(fourth));
      await().atMost(PATIENCE).until(successor::isAdmitted);

      cutOff.set(false);

      await()
          .atMost(PATIENCE)
          .failFast(successor::isReplaced)
          .until(
              () -> members.values().stream().anyMatch(one -> !one.replacedProcesses().isEmpty()));
      assertThat(old.isReplaced()).isTrue();
    }
  }

  @Test
  void findsTheNodesThatAreTooOldWithoutJoining() {
    NodeId fourth = new NodeId("d");
    int level = Release.CURRENT.featureLevel();
    PeerLink ancient =
        (_, subject, _, _) -> {
          throw new PeerException(Kind.NOT_UNDERSTOOD, "unknown subject " + subject, null);
        };

    assertThat(findTooOld(fourth, link(fourth), level + 1)).isEmpty();
    assertThat(findTooOld(fourth, link(fourth), level + 2)).hasSameElementsAs(SEEDS);
    assertThat(findTooOld(fourth, ancient, level)).hasSameElementsAs(SEEDS);
    assertThat(view().members()).extracting(Member::id).hasSameElementsAs(SEEDS);
  }

  private List<NodeId> findTooOld(NodeId node, PeerLink link, int featureLevel) {
    ClusterMember member = vote(node, link, featureLevel);
    try {
      return await().atMost(PATIENCE).until(member::findTooOld, Optional::isPresent).orElseThrow();
    } finally {
      stop(node);
    }
  }

  private static void awaitDrained(ClusterMember member) {
    await()
        .atMost(PATIENCE)
        .until(() -> member.drainSelf() && member.view().draining().contains(member.node()));
  }

  @Test
  void aTableThatWasLostBeginsAboveWhatTheDatabaseHolds() throws IOException {
    long before = view().generation();

    restartWithoutLogs();

    assertThat(view().generation()).isGreaterThan(before);
  }

  private void restartWithoutLogs() throws IOException {
    SEEDS.forEach(this::stop);
    for (NodeId seed : SEEDS) {
      directories.put(seed, TestDirectories.create("raft"));
    }
    SEEDS.forEach(this::start);
    awaitServedBy(SEEDS);
  }

  @Test
  void aMemberThatIsAloneKeepsWhatItHasAndTakesNoMore() {
    List<NodeId> others = SEEDS.stream().filter(node -> !node.equals(leader())).toList();
    NodeId last = others.getFirst();
    Set<PartitionKey> had = Set.copyOf(Objects.requireNonNull(hosts.get(last)).open);

    // The other two members become unreachable at the same moment, before either is closed.
    Map<NodeId, ClusterMember> gone = new TreeMap<>(members);
    gone.remove(last);
    members.keySet().removeAll(gone.keySet());
    try {
      await().atMost(PATIENCE).until(() -> Objects.requireNonNull(members.get(last)).isUnheard());

      assertThat(Objects.requireNonNull(hosts.get(last)).open).isEqualTo(had);
    } finally {
      members.putAll(gone);
    }
  }
}
