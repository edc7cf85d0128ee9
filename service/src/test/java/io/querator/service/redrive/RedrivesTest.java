package io.querator.service.redrive;

import static io.querator.service.TestService.payload;
import static io.querator.service.TestService.with;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.Command;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeaseCommand.Retry;
import io.querator.queue.LeaseCommand.RetryItem;
import io.querator.queue.LeasedItem;
import io.querator.queue.Outcome;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.service.ServedQueue;
import io.querator.service.TestService;
import io.querator.service.catalog.DefinitionResult;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.Storage;
import io.querator.storage.Batch;
import io.querator.storage.CommitResult;
import io.querator.storage.Micros;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.FailureHandler;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueDefinition.Pause;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.catalog.Redrive;
import io.querator.storage.catalog.Redrive.Kept;
import io.querator.storage.catalog.Redrive.Progress;
import io.querator.storage.catalog.Redrive.Selection;
import io.querator.storage.item.ItemContent;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What redrives do with queues of one node.
@Tag("slow")
class RedrivesTest {
  private volatile @Nullable PartitionKey down;
  private volatile @Nullable PartitionKey unreadable;
  private volatile LongConsumer onCounted = _ -> {};
  private final AtomicInteger refusedCommits = new AtomicInteger();

  /// The caller of the next commit to this partition does not learn whether it was written.
  private volatile @Nullable PartitionKey interrupted;

  private volatile boolean writesInterruptedCommit;

  /// This thread cannot read the catalogue.
  private volatile @Nullable Thread cutOff;

  private final TestService service =
      new TestService(List.of(new Storage("default", store(), 1)), catalogue()).started();

  @BeforeEach
  void makeQueues() {
    service.create("dead", TestService.partitions(2));
    service.create("orders", with(TestService.DEFINITION, "dead", 1));
    service.create("mails", with(TestService.DEFINITION, "dead", 1));
  }

  @AfterEach
  void close() {
    service.close();
  }

  /// Items that come to the dead queue from `queue`.
  private void deadLetter(String queue, String error, String... payloads) {
    ServedQueue source = service.find(queue);
    service.produce(source, payloads);
    LeaseAnswer.Leased leased = service.lease(source, payloads.length);
    List<RetryItem> dead =
        leased.items().stream()
            .map(item -> new RetryItem(item.id(), Command.AT_ONCE, true, error))
            .toList();
    PartitionSlot slot = source.partitions().get(leased.partition());
    assertThat(source.retry(slot, new Retry(dead), service.soon()))
        .isEqualTo(new Outcome.Done<>(List.of()));
    Awaitility.await().until(() -> scheduled(queue) == 0);
  }

  private long scheduled(String queue) {
    return service.find(queue).partitions().stream()
        .mapToLong(slot -> requireNonNull(slot.stats()).scheduled())
        .sum();
  }

  private long total(String queue) {
    return service.find(queue).partitions().stream()
        .mapToLong(slot -> requireNonNull(slot.stats()).total())
        .sum();
  }

  private Redrive redrive(String to, @Nullable String error, int max, int rate) {
    Instant now = Micros.instant(Micros.of(service.node.clock().instant()));
    Selection selection = new Selection(null, null, error, now);
    return new Redrive(UUID.randomUUID().toString(), to, selection, max, rate, now, Progress.NONE);
  }

  private void start(Redrive redrive) {
    DefinitionResult result =
        service
            .node
            .definitions()
            .update("dead", before -> before.withRedrive(redrive), service.soon());
    assertThat(result).isEqualTo(DefinitionResult.DONE);
  }

  private void stop() {
    service
        .node
        .definitions()
        .update(
            "dead",
            before -> {
              Redrive running = requireNonNull(before.redrive());
              Progress stopped = running.progress().ended(Instant.EPOCH, true);
              return before.withRedrive(running.with(stopped));
            },
            service.soon());
  }

  private Redrive now() {
    return requireNonNull(service.find("dead").record().definition().redrive());
  }

