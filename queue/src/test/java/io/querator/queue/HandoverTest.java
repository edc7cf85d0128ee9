package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.ControlCommand.Reload;
import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.storage.Faults.CommitFault;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// A partition that has a limited time to finish its work, because it moves to another node.
class HandoverTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final LoopHarness partition = LoopHarness.simple();

  @Test
  void finishesATurnWithinTheTimeout() {
    partition.loop.stopAfter(TIMEOUT);
    partition.clock.advance(TIMEOUT.minusMillis(1));

    Outcome<Produced> outcome = partition.produce("a");

    assertThat(outcome).isInstanceOf(Done.class);
    assertThat(partition.storedRows()).hasSize(1);
  }

  @Test
  void startsNoCommitAfterTheTimeout() {
    partition.loop.stopAfter(TIMEOUT);
    partition.clock.advance(TIMEOUT);

    Outcome<Produced> outcome = partition.produce("a");

    assertThat(outcome).isEqualTo(new NotExecuted<>(Reason.MOVED));
    assertThat(partition.storedRows()).isEmpty();
    assertThat(partition.loop.isClosed()).isTrue();
  }

  @Test
  void acknowledgesACommitThatWasAlreadyRunning() {
    partition.duringCommit = this::letTheTimeoutPass;

    Outcome<Produced> outcome = partition.produce("a");

    assertThat(outcome).isInstanceOf(Done.class);
    assertThat(partition.storedRows()).hasSize(1);
  }

  @Test
  void stillReportsAnUnknownOutcomeAsUnknown() {
    partition.duringCommit = this::letTheTimeoutPass;
    partition.nextCommit = CommitFault.UNAVAILABLE_COMMITTED;

    Outcome<Produced> outcome = partition.produce("a");

    assertThat(outcome).isInstanceOf(Outcome.Unknown.class);
  }

  @Test
  void doesNotRepeatAFailedTurnAfterTheTimeout() {
    partition.duringCommit = this::letTheTimeoutPass;
    partition.nextCommit = CommitFault.NOT_COMMITTED;

    Outcome<Produced> outcome = partition.produce("a");

    assertThat(outcome).isEqualTo(new NotExecuted<>(Reason.MOVED));
    assertThat(partition.storedRows()).isEmpty();
  }

  @Test
  void abandonsAReloadAtAnyOfItsReads() {
    int all = readsOfAReload(Integer.MAX_VALUE);

    assertThat(all).isGreaterThan(2);
    for (int last = 1; last < all; last++) {
      assertThat(readsOfAReload(last)).isEqualTo(last);
      assertThat(partition.loop.isClosed()).isTrue();
    }
  }

  @Test
  void leavesTheLeasesAndItemsToTheNextOwner() {
    partition.produce("leased", "waiting");
    List<ItemId> leased = List.of(partition.lease(1).getFirst().id());
    letTheTimeoutPass();
    Outcome<List<ItemId>> abandoned = partition.call(new Complete(leased));

    partition.handOver();

    assertThat(abandoned).isEqualTo(new NotExecuted<>(Reason.MOVED));
    assertThat(partition.call(new Complete(leased))).isEqualTo(new Done<>(List.of()));
    assertThat(partition.lease(2)).map(LoopHarness::payload).containsExactly("waiting");
  }

  /// Reloads a partition with a leased item, lets the timeout pass during the read with the number
  /// `last`, and returns how many reads have reached the store.
  private int readsOfAReload(int last) {
    partition.restart();
    partition.produce("leased", "waiting");
    partition.lease(1, Duration.ofMinutes(10));
    AtomicInteger reads = new AtomicInteger();
    partition.duringRead =
        () -> {
          if (reads.incrementAndGet() == last) {
            letTheTimeoutPass();
          }
        };
    partition.call(new Reload());
    partition.duringRead = () -> {};
    return reads.get();
  }

  private void letTheTimeoutPass() {
    partition.loop.stopAfter(TIMEOUT);
    partition.clock.advance(TIMEOUT);
  }
}
