package io.querator.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.queue.Outcome;
import io.querator.queue.Produced;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.Storage;
import io.querator.storage.FaultyPartitionStore;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// A partition loop that was paused can still be making its last commit.
class LastCommitTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Hang hang = new Hang();
  private final FaultyPartitionStore store =
      new FaultyPartitionStore(new MemoryPartitionStore(InstantSource.system()), hang, _ -> false);

  @AutoClose
  private final TestService service =
      new TestService(List.of(new Storage("s", store, 1)), new MemoryCatalogue()).started();

  @Test
  void aDeletionWaitsForALoopThatIsBeingHandedOver() {
    assertWaitsForTheLastCommit((queue, slot) -> {
      var _ = slot.handOver(TIMEOUT);
      return queue.close(Outcome.Reason.DELETED);
    });
  }

  @Test
  void aHandoverWaitsForALoopThatWasPausedForASeal() {
    assertWaitsForTheLastCommit((_, slot) -> {
      var _ = slot.pause(Outcome.Reason.MOVED);
      return slot.handOver(TIMEOUT);
    });
  }

  private void assertWaitsForTheLastCommit(
      BiFunction<ServedQueue, PartitionSlot, CompletableFuture<?>> close) {
    ServedQueue queue = service.queue(1);
    PartitionSlot slot = queue.partitions().getFirst();
    service.produce(queue, "first");
    hang.begin();
    CompletableFuture<Outcome<Produced>> last =
        CompletableFuture.supplyAsync(
            () -> slot.produce(TestService.items(null, "last"), service.soon()),
            Thread::startVirtualThread);
    CompletableFuture<?> closed;
    try {
      await().atMost(TIMEOUT).until(slot::hangs);

      closed = close.apply(queue, slot);

      assertThat(closed).isNotDone();
    } finally {
      hang.goOn();
    }
    assertThat(closed).succeedsWithin(TIMEOUT);
    assertThat(last).succeedsWithin(TIMEOUT);
  }
}
