package io.querator.service.catalog;

import io.querator.queue.time.NodeClock;
import io.querator.service.Allowance;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.ServiceSettings;
import io.querator.service.catalog.CatalogueFollower.Followed;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.Peers;
import io.querator.service.storage.StorageHeartbeats;
import io.querator.service.storage.Storages;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.PartitionRecord.State;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Creates, changes and deletes queues. Many threads and nodes may do so concurrently, because the
/// catalogue's compare-and-set detects conflicts.
///
/// Partitions are created before they are added to the catalogue, and dropped after they have been
/// removed from it. The catalogue therefore never refers to a partition that does not exist. A
/// crash between the two steps leaves an orphan, which [OrphanCleaner] drops.
public final class QueueDefinitions {
  private static final int TRIES = 20;

  /// How long a change waits for this node's work if another node is unconfirmed. That work can
  /// include waiting for the other node to assign or open a partition, which may never happen.
  private static final Duration LOCAL_WORK_WAIT = Duration.ofSeconds(1);

  private final Catalogue catalogue;
  private final Storages storages;
  private final StorageHeartbeats heartbeats;
  private final Queues queues;
  private final CatalogueFollower follower;
  private final StoredPartitions stored;
  private final Peers peers;
  private final DeletionGuard guard;
  private final ServiceSettings settings;
  private final NodeClock clock;
  private final RandomGenerator random;
  private final Allowance queuesAllowed;
  private final Allowance partitionsAllowed;
  private volatile @Nullable DefinitionResult closed;

  /// @param random generates partition keys, which must not repeat during the life of a database
  public QueueDefinitions(
      Catalogue catalogue,
      Storages storages,
      StorageHeartbeats heartbeats,
      Queues queues,
      CatalogueFollower follower,
      StoredPartitions stored,
      Peers peers,
      DeletionGuard guard,
      ServiceSettings settings,
      NodeClock clock,
      RandomGenerator random) {
    this.catalogue = catalogue;
    this.storages = storages;
    this.heartbeats = heartbeats;
    this.queues = queues;
    this.follower = follower;
    this.stored = stored;
    this.peers = peers;
    this.guard = guard;
    this.settings = settings;
    this.clock = clock;
    this.random = random;
    queuesAllowed = new Allowance(settings.queuesMax(), queues::size);
    partitionsAllowed = new Allowance(settings.partitionsMax(), queues::partitions);
  }

  /// Returns the maximum number of partitions of one queue.
  public int partitionsMax() {
    return settings.partitionsPerQueueMax();
  }

  /// Returns `DONE` if the limits and affinities allow this many more queues and partitions.
  public DefinitionResult roomFor(int newQueues, int newPartitions) {
    if (newPartitions > 0 && !storages.takePartitions()) {
      return DefinitionResult.NO_STORAGE;
    }
    if (!queuesAllowed.hasRoom(newQueues)) {
      return DefinitionResult.TOO_MANY_QUEUES;
    }
    return partitionsAllowed.hasRoom(newPartitions)
        ? DefinitionResult.DONE
        : DefinitionResult.TOO_MANY_PARTITIONS;
  }

  /// Rejects all future changes with `result`.
  public void close(DefinitionResult result) {
    closed = result;
  }

  // Create

  /// Creates a queue, and waits until it can be used.
  ///
  /// @param deadline when to stop waiting, in microseconds since 1970. Work that has started
  ///   continues afterwards
  /// @throws StorageException if a storage is unavailable. The queue may or may not have been
  ///   created
  public DefinitionResult create(
      String name, String namespace, QueueDefinition definition, long deadline) {
    DefinitionResult refusal = closed;
    if (refusal != null) {
      return refusal;
    }
    if (queues.find(name) != null) {
      return DefinitionResult.EXISTS;
    }
    if (!queuesAllowed.begin(1)) {
      return DefinitionResult.TOO_MANY_QUEUES;
    }
    try {
      return withPartitions(
          Repartition.missing(List.of(), definition.partitions()),
          List.of(),
          partitions -> make(name, namespace, definition, partitions, deadline));
    } finally {
      queuesAllowed.end(1);
    }
  }

