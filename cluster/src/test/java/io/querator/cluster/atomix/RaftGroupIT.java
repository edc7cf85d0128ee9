package io.querator.cluster.atomix;

import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.utils.serializer.Serializer;
import io.querator.cluster.NodeId;
import io.querator.cluster.Ownership;
import io.querator.cluster.OwnershipCommand;
import io.querator.cluster.OwnershipCommand.BeginGeneration;
import io.querator.cluster.OwnershipCommand.Define;
import io.querator.cluster.OwnershipCommand.PartitionDefinition;
import io.querator.cluster.OwnershipView;
import io.querator.cluster.Renewal;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.link.PeerException.Kind;
import io.querator.cluster.link.PeerLink;
import io.querator.storage.PartitionKey;
import io.querator.storage.TestDirectories;
import io.querator.storage.alarm.Sleep;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Runs three seed nodes in one JVM, with real Raft logs and with links that a test can cut. The
/// tests run concurrently, because they mostly wait for timeouts.
@Execution(ExecutionMode.CONCURRENT)
class RaftGroupIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final long UNELECTED = 1_000;
  private static final Serializer RAFT = Serializer.using(RaftNamespaces.RAFT_PROTOCOL);
  private static final Set<NodeId> SEEDS =
      Set.of(new NodeId("node-1"), new NodeId("node-2"), new NodeId("node-3"));

  private final Map<NodeId, Path> directories = new TreeMap<>();
  private final Map<NodeId, RaftGroup> groups = new ConcurrentHashMap<>();
  private final Map<NodeId, AtomicBoolean> lives = new ConcurrentHashMap<>();
  private final Set<NodeId> cutOff = ConcurrentHashMap.newKeySet();
  private final Set<Long> termsLed = ConcurrentHashMap.newKeySet();
  private final AtomicLong appends = new AtomicLong();

  /// The seeds that reach only each other.
  private final Set<NodeId> separated = ConcurrentHashMap.newKeySet();

  /// The seeds that apply no commands, until their threads are interrupted.
  private final Set<NodeId> frozen = ConcurrentHashMap.newKeySet();

  /// The seed list of the seeds that start from now on.
  private Set<NodeId> seeds = SEEDS;

  @BeforeEach
  void startAll() throws IOException {
    wipe(SEEDS);
    startTogether(SEEDS);
  }

  private CompletableFuture<?> start(NodeId node) {
    return create(node).start().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private RaftGroup create(NodeId node) {
    Path directory = directories.get(node);
    if (directory == null) {
      throw new AssertionError("no directory of " + node);
    }
    RaftGroup group =
        new RaftGroup(
            new RaftSettings(node, seeds, directory, RaftSettings.ELECTION_TIMEOUT, 1 << 20),
            link(node),
            _ -> {
              if (frozen.contains(node)) {
                Sleep.forDuration(PATIENCE); // This is the hang under test.
              }
            },
            () -> {});
    groups.put(node, group);
    return group;
  }

  /// Calls the other seeds directly, without a network. A call is refused if either seed has
  /// stopped, or if the test has cut the link between them.
  private PeerLink link(NodeId from) {
    AtomicBoolean living = new AtomicBoolean(true);
    lives.put(from, living);
    return (to, subject, message, timeout) -> {
      if (subject.equals("raft/ownership-append")) {
        appends.incrementAndGet();
        termsLed.add(RAFT.<AppendRequest>decode(message).term());
      }
      RaftGroup group = groups.get(to);
      boolean apart =
          cutOff.contains(from)
              || cutOff.contains(to)
              || separated.contains(from) != separated.contains(to);
      if (group == null || apart || !living.get()) {
        throw new PeerException(Kind.REFUSED, to + " is not there", null);
      }
      try {
        return group.answer(from, subject, message).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      } catch (InterruptedException | ExecutionException | TimeoutException e) {
        throw new PeerException(Kind.UNKNOWN, String.valueOf(e.getMessage()), e);
      }
    };
  }

  @AfterEach
  void stopAll() {
    CompletableFuture.allOf(
            groups.values().stream()
                .map(group -> CompletableFuture.runAsync(group::close))
                .toArray(CompletableFuture[]::new))
        .join();
  }

  private NodeId leader() {
    await().atMost(PATIENCE).until(() -> leading().isPresent());
    return leading().orElseThrow();
  }

  private Optional<NodeId> leading() {
    return groups.entrySet().stream()
        .filter(entry -> entry.getValue().leads() && !cutOff.contains(entry.getKey()))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private RaftGroup group(NodeId node) {
    RaftGroup group = groups.get(node);
    if (group == null) {
      throw new AssertionError(node + " does not run");
    }
    return group;
  }

  private NodeId follower() {
    NodeId leader = leader();
    return groups.keySet().stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
  }

  /// Submits the command until it is committed, because the leader may lose its leadership
  /// meanwhile.
  private void change(OwnershipCommand command) {
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(5))
        .pollDelay(Duration.ZERO)
        .until(() -> tryTo(command));
  }

  private boolean tryTo(OwnershipCommand command) throws InterruptedException {
    Optional<CompletableFuture<Void>> done = group(leader()).submit(command);
    if (done.isEmpty()) {
      return false;
    }
    try {
      done.get().get(5, TimeUnit.SECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return false;
    }
  }

  private static Define definition(int partition) {
    return new Define(List.of(new PartitionDefinition(new PartitionKey(partition), 0)), List.of());
  }

  private void awaitEverywhere(int partitions) {
    for (RaftGroup group : groups.values()) {
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(group.view().partitions())
                  .as("at command %d", group.view().index())
                  .hasSize(partitions));
    }
    List<OwnershipView> views = groups.values().stream().map(RaftGroup::view).toList();
    assertThat(views).extracting(OwnershipView::partitions).containsOnly(views.get(0).partitions());
  }

  /// Waits until all seeds have the same table, and the table has this partition. It does not count
  /// the partitions, because a leader that was cut off may resend its uncommitted commands.
  private void awaitAgreementOn(int partition) {
    PartitionKey key = new PartitionKey(partition);
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          List<OwnershipView> views = groups.values().stream().map(RaftGroup::view).toList();
          assertThat(views.getFirst().partitions()).extracting(Ownership::key).contains(key);
          assertThat(views)
              .extracting(OwnershipView::partitions)
              .containsOnly(views.getFirst().partitions());
        });
  }

  /// Stops a seed as if its process had died. Messages that it sends while it closes are lost.
  private void close(NodeId node) {
    Objects.requireNonNull(lives.get(node)).set(false);
    group(node).close();
    groups.remove(node);
  }

  @Test
  void followsOneTableAlsoWithoutItsLeaderAndChangesNothingWithoutAMajority() {
    change(new BeginGeneration(3));
    change(definition(1));
    awaitEverywhere(1);

    close(leader());
    change(definition(2));
    awaitEverywhere(2);
    assertThat(group(leader()).view().generation()).isEqualTo(3);

    RaftGroup last = group(leader());
    close(follower());
    await().atMost(PATIENCE).until(() -> !last.leads());
    assertThat(last.submit(definition(3))).isEmpty();
    assertThat(last.view().partitions()).hasSize(2);
  }

  @RepeatedTest(3)
  void catchesUpASeedThatStartsAgain() {
    change(new BeginGeneration(1));
    NodeId stopped = follower();
    close(stopped);
    for (int i = 1; i <= 30; i++) {
      change(definition(i));
    }

    start(stopped).join();

    awaitEverywhere(30);
  }

  @Test
  void refusesMessagesUntilItHasStarted() throws IOException {
    NodeId fresh = follower();
    close(fresh);
    directories.put(fresh, TestDirectories.create("raft"));
    RaftGroup group = create(fresh);
    NodeId leader = leader();
    byte[] configure =
        RAFT.encode(new ConfigureRequest(1, leader.value(), 1, 1, new ArrayList<>()));

    assertThat(group.answer(leader, "raft/ownership-configure", configure))
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(ConnectException.class);

    group.start().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
  }

  @Test
  void catchesUpASeedThatLostItsLog() throws IOException {
    change(new BeginGeneration(1));
    change(definition(1));
    NodeId stopped = follower();
    close(stopped);
    change(definition(2));
    directories.put(stopped, TestDirectories.create("raft"));

    start(stopped).join();

    awaitEverywhere(2);
  }

  @Test
  void catchesUpASeedWhoseLogIsCorrupt() throws IOException {
    change(new BeginGeneration(1));
    change(definition(1));
    NodeId stopped = follower();
    close(stopped);
    Path folder = Objects.requireNonNull(directories.get(stopped));
    try (FileChannel file = FileChannel.open(folder.resolve("ownership-1.log"), WRITE)) {
      file.write(ByteBuffer.wrap(new byte[64]), 0);
    }

    start(stopped).join();

    awaitEverywhere(1);
    assertThat(folder.resolve("previous/ownership-1.log")).exists();
  }

  @Test
  void aSeedThatRanAloneVotesAsOneOfThree() throws IOException {
    SEEDS.forEach(this::close);
    NodeId first = new NodeId("node-1");
    wipe(SEEDS);
    seeds = Set.of(first);
    start(first).join();
    change(new BeginGeneration(1));
    change(definition(1));
    close(first);

    seeds = SEEDS;
    startTogether(SEEDS);
    change(definition(2));
    awaitEverywhere(1);

    close(first);
    change(definition(3));
    awaitEverywhere(2);
  }

  @Test
  void threeOfFiveSeedsSurviveTheLossOfAnother() throws IOException {
    SEEDS.forEach(this::close);
    seeds = new HashSet<>(SEEDS);
    seeds.addAll(List.of(new NodeId("node-4"), new NodeId("node-5")));
    wipe(seeds);
    startTogether(seeds);
    change(new BeginGeneration(1));
    seeds.forEach(this::close);

    seeds = SEEDS;
    startTogether(SEEDS);
    close(leader());

    change(definition(1));
    awaitEverywhere(1);
  }

  @Test
  void discardsItsLogIfTheOthersHaveBegunAnother() throws IOException {
    for (int i = 1; i <= 20; i++) {
      change(definition(i));
    }
    NodeId late = leader();
    List<NodeId> wiped = SEEDS.stream().filter(seed -> !seed.equals(late)).toList();
    SEEDS.forEach(this::close);
    wipe(wiped);
    startTogether(wiped);
    change(definition(100));

    start(late).join();

    change(definition(101));
    awaitEverywhere(2);
    assertThat(directories.get(late)).isDirectoryRecursivelyContaining("glob:**/previous/*.log");
  }

  @Test
  void aNewSeedListElectsNoLeaderWhileTheOldOneHasOne() throws IOException {
    NodeId changed = follower();
    NodeId next = SEEDS.stream().filter(seed -> !seed.equals(changed)).findFirst().orElseThrow();
    NodeId added = new NodeId("node-4");
    seeds = Set.of(changed, next, added);
    wipe(List.of(added));
    CompletableFuture<?> joined = start(added);
    group(added).whenOtherLeaderSeen().join();
    close(changed);
    CompletableFuture<?> _ = start(changed);

    await()
        .during(RaftSettings.ELECTION_TIMEOUT.multipliedBy(6))
        .atMost(PATIENCE)
        .until(() -> !joined.isDone());
    assertThat(group(added).otherSeedLists()).contains(next);

    close(next);
    joined.join();
  }

  @Test
  void oneLeaderStepsDownIfTwoSeedListsHaveOneEach() throws IOException {
    NodeId changed = follower();
    List<NodeId> old = SEEDS.stream().filter(seed -> !seed.equals(changed)).toList();
    List<NodeId> added = List.of(new NodeId("node-4"), new NodeId("node-5"));
    List<NodeId> next = List.of(changed, added.getFirst(), added.getLast());
    separated.addAll(old);
    close(changed);
    seeds = Set.of(old.getFirst(), old.getLast(), changed, added.getFirst(), added.getLast());
    wipe(added);
    startTogether(next);
    await().atMost(PATIENCE).until(() -> anyLeads(old) && anyLeads(next));

    separated.clear();

    await()
        .during(RaftSettings.ELECTION_TIMEOUT.multipliedBy(6))
        .atMost(PATIENCE)
        .until(() -> anyLeads(old) != anyLeads(next));
  }

  private boolean anyLeads(Collection<NodeId> nodes) {
    return nodes.stream().anyMatch(node -> group(node).leads());
  }

  @Test
  void aSeedThatMustNotLeadDoesNotBlockElectionsWithItsLongerLog() {
    change(new BeginGeneration(1));
    NodeId resigning = leader();
    close(follower());

    group(resigning).leadOnlyIf(() -> false);
    group(resigning).submit(definition(1));

    await()
        .atMost(PATIENCE)
        .until(() -> leading().filter(one -> !one.equals(resigning)).isPresent());
  }

  @Test
  void opensItsLogAgainIfItMakesNoProgress() {
    change(new BeginGeneration(1));
    NodeId stuck = leader();

    frozen.add(stuck);
    group(stuck).submit(definition(1));
    await().atMost(PATIENCE).until(() -> !group(stuck).leads());
    frozen.clear();

    change(definition(2));
    awaitAgreementOn(2);
  }

  private void wipe(Collection<NodeId> nodes) throws IOException {
    for (NodeId node : nodes) {
      directories.put(node, TestDirectories.create("raft"));
    }
  }

  private void startTogether(Collection<NodeId> nodes) {
    nodes.stream().map(this::start).toList().forEach(CompletableFuture::join);
  }

  @Test
  void goesOnWithItsTableAfterAllHaveStopped() {
    change(new BeginGeneration(1));
    change(definition(1));
    awaitEverywhere(1);
    SEEDS.forEach(this::close);

    startTogether(SEEDS);

    change(definition(2));
    awaitEverywhere(2);
  }

  @Test
  void leadsElsewhereWhenTheLeaderIsCutOff() {
    change(new BeginGeneration(1));
    NodeId before = leader();
    cutOff.add(before);

    change(definition(1));
    assertThat(leader()).isNotEqualTo(before);
    await().atMost(PATIENCE).until(() -> !group(before).leads());
    cutOff.clear();

    awaitEverywhere(1);
  }

  /// The old leader's log ends in uncommitted entries. After its restart, the new leader's entries
  /// must replace them before they are applied.
  @RepeatedTest(3)
  void forgetsWhatItCouldNotCommitBeforeItStartedAgain() {
    change(new BeginGeneration(1));
    change(definition(1));
    NodeId alone = leader();
    cutOff.add(alone);
    for (int i = 100; i < 130; i++) {
      group(alone).submit(definition(i));
    }
    await().atMost(PATIENCE).until(() -> leading().isPresent());
    close(alone);
    cutOff.clear();
    for (int i = 2; i <= 20; i++) {
      change(new Define(definition(i).added(), List.of(new PartitionKey(1_000 + i))));
    }

    start(alone).join();

    awaitEverywhere(20);
  }

  /// A leader that has compacted its log sends heartbeats whose previous term is 0, which skips
  /// Raft's consistency check. Such a heartbeat must not commit the old leader's own entries.
  @Test
  void appliesNothingThatWasNotAgreedOnWhenItIsHeardOfAgain() throws Exception {
    change(new BeginGeneration(1));
    change(definition(1));
    NodeId alone = leader();
    NodeId next = follower();
    cutOff.add(alone);
    for (int i = 100; i < 110; i++) {
      group(alone).submit(definition(i));
    }
    // The majority commits this command, so the old leader cannot win another election.
    change(definition(2));
    byte[] heartbeat =
        RAFT.encode(
            AppendRequest.builder()
                .withTerm(1_000)
                .withLeader(MemberId.from(next.value()))
                .withPrevLogIndex(1_000)
                .withPrevLogTerm(0)
                .withEntries(Collections.emptyList())
                .withCommitIndex(1_000)
                .build());

    AppendResponse answer = RAFT.decode(send(next, alone, "raft/ownership-append", heartbeat));

    assertThat(answer.succeeded()).isTrue();
    cutOff.clear();
    awaitAgreementOn(2);
  }

  /// Delivers a message with the receiver's own mark, which the answer to a stranger reveals.
  private byte[] send(NodeId from, NodeId to, String subject, byte[] message) throws Exception {
    GroupMark own =
        exchange(from, to, subject, new GroupMark(0, GroupMark.NO_LOG, false).appendTo(message))
            .mark();
    return exchange(from, to, subject, own.appendTo(message)).message();
  }

  private GroupMark.Marked exchange(NodeId from, NodeId to, String subject, byte[] marked)
      throws Exception {
    return GroupMark.split(
        group(to).answer(from, subject, marked).get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
  }

  /// Otherwise the old leader would send entries in the new leader's term, and the followers would
  /// accept them as the new leader's.
  @Test
  void stopsLeadingAtTheFirstMessageOfTheNextLeader() throws Exception {
    change(new BeginGeneration(1));
    NodeId deposed = leader();
    NodeId next = SEEDS.stream().filter(seed -> !seed.equals(deposed)).findFirst().orElseThrow();
    byte[] configuration =
        RAFT.encode(new ConfigureRequest(UNELECTED, next.value(), 0, 1, new ArrayList<>()));

    send(next, deposed, "raft/ownership-configure", configuration);
    change(definition(1));

    awaitAgreementOn(1);
    assertThat(termsLed).doesNotContain(UNELECTED).anyMatch(term -> term > UNELECTED);
  }

  @Test
  @Tag("long")
  void keepsItsLogShort() {
    change(new BeginGeneration(1));
    changeUntilLogsAreShort(directories.values());

    change(definition(1));
    NodeId stopped = follower();
    close(stopped);
    start(stopped).join();
    awaitEverywhere(1);
  }

  /// After the others have compacted their logs, two seeds need a snapshot: first an old leader
  /// with uncommitted entries, and then a follower that has lost its log.
  @Test
  void catchesUpWhoLacksWhatTheOthersHaveThrownAway() throws IOException {
    change(new BeginGeneration(1));
    NodeId alone = leader();
    cutOff.add(alone);
    for (int i = 100; i < 110; i++) {
      group(alone).submit(definition(i));
    }
    List<Path> others = new ArrayList<>(directories.values());
    others.remove(directories.get(alone));
    changeUntilLogsAreShort(others);

    cutOff.clear();
    change(definition(1));
    awaitAgreementOn(1);

    NodeId wiped = follower();
    for (int time = 1; time <= 2; time++) {
      close(wiped);
      directories.put(wiped, TestDirectories.create("raft"));
      start(wiped).join();
      change(definition(1 + time));
      awaitAgreementOn(1 + time);
    }
  }

  /// Writes 8 MB of commands, and waits until each log has been compacted to less than 5 MiB.
  private void changeUntilLogsAreShort(Collection<Path> logs) {
    byte[] text = new byte[40_000];
    String api = new String(text, StandardCharsets.US_ASCII).replace('\0', 'x');
    for (int i = 0; i < 200; i++) {
      change(
          new OwnershipCommand.Tick(
              new UUID(1, 1),
              1,
              1,
              List.of(
                  new Renewal(
                      new NodeId("x"), new UUID(1, 2), api, "", true, 1, "", 0, List.of()))));
    }
    for (Path directory : logs) {
      await().atMost(PATIENCE).until(() -> bytes(directory) < 5 << 20);
    }
  }

  /// Returns the total size of a log's files. A file that is deleted meanwhile counts as empty.
  private static long bytes(Path directory) {
    File[] files = directory.toFile().listFiles();
    return files == null ? 0 : Stream.of(files).mapToLong(File::length).sum();
  }

  /// The limit is above 1, because elections and the leader's session cause a few more appends.
  @Test
  void sendsEachHeartbeatOnce() {
    var _ = leader();
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(appendsPerHeartbeat()).isLessThan(1.2));
  }

  private double appendsPerHeartbeat() {
    long begin = System.nanoTime();
    long before = appends.get();
    await().atMost(PATIENCE).until(() -> appends.get() >= before + 40);
    double sent = (appends.get() - before) / (SEEDS.size() - 1.0);
    return sent * RaftSettings.HEARTBEAT_INTERVAL.toNanos() / (System.nanoTime() - begin);
  }
}
