package io.querator.service.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.Outcome;
import io.querator.queue.chain.ChainReader;
import io.querator.service.ServedQueue;
import io.querator.service.TestService;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.Storage;
import io.querator.storage.Batch;
import io.querator.storage.Claim;
import io.querator.storage.CommitResult;
import io.querator.storage.Epoch;
import io.querator.storage.Micros;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.TurnToken;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.Position;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import io.querator.storage.state.StateChanges;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A kept item must not be reported before its commit is durable.
@Timeout(120)
class KeptDurabilityTest {
  private final MemoryPartitionStore store = new MemoryPartitionStore(InstantSource.system());

  /// Completes when the commit that keeps the item can be read.
  private final CompletableFuture<Boolean> visible = new CompletableFuture<>();

  /// That commit returns when this completes, as if it waited for a standby.
  private final CompletableFuture<Boolean> confirmed = new CompletableFuture<>();

  /// The calls of `confirmWrites` while an item is read.
  private final AtomicInteger barriers = new AtomicInteger();

  private volatile String server = store.server();

  /// The thread that reads the item.
  private volatile @Nullable Thread reader;

  /// These run just before and after that thread reads the kept row.
  private Runnable beforeRead = () -> {};

  private Runnable afterRead = () -> {};

  private final TestService service =
      new TestService(List.of(new Storage("s", watchedStore(), 1)), new MemoryCatalogue())
          .started();

  @AfterEach
  void close() {
    confirmed.complete(true);
    service.close();
  }

  @Test
  void needsNoExtraCommitAfterTheLoopHasConfirmedItsOwn() {
    confirmed.complete(true);
    ServedQueue queue = keepingQueue();
    ItemId id = completeOne(queue);

    assertThat(isKept(queue, id, service.soon())).isTrue();

    assertThat(barriers.get()).isZero();
  }

  @Test
  void waitsForTheDatabaseWhileTheLoopsCommitIsUnconfirmed() {
    ServedQueue queue = keepingQueue();
    ItemId id = completeOne(queue);

    assertThat(isKept(queue, id, Micros.of(service.node.clock().instant().plusMillis(50))))
        .isTrue();

    assertThat(barriers.get()).isEqualTo(1);
  }

  @Test
  void waitsForTheDatabaseIfANewerOwnerHasWrittenTheRow() {
    confirmed.complete(true);
    ServedQueue queue = keepingQueue();
    ItemId id = completeOne(queue);
    beforeRead = () -> rewriteAsNewerOwner(slot(queue), id);

    assertThat(isKept(queue, id, service.soon())).isTrue();

    assertThat(barriers.get()).isEqualTo(1);
  }

  @Test
  void waitsForTheDatabaseAfterAFailover() {
    confirmed.complete(true);
    ServedQueue queue = keepingQueue();
    ItemId id = completeOne(queue);
    server = "standby";

    assertThat(isKept(queue, id, service.soon())).isTrue();

    assertThat(barriers.get()).isEqualTo(1);
  }

  @Test
  void doesNotReportARowThatWasReadJustBeforeAFailover() {
    confirmed.complete(true);
    ServedQueue queue = keepingQueue();
    ItemId id = completeOne(queue);
    afterRead = () -> server = "standby";

    assertThatThrownBy(() -> isKept(queue, id, service.soon()))
        .isInstanceOf(StorageException.Unavailable.class)
        .hasMessageContaining("failed over");
  }

  /// Takes the partition over without the service noticing, and moves the kept row into the new
  /// epoch.
  private void rewriteAsNewerOwner(PartitionSlot slot, ItemId id) {
    Claim claim = new Claim("newer", UUID.randomUUID(), store.highestGeneration() + 1, 1);
    Opened opened = (Opened) store.open(Map.of(slot.key(), Epoch.NONE), claim).getFirst();
    ItemHead row = new ChainReader(store, opened).kept(id).orElseThrow().head();
    long to = Position.notReady(opened.epoch(), 1);
    Move move = new Move(row.position(), to, row.placedAt(), row.dueAt(), row.attempts(), null);
    long[] none = {};
    Batch batch =
        new Batch(
            opened,
            new TurnToken(1),
            List.of(),
            List.of(move),
            none,
            List.of(),
            none,
            List.of(),
            List.of(),
            null,
            StateChanges.NONE,
            0,
            0);
    assertThat(store.commit(List.of(batch)))
        .singleElement()
        .isInstanceOf(CommitResult.Committed.class);
  }

  private ServedQueue keepingQueue() {
    KeepRule keep = new KeepRule(Duration.ofHours(1), false, List.of());
    service.create("keeping", TestService.DEFINITION.withKeeping(keep));
    return service.find("keeping");
  }

  /// Returns as soon as the item's kept row can be read.
  private ItemId completeOne(ServedQueue queue) {
    service.produce(queue, "a");
    ItemId id = service.lease(queue, 1).items().getFirst().id();
    Thread.startVirtualThread(
        () -> queue.complete(slot(queue), new Complete(List.of(id)), service.soon()));
    visible.join();
    return id;
  }

  private boolean isKept(ServedQueue queue, ItemId id, long deadline) {
    reader = Thread.currentThread();
    return service.node.jobs().in(queue, slot(queue), deadline).watch(id, service.node.items())
            instanceof Outcome.Done<Optional<PartitionJobs.Watched>>(var found)
        && found.orElseThrow().item().item().head().isKept();
  }

  private static PartitionSlot slot(ServedQueue queue) {
    return queue.partitions().getFirst();
  }

  private PartitionStore watchedStore() {
    return (PartitionStore)
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, arguments) -> call(method, arguments));
  }

  private @Nullable Object call(Method method, Object[] arguments)
      throws ReflectiveOperationException {
    if (method.getName().equals("server")) {
      return server;
    }
    if (Thread.currentThread().equals(reader)) {
      return callOfReader(method, arguments);
    }
    Object result = method.invoke(store, arguments);
    if (method.getName().equals("commit")
        && ((List<?>) arguments[0]).stream().anyMatch(one -> !((Batch) one).moves().isEmpty())) {
      visible.complete(true);
      confirmed.join();
    }
    return result instanceof Opened opened ? onCurrentServer(opened) : result;
  }

  private @Nullable Object callOfReader(Method method, Object[] arguments)
      throws ReflectiveOperationException {
    if (method.getName().equals("confirmWrites")) {
      barriers.incrementAndGet();
    }
    if (!method.getName().equals("subqueue")) {
      return method.invoke(store, arguments);
    }
    beforeRead.run();
    Object rows = method.invoke(store, arguments);
    afterRead.run();
    return rows;
  }

  /// The memory store reports the first server whenever it reopens a partition.
  private Opened onCurrentServer(Opened opened) {
    return new Opened(
        opened.key(),
        opened.claim(),
        opened.epoch(),
        opened.databaseTime(),
        opened.lowWater(),
        opened.historyLost(),
        opened.empty(),
        opened.mayHaveState(),
        server);
  }
}
