package io.querator.cluster;

import static io.querator.cluster.LoadSimulation.A;
import static io.querator.cluster.LoadSimulation.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.Ownership.State;
import io.querator.storage.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Node a is overloaded by its two partitions and b is idle, whatever is swapped.
final class SwapPolicyTest {
  private static final UUID OF_A = new UUID(0, 1);
  private static final UUID OF_B = new UUID(0, 2);
  private static final long MINUTE = 60_000;
  private static final NodeLoad OVERLOADED =
      new NodeLoad(1, 1, 0.2, List.of(busy(0, 0.1), busy(1, 0.1)));

  private static NodeLoad.Partition busy(int key, double share) {
    return new NodeLoad.Partition(new PartitionKey(key), share);
  }

  /// Returns the minutes in which swaps were proposed during two hours.
  private static List<Long> swaps(NodeLoad ofA, boolean settled) {
    SwapPolicy policy = new SwapPolicy(0);
    Map<UUID, NodeLoad> loads = Map.of(OF_A, ofA, OF_B, new NodeLoad(1, 0, 0, List.of()));
    List<Long> minutes = new ArrayList<>();
    for (long now = 0; now < 120 * MINUTE; now += 1_000) {
      if (policy.next(view(now, minutes.size()), settled, loads).isPresent()) {
        minutes.add(now / MINUTE);
      }
    }
    return minutes;
  }

  private static OwnershipView view(long now, long moves) {
    List<Ownership> partitions = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      partitions.add(
          new Ownership(
              new PartitionKey(i),
              i,
              State.SERVING,
              i < 2 ? A : B,
              i < 2 ? OF_A : OF_B,
              1,
              1,
              null,
              0));
    }
    List<Member> members = List.of(member(A, OF_A), member(B, OF_B));
    return new OwnershipView(1, 1, 1, now, null, members, List.of(), partitions, moves, List.of());
  }

  private static Member member(NodeId node, UUID incarnation) {
    return new Member(node, incarnation, "api", "peer", true, 0, 9, "1", 0, Long.MAX_VALUE);
  }

  @Test
  void waitsForWarmNodesAndDoublesThePauseAfterEachUselessSwap() {
    assertThat(swaps(OVERLOADED, true)).containsExactly(1L, 3L, 8L, 16L, 33L, 66L);
  }

  @Test
  void givesUpOnASteadyLoadThatIsCloseToTheThreshold() {
    NodeLoad close = new NodeLoad(1, 0.83, OVERLOADED.busy(), OVERLOADED.partitions());

    assertThat(swaps(close, true)).containsExactly(1L, 3L, 8L, 16L);
  }

  @Test
  void swapsAlthoughOtherHandoversNeverStop() {
    SwapPolicy policy = new SwapPolicy(0);
    Map<UUID, NodeLoad> loads = Map.of(OF_A, OVERLOADED, OF_B, new NodeLoad(1, 0, 0, List.of()));

    assertThat(
            LongStream.range(0, 120)
                .filter(
                    second -> policy.next(view(second * 1_000, second), true, loads).isPresent())
                .findFirst())
        .hasValue(70);
  }

  /// The nodes are warm after 60 seconds, so a steady load has its first swap then.
  private static long secondOfFirstSwap(LongFunction<NodeLoad> ofA, LongFunction<NodeLoad> ofB) {
    SwapPolicy policy = new SwapPolicy(0);
    return LongStream.range(0, 600)
        .filter(second -> {
          Map<UUID, NodeLoad> loads = Map.of(OF_A, ofA.apply(second), OF_B, ofB.apply(second));
          return policy.next(view(second * 1_000, 0), true, loads).isPresent();
        })
        .findFirst()
        .orElseThrow();
  }

  private static NodeLoad using(double use) {
    return new NodeLoad(1, use, 0, List.of());
  }

  /// Returns the share of an average that shows a load which began in the 50th second.
  private static double newShare(long second) {
    return Math.clamp((second - 50) / 30.0, 0, 1);
  }

  @Test
  void waitsUntilTheAverageOfANodeShowsItsNewLoad() {
    assertThat(secondOfFirstSwap(_ -> OVERLOADED, second -> using(0.4 * newShare(second))))
        .isBetween(80L, 90L);
  }

  @Test
  void waitsWhileTheLoadMovesBetweenThePartitionsOfANode() {
    LongFunction<NodeLoad> shifting =
        second -> {
          double moved = 0.08 * newShare(second);
          return new NodeLoad(1, 1, 0.2, List.of(busy(0, 0.14 - moved), busy(1, 0.06 + moved)));
        };

    assertThat(secondOfFirstSwap(shifting, _ -> using(0))).isBetween(80L, 90L);
  }

  @Test
  void swapsAlthoughAnAverageNeverStopsMoving() {
    assertThat(secondOfFirstSwap(_ -> OVERLOADED, second -> using(second / 10 % 2 * 0.2)))
        .isEqualTo(130);
  }

  @Test
  void swapsNothingWhileTheTableIsUnsettled() {
    assertThat(swaps(OVERLOADED, false)).isEmpty();
  }

  @Test
  void swapsNothingIfThePartitionsAreNotWhatKeepsTheNodeBusy() {
    NodeLoad compiling = new NodeLoad(1, 1, 0.002, List.of(busy(0, 0.001), busy(1, 0.001)));

    assertThat(swaps(compiling, true)).isEmpty();
  }
}
