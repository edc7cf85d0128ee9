package io.querator.node.contract.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.Call;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueExtendedItem;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueuePauseRequest;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The `lease_timeout` and `no_wait` of a lease, the `exact` of an extend, and `follow`.
@ExtendWith(SharedServer.class)
@Tag("basic")
public final class ExactLeasesIT {
  private final TestServer server;
  private final ApiClient api;

  ExactLeasesIT(TestServer server) {
    this.server = server;
    api = server.api();
  }

  public static QueueLeaseRequest.Builder shortPoll(TestQueue queue, String leaseTimeout) {
    return queue.leaseRequest(1, "1m").setNoWait(true).setLeaseTimeout(leaseTimeout);
  }

  public static QueueCompleteRequest.Builder late(TestQueue queue, QueueLeaseResponse leased) {
    return QueueCompleteRequest.newBuilder()
        .setQueueName(queue.name())
        .setPartition(leased.getPartition())
        .setRequestTimeout("1m")
        .addAllIds(TestQueue.ids(leased))
        .setFollow(true);
  }

  private QueueLeaseItem receive(TestQueue queue, String leaseTimeout) {
    return api.all(Call.QUEUE_LEASE, shortPoll(queue, leaseTimeout)).getItems(0);
  }

  private QueueExtendedItem change(TestQueue queue, QueueLeaseItem item, String leaseTimeout) {
    QueueExtendRequest.Builder request =
        QueueExtendRequest.newBuilder()
            .setQueueName(queue.name())
            .addIds(item.getId())
            .setLeaseTimeout(leaseTimeout)
            .setExact(true)
            .setFollow(true);
    return api.all(Call.QUEUE_EXTEND, request).getItems(0);
  }

  private void assertNoItems(TestQueue queue) {
    assertThat(
            api.refused(Call.QUEUE_LEASE, shortPoll(queue, "").clearRequestTimeout()).getMessage())
        .isEqualTo("request timeout; no items are in the queue, try again");
  }

  @Test
  void findsAnItemAgainAtOnceAfterALeaseOfZeroSeconds() {
    TestQueue queue = server.queue(info -> info.setRequestedPartitions(3));
    assertNoItems(queue);
    queue.produce("a");
    QueueLeaseResponse first = api.all(Call.QUEUE_LEASE, shortPoll(queue, "0s"));

    for (int attempt = 2; attempt <= 20; attempt++) {
      QueueLeaseItem again = receive(queue, "0s");
      assertThat(again.getAttempts()).isEqualTo(attempt);
      assertThat(again.getFirstLeasedAt()).isEqualTo(first.getItems(0).getLeaseDeadline());
    }

    assertThat(first.getItems(0).getFirstLeasedAt())
        .isEqualTo(first.getItems(0).getLeaseDeadline());
    assertThat(queue.retry(0, TestQueue.ids(first)).status()).isEqualTo(400);
    assertThat(api.send(Call.QUEUE_COMPLETE, late(queue, first)).status()).isEqualTo(200);
    assertThat(queue.total()).isZero();
    assertNoItems(queue);
  }

  @Test
  void changesTheCurrentLeaseOfAnItemThatItFollows() {
    TestQueue queue = server.queue();
    queue.produce("a");
    QueueLeaseItem first = receive(queue, "12h");
    assertThat(
            Duration.ofSeconds(
                first.getLeaseDeadline().getSeconds() - first.getFirstLeasedAt().getSeconds()))
        .hasHours(12);
    assertNoItems(queue);

    assertThat(change(queue, first, "0s").getLeaseLeft()).isEqualTo("0s");
    assertThat(change(queue, first, "1h").getWaiting()).isTrue();
    QueueLeaseItem second = receive(queue, "12h");
    QueueExtendedItem shortened = change(queue, first, "1h");

    assertThat(shortened.getId()).isEqualTo(first.getId());
    assertThat(shortened.getCurrentId()).isEqualTo(second.getId());
    assertThat(shortened.getLeaseDeadline().getSeconds())
        .isLessThan(second.getLeaseDeadline().getSeconds());
    assertThat(queue.complete(second.getId()).status()).isEqualTo(200);
    assertThat(change(queue, first, "1h").getLost()).isTrue();
  }

  @Test
  void reportsNoItemsWithoutWaitingWhileTheQueueIsPaused() {
    TestQueue queue = server.queue();
    queue.produce("a");

    var _ =
        api.all(
            Call.QUEUE_PAUSE,
            QueuePauseRequest.newBuilder().setQueueName(queue.name()).setLease(true));

    assertNoItems(queue);
  }

  @Test
  void refusesALeaseThatIsShorterThanACommitAndCountsNoAttempt() {
    TestQueue queue = server.queue(info -> info.setLeaseTimeout("1us"));
    queue.produce("item");

    var refusal = api.refused(Call.QUEUE_LEASE, queue.leaseRequest(1, "1m"));

    assertThat(refusal.getCode()).isEqualTo(454);
    assertThat(refusal.getMessage())
        .isEqualTo(
            "the lease ran out before it could be delivered; try again, and use a longer lease_timeout if this recurs");
    var again = api.all(Call.QUEUE_LEASE, queue.leaseRequest(1, "1m").setLeaseTimeout("1m"));
    assertThat(again.getItems(0).getAttempts()).isOne();
  }
}
