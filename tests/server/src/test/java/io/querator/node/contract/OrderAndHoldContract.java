package io.querator.node.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueReason;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueReloadRequest;
import io.querator.client.message.QueueResumeRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsImportRequest;
import io.querator.client.message.StorageItemsRunRequest;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.node.contract.ChainCalls.Leased;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `strict_order`, and releases with `hold`, on any database and any number of nodes.
public abstract class OrderAndHoldContract {
  public abstract ChainCalls calls();

  private String produce(String queue, String group, String payload, int priority) {
    return calls()
        .produce(
            queue,
            QueueProduceItem.newBuilder().setGroup(group).setUtf8(payload).setPriority(priority));
  }

  private String work(String queue) {
    Leased leased = calls().lease(queue);
    calls().complete(leased, "");
    return leased.payload();
  }

  private void assertDeliversNothing(String queue) {
    QueueLeaseRequest poll =
        QueueLeaseRequest.newBuilder()
            .setQueueName(queue)
            .setClientId("poll")
            .setBatchSize(1)
            .setRequestTimeout("200ms")
            .build();
    assertThat(calls().client().lease(poll).getItemsList()).isEmpty();
  }

  private QueueReason awaitReason(String queue, String code) {
    return await()
        .until(
            () ->
                calls().explain(queue, "").getReasonsList().stream()
                    .filter(reason -> reason.getCode().equals(code))
                    .toList(),
            reasons -> reasons.size() == 1)
        .getFirst();
  }

  private void release(Leased leased, String hold) {
    release(leased, "", hold);
  }

  private void release(Leased leased, String delay, String hold) {
    calls()
        .client()
        .release(
            QueueReleaseRequest.newBuilder()
                .setQueueName(leased.queue())
                .setPartition(leased.partition())
                .addIds(leased.item().getId())
                .setDelay(delay)
                .setHold(hold)
                .build());
  }