  private Progress ended(Redrive redrive) {
    start(redrive);
    Awaitility.await().until(() -> !now().isRunning());
    return now().progress();
  }

  private List<String> payloads(String queue, int count) {
    List<String> payloads = new ArrayList<>();
    while (payloads.size() < count) {
      service.lease(service.find(queue), 1_000).items().stream()
          .map(TestService::payload)
          .forEach(payloads::add);
    }
    return payloads;
  }

  @Test
  void putsItemsBackWhereTheyCameFrom() {
    deadLetter("orders", "", "a", "b");
    deadLetter("mails", "", "c");
    service.produceInto(service.find("dead"), 1, "not dead");

    Progress progress = ended(redrive("", null, 0, 0));

    assertThat(progress.moved()).isEqualTo(3);
    assertThat(progress.kept()).as("whose queue is not known").isEqualTo(Kept.ONE_HOMELESS);
    assertThat(payloads("orders", 2)).containsExactly("a", "b");
    LeasedItem mail = service.lease(service.find("mails"), 1).items().getFirst();
    assertThat(payload(mail)).isEqualTo("c");
    assertThat(mail.attempts()).isEqualTo(1);
    assertThat(total("dead")).isEqualTo(1);
  }

  @Test
  void sendsWhatFailedAlikeToAnotherQueue() {
    deadLetter("orders", "no such user", "a");
    deadLetter("orders", "timeout", "b");
    service.create("other", TestService.partitions(1));

    assertThat(ended(redrive("other", "timeout", 0, 0)).moved()).isEqualTo(1);

    assertThat(payloads("other", 1)).containsExactly("b");
    assertThat(total("dead")).isEqualTo(1);
  }

  @Test
  void sendsNoMoreThanAskedForAndNothingThatIsLeased() {
    deadLetter("orders", "", "a", "b", "c", "d");
    service.lease(service.find("dead"), 1);

    Progress progress = ended(redrive("", null, 2, 0));

    assertThat(progress.moved()).isEqualTo(2);
    assertThat(progress.kept()).isEqualTo(Kept.ONE_LEASED);
    assertThat(payloads("orders", 2)).containsExactly("b", "c");
    assertThat(total("dead")).isEqualTo(2);
  }

  @Test
  void countsAndSendsAnItemThatCameThroughANodeWhoseClockIsAhead() {
    ServedQueue dead = service.find("dead");
    PartitionSlot slot = dead.partitions().getFirst();
    long ahead = Micros.of(Instant.now().plus(Duration.ofHours(1)));
    Produce produce = new Produce(TestService.items(null, "a").newItems(), ahead, null);
    assertThat(slot.call(produce, service.soon())).isInstanceOf(Outcome.Done.class);
    Redrive redrive = redrive("orders", null, 0, 0);

    assertThat(service.node.redrives().count(dead, slot, redrive, false))
        .isEqualTo(
            new Outcome.Done<>(
                new RedriveCounts(Map.of(new RedriveCounts.Group("", ""), 1), 1, Kept.NONE, true)));
    assertThat(ended(redrive).moved()).isOne();
  }

  @Test
  void leavesWhatDiesAgain() {
    deadLetter("orders", "", "a");
    Redrive redrive = redrive("", null, 0, 0);
    deadLetter("orders", "", "b");

    assertThat(ended(redrive).moved()).isEqualTo(1);

    assertThat(payloads("orders", 1)).containsExactly("a");
  }

  @Test
  void goesOnWhereAnotherNodeHasStopped() {
    deadLetter("orders", "", "a", "b", "c");
    Redrive begun = redrive("", null, 5, 0);

    Progress progress = ended(begun.with(Progress.NONE.moved(3)));

    assertThat(progress.moved()).as("5 in all").isEqualTo(5);
    assertThat(payloads("orders", 2)).containsExactly("a", "b");
  }

