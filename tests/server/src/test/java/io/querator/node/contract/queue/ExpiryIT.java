package io.querator.node.contract.queue;

import static io.querator.node.contract.InTime.inTime;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.StorageItem;
import io.querator.node.contract.Answer;
import io.querator.node.contract.Encoding;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The expiry of leases and items.
@ExtendWith(SharedServer.class)
class ExpiryIT {
  private final TestServer server;

  ExpiryIT(TestServer server) {
    this.server = server;
  }

  @Test
  void letsALeaseExpireNoSoonerThan25MillisecondsAfterItsDeadline() {
    Duration timeout = Duration.ofMillis(300);
    TestQueue queue = server.queue(info -> info.setLeaseTimeout(Times.text(timeout)));
    queue.produce("a");
    Instant deadline = Times.instant(queue.leaseOne().getLeaseDeadline());

    for (int i = 0; i < 5; i++) {
      QueueLeaseItem again = queue.leaseOne();

      assertThat(Times.leasedAt(again, timeout)).isAfterOrEqualTo(deadline.plusMillis(25));
      assertThat(again.getAttempts()).isEqualTo(i + 2);
      deadline = Times.instant(again.getLeaseDeadline());
    }
  }

  @Test
  void acceptsARetryUntilTheLeaseHasExpired() {
    int retried = 0;
    // a slow machine is seldom in time
    for (int i = 0; retried < 3 && i < 50; i++) {
      TestQueue queue = server.queue(info -> info.setLeaseTimeout("300ms"));
      queue.produce("a");
      QueueLeaseItem item = queue.leaseOne();
      Instant deadline = Times.instant(item.getLeaseDeadline());
      await().pollInterval(Duration.ofMillis(1)).until(() -> Instant.now().isAfter(deadline));

      retried += queue.retry(TestQueue.retried(item.getId())).ok() ? 1 : 0;
    }
    assertThat(retried).as("the machine is too slow for this test").isPositive();
  }

  @Test
  void givesExpiredItemsNewIdsAtTheTailInTheirOrder() {
    TestQueue queue = server.queue(info -> info.setLeaseTimeout("500ms"));
    queue.produce("a", "b", "c", "d");
    QueueLeaseResponse expired = queue.lease(3);

    await().until(() -> queue.stats(0).getTotalLeased() == 0);

    assertThat(TestQueue.payloads(queue.items())).containsExactly("d", "a", "b", "c");
    QueueLeaseResponse again = queue.lease(10);
    assertThat(TestQueue.ids(again)).doesNotContainAnyElementsOf(TestQueue.ids(expired)).isSorted();
    assertThat(again.getItemsList())
        .extracting(QueueLeaseItem::getAttempts)
        .containsExactly(1, 2, 2, 2);
    String late = expired.getItems(0).getId();
    assertThat(queue.retry(TestQueue.retried(late)).reply().getMessage())
        .isEqualTo("invalid storage id; '" + late + "' does not exist");
    assertThat(queue.complete(late).ok()).isTrue();
  }

  @Test
  void movesItemsWithoutAttemptsLeftToTheDeadQueue() {
    TestQueue dead = server.queue(info -> info.setExpireTimeout("2h").setLeaseTimeout("1m"));
    TestQueue queue =
        server.queue(
            info -> info.setLeaseTimeout("100ms").setMaxAttempts(2).setDeadQueue(dead.name()));
    queue.produce("a");
    queue.leaseOne();
    Instant before = Instant.now().minus(Times.CLOCKS);
    String second = queue.leaseOne().getId();

    await().until(() -> dead.total() == 1);

    StorageItem item = dead.items().getFirst();
    assertThat(item.getSourceId()).isEqualTo(second);
    assertThat(item.getId()).isNotEqualTo(second);
    assertThat(item.getAttempts()).isZero();
    assertThat(item.getPayload().toStringUtf8()).isEqualTo("a");
    assertThat(Times.instant(item.getCreatedAt())).isAfter(before);
    assertThat(Times.instant(item.getExpireDeadline()))
        .isEqualTo(Times.instant(item.getCreatedAt()).plus(Duration.ofHours(2)));
    await().until(() -> queue.total() == 0);
  }

  @Test
  void deletesItemsWithoutAttemptsLeftWhereThereIsNoDeadQueue() {
    TestQueue queue = server.queue(info -> info.setLeaseTimeout("100ms").setMaxAttempts(1));
    queue.produce("a", "b");
    queue.lease(2);

    await().until(() -> queue.total() == 0);

    assertThat(queue.items()).isEmpty();
    assertThat(queue.isEmpty()).isTrue();
  }

  @Test
  void readsTheMaximumOfAttemptsWhenTheLeaseExpires() {
    TestQueue dead = server.queue();
    TestQueue queue =
        inTime(
            Duration.ofSeconds(1),
            time -> {
              TestQueue leased =
                  server.queue(info -> info.setLeaseTimeout(Times.text(time)).setMaxAttempts(5));
              leased.produce("a");
              leased.leaseOne();
              leased.update(info -> info.setMaxAttempts(1).setDeadQueue(dead.name()));
              return leased;
            });

    await().until(() -> dead.total() == 1 && queue.total() == 0);
  }