  /// Creates the partitions with these indexes, and passes them to `change`.
  private DefinitionResult withPartitions(
      List<Integer> indexes,
      List<PartitionRecord> existing,
      Function<List<PartitionRecord>, DefinitionResult> change) {
    Map<String, Double> affinities = takingNew();
    if (affinities.isEmpty() && !indexes.isEmpty()) {
      return DefinitionResult.NO_STORAGE;
    }
    if (!partitionsAllowed.begin(indexes.size())) {
      return DefinitionResult.TOO_MANY_PARTITIONS;
    }
    try {
      List<PartitionRecord> added = newPartitions(indexes, existing, affinities);
      stored.make(added);
      return change.apply(added);
    } finally {
      partitionsAllowed.end(indexes.size());
    }
  }

  private DefinitionResult make(
      String name,
      String namespace,
      QueueDefinition definition,
      List<PartitionRecord> partitions,
      long deadline) {
    Instant now = now();
    QueueRecord record =
        new QueueRecord(
            name,
            firstVersion(now),
            namespace,
            now,
            now,
            definition,
            partitions,
            definition.partitions(),
            now);
    boolean created;
    try {
      created = catalogue.create(record);
    } catch (StorageException e) {
      follower.mayHaveChanged(name, partitions);
      throw e;
    }
    if (!created) {
      stored.drop(partitions);
      return DefinitionResult.EXISTS;
    }
    await(follower.changedHere(name), deadline);
    return DefinitionResult.DONE;
  }

  /// Returns a version that is higher than all versions of earlier queues with the same name, so
  /// that a compare-and-set cannot mistake the new queue for a deleted one.
  private static long firstVersion(Instant now) {
    return Micros.of(now);
  }

  private Instant now() {
    return Micros.instant(Micros.of(clock.calendar().instant()));
  }

  private List<PartitionRecord> newPartitions(
      List<Integer> indexes, List<PartitionRecord> existing, Map<String, Double> affinities) {
    List<String> chosen =
        new StorageSpread(affinities, queues.partitionsByStorage())
            .next(StorageSpread.counts(existing), indexes.size());
    List<PartitionRecord> partitions = new ArrayList<>(indexes.size());
    for (int i = 0; i < indexes.size(); i++) {
      PartitionKey key = PartitionKey.random(random);
      partitions.add(new PartitionRecord(indexes.get(i), key, chosen.get(i), State.ACTIVE));
    }
    return partitions;
  }

  /// Returns whether a storage is unavailable, in which case it gets no new partitions.
  public boolean isUnavailable(String storage) {
    return storages.find(storage).filter(heartbeats::isUnavailable).isPresent();
  }

  /// Returns the affinities of the storages for new partitions. Unavailable storages are left out,
  /// so that they do not prevent queues from being created, unless no other storage remains.
  private Map<String, Double> takingNew() {
    Map<String, Double> taking = storages.affinities();
    taking.values().removeIf(affinity -> affinity == 0);
    Map<String, Double> available = new LinkedHashMap<>(taking);
    available.keySet().removeIf(this::isUnavailable);
    return available.isEmpty() ? taking : available;
  }

  /// Waits until this node has applied a change and finished the resulting work, and the other
  /// nodes have confirmed it, or until the deadline. Notes the nodes that have not in
  /// [UnconfirmedNodes].
  ///
  /// @throws StorageException if this node cannot read the change, and so has not announced it
  private void await(CompletableFuture<Followed> following, long ofChange) {
    UnconfirmedNodes unconfirmed = UnconfirmedNodes.current();
    long deadline = unconfirmed.sharedDeadline(ofChange);
    try {
      Followed followed = value(following, deadline);
      if (followed == null) {
        peers.others().forEach(unconfirmed::add);
      } else if (awaitConfirmations(followed, unconfirmed, deadline)) {
        value(followed.done(), deadline);
      } else {
        value(
            followed.here(), Math.min(deadline, Micros.of(clock.instant().plus(LOCAL_WORK_WAIT))));
      }
    } catch (CompletionException e) {
      if (e.getCause() instanceof StorageException storage) {
        throw storage;
      }
      throw e;
    }
  }

