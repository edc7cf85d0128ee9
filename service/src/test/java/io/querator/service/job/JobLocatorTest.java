package io.querator.service.job;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.ControlCommand;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.Partition;
import io.querator.queue.RemovalCommand;
import io.querator.service.ServedQueue;
import io.querator.service.TestService;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.Storage;
import io.querator.storage.LookupLimit;
import io.querator.storage.Micros;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.item.ItemAlias;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.OriginPage;
import io.querator.storage.item.StoredItem;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts the reads of lookups, and checks those that need a scan.
@Timeout(120)
@Tag("slow")
class JobLocatorTest {
  private static final QueueDefinition PLAIN = TestService.DEFINITION;
  private static final QueueDefinition KEEPING =
      PLAIN.withKeeping(new KeepRule(Duration.ofHours(1), false, List.of()));

  private final MemoryPartitionStore store = new MemoryPartitionStore(InstantSource.system());

  /// The thread whose reads are counted, and that alone uses the next two fields.
  private volatile @Nullable Thread reader;

  private Cost cost = new Cost(0, 0);
  private Runnable afterRead = () -> {};

  /// The position of the row that is read with an invalid `extra`.
  private volatile long damagedAt;

  @AutoClose
  private final TestService service =
      new TestService(List.of(new Storage("s", countingStore(), 1)), new MemoryCatalogue())
          .started();

  private record Cost(int reads, int rows) {}

  @ParameterizedTest
  @ValueSource(ints = {100, 10_000})
  void needsAFewReadsWithKeepHoweverLongTheQueueIs(int length) {
    ServedQueue queue = create(KEEPING);
    ItemId completed = produce(queue, 1, "").getFirst();
    call(
        queue, new LeaseCommand.Complete(List.of(service.lease(queue, 1).items().getFirst().id())));
    List<ItemId> ids = produce(queue, length, "shared");
    call(queue, new RemovalCommand.Delete(ids.subList(0, 1)));
    delay(queue, ids.subList(2, length));

    List<Cost> costs =
        List.of(
            costOf(() -> assertThat(locate(queue, List.of(ids.get(1)))).hasSize(1)),
            costOf(() -> assertThat(locate(queue, List.of(ids.get(2)))).hasSize(1)),
            costOf(() -> assertThat(locate(queue, List.of(completed))).hasSize(1)),
            costOf(() -> assertThat(locate(queue, List.of(ids.get(0)))).isEmpty()),
            costOf(() -> assertThat(locate(queue, "shared")).isPresent()),
            costOf(() -> assertThat(locate(queue, "unknown")).isEmpty()));

    assertThat(costs).allMatch(one -> one.reads() <= 8 && one.rows() <= 100);
  }

  @Test
  void readsForAThousandJobsInBatches() {
    ServedQueue queue = create(KEEPING);
    List<ItemId> ids = produce(queue, 1_000, "");
    call(
        queue,
        new LeaseCommand.Complete(
            service.lease(queue, 400).items().stream().map(LeasedItem::id).toList()));
    delay(queue, ids.subList(500, 1_000));

    Cost all = costOf(() -> assertThat(locate(queue, ids).keySet()).containsExactlyElementsOf(ids));

    assertThat(all.reads()).isLessThanOrEqualTo(12);
  }

  @Test
  void needsNoScanForRowsThatAreOlderThanKeep() {
    ServedQueue queue = create(PLAIN);
    List<ItemId> old = produce(queue, 2, "");
    produce(queue, 400, "");
    call(queue, new RemovalCommand.Delete(old.subList(0, 1)));
    delay(queue, old);
    configure(queue, KEEPING);
    produce(queue, 2_000, "");
    call(queue, new ControlCommand.Reload());

    Cost both = costOf(() -> assertThat(locate(queue, old)).containsOnlyKeys(old.getLast()));

    assertThat(both.rows()).isLessThan(10);
  }