  @Test
  void keepsALiveLeaseThroughAnUpdateAReloadAndAClear() {
    TestQueue queue = server.queue();
    queue.produce("a", "b");
    QueueLeaseItem leased = queue.leaseOne();

    queue.update(info -> info.setLeaseTimeout("1ms").setExpireTimeout("1ms").setMaxAttempts(1));
    server
        .api()
        .ok(
            Call.QUEUE_RELOAD,
            io.querator.client.message.QueueReloadRequest.newBuilder().setQueueName(queue.name()));
    server
        .api()
        .ok(
            Call.QUEUE_CLEAR,
            io.querator.client.message.QueueClearRequest.newBuilder()
                .setQueueName(queue.name())
                .setQueue(true)
                .setScheduled(true));

    StorageItem kept = queue.items().getFirst();
    assertThat(kept.getId()).isEqualTo(leased.getId());
    assertThat(kept.getLeaseDeadline()).isEqualTo(leased.getLeaseDeadline());
    assertThat(queue.complete(leased.getId()).status()).isEqualTo(200);
  }

  // Items

  @Test
  void movesExpiredItemsToTheDeadQueue() {
    TestQueue dead = server.queue();
    TestQueue queue =
        server.queue(info ->
            info.setLeaseTimeout("10ms").setExpireTimeout("300ms").setDeadQueue(dead.name()));
    String all = Encoding.PROTOBUF.type();
    List<String> ids =
        server
            .api()
            .send(Call.QUEUE_PRODUCE, queue.produceRequest("a", "b"), Encoding.PROTOBUF, all)
            .reply()
            .getIdsList();

    await().until(() -> dead.total() == 2 && queue.total() == 0);

    assertThat(dead.items()).extracting(StorageItem::getSourceId).containsExactlyElementsOf(ids);
    assertThat(TestQueue.payloads(dead.items())).containsExactly("a", "b");
  }

  @Test
  void deletesExpiredItemsWhereThereIsNoDeadQueue() {
    TestQueue queue = server.queue(info -> info.setLeaseTimeout("10ms").setExpireTimeout("200ms"));
    queue.produce("a", "b");

    await().until(() -> queue.total() == 0);

    assertThat(queue.items()).isEmpty();
  }

  @Test
  void leasesNothingThatHasExpired() {
    TestQueue queue = server.queue(info -> info.setLeaseTimeout("10ms").setExpireTimeout("50ms"));
    for (int i = 0; i < 20; i++) {
      queue.produce("a", "b", "c");
      // The items were created before the response, so all of them have expired by this time.
      Instant expired = Instant.now().plusMillis(55);
      await().pollInterval(Duration.ofMillis(1)).until(() -> Instant.now().isAfter(expired));

      Answer answer = server.api().send(Call.QUEUE_LEASE, queue.leaseRequest(1, "100ms"));

      assertThat(answer.status()).isEqualTo(454);
      await().until(() -> queue.total() == 0);
    }
  }

  @Test
  void expiresNoItemUnderALiveLease() {
    TestQueue queue = server.queue();
    Instant expires = Instant.now().plusMillis(500);
    Instant leasedUntil = expires.plusSeconds(2);
    queue.imported(
        StorageItem.newBuilder()
            .setIsLeased(true)
            .setLeaseDeadline(Times.of(leasedUntil))
            .setExpireDeadline(Times.of(expires)));

    await().pollInterval(Duration.ofMillis(1)).until(() -> Instant.now().isAfter(expires));
    boolean there = queue.items().size() == 1;
    boolean inTime = Instant.now().isBefore(leasedUntil.minus(Times.CLOCKS));
    await().until(() -> queue.total() == 0);

    assertThat(there || !inTime).isTrue();
    assertThat(Instant.now()).isAfter(leasedUntil.minus(Times.CLOCKS));
    assertThat(queue.isEmpty()).isTrue();
  }

  @Test
  void deliversAnItemWhoseRetryIsScheduledAfterItsExpiry() {
    Retried retried = inTime(Duration.ofSeconds(1), this::retriedBeyondItsExpiry);
    StorageItem scheduled = retried.scheduled();
    Instant retryAt = Times.instant(scheduled.getEnqueueAt());
    assertThat(retryAt).isAfter(Times.instant(scheduled.getExpireDeadline()));

    QueueLeaseItem again = retried.queue().leaseOne();

    assertThat(Times.leasedAt(again, retried.leaseTimeout())).isAfterOrEqualTo(retryAt);
    assertThat(again.getBytes().toStringUtf8()).isEqualTo("a");
    assertThat(again.getAttempts()).isEqualTo(2);
    assertThat(retried.dead().total()).isZero();
  }

  private record Retried(
      TestQueue queue, TestQueue dead, StorageItem scheduled, Duration leaseTimeout) {}

  private Retried retriedBeyondItsExpiry(Duration time) {
    TestQueue dead = server.queue();
    TestQueue queue =
        server.queue(info ->
            info.setLeaseTimeout(Times.text(time))
                .setExpireTimeout(Times.text(time))
                .setDeadQueue(dead.name()));
    queue.produce("a");
    QueueLeaseItem item = queue.leaseOne();
    queue.retry(TestQueue.retried(item.getId()).setRetryAt(Times.in(time.multipliedBy(2))));
    // or the item could die of its second lease before the test has looked
    Duration ample = Duration.ofHours(1);
    queue.update(
        info -> info.setLeaseTimeout(Times.text(ample)).setExpireTimeout(Times.text(ample)));
    return new Retried(queue, dead, queue.scheduled().getFirst(), ample);
  }

  @Test
  void countsTheExpiryOfAScheduledItemFromItsTime() {
    TestQueue queue = server.queue();
    queue.produce(Times.scheduled(TestQueue.item("a"), Duration.ofHours(100)));

    StorageItem item = queue.scheduled().getFirst();

    assertThat(Times.instant(item.getExpireDeadline()))
        .isEqualTo(Times.instant(item.getEnqueueAt()).plus(Duration.ofHours(24)));
  }
}
