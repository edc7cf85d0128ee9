package io.querator.service.catalog;

import static io.querator.service.catalog.QueueUpdater.all;

import io.querator.cluster.NodeId;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.thread.Backoff;
import io.querator.service.thread.ServiceThread;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.QueueRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this node's [Queues] up to date with the catalogue. It reads the definitions that any node
/// has changed, and passes them to the [QueueUpdater].
///
/// It learns of a change in one of three ways:
///
/// - This node has made the change, and calls [#changedHere] or [#mayHaveChanged].
/// - Another node has announced the change, which leads to [#changedElsewhere].
/// - A check of all queues' versions finds it. The check runs periodically after [#start], and on
///   demand through [#checkAll] and [#catchUp()].
///
/// The definition is read from the catalogue after each change, and these reads run one after
/// another, so the last of several changes wins. The results are applied on the [ServiceThread].
/// The reads run on other threads, because a slow first storage must not delay the partitions of
/// other storages.
public final class CatalogueFollower {
  private static final Duration CATCH_UP_PAUSE = Duration.ofMillis(20);
  private static final Duration FAILURE_LOG = Duration.ofSeconds(10);

  /// The reads of single names share a few connections with takeovers, and must leave some free.
  private static final int NAME_READS_MAX = 2;

  private static final Logger log = LoggerFactory.getLogger(CatalogueFollower.class);

  private final ServiceThread thread;
  private final Catalogue catalogue;
  private final Queues queues;
  private final QueueUpdater updater;
  private final StoredPartitions stored;
  private final InstantSource clock;
  private final CataloguePeers peers;
  private final Duration lateWrites;
  private final RevertedDefinitions reverted;
  private Instant failureLogged = Instant.EPOCH;

  private final SharedRead checks;
  private final SharedRead catchUps;
  private final Semaphore nameReads = new Semaphore(NAME_READS_MAX, true);

  /// The queues that a version check has found outdated, and whose definitions are being read.
  private final Map<String, Reload> outdated = new HashMap<>();

  /// The versions with which all queues agreed in the last check, or null if this node has applied
  /// any other read since then.
  private @Nullable Map<String, Long> agreed;

  /// @param version the version that the check has found, or null if the queue was deleted
  private record Reload(@Nullable Long version, CompletableFuture<Followed> followed) {}

  /// The unfinished work, such as opening partitions, that each queue's last change has caused.
  private final Map<String, CompletableFuture<?>> pendingWork = new ConcurrentHashMap<>();

  /// Completes when the catalogue has been read for the first time.
  private final CompletableFuture<Boolean> known = new CompletableFuture<>();

  /// @param lateWrites how long a change with an unknown outcome may take to appear in the database
  public CatalogueFollower(
      ServiceThread thread,
      Catalogue catalogue,
      Queues queues,
      QueueUpdater updater,
      StoredPartitions stored,
      InstantSource clock,
      CataloguePeers peers,
      Duration lateWrites,
      RevertedDefinitions reverted) {
    this.reverted = reverted;
    this.thread = thread;
    this.catalogue = catalogue;
    this.queues = queues;
    this.updater = updater;
    this.stored = stored;
    this.clock = clock;
    this.lateWrites = lateWrites;
    this.peers = peers;
    checks = new SharedRead(thread::run, this::checkOnce);
    catchUps = new SharedRead(start -> thread.runAfter(CATCH_UP_PAUSE, start), this::catchUpOnce);
  }

  /// The result of applying a change from the catalogue.
  ///
  /// @param here completes when every new partition has been opened or has failed to open, and the
  ///   open partitions have received the new settings
  /// @param confirmations see [CataloguePeers#announce]. Empty if another node has made the change
  /// @param done completes after both, when the removed partitions are gone
  public record Followed(
      CompletableFuture<?> here,
      Map<NodeId, CompletableFuture<Boolean>> confirmations,
      CompletableFuture<?> done) {}

  /// Reads the whole catalogue, retrying until that succeeds, and opens this node's partitions.
  /// From then on, it checks periodically for changes that other nodes have made.
  ///
  /// @return completes when each of this node's partitions has been opened or has failed to open.
  ///   It does not wait for the partitions of other nodes
  public CompletableFuture<?> start() {
    CompletableFuture<Boolean> loaded = new CompletableFuture<>();
    read(thread::readCatalogue, this::readAll, contents -> loaded(contents, loaded));
    checkPeriodically();
    return loaded;
  }

