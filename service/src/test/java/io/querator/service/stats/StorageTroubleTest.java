package io.querator.service.stats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.querator.queue.CommitTimes;
import io.querator.service.TestService;
import io.querator.service.storage.ClockWatch;
import io.querator.service.storage.StorageHeartbeats;
import io.querator.service.storage.StorageTrouble;
import io.querator.service.storage.Storages;
import io.querator.service.thread.ServiceThread;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StorageTroubleTest {
  private final SlowStorages slow = new SlowStorages();

  private void commit(int... millisOfSteps) {
    for (int millis : millisOfSteps) {
      slow.add("far", CommitTimes.of(TimeUnit.MILLISECONDS.toNanos(millis)));
      slow.add("near", CommitTimes.of(1_000_000));
      slow.endStep();
    }
  }

  @Test
  void tellsOfAStorageWhileItStaysSlow() {
    commit(900, 900, 2, 900, 900);
    assertThat(slow.troubles()).isEmpty();

    commit(400);
    assertThat(slow.troubles())
        .containsExactly(new StorageTrouble("slow", "far", Duration.ofMillis(400)));

    commit(2);
    assertThat(slow.troubles()).isEmpty();
  }

  @Test
  void forgetsAStorageAfterAMinuteWithoutCommits() {
    commit(900, 900, 900);

    for (int i = 0; i < RecentWork.MINUTE_POINTS; i++) {
      assertThat(slow.troubles()).hasSize(1);
      slow.endStep();
    }

    assertThat(slow.troubles()).isEmpty();
  }

  @Test
  void sendsHeartbeatsFromAPlatformThread() {
    CompletableFuture<Thread> sender = new CompletableFuture<>();
    InstantSource clock =
        () -> {
          sender.complete(Thread.currentThread());
          return Instant.now();
        };
    try (ServiceThread thread = new ServiceThread()) {
      Storages storages = new Storages(List.of(TestService.memory("main", 1)));

      new StorageHeartbeats(thread, storages, TestService.clockWatch(storages, clock))
          .begin(_ -> {});

      assertThat(sender.thenApply(Thread::isVirtual))
          .succeedsWithin(Duration.ofMinutes(1))
          .isEqualTo(false);
    }
  }

  @Test
  void sendsHeartbeatsWhileTheServiceThreadIsBusy() {
    AtomicLong ahead = new AtomicLong(-630);
    Semaphore busy = new Semaphore(0);
    try (ServiceThread thread = new ServiceThread()) {
      Storages storages = new Storages(List.of(TestService.memory("main", 1)));
      ClockWatch clocks =
          TestService.clockWatch(storages, () -> Instant.now().plusSeconds(ahead.get()));
      thread.run(busy::acquireUninterruptibly);

      new StorageHeartbeats(thread, storages, clocks).begin(_ -> {});

      await().atMost(Duration.ofMinutes(1)).until(() -> !clocks.troubles().isEmpty());
      ahead.set(1);
      await().atMost(Duration.ofMinutes(1)).until(() -> clocks.troubles().isEmpty());
      busy.release();
    }
  }

  @Test
  void tellsOfAClockUntilItIsRight() {
    AtomicLong ahead = new AtomicLong(-630);
    try (ServiceThread thread = new ServiceThread()) {
      Storages storages = new Storages(List.of(TestService.memory("main", 1)));
      StorageHeartbeats signs =
          new StorageHeartbeats(
              thread,
              storages,
              TestService.clockWatch(storages, () -> Instant.now().plusSeconds(ahead.get())));

      signs.begin(_ -> {});

      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(signs.troubles())
                  .extracting(StorageTrouble::kind, one -> one.amount().toMinutes())
                  .containsExactly(tuple("clock", -10L)));
      ahead.set(1);
      await().atMost(Duration.ofMinutes(1)).until(() -> signs.troubles().isEmpty());
    }
  }
}
