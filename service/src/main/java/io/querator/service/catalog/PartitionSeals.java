package io.querator.service.catalog;

import io.querator.queue.Outcome.Reason;
import io.querator.queue.Partition;
import io.querator.queue.loop.Seal;
import io.querator.service.QueuePartition;
import io.querator.service.ServedQueue;
import io.querator.service.ownership.PartitionOpener;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.thread.Backoff;
import io.querator.service.thread.ServiceThread;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.Parallel;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.TurnToken;
import io.querator.storage.catalog.Location;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.Relocation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes this node's partitions out of service before a change of the catalogue discards their
/// data, and puts them back if that change does not happen. Moving a partition, dropping a drained
/// partition and deleting an empty queue all work in this way:
///
/// 1. [#seal] stops the partition loop, fences it, runs the caller's last check, and writes a
///    [Seal]. Calls to the partition wait from then on.
/// 2. The caller changes the queue's record with compare-and-set.
/// 3. If that may have failed, [#unseal] first writes a new version of the record, so that step 2
///    can no longer succeed, and only then removes the seal.
///
/// A node that [finds][#found] a seal when it opens a partition also runs step 3. A partition is
/// therefore either served or discarded, no matter when a node or a database fails.
///
/// Any thread may call the methods. The state belongs to the [ServiceThread].
public final class PartitionSeals {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);
  private static final Logger log = LoggerFactory.getLogger(PartitionSeals.class);

  private final ServiceThread thread;
  private final PartitionRecords records;
  private final CatalogueFollower follower;
  private final PartitionOpener opener;
  private final StoredPartitions stored;
  private final RandomGenerator random;

  /// The partitions that wait for the next write of their queue's record, and will share it. A
  /// queue has an entry for as long as such a write is scheduled or running.
  private final Map<ServedQueue, List<Unsealing>> waiting = new HashMap<>();

  /// A sealed partition, whose calls wait.
  ///
  /// @param opened the partition's latest opening
  /// @param id the seal's row in the `lease` table
  public record Sealed(QueuePartition partition, PartitionStore store, Opened opened, long id) {}

  /// @param attempt the number of this attempt, starting at 1
  private record Unsealing(Sealed sealed, int attempt) {
    PartitionKey location() {
      return sealed.opened().key();
    }
  }

  public PartitionSeals(
      ServiceThread thread,
      PartitionRecords records,
      CatalogueFollower follower,
      PartitionOpener opener,
      StoredPartitions stored,
      RandomGenerator random) {
    this.thread = thread;
    this.records = records;
    this.follower = follower;
    this.opener = opener;
    this.stored = stored;
    this.random = random;
  }

  /// Stops and seals a partition. Blocks. Unless it returns a seal, the partition is served again
  /// without any action of the caller.
  ///
  /// @param reason a text for operators who query the `lease` table
  /// @param lastCheck whether to write the seal. It is asked when nothing can change the partition
  ///   any more
  /// @return empty if the check has failed, or `partition` is no longer open
  /// @throws StorageException if the storage is unavailable, or the partition has another owner
  public Optional<Sealed> seal(
      QueuePartition one, Partition partition, String reason, BooleanSupplier lastCheck) {
    CompletableFuture<Boolean> stopped = stop(one.slot(), partition);
    Sealed sealed = null;
    try {
      if (await(stopped)) {
        PartitionStore store = partition.unfilteredStore();
        Opened fenced = Seal.fence(store, partition.opened());
        if (lastCheck.getAsBoolean()) {
          // This commit fails if another owner has opened the partition since the fence.
          Opened opened = Seal.commit(store, fenced, Seal.on(fenced, token(), reason));
          sealed = new Sealed(one, store, opened, Seal.id(fenced));
        }
      }
      return Optional.ofNullable(sealed);
    } finally {
      if (sealed == null) {
        // If the seal was written although its commit failed, the reopening finds it.
        stopped.thenAccept(wasOpen -> {
          if (wasOpen) {
            reopen(one, partition.opened());
          }
        });
      }
    }
  }

  /// @return completes when the loop has ended, or with false if `partition` is no longer open
  private CompletableFuture<Boolean> stop(PartitionSlot slot, Partition partition) {
    CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    thread.run(() -> {
      if (slot.isOpen(partition)) {
        slot.pause(Reason.MOVED).thenRun(() -> stopped.complete(true));
      } else {
        stopped.complete(false);
      }
    });
    return stopped;
  }

  private static boolean await(CompletableFuture<Boolean> stopped) {
    try {
      return stopped.get(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new StorageException.Unavailable("the partition's last turn does not end", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StorageException.Unavailable("interrupted", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException("the end of a loop is a value", e);
    }
  }

  private void reopen(QueuePartition one, Opened last) {
    thread.run(() -> {
      if (one.slot().isOpening()) {
        opener.reopen(one, last);
      }
    });
  }

  private TurnToken token() {
    return new TurnToken(random.nextLong());
  }

  /// Handles a partition whose loop has ended because it found a seal. Runs on the service thread.
  public void found(QueuePartition one, Partition partition) {
    one.slot().pause(Reason.MOVED);
    long id = partition.seal().orElseThrow();
    unseal(new Sealed(one, partition.unfilteredStore(), partition.opened(), id));
  }

  /// Serves a sealed partition again, provided that its location is still in the catalogue. Returns
  /// at once, and retries in the background while a storage is unavailable.
  public void unseal(Sealed sealed) {
    thread.run(() -> enqueue(new Unsealing(sealed, 1)));
  }

  private void enqueue(Unsealing one) {
    ServedQueue queue = one.sealed().partition().queue();
    if (!waiting.containsKey(queue)) {
      thread.run(() -> writeNext(queue));
    }
    waiting.computeIfAbsent(queue, _ -> new ArrayList<>()).add(one);
  }

  private void writeNext(ServedQueue queue) {
    List<Unsealing> batch = waiting.remove(queue);
    if (batch == null || batch.isEmpty() || queue.isClosed()) {
      return;
    }
    waiting.put(queue, new ArrayList<>());
    thread.runInBackground(() -> {
      try {
        keep(queue, batch);
      } catch (StorageException e) {
        retryLater(batch, e);
      } finally {
        thread.run(() -> writeNext(queue));
      }
    });
  }

  private void keep(ServedQueue queue, List<Unsealing> batch) {
    Set<PartitionKey> locations =
        batch.stream().map(Unsealing::location).collect(Collectors.toSet());
    Map<PartitionKey, PartitionRecord> kept = records.keep(queue.name(), locations);
    // This also closes the slots of the partitions that turned out to be discarded.
    var _ = follower.changedHere(queue.name());
    kept.values().forEach(this::dropCopy);
    List<Unsealing> safe = batch.stream().filter(one -> kept.containsKey(one.location())).toList();
    thread.runInBackground(() -> {
      var _ = Parallel.map(safe, this::removeSeal);
    });
  }

  private void dropCopy(PartitionRecord before) {
    Relocation move = before.relocation();
    if (move != null && move.copy() != null) {
      var _ = stored.dropUnusedCopy(new Location(move.storage(), move.copy()));
    }
  }

  private boolean removeSeal(Unsealing one) {
    Sealed sealed = one.sealed();
    try {
      if (sealed.store().reopen(sealed.opened()) instanceof Opened opened) {
        Seal.commit(sealed.store(), opened, Seal.off(opened, token(), sealed.id()));
      }
    } catch (StorageException e) {
      retryLater(List.of(one), e);
      return false;
    }
    reopen(sealed.partition(), sealed.opened());
    return true;
  }

  private void retryLater(List<Unsealing> batch, StorageException cause) {
    QueuePartition first = batch.getFirst().sealed().partition();
    log.atWarn()
        .addKeyValue("queue", first.queue().name())
        .addKeyValue("index", first.slot().index())
        .setCause(cause)
        .log("a partition that was being moved or dropped cannot be served yet");
    for (Unsealing one : batch) {
      thread.runAfter(
          Backoff.STORAGE.after(one.attempt()),
          () -> enqueue(new Unsealing(one.sealed(), one.attempt() + 1)));
    }
  }
}