  private boolean awaitConfirmations(
      Followed followed, UnconfirmedNodes unconfirmed, long deadline) {
    followed
        .confirmations()
        .forEach((node, confirmation) -> {
          if (!unconfirmed.contains(node) && !Objects.equals(value(confirmation, deadline), true)) {
            unconfirmed.add(node);
          }
        });
    return unconfirmed.names().isEmpty();
  }

  private <T> @Nullable T value(CompletableFuture<T> future, long deadline) {
    try {
      long wait = deadline - Micros.of(clock.instant());
      return future.get(Math.max(0, wait), TimeUnit.MICROSECONDS);
    } catch (TimeoutException e) {
      return null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return null;
    } catch (ExecutionException e) {
      throw new CompletionException(e.getCause());
    }
  }

  // Update

  /// Changes a queue, and waits until the change is in force.
  ///
  /// @param change computes the new definition from the current one. It may be called several
  ///   times, and an exception from it aborts the update
  /// @throws StorageException if a storage is unavailable. The queue may or may not have been
  ///   changed
  public DefinitionResult update(
      String name, UnaryOperator<QueueDefinition> change, long deadline) {
    return updateIfNeeded(name, before -> Optional.of(change.apply(before.definition())), deadline);
  }

  /// As [#update], but writes nothing if `change` returns no definition.
  public DefinitionResult updateIfNeeded(
      String name, Function<QueueRecord, Optional<QueueDefinition>> change, long deadline) {
    for (int i = 0; i < TRIES; i++) {
      DefinitionResult refusal = closed;
      if (refusal != null) {
        return refusal;
      }
      Optional<QueueRecord> before = catalogue.queue(name);
      if (before.isEmpty()) {
        return DefinitionResult.NO_SUCH_QUEUE;
      }
      QueueRecord record = before.get();
      DefinitionResult result =
          change
              .apply(record)
              .map(after -> update(record, after))
              .orElse(DefinitionResult.UNCHANGED);
      if (result != DefinitionResult.CONTENDED) {
        if (result == DefinitionResult.DONE) {
          await(follower.changedHere(name), deadline);
        }
        return result;
      }
    }
    return DefinitionResult.CONTENDED;
  }

  private DefinitionResult update(QueueRecord before, QueueDefinition definition) {
    int count = definition.partitions();
    List<PartitionRecord> kept = Repartition.keep(before.partitions(), count);
    return withPartitions(
        Repartition.missing(kept, count),
        kept,
        added ->
            replace(before, changed(before, definition, Repartition.inOrder(kept, added)), added));
  }

  private DefinitionResult replace(
      QueueRecord before, QueueRecord after, List<PartitionRecord> added) {
    boolean replaced;
    try {
      replaced = catalogue.replace(after);
    } catch (StorageException e) {
      follower.mayHaveChanged(before.name(), added);
      throw e;
    }
    if (!replaced) {
      stored.drop(added);
      return DefinitionResult.CONTENDED;
    }
    return DefinitionResult.DONE;
  }

  private QueueRecord changed(
      QueueRecord before, QueueDefinition definition, List<PartitionRecord> partitions) {
    Instant now = now();
    Instant updatedAt = now.isAfter(before.updatedAt()) ? now : before.updatedAt().plusNanos(1_000);
    int active = Repartition.active(before.partitions());
    boolean repartitioned = active != Repartition.active(partitions);
    return new QueueRecord(
        before.name(),
        before.version() + 1,
        before.namespace(),
        before.createdAt(),
        updatedAt,
        definition.withPauses(before.pauses().follow(definition, Micros.of(updatedAt))),
        partitions,
        repartitioned ? active : before.previousPartitions(),
        repartitioned ? updatedAt : before.repartitionedAt());
  }