  @Test
  void findsAJobThatMovedWhileKeepWasOff() {
    ServedQueue queue = create(KEEPING);
    List<ItemId> ids = produce(queue, 1, "name");
    configure(queue, PLAIN);
    delay(queue, ids);
    configure(queue, KEEPING);

    assertThat(locate(queue, "name").map(Job::origin)).contains(ids.getFirst());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void findsAndDeletesAJobThatMovesAfterAnyRead(boolean keeps) {
    ServedQueue queue = create(keeps ? KEEPING : PLAIN);
    for (int read = 1; read <= 8; read++) {
      List<ItemId> ids = produce(queue, 1, "");
      delay(queue, ids);
      int moment = read;
      afterRead =
          () -> {
            if (cost.reads() == moment) {
              delay(queue, locate(queue, ids).values().stream().map(Job::id).toList());
            }
          };

      costOf(() -> assertThat(locate(queue, ids)).hasSize(1));
      costOf(() ->
          assertThat(value(service.node.jobs().in(queue, slot(queue), service.soon()).delete(ids)))
              .hasSize(1));

      assertThat(locate(queue, ids)).isEmpty();
    }
  }

  @Test
  void readsWithinTheLimitForLookups() {
    ServedQueue queue = create(KEEPING);
    List<ItemId> ids = produce(queue, 1, "");
    List<Boolean> limited = new ArrayList<>();
    afterRead = () -> limited.add(LookupLimit.isLookup());

    costOf(() -> assertThat(locate(queue, ids)).hasSize(1));

    assertThat(limited).containsOnly(true);
  }

  @Test
  void retainsNothingOfADeletedQueue() {
    WeakReference<PartitionStore> searched = searchAndDelete(create(PLAIN));

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          System.gc();
          return searched.refersTo(null);
        });
  }

  private WeakReference<PartitionStore> searchAndDelete(ServedQueue queue) {
    assertThat(locate(queue, produce(queue, 1, ""))).hasSize(1);
    PartitionStore view = requireNonNull(slot(queue).partition(service.soon())).store();
    service.node.definitions().delete(queue.name(), false, service.soon());
    return new WeakReference<>(view);
  }

  @Test
  void reportsAScanThatGivesUp() {
    ServedQueue queue = create(PLAIN);
    List<ItemId> ids = produce(queue, 1, "");
    delay(queue, ids);
    InstantSource late = InstantSource.offset(service.node.clock(), Duration.ofHours(1));
    JobLocator locator =
        new JobLocator(service.node.peers(), service.node.pools().deliveries(), late);

    assertThat(locator.locate(queue, ids, service.soon()).outcome())
        .isEqualTo(new NotExecuted<>(Reason.TIMEOUT));
  }

  @Test
  void leavesNoKeysBehind() {
    ServedQueue queue = create(KEEPING);
    List<ItemId> ids = produce(queue, 30, "name");
    call(
        queue, new LeaseCommand.Complete(List.of(service.lease(queue, 1).items().getFirst().id())));
    call(queue, new RemovalCommand.Delete(ids.subList(1, 2)));
    delay(queue, ids.subList(2, 10));

    call(queue, new RemovalCommand.Clear(true, true, true));
    assertThat(locate(queue, "name").map(Job::origin)).contains(ids.getFirst());
    configure(queue, PLAIN);

    Partition partition = requireNonNull(slot(queue).partitionNow());
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(store.keysAfter(partition.opened(), null, 100)).isEmpty());
  }

  private ServedQueue create(QueueDefinition definition) {
    service.create("jobs", definition);
    return service.find("jobs");
  }

  private void configure(ServedQueue queue, QueueDefinition definition) {
    service.node.definitions().update(queue.name(), _ -> definition, service.soon());
    call(queue, new ControlCommand.Configure(queue.settings()));
  }

  private List<ItemId> produce(ServedQueue queue, int count, String alias) {
    ItemContent content =
        TestService.content("a").with(ItemExtra.NONE.with(new ItemAlias(alias, 0)));
    return call(
            queue,
            new AddCommand.Produce(
                Collections.nCopies(count, new AddCommand.NewItem(content, Command.AT_ONCE)),
                0,
                null,
                true))
        .ids();
  }

  private void delay(ServedQueue queue, List<ItemId> ids) {
    call(queue, new JobCommand.Reschedule(ids, service.soon() + Micros.of(Duration.ofHours(1))));
  }

  private Map<ItemId, Job> locate(ServedQueue queue, List<ItemId> ids) {
    return value(service.node.jobs().locate(queue, ids, service.soon()).outcome());
  }

  private Optional<Job> locate(ServedQueue queue, String alias) {
    return value(service.node.jobs().locate(queue, alias, service.soon()).outcome());
  }

  private <R> R call(ServedQueue queue, Command<R> command) {
    return value(queue.call(slot(queue), command, service.soon()));
  }

  private static <R> R value(Outcome<R> outcome) {
    return LookupException.value(0, outcome);
  }

  private static PartitionSlot slot(ServedQueue queue) {
    return queue.partitions().getFirst();
  }

  private Cost costOf(Runnable lookup) {
    cost = new Cost(0, 0);
    reader = Thread.currentThread();
    lookup.run();
    reader = null;
    return cost;
  }

  private PartitionStore countingStore() {
    return (PartitionStore)
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, arguments) -> {
              Object result = method.invoke(store, arguments);
              if (Thread.currentThread().equals(reader)
                  && arguments != null
                  && arguments[0] instanceof Opened) {
                cost = new Cost(cost.reads() + 1, cost.rows() + rows(result));
                afterRead.run();
              }
              return method.getName().equals("items")
                  ? ((List<?>) result).stream().map(row -> withDamage((StoredItem) row)).toList()
                  : result;
            });
  }

  private StoredItem withDamage(StoredItem row) {
    return row.position() == damagedAt
        ? new StoredItem(row.head(), new ItemContent("", "", "", new byte[0], new byte[] {'{'}))
        : row;
  }

  private static int rows(Object result) {
    return switch (result) {
      case OriginPage page -> page.rows();
      case List<?> list -> list.stream().mapToInt(JobLocatorTest::rows).sum();
      case Map<?, ?> map -> map.size();
      default -> 1;
    };
  }

  @Test
  void findsJobsWhileAndAfterTheirLocationsAreAdded() {
    ServedQueue queue = create(PLAIN);
    List<ItemId> ids = produce(queue, 1_200, "");
    delay(queue, ids);
    Partition partition = requireNonNull(slot(queue).partitionNow());

    configure(queue, KEEPING);

    assertThat(locate(queue, ids)).hasSameSizeAs(ids);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> new JobIndexes(store, partition.opened()).lastUnindexed() == 0);
    assertThat(locate(queue, ids)).hasSameSizeAs(ids);
    value(service.node.jobs().in(queue, slot(queue), service.soon()).delete(ids));
    assertThat(store.keysAfter(partition.opened(), null, 1)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, queued", "true, delayed", "true, completed", "false, delayed"})
  void doesNotTakeAJobWithADamagedRowForGone(boolean keeps, String state) {
    ServedQueue queue = create(keeps ? KEEPING : PLAIN);
    List<ItemId> ids = produce(queue, 1, "name");
    if (state.equals("delayed")) {
      delay(queue, ids);
    } else if (state.equals("completed")) {
      call(
          queue,
          new LeaseCommand.Complete(List.of(service.lease(queue, 1).items().getFirst().id())));
    }
    List<ItemId> gone = produce(queue, 1, "");
    call(queue, new RemovalCommand.Delete(gone));
    damagedAt = requireNonNull(locate(queue, ids).get(ids.getFirst())).id().position();
    Partition partition = requireNonNull(slot(queue).partitionNow());
    assertThat(partition.store().items(partition.opened(), new long[] {damagedAt})).isEmpty();

    JobLocator jobs = service.node.jobs();
    var failing = new NotExecuted<>(Reason.FAILING);
    assertThat(value(jobs.locate(queue, gone, true, service.soon()).outcome())).isEmpty();
    assertThat(locate(queue, ids)).isEmpty();
    assertThat(jobs.locate(queue, ids, true, service.soon()).outcome()).isEqualTo(failing);
    assertThat(
            jobs.in(queue, slot(queue), service.soon()).watch(ids.getFirst(), service.node.items()))
        .isEqualTo(failing);
    if (keeps) {
      assertThat(jobs.locate(queue, "name", service.soon()).outcome()).isEqualTo(failing);
    }
  }
}
