package io.querator.service.ownership;

import static java.util.Objects.requireNonNull;

import io.querator.cluster.Holdings.Decision;
import io.querator.cluster.link.ControlPlane;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.Partition;
import io.querator.queue.PartitionContext;
import io.querator.queue.TurnObserver;
import io.querator.service.QueuePartition;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.Storage;
import io.querator.service.storage.Storages;
import io.querator.service.thread.BackgroundThreads;
import io.querator.service.thread.Backoff;
import io.querator.service.thread.ServiceThread;
import io.querator.storage.Claim;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens partitions in batches and starts their loops. It retries with a backoff when opening
/// fails, and notifies [ClusterAssignment] when a partition has been taken over. Slots are changed
/// on the [ServiceThread], and takeovers call the storage on platform threads, so that they do not
/// wait behind clients' requests. Partitions with waiting callers are taken over and loaded first.
public final class PartitionOpener {
  private static final int BATCH_MAX = 500;

  /// How many batches may be opened concurrently on one storage. More would not help, because
  /// takeovers wait for each other in the database, for a second or two at most.
  private static final int OPENINGS_MAX = 4;

  /// How many background reads, which run outside of turns, may use one storage concurrently.
  private static final int BACKGROUND_AT_ONCE = 64;

  /// How long a running load delays the start of the node, and the handover of further partitions.
  /// A load that reads past millions of dead rows can take minutes.
  private static final long LOAD_WAIT_SECONDS = 5;

  private static final Logger log = LoggerFactory.getLogger(PartitionOpener.class);

  /// A partition is reported as missing when its storage has not found it in this many attempts.
  /// Earlier attempts may fail only because the queue has just been deleted.
  private static final int MISSING_ATTEMPTS = 5;

  /// Receives the turns of all partitions that are opened here.
  final LoadMeter meter = new LoadMeter();

  private final ServiceThread thread;
  private final Storages storages;
  private final MissingPartitions missing;
  private final HistoryLosses losses;
  private final Predicate<String> isAwaited;
  private @Nullable ClusterAssignment assignment;
  private BiConsumer<QueuePartition, Partition> whenSealed = (_, _) -> {};
  private final PartitionContext context;
  private final int loadsMax;
  private final Map<String, Share> shares = new ConcurrentHashMap<>();

  /// @param isAwaited whether lease requests wait on another node for the queue with this name
  /// @param context shared by all partitions, except that each storage gets its own threads for
  ///   background reads
  /// @param loadsMax how many partitions of one storage may load their state concurrently
  public PartitionOpener(
      ServiceThread thread,
      Storages storages,
      MissingPartitions missing,
      HistoryLosses losses,
      Predicate<String> isAwaited,
      PartitionContext context,
      int loadsMax) {
    this.thread = thread;
    this.storages = storages;
    this.missing = missing;
    this.losses = losses;
    this.isAwaited = isAwaited;
    this.context = context;
    this.loadsMax = loadsMax;
  }

  /// The resources that the partitions of one storage share. Each storage has its own, so that a
  /// storage that hangs does not delay the partitions of other storages.
  private record Share(PartitionContext context, Executor openings, LoadQueue loads) {}

  private Share share(Storage storage) {
    return shares.computeIfAbsent(
        storage.name(),
        _ ->
            new Share(
                context.on(new BackgroundThreads(BACKGROUND_AT_ONCE), storage.full()),
                ControlPlane.pool("partition-opener", OPENINGS_MAX),
                new LoadQueue(ControlPlane.pool("partition-loader", loadsMax))));
  }

  /// Completes the wiring. Must be called before any partition is opened.
  ///
  /// @param sealed is called on the service thread with a partition whose loop has ended because it
  ///   found a [io.querator.queue.loop.Seal]
  public void connect(
      ClusterAssignment clusterAssignment, BiConsumer<QueuePartition, Partition> sealed) {
    assignment = clusterAssignment;
    whenSealed = sealed;
  }

  private ClusterAssignment assignment() {
    return requireNonNull(assignment, "nobody decides what is opened");
  }

  /// Identifies a group of partitions that can be opened with a single claim.
  private record ClaimGroup(String storage, Decision by) {}

  /// Starts to open all partitions in `wanted`. Those that fail are retried later.
  public void open(List<QueuePartition> wanted) {
    Map<ClaimGroup, List<QueuePartition>> groups = new HashMap<>();
    for (QueuePartition one : wanted) {
      ClaimGroup key = new ClaimGroup(one.slot().record().storage(), assignment().decision(one));
      groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(one);
    }
    groups.forEach(this::open);
  }

  private void open(ClaimGroup group, List<QueuePartition> wanted) {
    Storage storage = storages.find(group.storage()).orElse(null);
    if (storage == null) {
      keepDown(wanted, group.by(), 1);
      return;
    }
    // A batch is loaded only when all of it has been taken over and checked for empty partitions.
    Map<Boolean, List<QueuePartition>> byIdle =
        wanted.stream()
            .collect(Collectors.partitioningBy(one -> demand(one) == LoadQueue.Demand.NONE));
    openInBatches(storage, byIdle.getOrDefault(false, List.of()));
    openInBatches(storage, byIdle.getOrDefault(true, List.of()));
  }

