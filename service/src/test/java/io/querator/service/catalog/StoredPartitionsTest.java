package io.querator.service.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.service.TestService;
import io.querator.service.storage.Storage;
import io.querator.service.storage.Storages;
import io.querator.service.thread.ServiceThread;
import io.querator.storage.Claim;
import io.querator.storage.Epoch;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Location;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Dropping partitions of a second database while the catalogue's database fails over.
@Tag("slow")
class StoredPartitionsTest {
  private static final Location COPY = new Location("second", new PartitionKey(7));

  private final MemoryPartitionStore second = new MemoryPartitionStore(InstantSource.system());
  private final MemoryCatalogue catalogue = new MemoryCatalogue();
  private final ServiceThread thread = new ServiceThread();
  private final AtomicInteger unconfirmed = new AtomicInteger();
  private final StoredPartitions stored =
      new StoredPartitions(
          thread,
          new Storages(List.of(new Storage("first", first(), 0), new Storage("second", second, 1))),
          catalogue,
          InstantSource.system());

  private volatile String server = "primary";
  private volatile boolean confirms = true;

  @AfterEach
  void close() {
    thread.close();
  }

  @Test
  void dropsACopyThatWasOnlyFilled() {
    open(COPY, 0);

    assertThat(stored.dropUnusedCopy(COPY).join()).isTrue();

    assertThat(exists(COPY)).isFalse();
  }

  @Test
  void keepsACopyThatWasServed() {
    open(COPY, 1);

    assertThat(stored.dropUnusedCopy(COPY).join()).isFalse();

    assertThat(exists(COPY)).isTrue();
  }

  @Test
  void keepsAPartitionWhoseRemovalFromTheCatalogueWasNeverConfirmed() {
    Location location;
    try (TestService service =
        new TestService(List.of(new Storage("second", second, 1)), catalogue).started()) {
      service.create("q", TestService.partitions(1));
      location = service.find("q").partitions().getFirst().record().location();
    }
    confirms = false;
    CompletableFuture<Boolean> gone = stored.drop(location);
    Awaitility.await().until(() -> unconfirmed.get() > 0);

    server = "standby";
    confirms = true;

    assertThat(gone.join()).isFalse();
    assertThat(exists(location)).isTrue();
  }

  private void open(Location location, long generation) {
    second.create(location.key());
    second.open(
        Map.of(location.key(), Epoch.NONE), new Claim("node", new UUID(0, 1), generation, 1));
  }

  private boolean exists(Location location) {
    return second.created(Instant.MAX).contains(location.key());
  }

  private PartitionStore first() {
    return (PartitionStore)
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, _) -> {
              if (method.getName().equals("confirmWrites") && !confirms) {
                unconfirmed.incrementAndGet();
                throw new StorageException.Unavailable("commits wait for a standby", null);
              }
              return server;
            });
  }
}
