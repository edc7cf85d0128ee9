package io.querator.service.lease;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.cluster.NodeId;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.LeasedItem;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.budget.Reservation;
import io.querator.queue.time.NodeClock;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.queue.waiting.WaitingRoom.Parked;
import io.querator.service.NoPeers;
import io.querator.service.OpenPartition;
import io.querator.service.Queues;
import io.querator.service.ScriptedPeers;
import io.querator.service.ServedQueue;
import io.querator.service.TestService;
import io.querator.service.lease.LeasePeers.Answer;
import io.querator.service.routing.PartitionLoad;
import io.querator.service.routing.PartitionSelector;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.TenantSelector;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.item.Subqueue;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
class LeaseCallsTest {
  private static final PartitionKey KEY = new PartitionKey(1);

  private final InstantSource clock = InstantSource.system();
  private final PartitionSlot slot =
      new PartitionSlot(
          "queue",
          new PartitionRecord(0, KEY, "memory", PartitionRecord.State.ACTIVE),
          clock,
          () -> {});

  /// The call saw nothing ready, and is not yet in the room when the partition looks into it.
  @Test
  void findsAnItemThatCameBeforeItWaited() {
    AtomicInteger looks = new AtomicInteger();
    LeaseCalls calls =
        calls(
            () -> {
              if (looks.getAndIncrement() == 0) {
                slot.call(TestService.items(null, "a"), in(Duration.ofMinutes(1)));
                return List.of();
              }
              return List.of(slot);
            },
            new NoPeers());
    OpenPartition.in(slot, calls.room(), clock);

    LeaseResult result = calls.lease(new Waiter("client", 1), in(Duration.ofMinutes(1)), _ -> {});

    assertThat(result)
        .isInstanceOfSatisfying(
            LeaseResult.Answered.class,
            answered -> assertThat(answered.answer()).isInstanceOf(LeaseAnswer.Leased.class));
    slot.close(Reason.SHUTDOWN).join();
  }

  @Test
  void givesBackWhatItsClientDidNotGet() {
    LeaseCalls calls = calls(() -> List.of(slot), new NoPeers());
    OpenPartition.in(slot, calls.room(), clock);
    slot.call(TestService.items(null, "a", "b"), in(Duration.ofMinutes(1)));

    LeaseAnswer.Leased leased = lease(calls);
    LeasedItem first = leased.items().getFirst();
    calls.giveBack(GiveBack.of(leased));
    await().until(() -> requireNonNull(slot.stats()).leased() == 0);
    LeasedItem again = lease(calls).items().getFirst();

    assertThat(again.id()).isEqualTo(first.id());
    assertThat(again.attempts()).isEqualTo(1);
    slot.close(Reason.SHUTDOWN).join();
  }

