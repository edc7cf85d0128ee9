package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.LeaseCommand.Retry;
import io.querator.queue.LeaseCommand.RetryItem;
import io.querator.storage.BatchBuilder;
import io.querator.storage.Faults.CommitFault;
import io.querator.storage.TurnToken;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A partition whose database fails over to a standby. The window holds two items, so that larger
/// partitions are counted in the background.
class HistoryLossTest {
  private final LoopHarness partition =
      new LoopHarness(
          new QueueSettings(LoopHarness.LEASE, Duration.ofHours(1), 0, ""),
          LoopHarness.small(2, 2),
          1_000);
  private final LaggingStandby standby = new LaggingStandby(partition);

  @Test
  void deliversAnItemWhoseRetryWasLost() {
    partition.produce("old");
    standby.hold();
    ItemId old = partition.lease(1).getFirst().id();
    partition.call(
        new Retry(
            List.of(new RetryItem(old, partition.clock.micros() + 45_000_000, false, "")), false));
    standby.promote();

    List<String> delivered = new ArrayList<>();
    for (int second = 0; second < 14; second++) {
      partition.produce("new");
      delivered.addAll(drain());
      partition.advance(Duration.ofSeconds(1));
    }

    assertThat(delivered).containsOnlyOnce("old").hasSize(15);
    assertThat(partition.lossesReported).isEqualTo(1);
  }

  @Test
  void correctsTheCountsOfAnIdlePartition() {
    partition.produce("kept");
    standby.hold();
    partition.produce("lost", "also lost");

    standby.promote();
    partition.settle();

    assertThat(partition.loop.stats().total()).isEqualTo(1);
    assertThat(partition.lossesReported).isEqualTo(1);
  }

  @Test
  void reportsACompletedItemThatCameBackOnceTheRowsAreCounted() {
    partition.produce("a", "b", "c", "d", "e", "f");
    standby.hold();
    complete(partition.lease(1));

    standby.promote();
    partition.produce("g");
    partition.settle();

    assertThat(partition.lossesReported).isEqualTo(1);
    assertThat(drain()).containsExactly("a", "b", "c", "d", "e", "f", "g");
  }

  @Test
  void reportsNothingWhenTheStandbyHadEverything() {
    partition.produce("a", "b", "c", "d", "e", "f");
    complete(partition.lease(1));

    standby.promote();
    partition.produce("g");

    assertThat(drain()).containsExactly("b", "c", "d", "e", "f", "g");
    assertThat(partition.lossesReported).isZero();
  }

  @Test
  void decidesATurnAgainThatWasSentToTheNewServer() {
    partition.produce("kept");
    standby.hold();
    partition.produce("lost");
    standby.promoteUnnoticed();

    Outcome<Produced> outcome = partition.produce("new");

    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    assertThat(drain()).containsExactly("kept", "new");
    assertThat(partition.lossesReported).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE_COMMITTED", "UNAVAILABLE_LOST"})
  void acceptsEitherOutcomeOfAnUnansweredTurn(CommitFault fault) {
    partition.produce("a");
    partition.nextCommit = fault;
    partition.produce("unanswered");

    partition.advance(Duration.ofSeconds(1));

    assertThat(partition.loop.stats().total())
        .isEqualTo(fault == CommitFault.UNAVAILABLE_COMMITTED ? 2 : 1);
    assertThat(partition.lossesReported).isZero();
  }

  @Test
  void reportsALossBeforeThePartitionIsHandedOver() {
    standby.hold();
    partition.produce("lost");
    standby.promote();

    partition.loop.tidyUp();

    assertThat(partition.lossesReported).isEqualTo(1);
  }

  @Test
  void reportsNothingWhenANewOwnerChangesRowsDuringTheReload() {
    partition.produce("a");
    failCommit();
    partition.duringRead =
        () -> {
          partition.duringRead = () -> {};
          completeFirstAsNewOwner();
        };

    partition.advance(Duration.ofSeconds(1));

    assertThat(partition.lossesReported).isZero();
    assertThat(partition.loop.isClosed()).isTrue();
  }

  @Test
  void reportsNothingWhenANewOwnerChangesRowsBeforeTheyAreCounted() {
    partition.produce("a", "b", "c", "d", "e", "f");
    failCommit();
    partition.clock.advance(Duration.ofSeconds(1));
    partition.loop.step();

    completeFirstAsNewOwner();
    partition.settle();

    assertThat(partition.lossesReported).isZero();
    assertThat(partition.loop.isClosed()).isTrue();
  }

  @Test
  void confirmsASuspectedLossBeforeThePartitionIsHandedOver() {
    standby.hold();
    partition.produce("lost");
    standby.promote();
    standby.failReopening(2);
    partition.loop.step();
    assertThat(partition.lossesReported).isZero();

    partition.loop.tidyUp();

    assertThat(partition.lossesReported).isEqualTo(1);
  }

  private void failCommit() {
    partition.nextCommit = CommitFault.UNAVAILABLE_LOST;
    partition.produce("unanswered");
  }

  private void completeFirstAsNewOwner() {
    long first = partition.storedRows().getFirst().position();
    partition.write(opened -> new BatchBuilder(opened, new TurnToken(0)).removed(first).build());
  }

  private List<String> drain() {
    List<String> payloads = new ArrayList<>();
    for (List<LeasedItem> items = partition.lease(1);
        !items.isEmpty();
        items = partition.lease(1)) {
      payloads.add(LoopHarness.payload(items.getFirst()));
      complete(items);
    }
    return payloads;
  }

  private void complete(List<LeasedItem> items) {
    partition.call(new Complete(items.stream().map(LeasedItem::id).toList(), false));
  }
}
