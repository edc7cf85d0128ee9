package io.querator.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.NodeId;
import io.querator.cluster.Ownership;
import io.querator.cluster.Ownership.State;
import io.querator.storage.PartitionKey;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// How long a starting node and a stopping node wait for the cluster.
final class ProgressWaitTest {
  private static final NodeId SELF = new NodeId("self");
  private static final NodeId OTHER = new NodeId("other");
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private static List<Ownership> owned(NodeId owner, State state, int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(
            i -> new Ownership(new PartitionKey(i), i, state, owner, new UUID(0, 0), 1, 1, null, 0))
        .toList();
  }

  /// Returns the first second in which `waits` is false.
  private static int endOf(BiPredicate<Integer, Long> waits) {
    return IntStream.range(0, 1_000)
        .filter(second -> !waits.test(second, TimeUnit.SECONDS.toNanos(second)))
        .findFirst()
        .orElseThrow();
  }

  private static int endOfHandOver(Duration timeout, IntFunction<List<Ownership>> atSecond) {
    var handOver = new GracefulLeave.HandOver(SELF, timeout, 0);
    return endOf((second, nanos) -> handOver.continues(atSecond.apply(second), true, nanos));
  }

  private static int endOfStart(IntFunction<List<Ownership>> atSecond) {
    var others = new OpeningElsewhere(SELF, atSecond.apply(0), Duration.ofMinutes(5), 0);
    return endOf((second, nanos) -> others.isWorthWaiting(atSecond.apply(second), nanos));
  }

  @Test
  void handsOverUntilTheShutdownTimeoutWhilePartitionsMoveOrAreReleased() {
    assertThat(endOfHandOver(MINUTE, second -> owned(SELF, State.SERVING, second / 9, 99)))
        .isEqualTo(61);
    assertThat(endOfHandOver(MINUTE, _ -> owned(SELF, State.RELEASING, 0, 1))).isEqualTo(61);
  }

  @Test
  void givesUpTenSecondsAfterTheLastPartitionHasMoved() {
    assertThat(
            endOfHandOver(MINUTE, second -> owned(SELF, State.SERVING, Math.min(second, 20), 99)))
        .isEqualTo(31);
  }

  @Test
  void handsOverThroughAnElectionButGivesUpAfterTenSecondsWithoutALeader() {
    var handOver = new GracefulLeave.HandOver(SELF, MINUTE, 0);
    List<Ownership> releasing = owned(SELF, State.RELEASING, 0, 1);

    int end =
        endOf((second, nanos) -> handOver.continues(releasing, second >= 8 && second <= 20, nanos));

    assertThat(end).isEqualTo(31);
  }

  @Test
  void handsOverForTenSecondsEvenWithAShorterTimeout() {
    assertThat(
            endOfHandOver(Duration.ofSeconds(1), second -> owned(SELF, State.SERVING, second, 99)))
        .isEqualTo(11);
  }

  @Test
  void isReadyWhenTheOtherNodesHaveOpenedWhatTheyWereOpening() {
    assertThat(endOfStart(second -> owned(OTHER, State.ASSIGNED, second, second + 20)))
        .isEqualTo(20);
  }

  @Test
  void isReadyAfterAMinuteAlthoughTheOtherNodesStillMakeProgress() {
    assertThat(endOfStart(second -> owned(OTHER, State.ASSIGNED, second, 500))).isEqualTo(61);
  }

  @Test
  void isReadySoonAlthoughAPartitionCannotBeOpened() {
    assertThat(endOfStart(_ -> owned(OTHER, State.ASSIGNED, 0, 1))).isEqualTo(4);
    assertThat(endOfStart(_ -> owned(SELF, State.ASSIGNED, 0, 1))).isZero();
    assertThat(endOfStart(_ -> owned(OTHER, State.SERVING, 0, 1))).isZero();
  }
}
