package io.querator.service.routing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.queue.Outcome.Reason;
import io.querator.service.OpenPartition;
import io.querator.service.ServedQueue;
import io.querator.service.ServiceSettings;
import io.querator.service.TestService;
import io.querator.service.storage.Storage;
import io.querator.storage.Faults;
import io.querator.storage.FaultyPartitionStore;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Where calls of one moment go; those that come alone are in [ServedQueueTest].
class PartitionSelectorTest {
  private final Gate gate = new Gate();

  /// Stands still, so that no turn goes on for long.
  private final TestService service =
      new TestService(
              ServiceSettings.DEFAULT,
              List.of(
                  new Storage(
                      "default",
                      new FaultyPartitionStore(
                          new MemoryPartitionStore(InstantSource.system()), gate, _ -> false),
                      1)),
              new MemoryCatalogue(),
              InstantSource.fixed(Instant.now()))
          .started();

  /// Lets commits through as it is told.
  private static final class Gate implements Faults {
    private final Semaphore open = new Semaphore(Integer.MAX_VALUE / 2);

    @Override
    public CommitFault commit() {
      open.acquireUninterruptibly();
      return CommitFault.NONE;
    }

    @Override
    public OpenFault open() {
      return OpenFault.NONE;
    }

    @Override
    public boolean read() {
      return false;
    }
  }

  @AfterEach
  void close() {
    gate.open.release(Integer.MAX_VALUE / 4);
    service.close();
  }

  private static List<Integer> producing(ServedQueue queue) {
    return queue.partitions().stream().map(slot -> slot.load().producing()).toList();
  }

  /// Produce calls, each begun when the one before is under way.
  private List<CompletableFuture<?>> produce(ServedQueue queue, int calls, String... payloads) {
    List<CompletableFuture<?>> begun = new ArrayList<>();
    for (int i = 1; i <= calls; i++) {
      begun.add(
          CompletableFuture.runAsync(
              () -> service.produce(queue, payloads), Thread::startVirtualThread));
      int underWay = i;
      await().until(() -> producing(queue).stream().mapToInt(n -> n).sum() == underWay);
    }
    return begun;
  }

  @Test
  void gathersProducesUntilATurnIsWorthItsCost() {
    ServedQueue queue = service.queue(3);
    gate.open.drainPermits();

    List<CompletableFuture<?>> calls = produce(queue, 20, "a");

    assertThat(producing(queue)).containsExactly(16, 4, 0);
    gate.open.release(100);
    calls.forEach(CompletableFuture::join);
    assertThat(producing(queue)).containsExactly(0, 0, 0);
  }

  @Test
  void spreadsProducesThatFillATurnEach() {
    ServedQueue queue = service.queue(3);
    String[] many = new String[1_500];
    Arrays.fill(many, "a");
    gate.open.drainPermits();

    List<CompletableFuture<?>> calls = produce(queue, 3, many);

    assertThat(producing(queue)).containsExactly(1, 1, 1);
    gate.open.release(100);
    calls.forEach(CompletableFuture::join);
  }

  /// Partition 1 has an urgent item, and the others more items of lower priority.
  private List<PartitionSlot> ranked() {
    List<PartitionSlot> slots = service.queue(3).partitions();
    service.produceRanked(slots.get(0), List.of("5", "5", "5"));
    service.produceRanked(slots.get(1), List.of("1"));
    service.produceRanked(slots.get(2), List.of("3", "3"));
    return slots;
  }

  @Test
  void leasesFromThePartitionWithTheFirstPriority() {
    List<PartitionSlot> slots = ranked();
    PartitionSelector choice =
        new PartitionSelector(() -> Long.MIN_VALUE, new TenantSelector(new SplittableRandom(1)));

    for (int i = 0; i < 8; i++) {
      assertThat(choice.forLease(slots)).isSameAs(slots.get(1));
    }
    assertThat(choice.givesWay(slots, slots.get(2))).isTrue();
    assertThat(choice.givesWay(slots, slots.get(1))).isFalse();
  }

  @Test
  void givesEveryEighthLeaseToAPartitionThatIsOverdue() {
    List<PartitionSlot> slots = ranked();
    PartitionSelector choice =
        new PartitionSelector(() -> Long.MAX_VALUE, new TenantSelector(new SplittableRandom(1)));

    assertThat(IntStream.range(0, 16).filter(_ -> choice.forLease(slots) != slots.get(1)))
        .containsExactly(3, 11);
  }

  @Test
  void sendsEveryEighthWorkerOnToAPartitionThatIsOverdue() {
    List<PartitionSlot> slots = ranked();
    PartitionSelector choice =
        new PartitionSelector(() -> Long.MAX_VALUE, new TenantSelector(new SplittableRandom(1)));

    assertThat(IntStream.range(0, 8).filter(_ -> choice.givesWay(slots, slots.get(1))))
        .containsExactly(7);
    assertThat(choice.forLease(slots)).isNotSameAs(slots.get(1));
    assertThat(choice.forLease(slots)).isSameAs(slots.get(1));
  }

  @Test
  void choosesAPartitionThatWasJustTakenOverSoThatTheProduceIsRetried() {
    ServedQueue queue = service.queue(1);
    InstantSource clock = InstantSource.system();
    PartitionSlot slot =
        new PartitionSlot("q", queue.partitions().getFirst().record(), clock, () -> {});
    OpenPartition.in(slot, queue.room(), clock);
    requireNonNull(slot.partitionNow()).close(Reason.MOVED).join();
    PartitionSelector selector = new PartitionSelector(() -> 0, new TenantSelector(() -> 0));

    assertThat(selector.forProduce(List.of(slot), List.of())).isSameAs(slot);
    assertThat(slot.produce(TestService.items(null, "a"), service.soon()))
        .matches(PartitionRouter::isMoved);
  }
}