  private void checkPeriodically() {
    Duration interval = CatalogueChecks.interval(peers.others().size() + 1, queues.all().size());
    thread.runOnBeat(interval, () -> checkAll().thenRun(this::checkPeriodically));
  }

  /// Completes when the catalogue has been read for the first time.
  public CompletableFuture<?> whenQueuesKnown() {
    return known;
  }

  /// @param damaged the cause of each damaged definition, by the name of its queue
  private record Contents(List<QueueRecord> records, Map<String, String> damaged) {}

  /// [Catalogue#queues] leaves out damaged definitions, whose queues must not seem to be deleted.
  private Contents readAll() {
    List<QueueRecord> records = new ArrayList<>(catalogue.queues());
    Set<String> others = new HashSet<>(catalogue.versions().keySet());
    records.forEach(record -> others.remove(record.name()));
    Map<String, String> damaged = new HashMap<>();
    for (String name : others) {
      try {
        catalogue.queue(name).ifPresent(records::add);
      } catch (StorageException.DamagedDefinition e) {
        damaged.put(name, String.valueOf(e.getMessage()));
      }
    }
    return new Contents(records, damaged);
  }

  private void loaded(Contents contents, CompletableFuture<Boolean> loaded) {
    // The early time makes the first version check announce the damage to the other nodes.
    contents.damaged().forEach((name, cause) -> queues.damaged().add(name, cause, Instant.EPOCH));
    updater.load(contents.records()).thenRun(() -> loaded.complete(true));
    known.complete(true);
  }

  // All queues

  /// Reads the versions of all queues, and starts to reload the queues that have changed.
  ///
  /// @return completes when a read that began after this call has returned the versions
  public CompletableFuture<?> checkAll() {
    return checks.request();
  }

  private CompletableFuture<?> checkOnce(CompletableFuture<Boolean> checked) {
    read(
        thread::runInBackground,
        catalogue::versions,
        versions -> {
          if (queues.isLoaded() && !versions.equals(agreed)) {
            followOutdated(versions);
            agreed = outdated.isEmpty() ? versions : null;
          }
          checked.complete(true);
        });
    return checked;
  }

  private void followOutdated(Map<String, Long> versions) {
    for (ServedQueue queue : List.copyOf(queues.all())) {
      Long version = versions.get(queue.name());
      if (version == null || version != queue.record().version()) {
        followOutdated(queue.name(), version);
      }
    }
    queues.damaged().names().forEach(name -> followOutdated(name, versions.get(name)));
    for (String name : versions.keySet()) {
      if (queues.find(name) == null) {
        followOutdated(name, versions.get(name));
      }
    }
  }

  /// Compares the whole definitions of all queues with the catalogue. After a failover, a version
  /// that this node knows may have been used again for another change.
  public void rereadAll() {
    read(
        thread::readCatalogue,
        catalogue::queues,
        records -> {
          if (queues.isLoaded()) {
            agreed = null;
            records.forEach(record -> apply(record.name(), Optional.of(record)));
          }
        });
  }

  /// Looks for definitions that were damaged without a change of their versions.
  ///
  /// @param readable the result of [Catalogue#queues]
  void checkForDamage(List<QueueRecord> readable) {
    Set<String> names = readable.stream().map(QueueRecord::name).collect(Collectors.toSet());
    for (ServedQueue queue : queues.all()) {
      if (!names.contains(queue.name())) {
        var _ = changedElsewhere(queue.name());
      }
    }
  }

  /// Reloads a queue unless that is already in progress for this version. A slow read can outlast
  /// several checks, but it may miss a version that was stored after it began.
  private void followOutdated(String name, @Nullable Long version) {
    Reload running = outdated.get(name);
    if (running == null || !Objects.equals(running.version(), version)) {
      Reload reload = new Reload(version, changedElsewhere(name));
      outdated.put(name, reload);
      reload.followed().whenComplete((_, _) -> thread.run(() -> outdated.remove(name, reload)));
    }
  }

  /// Like [#checkAll], but for calls that name an unknown queue. Many such calls share one check,
  /// so that requests with wrong queue names put almost no load on the database.
  ///
  /// @return completes when this node knows every change that was stored before the call
  public CompletableFuture<?> catchUp() {
    return catchUps.request();
  }

