package io.querator.service.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.transfer.TransferTargets.Availability;
import io.querator.service.TestService;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.memory.MemoryCatalogue;
import java.lang.reflect.Proxy;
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
              if (isDamaged && method.getName().equals("queue")) {
                throw new StorageException.DamagedDefinition(
                    "q", "memory", new IllegalArgumentException("secret"));
              }
              return method.invoke(stored, arguments);
            });
  }

  /// Senders would delete or dead-letter their items if the queue seemed to be gone.
  @Test
  void letsTransfersWaitAndReportsTheQueueUntilItIsCorrected() {
    try (TestService service =
        new TestService(List.of(TestService.memory("first", 1)), catalogue()).started()) {
      service.create("q", TestService.partitions(1));
      PartitionKey anchor = service.find("q").anchor();

      isDamaged = true;
      service.node.hear("q").join();

      assertThat(service.node.transfers().availability("q", anchor))
          .isEqualTo(Availability.UNKNOWN);
      assertThat(service.node.transfers().availability("other", anchor))
          .isEqualTo(Availability.GONE);
      assertThat(service.node.queues().damaged().findings())
          .singleElement()
          .asString()
          .contains("'q' in memory is damaged")
          .doesNotContain("secret");

      isDamaged = false;
      service.node.hear("q").join();

      assertThat(service.node.transfers().availability("q", anchor)).isEqualTo(Availability.OPEN);
      assertThat(service.node.queues().damaged().findings()).isEmpty();
    }
  }
}
