package io.querator.service;

import static io.querator.service.TestService.payload;
import static java.util.Comparator.comparingLong;
import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.LeaseCommand.Next;
import io.querator.queue.LeasedItem;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.PartitionLimits;
import io.querator.queue.Produced;
import io.querator.queue.RemovalCommand.Clear;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.LeaseAnswer.Ended;
import io.querator.queue.waiting.Waiter;
import io.querator.service.lease.LeaseCalls;
import io.querator.service.lease.LeaseResult;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.memory.MemoryCatalogue;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ServedQueueTest {
  private final TestService service = new TestService().started();

  @AfterEach
  void close() {
    service.close();
  }

  @Test
  void producesIntoPartitionsInTurn() {
    ServedQueue queue = service.queue(3);
    List<Integer> partitions = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      partitions.add(service.produce(queue, "a"));
    }

    assertThat(partitions).containsExactly(0, 1, 2, 0, 1, 2);
  }

  @Test
  void goesOnInTurnWhereEverythingIsConsumedAtOnce() {
    ServedQueue queue = service.queue(3);
    List<Integer> partitions = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      partitions.add(service.produce(queue, "a"));
      LeaseAnswer.Leased leased = service.lease(queue, 1);
      PartitionSlot slot = queue.partitions().get(leased.partition());
      queue.complete(slot, new Complete(List.of(leased.items().getFirst().id())), service.soon());
    }

    assertThat(partitions).containsExactly(0, 1, 2, 0);
  }

  @Test
  void producesWhereTheFewestWait() {
    ServedQueue queue = service.queue(3);
    service.produceInto(queue, 0, "a", "b");
    service.produceInto(queue, 1, "a");
    service.produceInto(queue, 2, "a", "b", "c");

    assertThat(service.produce(queue, "x")).isEqualTo(1);
    assertThat(service.produce(queue, "x", "y")).isEqualTo(0);
    assertThat(service.produce(queue, "x")).isEqualTo(1);
  }

  @Test
  void leasesWhereTheMostWaitButEveryEighthTimeTheOldest() {
    ServedQueue queue = service.queue(2);
    produceCopies(queue, 1, 9);
    long gap = Micros.of(Instant.now()) + 50_000;
    Awaitility.await().until(() -> Micros.of(Instant.now()) > gap);
    produceCopies(queue, 0, 20);
    List<Integer> partitions = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      partitions.add(chosenForALease(queue));
    }

    assertThat(partitions).containsExactly(0, 0, 0, 0, 0, 0, 0, 1, 0);
  }

  private void produceCopies(ServedQueue queue, int partition, int count) {
    String[] payloads = new String[count];
    Arrays.fill(payloads, "x");
    service.produceInto(queue, partition, payloads);
  }

  /// It serves the call, unless it takes so long that the others are asked, too.
  private int chosenForALease(ServedQueue queue) {
    long began = System.nanoTime();
    int served = service.lease(queue, 1).partition();
    boolean slow = System.nanoTime() - began >= MICROSECONDS.toNanos(LeaseCalls.FIRST_MICROS);
    int chosen =
        Collections.max(queue.partitions(), comparingLong(one -> one.load().lastLease())).index();
    assertThat(served == chosen || slow).as("%d served, %d was chosen", served, chosen).isTrue();
    return chosen;
  }

  @Test
  void leasesFromEveryPartitionUntilAllAreEmpty() {
    ServedQueue queue = service.queue(5);
    for (int i = 0; i < 5; i++) {
      service.produceInto(queue, i, "item-" + i);
    }
    List<String> payloads = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      service.lease(queue, 10).items().forEach(item -> payloads.add(payload(item)));
    }

    assertThat(payloads)
        .containsExactlyInAnyOrder("item-0", "item-1", "item-2", "item-3", "item-4");
    assertThat(service.lease(queue, 1, Duration.ofMillis(20))).isNull();
  }

  @Test
  void givesNothingToAClientThatHasGone() {
    ServedQueue queue = service.queue(1);
    CompletableFuture<Runnable> registered = new CompletableFuture<>();
    CompletableFuture<LeaseResult> call =
        CompletableFuture.supplyAsync(
            () -> queue.lease(new Waiter("c", 1), service.soon(), registered::complete),
            Thread::startVirtualThread);

    registered.join().run();
    LeaseResult result = call.join();
    service.produce(queue, "a");

    assertThat(result).isEqualTo(new LeaseResult.Answered(new Ended(Reason.TIMEOUT)));
    assertThat(queue.waiting().leases()).isZero();
    assertThat(payload(service.lease(queue, 1).items().getFirst())).isEqualTo("a");
  }

  @Test
  void keepsAKeyedRequestInOnePartitionAcrossRepartitions() {
    ServedQueue queue = service.queue(2);
    assertThat(keyed(queue)).containsOnly(new Done<>(Produced.ADDED));
    for (int partitions : new int[] {5, 3, 6, 1}) {
      service.repartition(queue, partitions);
      assertThat(keyed(queue))
          .as("with %d partitions", partitions)
          .containsOnly(new Done<>(Produced.REPEATED));
    }
  }

  @Test
  void asksFormerPartitionsThoughTheNodeThatChangedTheCountHasASlowClock() {
    ServedQueue queue = service.queue(2);
    assertThat(keyed(queue)).containsOnly(new Done<>(Produced.ADDED));
    service.repartition(queue, 5);
    QueueRecord raised = queue.record();

    var _ =
        queue.follow(
            new QueueRecord(
                raised.name(),
                raised.version(),
                raised.namespace(),
                raised.createdAt(),
                raised.updatedAt(),
                raised.definition(),
                raised.partitions(),
                raised.previousPartitions(),
                raised.repartitionedAt().minus(Duration.ofHours(1))));

    assertThat(keyed(queue)).containsOnly(new Done<>(Produced.REPEATED));
  }

  /// Produces with the same sixty keys each time.
  private List<Outcome<Produced>> keyed(ServedQueue queue) {
    return IntStream.range(0, 60)
        .mapToObj(number -> TestService.items(TestService.key("key-" + number), "x"))
        .map(produce -> queue.produce(produce, service.soon()).outcome())
        .toList();
  }

  @Test
  void drainsPartitionsBeforeItDropsThem() {
    ServedQueue queue = service.queue(4);
    for (int i = 0; i < 4; i++) {
      service.produceInto(queue, i, "item-" + i, "more-" + i);
    }
    LeaseAnswer.Leased held = service.lease(queue, 2);

    service.repartition(queue, 1);

    assertThat(queue.partitions()).hasSize(4);
    for (int i = 0; i < 5; i++) {
      assertThat(service.produce(queue, "x")).isZero();
    }
    List<String> payloads = new ArrayList<>();
    held.items().forEach(item -> payloads.add(payload(item)));
    finish(queue, held);
    while (payloads.size() < 13) {
      LeaseAnswer.Leased leased = service.lease(queue, 10);
      leased.items().forEach(item -> payloads.add(payload(item)));
      finish(queue, leased);
    }
    Awaitility.await().until(() -> queue.partitions().size() == 1);
    assertThat(payloads).contains("item-1", "more-1", "item-2", "more-2", "item-3", "more-3");
    assertThat(queue.record().partitions()).hasSize(1);
    assertThat(queue.record().definition().partitions()).isEqualTo(1);
  }

  private void finish(ServedQueue queue, LeaseAnswer.Leased leased) {
    List<ItemId> ids = leased.items().stream().map(LeasedItem::id).toList();
    PartitionSlot slot = queue.partition(leased.partition());
    assertThat(slot).isNotNull();
    if (slot != null) {
      assertThat(queue.complete(slot, new Complete(ids), service.soon()))
          .isEqualTo(new Done<>(List.of()));
    }
  }

  @Test
  void dropsADrainingPartitionWhenItsSubqueuesAreEmpty() {
    ServedQueue queue = service.queue(2);
    PartitionSlot slot = queue.partitions().getLast();
    service.produceRanked(slot, List.of("5"));
    service.repartition(queue, 1);

    LeaseAnswer.Leased leased = service.lease(queue, 1);
    queue.complete(slot, new Complete(List.of(leased.items().getFirst().id())), service.soon());

    Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> queue.partitions().size() == 1);
  }

  @Test
  void givesAWorkerNoMoreOfItsPartitionWhileAnotherHasAHigherPriority() {
    // a clock that stands still, so that no partition seems to hang
    try (TestService still =
        new TestService(
                ServiceSettings.DEFAULT,
                List.of(TestService.memory("default", 1)),
                new MemoryCatalogue(),
                InstantSource.fixed(Instant.now()))
            .started()) {
      ServedQueue queue = still.queue(2);
      PartitionSlot own = queue.partitions().getFirst();
      still.produceRanked(own, List.of("3", "3"));
      still.produceRanked(queue.partitions().getLast(), List.of("1"));
      Waiter waiter = new Waiter("worker", 1);

      queue.next(own, new Next(List.of(), List.of(), waiter), false, still.soon());

      assertThat(waiter.answer().join()).isInstanceOf(LeaseAnswer.Ended.class);
      assertThat(still.lease(queue, 1).items())
          .extracting(TestService::payload)
          .containsExactly("1");
    }
  }

  @Test
  void takesADrainingPartitionBack() {
    ServedQueue queue = service.queue(2);
    service.produceInto(queue, 1, "a");
    List<PartitionSlot> before = queue.partitions();

    service.repartition(queue, 1);
    service.repartition(queue, 3);

    assertThat(queue.partitions()).hasSize(3).containsAll(before);
    assertThat(queue.partitions()).allMatch(PartitionSlot::isActive);
  }

  @Test
  void refusesNothingWhilePartitionsComeAndGo() throws Exception {
    ServedQueue queue = service.queue(3);
    int producers = 4;
    int each = 150;
    AtomicInteger leased = new AtomicInteger();
    Queue<String> seen = new ConcurrentLinkedQueue<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int p = 0; p < producers; p++) {
        int producer = p;
        threads.submit(() -> {
          for (int i = 0; i < each; i++) {
            service.produce(queue, producer + "-" + i);
          }
        });
      }
      for (int c = 0; c < 3; c++) {
        threads.submit(() -> {
          while (leased.get() < producers * each) {
            LeaseAnswer.Leased got = service.lease(queue, 7, Duration.ofMillis(50));
            if (got != null) {
              got.items().forEach(item -> seen.add(payload(item)));
              leased.addAndGet(got.items().size());
              finish(queue, got);
            }
          }
        });
      }
      threads.submit(() -> {
        for (int partitions : new int[] {1, 5, 2, 4, 1, 3}) {
          service.repartition(queue, partitions);
        }
      });
    }

    assertThat(seen).hasSize(producers * each).doesNotHaveDuplicates();
  }

  @Test
  void losesNoWakeUp() throws Exception {
    ServedQueue queue = service.queue(8);
    int consumers = 300;
    int rounds = 5;
    AtomicInteger got = new AtomicInteger();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int c = 0; c < consumers; c++) {
        threads.submit(() -> {
          for (int r = 0; r < rounds; r++) {
            LeaseAnswer.Leased leased = service.lease(queue, 1);
            got.addAndGet(leased.items().size());
          }
        });
      }
      for (int p = 0; p < 10; p++) {
        threads.submit(() -> {
          for (int i = 0; i < consumers * rounds / 10; i++) {
            service.produce(queue, "x");
          }
        });
      }
    }

    assertThat(got).hasValue(consumers * rounds);
  }

  @Test
  void dealsOneAtATimeToCallsThatWait() {
    ServedQueue queue = service.queue(1);
    List<CompletableFuture<LeaseAnswer.Leased>> calls = new ArrayList<>();
    for (int batchSize : new int[] {20, 6, 1}) {
      calls.add(
          CompletableFuture.supplyAsync(
              () -> service.lease(queue, batchSize), Thread::startVirtualThread));
      int waiting = calls.size();
      Awaitility.await().until(() -> queue.waiting().leases() == waiting);
    }
    String[] payloads = new String[23];
    Arrays.fill(payloads, "x");

    service.produce(queue, payloads);

    assertThat(calls).extracting(call -> call.join().items().size()).containsExactly(16, 6, 1);
  }

  @Test
  void letsThousandsWait() {
    ServedQueue queue = service.queue(4);
    int count = 5_000;
    AtomicInteger got = new AtomicInteger();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int c = 0; c < count; c++) {
        threads.submit(() -> got.addAndGet(service.lease(queue, 1).items().size()));
      }
      Awaitility.await().until(() -> queue.waiting().leases() == count);
      String[] payloads = new String[1_000];
      Arrays.fill(payloads, "x");
      for (int i = 0; i < count / payloads.length; i++) {
        service.produce(queue, payloads);
      }
    }

    assertThat(got).hasValue(count);
    assertThat(queue.waiting()).isEqualTo(new ServedQueue.Waiting(0, 0, 0, 0));
  }

  @Test
  void endsWaitingCallsWhenItIsDeleted() {
    ServedQueue queue = service.queue(2);
    CompletableFuture<LeaseResult> call =
        CompletableFuture.supplyAsync(
            () -> queue.lease(new Waiter("c", 1), service.soon(), _ -> {}),
            Thread::startVirtualThread);
    Awaitility.await().until(() -> queue.waiting().leases() == 1);

    service.node.definitions().delete(queue.name(), false, service.soon());

    assertThat(call.join()).isEqualTo(new LeaseResult.Answered(new Ended(Reason.DELETED)));
    assertThat(queue.produce(TestService.items(null, "a"), service.soon()).outcome())
        .isEqualTo(new NotExecuted<>(Reason.DELETED));
    assertThat(queue.lease(new Waiter("d", 1), service.soon(), _ -> {}))
        .isEqualTo(new LeaseResult.Answered(new Ended(Reason.DELETED)));
  }

  @Test
  void refusesMoreWaitersThanAllowed() {
    ServiceSettings few =
        new ServiceSettings(10, 10, 10, 1_000, null, 1, 4, PartitionLimits.DEFAULT);
    try (TestService small =
        new TestService(few, List.of(TestService.memory("m", 1)), new MemoryCatalogue())
            .started()) {
      ServedQueue queue = small.queue(1);
      CompletableFuture<LeaseResult> first =
          CompletableFuture.supplyAsync(
              () -> queue.lease(new Waiter("a", 1), small.soon(), _ -> {}),
              Thread::startVirtualThread);
      Awaitility.await().until(() -> queue.waiting().leases() == 1);

      assertThat(queue.lease(new Waiter("b", 1), small.soon(), _ -> {}))
          .isEqualTo(new LeaseResult.Full());
      small.produce(queue, "x");
      assertThat(first.join()).isInstanceOf(LeaseResult.Answered.class);
    }
  }

  @Test
  void clearsEveryPartition() {
    ServedQueue queue = service.queue(3);
    for (int i = 0; i < 3; i++) {
      service.produceInto(queue, i, "a");
    }

    List<Outcome<Boolean>> cleared =
        queue.partitions().stream()
            .map(slot -> queue.call(slot, new Clear(true, false, false), service.soon()))
            .toList();

    assertThat(cleared).containsOnly(new Done<>(true));
    assertThat(service.lease(queue, 1, Duration.ofMillis(20))).isNull();
  }
}