  private LoadQueue.Demand demand(QueuePartition one) {
    if (one.slot().hasWaitingCalls()) {
      return LoadQueue.Demand.COMMAND;
    }
    boolean hasWorkers = one.queue().room().size() > 0 || isAwaited.test(one.queue().name());
    return hasWorkers ? LoadQueue.Demand.LEASE : LoadQueue.Demand.NONE;
  }

  private void openInBatches(Storage storage, List<QueuePartition> wanted) {
    for (int from = 0; from < wanted.size(); from += BATCH_MAX) {
      List<QueuePartition> chunk = wanted.subList(from, Math.min(wanted.size(), from + BATCH_MAX));
      open(storage, byStored(chunk), 1);
    }
  }

  /// Maps partitions by their current keys in the storage. If a partition later moves to another
  /// location, its key changes, and this attempt then ignores it.
  private static Map<PartitionKey, QueuePartition> byStored(List<QueuePartition> wanted) {
    Map<PartitionKey, QueuePartition> byStored = new HashMap<>();
    wanted.forEach(one -> byStored.put(one.slot().record().location().key(), one));
    return byStored;
  }

  /// Keeps partitions down whose storage is not configured on this node, and checks regularly
  /// whether they have been assigned to another node.
  private void keepDown(List<QueuePartition> wanted, Decision by, int attempt) {
    wanted.forEach(one -> down(one, attempt, "its storage is not configured on this node"));
    thread.runAfter(
        Backoff.STORAGE.after(attempt),
        () -> {
          List<QueuePartition> still =
              wanted.stream()
                  .filter(one -> isStillWanted(one, by))
                  .filter(one -> storages.find(one.slot().record().storage()).isEmpty())
                  .toList();
          if (!still.isEmpty()) {
            keepDown(still, by, attempt + 1);
          }
        });
  }

  /// @param wanted partitions that are all assigned by the same decision
  /// @param attempt the number of this attempt, starting at 1
  private void open(Storage storage, Map<PartitionKey, QueuePartition> wanted, int attempt) {
    Map<PartitionKey, Epoch> seen = new HashMap<>();
    wanted.forEach((stored, one) -> seen.put(stored, one.slot().highestEpoch()));
    Decision by = assignment().decision(wanted.values().iterator().next());
    thread.runInBackground(
        share(storage).openings(),
        () -> {
          List<OpenResult> results;
          try {
            Claim claim = assignment().claim(by);
            results = storage.store().open(seen, claim);
          } catch (RuntimeException e) {
            thread.run(() -> failed(storage, wanted, by, attempt, e));
            return;
          }
          thread.run(() -> opened(storage, wanted, by, results, attempt));
        });
  }

  /// Reopens a partition that this node had open as `last` and has closed, provided that it is
  /// still assigned to this node.
  public void reopen(QueuePartition one, Opened last) {
    PartitionSlot slot = one.slot();
    Storage storage = storages.find(slot.record().storage()).orElse(null);
    if (storage == null || !assignment().isWanted(one)) {
      return;
    }
    Decision by = assignment().decision(one);
    Map<PartitionKey, QueuePartition> wanted = Map.of(last.key(), one);
    thread.runInBackground(() -> {
      OpenResult result;
      try {
        result = storage.store().reopen(last);
      } catch (RuntimeException e) {
        thread.run(() -> failed(storage, wanted, by, 1, e));
        return;
      }
      thread.run(() -> opened(storage, wanted, by, List.of(result), 1));
    });
  }

  private void failed(
      Storage storage,
      Map<PartitionKey, QueuePartition> wanted,
      Decision by,
      int attempt,
      RuntimeException cause) {
    if (thread.isClosed()) {
      return;
    }
    Duration delay = Backoff.STORAGE.after(attempt);
    log.atWarn()
        .addKeyValue("storage", storage.name())
        .addKeyValue("partitions", wanted.size())
        .addKeyValue("again", delay)
        .setCause(cause)
        .log("partitions could not be opened");
    wanted.forEach((stored, one) -> {
      if (isThere(one, stored) && (one.slot().isOpening() || one.slot().isFailed())) {
        down(one, attempt, String.valueOf(cause.getMessage()));
      }
    });
    retryLater(storage, wanted, by, delay, attempt + 1);
  }

  private static void down(QueuePartition one, int attempt, String error) {
    one.slot().openFailed(error);
    one.slot().down(Reason.FAILING, attempt);
  }

  /// Opens a partition after `delay`, provided that it is still assigned to this node.
  ///
  /// @param by the decision of the previous attempt
  void retryLater(Storage storage, QueuePartition one, Decision by, Duration delay) {
    retryLater(storage, byStored(List.of(one)), by, delay, 1);
  }

