package io.querator.queue.loop;

import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.PartitionContext;
import io.querator.queue.QueueSettings;
import io.querator.queue.damage.Damage;
import io.querator.queue.memory.CacheShare;
import io.querator.queue.memory.ItemCounts;
import io.querator.queue.memory.MemoryLoader;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.memory.PositionAllocator;
import io.querator.queue.memory.UndeliveredLeases;
import io.querator.queue.snapshot.LoadPlan;
import io.querator.queue.snapshot.SnapshotStore;
import io.querator.queue.time.LoopClock;
import io.querator.queue.waiting.Consumers;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.state.LowWater;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds a loop's current [PartitionMemory], and the state that must survive a reload, such as the
/// epoch and the position counter. Owned by the partition loop.
///
/// The memory is discarded and reloaded whenever it may differ from the store. Until the reload
/// succeeds, there is no memory.
final class CurrentMemory {
  private static final int MICROS_PER_MILLI = 1_000;
  private static final Duration SNAPSHOT_PAUSE = Duration.ofMinutes(5);

  private static final Logger log = LoggerFactory.getLogger(CurrentMemory.class);

  final LoopClock clock;

  private final PartitionKey key;
  private final DeadlineStore store;
  private final PartitionContext context;
  private final Consumers consumers;
  private final Runnable wake;
  private final PositionAllocator positions;
  private final UndeliveredLeases undelivered = new UndeliveredLeases();
  private Opened opened;
  private @Nullable PartitionMemory memory;
  private volatile OptionalLong seal = OptionalLong.empty();

  /// The damage with which the last load began.
  private @Nullable Damage damage;

  private long generation;

  /// See [PartitionMemory#heldUntil]. A reload must not end a hold, which is not stored.
  private long heldUntil;

  /// The memory of the snapshot that the first turn after a load may still read.
  private @Nullable CacheShare snapshotShare;

  /// Loads before this time do without a snapshot.
  private Instant nextSnapshotAt = Instant.MIN;

  CurrentMemory(
      PartitionKey key,
      DeadlineStore store,
      Opened opened,
      PartitionContext context,
      Consumers consumers,
      Runnable wake) {
    this.wake = wake;
    this.key = key;
    this.store = store;
    this.opened = opened;
    this.context = context;
    this.consumers = consumers;
    clock = new LoopClock(context.databaseClocks(), store.shared());
    positions = new PositionAllocator(opened.epoch());
  }

  /// Returns the memory, which must be loaded.
  PartitionMemory get() {
    PartitionMemory loaded = memory;
    if (loaded == null) {
      throw new IllegalStateException("partition " + key + " has no memory");
    }
    return loaded;
  }

  @Nullable PartitionMemory orNull() {
    return memory;
  }

  Opened opened() {
    return opened;
  }

  /// Returns the id of the [Seal] that the last load found, if any. Thread-safe.
  OptionalLong seal() {
    return seal;
  }

  /// Whether there are leases to cancel because their responses never reached a worker.
  boolean hasUndelivered() {
    return !undelivered.isEmpty();
  }

  /// See [UndeliveredLeases#remaining].
  List<GiveBack> undelivered() {
    return undelivered.remaining(key);
  }

  /// Whether the epoch must be raised because its positions are nearly used up.
  boolean needsNewEpoch() {
    return positions.runOut();
  }

  /// Whether the database has failed over to another server since the partition was opened.
  boolean hasServerChanged() {
    return !store.server().equals(opened.server());
  }

  /// Whether the database has failed over or the clock has jumped since the memory was loaded.
  boolean needsReload() {
    return hasServerChanged() || clock.needsReload();
  }

  /// Whether damaged rows have been found or deleted since the memory was loaded.
  boolean hasDamageChanged() {
    return !store.filter.damage().equals(damage);
  }

  /// Adopts an epoch that the store has raised. The next load uses it.
  void raise(Epoch epoch) {
    opened = opened.at(epoch);
  }

  /// Adopts the epoch and low-water mark of a successful commit.
  ///
  /// @param mark the low-water mark that the commit wrote, or null
  void committed(Epoch epoch, @Nullable LowWater mark) {
    raise(epoch);
    if (mark != null) {
      opened = opened.marked(mark);
    }
    positions.raise(epoch);
    get().opened(opened);
  }

