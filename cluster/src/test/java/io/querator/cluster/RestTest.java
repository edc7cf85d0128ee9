package io.querator.cluster;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.querator.cluster.Ownership.State;
import io.querator.cluster.OwnershipCommand.BeginGeneration;
import io.querator.cluster.OwnershipCommand.Define;
import io.querator.cluster.OwnershipCommand.PartitionDefinition;
import io.querator.cluster.OwnershipCommand.Tick;
import io.querator.cluster.Renewal.Fate;
import io.querator.cluster.Renewal.Report;
import io.querator.storage.PartitionKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a [Controller] while its table is at rest, which means that it ticks only every five
/// seconds although the members keep renewing. All times are in milliseconds.
@Tag("slow")
class RestTest {
  private static final long LEASE = 1_500;
  private static final long RENEWAL = 300;
  private static final long STEP = 10;
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");

  private final OwnershipTable table = new OwnershipTable();

  /// Gets every tick shortened to the usual limit, which must change no decision.
  private final OwnershipTable restless = new OwnershipTable();

  private Controller controller = new Controller(new UUID(0, 1), LEASE, 0);
  private final List<NodeId> nodes = new ArrayList<>(List.of(A, B, C));
  private final Set<NodeId> silent = new HashSet<>();
  private final Set<NodeId> cutOff = new HashSet<>();
  private final Set<NodeId> stuck = new HashSet<>();
  private long now;
  private long index;

  @BeforeEach
  void comeToRest() {
    apply(new BeginGeneration(1));
    apply(
        new Define(
            IntStream.range(0, 8)
                .mapToObj(key -> new PartitionDefinition(new PartitionKey(key), 0))
                .toList(),
            List.of()));
    until(table::isAtRest);
  }

  @Test
  void ticksOnceInFiveSecondsAndLosesNoTime() {
    long before = index;

    pass(60_000);

    assertThat(index - before).isBetween(12L, 13L);
    assertThat(table.view().now()).isBetween(now - 5_000, now);
    assertThat(members()).containsExactly(A, B, C);
  }

  /// The repetitions silence the member at each renewal between two long ticks, and just after.
  @RepeatedTest(20)
  void endsTheLeaseOfASilentMemberAsIfItTickedAllTheTime(RepetitionInfo repetition) {
    pass(repetition.getCurrentRepetition() * RENEWAL);
    until(() -> renews(B));
    silent.add(B);

    long taken = until(() -> !members().contains(B));

    assertThat(taken).isBetween(LEASE, LEASE + 300);
    assertThat(members()).containsExactly(A, C);
  }

  @ParameterizedTest
  @ValueSource(longs = {500, 600, 1_000})
  void keepsTheOthersWhenOneFallsSilentUnderAShortLease(long lease) {
    lead(lease);
    pass(3_000);
    until(() -> renews(C));
    silent.add(C);

    pass(3_000);

    assertThat(table.view().failovers()).extracting(Failover::node).containsExactly(C);
  }

  @Test
  void doesNotRestWhileLeasesOfALongerSettingLast() {
    lead(60_000);
    pass(1_000);
    lead(LEASE);
    pass(30_000);
    silent.add(B);

    assertThat(until(() -> !members().contains(B))).isCloseTo(30_000, within(1_000L));
  }

  @Test
  void endsNoLeaseForAPauseOfTheLeader() {
    pass(2_000);

    now += 10 * LEASE;
    pass(2 * LEASE);

    assertThat(table.view().failovers()).isEmpty();
    assertThat(members()).containsExactly(A, B, C);
  }

  @Test
  void admitsANewNodeWithItsFirstRenewal() {
    pass(2_000);
    NodeId fourth = new NodeId("d");
    nodes.add(fourth);

    assertThat(until(() -> members().contains(fourth))).isLessThanOrEqualTo(RENEWAL);
    assertThat(table.isAtRest()).isFalse();
  }

  @Test
  void takesPartitionsFromWhoLosesItsStorage() {
    pass(2_000);
    cutOff.add(B);

    assertThat(until(() -> !owns(B)))
        .isBetween(Eligibility.CUT_OFF_MILLIS, Eligibility.CUT_OFF_MILLIS + RENEWAL + 200);
  }

  @Test
  void restsAgainWhenAFailureIsForgotten() {
    pass(20_000);
    silent.add(B);
    until(() -> !members().contains(B));
    silent.clear();

    long keptOut = until(() -> owns(B));
    long restless = keptOut + until(table::isAtRest);

    assertThat(keptOut).isBetween(10_000L, 15_000L);
    assertThat(restless).isCloseTo(Failures.FORGOTTEN_MILLIS, within(200L));
  }

  @Test
  void waitsForALiveOwnerThatIsSlowToRelease() {
    drainStuck(B);

    pass(ReleaseWait.STOP_MAX_MILLIS);
    assertThat(owns(B)).isTrue();
    stuck.clear();

    assertThat(until(() -> !owns(B))).isLessThan(2_000);
    assertThat(table.view().failovers()).isEmpty();
  }

  @Test
  void waitsForASlowReleaseWhileHeartbeatsAreLate() {
    drainStuck(B);

    for (int i = 0; i < 15; i++) {
      silent.add(B);
      pass(3 * RENEWAL);
      silent.clear();
      pass(RENEWAL);
    }

    assertThat(table.view().partitions()).filteredOn(one -> B.equals(one.owner())).hasSize(3);
  }