  @Test
  void doesNotCountItemsWhosePartitionClosedBeforeTheyWereSent() {
    service.produceInto(service.find("dead"), 0, "a");
    PartitionSlot slot = service.find("dead").partitions().getFirst();
    List<Long> counts = new CopyOnWriteArrayList<>();
    onCounted =
        moved -> {
          counts.add(moved);
          if (moved == 1) {
            slot.close(Outcome.Reason.MOVED).join();
          }
        };

    start(redrive("orders", null, 0, 0));

    Awaitility.await().untilAsserted(() -> assertThat(counts).containsSequence(1L, 0L));
    assertThat(total("orders")).isZero();
  }

  @Test
  void doesNotCountItemsWhosePartitionMovedAfterAFailedCommit() {
    service.produceInto(service.find("dead"), 0, "a");
    PartitionSlot slot = service.find("dead").partitions().getFirst();
    List<Long> counts = new CopyOnWriteArrayList<>();
    onCounted =
        moved -> {
          counts.add(moved);
          if (moved == 1) {
            down = slot.key();
          }
        };

    start(redrive("orders", null, 0, 0));
    Awaitility.await().until(() -> refusedCommits.get() > 0);
    slot.close(Outcome.Reason.MOVED).join();

    Awaitility.await().untilAsserted(() -> assertThat(counts).containsSequence(1L, 0L));
    assertThat(total("orders")).isZero();
  }

  @Test
  void doesNotCountItemsThatWereUnsentWhenItWasStopped() {
    service.produceInto(service.find("dead"), 0, "a");
    PartitionSlot slot = service.find("dead").partitions().getFirst();
    onCounted = moved -> down = moved == 1 ? slot.key() : null;
    start(redrive("orders", null, 0, 0));
    Awaitility.await().until(() -> refusedCommits.get() > 0);

    stop();

    assertThat(now().progress().stopped()).isTrue();
    Awaitility.await().untilAsserted(() -> assertThat(now().progress().moved()).isZero());
    assertThat(total("orders")).isZero();
  }

  @ParameterizedTest
  @CsvSource({"0, false", "1, false", "0, true", "1, true"})
  void countsABatchOnceWhoseCommitHadAnUnknownOutcome(int max, boolean written) {
    writesInterruptedCommit = written;
    service.produceInto(service.find("dead"), 0, "a");
    PartitionSlot slot = service.find("dead").partitions().getFirst();
    onCounted =
        moved -> {
          if (moved == 1 && refusedCommits.get() == 0) {
            interrupted = slot.key();
          }
        };

    Progress progress = ended(redrive("orders", null, max, 0));

    assertThat(refusedCommits).hasValue(1);
    assertThat(progress.moved()).isOne();
    assertThat(total("orders")).isOne();
  }

  @Test
  void sendsACountedBatchAfterAnOutageOfTheDatabase() {
    service.produceInto(service.find("dead"), 0, "a");
    PartitionSlot slot = service.find("dead").partitions().getFirst();
    onCounted =
        moved -> {
          if (moved == 1 && refusedCommits.get() == 0) {
            cutOff = Thread.currentThread();
            down = slot.key();
          }
        };

    start(redrive("orders", null, 1, 0));
    // The store keeps refusing for long enough that the redrive learns of it.
    Awaitility.await().during(Duration.ofMillis(500)).until(() -> refusedCommits.get() > 0);
    cutOff = null;
    down = null;

    Awaitility.await().until(() -> !now().isRunning());
    assertThat(now().progress().moved()).isOne();
    assertThat(total("orders")).isOne();
  }

  @Test
  void sendsSoManyItemsASecondUntilItIsStopped() {
    deadLetter(
        "orders", "", IntStream.range(0, 20).mapToObj(i -> "item " + i).toArray(String[]::new));
    start(redrive("", null, 0, 1));
    Awaitility.await().until(() -> total("orders") > 0);

    stop();

    Awaitility.await().until(() -> total("orders") + total("dead") == 20);
    assertThat(total("orders")).isLessThan(10);
    assertThat(now().progress().stopped()).isTrue();
  }

