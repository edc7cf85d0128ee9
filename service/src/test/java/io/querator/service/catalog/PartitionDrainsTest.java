package io.querator.service.catalog;

import static io.querator.service.TestService.items;
import static io.querator.service.TestService.payload;
import static io.querator.service.TestService.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.queue.Outcome;
import io.querator.queue.Produced;
import io.querator.service.GatedCatalogue;
import io.querator.service.ServedQueue;
import io.querator.service.TestService;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.Storage;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.memory.MemoryCatalogue;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A node with an outdated definition sends an item to a partition while that partition is being
/// removed from the catalogue. Either the item is rejected, or the partition stays.
class PartitionDrainsTest {
  private static final ConditionFactory EVENTUALLY = await().atMost(Duration.ofSeconds(60));
  private static final String QUEUE = "work";

  private final List<Storage> storages = List.of(TestService.memory("default", 1));
  private final MemoryCatalogue stored = new MemoryCatalogue();
  private final GatedCatalogue catalogue = new GatedCatalogue(stored);
  private final TestService service = new TestService(storages, catalogue).started();

  @AfterEach
  void close() {
    service.close();
  }

  @Test
  void acceptsNoItemAfterARemovalWhoseAnswerWasLost() {
    AtomicBoolean isDown = new AtomicBoolean();
    catalogue.beforeReading(() -> {
      if (isDown.get()) {
        throw unavailable();
      }
    });
    PartitionSlot slot =
        drain(removal -> {
          isDown.set(removal.getAsBoolean());
          throw unavailable();
        });
    EVENTUALLY.untilTrue(isDown);

    assertThat(produce(service, slot)).isInstanceOf(Outcome.NotExecuted.class);

    isDown.set(false);
    EVENTUALLY.until(() -> !service.find(QUEUE).isDraining());
  }

  @Test
  void aRemovalThatArrivesLateFailsOnceThePartitionIsServedAgain() {
    List<BooleanSupplier> delayed = new CopyOnWriteArrayList<>();
    PartitionSlot slot =
        drain(removal -> {
          delayed.add(removal);
          throw unavailable();
        });
    EVENTUALLY.until(() -> !delayed.isEmpty());

    EVENTUALLY.until(() -> produce(service, slot) instanceof Outcome.Done);

    assertThat(delayed).noneMatch(BooleanSupplier::getAsBoolean);
    assertThat(payload(service.lease(service.find(QUEUE), 1).items().getFirst())).isEqualTo("a");
  }

  @Test
  void aFormerOwnerCannotRemoveAPartitionThatItsSuccessorServes() {
    AtomicBoolean isStalled = new AtomicBoolean();
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    PartitionSlot former =
        drain(removal -> {
          isStalled.set(true);
          return resumed.join() && removal.getAsBoolean();
        });
    EVENTUALLY.untilTrue(isStalled);

    try (TestService successor = new TestService(storages, stored).started()) {
      PartitionSlot slot = successor.find(QUEUE).partitions().getLast();
      EVENTUALLY.until(() -> produce(successor, slot) instanceof Outcome.Done);
      resumed.complete(true);

      // The former owner's slot leaves the paused state when its attempt has ended.
      EVENTUALLY.until(() -> !former.isOpening());
      assertThat(stored.queue(QUEUE).orElseThrow().partitions()).hasSize(2);
    } finally {
      resumed.complete(false);
    }
  }

  @Test
  void aRemovalFailsIfThePartitionWasActiveAgainSinceItWasChecked() {
    ServedQueue queue = service.queue(2);
    service.produceInto(queue, 1, "a");
    service.repartition(queue, 1);
    Instant drainsSince = queue.record().repartitionedAt();
    Set<PartitionKey> drained = Set.of(queue.partitions().getLast().key());
    service.repartition(queue, 2);
    service.repartition(queue, 1);

    assertThat(service.node.definitions().forget(queue.name(), drained, drainsSince, () -> true))
        .isEmpty();
  }

  /// Creates a queue with two partitions, and lowers the count to one.
  ///
  /// @param gate is given each write that removes the second partition, and returns its result
  /// @return the second partition
  private PartitionSlot drain(Predicate<BooleanSupplier> gate) {
    service.create(QUEUE, TestService.partitions(2));
    PartitionSlot slot = service.find(QUEUE).partitions().getLast();
    catalogue.gate((queue, change) ->
        queue.partitions().size() == 1 ? gate.test(change) : change.getAsBoolean());
    try {
      service.node.definitions().update(QUEUE, before -> with(before, "", 1), service.soon());
    } catch (StorageException e) {
      // The removal, and the outage that a test starts with it, came before the update's last read.
      assertThat(slot.isActive()).isFalse();
    }
    return slot;
  }

  private static Outcome<Produced> produce(TestService on, PartitionSlot slot) {
    long deadline = Micros.of(on.node.clock().instant().plusSeconds(1));
    return on.node.router().onOwner(slot, items(null, "a"), deadline);
  }

  private static StorageException unavailable() {
    return new StorageException.Unavailable("the catalogue is down", null);
  }
}
