package io.querator.queue.flow.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.ControlCommand;
import io.querator.queue.Outcome;
import io.querator.queue.QueueSettings;
import io.querator.storage.catalog.FlowLimit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// That divided limits are used, and by all partitions. That they hold is in [ModelTest].
@Tag("slow")
final class LimitCoordinatorTest {
  private static DividedQueue filled(FlowLimit limit, int... items) {
    DividedQueue queue = new DividedQueue(limit, items.length);
    IntStream.range(0, items.length)
        .filter(i -> items[i] > 0)
        .forEach(i -> queue.produce(i, items[i], ""));
    return queue;
  }

  /// Workers whose items take a round, a quarter of a second.
  ///
  /// @return the deliveries of each partition
  private static List<Integer> work(
      DividedQueue queue, LimitCoordinator keeper, int rounds, int... partitions) {
    int[] delivered = new int[partitions.length];
    for (int round = 0; round < rounds; round++) {
      keeper.round();
      queue.advance(250);
      for (int i = 0; i < partitions.length; i++) {
        queue.complete(partitions[i], 1_000);
        delivered[i] += queue.lease(partitions[i], 1_000);
      }
    }
    return Arrays.stream(delivered).boxed().toList();
  }

  /// In 60 seconds.
  @ParameterizedTest
  @CsvSource({"1, 0, 60", "2, 0, 130", "0, 0.1, 1", "0, 0.5, 8", "1, 1, 16", "0, 10, 175"})
  void servesAllPartitionsUnderASmallLimit(int maxLeased, double rate, int atLeast) {
    DividedQueue queue = filled(new FlowLimit(maxLeased, rate, 0, false), 300, 300, 300);

    List<Integer> delivered = work(queue, queue.keeper(queue.settings, queue::send), 240, 0, 1, 2);

    assertThat(delivered).allMatch(each -> each >= atLeast);
  }

  @ParameterizedTest
  @CsvSource({"10, 0", "0, 40"})
  void givesAllToTheOnlyPartitionWithItems(int maxLeased, double rate) {
    DividedQueue queue = filled(new FlowLimit(maxLeased, rate, 0, false), 0, 0, 300);

    assertThat(work(queue, queue.keeper(queue.settings, queue::send), 10, 2)).containsExactly(100);
  }

  @Test
  void givesTheRateToThePartitionThatMayLease() {
    DividedQueue queue = filled(new FlowLimit(1, 2, 6, false), 300, 300, 300);

    List<Integer> delivered = work(queue, queue.keeper(queue.settings, queue::send), 240, 0, 1, 2);

    assertThat(delivered).as("a third of 120 each").allMatch(each -> each >= 36);
  }

  @Test
  void dividesByTheWeightsOfTenants() {
    DividedQueue queue = filled(new FlowLimit(8, 0, 0, false), 100, 0);
    List.of("a", "b", "c").forEach(tenant -> queue.produce(1, 100, tenant));

    assertThat(work(queue, queue.keeper(queue.settings, queue::send), 10, 0, 1))
        .containsExactly(20, 60);
  }

  @Test
  void passesRoundWhatLongLeasesLeave() {
    DividedQueue queue = filled(new FlowLimit(10, 0, 0, false), 100, 0, 0);
    LimitCoordinator keeper = queue.keeper(queue.settings, queue::send);
    keeper.round();
    assertThat(queue.lease(0, 9)).isEqualTo(9);
    queue.produce(1, 300, "");
    queue.produce(2, 300, "");

    assertThat(work(queue, keeper, 200, 1, 2)).allMatch(each -> each >= 40);
  }

  @Test
  void goesOnWithoutThePartOfAPartitionThatIsAway() {
    DividedQueue queue = filled(new FlowLimit(9, 0, 0, false), 0, 0, 0);
    LimitCoordinator keeper = queue.keeper(queue.settings, queue::send);
    keeper.round();
    queue.loop(1).loop.close(Outcome.Reason.FAILING);
    queue.produce(2, 100, "");

    keeper.round();

    assertThat(queue.lease(2, 100)).isEqualTo(6);
  }

  @Test
  void writesNothingWhileEachPartitionHasPlenty() {
    DividedQueue queue = filled(new FlowLimit(100, 100, 0, false), 0, 0, 0);
    List<PartChange> sent = new ArrayList<>();
    LimitCoordinator keeper =
        queue.keeper(
            queue.settings,
            (partition, change) -> {
              sent.add(change);
              return queue.send(partition, change);
            });
    keeper.round();
    sent.clear();
    queue.produce(0, 5, "");

    assertThat(work(queue, keeper, 40, 0, 1, 2)).containsExactly(5, 0, 0);
    assertThat(sent).isEmpty();
  }

  @Test
  void leasesNothingUnderADefinitionFromBeforeTheDivision() {
    DividedQueue queue = filled(new FlowLimit(2, 0, 0, false), 10);
    QueueSettings alone = queue.settings;
    queue.define(queue.limit(), 2);
    queue.loop(0).call(new ControlCommand.Configure(queue.settings));
    queue.keeper(queue.settings, queue::send).round();

    queue.loop(0).takeOver(alone);

    assertThat(queue.lease(0, 10)).isZero();
  }

  /// Of three equal parts, in ten rounds.
  @ParameterizedTest
  @CsvSource({
    "9, 0, 30, 0, 30",
    "0, 12, 0, 24, 20",
    "0, 24, 0, 12, 10",
    "9, 12, 9, 0, 30",
    "9, 12, 0, 12, 10",
    "9, 0, 3, 0, 0",
    "0, 12, 3, 12, 0"
  })
  void keepsWhatIsSafeOfAPartWhenLimitsChangeWhileAPartitionIsAway(
      int maxLeased, double rate, int newMaxLeased, double newRate, int delivered) {
    DividedQueue queue = filled(new FlowLimit(maxLeased, rate, 0, false), 100, 100, 100);
    queue.keeper(queue.settings, queue::send).round();
    queue.loop(1).loop.close(Outcome.Reason.FAILING);

    queue.define(new FlowLimit(newMaxLeased, newRate, 0, false), 3);
    List.of(0, 2)
        .forEach(one -> queue.loop(one).call(new ControlCommand.Configure(queue.settings)));
    LimitCoordinator keeper =
        queue.keeper(queue.settings, (to, change) -> to == 1 ? null : queue.send(to, change));

    assertThat(work(queue, keeper, 10, 0, 2)).containsOnly(delivered);
  }
}