  @Test
  void letsANewNodeSettleDuringASlowRelease() {
    NodeId fourth = new NodeId("d");
    nodes.add(fourth);
    until(() -> members().contains(fourth));
    stuck.add(B);
    apply(new OwnershipCommand.Drain(B, true));

    assertThat(
            until(() ->
                owns(fourth) || releasing().stream().anyMatch(one -> fourth.equals(one.next()))))
        .isLessThan(HandOverPace.SETTLE_MILLIS + 500);
  }

  @Test
  void waitsForASlowReleaseWhileNoNodeReachesTheDatabase() {
    drainStuck(B);
    cutOff.addAll(nodes);

    pass(ReleaseWait.STOP_MAX_MILLIS);

    assertThat(releasing()).isNotEmpty();
    assertThat(table.view().partitions()).filteredOn(one -> B.equals(one.owner())).hasSize(3);
  }

  @Test
  void takesAPartitionThatIsNeverReleased() {
    drainStuck(B);
    Ownership first = releasing().getFirst();

    long taken = until(() -> releasing().stream().noneMatch(one -> one.key().equals(first.key())));

    long limit = OwnershipTable.RELEASE_MAX_MILLIS + ReleaseWait.STOP_MAX_MILLIS;
    assertThat(taken).isCloseTo(limit, within(500L));
  }

  @Test
  void noticesASilentNodeDuringASlowRelease() {
    drainStuck(B);
    pass(10_000);
    until(() -> renews(C));
    silent.add(C);

    assertThat(until(() -> !members().contains(C))).isBetween(LEASE, 2 * LEASE + 300);
  }

  @Test
  void noticesALostDatabaseDuringASlowRelease() {
    drainStuck(B);
    pass(10_000);
    cutOff.add(C);

    assertThat(until(() -> !owns(C))).isLessThan(Eligibility.CUT_OFF_MILLIS + RENEWAL + 500);
  }

  private void drainStuck(NodeId node) {
    pass(2_000);
    stuck.add(node);
    apply(new OwnershipCommand.Drain(node, true));
  }

  private List<Ownership> releasing() {
    return table.view().partitions().stream()
        .filter(one -> one.state() == State.RELEASING)
        .toList();
  }

  private void lead(long lease) {
    controller = new Controller(new UUID(lease, now), lease, MILLISECONDS.toNanos(now));
  }

  private void pass(long millis) {
    long end = now + millis;
    until(() -> now >= end);
  }

  /// Advances the time until the condition holds, and returns how long that took.
  private long until(BooleanSupplier condition) {
    long began = now;
    while (!condition.getAsBoolean()) {
      assertThat(now - began).as("time without the condition").isLessThan(1_000_000);
      now += STEP;
      step(MILLISECONDS.toNanos(now));
    }
    return now - began;
  }

  private void step(long nanos) {
    controller.follow(table.view(), table.isAtRest());
    nodes.stream().filter(this::renews).forEach(node -> controller.heard(renewal(node), nanos));
    if (controller.waitNanos(nanos) == 0) {
      apply(controller.tick(nanos));
    }
  }

  /// Whether the node renews now. Each node renews at a different offset in the interval.
  private boolean renews(NodeId node) {
    return !silent.contains(node) && now % RENEWAL == 70L * nodes.indexOf(node);
  }

  /// Returns a renewal that reports the node's partitions as opened or released, unless it is
  /// stuck.
  private Renewal renewal(NodeId node) {
    UUID incarnation = new UUID(1, nodes.indexOf(node));
    List<Report> reports =
        table.view().partitions().stream()
            .filter(one -> one.isOf(node, incarnation) && one.state() != State.SERVING)
            .filter(_ -> !stuck.contains(node))
            .map(RestTest::done)
            .toList();
    return new Renewal(
        node, incarnation, "api", "peer", !cutOff.contains(node), 1, "1", 1, reports);
  }

  private static Report done(Ownership partition) {
    Fate fate = partition.state() == State.RELEASING ? Fate.RELEASED : Fate.OPENED;
    return new Report(partition.key(), partition.version(), partition.epoch() + 1, fate);
  }

  private void apply(OwnershipCommand command) {
    table.apply(++index, command);
    restless.apply(index, command instanceof Tick tick ? shortened(tick) : command);
    assertThat(decisions(restless)).as("decisions without long ticks").isEqualTo(decisions(table));
  }

  private static Tick shortened(Tick tick) {
    long elapsed = Math.min(tick.elapsedMillis(), OwnershipTable.ELAPSED_MAX_MILLIS);
    return new Tick(tick.controller(), elapsed, tick.leaseMillis(), tick.renewals());
  }

  private static List<Object> decisions(OwnershipTable of) {
    OwnershipView view = of.view();
    return List.of(
        view.changedAt(),
        view.members().stream().map(Member::id).toList(),
        view.partitions().stream()
            .map(one -> one.state() + " " + one.owner() + " " + one.version())
            .toList());
  }

  private List<NodeId> members() {
    return table.view().members().stream().map(Member::id).toList();
  }

  private boolean owns(NodeId node) {
    return table.view().partitions().stream().anyMatch(one -> node.equals(one.owner()));
  }
}