  @Test
  void aRejectedItemBlocksItsGroupUntilItSucceedsOrIsCancelled() {
    String queue =
        calls().queue(put -> put.setStrictOrder(true).setMaxAttempts(1).setRequestedPartitions(3));
    String first = produce(queue, "order-17", "created", 5);
    produce(queue, "order-17", "paid", 1);
    calls().fail(calls().lease(queue), "bad event", true);
    calls().client().reload(QueueReloadRequest.newBuilder().setQueueName(queue).build());

    produce(queue, "order-18", "other", 3);
    assertThat(work(queue)).isEqualTo("other");
    QueueReason reason = awaitReason(queue, "group_blocked");
    assertThat(reason.getText()).contains("group 'order-17'", reason.getId());
    assertThat(reason.getAdvice()).contains("querator retry", "querator cancel");
    QueueExplainResponse explained = calls().explain(queue, "");
    assertThat(explained.getFigures().getNoticesList()).contains("group_blocked");
    assertThat(explained.getFigures().getBlockedGroups()).isOne();

    calls()
        .client()
        .runItems(StorageItemsRunRequest.newBuilder().setQueueName(queue).addIds(first).build());
    Leased again = calls().lease(queue);
    assertThat(again.payload()).isEqualTo("created");
    calls().fail(again, "still bad", false);
    assertThat(new CancelCalls(calls()).cancel(queue, first)).containsExactly("cancelled");

    assertThat(work(queue)).isEqualTo("paid");
    assertThat(calls().figures(queue).getBlockedGroups()).isZero();
    assertThat(calls().figures(queue).getDead()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1h"})
  void anItemThatIsAlwaysGivenBackBlocksItsGroup(String lastDelay) {
    String queue = calls().queue(put -> put.setStrictOrder(true).setRequestedPartitions(3));
    String first = produce(queue, "order-17", "created", 3);
    produce(queue, "order-17", "paid", 3);

    for (int releases = 1; releases <= 10; releases++) {
      release(calls().lease(queue), releases < 10 ? "" : lastDelay, "");
    }

    QueueReason reason = awaitReason(queue, "group_blocked");
    assertThat(reason.getText()).contains("group 'order-17'", "workers keep giving back");
    assertThat(reason.getAdvice()).contains("rate limit");
    var figures = calls().explain(queue, "").getFigures();
    assertThat(figures.getNoticesList()).contains("group_blocked");
    assertThat(figures.getBlockedGroups()).isOne();
    var search = StorageItemsSearchRequest.newBuilder().setQueueName(queue).setState("retrying");
    assertThat(calls().client().searchItems(search.build()).getItemsList())
        .as("the item has not failed, so deleting all retrying items must spare it")
        .isEmpty();
    search.setState("waiting");
    assertThat(calls().client().searchItems(search.build()).getItemsList())
        .filteredOn(found -> found.getItem().getId().equals(reason.getId()))
        .extracting(found -> found.getItem().getOrigin())
        .containsExactly(first);
  }

  @Test
  void turningStrictOrderOffWarnsAndLetsOverdueItemsExpire() {
    String queue =
        calls()
            .queue(put -> put.setStrictOrder(true).setLeaseTimeout("1ms").setExpireTimeout("1ms"));
    produce(queue, "g", "grouped", 3);
    calls().produce(queue, "plain");
    assertThat(work(queue + "-dead")).isEqualTo("plain");
    assertThat(calls().figures(queue).getWaiting()).isOne();

    var off = QueuesPutRequest.newBuilder().setQueueName(queue).setStrictOrder(false).build();
    assertThat(calls().client().putQueue(off).getWarningsList())
        .singleElement()
        .asString()
        .contains("expire now");

    assertThat(work(queue + "-dead")).isEqualTo("grouped");
  }

  @Test
  void aHoldStopsOnlyItsOwnPartition() {
    String queue = calls().queue(put -> put.setRequestedPartitions(2));
    importInto(queue, 1, 3);
    List<Leased> leased = calls().lease(queue, 2);

    release(leased.getFirst(), "1h");

    assertDeliversNothing(queue);
    QueueLeaseResponse next =
        calls()
            .client()
            .next(
                QueueNextRequest.newBuilder()
                    .setQueueName(queue)
                    .setPartition(1)
                    .addIds(leased.getLast().item().getId())
                    .setClientId("next")
                    .setBatchSize(1)
                    .setRequestTimeout("50ms")
                    .build());
    assertThat(next.getItemsList()).isEmpty();
    assertThat(awaitReason(queue, "deliveries_held").getText()).contains("partition 1");
    importInto(queue, 0, 1);
    assertThat(calls().lease(queue).partition()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0s", "300ms"})
  void aWaitingLeaseIsServedWhenAHoldOfAtLeastASecondEnds(String hold) {
    String queue = calls().queue(put -> put.setRequestedPartitions(3));
    calls().produce(queue, "job");
    Leased leased = calls().lease(queue);
    long began = System.nanoTime();

    release(leased, hold);

    assertThat(calls().lease(queue).item().getAttempts()).isOne();
    // The margin allows for the resolution of the node's clock.
    assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofMillis(990));
  }

  @Test
  void resumingEndsTheHoldsOfAllPartitions() {
    String queue = calls().queue(put -> put.setRequestedPartitions(3));
    for (int partition = 0; partition < 3; partition++) {
      importInto(queue, partition, 1);
      release(calls().lease(queue), "1h");
    }
    ChainCalls worker = calls();
    var waiting =
        CompletableFuture.supplyAsync(() -> worker.lease(queue), Thread::startVirtualThread);
    assertThat(awaitReason(queue, "deliveries_held").getAdvice())
        .contains("rate limit", "querator queues resume");
    assertDeliversNothing(queue);

    resume(queue);

    assertThat(List.of(waiting.join(), calls().lease(queue), calls().lease(queue)))
        .extracting(Leased::partition)
        .containsExactlyInAnyOrder(0, 1, 2);
  }

  @Test
  void aHoldOutlastsOtherChangesOfTheQueueUntilTheNextResume() {
    String queue = calls().queue();
    resume(queue);
    calls().produce(queue, "job");
    release(calls().lease(queue), "1h");

    calls()
        .client()
        .putQueue(QueuesPutRequest.newBuilder().setQueueName(queue).setMaxAttempts(7).build());
    QueuePauseRequest.Builder pause = QueuePauseRequest.newBuilder().setQueueName(queue);
    calls().client().pause(pause.setProduce(true).build());

    assertDeliversNothing(queue);
    resume(queue);
    assertThat(work(queue)).isEqualTo("job");
  }

  private void resume(String queue) {
    calls().client().resume(QueueResumeRequest.newBuilder().setQueueName(queue).build());
  }

  private void importInto(String queue, int partition, int count) {
    var request =
        StorageItemsImportRequest.newBuilder().setQueueName(queue).setPartition(partition);
    for (int i = 0; i < count; i++) {
      request.addItems(StorageItem.newBuilder().setKind("job"));
    }
    calls().client().importItems(request.build());
  }
}
