package io.querator.queue.time;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.AddCommand.RequestKey;
import io.querator.queue.ControlCommand;
import io.querator.queue.FlowHarness;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome;
import io.querator.queue.Produced;
import io.querator.queue.QueueSettings;
import io.querator.storage.Faults.CommitFault;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.state.KeyHash;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A partition whose clocks jump. Leases last one minute, and items expire after one hour.
final class ClockJumpTest {
  private static final Duration SLEEP = ofHours(2);

  private final FlowHarness queue = new FlowHarness(Flow.NONE, LoopHarness.small(5, 5));
  private final LoopHarness partition = queue.loop;

  @Test
  void deliversTheItemsThatBecameDueDuringASleep() {
    queue.produce(null, ofMinutes(90), "//due");
    queue.produce(null, ofMinutes(121), "//later");

    sleep();

    assertThat(queue.workOff(10)).containsExactly("//due");
    partition.advance(ofMinutes(1));
    assertThat(queue.workOff(10)).containsExactly("//later");
  }

  @Test
  void keepsTheDeadlineOfARequest() {
    var request = partition.submit(new AddCommand.Produce(LoopHarness.items("a"), 0, null));

    sleep();

    assertThat(request.outcome.join()).isEqualTo(new Outcome.Done<>(Produced.ADDED));
  }

  @ParameterizedTest
  @CsvSource({
    "2, 2, false",
    "2, 2, true",
    "0, 2, true",
    "2, 0, true",
    "0, -2, true",
    "-2, -2, true"
  })
  void keepsTheRemainingTimeOfALease(int systemHours, int databaseHours, boolean failsOver) {
    leaseOne();

    jump(ofHours(systemHours), ofHours(databaseHours));
    partition.heartbeat();
    partition.settle();
    if (failsOver) {
      partition.restart();
    }

    assertLeaseLastsOneMinute();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "FENCED.*")
  void extendsALeaseOnceIfItsRewriteFails(CommitFault fault) {
    leaseOne();

    partition.nextCommit = fault;
    sleep();
    partition.advance(ofSeconds(1));
    sleep();
    partition.restart();

    assertLeaseLastsOneMinute();
  }

  @Test
  void keepsALeaseIfThePartitionIsReopenedBeforeTheHeartbeat() {
    leaseOne();

    jump(SLEEP, SLEEP);
    partition.loop.recover();
    partition.settle();
    partition.heartbeat();

    assertLeaseLastsOneMinute();
  }

  @Test
  void rewritesLeasesBeforeAHandover() {
    leaseOne();

    jump(SLEEP, SLEEP);
    partition.heartbeat();
    partition.handOver();

    assertLeaseLastsOneMinute();
  }

  @Test
  void extendsTheLeaseOfAnItemThatExpiredDuringTheSleep() {
    queue.produce("//a");
    List<LeasedItem> leased = partition.lease(1);

    sleep();
    partition.advance(ofSeconds(50));
    queue.ask(new LeaseCommand.Extend(FlowHarness.ids(leased), 0));
    partition.advance(ofSeconds(50));

    assertThat(queue.complete(leased)).isEmpty();
  }

  @Test
  void addsNoTokensForASleep() {
    FlowLimit limit = new FlowLimit(0, 1, 100, false);
    queue.ask(
        new ControlCommand.Configure(
            FlowHarness.settings(new Flow(Duration.ZERO, limit, 0, List.of()))));
    queue.produce(20, "//#");

    sleep();
    partition.advance(ofSeconds(3));

    assertThat(queue.workOff(100)).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"//#", "tenant/group/#"})
  void expiresNoItemForTenMinutes(String pattern) {
    queue.produce(20, pattern);

    sleep();
    partition.restart();
    partition.advance(ofSeconds(599));

    assertThat(partition.dead).isEmpty();
    assertThat(partition.loop.nextStep()).isGreaterThan(partition.loop.now());
    assertThat(queue.work(1)).hasSize(1);
    for (int i = 0; i < 30; i++) {
      partition.advance(ofSeconds(1));
    }
    assertThat(partition.dead).hasSize(19);
  }

  @Test
  void expiresItemsThatWouldAlsoHaveExpiredWithoutTheJump() {
    queue.ask(
        new ControlCommand.Configure(new QueueSettings(ofSeconds(1), ofMinutes(1), 0, "dead")));
    queue.produce("//before");

    sleep();
    queue.produce("//after");
    partition.advance(ofMinutes(1));

    assertThat(partition.dead).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void keepsResultsForTenMinutesAlsoAfterAReload(int systemHours) {
    QueueSettings keeping =
        FlowHarness.settings(Flow.NONE).withKeeping(new KeepRule(ofHours(1), false, List.of()));
    partition.takeOver(keeping);
    queue.produce("//a");
    queue.work(1);

    jump(ofHours(systemHours), SLEEP);
    partition.heartbeat();
    partition.loop.recover();
    partition.advance(ofSeconds(599));

    assertThat(partition.storedRows()).hasSize(1);
    assertThat(partition.loop.nextStep()).isGreaterThan(partition.loop.now());
    partition.advance(ofSeconds(2));
    assertThat(partition.storedRows()).isEmpty();
  }

  @Test
  void recognizesARepeatedProduceForTenMinutes() {
    RequestKey key = new RequestKey(KeyHash.of('i', "key"), KeyHash.of('r', "request"));
    AddCommand.Produce produce = new AddCommand.Produce(LoopHarness.items("a"), 0, key);
    queue.ask(produce);

    sleep();

    for (int minute = 0; minute < 10; minute++) {
      assertThat(queue.ask(produce)).isEqualTo(Produced.REPEATED);
      partition.advance(ofMinutes(1));
    }
    assertThat(queue.ask(produce)).isEqualTo(Produced.ADDED);
  }

  @Test
  void returnsToADatabaseClockThatWasCorrected() {
    jump(Duration.ZERO, SLEEP);
    partition.restart();

    jump(Duration.ZERO, SLEEP.negated());
    partition.heartbeat();
    partition.settle();

    assertThat(partition.loop.stats().clockOffset()).isZero();
  }

  private void leaseOne() {
    queue.produce("//a");
    assertThat(partition.lease(1)).hasSize(1);
  }

  private void assertLeaseLastsOneMinute() {
    partition.advance(ofSeconds(58));
    assertThat(partition.lease(1)).isEmpty();
    partition.advance(ofSeconds(3));
    assertThat(partition.lease(1)).hasSize(1);
  }

  private void sleep() {
    jump(SLEEP, SLEEP);
    partition.heartbeat();
    partition.settle();
  }

  private void jump(Duration system, Duration database) {
    partition.systemLead = partition.systemLead.plus(system);
    partition.databaseLead = partition.databaseLead.plus(database);
  }
}