  @Test
  void movesThousandsInSmallSteps() {
    List<NewItem> items =
        IntStream.range(0, 1_000)
            .mapToObj(i -> new ItemContent("", "", "", bytes("item " + i)))
            .map(content -> new NewItem(content, Command.AT_ONCE))
            .toList();
    ServedQueue dead = service.find("dead");
    for (int i = 0; i < 5; i++) {
      Produce produce = new Produce(items, Micros.of(Instant.now()), null);
      assertThat(dead.produce(produce, service.soon()).outcome()).isInstanceOf(Outcome.Done.class);
    }

    assertThat(ended(redrive("orders", null, 0, 0)).moved()).isEqualTo(5_000);

    assertThat(total("orders")).isEqualTo(5_000);
    assertThat(total("dead") + scheduled("dead")).isZero();
  }

  @Test
  void spreadsItemsOverThePartitionsOfTheirQueue() {
    service.create("wide", TestService.partitions(3));
    deadLetter(
        "orders", "", IntStream.range(0, 12).mapToObj(i -> "item " + i).toArray(String[]::new));

    assertThat(ended(redrive("wide", null, 0, 4)).moved()).isEqualTo(12);

    Awaitility.await().until(() -> total("wide") == 12);
    assertThat(service.find("wide").partitions())
        .allSatisfy(slot -> assertThat(requireNonNull(slot.stats()).total()).isEqualTo(4));
  }

  @Test
  void waitsWhileTheQueueOfTheNextItemIsPausedForProduce() {
    deadLetter("mails", "", "a");
    deadLetter("orders", "", "b");
    pause("orders", true);

    start(redrive("", null, 0, 0));
    Awaitility.await().until(() -> total("mails") == 1);
    assertThat(now().isRunning()).isTrue();
    assertThat(total("dead")).isEqualTo(1);
    pause("orders", false);

    Awaitility.await().until(() -> !now().isRunning());
    assertThat(payloads("orders", 1)).containsExactly("b");
  }

  @Test
  void sendsItemsOfOtherQueuesPastThoseOfAPausedOne() {
    deadLetter("orders", "", "a");
    deadLetter("mails", "", "b");
    deadLetter("orders", "", "c");
    pause("orders", true);

    start(redrive("", null, 0, 0));
    Awaitility.await().until(() -> total("mails") == 1);
    pause("orders", false);

    Awaitility.await().until(() -> !now().isRunning());
    assertThat(payloads("orders", 2)).containsExactly("a", "c");
    assertThat(now().progress().moved()).isEqualTo(3);
  }

  @Test
  void sendsItemsOfOtherQueuesPastThoseOfAnUnavailableOne() {
    List<String> orders = IntStream.range(0, 1_500).mapToObj(i -> "order " + i).toList();
    deadLetter("orders", "", orders.subList(0, 750).toArray(String[]::new));
    deadLetter("orders", "", orders.subList(750, 1_500).toArray(String[]::new));
    deadLetter("mails", "", "a");
    down = service.find("orders").partitions().getFirst().record().location().key();

    start(redrive("", null, 0, 0));
    Awaitility.await().until(() -> total("mails") == 1);
    assertThat(now().isRunning()).isTrue();
    assertThat(total("dead"))
        .as("only one batch has left for the unavailable queue")
        .isEqualTo(500);
    down = null;

    Awaitility.await().until(() -> !now().isRunning());
    assertThat(payloads("orders", 1_500)).isEqualTo(orders);
    assertThat(now().progress().moved()).isEqualTo(1_501);
  }

