package io.querator.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.querator.queue.transfer.TransferTargets.Availability;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.state.TransferSender;
import io.querator.storage.state.TransferSource;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class DamagedDefinitionsTest {
  private final MemoryCatalogue stored = new MemoryCatalogue();
  private volatile boolean isDamaged;

  private Catalogue catalogue() {
    return (Catalogue)
        Proxy.newProxyInstance(
            Catalogue.class.getClassLoader(),
            new Class<?>[] {Catalogue.class},
            (_, method, arguments) -> {
              if (isDamaged && method.getName().equals("queues")) {
                return stored.queues().stream().filter(one -> !one.name().equals("q")).toList();
              }
              if (isDamaged && method.getName().equals("queue") && arguments[0].equals("q")) {
                throw new StorageException.DamagedDefinition(
                    "q", "memory", new IllegalArgumentException("secret"));
              }
              return method.invoke(stored, arguments);
            });
  }

  /// An operator could otherwise remove a storage that still has the queue's items.
  @Test
  void failsTheDrainOfAStorageButMovesTheOtherQueues() {
    var storages = List.of(TestService.memory("first", 1), TestService.memory("second", 1));
    try (TestService service = new TestService(storages, catalogue()).started()) {
      service.create("q", TestService.partitions(2));
      service.create("sound", TestService.partitions(2));
      isDamaged = true;

      assertThatThrownBy(() -> service.node.moves().drain("second"))
          .isInstanceOf(StorageException.DamagedDefinition.class);

      assertThat(stored.queue("sound").orElseThrow().partitions())
          .allMatch(partition -> partition.goal().equals("first"));
    }
  }

  /// Senders would delete or dead-letter their items if the queue seemed to be gone.
  @Test
  void letsTransfersWaitAndReportsTheQueueUntilItIsCorrected() {
    try (TestService service =
        new TestService(List.of(TestService.memory("first", 1)), catalogue()).started()) {
      service.create("q", TestService.partitions(1));
      PartitionKey anchor = service.find("q").anchor();

      isDamaged = true;
      service.node.follower().hear("q", Duration.ofMinutes(1)).join();

      assertThat(service.node.transfers().availability("q", anchor))
          .isEqualTo(Availability.UNKNOWN);
      assertThat(service.node.transfers().availability("other", new PartitionKey(1)))
          .isEqualTo(Availability.GONE);
      assertThat(service.node.queues().damaged().findings())
          .singleElement()
          .asString()
          .contains("'q' in memory is damaged")
          .doesNotContain("secret");

      isDamaged = false;
      service.node.follower().hear("q", Duration.ofMinutes(1)).join();

      assertThat(service.node.transfers().availability("q", anchor)).isEqualTo(Availability.OPEN);
      assertThat(service.node.queues().damaged().findings()).isEmpty();
    }
  }

  /// The receipts of a deleted sender are removed, after which its last batch could arrive again.
  @Test
  void knowsADamagedSenderFromTheStart() {
    var storages = List.of(TestService.memory("first", 1));
    TransferSender sender;
    try (TestService service = new TestService(storages, catalogue()).started()) {
      service.create("q", TestService.partitions(1));
      sender = new TransferSender("q", service.find("q").anchor(), TransferSource.DEAD);
    }
    isDamaged = true;

    try (TestService service = new TestService(storages, catalogue())) {
      var exists =
          service.node.whenQueuesKnown().thenApply(_ -> service.node.transfers().exists(sender));
      var _ = service.started();

      assertThat(exists.join()).isTrue();
    }
  }

  @Test
  void letsTransfersWaitForALostDefinitionUntilItsTableIsDropped() {
    var storages = List.of(TestService.memory("first", 1), TestService.memory("second", 1));
    try (TestService service = new TestService(storages, stored).started()) {
      service.create("q", TestService.partitions(2));
      var _ = service.node.moves().drain("second");
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              service.find("q").record().partitions().stream()
                  .allMatch(partition -> partition.location().storage().equals("first")));
      QueueRecord lost = stored.queue("q").orElseThrow();

      assertThat(stored.delete("q", lost.version())).isTrue();
      service.node.follower().hear("q", Duration.ofMinutes(1)).join();

      for (PartitionRecord partition : lost.partitions()) {
        assertThat(service.node.transfers().availability("q", partition.key()))
            .isEqualTo(Availability.UNKNOWN);
        storages.getFirst().store().drop(partition.location().key());
        assertThat(service.node.transfers().availability("q", partition.key()))
            .isEqualTo(Availability.GONE);
      }
    }
  }
}
