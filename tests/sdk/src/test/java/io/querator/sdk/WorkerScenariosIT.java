package io.querator.sdk;

import static io.querator.sdk.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.querator.client.Call;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.StorageItem;
import io.querator.fault.Condition;
import io.querator.fault.Link;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/// The contract of docs/guides/sdks.md, while the nodes are well.
@Order(2)
@ExtendWith(Nodes.Shared.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WorkerScenariosIT {
  /// Such scenarios begin first, and the others run while they wait.
  private static final int OUTLASTS_A_LEASE = 1;

  private static final Duration LEASE = Duration.ofSeconds(9);
  private static final Duration BEYOND_LEASE = LEASE.plusSeconds(1);

  /// Where nothing may depend on a lease that runs out.
  private static final Duration LONG_LEASE = Duration.ofMinutes(10);

  @AutoClose private static SkewedNode ahead;
  @AutoClose private static SkewedNode behind;

  private final Nodes nodes;

  WorkerScenariosIT(Nodes nodes) {
    this.nodes = nodes;
  }

  @BeforeAll
  static void startNodes() throws IOException, InterruptedException {
    ahead = new SkewedNode(Duration.ofHours(3));
    behind = new SkewedNode(Duration.ofHours(-3));
  }

  @Scenario
  void startsBeforeItsNodeIsThere(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LONG_LEASE, 3);
    AtomicInteger connections = new AtomicInteger();
    try (Link late = new Link("late", () -> node().filter(_ -> connections.incrementAndGet() > 3));
        Driver worker = queue.with(sdk).through(uri(late)).worker(10)) {
      queue.produce(Job.of("a", "return"));

      assertDoneOnce(worker, queue);
    }
  }

  @Scenario
  void settlesAnItemAsItsHandlerEnds(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LONG_LEASE, 3);
    queue.produce(
        Job.of("fails", "fail"),
        Job.of("soon", "later", Duration.ofMillis(100)),
        Job.of("later", "later", Job.FOR_EVER),
        Job.of("back", "giveback"),
        Job.of("back-later", "giveback", Job.FOR_EVER));

    try (Driver worker = queue.with(sdk).worker(10)) {
      worker.awaitLines("done fails", "done soon", "done back");
      queue.awaitEmpty();

      assertThat(worker.lines())
          .filteredOn(line -> line.startsWith("start"))
          .containsExactlyInAnyOrder(
              "start fails 1",
              "start fails 2",
              "start soon 1",
              "start soon 2",
              "start later 1",
              "start back 1",
              "start back 1",
              "start back-later 1");
      assertThat(queue.backlog().getScheduled()).isEqualTo(2);
    }
  }

  @Scenario
  void worksOnTheItemsOfAGroupOneAfterTheOther(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LONG_LEASE, 1);
    queue.deadAfter(2);
    queue.groupBatch(10);
    queue.produceInGroup(
        "stuck", Job.of("stuck", "sleep", Job.FOR_EVER), Job.of("never", "return"));
    queue.produceInGroup(
        "acme",
        Job.of("slow", "sleep", Duration.ofMillis(100)),
        Job.of("fails", "fail"),
        Job.of("back", "giveback"),
        Job.of("bad", "reject"),
        Job.of("dies", "fail").always(),
        Job.of("last", "return"));

    try (Driver worker = queue.with(sdk).worker(10, Duration.ZERO)) {
      worker.awaitLines("start stuck 1", "done last");
      // A group takes one slot. With all of them taken, no lease call waits at the stop.
      for (int slot = 2; slot <= 10; slot++) {
        queue.produce(Job.of("stuck" + slot, "sleep", Job.FOR_EVER));
      }
      worker.awaitLines("start stuck10 1");
      worker.stop();

      assertThat(worker.lines())
          .filteredOn(line -> !line.equals("ready") && !line.contains("stuck"))
          .containsExactly(
              "start slow 1",
              "done slow",
              "start fails 1",
              "start fails 2",
              "done fails",
              "start back 1",
              "start back 1",
              "done back",
              "start bad 1",
              "start dies 1",
              "start dies 2",
              "start last 1",
              "done last");
      assertThat(queue.items())
          .hasSize(11)
          .allMatch(item -> !item.getIsLeased() && item.getAttempts() == 0);
    }
  }

  @Scenario
  void buriesPoisonedItemsWithTheirErrorsAndGoesOn(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LONG_LEASE, 1);
    TestQueue dead = queue.deadAfter(3);
    queue.produce("garbage", "{\0no JSON");
    queue.produce(
        Job.of("poison", "fail").always(), Job.of("bad", "reject"), Job.of("good", "return"));

    try (Driver worker = queue.with(sdk).worker(1)) {
      List<StorageItem> buried = await().until(dead::items, items -> items.size() == 3);
      worker.awaitLines("done good");

      assertThat(worker.names("start"))
          .containsExactlyInAnyOrder("poison", "poison", "poison", "bad", "good");
      assertThat(buried)
          .map(item -> item.getReference() + " " + item.getDeadReason() + " " + item.getError())
          .satisfiesExactlyInAnyOrder(
              item -> assertThat(item).startsWith("garbage rejected").contains("decode"),
              item -> assertThat(item).startsWith("poison attempts").contains("failed poison"),
              item -> assertThat(item).isEqualTo("bad rejected rejected bad"));
    }
  }

  /// Once by a node whose deadlines all seem far away, once by one whose deadlines seem past.
  @Scenario
  @Order(OUTLASTS_A_LEASE)
  void keepsTheLeaseOfASlowHandlerWhateverTheClocksSay(Sdk sdk) throws Exception {
    TestQueue far = ahead.queue(LEASE);
    TestQueue past = behind.queue(LEASE);
    try (Driver first = far.with(sdk).worker(10);
        Driver second = past.with(sdk).worker(10)) {
      far.produce(Job.of("a", "sleep", BEYOND_LEASE));
      past.produce(Job.of("a", "sleep", BEYOND_LEASE));

      assertThat(Instant.ofEpochSecond(far.items().getFirst().getCreatedAt().getSeconds()))
          .isAfter(Instant.now().plus(Duration.ofHours(2)));
      assertDoneOnce(first, far);
      assertDoneOnce(second, past);
    }
  }

  @Scenario
  @Order(OUTLASTS_A_LEASE)
  void keepsTheLeaseWhileAHandlerBlocksItsEventLoop(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LEASE, 3);
    try (Driver worker = queue.with(sdk).worker(10)) {
      queue.produce(Job.of("a", "block", BEYOND_LEASE));

      assertDoneOnce(worker, queue);
    }
  }

  @Scenario
  @Order(OUTLASTS_A_LEASE)
  void keepsTheLeaseThroughAnotherNodeWhenOneHangs(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LEASE, 1);
    try (Link first = new Link("first", this::node);
        Link second = new Link("second", this::node)) {
      second.refuse();
      try (Driver worker = queue.with(sdk).through(uri(first), uri(second)).worker(1)) {
        queue.produce(Job.of("a", "sleep", BEYOND_LEASE));
        worker.awaitLines("start a 1");

        second.heal();
        first.set(Condition.CUT, Condition.CUT);

        assertDoneOnce(worker, queue);
      }
    }
  }

  @Scenario
  @Order(OUTLASTS_A_LEASE)
  void holdsNoMoreThanItWorksOnAndLosesNothingWhenKilled(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LEASE, 1);
    Stream.of("a", "b", "c", "d", "e")
        .forEach(name -> queue.produce(Job.of(name, "sleep", Job.FOR_EVER)));

    try (Driver worker = queue.with(sdk).worker(3)) {
      worker.awaitLines("start a 1", "start b 1", "start c 1");
      await()
          .during(Duration.ofMillis(500))
          .until(queue::backlog, backlog -> backlog.getLeased() == 3);
      worker.kill();
    }

    await().until(queue::backlog, backlog -> backlog.getWaiting() == 5);
    assertThat(queue.lease())
        .map(item -> item.getReference() + item.getAttempts())
        .containsExactlyInAnyOrder("a2", "b2", "c2", "d1", "e1");
  }

  @Scenario
  void cancelsAHandlerWhenTheNodeSaysThatItsLeaseIsLost(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LEASE, 1);
    try (Driver worker = queue.with(sdk).worker(1)) {
      queue.produce(Job.of("a", "sleep", Job.FOR_EVER));
      worker.awaitLines("start a 1");

      queue.clear();
      queue.produce(Job.of("b", "return"));

      worker.awaitLines("cancelled a", "done b");
    }
  }

  /// Another worker may have the item by then, and no node can say so.
  @Scenario
  @Order(OUTLASTS_A_LEASE)
  void cancelsAHandlerWhoseLeaseRunsOutWhileNoNodeAnswers(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LEASE, 1);
    try (Link link = new Link("cut", this::node);
        Driver worker = queue.with(sdk).through(uri(link)).worker(1)) {
      queue.produce(Job.of("a", "sleep", Job.FOR_EVER));
      worker.awaitLines("start a 1");

      link.set(Condition.CUT, Condition.CUT);
      worker.awaitLines("cancelled a");
      await().until(queue::backlog, backlog -> backlog.getWaiting() == 1);
      link.heal();

      worker.awaitLines("start a 2", "done a");
    }
  }

  @Scenario
  @Order(OUTLASTS_A_LEASE)
  void finishesWhatItCanWhenStoppedAndReleasesTheRest(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LEASE, 1);
    queue.produce(
        Job.of("slow", "sleep", BEYOND_LEASE),
        Job.of("endless", "sleep", Job.FOR_EVER),
        Job.of("next", "return"));
    try (Driver worker = queue.with(sdk).worker(2, BEYOND_LEASE.plusSeconds(2))) {
      worker.awaitLines("start slow 1", "start endless 1");

      worker.stop();

      assertThat(worker.names("done")).containsExactly("slow");
      assertThat(worker.names("cancelled")).containsExactly("endless");
      assertThat(queue.lease())
          .extracting(
              QueueLeaseItem::getReference,
              QueueLeaseItem::getAttempts,
              QueueLeaseItem::getReleases)
          .containsExactly(tuple("endless", 1, 1), tuple("next", 1, 0));
    }
  }

  @Scenario
  void stopsWithoutGraceAtTheSecondSignal(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LONG_LEASE, 1);
    queue.produce(Job.of("a", "sleep", Job.FOR_EVER));
    try (Driver worker =
        queue.with(sdk).through(nodes.uri(queue.owner())).worker(2, Job.FOR_EVER)) {
      worker.awaitLines("start a 1");
      await().until(() -> queue.waitingCalls() > 0);

      worker.terminate();
      // A signal within a second of the first counts as the same signal.
      await().during(Duration.ofMillis(1100)).until(() -> queue.waitingCalls() == 0);
      worker.stop();

      assertThat(queue.lease()).extracting(QueueLeaseItem::getAttempts).containsExactly(1);
    }
  }

  @Scenario
  void worksBehindAProxyWithAShortTimeout(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LEASE, 1);
    try (FaultyProxy proxy = new FaultyProxy(nodes.uri("n2"), Duration.ofSeconds(2));
        Driver worker = queue.with(sdk).through(proxy.uri()).worker(10)) {
      await().until(() -> proxy.faults() > 0);
      proxy.loseAnswerOf(Call.QUEUE_COMPLETE);

      queue.produce(Job.of("a", "return"));

      worker.awaitLines("done a");
      queue.awaitEmpty();
      worker.stop();
      await().until(proxy::hasLostAll);
      assertThat(worker.names("start")).containsExactly("a");
    }
  }

  @Scenario
  void producesOnceThoughAnAnswerIsLost(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LONG_LEASE, 3);
    try (FaultyProxy proxy = new FaultyProxy(nodes.uri("n3"), Patience.LIMIT);
        Driver producer = queue.with(sdk).through(proxy.uri()).producer()) {
      proxy.loseAnswerOf(Call.QUEUE_PRODUCE);

      for (int i = 0; i < 50; i++) {
        producer.send(Job.of("a" + i, "return"));
      }
      producer.finish();

      assertThat(proxy.faults()).isEqualTo(1);
      assertThat(producer.names("produced")).hasSize(50).doesNotHaveDuplicates();
      await().until(queue::backlog, backlog -> backlog.getWaiting() == 50);
    }
  }

  private static void assertDoneOnce(Driver worker, TestQueue queue) throws InterruptedException {
    worker.awaitLines("done a");
    queue.awaitEmpty();
    worker.stop();
    assertThat(worker.lines()).as(worker::toString).containsExactly("ready", "start a 1", "done a");
  }

  private Optional<InetSocketAddress> node() {
    URI node = nodes.uri("n1");
    return Optional.of(new InetSocketAddress(node.getHost(), node.getPort()));
  }

  private static URI uri(Link link) {
    return URI.create("http://" + link.entry());
  }
}
