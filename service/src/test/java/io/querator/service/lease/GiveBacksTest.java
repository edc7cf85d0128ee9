package io.querator.service.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.NodeId;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.time.NodeClock;
import io.querator.service.ScriptedPeers;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.Peers.Target;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.PartitionRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class GiveBacksTest {
  private static final PartitionKey KEY = new PartitionKey(1);
  private static final NodeId OLD = new NodeId("old");
  private static final NodeId NEW = new NodeId("new");
  private static final Duration LEASE = Duration.ofMinutes(10);
  private static final Outcome<Boolean> DONE = new Outcome.Done<>(true);
  private static final Outcome<Boolean> UNKNOWN = new Outcome.Unknown<>();

  private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
  private final NodeClock clock = new NodeClock(now::get);
  private final PartitionSlot slot =
      new PartitionSlot(
          "queue",
          new PartitionRecord(0, KEY, "memory", PartitionRecord.State.ACTIVE),
          clock,
          () -> {});

  private GiveBacks executing(BiFunction<NodeId, GiveBack, Outcome<Boolean>> owner) {
    slot.ownedBy(OLD, true);
    ScriptedPeers.Line execute =
        call -> owner.apply(((Target) call[0]).owner(), (GiveBack) call[1]);
    return new GiveBacks(ScriptedPeers.of(Map.of("execute", execute)), clock);
  }

  private static GiveBack lease(long id, int items) {
    return new GiveBack(Collections.nCopies(items, new ItemId(1, KEY, 2)), id, Micros.of(LEASE));
  }

  @Test
  void followsThePartitionToItsNextOwner() {
    List<NodeId> asked = new CopyOnWriteArrayList<>();
    GiveBacks giveBacks =
        executing((owner, _) -> {
          asked.add(owner);
          if (asked.size() == 2) {
            slot.ownedBy(NEW, true);
          }
          return switch (asked.size()) {
            case 1 -> UNKNOWN;
            case 2 -> new Outcome.NotExecuted<>(Reason.MOVED);
            case 3 -> new Outcome.NotExecuted<>(Reason.FAILING);
            default -> DONE;
          };
        });

    giveBacks.giveBack(slot, lease(1, 1));
    giveBacks.whenIdle().join();

    assertThat(asked).containsExactly(OLD, OLD, NEW, NEW);
  }

  @Test
  void keepsTryingUntilTheLeaseHasRunOut() {
    AtomicInteger attempts = new AtomicInteger();
    GiveBacks giveBacks =
        executing((_, _) -> {
          now.set(Instant.EPOCH.plus(Duration.ofMinutes(5L * attempts.incrementAndGet())));
          return UNKNOWN;
        });

    giveBacks.giveBack(slot, lease(1, 1));
    giveBacks.whenIdle().join();

    assertThat(attempts).hasValue(3);
  }

  @Test
  void stopsWhenTheQueueIsDeleted() {
    GiveBacks giveBacks =
        executing((_, _) -> {
          var _ = slot.close(Reason.DELETED);
          return UNKNOWN;
        });

    giveBacks.giveBack(slot, lease(1, 1));

    assertThat(giveBacks.whenIdle().join()).isTrue();
  }

  @Test
  void holdsALimitedNumberOfItems() {
    CompletableFuture<Outcome<Boolean>> answer = new CompletableFuture<>();
    List<Long> given = new CopyOnWriteArrayList<>();
    GiveBacks giveBacks =
        executing((_, lease) -> {
          given.add(lease.lease());
          return answer.join();
        });

    giveBacks.giveBack(slot, lease(1, GiveBacks.ITEMS_MAX));
    giveBacks.giveBack(slot, lease(2, 1));
    answer.complete(DONE);
    giveBacks.whenIdle().join();
    giveBacks.giveBack(slot, lease(3, 1));
    giveBacks.whenIdle().join();

    assertThat(given).containsExactly(1L, 3L);
  }

  @Test
  void repeatsAWithdrawalWithoutDelayingOtherNodes() {
    CompletableFuture<Boolean> otherWithdrawn = new CompletableFuture<>();
    AtomicInteger attempts = new AtomicInteger();
    ScriptedPeers.Line withdraw =
        call ->
            call[0].equals(NEW)
                ? otherWithdrawn.complete(true)
                : otherWithdrawn.join() && attempts.incrementAndGet() == 3;
    GiveBacks giveBacks = new GiveBacks(ScriptedPeers.of(Map.of("withdraw", withdraw)), clock);

    giveBacks.withdraw(OLD, 1, LEASE);
    giveBacks.withdraw(NEW, 2, LEASE);
    giveBacks.whenIdle().join();

    assertThat(attempts).hasValue(3);
  }
}