  private void retryLater(
      Storage storage,
      Map<PartitionKey, QueuePartition> wanted,
      Decision by,
      Duration delay,
      int attempt) {
    thread.runAfter(
        delay,
        () -> {
          Map<PartitionKey, QueuePartition> still = new HashMap<>();
          wanted.forEach((stored, one) -> {
            if (isStillWanted(one, stored, by)) {
              still.put(stored, one);
            }
          });
          if (!still.isEmpty()) {
            open(storage, still, attempt);
          }
        });
  }

  private boolean isStillWanted(QueuePartition one, PartitionKey stored, Decision by) {
    return isStillWanted(one, by) && isThere(one, stored);
  }

  /// Returns whether the partition still has to be opened under the decision `by`. A newer decision
  /// starts its own attempt.
  private boolean isStillWanted(QueuePartition one, Decision by) {
    if (!assignment().isWanted(one) || !assignment().decision(one).equals(by)) {
      assignment().abandoned(one, by);
      return false;
    }
    return one.slot().isOpening() || one.slot().isFailed();
  }

  /// Returns whether the partition is still stored under the key `stored`.
  private static boolean isThere(QueuePartition one, PartitionKey stored) {
    return one.slot().record().location().key().equals(stored);
  }

  private void opened(
      Storage storage,
      Map<PartitionKey, QueuePartition> wanted,
      Decision by,
      List<OpenResult> results,
      int attempt) {
    if (thread.isClosed()) {
      return;
    }
    Map<PartitionKey, QueuePartition> unknown = new HashMap<>();
    for (OpenResult result : results) {
      QueuePartition one = wanted.get(result.key());
      if (one == null || !isStillWanted(one, result.key(), by)) {
        continue;
      }
      switch (result) {
        case Opened opened -> begin(storage, one, by, opened);
        case OpenResult.Stale _ ->
            assignment().fenced(one, by, storage, "a newer claim than ours holds the partition");
        case OpenResult.Failed(var key, var cause) ->
            failed(storage, Map.of(key, one), by, attempt, cause);
        case OpenResult.Missing _ -> unknown.put(result.key(), one);
      }
    }
    if (!unknown.isEmpty()) {
      unknown
          .values()
          .forEach(one -> down(one, attempt, "the partition does not exist in its storage"));
      if (attempt >= MISSING_ATTEMPTS) {
        missing.unknown(unknown.values());
      }
      retryLater(storage, unknown, by, Backoff.STORAGE.after(attempt), attempt + 1);
    }
  }

  /// Passes the events of one partition to the node's metrics, its load meter and its losses.
  private TurnObserver observer(Storage storage, QueuePartition one) {
    TurnObserver metrics = context.observer();
    PartitionKey key = one.slot().key();
    return new TurnObserver() {
      @Override
      public void turn(int rows, long turnNanos, long commitNanos) {
        metrics.turn(rows, turnNanos, commitNanos);
        meter.worked(key, turnNanos - commitNanos);
      }

      @Override
      public void unchanged(long turnNanos) {
        meter.worked(key, turnNanos);
      }

      @Override
      public void fenced() {
        metrics.fenced();
      }

      @Override
      public void missed(long runs) {
        metrics.missed(runs);
      }

      @Override
      public void historyLost() {
        losses.ofPartition(storage.name(), one);
      }
    };
  }

  private void begin(Storage storage, QueuePartition one, Decision by, Opened opened) {

    PartitionSlot slot = one.slot();
    Share share = share(storage);
    Partition partition =
        new Partition(
            slot.index(),
            slot.key(),
            storage.store(),
            opened,
            one.queue().settings(),
            one.queue().room(),
            share.context().observedBy(observer(storage, one)));
    CompletableFuture<Boolean> loaded = new CompletableFuture<>();
    slot.open(partition, loaded);
    if (opened.historyLost()) {
      losses.ofPartition(storage.name(), one);
    }
    missing.remove(slot.key());
    assignment().opened(one, by, opened.epoch(), loaded);
    partition
        .ended()
        .thenRun(() -> {
          loaded.complete(false);
          partition.undelivered().forEach(one.queue()::giveBack);
          thread.run(() -> ended(storage, one, by, partition));
        });
    partition.start(
        load -> share.loads().add(() -> load(load, loaded), () -> demand(one)),
        () -> loaded.complete(true));
    log.atDebug()
        .addKeyValue("queue", one.queue().name())
        .addKeyValue("index", slot.index())
        .addKeyValue("partition", slot.key())
        .addKeyValue("epoch", opened.epoch())
        .log("partition opened");
  }

  private static void load(Runnable load, CompletableFuture<Boolean> loaded) {
    loaded.completeOnTimeout(false, LOAD_WAIT_SECONDS, TimeUnit.SECONDS);
    load.run();
  }

  /// Handles the end of a partition loop. Unless this node has closed the partition, the loop ended
  /// because the partition was taken over or is sealed.
  private void ended(Storage storage, QueuePartition one, Decision by, Partition partition) {
    if (!one.slot().isOpen(partition)) {
      return;
    }
    if (partition.seal().isPresent()) {
      whenSealed.accept(one, partition);
    } else {
      assignment().takenOver(one, by, storage, "the partition was taken over");
    }
  }
}
