package io.querator.sdk;

import static io.querator.sdk.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.querator.cli.process.ChildNode;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.StorageItem;
import io.querator.client.task.JobState;
import io.querator.client.work.NewItem;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/// Batch handlers, holds and `strict_order` behave the same in every SDK.
@Order(2)
@ExtendWith(Nodes.Shared.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class BatchScenariosIT {
  /// Such scenarios begin first, and the others run while they wait.
  private static final int MOSTLY_WAITS = 1;

  private static final Duration LEASE = Duration.ofSeconds(9);

  /// Where nothing may depend on a lease that runs out.
  private static final Duration LONG_LEASE = Duration.ofMinutes(10);

  /// Longer than a scenario's patience, so a batch that waits for its time fails the scenario.
  private static final Duration LONG_WAIT = Duration.ofMinutes(5);

  private final Nodes nodes;
  private final TestQueue queue;

  BatchScenariosIT(Nodes nodes) {
    this.nodes = nodes;
    this.queue = nodes.queue(LONG_LEASE, 1);
  }

  private static Job[] jobs(String prefix, int count, String action) {
    return IntStream.range(0, count)
        .mapToObj(number -> Job.of(prefix + number, action, Job.FOR_EVER))
        .toArray(Job[]::new);
  }

  private static List<Integer> sizes(Driver worker) {
    return worker.after("batch").stream().map(line -> line.split(" ", -1).length).toList();
  }

  private static Stream<String> burials(TestQueue dead) {
    return dead.items().stream()
        .map(item -> item.getReference() + " " + item.getDeadReason() + " " + item.getError());
  }

  @Scenario
  void fillsBatchesBySizeAndTimeAndHoldsNoMoreThanItsSlotsTake(Sdk sdk) throws Exception {
    queue.produceTogether(jobs("a", 12, "return"));

    try (Driver worker = queue.with(sdk).batchWorker(2, 5, Duration.ofMillis(300))) {
      await().until(() -> worker.names("done").size() == 12);
      assertThat(worker.after("batch"))
          .containsExactlyInAnyOrder(
              "a0:1 a1:1 a2:1 a3:1 a4:1", "a5:1 a6:1 a7:1 a8:1 a9:1", "a10:1 a11:1");
      queue.awaitEmpty();

      queue.produceTogether(jobs("b", 30, "sleep"));

      await().until(() -> sizes(worker).size() == 5);
      await().during(Duration.ofMillis(500)).until(() -> queue.backlog().getLeased() <= 10);
      assertThat(queue.backlog().getLeased()).isLessThanOrEqualTo(10);
      assertThat(sizes(worker)).hasSize(5).allMatch(size -> size <= 5);
    }
  }

  @Scenario
  void runsTheHalvesOfAFailedCallUntilEachBadItemFailsAlone(Sdk sdk) throws Exception {
    TestQueue dead = queue.deadAfter(2);
    queue.produce("garbage", "{\0no JSON");
    queue.produceTogether(
        Job.of("marked", "mark-reject"),
        Job.of("poison", "fail").always(),
        Job.of("a", "return"),
        Job.of("flaky", "mark-fail"),
        Job.of("bad", "reject"),
        Job.of("step", "step").always(),
        Job.of("b", "return"));

    try (Driver worker = queue.with(sdk).batchWorker(1, 10, Duration.ZERO)) {
      await().until(dead::items, items -> items.size() == 5);
      worker.awaitLines("done flaky");
      queue.awaitEmpty();

      assertThat(worker.after("batch"))
          .startsWith(
              "marked:1 poison:1 a:1 flaky:1 bad:1 step:1 b:1",
              "marked:1 poison:1 a:1 flaky:1",
              "marked:1 poison:1",
              "marked:1",
              "poison:1",
              "a:1 flaky:1",
              "bad:1 step:1 b:1",
              "bad:1 step:1",
              "bad:1",
              "step:1",
              "b:1");
      assertThat(worker.names("done")).containsExactly("a", "b", "flaky");
      assertThat(burials(dead))
          .satisfiesExactlyInAnyOrder(
              item -> assertThat(item).startsWith("garbage rejected").contains("decode"),
              item -> assertThat(item).isEqualTo("marked rejected rejected marked"),
              item -> assertThat(item).isEqualTo("bad rejected rejected bad"),
              item -> assertThat(item).startsWith("poison attempts").contains("failed poison"),
              item -> assertThat(item).startsWith("step attempts").contains("cannot use steps"));
      await().until(worker::log, log -> log.contains("a batch had failures"));
    }
  }

  @Scenario
  void postponesAWholeBatchWithoutItsMarksAndHoldsTheQueue(Sdk sdk) throws Exception {
    TestQueue dead = queue.deadAfter(5);
    queue.produceTogether(
        Job.of("marked", "mark-reject"), Job.of("back", "giveback"), Job.of("later", "later"));

    try (Driver worker = queue.with(sdk).batchWorker(1, 3, LONG_WAIT)) {
      worker.awaitLines("done marked", "done back", "done later");
      queue.awaitEmpty();
      assertThat(worker.after("batch"))
          .containsExactly(
              "marked:1 back:1 later:1", "marked:1 back:1 later:1", "marked:2 back:2 later:2");
      assertThat(dead.items()).isEmpty();

      queue.produceTogether(jobs("limited", 4, "hold"));

      await().until(queue::reasons, reasons -> reasons.contains("deliveries_held"));
      await().until(queue::backlog, backlog -> backlog.getScheduled() == 3);
      await().during(Duration.ofMillis(500)).until(() -> queue.backlog().getWaiting() == 1);
    }
  }

  @Scenario
  void releasesTheItemsOfAGroupBehindOneThatFails(Sdk sdk) throws Exception {
    TestQueue dead = queue.deadAfter(2);
    queue.groupBatch(10);
    queue.produceInGroup(
        "g",
        Job.of("g1", "return"),
        Job.of("g2", "mark-fail"),
        Job.of("g3", "return"),
        Job.of("g4", "reject"),
        Job.of("g5", "return"));
    queue.produceInGroup("h", Job.of("h1", "return"), Job.of("h2", "fail"), Job.of("h3", "return"));

    try (Driver worker = queue.with(sdk).batchWorker(2, 10, Duration.ZERO)) {
      worker.awaitLines("done g5", "done h3");
      queue.awaitEmpty();

      assertThat(sizes(worker).getFirst()).isEqualTo(8);
      assertThat(worker.names("done"))
          .filteredOn(name -> name.startsWith("g"))
          .containsExactly("g1", "g2", "g3", "g5");
      assertThat(worker.names("done"))
          .filteredOn(name -> name.startsWith("h"))
          .containsExactly("h1", "h2", "h3");
      assertThat(String.join(" ", worker.after("batch")).split(" ", -1))
          .filteredOn(item -> !item.endsWith(":1"))
          .containsOnly("g2:2", "h2:2");
      await().until(() -> burials(dead).toList(), List.of(" rejected rejected g4")::equals);
    }
  }

  /// Every item that a crashed worker held twice is isolated. None of them may wait for a batch to
  /// fill, and the backlog behind them must again form full batches.
  @Scenario
  @Order(MOSTLY_WAITS)
  void drainsABacklogAfterTwoCrashes(Sdk sdk) throws Exception {
    queue.produceTogether(jobs("held", 30, "return"));
    letLeasesExpire(30, 2);
    queue.submit(NewItem.json(Job.of("urgent", "return")).priority(1));
    queue.produceTogether(jobs("backlog", 300, "return"));

    try (Driver worker = queue.with(sdk).batchWorker(1, 100, LONG_WAIT)) {
      await().until(() -> worker.names("done").size() == 331);

      List<String> calls = worker.after("batch");
      assertThat(calls).hasSize(1 + 30 + 3).startsWith("urgent:1");
      assertThat(calls.subList(1, 31)).allMatch(call -> call.matches("held\\d+:3"));
      assertThat(sizes(worker)).endsWith(100, 100, 100);
    }
  }

  @Scenario
  @Order(MOSTLY_WAITS)
  void drainsSeveralQueuesWithTwoWorkersAfterTwoCrashes(Sdk sdk) throws Exception {
    TestQueue busy = nodes.queue(LONG_LEASE, 2);
    Driver.Plan plan = queue.with(sdk).and(busy).and(nodes.queue(LONG_LEASE, 1));
    queue.produceTogether(jobs("held", 100, "return"));
    letLeasesExpire(100, 2);
    busy.produceTogether(jobs("backlog", 500, "return"));

    try (Driver one = plan.batchWorker(2, 50, Duration.ZERO);
        Driver other = plan.batchWorker(2, 50, Duration.ZERO)) {
      await().until(() -> one.names("done").size() + other.names("done").size() == 600);

      assertThat(Stream.concat(one.after("batch").stream(), other.after("batch").stream()))
          .filteredOn(call -> call.contains("held"))
          .hasSize(100)
          .allMatch(call -> call.matches("held\\d+:3"));
    }
  }

  @Scenario
  @Order(MOSTLY_WAITS)
  void releasesAnIsolatedItemWhileAnotherBatchRuns(Sdk sdk) throws Exception {
    queue.submit(NewItem.json(Job.of("good", "return")).group("g"));
    letLeasesExpire(1, 2);
    queue.submit(NewItem.json(Job.of("long", "sleep", Job.FOR_EVER)).priority(1));

    try (Driver worker = queue.with(sdk).batchWorker(2, 10, Duration.ZERO)) {
      await().until(queue::items, items -> items.stream().anyMatch(one -> one.getReleases() > 0));

      assertThat(queue.lease())
          .extracting(
              QueueLeaseItem::getAttempts, QueueLeaseItem::getIsolated, QueueLeaseItem::getReleases)
          .containsExactly(tuple(3, true, 1));
      worker.awaitLines("batch long:1");
    }
  }

  /// The crashes were charged to the first item of the group, so the item that has caused them
  /// comes back as a first attempt. It must not meet the isolated item of another group.
  @Scenario
  @Order(MOSTLY_WAITS)
  void leasesNothingBesideTheItemsThatFollowAnIsolatedOne(Sdk sdk) throws Exception {
    queue.groupBatch(10);
    queue.submit(NewItem.json(Job.of("first", "return")).group("g").priority(1));
    queue.submit(NewItem.json(Job.of("crash", "crash").always()).group("g").priority(1));
    queue.submit(NewItem.json(Job.of("good", "return")).group("h"));
    letLeasesExpire(3, 2);

    try (Driver worker = queue.with(sdk).batchWorker(2, 10, LONG_WAIT)) {
      await().until(() -> !worker.isAlive());

      assertOnlyOneItemWasLeased();
    }
  }

  /// After one crash, the item that has caused it is not isolated yet.
  @Scenario
  @Order(MOSTLY_WAITS)
  void leasesNothingBesideASecondAttemptAfterACrash(Sdk sdk) throws Exception {
    queue.submit(NewItem.json(Job.of("good", "return")));
    letLeasesExpire(1, 1);
    queue.submit(NewItem.json(Job.of("crash", "crash").always()).priority(1));
    letLeasesExpire(2, 1);

    try (Driver worker = queue.with(sdk).batchWorker(2, 10, LONG_WAIT)) {
      await().until(() -> !worker.isAlive());

      assertOnlyOneItemWasLeased();
    }
  }

  /// The crashed worker has left its item leased, and has not touched the isolated one.
  private void assertOnlyOneItemWasLeased() {
    assertThat(queue.backlog().getLeased()).isOne();
    assertThat(queue.lease())
        .extracting(
            QueueLeaseItem::getAttempts, QueueLeaseItem::getIsolated, QueueLeaseItem::getReleases)
        .containsExactly(tuple(3, true, 0));
  }

  /// Does to all items of the queue what crashing workers do.
  private void letLeasesExpire(int count, int crashes) {
    queue.change(settings -> settings.setLeaseTimeout("1s"));
    for (int crash = 1; crash <= crashes; crash++) {
      await().until(queue::backlog, backlog -> backlog.getWaiting() == count);
      assertThat(queue.lease()).hasSize(count);
      await().until(queue::items, items -> items.stream().noneMatch(StorageItem::getIsLeased));
    }
    queue.change(settings -> settings.setLeaseTimeout("10m"));
  }

  @Scenario
  @Order(MOSTLY_WAITS)
  void extendsTheLeasesOfRunningAndFillingBatchesAndCancelsOneJob(Sdk sdk) throws Exception {
    TestQueue kept = nodes.queue(LEASE, 1).keeping(3);
    Submitted endless = kept.submit(Job.of("endless", "sleep", Job.FOR_EVER));
    kept.produce(Job.of("neighbour", "return"), Job.of("filling", "return"));

    try (Driver worker = kept.with(sdk).batchWorker(2, 2, LEASE.plusSeconds(1))) {
      worker.awaitLines("done filling");
      endless.handle().cancel();
      worker.awaitLines("cancelled endless", "done neighbour");

      endless.awaitState(JobState.CANCELLED);
      assertThat(worker.after("batch"))
          .containsExactly("endless:1 neighbour:1", "filling:1", "neighbour:1");
    }
  }

  @Scenario
  @Order(MOSTLY_WAITS)
  void findsTheItemThatMakesACallRunTooLong(Sdk sdk) throws Exception {
    TestQueue dead = queue.deadAfter(1);
    queue.produceTogether(Job.of("hangs", "sleep", Job.FOR_EVER), Job.of("a", "return"));

    try (Driver worker = queue.with(sdk).limitedBatchWorker(2, ChildNode.freePort())) {
      worker.awaitLines("done a");
      await().until(dead::items, items -> !items.isEmpty());
      queue.awaitEmpty();

      assertThat(worker.after("batch")).containsExactly("hangs:1 a:1", "hangs:1", "a:1");
      assertThat(burials(dead))
          .singleElement()
          .asString()
          .containsPattern("^hangs attempts .*ran (longer|for more) than");
    }
  }

  @Scenario
  void runsTheBatchThatIsFillingWhenItIsStopped(Sdk sdk) throws Exception {
    try (Driver worker = queue.with(sdk).batchWorker(1, 10, LONG_WAIT)) {
      for (int count = 1; count <= 2; count++) {
        int leased = count;
        queue.produce(Job.of("a" + count, "return"));
        await().until(queue::backlog, backlog -> backlog.getLeased() == leased);
        // The next lease call shows that the worker has read the response.
        await().until(() -> queue.waitingCalls() > 0);
      }

      worker.stop();

      assertThat(worker.lines()).containsExactly("ready", "batch a1:1 a2:1", "done a1", "done a2");
      assertThat(queue.items()).isEmpty();
    }
  }

  @Scenario
  void blocksOneGroupInsteadOfLettingItsItemDieUnderStrictOrder(Sdk sdk) throws Exception {
    TestQueue dead = queue.deadAfter(1);
    queue.change(settings -> settings.setStrictOrder(true).setRetryDelayMax("1s"));
    queue.produceInGroup("g", Job.of("bad", "reject"), Job.of("behind", "return"));
    queue.produceInGroup("h", Job.of("other", "return"));

    try (Driver worker = queue.with(sdk).batchWorker(1, 10, Duration.ZERO)) {
      worker.awaitLines("done behind");

      assertThat(worker.names("done")).containsExactly("other", "bad", "behind");
      assertThat(dead.items()).isEmpty();
      await().until(worker::log, log -> log.contains("job failed and blocks its group"));
    }
  }

  @Scenario
  @Order(MOSTLY_WAITS)
  void releasesAnItemOfAnotherQueueThatGetsNoSlot(Sdk sdk) throws Exception {
    TestQueue other = nodes.queue(LONG_LEASE, 1);
    try (Driver worker = queue.with(sdk).and(other).worker(1)) {
      assertReleasedWhileTheSlotIsTaken(worker, other, "start long 1");
    }
  }

  @Scenario
  @Order(MOSTLY_WAITS)
  void releasesABatchOfAnotherQueueThatGetsNoSlot(Sdk sdk) throws Exception {
    TestQueue other = nodes.queue(LONG_LEASE, 1);
    try (Driver worker = queue.with(sdk).and(other).batchWorker(1, 10, Duration.ZERO)) {
      assertReleasedWhileTheSlotIsTaken(worker, other, "batch long:1");
    }
  }

  private void assertReleasedWhileTheSlotIsTaken(Driver worker, TestQueue other, String started) {
    await().until(() -> other.waitingCalls() > 0);
    queue.produce(Job.of("long", "sleep", Job.FOR_EVER));
    worker.awaitLines(started);

    other.produce(Job.of("second", "return"));

    await().until(other::items, items -> items.getFirst().getReleases() > 0);
    assertThat(other.lease())
        .extracting(QueueLeaseItem::getAttempts, QueueLeaseItem::getReleases)
        .containsExactly(tuple(1, 1));
    assertThat(worker.lines()).containsExactly("ready", started);
  }
}
