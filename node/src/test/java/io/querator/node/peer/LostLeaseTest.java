package io.querator.node.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.queue.LeasedItem;
import io.querator.queue.PartitionStats;
import io.querator.queue.budget.Account;
import io.querator.queue.budget.Reservation;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.service.TestService;
import io.querator.storage.Micros;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A node leases from a partition of another one, over a link that loses messages.
class LostLeaseTest {
  private final TwoNodes nodes = new TwoNodes();

  @BeforeEach
  void produce() {
    nodes.queue.produce(TestService.items(null, "a", "b"), nodes.owner.soon());
  }

  @AfterEach
  void close() {
    nodes.close();
  }

  private LeaseAnswer lease() {
    return nodes.lease(nodes.target, new Waiter("client", 2), nodes.owner.soon());
  }

  private void awaitNothingLeased() {
    await()
        .until(() -> {
          PartitionStats stats = nodes.slot.stats();
          return stats != null && stats.leased() == 0;
        });
  }

  @Test
  void withdrawsALeaseWhoseAnswerWasLost() {
    nodes.lostAnswers.add("queue/lease");
    nodes.lostRequests.add("queue/withdraw");
    nodes.lostAnswers.add("queue/withdraw");

    assertThat(lease()).isEqualTo(new LeaseAnswer.Unknown());
    awaitNothingLeased();

    assertThat(lease())
        .isInstanceOfSatisfying(
            LeaseAnswer.Leased.class,
            leased -> {
              List<LeasedItem> items = leased.items();
              assertThat(items).extracting(LeasedItem::attempts).containsExactly(1, 1);
              assertThat(items)
                  .extracting(item -> new String(item.content().payload(), UTF_8))
                  .containsExactly("a", "b");
            });
  }

  @Test
  void withdrawsALeaseThatGetsNoMemoryAndHandsOverTheMemoryOfTheNext() {
    nodes.queue.produce(TestService.items(null, "x".repeat(50_000)), nodes.owner.soon());
    List<Reservation> kept = new ArrayList<>();
    Waiter waiter = new Waiter("client", 3, null, kept::add);

    try (Reservation all = nodes.pool.open(Account.NONE)) {
      assertThat(all.grow(nodes.pool.maxBytes(), Duration.ZERO)).isTrue();
      long deadline = Micros.of(nodes.owner.node.clock().instant().plusSeconds(1));
      assertThat(nodes.lease(nodes.target, waiter, deadline))
          .isNotInstanceOf(LeaseAnswer.Leased.class);
    }
    awaitNothingLeased();
    await()
        .until(() ->
            nodes.lease(nodes.target, waiter, nodes.owner.soon()) instanceof LeaseAnswer.Leased);

    assertThat(kept.getFirst().bytes()).isEqualTo(nodes.pool.usedBytes()).isGreaterThan(200_000);
  }
}
