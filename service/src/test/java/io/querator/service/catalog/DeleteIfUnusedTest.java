package io.querator.service.catalog;

import static io.querator.service.TestService.payload;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.querator.cluster.Release;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand;
import io.querator.queue.Outcome;
import io.querator.queue.Produced;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.service.GatedCatalogue;
import io.querator.service.ServedQueue;
import io.querator.service.ServiceSettings;
import io.querator.service.Switch;
import io.querator.service.TestService;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.Storage;
import io.querator.service.thread.SteadyClock;
import io.querator.storage.Epoch;
import io.querator.storage.FaultyPartitionStore;
import io.querator.storage.Micros;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeleteIfUnusedTest {
  private static final Duration SHORT = Duration.ofMillis(100);
  private static final Duration LONG = Duration.ofSeconds(60);

  private final List<Storage> storages = List.of(TestService.memory("default", 1));
  private final MemoryCatalogue stored = new MemoryCatalogue();
  private final GatedCatalogue catalogue = new GatedCatalogue(stored);
  private final InstantSource steady = new SteadyClock(InstantSource.system());
  private volatile Duration skipped = Duration.ZERO;

  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void anItemThatArrivesAfterTheFirstCheckKeepsTheQueue(int partitions) {
    try (TestService service = start()) {
      ServedQueue queue = service.queue(partitions);
      AtomicInteger writes = new AtomicInteger();
      catalogue.gate((_, change) -> writes.incrementAndGet() > 0 && change.getAsBoolean());
      afterFirstCheck(() -> service.produceInto(queue, partitions - 1, "a"));

      assertThat(delete(service, queue)).isEqualTo(DefinitionResult.NOT_EMPTY);

      assertThat(payload(service.lease(queue, 1).items().getFirst())).isEqualTo("a");
      assertThat(queue.partitions())
          .allMatch(slot -> produce(service, slot, LONG) instanceof Outcome.Done);
      assertThat(writes).as("the partitions share their writes").hasValueLessThan(50);
    }
  }

  @Test
  void aQueueWithItemsIsNotDisturbed() {
    try (TestService service = start()) {
      ServedQueue queue = service.queue(2);
      service.produceInto(queue, 1, "a");
      List<Epoch> epochs = epochs(queue);

      assertThat(delete(service, queue)).isEqualTo(DefinitionResult.NOT_EMPTY);

      assertThat(epochs(queue)).isEqualTo(epochs);
      assertThat(stored.queue(queue.name())).contains(queue.record());
    }
  }

  @Test
  void aPartitionThatIsDownIsNotSaidToHaveItems() {
    Switch power = new Switch();
    PartitionStore failing =
        new FaultyPartitionStore(new MemoryPartitionStore(steady), power, _ -> false);
    List<Storage> both = List.of(storages.getFirst(), new Storage("failing", failing, 1));
    String name;
    try (TestService before = new TestService(both, stored).started()) {
      name = before.queue(2).name();
    }
    power.off();

    try (TestService service = new TestService(both, stored).started()) {
      assertThat(service.find(name).partitions()).anyMatch(PartitionSlot::isFailed);
      assertThat(deleteBriefly(service, name)).isEqualTo(DefinitionResult.CONTENDED);
    }
  }

  @Test
  void aPartitionThatIsBeingCountedHasOnlyTheItemsThatItHasSeen() {
    int batches = 30;
    int batchSize = 1_000;
    String name;
    try (TestService before = start()) {
      ServedQueue queue = before.queue(1);
      name = queue.name();
      for (int i = 0; i < batches; i++) {
        before.produce(queue, Collections.nCopies(batchSize, "a").toArray(String[]::new));
      }
    }

    try (TestService service = startOn(withoutCounts(storages.getFirst().store()))) {
      ServedQueue queue = service.find(name);
      PartitionSlot slot = queue.partitions().getFirst();
      await().atMost(LONG).until(slot::hasReady);
      assertThat(delete(service, queue)).isEqualTo(DefinitionResult.NOT_EMPTY);

      for (int left = batches * batchSize; left > 0; ) {
        List<ItemId> ids =
            service.lease(queue, batchSize).items().stream().map(item -> item.id()).toList();
        assertThat(complete(service, slot, ids)).isEqualTo(new Outcome.Done<>(List.of()));
        left -= ids.size();
      }

      await().atMost(LONG).until(() -> requireNonNull(slot.stats()).leased() == 0);
      assertThat(requireNonNull(slot.stats()).exact()).isFalse();
      assertThat(deleteBriefly(service, name)).isEqualTo(DefinitionResult.CONTENDED);
    }
  }

  private static PartitionStore withoutCounts(PartitionStore store) {
    return (PartitionStore)
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, arguments) -> {
              if (method.getName().equals("count")) {
                throw new StorageException.Unavailable("too many counts are running", null);
              }
              return method.invoke(store, arguments);
            });
  }

  private TestService startOn(PartitionStore store) {
    return new TestService(List.of(new Storage("default", store, 1)), stored).started();
  }

  private static DefinitionResult deleteBriefly(TestService service, String name) {
    long deadline = Micros.of(service.node.clock().instant().plus(SHORT));
    return service.node.definitions().delete(name, true, deadline);
  }

  @Test
  void noItemIsAcceptedJustBeforeTheDeletion() {
    try (TestService service = start()) {
      ServedQueue queue = service.queue(2);
      List<Outcome<Produced>> outcomes = new ArrayList<>();
      catalogue.gateDeletions(deletion -> {
        queue.partitions().forEach(slot -> outcomes.add(produce(service, slot, SHORT)));
        return deletion.getAsBoolean();
      });

      assertThat(delete(service, queue)).isEqualTo(DefinitionResult.DONE);

      assertThat(outcomes).isNotEmpty().allMatch(Outcome.NotExecuted.class::isInstance);
    }
  }

  @Test
  void aDeletionThatArrivesLateFailsOnceTheQueueIsServedAgain() {
    try (TestService service = start()) {
      ServedQueue queue = service.queue(2);
      BooleanSupplier late = interruptedDeletion(service, queue);

      skipped = QueueSeals.timeout(2);

      assertThat(produce(service, queue.partitions().getLast(), LONG))
          .isInstanceOf(Outcome.Done.class);
      assertThat(late.getAsBoolean()).isFalse();
    }
  }

  @Test
  void leasesAndCompletesOutlastTheSealsOfADeletionThatFails() {
    try (TestService service = start()) {
      ServedQueue queue = service.queue(1);
      PartitionSlot slot = queue.partitions().getFirst();
      service.produce(queue, "a");
      List<ItemId> done = List.of(service.lease(queue, 1).items().getFirst().id());
      assertThat(complete(service, slot, done)).isEqualTo(new Outcome.Done<>(List.of()));
      Future<LeaseAnswer.Leased> earlyLease = blocked(() -> service.lease(queue, 1));
      BooleanSupplier deletion = interruptedDeletion(service, queue);
      Future<LeaseAnswer.Leased> lateLease = blocked(() -> service.lease(queue, 1));
      // A sealed partition has no leases, so this is a worker that repeats its call.
      Future<Outcome<List<ItemId>>> repeated = blocked(() -> complete(service, slot, done));

      skipped = QueueSeals.timeout(1);

      assertThat(repeated).succeedsWithin(LONG).isEqualTo(new Outcome.Done<>(done));
      service.produce(queue, "b", "c");
      for (Future<LeaseAnswer.Leased> lease : List.of(earlyLease, lateLease)) {
        assertThat(lease).succeedsWithin(LONG);
        List<ItemId> ids = List.of(lease.resultNow().items().getFirst().id());
        assertThat(complete(service, slot, ids)).isEqualTo(new Outcome.Done<>(List.of()));
      }
      assertThat(deletion.getAsBoolean()).isFalse();
    }
  }

  /// Starts a call on its own thread, and returns when it waits or has ended.
  private static <T> Future<T> blocked(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    Thread thread = Thread.ofPlatform().daemon().start(task);
    await().atMost(LONG).until(() -> thread.getState() != Thread.State.RUNNABLE);
    return task;
  }

  private static Outcome<List<ItemId>> complete(
      TestService on, PartitionSlot slot, List<ItemId> ids) {
    return on.node.router().onOwner(slot, new LeaseCommand.Complete(ids, true), on.soon());
  }

  @Test
  void aDeletionFailsOnceTheNextOwnerServesTheQueue() {
    String name;
    BooleanSupplier late;
    try (TestService crashing = start()) {
      ServedQueue queue = crashing.queue(2);
      name = queue.name();
      late = interruptedDeletion(crashing, queue);
    }

    try (TestService successor = new TestService(storages, stored).started()) {
      assertThat(successor.find(name).partitions())
          .allMatch(slot -> produce(successor, slot, LONG) instanceof Outcome.Done);
      assertThat(late.getAsBoolean()).isFalse();
    }
  }

  @Test
  void aQueueStaysClosedAfterADeletionWhoseAnswerWasLost() {
    try (TestService service = start()) {
      ServedQueue queue = service.queue(1);
      AtomicBoolean isDown = new AtomicBoolean();
      catalogue.beforeReading(() -> {
        if (isDown.get()) {
          throw unavailable();
        }
      });
      catalogue.gateDeletions(deletion -> {
        isDown.set(deletion.getAsBoolean());
        throw unavailable();
      });
      assertThatThrownBy(() -> delete(service, queue)).isInstanceOf(StorageException.class);

      skipped = QueueSeals.timeout(1);

      assertThat(produce(service, queue.partitions().getFirst(), SHORT))
          .isInstanceOf(Outcome.NotExecuted.class);
      isDown.set(false);
      await().atMost(LONG).until(queue::isClosed);
    }
  }

  @Test
  void aConcurrentChangeOnlyDelaysTheDeletion() {
    try (TestService service = start()) {
      ServedQueue queue = service.queue(3);
      catalogue.gateDeletions(deletion -> {
        catalogue.gateDeletions(BooleanSupplier::getAsBoolean);
        service.repartition(queue, 4);
        return deletion.getAsBoolean();
      });

      assertThat(delete(service, queue)).isEqualTo(DefinitionResult.DONE);
    }
  }

  @Test
  void aNodeThatDoesNotKnowAllPartitionsKeepsTheQueue() {
    try (TestService lagging = new TestService(storages, catalogue).started()) {
      catalogue.afterVersions(() -> {
        throw new StorageException.Unavailable("changes are not noticed", null);
      });
      String name = lagging.queue(1).name();
      try (TestService other = new TestService(storages, stored).started()) {
        ServedQueue queue = other.find(name);
        other.repartition(queue, 2);
        other.produceInto(queue, 1, "a");

        assertThat(lagging.node.definitions().delete(name, true, lagging.soon()))
            .isEqualTo(DefinitionResult.NOT_EMPTY);
        assertThat(stored.queue(name)).isPresent();
      }
    }
  }

  private TestService start() {
    InstantSource clock = () -> steady.instant().plus(skipped);
    return new TestService(ServiceSettings.DEFAULT, storages, catalogue, clock, Release.CURRENT)
        .started();
  }

  /// A deletion reads the queue a second time between its first check and the seals.
  private void afterFirstCheck(Runnable action) {
    Thread deleting = Thread.currentThread();
    AtomicInteger reads = new AtomicInteger();
    catalogue.beforeReading(() -> {
      if (Thread.currentThread().equals(deleting) && reads.incrementAndGet() == 2) {
        action.run();
      }
    });
  }

  /// Seals a queue, and returns the write that would delete it.
  private BooleanSupplier interruptedDeletion(TestService service, ServedQueue queue) {
    List<BooleanSupplier> delayed = new ArrayList<>();
    catalogue.gateDeletions(deletion -> {
      delayed.add(deletion);
      throw unavailable();
    });
    assertThatThrownBy(() -> delete(service, queue)).isInstanceOf(StorageException.class);
    return delayed.getFirst();
  }

  private static DefinitionResult delete(TestService service, ServedQueue queue) {
    return service.node.definitions().delete(queue.name(), true, service.soon());
  }

  private static Outcome<Produced> produce(TestService on, PartitionSlot slot, Duration timeout) {
    long deadline = Micros.of(on.node.clock().instant().plus(timeout));
    return on.node.router().onOwner(slot, TestService.items(null, "b"), deadline);
  }

  private static List<Epoch> epochs(ServedQueue queue) {
    return queue.partitions().stream().map(PartitionSlot::highestEpoch).toList();
  }

  private static StorageException unavailable() {
    return new StorageException.Unavailable("the catalogue is down", null);
  }
}
