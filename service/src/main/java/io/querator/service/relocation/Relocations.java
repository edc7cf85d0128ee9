package io.querator.service.relocation;

import static java.util.Objects.requireNonNull;

import io.querator.queue.Partition;
import io.querator.queue.budget.MemoryPool;
import io.querator.service.QueuePartition;
import io.querator.service.ServedQueue;
import io.querator.service.catalog.CatalogueFollower;
import io.querator.service.catalog.PartitionRecords;
import io.querator.service.catalog.PartitionRecords.Result;
import io.querator.service.catalog.PartitionSeals;
import io.querator.service.catalog.PartitionSeals.Sealed;
import io.querator.service.catalog.StoredPartitions;
import io.querator.service.ownership.OwnerTask;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.Storage;
import io.querator.service.storage.Storages;
import io.querator.service.thread.Backoff;
import io.querator.service.thread.ServiceThread;
import io.querator.storage.Claim;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.alarm.Sleep;
import io.querator.storage.catalog.Location;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.Relocation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves this node's partitions to other storages while they are being served, when their catalogue
/// records request it. A move has four steps:
///
/// 1. Create a copy under a new key, note that key in the record, and fill the copy with
///    [PartitionCopy].
/// 2. When only a few rows are missing, stop the partition loop and put a [Seal] on the source.
/// 3. Copy the remaining rows.
/// 4. Make the copy the partition's location, with a compare-and-set that succeeds only if the
///    record still names this copy. This is the moment at which the move takes effect.
///
/// If a node or a database fails in between, [PartitionSeals] makes sure that exactly one of the
/// two locations is in use. A copy that was never put into use is dropped.
///
/// All blocking work runs on virtual threads.
public final class Relocations implements OwnerTask {
  private static final int AT_ONCE = 2;
  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(5));

  /// How often the source's epoch may increase during the copy. The target starts this many epochs
  /// higher.
  private static final int EPOCHS = 100;

  private static final Logger log = LoggerFactory.getLogger(Relocations.class);

  private final ServiceThread thread;
  private final Storages storages;
  private final PartitionRecords records;
  private final CatalogueFollower follower;
  private final PartitionSeals seals;
  private final StoredPartitions stored;
  private final String owner;
  private final MemoryPool memory;
  private final RandomGenerator random;

  /// @param owner this node's name, which is stored in the copy for operators to read
  /// @param random generates partition keys, which must not repeat during the life of a database
  public Relocations(
      ServiceThread thread,
      Storages storages,
      PartitionRecords records,
      CatalogueFollower follower,
      PartitionSeals seals,
      StoredPartitions stored,
      MemoryPool memory,
      String owner,
      RandomGenerator random) {
    this.thread = thread;
    this.storages = storages;

    this.records = records;
    this.follower = follower;
    this.seals = seals;
    this.stored = stored;
    this.owner = owner;
    this.memory = memory;
    this.random = random;
  }

  @Override
  public String name() {
    return "move of a partition to another storage";
  }

  @Override
  public int jobsMax() {
    return AT_ONCE;
  }

  @Override
  public Backoff backoff() {
    return BACKOFF;
  }

  @Override
  public boolean appliesTo(ServedQueue queue) {
    return queue.isRelocating();
  }

  @Override
  public List<PartitionSlot> partitionsWithWork(ServedQueue queue) {
    return queue.partitions().stream().filter(slot -> slot.record().relocation() != null).toList();
  }

  @Override
  public Job start(ServedQueue queue, PartitionSlot slot) {
    PartitionRecord record = slot.record();
    Attempt attempt =
        new Attempt(new QueuePartition(queue, slot), record, requireNonNull(record.relocation()));
    return new Job() {
      @Override
      public Optional<Duration> step() {
        move(attempt);
        return Optional.empty();
      }

      @Override
      public void stop() {
        slot.copying(null);
      }
    };
  }

  /// One attempt to move a partition.
  ///
  /// @param record the partition's record before the attempt
  /// @param asked the requested move
  private record Attempt(QueuePartition partition, PartitionRecord record, Relocation asked) {
    ServedQueue queue() {
      return partition.queue();
    }

    PartitionSlot slot() {
      return partition.slot();
    }
  }

  // Copying, which runs on a virtual thread

  private void move(Attempt attempt) {
    PartitionSlot slot = attempt.slot();
    String name = attempt.queue().name();
    Partition partition = slot.partitionNow();
    if (partition == null) {
      return;
    }
    Storage destination = storages.find(attempt.asked().storage()).orElse(null);
    if (destination == null) {
      throw moveFailed("storage %s is not configured here".formatted(attempt.asked().storage()));
    }
    Copy copy = new Copy(new Location(destination.name(), PartitionKey.random(random)));
    Relocation announced = new Relocation(destination.name(), copy.location.key());
    Result result =
        records.change(
            name,
            slot.key(),
            now -> {
              boolean same =
                  now.location().equals(attempt.record().location())
                      && attempt.asked().equals(now.relocation());
              return same ? now.relocating(announced) : null;
            });
    var _ = follower.changedHere(name);
    if (result != Result.DONE) {
      return;
    }
    copyOf(attempt.asked()).ifPresent(stored::dropUnusedCopy);
    try {
      destination.store().create(copy.location.key());
      fill(attempt, partition, destination.store(), copy);
    } finally {
      if (!copy.mayBeInUse) {
        var _ = stored.drop(copy.location);
      }
    }
  }

  /// The state of a copy, which only the thread that fills it uses.
  private static final class Copy {
    final Location location;

    /// Whether the copy must be kept, because it is or may be the partition's location now.
    boolean mayBeInUse;

    Copy(Location location) {
      this.location = location;
    }
  }

  private static Optional<Location> copyOf(Relocation relocation) {
    return Optional.ofNullable(relocation.copy())
        .map(key -> new Location(relocation.storage(), key));
  }

  private void fill(Attempt attempt, Partition partition, PartitionStore target, Copy copy) {
    Epoch above = new Epoch(partition.stats().epoch() + EPOCHS);
    // Generation 0 is older than every claim under which a partition is served.
    Claim claim = new Claim(owner, UUID.randomUUID(), 0, 1);
    OpenResult opened = target.open(Map.of(copy.location.key(), above), claim).getFirst();
    if (!(opened instanceof Opened to)) {
      throw moveFailed("the copy could not be opened: " + opened);
    }
    try (PartitionCopy filling =
        new PartitionCopy(
            partition.unfilteredStore(),
            partition.opened(),
            target,
            to,
            memory.open(attempt.queue().account()),
            random)) {
      attempt.slot().copying(filling::copied);
      partition.listen(filling.listener());
      if (filling.approach(() -> isWanted(attempt, partition))) {
        handOver(attempt, partition, filling, new Destination(copy, above));
      }
    } finally {
      partition.listen(null);
    }
  }

  /// @param copy the copy that will become the partition's location
  /// @param above an epoch that the source must not exceed while it is copied
  private record Destination(Copy copy, Epoch above) {}

  private boolean isWanted(Attempt attempt, Partition partition) {
    Relocation now = attempt.slot().record().relocation();
    return !thread.isClosed()
        && !attempt.queue().isClosed()
        && attempt.slot().isOpen(partition)
        && now != null
        && now.storage().equals(attempt.asked().storage());
  }

  // Handing over

  private void handOver(
      Attempt attempt, Partition partition, PartitionCopy filling, Destination destination) {
    long began = System.nanoTime();
    Location copy = destination.copy().location;
    Sealed sealed =
        seals
            .seal(attempt.partition(), partition, "moving to " + copy.storage(), () -> true)
            .orElse(null);
    if (sealed == null) {
      return;
    }
    boolean moved = false;
    try {
      Epoch epoch = sealed.opened().epoch();
      if (epoch.compareTo(destination.above()) > 0) {
        throw moveFailed("the epoch rose to %s while the partition was copied".formatted(epoch));
      }
      filling.finish(sealed.opened());
      moved = publish(attempt, destination.copy());
    } finally {
      if (moved) {
        moved(attempt, filling, copy, System.nanoTime() - began);
      } else {
        seals.unseal(sealed);
      }
    }
  }

  private void moved(Attempt attempt, PartitionCopy filling, Location copy, long pausedNanos) {
    var _ = follower.changedHere(attempt.queue().name());
    var _ = stored.drop(attempt.record().location());
    log.atInfo()
        .addKeyValue("queue", attempt.queue().name())
        .addKeyValue("index", attempt.slot().index())
        .addKeyValue("from", attempt.record().storage())
        .addKeyValue("to", copy.storage())
        .addKeyValue("rows", filling.copied())
        .addKeyValue("paused_ms", TimeUnit.NANOSECONDS.toMillis(pausedNanos))
        .log("partition moved");
  }

  private static StorageException moveFailed(String why) {
    return new StorageException.Unavailable(why, null);
  }

  /// Makes the copy the partition's location in the catalogue. It retries until the change has
  /// certainly succeeded or certainly failed.
  ///
  /// @throws StorageException if the node shuts down first
  private boolean publish(Attempt attempt, Copy copy) {
    PartitionKey key = attempt.slot().key();
    copy.mayBeInUse = true;
    for (int tries = 1; ; tries++) {
      try {
        Result result =
            records.change(attempt.queue().name(), key, now -> switchedTo(now, copy.location));
        if (result != Result.CONTENDED) {
          copy.mayBeInUse = result == Result.DONE;
          return copy.mayBeInUse;
        }
      } catch (StorageException e) {
        if (thread.isClosed()) {
          throw e;
        }
        log.atWarn()
            .addKeyValue("queue", attempt.queue().name())
            .addKeyValue("index", attempt.slot().index())
            .setCause(e)
            .log("the catalogue is unavailable while a partition is handed over");
      }
      // The outcome must be known before returning, and no event signals the catalogue's recovery.
      Sleep.forDuration(Backoff.STORAGE.after(tries));
    }
  }

  private static @Nullable PartitionRecord switchedTo(PartitionRecord now, Location copy) {
    if (now.location().equals(copy)) {
      return now;
    }
    Relocation relocation = now.relocation();
    return relocation != null && copyOf(relocation).filter(copy::equals).isPresent()
        ? now.at(copy)
        : null;
  }
}