  /// Checks the catalogue for queues that this node does not know yet, because another node has
  /// just created them. Blocks.
  ///
  /// @return true if this node now knows every queue that existed at the time of the call, or false
  ///   if the timeout has passed first
  public boolean catchUp(Duration timeout) {
    try {
      catchUp().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException("what is read is a value", e);
    }
  }

  private CompletableFuture<?> catchUpOnce(CompletableFuture<Boolean> caughtUp) {
    // The callback runs on the service thread, right after the check has filled `outdated`.
    return checkAll()
        .thenRun(() ->
            all(outdated.values().stream().map(Reload::followed).toList())
                .whenComplete((_, failure) -> {
                  if (failure == null) {
                    caughtUp.complete(true);
                  } else {
                    var _ = catchUp().thenRun(() -> caughtUp.complete(true));
                  }
                }));
  }

  // Single queues

  /// Looks for one name in the catalogue, which costs the same for any number of queues.
  ///
  /// @return false if the queue exists, or if that cannot be determined within `timeout`
  public boolean isAbsent(String queue, Duration timeout) {
    return confirms(queue, Optional::isEmpty, timeout);
  }

  /// Like [#isAbsent], but returns whether the catalogue has the definition that this node uses.
  public boolean isCurrent(ServedQueue queue, Duration timeout) {
    return confirms(queue.name(), found -> found.equals(Optional.of(queue.record())), timeout);
  }

  private boolean confirms(
      String queue, Predicate<Optional<QueueRecord>> expected, Duration timeout) {
    return CompletableFuture.supplyAsync(
            () -> readsAs(queue, expected, timeout), thread::runInBackground)
        .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
        .join();
  }