  /// The other node has given up on its question, and the client's next request comes here.
  @Test
  void admitsAClientWhoseForwardedRequestIsStillBeingServed() {
    LeaseCalls calls = calls(() -> List.of(slot), new NoPeers());
    OpenPartition.in(slot, calls.room(), clock);
    slot.call(TestService.items(null, "a"), in(Duration.ofMinutes(1)));
    Waiter next = new Waiter("client", 1);
    CompletableFuture<Parked> admitted = new CompletableFuture<>();
    Consumer<Reservation> beforeAnswer =
        memory -> {
          memory.close();
          admitted.complete(calls.room().admit(next));
        };

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          Waiter forwarded = new Waiter("client", 1, null, beforeAnswer);
          var _ = calls.leaseHere(forwarded, slot, in(Duration.ofMinutes(1)));
          return admitted.isDone();
        });

    assertThat(admitted).isCompletedWithValue(Parked.WAITING);
    assertThat(calls.room().park(new Waiter("client", 1))).isEqualTo(Parked.DUPLICATE_CLIENT);
    slot.close(Reason.SHUTDOWN).join();
  }

  private LeaseAnswer.Leased lease(LeaseCalls calls) {
    LeaseResult result = calls.lease(new Waiter("client", 1), in(Duration.ofMinutes(1)), _ -> {});
    return (LeaseAnswer.Leased) ((LeaseResult.Answered) result).answer();
  }

  /// The other node was asked for items, and did not say whether there were any.
  @Test
  void withdrawsTheRequestAndSaysThatNobodyKnowsWhetherAnythingWasLeased() {
    CompletableFuture<Object> withdrawnOn = new CompletableFuture<>();
    LeaseCalls calls =
        waitingElsewhere(
            ScriptedPeers.of(
                Map.of(
                    "lease", _ -> new LeaseAnswer.Unknown(),
                    "withdraw", arguments -> withdrawnOn.complete(arguments[0]))));
    slot.load().remoteReady(new PartitionLoad.Ready(1, 0, Subqueue.PRIORITY_NORMAL));

    LeaseResult result = calls.lease(new Waiter("client", 1), in(Duration.ZERO), _ -> {});

    assertThat(result).isEqualTo(new LeaseResult.Answered(new LeaseAnswer.Unknown()));
    assertThat(withdrawnOn).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(new NodeId("other"));
  }

  @Test
  @Timeout(60)
  void stopsWaitingIfALeaseRunsOutOnAnotherNode() {
    LeaseCalls calls =
        waitingElsewhere(ScriptedPeers.of(Map.of("lease", _ -> new LeaseAnswer.RanOut())));
    slot.load().remoteReady(new PartitionLoad.Ready(1, 0, Subqueue.PRIORITY_NORMAL));

    LeaseResult result = calls.lease(new Waiter("client", 1), in(Duration.ofMinutes(5)), _ -> {});

    assertThat(result).isEqualTo(new LeaseResult.Answered(new LeaseAnswer.RanOut()));
  }

  @Test
  void givesBackALeaseOfAnotherNodeThatHasRunOutOnItsWay() {
    LeasedItem item = new LeasedItem(new ItemId(1, KEY, 2), 1, 0, 0, TestService.content("a"));
    LeaseAnswer.Leased leased = new LeaseAnswer.Leased(0, List.of(item), 7, in(Duration.ZERO));
    CompletableFuture<Object> command = new CompletableFuture<>();
    LeaseCalls calls =
        waitingElsewhere(
            ScriptedPeers.of(
                Map.of(
                    "lease", _ -> leased,
                    "execute", arguments -> new Outcome.Done<>(command.complete(arguments[1])))));
    slot.load().remoteReady(new PartitionLoad.Ready(1, 0, Subqueue.PRIORITY_NORMAL));

    LeaseResult result = calls.lease(new Waiter("client", 1), in(Duration.ZERO), _ -> {});

    assertThat(result).isEqualTo(new LeaseResult.Answered(new LeaseAnswer.RanOut()));
    assertThat(command).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(GiveBack.of(leased));
  }

  @Test
  @Timeout(60)
  void givesAnotherNodeNoMoreTimeThanItHas() {
    AtomicLong given = new AtomicLong();
    LeaseCalls calls =
        waitingElsewhere(
            ScriptedPeers.of(
                Map.of(
                    "lease",
                    arguments -> {
                      given.set((long) arguments[2]);
                      return new LeaseAnswer.Ended(Reason.MOVED);
                    })));
    slot.load().remoteReady(new PartitionLoad.Ready(1, 0, Subqueue.PRIORITY_NORMAL));
    long deadline = 0;
    while (given.get() == 0) { // where the machine stood still, the time was over before it asked
      deadline = in(Duration.ofMillis(100));
      calls.lease(new Waiter("client", 1), deadline, _ -> {});
    }

    assertThat(given).hasValue(deadline);
  }

  /// The time to wait is over, and no hint has come yet.
  @Test
  void asksAPartitionThatHasItemsUntilItDelivers() {
    LeaseAnswer leased = new LeaseAnswer.Leased(0, List.of(), 1, Long.MAX_VALUE);
    Iterator<LeaseAnswer> answers =
        List.of(new LeaseAnswer.Ended(Reason.TIMEOUT), leased).iterator();
    LeaseCalls calls = waitingElsewhere(ScriptedPeers.of(Map.of("lease", _ -> answers.next())));
    LeaseWait wait = new LeaseWait(in(Duration.ZERO), in(Duration.ofMinutes(1)), () -> Set.of(0));

    assertThat(calls.lease(new Waiter("client", 1), wait, _ -> {}))
        .isEqualTo(new LeaseResult.Answered(leased));
  }

  /// The commit takes longer than the wait for the first choice, as it does on a busy node.
  @Test
  @Timeout(60)
  void sendsNoMessageWhileAPartitionOnThisNodeCommitsTheLease() {
    AtomicInteger messages = new AtomicInteger();
    LeasePeers peers =
        ScriptedPeers.of(
            Map.of(
                "others", _ -> List.of(new NodeId("other")),
                "notifyWaiting", _ -> messages.incrementAndGet()));
    InstantSource stopped = InstantSource.fixed(clock.instant());
    LeaseCalls calls = calls(List::of, peers, stopped);
    Waiter waiter = new Waiter("client", 1);
    LeaseAnswer leased = new LeaseAnswer.Leased(0, List.of(), 1, Long.MAX_VALUE);

    LeaseResult result =
        calls.lease(
            waiter,
            in(Duration.ofMinutes(1)),
            _ -> {
              calls.room().reserve(waiter);
              CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS)
                  .execute(() -> calls.room().answer(waiter, leased));
            });

    assertThat(result).isEqualTo(new LeaseResult.Answered(leased));
    assertThat(messages).hasValue(0);
  }

  @Test
  @Timeout(60)
  void asksForHintsIfTheCommitOnThisNodeTakesTooLong() {
    CompletableFuture<Boolean> notified = new CompletableFuture<>();
    LeaseCalls calls =
        waitingElsewhere(
            ScriptedPeers.of(
                Map.of(
                    "others", _ -> List.of(new NodeId("other")),
                    "notifyWaiting", _ -> notified.complete(true))));
    Waiter waiter = new Waiter("client", 1);
    LeaseAnswer leased = new LeaseAnswer.Leased(0, List.of(), 1, Long.MAX_VALUE);
    var _ = notified.thenRun(() -> calls.room().answer(waiter, leased));

    LeaseResult result =
        calls.lease(waiter, in(Duration.ofMinutes(5)), _ -> calls.room().reserve(waiter));

    assertThat(result).isEqualTo(new LeaseResult.Answered(leased));
  }

  @Test
  void givesAnotherNodeTheItemsOfAnotherPartitionIfItsChoiceIsEmpty() {
    try (TestService service = new TestService().started()) {
      ServedQueue queue = service.queue(2);
      service.produceInto(queue, 1, "a");

      LeaseAnswer answer =
          await()
              .until(
                  () ->
                      queue.leaseHere(
                          new Waiter("client", 1), queue.partitions().getFirst(), service.soon()),
                  LeaseAnswer.Leased.class::isInstance);

      assertThat(((LeaseAnswer.Leased) answer).partition()).isEqualTo(1);
    }
  }

  private LeaseCalls waitingElsewhere(LeasePeers peers) {
    slot.ownedBy(new NodeId("other"), true);
    return calls(() -> List.of(slot), peers);
  }

  private LeaseCalls calls(Supplier<List<PartitionSlot>> slots, LeasePeers peers) {
    return calls(slots, peers, clock);
  }

  private static LeaseCalls calls(
      Supplier<List<PartitionSlot>> slots, LeasePeers peers, InstantSource clock) {
    WaitingClients clients = new WaitingClients(clock, (_, _) -> Answer.YES);
    ReadyHints hints = new ReadyHints(new Queues(), peers);
    GiveBacks giveBacks = new GiveBacks(peers, new NodeClock(clock));
    ForwardedLeases forwarded = new ForwardedLeases(new Queues(), peers, giveBacks, clock);
    return new LeaseCalls(
        slots,
        () -> Duration.ofMinutes(1),
        new PartitionSelector(() -> 0, new TenantSelector(new SplittableRandom(1))),
        clock,
        10,
        new LeaseCalls.OtherNodes("queue", peers, clients, hints, giveBacks, forwarded));
  }

  @Test
  void refusesACallWhoseClientWaitsOnAnotherNode() {
    LeaseCalls calls = waitingElsewhere(registrar(() -> Answer.NO));

    LeaseResult result = calls.lease(new Waiter("client", 1), in(Duration.ofMinutes(1)), _ -> {});

    assertThat(result).isEqualTo(new LeaseResult.DuplicateClient());
  }

  @Test
  @Timeout(60)
  void endsInTimeThoughTheOtherNodeDoesNotSayWhetherTheClientWaitsThere() {
    CountDownLatch never = new CountDownLatch(1);
    CompletableFuture<Thread> asking = new CompletableFuture<>();
    LeaseCalls calls =
        waitingElsewhere(
            registrar(() -> {
              asking.complete(Thread.currentThread());
              never.await();
              return Answer.YES;
            }));

    LeaseResult result = calls.lease(new Waiter("client", 1), in(Duration.ofSeconds(2)), _ -> {});

    assertThat(result).isEqualTo(new LeaseResult.Answered(new LeaseAnswer.Ended(Reason.TIMEOUT)));
    assertThat(asking.join().isAlive()).isTrue();
    never.countDown();
  }

  private static LeasePeers registrar(Callable<Answer> answer) {
    return ScriptedPeers.of(
        Map.of("others", _ -> List.of(new NodeId("other")), "register", _ -> answer.call()));
  }

  private long in(Duration time) {
    return Micros.of(clock.instant().plus(time));
  }
}
