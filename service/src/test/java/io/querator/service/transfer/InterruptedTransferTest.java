package io.querator.service.transfer;

import static io.querator.service.TestService.payload;
import static io.querator.service.TestService.with;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand;
import io.querator.queue.Outcome;
import io.querator.queue.RemovalCommand;
import io.querator.service.ServedQueue;
import io.querator.service.ServiceSettings;
import io.querator.service.TestService;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.Storage;
import io.querator.service.thread.SteadyClock;
import io.querator.storage.Batch;
import io.querator.storage.CommitResult;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryPartitionStore;
import io.querator.storage.state.StateKind;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Transfers while one partition's database is down. Mostly that is the sender's, just after the
/// target has stored an item: whatever changes until it is back, the item must not arrive again.
@Tag("slow")
class InterruptedTransferTest {
  private static final ConditionFactory EVENTUALLY = await().atMost(Duration.ofSeconds(60));

  private final InstantSource steady = new SteadyClock(InstantSource.system());
  private final AtomicLong skippedMinutes = new AtomicLong();
  private final InstantSource clock = () -> steady.instant().plusSeconds(60 * skippedMinutes.get());
  private final MemoryPartitionStore database = new MemoryPartitionStore(clock);
  private final MemoryCatalogue catalogue = new MemoryCatalogue();
  private final AtomicInteger receiptReads = new AtomicInteger();

  private volatile @Nullable PartitionKey failing;
  private volatile @Nullable PartitionKey target;
  private volatile boolean isDown;
  private TestService service = start();

  @AfterEach
  void close() {
    service.close();
  }

  @Test
  void aRedrivenItemArrivesOnceAlthoughItsTargetPartitionDrains() {
    service.create("work", TestService.partitions(2));
    service.create("dead", TestService.partitions(1));
    ItemId id = produceAndLease("dead");
    execute("dead", new LeaseCommand.Release(List.of(id), 0));
    failSenderOnceTargetHasAnItem(slot("dead", 0), slot("work", 1));
    execute(
        "dead", new RemovalCommand.Redrive(List.of(new RemovalCommand.RedriveItem(id, "work~1"))));
    ItemId arrived = service.lease(service.find("work"), 1).items().getFirst().id();
    slot("work", 1).call(new LeaseCommand.Complete(List.of(arrived)), service.soon());

    receiptReads.set(0);
    service.node.definitions().update("work", before -> with(before, "", 1), service.soon());
    skippedMinutes.set(20);
    EVENTUALLY.until(() -> partitions("work") == 1 || receiptReads.get() >= 2);
    isDown = false;
    EVENTUALLY.until(() -> slot("dead", 0).isCertainlyEmpty() && partitions("work") == 1);

    assertThat(slot("work", 0).isCertainlyEmpty()).as("no second copy has arrived").isTrue();
  }

  @Test
  void aDeadItemIsInOneDeadLetterQueueAlthoughThatSettingChanges() {
    service.create("first", TestService.partitions(1));
    service.create("second", TestService.partitions(1));
    service.create("work", with(TestService.DEFINITION, "first", 1));
    ItemId id = produceAndLease("work");
    failSenderOnceTargetHasAnItem(slot("work", 0), slot("first", 0));
    execute(
        "work",
        new LeaseCommand.Retry(List.of(new LeaseCommand.RetryItem(id, Command.AT_ONCE, true))));
    EVENTUALLY.until(() -> isDown && !slot("first", 0).isCertainlyEmpty());

    service.node.definitions().update("work", before -> with(before, "second", 1), service.soon());
    service.close();
    isDown = false;
    service = start();
    EVENTUALLY.until(() -> slot("work", 0).isCertainlyEmpty());

    assertThat(payload(service.lease(service.find("first"), 1).items().getFirst())).isEqualTo("a");
    assertThat(slot("second", 0).isCertainlyEmpty()).as("no second copy has arrived").isTrue();
  }

  @Test
  void anUnavailablePartitionDoesNotHoldUpItemsForAnotherPartitionOfItsQueue() {
    service.create("work", TestService.partitions(2));
    service.create("dead", TestService.partitions(1));
    failing = slot("work", 1).record().location().key();
    isDown = true;

    for (String to : List.of("work~1", "work~1", "work~0")) {
      ItemId id = produceAndLease("dead");
      execute("dead", new LeaseCommand.Release(List.of(id), 0));
      execute("dead", new RemovalCommand.Redrive(List.of(new RemovalCommand.RedriveItem(id, to))));
    }

    EVENTUALLY.until(() -> slot("work", 0).hasReady());
    isDown = false;
    EVENTUALLY.until(() -> slot("dead", 0).isCertainlyEmpty());
    assertThat(requireNonNull(slot("work", 1).stats()).total()).isEqualTo(2);
  }

  private TestService start() {
    PartitionStore store =
        (PartitionStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PartitionStore.class},
                (_, method, arguments) -> intercept(method, arguments));
    List<Storage> storages = List.of(new Storage("default", store, 1));
    return new TestService(ServiceSettings.DEFAULT, storages, catalogue, clock).started();
  }

  private void failSenderOnceTargetHasAnItem(PartitionSlot from, PartitionSlot to) {
    failing = from.record().location().key();
    target = to.record().location().key();
  }

  private @Nullable Object intercept(Method method, Object @Nullable [] arguments)
      throws Throwable {
    Object first = arguments == null ? null : arguments[0];
    if (first instanceof List<?> list && list.getFirst() instanceof Batch batch) {
      PartitionKey key = batch.partition().key();
      if (isDown && key.equals(failing)) {
        return List.of(new CommitResult.Unavailable(false));
      }
      if (key.equals(target) && !batch.items().isEmpty()) {
        isDown = true;
      }
    } else if (first instanceof Opened opened && arguments != null) {
      if (isDown && opened.key().equals(failing)) {
        throw new StorageException.Unavailable("the database is down", null);
      }
      if (opened.key().equals(target)
          && Arrays.asList(arguments).contains(StateKind.TRANSFER_RECEIPT)) {
        receiptReads.incrementAndGet();
      }
    }
    try {
      return method.invoke(database, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private ItemId produceAndLease(String name) {
    ServedQueue queue = service.find(name);
    service.produce(queue, "a");
    return service.lease(queue, 1).items().getFirst().id();
  }

  private void execute(String queue, Command<?> command) {
    assertThat(slot(queue, 0).call(command, service.soon())).isInstanceOf(Outcome.Done.class);
  }

  private PartitionSlot slot(String queue, int index) {
    return service.find(queue).partitions().get(index);
  }

  private int partitions(String queue) {
    return service.find(queue).partitions().size();
  }
}