  /// Raises the epoch in the store, which fences off any commit that is still in flight. If this
  /// succeeds, the caller must reload the memory.
  OpenResult reopen() {
    OpenResult result = store.reopen(opened);
    if (result instanceof Opened again) {
      opened = again;
    }
    return result;
  }

  /// Measures the database's clock, and loads the memory without reusing any counts.
  ///
  /// @return false if the partition has a [Seal], in which case nothing is loaded
  /// @throws StorageException if the storage is unavailable, in which case there is no memory
  boolean loadFromScratch(QueueSettings settings) {
    discard();
    clock.synchronize(opened.databaseTime(), positions.last());
    return load(settings, null);
  }

  /// Like [#loadFromScratch], but keeps the known clock offset.
  ///
  /// @param counts the previous counts, which are reused if they are exact. Otherwise, or if null,
  ///   the items are counted again
  boolean load(QueueSettings settings, @Nullable ItemCounts counts) {
    store.filter.recheck(opened);
    boolean loaded = loadOnce(settings, hasDamageChanged() ? null : counts);
    while (loaded && hasDamageChanged()) {
      store.filter.recheck(opened);
      loaded = loadOnce(settings, null);
    }
    return loaded;
  }

  private boolean loadOnce(QueueSettings settings, @Nullable ItemCounts counts) {
    discard();
    Damage known = store.filter.damage();
    damage = known;
    positions.raise(opened.epoch());
    PartitionMemory loaded =
        new PartitionMemory(
            key,
            opened,
            known,
            positions,
            undelivered,
            ++generation,
            counts != null && counts.isExact()
                ? counts
                : new ItemCounts(clock.now() / MICROS_PER_MILLI),
            clock,
            context,
            consumers,
            wake);
    loaded.beginLoad(settings, clock.now());
    loaded.holdUntil(heldUntil);
    Optional<SnapshotStore> snapshot;
    try {
      snapshot = readSnapshot();
      snapshot.ifPresent(store::readFrom);
      seal =
          new MemoryLoader(store, context.limits(), loaded, context.leases(), clock.now()).load();
    } catch (StorageException e) {
      loaded.discard();
      throw e;
    } finally {
      store.dropSnapshot();
    }
    if (seal.isPresent()) {
      loaded.discard();
      return false;
    }
    snapshot.ifPresent(read -> keepIfRoom(read, loaded.share()));
    opened = opened.inUse();
    loaded.opened(opened);
    memory = loaded;
    return true;
  }

  /// A snapshot reads more than a load needs, so it can fail where separate reads succeed. It may
  /// time out on the deleted rows that a long transaction keeps, or find a malformed row. The load
  /// then continues without a snapshot, and so do the loads of the next minutes.
  private Optional<SnapshotStore> readSnapshot() {
    if (context.clock().instant().isBefore(nextSnapshotAt)
        || store.hasExpired()
        || (opened.empty() && !opened.mayHaveState())) {
      return Optional.empty();
    }
    try {
      return SnapshotStore.read(store.shared(), opened, LoadPlan.of(opened));
    } catch (StorageException | IllegalArgumentException e) {
      nextSnapshotAt = context.clock().instant().plus(SNAPSHOT_PAUSE);
      log.atWarn()
          .addKeyValue("partition", key)
          .addKeyValue("reason", e.getMessage())
          .log("cannot load a partition with one query; using separate queries");
      return Optional.empty();
    }
  }

  private void keepIfRoom(SnapshotStore snapshot, CacheShare share) {
    long bytes = snapshot.bytes();
    if (bytes <= share.room()) {
      share.add(bytes);
      snapshotShare = share;
      store.readFrom(snapshot);
    }
  }

  /// Drops the snapshot of the last load, which only the turn right after that load may use.
  void dropSnapshot() {
    if (snapshotShare != null) {
      store.dropSnapshot();
      snapshotShare.resize(0);
      snapshotShare = null;
    }
  }

  void discard() {
    dropSnapshot();
    PartitionMemory old = memory;
    if (old != null) {
      heldUntil = old.heldUntil();
      old.discard();
      memory = null;
    }
  }
}