  /// Removes drained partitions from a queue's record. They are kept if the partition count has
  /// changed after `drainsSince`, because they may have been active again.
  ///
  /// @param stillSealed whether nobody has opened the partitions since they were sealed. It is
  ///   asked between the read and the compare-and-set, so a later owner's
  ///   [write][PartitionRecords#keep] makes the compare-and-set fail
  /// @return the records of the partitions that were removed
  /// @throws StorageException if a storage is unavailable. They may or may not have been removed
  List<PartitionRecord> forget(
      String name, Set<PartitionKey> drained, Instant drainsSince, BooleanSupplier stillSealed) {
    for (int i = 0; i < TRIES; i++) {
      Optional<QueueRecord> found = catalogue.queue(name);
      if (found.isEmpty() || !found.get().repartitionedAt().equals(drainsSince)) {
        return List.of();
      }
      QueueRecord before = found.get();
      List<PartitionRecord> gone =
          before.partitions().stream()
              .filter(p -> p.state() == State.DRAINING && drained.contains(p.key()))
              .toList();
      if (gone.isEmpty() || !stillSealed.getAsBoolean()) {
        return List.of();
      }
      List<PartitionRecord> left = new ArrayList<>(before.partitions());
      left.removeAll(new HashSet<>(gone));
      try {
        if (catalogue.replace(before.with(left))) {
          return gone;
        }
      } catch (StorageException e) {
        follower.mayHaveChanged(name, gone);
        throw e;
      }
    }
    return List.of();
  }

  // Delete

  /// Deletes a queue with its items, and waits until they are gone.
  ///
  /// @param ifUnused whether to delete the queue only if it is empty and is not another queue's
  ///   dead-letter queue
  /// @throws StorageException if a storage is unavailable. The queue may or may not have been
  ///   deleted
  public DefinitionResult delete(String name, boolean ifUnused, long deadline) {
    return new PartitionRouter(peers, clock)
        .retry(
            deadline,
            _ -> tryToDelete(name, ifUnused, deadline),
            result -> result == DefinitionResult.CONTENDED);
  }

  private DefinitionResult tryToDelete(String name, boolean ifUnused, long deadline) {
    DefinitionResult stopped = closed;
    if (stopped != null) {
      return stopped;
    }
    Optional<QueueRecord> found = catalogue.queue(name);
    if (found.isEmpty()) {
      // This may repeat a delete that the database shows although no standby has confirmed it.
      storages.all().getFirst().store().confirmWrites();
      return DefinitionResult.NO_SUCH_QUEUE;
    }
    DefinitionResult refusal = ifUnused ? refusalUnlessUnused(found.get(), deadline) : null;
    if (refusal != null) {
      return refusal;
    }
    return delete(found.get(), deadline) ? DefinitionResult.DONE : DefinitionResult.CONTENDED;
  }

  private boolean delete(QueueRecord record, long deadline) {
    boolean deleted;
    try {
      deleted = catalogue.delete(record.name(), record.version());
    } catch (StorageException e) {
      follower.mayHaveChanged(record.name(), record.partitions());
      throw e;
    }
    if (deleted) {
      await(follower.changedHere(record.name(), record.partitions()), deadline);
    }
    return deleted;
  }

  /// Returns null if the version of `stored` can be deleted without losing an item.
  private @Nullable DefinitionResult refusalUnlessUnused(QueueRecord stored, long deadline) {
    if (!knowsPartitions(queues.find(stored.name()), stored)) {
      await(follower.changedElsewhere(stored.name()), deadline);
    }
    ServedQueue queue = queues.find(stored.name());
    if (queue == null || !knowsPartitions(queue, stored)) {
      return DefinitionResult.CONTENDED;
    }
    DefinitionResult notEmpty = guard.refusalUnlessEmpty(queue, deadline);
    if (notEmpty != null) {
      return notEmpty;
    }
    // Another node may just have made this queue a dead-letter queue.
    if (value(follower.catchUp().thenApply(_ -> true), deadline) == null) {
      return DefinitionResult.CONTENDED;
    }
    return queues.withDeadQueue(stored.name()).isEmpty()
        ? guard.refusalUnlessSealed(queue, stored)
        : DefinitionResult.IS_DEAD_QUEUE;
  }

  private static boolean knowsPartitions(@Nullable ServedQueue queue, QueueRecord stored) {
    return queue != null && queue.record().repartitionedAt().equals(stored.repartitionedAt());
  }
}
