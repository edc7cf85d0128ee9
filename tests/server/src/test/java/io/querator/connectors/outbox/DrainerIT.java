package io.querator.connectors.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.api.outbox.OutboxTargets;
import io.querator.api.outbox.OutboxTargets.Delivery;
import io.querator.api.outbox.OutboxTargets.Route;
import io.querator.client.message.QueueProduceItem;
import io.querator.queue.budget.MemoryPool;
import io.querator.service.ServedQueue;
import io.querator.service.TestService;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Parallel;
import io.querator.storage.outbox.OutboxName;
import io.querator.storage.outbox.OutboxState;
import io.querator.storage.outbox.OutboxTable;
import io.querator.storage.state.BatchId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Single situations of the outbox protocol, on real partition loops.
final class DrainerIT {
  private static final String NAME = "outbox";

  private final OutboxNode node = new OutboxNode();
  private final MemoryOutbox table = new MemoryOutbox();
  private Instant now = Instant.EPOCH;

  @AfterEach
  void close() {
    node.close();
  }

  private Drainer drainer(OutboxTargets targets) {
    return OutboxNode.drainer(NAME, table, targets, () -> now);
  }

  /// Runs rounds until only refused rows and `held` further rows are left.
  private void drain(Drainer drainer, int held) {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          now = now.plusSeconds(1);
          drainer.round();
          return table.contents().values().stream().filter(String::isEmpty).count() == held;
        });
  }

  /// Leaves the committed rows in open parts that their partitions have accepted.
  private void sendAndLoseTheAnswers() {
    drainer(
            new TestTargets(node.calls) {
              @Override
              public Delivery send(String outbox, BatchId batch, Route route) {
                assertThat(super.send(outbox, batch, route)).isInstanceOf(Delivery.Answered.class);
                return new Delivery.Unknown();
              }
            })
        .round();
    assertThat(table.state().parts()).isNotEmpty();
  }

  @Test
  void findsTheReceiptAfterThePartitionHasMovedToAnotherStorage() {
    ServedQueue queue = node.service.queue(1);
    PartitionSlot slot = queue.partitions().getFirst();
    table.commit(queue.name(), "once");
    sendAndLoseTheAnswers();
    assertThat(node.take(queue, 1)).containsExactly("once");

    node.service.node.moves().move(queue, slot.key(), "other");
    await()
        .until(() ->
            slot.record().storage().equals("other")
                && slot.health() == PartitionSlot.Health.SERVING);
    table.commit(queue.name(), "next");
    drain(drainer(node.calls), 0);

    assertThat(node.take(queue, 1)).containsExactly("next");
  }

  @Test
  void findsTheReceiptAfterTheOutboxWasRenamed() {
    ServedQueue queue = node.service.queue(1);
    table.commit(queue.name(), "once");
    sendAndLoseTheAnswers();

    drain(OutboxNode.drainer("renamed", table, node.calls, () -> now), 0);

    assertThat(node.total(queue)).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {NAME, "renamed"})
  void keepsADrainingPartitionWhileItsPartIsOpen(String configured) {
    AtomicInteger checks = new AtomicInteger();
    Supplier<OutboxTable> connector =
        () -> {
          checks.incrementAndGet();
          return table;
        };
    // It is not started, so it only answers the partition's owner.
    Outboxes _ =
        new Outboxes(
            List.of(
                new OutboxSource(
                    OutboxNode.rules(configured),
                    OutboxName.parse("t"),
                    Duration.ofSeconds(1),
                    connector)),
            node.calls,
            new MemoryPool("requests", 64 << 20),
            () -> now);
    ServedQueue queue = node.service.queue(2);
    table.commit(List.of(table.insert(queue.name(), groupOfLastPartition(queue), "once")));
    sendAndLoseTheAnswers();
    assertThat(node.take(queue, 1)).containsExactly("once");

    node.repartition(queue, 1);
    await().until(() -> checks.get() >= 2);
    assertThat(queue.partitions()).hasSize(2);
    drain(drainer(node.calls), 0);

    await().until(() -> queue.partitions().size() == 1);
    assertThat(node.total(queue)).isZero();
  }

  private String groupOfLastPartition(ServedQueue queue) {
    return Stream.iterate("g", group -> group + "g")
        .filter(group ->
            queue.affinityKeys().candidates("", group).getFirst() == queue.partitions().getLast())
        .findFirst()
        .orElseThrow();
  }

  @Test
  void doesNotMistakeNewRowsForOldOnesAfterTheStateWasRestored() {
    ServedQueue queue = node.service.queue(1);
    table.commit(queue.name(), "before");
    drain(drainer(node.calls), 0);

    table.restore(OutboxState.INITIAL);
    table.commit(queue.name(), "after");
    drain(drainer(node.calls), 0);

    assertThat(node.take(queue, 2)).containsExactly("before", "after");
    assertThat(node.total(queue)).isZero();
  }

  @Test
  void givesABatchAndItsCancellationTheSameAnswerIfTheyArriveTogether() {
    ServedQueue queue = node.service.queue(1);
    var item = node.calls.check(queue.name(), QueueProduceItem.getDefaultInstance(), now);
    Route route = node.calls.route(queue.name(), List.of(item)).getFirst();
    int accepted = 0;

    for (int number = 1; number <= 100; number++) {
      BatchId batch = new BatchId(number, 7);
      Supplier<Delivery> send = () -> node.calls.send(NAME, batch, route);
      Supplier<Delivery> cancel =
          () -> node.calls.cancel(NAME, batch, queue.name(), route.partition());
      List<Delivery> answers = Parallel.map(List.of(send, cancel, send), Supplier::get);
      assertThat(answers).containsOnly(answers.getFirst());
      accepted += ((Delivery.Answered) answers.getFirst()).receipt().accepted() ? 1 : 0;
    }

    assertThat(node.total(queue)).isEqualTo(accepted);
  }

  @Test
  void refusesOnlyTheRowThatTheStorageRejects() {
    ServedQueue queue = node.service.queue(1);
    List<String> good = IntStream.range(0, 100).mapToObj(Integer::toString).toList();
    List<String> all = new ArrayList<>(good);
    all.add(37, OutboxNode.POISON);
    table.commit(queue.name(), all.toArray(String[]::new));

    drain(drainer(node.calls), 0);

    assertThat(table.contents())
        .isEqualTo(
            Map.of(OutboxNode.POISON, "row is invalid; the storage of its queue refuses its data"));
    assertThat(node.take(queue, good.size())).isEqualTo(good);
  }

  @Test
  void refusesRowsBeyondAThousandMissingQueues() {
    IntStream.rangeClosed(0, Holds.MISSING_MAX)
        .forEach(i -> table.commit("missing-" + i, "row " + i));

    drain(drainer(node.calls), Holds.MISSING_MAX);

    assertThat(table.contents())
        .containsEntry("row 1000", "queue does not exist; no such queue named 'missing-1000'");
  }

  @Test
  void stopsCountingAMissingQueueWhenItsHoldEnds() {
    Holds holds = new Holds(node.calls, () -> now);
    IntStream.range(0, Holds.MISSING_MAX)
        .forEach(i -> holds.hold("missing-" + i, Holds.Reason.NO_QUEUE, 1));
    assertThat(holds.hasRoomForMissing()).isFalse();

    holds.release("missing-0", Holds.Reason.NO_QUEUE);

    assertThat(holds.hasRoomForMissing()).isTrue();
  }

  @Test
  void servesOtherQueuesWhileAPartitionDoesNotAnswer() {
    ServedQueue silent = node.service.queue(1);
    ServedQueue other = node.service.queue(1);
    CompletableFuture<Boolean> answers = new CompletableFuture<>();
    OutboxTargets hanging =
        new TestTargets(node.calls) {
          @Override
          public Delivery send(String outbox, BatchId batch, Route route) {
            if (silent.partition(route.partition()) != null) {
              answers.join();
            }
            return super.send(outbox, batch, route);
          }
        };
    Drainer drainer =
        OutboxNode.drainer(NAME, table, hanging, () -> now, Thread::startVirtualThread);
    table.commit(silent.name(), "first");
    drainer.round();

    table.commit(silent.name(), "second");
    table.commit(other.name(), "passes");
    drain(drainer, 2);

    assertThat(node.take(other, 1)).containsExactly("passes");
    answers.complete(true);
    drain(drainer, 0);
    assertThat(node.take(silent, 2)).containsExactly("first", "second");
  }

  @Test
  void holdsAQueueWhosePartitionIsFailing() {
    ServedQueue queue = node.service.queue(1);
    AtomicInteger sends = new AtomicInteger();
    Drainer drainer =
        drainer(
            new TestTargets(node.calls) {
              @Override
              public Delivery send(String outbox, BatchId batch, Route route) {
                return sends.incrementAndGet() == 1
                    ? new Delivery.NotExecuted()
                    : super.send(outbox, batch, route);
              }
            });
    table.commit(queue.name(), "waits");

    drainer.round();
    drainer.round();

    assertThat(sends).hasValue(1);
    assertThat(drainer.holds().has(queue.name(), Holds.Reason.FAILING)).isTrue();
    drain(drainer, 0);
    assertThat(drainer.holds().all()).isEmpty();
    assertThat(node.take(queue, 1)).containsExactly("waits");
  }

  @Test
  void letsNoNumberOfFailingQueuesStarveTheOthers() {
    List<ServedQueue> failing = Stream.generate(() -> node.service.queue(1)).limit(6).toList();
    ServedQueue healthy = node.service.queue(1);
    Set<String> down = new HashSet<>(failing.stream().map(ServedQueue::name).toList());
    for (ServedQueue queue : failing) {
      IntStream.range(0, OutboxTable.ROWS_MAX)
          .forEach(i -> table.commit(queue.name(), queue.name() + i));
    }
    table.commit(healthy.name(), "passes");
    Drainer drainer =
        drainer(
            new TestTargets(node.calls) {
              @Override
              public List<Route> route(String queue, List<CheckedItem> items) {
                return down.contains(queue) ? List.of() : super.route(queue, items);
              }
            });

    // Each round takes longer than the longest back-off.
    drain(drainer, 6 * OutboxTable.ROWS_MAX);
    assertThat(node.take(healthy, 1)).containsExactly("passes");

    down.remove(failing.getLast().name());
    drain(drainer, 5 * OutboxTable.ROWS_MAX);
    assertThat(node.total(failing.getLast())).isEqualTo(OutboxTable.ROWS_MAX);
  }

  @Test
  void deliversAnOpenPartToAQueueThatWasCreatedAgain() {
    ServedQueue deleted = node.service.queue(1);
    table.commit(deleted.name(), "again");
    sendAndLoseTheAnswers();

    node.service.node.definitions().delete(deleted.name(), true, node.service.soon());
    node.service.create(deleted.name(), TestService.DEFINITION);
    drain(drainer(node.calls), 0);

    assertThat(node.take(node.service.find(deleted.name()), 1)).containsExactly("again");
  }
}
