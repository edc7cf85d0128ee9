package io.querator.service.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.service.GatedCatalogue;
import io.querator.service.ServedQueue;
import io.querator.service.Storage;
import io.querator.service.TestService;
import io.querator.storage.StorageException;
import io.querator.storage.memory.MemoryCatalogue;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeleteIfUnusedTest {
  private final List<Storage> storages = List.of(TestService.memory("default", 1));
  private final MemoryCatalogue stored = new MemoryCatalogue();
  private final GatedCatalogue catalogue = new GatedCatalogue(stored);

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
}
