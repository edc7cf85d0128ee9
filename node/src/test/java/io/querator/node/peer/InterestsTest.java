package io.querator.node.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.cluster.link.PeerLink;
import io.querator.node.peer.QueuePeers.Ready;
import io.querator.node.peer.message.Wire;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.budget.MemoryPool;
import io.querator.service.lease.InterestSchedule;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
@Tag("slow")
class InterestsTest {
  private static final long PLACED_AT = 1_000;

  @AutoClose private final TwoNodes nodes = new TwoNodes();

  /// Older versions set neither field.
  @ParameterizedTest
  @CsvSource({
    "true, true, true",
    "true, false, false",
    "false, true, false",
    "false, false, false"
  })
  void leavesItemsToTheOwnersWorkersOnlyWithoutFlowControl(
      boolean withoutFlowControl, boolean hasWorkers, boolean left) {
    Wire.InterestAnswer.Builder answer = Wire.InterestAnswer.newBuilder();
    answer
        .addPartitionsBuilder()
        .setPartition(QueueCodec.message(nodes.target))
        .setHeadPlacedAt(PLACED_AT)
        .setWithoutFlowControl(withoutFlowControl)
        .setHasWorkers(hasWorkers);

    Ready learned = learn((_, _, _, _) -> answer.build().toByteArray());

    long allowance = TimeUnit.MICROSECONDS.convert(InterestSchedule.OWN_WORKERS_ALLOWANCE);
    assertThat(learned.headPlacedAt()).isEqualTo(PLACED_AT + (left ? allowance : 0));
    assertThat(learned.leftToOwner()).isEqualTo(left);
  }

  /// Returns what a node learns from the owner of its queue's partition.
  private Ready learn(PeerLink owner) {
    nodes.slot.close(Reason.MOVED).join();
    CompletableFuture<Ready> learned = new CompletableFuture<>();
    try (QueuePeers asking =
        new QueuePeers(
            TwoNodes.ASKING,
            owner,
            new MemoryPool("requests", 64 << 20),
            nodes.owner.node.clock(),
            () -> TwoNodes.view(),
            _ -> nodes.queue,
            learned::complete)) {
      await()
          .until(() -> {
            nodes.slot.ownedBy(TwoNodes.OWNER, true);
            asking.notifyLeasing(nodes.queue.name());
            return learned.isDone();
          });
    }
    return learned.join();
  }

  @Test
  void reportsWhetherWorkersLeaseThroughTheOwner() {
    await().until(() -> nodes.slot.stats() != null);
    assertThat(report().getWithoutFlowControl()).isTrue();
    assertThat(report().getHasWorkers()).isFalse();

    await()
        .until(() -> {
          nodes.peers.notifyLeasing(nodes.queue.name());
          return report().getHasWorkers();
        });
  }

  @Test
  void reportsAQueueWithPrioritiesAsUsingFlowControl() {
    await().until(() -> nodes.slot.stats() != null);

    nodes.queue.room().sawPriority(1);

    assertThat(report().getWithoutFlowControl()).isFalse();
  }

  private Wire.Ready report() {
    Wire.Interest message =
        Wire.Interest.newBuilder()
            .addQueues(Wire.Waiting.newBuilder().setQueue(nodes.queue.name()))
            .build();
    return new QueueLink(nodes::call)
        .ask(TwoNodes.OWNER, QueueSubject.INTEREST, message, Duration.ofMinutes(1))
        .getPartitions(0);
  }
}
