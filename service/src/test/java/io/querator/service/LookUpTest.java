package io.querator.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.storage.StorageException;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.memory.MemoryCatalogue;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A queue that another node has made just now.
@Timeout(60)
class LookUpTest {
  private final MemoryCatalogue shared = new MemoryCatalogue();
  private final GatedCatalogue catalogue = new GatedCatalogue(shared);

  @AutoClose
  private final TestService other =
      new TestService(List.of(TestService.memory("default", 1)), shared).started();

  @AutoClose
  private final TestService service =
      new TestService(List.of(TestService.memory("default", 1)), catalogue).started();

  @Test
  void knowsItOnlyWhenItsDefinitionHasBeenRead() throws InterruptedException {
    CountDownLatch reading = new CountDownLatch(1);
    CountDownLatch goOn = new CountDownLatch(1);
    catalogue.beforeReading(() -> {
      reading.countDown();
      try {
        goOn.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    });
    String name = other.queue(1).name();

    CompletableFuture<Boolean> known =
        service.node.follower().catchUp().thenApply(_ -> service.node.queues().find(name) != null);
    reading.await();

    assertThat(known).isNotDone();
    goOn.countDown();
    assertThat(known.join()).isTrue();
  }

  @Test
  void knowsAChangeThatWasStoredDuringAnEarlierRead() {
    CompletableFuture<Boolean> read = new CompletableFuture<>();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    catalogue.afterReading(() -> {
      read.complete(true);
      released.join();
    });
    QueueRecord first = other.queue(1).record();
    CompletableFuture<?> earlier = service.node.follower().catchUp();
    read.join();
    QueueRecord second = first.with(first.definition());
    assertThat(shared.replace(second)).isTrue();
    // A check begins only after the previous one has been evaluated.
    AtomicInteger checks = new AtomicInteger();
    catalogue.afterVersions(checks::incrementAndGet);

    CompletableFuture<QueueRecord> known =
        service.node.follower().catchUp().thenApply(_ -> service.find(first.name()).record());
    await()
        .atMost(Duration.ofSeconds(50))
        .until(() -> {
          var _ = service.node.follower().catchUp();
          return checks.get() >= 2;
        });
    released.complete(true);

    assertThat(known.join()).isEqualTo(second);
    earlier.join();
  }

  @Test
  void looksAgainWhereItsDefinitionCannotBeRead() {
    AtomicInteger readings = new AtomicInteger();
    catalogue.beforeReading(() -> {
      if (readings.incrementAndGet() <= 2) {
        throw new StorageException.Unavailable("away", null);
      }
    });
    String name = other.queue(1).name();

    service.node.follower().catchUp().join();

    assertThat(service.find(name)).isNotNull();
    assertThat(readings).hasValueGreaterThan(2);
  }

  @Test
  void leavesNothingBehindForCallsDuringAnOutage() {
    catalogue.afterVersions(() -> {
      throw new StorageException.Unavailable("down", null);
    });
    Set<CompletableFuture<?>> futures = Collections.newSetFromMap(new IdentityHashMap<>());

    for (int call = 0; call < 100; call++) {
      assertThat(service.node.follower().catchUp(Duration.ofMillis(1))).isFalse();
      futures.add(service.node.follower().catchUp());
    }

    assertThat(futures)
        .hasSizeLessThanOrEqualTo(2)
        .allMatch(one -> one.getNumberOfDependents() == 0);
    catalogue.afterVersions(() -> {});
    futures.forEach(CompletableFuture::join);
  }

  @Test
  void confirmsANewNameWithOneReadAndNoCheckOfAllQueues() {
    catalogue.afterVersions(() -> {
      throw new StorageException.Unavailable("the versions cannot be read", null);
    });
    AtomicInteger reads = new AtomicInteger();
    catalogue.beforeReading(reads::incrementAndGet);

    assertThat(service.node.follower().isAbsent("new", Duration.ofMinutes(1))).isTrue();
    assertThat(reads).hasValue(1);
    assertThat(service.node.follower().isAbsent(other.queue(1).name(), Duration.ofMinutes(1)))
        .isFalse();
  }

  @Test
  void confirmsNoNameWhileTheCatalogueFailsOrHangs() {
    catalogue.beforeReading(() -> {
      throw new StorageException.Unavailable("down", null);
    });
    assertThat(service.node.follower().isAbsent("new", Duration.ofMinutes(1))).isFalse();

    CompletableFuture<Boolean> released = new CompletableFuture<>();
    catalogue.beforeReading(released::join);
    assertThat(service.node.follower().isAbsent("new", Duration.ofMillis(1))).isFalse();
    released.complete(true);
  }
}
