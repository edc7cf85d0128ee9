package io.querator.service.storage;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.LeasedItem;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.Partition;
import io.querator.queue.PartitionContext;
import io.querator.queue.QueueSettings;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.queue.waiting.WaitingRoom;
import io.querator.storage.Claim;
import io.querator.storage.Epoch;
import io.querator.storage.Micros;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.item.ItemContent;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Warms up the JVM by creating, using and dropping a scratch partition on each storage.
///
/// Code is many times slower the first time that it runs, and a partition that moves to this node
/// is unavailable while it is being opened. A joining node therefore runs that code a few times
/// before it is assigned partitions. If the warm-up is interrupted,
/// [io.querator.service.catalog.OrphanCleaner] later drops the scratch partition. A storage with a
/// [PartitionStore#newPartitionWarning] is skipped.
public final class WarmUp {
  private static final int OPENINGS = 5;
  private static final int CYCLES = 5;

  /// Each cycle leases only one of these items, so that the next opening has a backlog to load.
  private static final int BATCH = 50;

  private static final long WAIT_MICROS = 1_000_000;
  private static final QueueSettings SETTINGS =
      new QueueSettings(Duration.ofMinutes(1), Duration.ofMinutes(1), 0, "");
  private static final NewItem ITEM =
      new NewItem(new ItemContent("rehearsal", "", "", new byte[100]), Command.AT_ONCE);
  private static final Logger log = LoggerFactory.getLogger(WarmUp.class);

  private final String owner;
  private final Storages storages;
  private final PartitionContext context;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final AtomicBoolean begun = new AtomicBoolean();
  private volatile boolean ending;

  /// @param owner this node's name, which is stored in the partition for operators to read
  public WarmUp(String owner, Storages storages, PartitionContext context) {
    this.owner = owner;
    this.storages = storages;
    this.context = context;
  }

  /// Runs the warm-up, and blocks. Storage failures and timeouts are only logged.
  public void run() {
    if (begun.compareAndSet(false, true)) {
      try {
        onEach();
      } finally {
        ended.complete(true);
      }
    }
  }

  /// Completes when the warm-up has ended, successfully or not.
  public CompletableFuture<?> ended() {
    return ended.copy();
  }

  /// Stops the warm-up early, or prevents it from starting.
  ///
  /// @return completes when the warm-up no longer uses the storages
  public CompletableFuture<?> end() {
    ending = true;
    if (begun.compareAndSet(false, true)) {
      ended.complete(true);
    }
    return ended();
  }

  private void onEach() {
    for (Storage storage : storages.all()) {
      if (ending) {
        return;
      }
      try {
        if (storage.store().newPartitionWarning().isEmpty()) {
          run(storage.store());
        }
      } catch (StorageException | TimeoutException e) {
        log.atInfo().addKeyValue("storage", storage.name()).setCause(e).log("the warm-up failed");
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  private void run(PartitionStore store) throws InterruptedException, TimeoutException {
    PartitionKey key = PartitionKey.random(ThreadLocalRandom.current());
    store.create(key);
    try {
      UUID incarnation = UUID.randomUUID();
      for (int version = 1; version <= OPENINGS && !ending; version++) {
        Claim claim = new Claim(owner, incarnation, 0, version);
        if (store.open(Map.of(key, Epoch.NONE), claim).getFirst() instanceof Opened opened) {
          live(store, opened);
        }
      }
    } finally {
      store.drop(key);
    }
  }

  private void live(PartitionStore store, Opened opened)
      throws InterruptedException, TimeoutException {
    WaitingRoom room = new WaitingRoom(1);
    Partition partition = new Partition(0, opened.key(), store, opened, SETTINGS, room, context);
    partition.start(Thread::startVirtualThread, () -> {});
    try {
      for (int i = 0; i < CYCLES && !ending; i++) {
        serve(partition, room);
      }
    } finally {
      await(partition.close(Reason.SHUTDOWN));
    }
  }

  private void serve(Partition partition, WaitingRoom room)
      throws InterruptedException, TimeoutException {
    long now = Micros.of(context.clock().instant());
    if (!(partition.call(
            new Produce(Collections.nCopies(BATCH, ITEM), now, null), now + WAIT_MICROS)
        instanceof Done)) {
      return;
    }
    Waiter waiter = new Waiter(owner, 1);
    room.park(waiter);
    partition.wake();
    if (await(waiter.answer()) instanceof LeaseAnswer.Leased(_, var items, _, _)) {
      List<ItemId> ids = items.stream().map(LeasedItem::id).toList();
      partition.call(new Complete(ids), now + 2 * WAIT_MICROS);
    }
  }

  private static <T> T await(CompletableFuture<T> future)
      throws InterruptedException, TimeoutException {
    try {
      return future.get(WAIT_MICROS, TimeUnit.MICROSECONDS);
    } catch (ExecutionException e) {
      throw new IllegalStateException("outcomes are values", e);
    }
  }
}