  private boolean readsAs(
      String queue, Predicate<Optional<QueueRecord>> expected, Duration timeout) {
    try {
      if (!nameReads.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        return false;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
    try {
      return expected.test(catalogue.queue(queue));
    } catch (StorageException e) {
      thread.run(() -> failed(e));
      return false;
    } finally {
      nameReads.release();
    }
  }

  /// A queue whose definition has to be reloaded.
  ///
  /// @param here whether this node has made the change, and must announce it to the other nodes
  /// @param dropCandidates the partitions to drop if the reloaded definition does not contain them
  private record Change(String queue, boolean here, List<PartitionRecord> dropCandidates) {}

  /// Reloads a queue that another node has changed.
  ///
  /// @return the same as [#changedHere(String)]
  public CompletableFuture<Followed> changedElsewhere(String queue) {
    return follow(new Change(queue, false, List.of()));
  }

  /// Like [#changedElsewhere], for a node that waits for the confirmation of its change.
  ///
  /// @return completes when the resulting work, such as opening new partitions, is done, or after
  ///   `timeout`. It says whether this node has the new definition, even if a partition is still
  ///   busy or down. If the catalogue is unavailable, this class logs that, and keeps retrying
  public CompletableFuture<Boolean> hear(String queue, Duration timeout) {
    CompletableFuture<Followed> followed = changedElsewhere(queue);
    return followed
        .thenCompose(Followed::done)
        .exceptionallyCompose(e ->
            e.getCause() instanceof StorageException.Unavailable
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(e))
        .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .thenApply(_ -> followed.state() == Future.State.SUCCESS);
  }

  /// Reloads a queue that this node has changed in the catalogue, and announces the change to the
  /// other nodes. If the catalogue cannot be read, it keeps retrying in the background.
  ///
  /// @return completes when the change has been applied on this node, with the work that is still
  ///   in progress. It fails with a [StorageException] if the first read fails
  public CompletableFuture<Followed> changedHere(String queue) {
    return changedHere(queue, List.of());
  }

  /// Like [#changedHere(String)], for a change that may have removed partitions.
  ///
  /// @param dropCandidates the partitions to drop if the reloaded definition does not contain them
  public CompletableFuture<Followed> changedHere(
      String queue, List<PartitionRecord> dropCandidates) {
    return follow(new Change(queue, true, dropCandidates));
  }

  /// Like [#changedHere(String, List)], for a change whose outcome is unknown. The write may still
  /// be on its way to the database, so no partition is dropped until `lateWrites` has passed.
  void mayHaveChanged(String queue, List<PartitionRecord> dropCandidates) {
    var _ = changedHere(queue);
    thread.runAfter(
        lateWrites,
        () -> {
          var _ = changedHere(queue, dropCandidates);
        });
  }

  private CompletableFuture<Followed> follow(Change change) {
    CompletableFuture<Followed> followed = new CompletableFuture<>();
    Supplier<Supplier<Followed>> query =
        () -> {
          try {
            Optional<QueueRecord> record = catalogue.queue(change.queue());
            return () -> apply(change, record);
          } catch (StorageException.DamagedDefinition e) {
            return () -> {
              CompletableFuture<?> closed =
                  updater.suspend(change.queue(), String.valueOf(e.getMessage()));
              return new Followed(closed, Map.of(), closed);
            };
          } catch (StorageException e) {
            followed.completeExceptionally(e);
            throw e;
          }
        };
    read(
        thread::readCatalogue,
        query,
        update -> {
          agreed = null;
          followed.complete(update.get());
        });
    return followed;
  }

  private Followed apply(Change change, Optional<QueueRecord> record) {
    List<PartitionRecord> orphans =
        change.dropCandidates().stream()
            .filter(p -> record.isEmpty() || !hasKey(record.get(), p))
            .toList();
    CompletableFuture<?> here = apply(change.queue(), record);
    Map<NodeId, CompletableFuture<Boolean>> confirmations =
        change.here() ? peers.announce(change.queue()) : Map.of();
    // Drop the orphans only after their partition loops have ended on all nodes.
    CompletableFuture<?> everywhere = all(List.of(here, all(List.copyOf(confirmations.values()))));
    return new Followed(here, confirmations, everywhere.thenCompose(_ -> stored.drop(orphans)));
  }

  private static boolean hasKey(QueueRecord record, PartitionRecord partition) {
    return record.partitions().stream().anyMatch(p -> p.key().equals(partition.key()));
  }

  private CompletableFuture<?> apply(String name, Optional<QueueRecord> record) {
    ServedQueue there = queues.find(name);
    List<CompletableFuture<?>> work = new ArrayList<>();
    if (there != null && record.isPresent()) {
      reverted.reportIfReverted(there.record(), record.get());
      if (there.isDefinedBy(record.get())
          && RevertedDefinitions.isOlder(record.get(), there.record())) {
        work.add(supersede(there.record()));
      }
    }
    work.addAll(updater.apply(name, record));
    if (work.isEmpty()) {
      // A version check may have applied the change already, and its work may still be running.
      return pendingWork.getOrDefault(name, all(work));
    }
    CompletableFuture<?> done = all(work);
    pendingWork.put(name, done);
    var _ = done.whenComplete((_, _) -> pendingWork.remove(name, done));
    return done;
  }

  /// Puts a reverted definition into force, see [RevertedDefinitions].
  ///
  /// @return completes when that is done on all nodes
  private CompletableFuture<?> supersede(QueueRecord lost) {
    CompletableFuture<Boolean> stored = new CompletableFuture<>();
    retry(thread::runInBackground, 1, () -> reverted.supersede(lost) && stored.complete(true));
    return stored.thenCompose(_ -> changedHere(lost.name())).thenCompose(Followed::done);
  }

  /// Runs `query` until it succeeds, and passes its result to `then` on the service thread.
  private <T> void read(Executor executor, Supplier<T> query, Consumer<T> then) {
    retry(
        executor,
        1,
        () -> {
          T result = query.get();
          thread.run(() -> then.accept(result));
          return true;
        });
  }

  /// Repeats `step` with a backoff while it returns false or the catalogue is unavailable.
  private void retry(Executor executor, int attempt, BooleanSupplier step) {
    executor.execute(() -> {
      try {
        if (step.getAsBoolean()) {
          return;
        }
      } catch (StorageException e) {
        thread.run(() -> failed(e));
      }
      thread.runAfter(Backoff.STORAGE.after(attempt), () -> retry(executor, attempt + 1, step));
    });
  }

  private void failed(StorageException cause) {
    if (failureLogged.plus(FAILURE_LOG).isBefore(clock.instant())) {
      failureLogged = clock.instant();
      log.atWarn().setCause(cause).log("cannot read queue definitions from the first storage");
    }
  }
}
