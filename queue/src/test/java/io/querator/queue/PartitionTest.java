package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.queue.AddCommand.Produce;
import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.storage.Faults.CommitFault;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PartitionTest {
  private final LoopHarness harness = LoopHarness.simple();
  private final Partition partition = harness.partition();

  @AfterEach
  void close() {
    partition.close(Reason.SHUTDOWN).join();
  }

  @Test
  void takesNoNewItemsWhereTheStorageIsFullAndGoesOnWithAllElse() {
    partition.start(Thread::startVirtualThread, () -> {});
    long deadline = harness.clock.micros() + TimeUnit.MINUTES.toMicros(1);
    Produce produce = new Produce(LoopHarness.items("a"), 0, null);

    harness.full = true;
    Outcome<Produced> refused = partition.call(produce, deadline);
    Outcome<?> completed = partition.call(new Complete(List.of()), deadline);
    harness.full = false;

    assertThat(refused).isEqualTo(new NotExecuted<>(Reason.OVERLOADED));
    assertThat(completed).isEqualTo(new Done<>(List.of()));
    assertThat(partition.call(produce, deadline)).isEqualTo(new Done<>(Produced.ADDED));
  }

  @Test
  void reportsAnOutageDuringItsTurnsUntilACommitSucceeds() {
    harness.nextCommit = CommitFault.UNAVAILABLE;
    partition.start(Thread::startVirtualThread, () -> {});
    long deadline = harness.clock.micros() + TimeUnit.MINUTES.toMicros(5);
    Produce produce = new Produce(LoopHarness.items("a"), 0, null);
    assertThat(partition.call(produce, deadline)).isEqualTo(new NotExecuted<>(Reason.FAILING));
    harness.clock.advance(Duration.ofSeconds(30));
    partition.wake();
    await("an idle partition recovers without a commit").until(() -> partition.problem() == null);
    BlockingQueue<Boolean> reported = new LinkedBlockingQueue<>();
    harness.duringCommit = () -> reported.add(partition.problem() != null);

    partition.call(produce, deadline);
    partition.call(produce, deadline);

    assertThat(reported).startsWith(true, false);
  }

  /// Whoever goes by the partition's numbers goes past one that hangs, and hears of it again.
  @Test
  void tellsAgainWhatIsReadyWhenATurnNoLongerHangs() throws InterruptedException {
    BlockingQueue<Boolean> hangsWhenTold = new LinkedBlockingQueue<>();
    harness.unserved = () -> hangsWhenTold.add(partition.hangs());
    harness.duringCommit = () -> harness.clock.advance(Duration.ofSeconds(1));
    partition.start(Thread::startVirtualThread, () -> {});
    long now = harness.clock.micros();

    partition.call(
        new Produce(LoopHarness.items("a"), now, null), now + TimeUnit.MINUTES.toMicros(1));

    assertThat(hangsWhenTold.poll(10, TimeUnit.SECONDS)).isTrue();
    assertThat(hangsWhenTold.poll(10, TimeUnit.SECONDS)).isFalse();
  }
}
