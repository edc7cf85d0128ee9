package io.querator.service.catalog;

import static io.querator.service.TestService.content;
import static io.querator.service.TestService.items;
import static io.querator.service.TestService.payload;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Limits;
import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.Command;
import io.querator.queue.Completion;
import io.querator.queue.FollowUp;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand.CancelParts;
import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.Outcome;
import io.querator.queue.Partition;
import io.querator.queue.model.TransferTarget;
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
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// An item arrives in a draining partition and is completed, after the partition was found empty
/// and before it is closed. What the item leaves behind must not be dropped with the partition.
class WorkDuringDrainTest {
  private static final ConditionFactory EVENTUALLY = await().atMost(Duration.ofSeconds(60));

  private volatile Duration skipped = Duration.ZERO;
  private final InstantSource steady = new SteadyClock(InstantSource.system());
  private final InstantSource clock = () -> steady.instant().plus(skipped);
  private final PartitionStore database = new MemoryPartitionStore(clock);
  private final AtomicBoolean wasFoundEmpty = new AtomicBoolean();
  private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
  private volatile @Nullable PartitionKey draining;
  private volatile @Nullable PartitionKey failing;
  private volatile @Nullable PartitionKey slow;
  private final TestService service = start();
  private final ServedQueue queue = service.queue(2);

  @AfterEach
  void close() {
    resumed.complete(true);
    service.close();
  }

  @Test
  void thePartitionStaysUntilItsFirstFollowUpIsDelivered() {
    service.create("next", TestService.partitions(1));
    PartitionSlot target = service.find("next").partitions().getFirst();
    FollowUp followUp =
        new FollowUp(
            TransferTarget.of("next"), target.key(), new NewItem(content("b"), Command.AT_ONCE));
    failing = target.record().location().key();

    workDuringDrain(items(null, "a"), new Completion("", List.of(followUp)));

    assertThat(queue.partitions()).hasSize(2);
    failing = null;
    assertThat(payload(service.lease(service.find("next"), 1).items().getFirst())).isEqualTo("b");

    EVENTUALLY.until(queue.partitions().getLast()::isCertainlyEmpty);
    // A reopened partition assumes that it has idempotency keys.
    skipped = Limits.IDEMPOTENCY_KEY_RETENTION.multipliedBy(2);
    EVENTUALLY.until(() -> !queue.isDraining());
  }

  @Test
  void thePartitionStaysForAnIdempotencyKey() {
    workDuringDrain(items(TestService.key("key"), "a"), Completion.NONE);

    assertThat(queue.partitions()).hasSize(2);
  }

  @Test
  void thePartitionIsDroppedIfTheItemLeavesNothing() {
    workDuringDrain(items(null, "a"), Completion.NONE);

    assertThat(queue.partitions()).hasSize(1);
  }

  @Test
  void theFirstPartitionLearnsOfASplitThatHappensJustBeforeTheDrop() {
    PartitionSlot first = queue.partitions().getFirst();
    PartitionSlot last = queue.partitions().getLast();
    sendPartsTo(last, "early");
    slow = first.record().location().key();
    service.repartition(queue, 1);
    // The first partition is storing what the drained one has told it.
    EVENTUALLY.untilTrue(wasFoundEmpty);

    sendPartsTo(last, "late");
    Partition before = requireNonNull(last.partitionNow());
    resumed.complete(true);

    EVENTUALLY.until(
        () -> !queue.isDraining() || (!last.isOpen(before) && last.isCertainlyEmpty()));
    // A reopened partition assumes that it has idempotency keys.
    skipped = Limits.IDEMPOTENCY_KEY_RETENTION.multipliedBy(2);
    EVENTUALLY.until(() -> !queue.isDraining());
    assertThat(requireNonNull(first.partitionNow()).nestedQueues())
        .containsExactlyInAnyOrder("early", "late");
  }

  /// Leaves in a partition what a part leaves when it has split and ended.
  private void sendPartsTo(PartitionSlot slot, String target) {
    CancelParts command = new CancelParts(List.of(), false, List.of(target), false);
    assertThat(slot.call(command, service.soon())).isInstanceOf(Outcome.Done.class);
  }

  /// Returns when the second partition has been dropped or reopened.
  private void workDuringDrain(Produce produce, Completion completion) {
    PartitionSlot slot = queue.partitions().getLast();
    Partition before = requireNonNull(slot.partition(service.soon()));
    draining = slot.record().location().key();
    service.repartition(queue, 1);
    EVENTUALLY.untilTrue(wasFoundEmpty);

    assertThat(queue.produceIn(slot, produce, service.soon()).outcome())
        .isInstanceOf(Outcome.Done.class);
    ItemId id = service.lease(queue, 1).items().getFirst().id();
    Complete complete = new Complete(List.of(id), false, false, Map.of(id, completion));
    assertThat(slot.call(complete, service.soon())).isInstanceOf(Outcome.Done.class);

    resumed.complete(true);
    EVENTUALLY.until(
        () -> !queue.isDraining() || (!slot.isOpen(before) && slot.partitionNow() != null));
  }

  private TestService start() {
    PartitionStore store =
        (PartitionStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PartitionStore.class},
                (_, method, arguments) -> intercept(method, arguments));
    List<Storage> storages = List.of(new Storage("default", store, 1));
    return new TestService(ServiceSettings.DEFAULT, storages, new MemoryCatalogue(), clock)
        .started();
  }

  private static boolean commitsTo(@Nullable PartitionKey location, @Nullable Object argument) {
    return argument instanceof List<?> list
        && list.getFirst() instanceof Batch batch
        && batch.partition().key().equals(location);
  }

  private @Nullable Object intercept(Method method, Object @Nullable [] arguments)
      throws Throwable {
    Object first = arguments == null ? null : arguments[0];
    if (commitsTo(failing, first)) {
      return List.of(new CommitResult.Unavailable(false));
    }
    // The receipts are read just after the partition was found empty.
    boolean readsReceipts =
        first instanceof Opened opened
            && opened.key().equals(draining)
            && Arrays.asList(arguments).contains(StateKind.TRANSFER_RECEIPT);
    if (readsReceipts || commitsTo(slow, first)) {
      wasFoundEmpty.set(true);
      resumed.join();
    }
    try {
      return method.invoke(database, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
