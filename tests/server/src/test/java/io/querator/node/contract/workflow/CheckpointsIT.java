package io.querator.node.contract.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.querator.client.message.Checkpoint;
import io.querator.client.message.PartitionsListRequest;
import io.querator.client.message.PartitionsMoveRequest;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueSignalRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.StorageItem;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.ChainCalls.Leased;
import io.querator.node.contract.CheckpointCalls;
import io.querator.node.contract.JobNodes;
import io.querator.node.contract.RepairCalls;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestServer;
import io.querator.storage.Parallel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Checkpoints, signals and waits through the API, on each kind of database.
@ExtendWith(JobNodes.class)
class CheckpointsIT {
  @ParameterizedTest
  @EnumSource
  void aRedriveResumesAJobUnlessItIsToldToRestart(JobNodes.Database database) {
    CheckpointCalls calls = CheckpointCalls.on(database);
    String origin = calls.produce();
    Leased job = calls.lease();
    calls.step(job, "charge", "17");
    calls.signal(origin, "approval", "yes");

    for (int deaths = 0; deaths < 2; deaths++) {
      assertThat(calls.reject(job).getHasCheckpoints()).isTrue();
      calls.redrive(request -> request);
      job = calls.lease();
      assertThat(calls.values(job)).containsExactly("17", "yes");
    }

    calls.reject(job);
    calls.redrive(request -> request.setResume(false));
    job = calls.lease();
    assertThat(job.item().getHasCheckpoints()).isFalse();
    assertThat(calls.step(job, "charge", "18").getCreated()).isTrue();
    assertThat(calls.list(origin)).extracting(Checkpoint::getValue).containsExactly("18");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void aJobWhoseCheckpointsHaveExpiredStaysDead(JobNodes.Database database) {
    CheckpointCalls calls = CheckpointCalls.on(database);
    calls
        .client()
        .putQueue(QueuesPutRequest.newBuilder().setQueueName(calls.queue()).setKeep("1s").build());
    String origin = calls.produce();
    Leased job = calls.lease();
    calls.step(job, "charge", "17");
    calls.reject(job);
    await()
        .atMost(CheckpointCalls.PATIENCE)
        .until(() -> calls.chains().state(calls.queue(), origin).getState().equals("gone"));

    assertThat(calls.redrive(request -> request).getKept().getNotResumable()).isOne();

    assertThat(calls.deadLetters()).singleElement().matches(StorageItem::getHasCheckpoints);
    assertThatThrownBy(() -> calls.list(origin)).hasMessageContaining("does not exist");
  }

  @ParameterizedTest
  @EnumSource
  void theFirstWriteWinsAndNeedsTheLease(JobNodes.Database database) {
    CheckpointCalls calls = CheckpointCalls.on(database);
    String origin = calls.produce();
    Leased first = calls.lease();
    String name = "'; -- \\ €/🙂";
    assertThat(calls.values(first)).isEmpty();

    Checkpoint stored =
        calls.write(first, name, request -> request.setValue("no").setRejected(true));
    assertThat(stored).matches(Checkpoint::getCreated).matches(Checkpoint::getRejected);
    assertThat(calls.step(first, name, "yes")).isEqualTo(stored.toBuilder().clearCreated().build());
    assertThat(calls.signal(origin, name, "signal").getValue()).isEqualTo("signal");
    calls.step(first, "epoch", "1");
    calls.write(first, "epoch", request -> request.setValue("2").setReplace(true));
    assertThat(calls.chains().state(calls.queue(), origin).getItem().getHasCheckpoints()).isTrue();
    calls
        .client()
        .release(
            QueueReleaseRequest.newBuilder().setQueueName(calls.queue()).addIds(origin).build());
    Leased second = calls.lease();

    assertThatThrownBy(() -> calls.step(first, "late", ""))
        .hasMessageContaining("is not marked as leased");
    assertThat(calls.values(second)).containsExactly("no", "signal", "2");
    calls.chains().complete(second, "");
    assertThat(calls.list(origin))
        .extracting(Checkpoint::getName)
        .containsExactly(name, name, "epoch");
    assertThat(calls.signal(origin, name, "again").getCreated()).isFalse();
    assertThatThrownBy(() -> calls.signal(origin, "epoch", "")).hasMessageContaining("has ended");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void aWaitEndsWithOneOfItsSignalsAndKeepsTheLastJoin(JobNodes.Database database) {
    CheckpointCalls calls = CheckpointCalls.on(database);
    String origin = calls.produce();
    calls.signal(origin, "early", "1");
    calls.chains().split(calls.lease(), "1h", ChainCalls.to(calls.queue(), "part"));
    calls.chains().complete(calls.lease(), "result");
    calls.waitFor(calls.lease(), "1h", "early");
    calls.waitFor(calls.lease(), "1ms");
    calls.waitFor(calls.lease(), "1h", "yes", "no");

    calls.signal(origin, "other", "2");
    QueueItem waiting = calls.chains().state(calls.queue(), origin);
    assertThat(waiting.getStatus()).isEqualTo("waiting_for_signal");
    assertThat(waiting.getItem().getUntilList()).containsExactly("yes", "no");
    calls.signal(origin, "no", "3");

    Leased job = calls.lease();
    assertThat(calls.values(job)).containsExactly("1", "2", "3");
    assertThat(job.item().getAttempts()).isOne();
    assertThat(job.item().getStep()).isOne();
    assertThat(job.item().getMemo()).isEqualTo("memo");
    assertThat(calls.chains().parts(calls.queue(), origin))
        .extracting(QueuePart::getResult)
        .containsExactly("result");
  }

  @ParameterizedTest
  @EnumSource
  void eitherTheSignalOrItsTimeoutWins(JobNodes.Database database) {
    CheckpointCalls calls = CheckpointCalls.on(database);
    String origin = calls.produce();
    calls.waitFor(calls.lease(), "1ms", "late");
    Leased job = calls.lease();

    calls.write(job, "late", request -> request.setTimedOut(true));
    calls.signal(origin, "in time", "yes");

    assertThat(calls.signal(origin, "late", "yes"))
        .matches(one -> one.getTimedOut() && !one.getCreated());
    assertThat(calls.write(job, "in time", request -> request.setTimedOut(true)))
        .matches(one -> !one.getTimedOut() && one.getValue().equals("yes"));
  }

  @ParameterizedTest
  @EnumSource
  void aWaitingJobBlocksItsGroupUntilItEndsOrIsCancelled(JobNodes.Database database) {
    CheckpointCalls calls = CheckpointCalls.on(database);
    var item = QueueProduceItem.newBuilder().setGroup("account");
    String origin = calls.chains().produce(calls.queue(), item.clone().setAlias("order-17"));
    String next = calls.chains().produce(calls.queue(), item);
    calls.waitFor(calls.lease(), "1h", "go");
    String ungrouped = calls.produce();
    assertThat(calls.lease().item().getOrigin()).isEqualTo(ungrouped);

    calls
        .client()
        .signal(
            QueueSignalRequest.newBuilder()
                .setQueueName(calls.queue())
                .setAlias("order-17")
                .setName("go")
                .build());
    Leased job = calls.lease();
    assertThat(job.item().getOrigin()).isEqualTo(origin);
    calls.waitFor(job, "1h", "never");
    calls
        .client()
        .cancel(QueueCancelRequest.newBuilder().setQueueName(calls.queue()).addIds(origin).build());

    assertThat(calls.lease().item().getOrigin()).isEqualTo(next);
    assertThat(calls.chains().state(calls.queue(), origin).getItem().getHasCheckpoints()).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void checkpointsAndWaitsMoveToAnotherDatabase(JobNodes.Database database) {
    CheckpointCalls calls = CheckpointCalls.on(database);
    String dead = calls.produce();
    Leased dying = calls.lease();
    calls.step(dying, "charge", "17");
    RepairCalls repair = new RepairCalls(calls.chains());
    repair.killAfterJoin(dying);
    String origin = calls.produce();
    Leased job = calls.lease();
    List<String> values = new ArrayList<>();
    for (int i = 0; i < 70; i++) {
      values.add(i < 18 ? "\u0001".repeat(64 << 10) : "value " + i);
      calls.step(job, "step " + i, values.getLast());
    }
    calls.waitFor(job, "1h", "go");

    moveToSecondStorage(calls);
    values.add(calls.signal(origin, "go", "moved").getValue());

    Leased moved = calls.lease();
    assertThat(calls.values(moved)).isEqualTo(values);
    assertThat(calls.step(moved, "step 20", "again").getValue()).isEqualTo("value 20");
    repair.redrive(RepairCalls.of(calls.queue(), dead));
    assertThat(calls.values(calls.lease())).containsExactly("17");
    assertThat(repair.results(calls.queue(), dead)).containsExactly("0.ts");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void aLoopWithLargeValuesSurvivesAMoveAndAResume(JobNodes.Database database) {
    CheckpointCalls calls = CheckpointCalls.on(database);
    String origin = calls.produce();
    Leased job = calls.lease();
    String state = "'".repeat(1 << 20);
    String answer = "é".repeat(40_000);
    assertThat(job.item().getCanLoop()).isTrue();
    calls.enterRound(job, "chat", 1, "start");
    calls.stepOfRound(job, "chat", 1, "ask", answer);
    calls.signal(origin, "approval", "yes");
    assertThat(calls.enterRound(job, "chat", 2, state).getCreated()).isTrue();
    assertThat(calls.stepOfRound(job, "chat", 2, "ask", answer).getCreated()).isTrue();
    calls.reject(job);

    moveToSecondStorage(calls);
    calls.redrive(request -> request);

    job = calls.lease();
    assertThat(calls.enterRound(job, "chat", 2, "repeated").getValue()).isEqualTo(state);
    assertThat(calls.values(job)).containsExactly(state, "yes", answer);
    var list = QueueCheckpointsRequest.newBuilder().setQueueName(calls.queue()).setId(origin);
    assertThat(calls.client().checkpoints(list.build()).getItemsCount()).isOne();
    assertThat(calls.client().checkpoints(list.setOmitLarge(true).build()).getItemsList())
        .extracting(Checkpoint::getOmittedBytes)
        .containsExactly(1 << 20, 0, 80_000);
    calls.write(job, "chat", request -> request.setRound(3).setFinished(true).setValue("done"));
    assertThat(calls.enterRound(job, "chat", 4, "late").getFinished()).isTrue();
    assertThat(calls.values(job)).containsExactly("done", "yes");
  }

  @Test
  void aLeaseSaysWhetherItIsTheLastAttempt() {
    ChainCalls chains = JobNodes.calls(JobNodes.Database.POSTGRES);
    String queue = chains.queue(request -> request.setKeep("1h").setMaxAttempts(2));
    chains.produce(queue, "job");

    Leased first = chains.lease(queue);
    chains.fail(first, "declined", false);

    assertThat(first.item().getLastAttempt()).isFalse();
    assertThat(chains.lease(queue).item().getLastAttempt()).isTrue();
  }

  @Test
  void refusesAWriteFromBeforeARelease() {
    CheckpointCalls calls = CheckpointCalls.on(JobNodes.Database.POSTGRES);
    String origin = calls.produce();
    Leased first = calls.lease();
    calls
        .client()
        .release(
            QueueReleaseRequest.newBuilder().setQueueName(calls.queue()).addIds(origin).build());
    Leased second = calls.lease();

    assertThatThrownBy(() -> calls.step(first, "a", "1"))
        .hasMessageContaining("is not marked as leased");
    assertThat(calls.step(second, "a", "2").getCreated()).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void parkedJobsBlockTheirGroupsAfterAMoveAndARestart(JobNodes.Database database) {
    // With this window, jobs are parked once 500 groups have markers.
    try (TestServer server =
        JobNodes.start(
            database,
            "--queue-partition-window-items=1000",
            "--queue-partition-refill-items=1000")) {
      ChainCalls chains = new ChainCalls(server.client());
      var before = new CheckpointCalls(chains, chains.keeping());
      var produce = QueueProduceRequest.newBuilder().setQueueName(before.queue());
      for (int i = 0; i < 500; i++) {
        produce.addItemsBuilder().setGroup("group " + i);
      }
      before.client().produce(produce.build());
      var release = QueueReleaseRequest.newBuilder().setQueueName(before.queue()).setDelay("1h");
      chains.lease(before.queue(), 500).forEach(job -> release.addIds(job.item().getId()));
      before.client().release(release.build());
      var item = QueueProduceItem.newBuilder().setGroup("account");
      String origin = chains.produce(before.queue(), item);
      before.waitFor(before.lease(), "1h", "go");
      assertThat(chains.figures(before.queue()).getScheduled()).isOne();
      String next = chains.produce(before.queue(), item);

      moveToSecondStorage(before);
      server.restart(() -> {});
      var calls = new CheckpointCalls(new ChainCalls(server.client()), before.queue());
      String other = calls.produce();

      assertThat(calls.lease().item().getOrigin()).isEqualTo(other);
      assertThat(calls.chains().state(calls.queue(), origin).getStatus())
          .isEqualTo("waiting_for_signal");
      calls.signal(origin, "go", "");
      for (String expected : List.of(origin, next)) {
        Leased job = calls.lease();
        assertThat(job.item().getOrigin()).isEqualTo(expected);
        calls.chains().complete(job, "");
      }
    }
  }

  @Test
  @Tag("long")
  void signalsThatRaceWithWaitsOnOtherNodesSurviveAFailover() throws Exception {
    try (TestCluster cluster = new TestCluster()) {
      ChainCalls chains = JobNodes.calls(cluster);
      var calls =
          new CheckpointCalls(
              chains, chains.queue(queue -> queue.setKeep("1h").setRequestedPartitions(3)));
      int count = 24;
      for (int i = 0; i < count; i++) {
        chains.produce(calls.queue(), QueueProduceItem.newBuilder().setTenant("tenant " + i));
      }
      Parallel.map(
          chains.lease(calls.queue(), count),
          job -> {
            calls.step(job, "reserve", "1");
            var signal =
                CompletableFuture.supplyAsync(
                    () -> calls.signal(job.item().getOrigin(), "first", "2"),
                    Thread::startVirtualThread);
            calls.waitFor(job, "1h", "first");
            return signal.join();
          });
      List<Leased> jobs = chains.lease(calls.queue(), count);
      jobs.forEach(job -> calls.waitFor(job, "1h", "second"));

      cluster.stop(ownerOf(calls.queue(), cluster), "KILL");
      Parallel.map(jobs, job -> calls.signal(job.item().getOrigin(), "second", "3"));

      assertThat(chains.lease(calls.queue(), count))
          .extracting(calls::values)
          .containsOnly(List.of("1", "2", "3"));
    }
  }

  private static String ownerOf(String queue, TestCluster cluster) {
    return cluster
        .page(cluster.names().getFirst())
        .path("partitions")
        .valueStream()
        .filter(one -> one.path("queue_name").asText().equals(queue))
        .findFirst()
        .orElseThrow()
        .path("owner")
        .asText();
  }

  private static void moveToSecondStorage(CheckpointCalls calls) {
    calls
        .client()
        .movePartition(
            PartitionsMoveRequest.newBuilder()
                .setQueueName(calls.queue())
                .setStorage(JobNodes.SECOND_STORAGE)
                .build());
    var partitions = PartitionsListRequest.newBuilder().setQueueName(calls.queue()).build();
    await()
        .atMost(CheckpointCalls.PATIENCE)
        .until(() ->
            calls
                .client()
                .partitions(partitions)
                .getPartitions(0)
                .getStorage()
                .equals(JobNodes.SECOND_STORAGE));
  }
}
