package io.querator.queue.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.FlowHarness;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.RemovalCommand;
import io.querator.queue.SplitRequest;
import io.querator.queue.model.Unique;
import io.querator.storage.Faults.CommitFault;
import io.querator.storage.Micros;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.checkpoint.GroupHoldRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The items behind a suspended job do not expire.
final class GroupHoldsTest {
  private static final Duration WAIT = FlowHarness.EXPIRY.multipliedBy(10);
  private static final Duration ALMOST_EXPIRY = FlowHarness.EXPIRY.minusMinutes(1);

  /// With these limits, a partition parks jobs from 16 markers on.
  private final FlowHarness flow = new FlowHarness(Flow.NONE, LoopHarness.small(20, 20));

  private void suspend(String item, Duration timeout) {
    flow.produce(item);
    var sleep = new SplitRequest(List.of(), "", Micros.of(timeout), false, "", List.of(), true);
    flow.ask(new LeaseCommand.Split(flow.loop.lease(1).getFirst().id(), sleep));
  }

  /// Also lets the scans finish, which pause between their pages.
  private void pass(Duration time) {
    flow.loop.advance(time);
    IntStream.range(0, 20).forEach(_ -> flow.loop.advance(Duration.ofSeconds(1)));
  }

  private List<KeyEntry> holds() {
    return flow.loop.storedKeys().stream().filter(GroupHoldRecord::is).toList();
  }

  @ParameterizedTest
  @CsvSource({"'',0", "tenant,0", "tenant,16"})
  void anItemOutlastsTheWaitAheadOfItAcrossFailoversAndRetries(String tenant, int otherJobs) {
    IntStream.range(0, otherJobs).forEach(i -> suspend("/other" + i + "/", WAIT.multipliedBy(2)));
    suspend(tenant + "/g/first", WAIT);
    flow.produce(tenant + "/g/second", tenant + "/g/third");
    pass(WAIT.dividedBy(2));
    flow.loop.restart();
    pass(WAIT.dividedBy(2));

    flow.retry(flow.loop.lease(1).getFirst(), Duration.ZERO);
    flow.loop.nextCommit = CommitFault.NOT_COMMITTED;
    assertThat(flow.work(1)).containsExactly(tenant + "/g/first");
    flow.loop.restart();
    pass(ALMOST_EXPIRY);

    assertThat(flow.workOff(1)).containsExactly(tenant + "/g/second", tenant + "/g/third");
  }

  @Test
  void anItemExpiresOneTimeoutAfterTheJobAheadOfItWasCleared() {
    suspend("/g/first", WAIT);
    flow.produce("/g/second");
    pass(FlowHarness.EXPIRY.multipliedBy(2));

    flow.ask(new RemovalCommand.Clear(false, true, false));
    pass(ALMOST_EXPIRY);
    assertThat(flow.loop.dead).isEmpty();
    pass(Duration.ofMinutes(1));

    assertThat(flow.loop.dead).hasSize(1);
    assertThat(holds()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0,false", "1,false", "0,true", "1,true"})
  void aShortWaitInTheSameGroupDoesNotShortenTheHold(int longer, boolean deletesShorter) {
    FlowHarness batches = new FlowHarness(new Flow(Duration.ZERO, FlowLimit.NONE, 2, List.of()));
    batches.produce("/g/first", "/g/second", "/g/third");
    List<LeasedItem> jobs = batches.loop.lease(2);
    for (int i : List.of(1, 0)) {
      long timeout = Micros.of(i == longer ? WAIT : FlowHarness.EXPIRY);
      batches.ask(
          new LeaseCommand.Split(
              jobs.get(i).id(),
              new SplitRequest(List.of(), "", timeout, false, "", List.of(), true)));
    }
    if (deletesShorter) {
      ItemHead shorter =
          batches.loop.storedRows().stream()
              .sorted(Comparator.comparingLong(ItemHead::expireAt))
              .toList()
              .get(1);
      batches.ask(new RemovalCommand.Delete(List.of(ItemId.of(LoopHarness.KEY, shorter))));
    }

    batches.loop.advance(WAIT);

    assertThat(batches.workOff(1)).endsWith("/g/third");
  }

  private int readsDuring(Runnable work) {
    AtomicInteger reads = new AtomicInteger();
    flow.loop.duringRead = reads::incrementAndGet;
    work.run();
    return reads.get();
  }

  @Test
  void aHeldItemWithAUniqueKeyCausesNoRepeatedScans() {
    suspend("/g/first", WAIT);
    flow.produce(Unique.DONE, Duration.ZERO, "/g:key/second");
    pass(FlowHarness.EXPIRY.multipliedBy(2));

    assertThat(readsDuring(() -> pass(Duration.ZERO))).isZero();
  }

  @Test
  void readsTheHoldsOfManyGroupsTogether() {
    int groups = 15;
    IntStream.range(0, groups).forEach(i -> suspend("/g" + i + "/first", WAIT));
    flow.produce(groups, "/g#/second");
    pass(WAIT);
    flow.work(groups);
    List<LeasedItem> held = new ArrayList<>();

    assertThat(readsDuring(() -> held.addAll(flow.loop.lease(groups)))).isLessThan(groups);
    assertThat(held).hasSize(groups);
    var extend = new LeaseCommand.Extend(FlowHarness.ids(held), Micros.of(Duration.ofMinutes(2)));
    assertThat(readsDuring(() -> flow.ask(extend))).isLessThan(groups);
  }

  @Test
  void aClearSparesNothingIfAGroupIsOnlyDelayed() {
    suspend("/other/job", Duration.ofSeconds(1));
    pass(Duration.ZERO);
    flow.work(1);
    flow.produce("/g/delayed");
    flow.ask(
        new LeaseCommand.Release(
            FlowHarness.ids(flow.loop.lease(1)),
            flow.loop.clock.micros() + Micros.of(ALMOST_EXPIRY)));

    assertThat(flow.ask(new RemovalCommand.Clear(true, false, false))).isTrue();
  }

  @Test
  void aLeaseCanBeExtendedBeyondTheStoredExpiryTime() {
    suspend("/g/first", WAIT);
    flow.produce("/g/second");
    pass(WAIT);
    flow.work(1);
    LeasedItem second = flow.loop.lease(1).getFirst();

    flow.loop.advance(Duration.ofSeconds(50));
    flow.ask(new LeaseCommand.Extend(List.of(second.id()), Micros.of(Duration.ofMinutes(1))));
    flow.loop.advance(Duration.ofSeconds(50));

    assertThat(flow.loop.lease(1)).isEmpty();
    assertThat(flow.ask(new LeaseCommand.Complete(List.of(second.id())))).isEmpty();
  }

  @Test
  void theLastItemOfAGroupLeavesNoRecord() {
    suspend("tenant/alone/only", WAIT);
    suspend("tenant/g/first", WAIT);
    flow.produce("tenant/g/second");
    pass(WAIT);
    assertThat(holds()).hasSize(2);

    flow.workOff(1);

    assertThat(holds()).isEmpty();
  }
}
