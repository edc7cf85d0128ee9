package io.querator.queue.flow;

import static io.querator.queue.FlowHarness.EXPIRY;
import static io.querator.queue.FlowHarness.texts;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.CheckpointRequest;
import io.querator.queue.ControlCommand;
import io.querator.queue.FlowHarness;
import io.querator.queue.InspectCommand;
import io.querator.queue.JobCommand;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.PartitionLimits;
import io.querator.queue.QueueSettings;
import io.querator.queue.SplitRequest;
import io.querator.queue.inspect.ItemLocation;
import io.querator.queue.inspect.Lineup.GroupWait;
import io.querator.queue.model.Unique;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.Micros;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.JobFormatMark;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// With `strict_order`, an item of a group neither dies nor is overtaken.
final class StrictOrderTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration LEASE = Duration.ofSeconds(10);
  private static final Flow BATCHES = new Flow(Duration.ZERO, FlowLimit.NONE, 10, List.of());

  private final FlowHarness queue = new FlowHarness(settings(1, MINUTE), PartitionLimits.DEFAULT);
  private final LoopHarness loop = queue.loop;

  private static QueueSettings settings(int maxAttempts, Duration delayMax) {
    RetryRule retries = new RetryRule(Duration.ZERO, delayMax, 0, true);
    return new QueueSettings("", LEASE, EXPIRY, maxAttempts, "dead", retries, false, BATCHES)
        .withStrictOrder(true);
  }

  private void configure(QueueSettings settings) {
    queue.ask(new ControlCommand.Configure(settings));
  }

  private LeasedItem lease() {
    return loop.lease(1).getFirst();
  }

  private void reject(LeasedItem item) {
    queue.ask(
        new LeaseCommand.Retry(List.of(new LeaseCommand.RetryItem(item.id(), 0, true, "bad"))));
  }

  private long blockedGroups() {
    return loop.loop.stats().retrying().blockedGroups();
  }

  @ParameterizedTest
  @CsvSource({"PT0S, PT1M", "PT5S, PT5S", "PT1H, PT1M"})
  void aRejectedItemBlocksOnlyItsGroupForTheLongestBackOffOrAMinute(Duration max, Duration delay) {
    configure(settings(5, max));
    queue.produce("/a/1", "/a/2", "/b/1");

    reject(lease());

    loop.advance(delay.minusMillis(1));
    assertThat(queue.workOff(10)).containsExactly("/b/1");
    loop.advance(Duration.ofMillis(1));
    LeasedItem again = lease();
    assertThat(again.attempts()).isEqualTo(2);
    assertThat(again.extra().error()).isEqualTo("bad");
    queue.complete(List.of(again));
    assertThat(queue.workOff(10)).containsExactly("/a/2");
    assertThat(loop.dead).isEmpty();
  }

  @Test
  void anItemOutlivesItsLastAttempt() {
    queue.produce("/a/1", "/a/2");

    queue.retry(lease(), Duration.ZERO);

    assertThat(queue.workOff(10)).isEmpty();
    loop.advance(MINUTE);
    assertThat(queue.workOff(10)).containsExactly("/a/1", "/a/2");
  }

  @Test
  void anItemWhoseLastLeaseExpiresWaitsAndThenRunsAlone() {
    queue.produce("/a/1", "/a/2");
    lease();

    loop.advance(LEASE.plusSeconds(1));

    assertThat(queue.workOff(10)).isEmpty();
    loop.advance(MINUTE);
    queue.produce("/b/1");
    assertThat(queue.work(10)).containsExactly("/a/1");
    assertThat(queue.work(10)).containsExactly("/a/2", "/b/1");
  }

  @Test
  void itemsWithoutAGroupStillDie() {
    queue.produce("//rejected", "acme//exhausted", "acme//expired", "//expired");

    reject(lease());
    queue.retry(lease(), Duration.ZERO);
    loop.advance(EXPIRY.plusSeconds(5));

    assertThat(loop.dead).hasSize(4);
  }

  @Test
  void overdueItemsExpireOnlyWhenTheSettingIsTurnedOff() {
    queue.produce("/a/1", "/a/2", "acme/b/1");
    loop.advance(EXPIRY.multipliedBy(2));
    loop.restart();
    loop.advance(MINUTE);
    assertThat(queue.work(1)).hasSize(1);
    loop.advance(MINUTE);
    assertThat(loop.dead).isEmpty();

    configure(settings(1, MINUTE).withStrictOrder(false));
    loop.advance(Duration.ofSeconds(5));

    assertThat(loop.dead).hasSize(2);
  }

  @Test
  void theLeaseOfAnOverdueItemCanBeExtended() {
    queue.produce("/a/1");
    loop.advance(EXPIRY.multipliedBy(2));

    var extended = queue.ask(new LeaseCommand.Extend(List.of(lease().id()), Micros.of(EXPIRY)));

    assertThat(extended.getFirst().deadline()).isEqualTo(loop.clock.micros() + Micros.of(EXPIRY));
  }

  @Test
  void anOverdueItemThatAPusherDefersDoesNotExpire() {
    queue.produce("/a/1");
    loop.advance(EXPIRY.multipliedBy(2));
    Waiter pusher = loop.wait("push@a-0000002a", 1);
    loop.settle();

    queue.ask(
        new LeaseCommand.Release(FlowHarness.ids(LoopHarness.items(pusher)), Micros.of(MINUTE)));
    loop.advance(MINUTE);

    assertThat(queue.workOff(1)).containsExactly("/a/1");
  }

  @Test
  void aLeaseGetsOneItemOfEachGroupWhateverTheGroupBatchIs() {
    queue.produce("/a/1", "/a/2", "/b/1", "/b/2");

    assertThat(texts(loop.lease(10))).containsExactly("/a/1", "/b/1");
  }

  @Test
  void anUrgentItemHurriesItsGroupInsteadOfOvertakingIt() {
    queue.produce("/b/1", "/a/1", "/a/2!", "/a/3");

    assertThat(queue.workOff(1)).containsExactly("/a/1", "/a/2!", "/b/1", "/a/3");
  }

  @Test
  void countsTheOlderItemsOfAnyPriorityAsAheadOfAnItem() {
    assertThat(queue.produce("/a/1", "/a/2!", "/a/3", "/a/4!").ids())
        .map(id -> (ItemLocation.InSubqueue) queue.ask(new InspectCommand.Locate(id)))
        .map(location -> location.before().items())
        .containsExactly(0L, 1L, 2L, 3L);
  }

  @Test
  void aTopicKeepsEachGroupInOrderEvenIfItsBacklogIsNotCached() {
    FlowHarness topic = new FlowHarness(topic(true), LoopHarness.small(4, 2));
    Map<Long, Integer> numberByTime = new HashMap<>();
    for (int number = 0; number < 140; number++) {
      numberByTime.put(topic.loop.clock.micros(), number);
      topic.produce("/" + number % 7 + "/" + number + (number % 3 == 2 ? "!" : ""));
      topic.loop.advance(Duration.ofMillis(1));
    }

    topic.loop.takeOver(topic(false));
    topic.loop.advance(MINUTE);

    List<Integer> passedOn =
        topic.loop.storedRows().stream()
            .filter(ItemHead::isKept)
            .sorted(Comparator.comparingLong(ItemHead::position))
            .map(row -> numberByTime.get(row.createdAt()))
            .toList();
    assertThat(passedOn.stream().collect(groupingBy(number -> number % 7)).values())
        .hasSize(7)
        .allSatisfy(group -> assertThat(group).hasSize(20).isSorted());
  }

  private static QueueSettings topic(boolean paused) {
    return new QueueSettings("", LEASE, EXPIRY, 0, "", RetryRule.NONE, paused, Flow.NONE)
        .withKeeping(new KeepRule(EXPIRY, true, List.of()));
  }

  @Test
  void aReplacementDoesNotOvertakeAnItemOfAnotherPriority() {
    Unique replacing = new Unique(Unique.While.WAITING, 0, true, 0);
    queue.produce(replacing, Duration.ZERO, "/a:key/1!");
    queue.produce("/a/2");

    queue.produce(replacing, Duration.ZERO, "/a:key/3!");

    assertThat(queue.workOff(1)).containsExactly("/a/2", "/a:key/3!");
  }

  @Test
  void reportsABlockedGroupUntilItsItemMakesProgress() {
    configure(settings(5, MINUTE));
    queue.produce("/a/1", "/b/1");
    reject(lease());
    queue.retry(lease(), EXPIRY);
    assertThat(blockedGroups()).isOne();

    loop.restart();
    loop.advance(MINUTE);
    assertThat(queue.ask(new InspectCommand.WhoIsNext()).groups())
        .filteredOn(GroupWait::keepsFailing)
        .extracting(GroupWait::group)
        .containsExactly("a");
    queue.ask(new LeaseCommand.Release(List.of(lease().id()), 0));
    LeasedItem running = lease();
    assertThat(blockedGroups()).isOne();

    SplitRequest sleep =
        new SplitRequest(List.of(), "", Micros.of(MINUTE), false, "", List.of(), true);
    queue.ask(new LeaseCommand.Split(running.id(), sleep));
    assertThat(blockedGroups()).isZero();
  }

  @Test
  void reportsAGroupAfterTenFailuresIfAttemptsAreUnlimited() {
    configure(settings(0, MINUTE));
    queue.produce("/a/1");

    for (int failures = 0; failures < 10; failures++) {
      assertThat(blockedGroups()).isZero();
      queue.retry(lease(), Duration.ZERO);
    }

    assertThat(blockedGroups()).isOne();
  }

  private void release(int times, Duration delay, Duration hold) {
    for (int i = 0; i < times; i++) {
      queue.ask(new LeaseCommand.Release(List.of(lease().id()), Micros.of(delay), Micros.of(hold)));
      loop.advance(delay.plus(hold));
    }
  }

  @ParameterizedTest
  @CsvSource({"PT0S, PT0S", "PT5S, PT0S", "PT0S, PT5S", "PT5S, PT5S"})
  void reportsAGroupAfterTenReleasesEvenByDifferentOwners(Duration delay, Duration hold) {
    queue.produce("/a/1", "/a/2");
    release(5, delay, hold);
    loop.restart();
    release(4, delay, hold);
    assertThat(blockedGroups()).isZero();

    release(1, delay, hold);

    assertThat(blockedGroups()).isOne();
    release(16, delay, hold);
    assertThat(queue.ask(new InspectCommand.WhoIsNext()).groups())
        .singleElement()
        .matches(GroupWait::keepsFailing);
    assertThat(queue.work(1)).containsExactly("/a/1");
    assertThat(blockedGroups()).isZero();
  }

  @Test
  void countsOnlyTheReleasesSinceTheLastSplit() {
    queue.produce("/a/1");
    release(9, Duration.ZERO, Duration.ZERO);
    SplitRequest sleep =
        new SplitRequest(List.of(), "", Micros.of(MINUTE), false, "", List.of(), true);
    queue.ask(new LeaseCommand.Split(lease().id(), sleep));
    loop.advance(MINUTE);

    release(9, Duration.ZERO, Duration.ZERO);

    assertThat(blockedGroups()).isZero();
  }

  private void store(LeasedItem job, String name, boolean replace) {
    var checkpoint = new CheckpointRecord(CheckpointRecord.Kind.STEP, name, "1", 0);
    queue.ask(
        new JobCommand.Checkpoints<>(new CheckpointRequest.Write(job.id(), checkpoint, replace)));
  }

  @Test
  void countsOnlyTheReleasesSinceTheLastFinishedStep() {
    queue.produce("/a/1", "/a/2");
    release(10, Duration.ZERO, Duration.ZERO);
    assertThat(blockedGroups()).isOne();
    LeasedItem job = lease();

    store(job, "charge", false);

    assertThat(blockedGroups()).isZero();
    loop.restart();
    queue.ask(new LeaseCommand.Release(List.of(job.id()), 0));
    release(8, Duration.ZERO, Duration.ZERO);
    assertThat(blockedGroups()).isZero();
    release(1, Duration.ZERO, Duration.ZERO);
    assertThat(blockedGroups()).isOne();
    assertThat(queue.work(1)).containsExactly("/a/1");
  }

  @ParameterizedTest
  @CsvSource({"querator:attempts:ship, true", "charge, false"})
  void aFailedOrRepeatedStepIsNoProgress(String name, boolean replace) {
    queue.produce("/a/1");
    LeasedItem job = lease();
    store(job, "charge", false);
    queue.ask(new LeaseCommand.Release(List.of(job.id()), 0));
    release(9, Duration.ZERO, Duration.ZERO);

    store(lease(), name, replace);

    assertThat(blockedGroups()).isOne();
  }

  @Test
  void marksItsFormatBeforeItsFirstItem() {
    loop.settle();

    assertThat(loop.storedState(StateKind.JOB_FORMAT))
        .extracting(StateEntry::key)
        .containsExactly(JobFormatMark.STRICT_ORDER.key());
    loop.takeOver(settings(1, MINUTE).withStrictOrder(false));
    assertThat(loop.storedState(StateKind.JOB_FORMAT)).hasSize(1);
  }
}