  @Test
  void waitsOnlyWithTheItemsOfAQueueWhoseFailureHandlersCannotBeLookedUp() {
    KeepRule keeping =
        new KeepRule(
            Duration.ofHours(1), false, List.of(), List.of(new FailureHandler("", "undo", false)));
    assertThat(
            service
                .node
                .definitions()
                .update("orders", before -> before.withKeeping(keeping), service.soon()))
        .isEqualTo(DefinitionResult.DONE);
    deadLetter("orders", "", "a");
    deadLetter("mails", "", "b");
    ServedQueue orders = service.find("orders");
    PartitionSlot slot = orders.partitions().getFirst();
    LeasedItem handler = service.lease(orders, 1).items().getFirst();
    assertThat(orders.call(slot, new LeaseCommand.Complete(List.of(handler.id())), service.soon()))
        .isEqualTo(new Outcome.Done<>(List.of()));
    unreadable = slot.key();

    start(redrive("", null, 0, 0));
    Awaitility.await().until(() -> total("mails") == 1);
    assertThat(now().isRunning()).isTrue();
    assertThat(total("orders")).isZero();
    unreadable = null;

    Awaitility.await().until(() -> !now().isRunning());
    assertThat(payloads("orders", 1)).containsExactly("a");
  }

  /// Reports the count of each redrive that is stored.
  private Catalogue catalogue() {
    Catalogue real = new MemoryCatalogue();
    return (Catalogue)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Catalogue.class},
            (_, method, arguments) -> {
              if (Thread.currentThread().equals(cutOff) && method.getName().equals("queue")) {
                throw new StorageException.Unavailable("the test has broken the catalogue", null);
              }
              Object result = method.invoke(real, arguments);
              if (method.getName().equals("replace")
                  && arguments[0] instanceof QueueRecord record
                  && record.definition().redrive() instanceof Redrive stored) {
                onCounted.accept(stored.progress().moved());
              }
              return result;
            });
  }

  /// A store in which nothing can be written to the partition [#down], and no rows can be looked up
  /// in the partition [#unreadable].
  private PartitionStore store() {
    PartitionStore store = new MemoryPartitionStore(InstantSource.system());
    InvocationHandler handler =
        (_, method, arguments) -> {
          if (method.getName().equals("commit")
              && ((List<?>) arguments[0]).getFirst() instanceof Batch batch
              && batch.partition().key().equals(down)) {
            refusedCommits.incrementAndGet();
            return List.of(new CommitResult.Unavailable(false));
          }
          if (method.getName().equals("commit")
              && ((List<?>) arguments[0]).getFirst() instanceof Batch batch
              && batch.partition().key().equals(interrupted)) {
            interrupted = null;
            if (writesInterruptedCommit) {
              method.invoke(store, arguments);
            }
            refusedCommits.incrementAndGet();
            throw new StorageException.Unavailable("the test has interrupted this commit", null);
          }
          if (method.getName().equals("heads")
              && arguments[0] instanceof Opened opened
              && opened.key().equals(unreadable)) {
            throw new StorageException.Unavailable("the test has broken this partition", null);
          }
          try {
            return method.invoke(store, arguments);
          } catch (InvocationTargetException e) {
            throw requireNonNull(e.getCause());
          }
        };
    return (PartitionStore)
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(), new Class<?>[] {PartitionStore.class}, handler);
  }

  private void pause(String queue, boolean produce) {
    assertThat(
            service
                .node
                .definitions()
                .update(
                    queue,
                    before -> before.withPause(new Pause(false, produce, "")),
                    service.soon()))
        .isEqualTo(DefinitionResult.DONE);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void countsWhatItWouldDo() {
    deadLetter("orders", "timeout", "a", "b");
    deadLetter("mails", "", "c");
    ServedQueue dead = service.find("dead");

    Outcome<RedriveCounts> counted =
        service
            .node
            .redrives()
            .count(dead, dead.partitions().getFirst(), redrive("", null, 0, 0), false);

    assertThat(counted)
        .isEqualTo(
            new Outcome.Done<>(
                new RedriveCounts(
                    Map.of(
                        new RedriveCounts.Group("", "timeout"), 2,
                        new RedriveCounts.Group("", ""), 1),
                    3,
                    Kept.NONE,
                    true)));
    assertThat(total("dead")).isEqualTo(3);
  }
}
