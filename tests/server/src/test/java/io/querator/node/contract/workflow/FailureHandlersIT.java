package io.querator.node.contract.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.querator.client.Limits;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.FailedJob;
import io.querator.client.message.FailureHandler;
import io.querator.client.message.Push;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.message.QueueClearRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueRedriveResponse;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.client.message.StorageItemsImportRequest;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.ChainCalls.Leased;
import io.querator.node.contract.CheckpointCalls;
import io.querator.node.contract.JobNodes;
import io.querator.node.contract.TestServer;
import io.querator.storage.TestPorts;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Failure handlers through the API, on each kind of database.
@ExtendWith(JobNodes.class)
class FailureHandlersIT {
  private static final String HANDLER = "order.on_failure";

  enum Way {
    REJECTED("rejected", "declined"),
    LAST_ATTEMPT_FAILED("attempts", "declined"),
    LAST_WORKER_CRASHED("attempts", "the lease ran out"),
    CANCELLED_WHILE_WAITING("cancelled", "changed my mind"),
    CANCELLED_WHILE_LEASED("cancelled", "changed my mind");

    final String reason;
    final String error;

    Way(String reason, String error) {
      this.reason = reason;
      this.error = error;
    }
  }

  @ParameterizedTest
  @EnumSource
  void eachFailureAddsOneJobThatReadsTheSteps(JobNodes.Database database) {
    CheckpointCalls calls =
        handling(database, false, put -> put.setMaxAttempts(1).setRequestedPartitions(3));

    for (Way way : Way.values()) {
      String origin =
          calls
              .chains()
              .produce(
                  calls.queue(),
                  order()
                      .setTenant("acme")
                      .setGroup("account")
                      .setUniqueKey("key")
                      .setAlias(way.name())
                      .setPriority(2)
                      .setReference("order 17")
                      .setEncoding("json")
                      .putHeaders("trace", "1"));
      Leased job = calls.lease();
      calls.step(job, "reserve", way.name());
      fail(calls, job, way);

      Leased handler = calls.lease();
      QueueLeaseItem item = handler.item();
      // The duration of a lease that has run out varies.
      String error = item.getFailedJob().getError().replaceFirst("(?s) after .*", "");
      assertThat(item.getFailedJob().toBuilder().setError(error).build())
          .isEqualTo(
              FailedJob.newBuilder()
                  .setId(origin)
                  .setKind("order")
                  .setReason(way.reason)
                  .setError(way.error)
                  .setHasCheckpoints(true)
                  .build());
      assertThat(
              List.of(
                  item.getKind(),
                  handler.payload(),
                  item.getReference(),
                  item.getEncoding(),
                  item.getTenant()))
          .containsExactly(HANDLER, "{}", "order 17", "json", "acme");
      assertThat(item.getGroup() + item.getUniqueKey() + item.getAlias()).isEmpty();
      assertThat(item.getPriority()).isEqualTo(2);
      assertThat(item.getHeadersMap()).containsOnly(Map.entry("trace", "1"));
      assertThat(calls.values(handler)).as("the handler's own steps").isEmpty();
      assertThat(failedSteps(calls, handler)).containsExactly(way.name());
      assertThat(record(calls, origin).getHandlerJob()).isEqualTo(item.getOrigin());
      calls.chains().complete(handler, "");
    }

    assertThat(waitingKinds(calls)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aJobThatExpiresWithoutADeadLetterQueueGetsItsLargestPayloadToTheHandler(
      JobNodes.Database database) {
    CheckpointCalls calls = handling(database, false, put -> put.setDeadQueue(""));
    ByteString payload = ByteString.copyFromUtf8("x".repeat(3 << 20));
    calls
        .client()
        .importItems(
            StorageItemsImportRequest.newBuilder()
                .setQueueName(calls.queue())
                .addItems(
                    StorageItem.newBuilder()
                        .setKind("order")
                        .setPayload(payload)
                        .setExpireDeadline(Timestamp.newBuilder().setSeconds(1)))
                .build());
    await()
        .atMost(CheckpointCalls.PATIENCE)
        .until(() -> waitingKinds(calls).equals(List.of(HANDLER)));

    QueueLeaseItem handler = calls.lease().item();

    assertThat(handler.getFailedJob().getReason()).isEqualTo("expired");
    assertThat(handler.getBytes().equals(payload)).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void retainsTheStepsBeyondKeepUntilTheHandlerHasEnded(JobNodes.Database database) {
    CheckpointCalls calls = handling(database, false, put -> put.setKeep("1ms"));
    String origin = failAfterAStep(calls);
    Leased handler = calls.lease();
    String later = calls.produce();
    calls.chains().complete(calls.lease(), "");
    awaitGone(calls, later);

    assertThat(failedSteps(calls, handler)).containsExactly("17");
    calls.chains().complete(handler, "");

    awaitGone(calls, origin);
  }

  @ParameterizedTest
  @EnumSource
  void aJobIsRedrivenOnlyAfterItsHandlerAndGetsAnotherIfItFailsAgain(JobNodes.Database database) {
    CheckpointCalls calls = handling(database, false, put -> put);
    String origin = failAfterAStep(calls);
    Leased first = calls.lease();
    String elsewhere = calls.chains().queue();

    assertThat(dryRun(calls).getKept().getAwaitingHandler()).isOne();
    assertThat(calls.redrive(request -> request).getKept().getNote()).contains("has not ended");
    assertThat(calls.redrive(request -> request.setTo(elsewhere).setResume(false)).getMoved())
        .isZero();
    assertThat(calls.signal(origin, "approval", "yes").getJobDead()).isTrue();
    calls.chains().complete(first, "");
    assertThat(calls.redrive(request -> request).getMoved()).isOne();
    Leased job = calls.lease();
    assertThat(calls.values(job)).containsExactly("17", "yes");
    assertThat(record(calls, origin).getHandlerJob()).isEmpty();
    calls.reject(job);

    Leased second = calls.lease();
    assertThat(second.item().getOrigin()).isNotEqualTo(first.item().getOrigin());
    assertThat(failedSteps(calls, second)).containsExactly("17", "yes");
    assertThatThrownBy(() -> failedSteps(calls, first))
        .hasMessageContaining("checkpoints are gone");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void aFinalHandlerThatDiesIsRepairedBeforeItsJobCanRestart(JobNodes.Database database) {
    CheckpointCalls calls = handling(database, true, put -> put);
    String origin = failAfterAStep(calls);
    assertThatThrownBy(() -> calls.signal(origin, "approval", ""))
        .hasMessageContaining("has ended");
    calls.chains().fail(calls.lease(), "the warehouse is down", true);
    await().atMost(CheckpointCalls.PATIENCE).until(() -> calls.deadLetters().size() == 2);
    assertThat(calls.deadLetters()).extracting(StorageItem::getUndone).containsExactly(true, false);

    assertThat(calls.redrive(request -> request.setResume(false)).getKept().getAwaitingHandler())
        .isOne();
    Leased handler = calls.lease();
    assertThat(failedSteps(calls, handler)).containsExactly("17");
    calls.chains().complete(handler, "");
    assertThat(calls.redrive(request -> request).getKept().getUndone()).isOne();
    calls.redrive(request -> request.setResume(false));

    Leased job = calls.lease();
    assertThat(job.item().getOrigin()).isEqualTo(origin);
    assertThat(job.item().getUndoneRuns()).isOne();
    assertThat(calls.values(job)).isEmpty();
    assertThat(waitingKinds(calls)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void deletingClearingAndOtherKindsAddNoJob(JobNodes.Database database) {
    CheckpointCalls calls = handling(database, false, put -> put);
    String deleted = calls.chains().produce(calls.queue(), order());
    calls
        .client()
        .deleteItems(
            StorageItemsDeleteRequest.newBuilder()
                .setQueueName(calls.queue())
                .addIds(deleted)
                .build());
    calls.chains().produce(calls.queue(), order());
    calls
        .client()
        .clear(QueueClearRequest.newBuilder().setQueueName(calls.queue()).setQueue(true).build());
    calls.produce();
    Leased other = calls.lease();
    assertThatThrownBy(() -> failedSteps(calls, other))
        .hasMessageContaining("is not the job of a failure handler");

    calls.reject(other);

    assertThat(waitingKinds(calls)).isEmpty();
  }

  @Test
  void aPutChangesOnlyTheKindsThatItNames() {
    CheckpointCalls calls = handling(JobNodes.Database.POSTGRES, true, put -> put);
    var put = QueuesPutRequest.newBuilder().setQueueName(calls.queue());
    var mail = FailureHandler.newBuilder().setKind("mail").setHandler("bounce");

    calls.client().putQueue(put.clone().addFailureHandlers(mail).build());
    assertThat(calls.client().putQueue(put.clone().setKeep("1h").build()).getResult())
        .isEqualTo("unchanged");
    assertThat(handlers(calls)).containsExactly("mail bounce false", "order order.on_failure true");
    calls.client().putQueue(put.clone().addFailureHandlers(mail.clone().setRemove(true)).build());

    assertThat(handlers(calls)).containsExactly("order order.on_failure true");
    var tooMany = put.clone();
    IntStream.range(0, Limits.FAILURE_HANDLERS_MAX)
        .forEach(i -> tooMany.addFailureHandlersBuilder().setKind("kind " + i));
    var fresh =
        QueuesPutRequest.newBuilder().setQueueName(TestServer.freshName()).addFailureHandlers(mail);
    Map.of(
            "remove the failure_handlers of the queue first",
            put.clone().setKeep("0s"),
            "each entry needs the kind",
            put.clone().addFailureHandlers(mail.clone().clearKind()),
            "may occur only once",
            put.clone().addFailureHandlers(mail).addFailureHandlers(mail),
            "needs a kind of its own",
            put.clone().addFailureHandlers(mail.clone().setHandler("mail")),
            "cannot be greater than '500' bytes",
            put.clone().addFailureHandlers(mail.clone().setKind("k".repeat(501))),
            "cannot be greater than '512' bytes",
            put.clone().addFailureHandlers(mail.clone().setHandler("h".repeat(513))),
            "cannot have more than '200'",
            tooMany,
            "set keep on the queue too",
            fresh,
            "a topic's items do not fail",
            fresh.clone().setTopic(true))
        .forEach((message, request) ->
            assertThatThrownBy(() -> calls.client().putQueue(request.build()))
                .hasMessageContaining(message));
    assertThat(handlers(calls)).containsExactly("order order.on_failure true");
  }

  @Test
  void aQueueCannotHaveBothPushDeliveryAndHandlers() {
    try (TestServer server =
        TestServer.onStorages(List.of("--storage=memory", "--push-allow=127.0.0.1/32"))) {
      ChainCalls calls = new ChainCalls(server.client());
      var handler = FailureHandler.newBuilder().setKind("order");
      var push = Push.newBuilder().setUrl("http://127.0.0.1:" + TestPorts.reserve());
      String handled = calls.queue(put -> put.setKeep("1h").addFailureHandlers(handler));
      String pushed = calls.keeping();
      calls.client().putPush(push.setQueueName(pushed).build());

      assertThatThrownBy(() -> calls.client().putPush(push.setQueueName(handled).build()))
          .hasMessageContaining("remove them first");
      assertThatThrownBy(() ->
              calls
                  .client()
                  .putQueue(
                      QueuesPutRequest.newBuilder()
                          .setQueueName(pushed)
                          .addFailureHandlers(handler)
                          .build()))
          .hasMessageContaining("a pushed queue cannot have them");
    }
  }

  private static CheckpointCalls handling(
      JobNodes.Database database, boolean undoes, UnaryOperator<QueuesPutRequest.Builder> change) {
    ChainCalls chains = JobNodes.calls(database);
    var handler = FailureHandler.newBuilder().setKind("order").setFinal(undoes);
    return new CheckpointCalls(
        chains, chains.queue(put -> change.apply(put.setKeep("1h").addFailureHandlers(handler))));
  }

  private static QueueProduceItem.Builder order() {
    return QueueProduceItem.newBuilder().setKind("order").setUtf8("{}");
  }

  private static String failAfterAStep(CheckpointCalls calls) {
    String origin = calls.chains().produce(calls.queue(), order());
    Leased job = calls.lease();
    calls.step(job, "reserve", "17");
    calls.reject(job);
    return origin;
  }

  private static void fail(CheckpointCalls calls, Leased job, Way way) {
    var cancel =
        QueueCancelRequest.newBuilder()
            .setQueueName(calls.queue())
            .addIds(job.item().getId())
            .setReason(way.error);
    switch (way) {
      case REJECTED -> calls.chains().fail(job, way.error, true);
      case LAST_ATTEMPT_FAILED -> calls.chains().fail(job, way.error, false);
      case LAST_WORKER_CRASHED ->
          calls
              .client()
              .extend(
                  QueueExtendRequest.newBuilder()
                      .setQueueName(calls.queue())
                      .setPartition(job.partition())
                      .addIds(job.item().getId())
                      .setLeaseTimeout("1ms")
                      .setExact(true)
                      .build());
      case CANCELLED_WHILE_WAITING -> {
        calls.waitFor(job, "1h", "approval");
        calls.client().cancel(cancel.build());
      }
      case CANCELLED_WHILE_LEASED -> {
        calls.client().cancel(cancel.build());
        assertThat(waitingKinds(calls)).as("while the job still runs").isEmpty();
        calls
            .client()
            .release(
                QueueReleaseRequest.newBuilder()
                    .setQueueName(calls.queue())
                    .setPartition(job.partition())
                    .addIds(job.item().getId())
                    .build());
      }
    }
  }

  private static List<String> failedSteps(CheckpointCalls calls, Leased handler) {
    return calls
        .client()
        .checkpoints(
            QueueCheckpointsRequest.newBuilder()
                .setQueueName(calls.queue())
                .setId(handler.item().getId())
                .setOfFailedJob(true)
                .build())
        .getItemsList()
        .stream()
        .map(Checkpoint::getValue)
        .toList();
  }

  private static List<String> waitingKinds(CheckpointCalls calls) {
    return calls
        .client()
        .searchItems(StorageItemsSearchRequest.newBuilder().setQueueName(calls.queue()).build())
        .getItemsList()
        .stream()
        .map(found -> found.getItem().getKind())
        .toList();
  }

  private static QueueRedriveResponse dryRun(CheckpointCalls calls) {
    return calls
        .client()
        .redrive(
            QueueRedriveRequest.newBuilder()
                .setDeadQueue(calls.queue() + "-dead")
                .setDryRun(true)
                .build());
  }

  private static StorageItem record(CheckpointCalls calls, String origin) {
    return calls.chains().state(calls.queue(), origin).getItem();
  }

  private static void awaitGone(CheckpointCalls calls, String origin) {
    await()
        .atMost(CheckpointCalls.PATIENCE)
        .until(() -> calls.chains().state(calls.queue(), origin).getState().equals("gone"));
  }

  private static List<String> handlers(CheckpointCalls calls) {
    return calls.chains().explain(calls.queue(), "").getInfo().getFailureHandlersList().stream()
        .map(one -> one.getKind() + " " + one.getHandler() + " " + one.getFinal())
        .toList();
  }
}
