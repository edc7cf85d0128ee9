package io.querator.queue.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.LeaseCommand.Extend;
import io.querator.queue.PartitionLimits;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class MailboxTest {
  private static final long FOR_EVER = Long.MAX_VALUE;

  private final Submission<?> extend = new Submission<>(new Extend(List.of(), 0), FOR_EVER);
  private final Submission<?> complete = new Submission<>(new Complete(List.of()), FOR_EVER);

  @Test
  void whatMayWaitForOthersGoesWithTheFirstThatMayNot() throws InterruptedException {
    Mailbox mailbox = mailbox(TimeUnit.HOURS.toNanos(1));

    mailbox.offer(extend, true);
    boolean alone = mailbox.wantsTurn(FOR_EVER);
    mailbox.offer(complete);
    mailbox.await(FOR_EVER);

    assertThat(alone).isFalse();
    assertThat(mailbox.take().commands()).containsExactly(extend, complete);
    assertThat(mailbox.wantsTurn(FOR_EVER)).isFalse();
  }

  @Test
  void whatMayWaitForOthersWaitsForAMomentOnly() throws InterruptedException {
    long gatherNanos = TimeUnit.MILLISECONDS.toNanos(20);
    Mailbox mailbox = mailbox(gatherNanos);
    long begun = System.nanoTime();

    mailbox.offer(extend, true);
    mailbox.await(FOR_EVER);

    assertThat(System.nanoTime() - begun).isGreaterThanOrEqualTo(gatherNanos);
    assertThat(mailbox.take().commands()).containsExactly(extend);
  }

  /// The lease that runs out soon may be the one that is to be extended.
  @Test
  void nothingWaitsForOthersIfTheLoopHasToDoSomethingSoon() {
    Mailbox mailbox = mailbox(TimeUnit.HOURS.toNanos(1));

    mailbox.offer(extend, true);

    assertThat(mailbox.wantsTurn(Mailbox.SOON_NANOS)).isFalse();
    assertThat(mailbox.wantsTurn(Mailbox.SOON_NANOS - 1)).isTrue();
  }

  private static Mailbox mailbox(long gatherNanos) {
    return new Mailbox(PartitionLimits.DEFAULT, gatherNanos);
  }
}
