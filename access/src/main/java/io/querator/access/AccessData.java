package io.querator.access;

import static java.util.Objects.requireNonNull;

import io.querator.access.AccessRecord.Affinity;
import io.querator.access.AccessRecord.FirstStart;
import io.querator.access.AccessWriter.Written;
import io.querator.access.Asking.Who;
import io.querator.storage.AccessChange;
import io.querator.storage.AccessLog;
import io.querator.storage.StorageException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the cluster's access data in memory and applies the changes of other nodes. Thread-safe.
///
/// Reads and writes have separate threads, so that neither waits for the other's database call.
public final class AccessData implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AccessData.class);

  private static final Duration READ = Duration.ofMillis(500);
  private static final long CATCH_UP_MILLIS = 20;
  private static final Duration CATCH_UP = Duration.ofSeconds(2);
  private static final Duration TELL = Duration.ofSeconds(1);
  private static final Duration WRITE = Duration.ofSeconds(15);
  private static final Duration TIDY = Duration.ofHours(1);
  private static final Duration KEPT = Duration.ofDays(1);
  private static final int WRITES_MAX = 1_000;

  private final AccessLog storage;
  private final Supplier<List<OtherNode>> others;
  private final AccessHistory history = new AccessHistory();
  private final AccessReader reader;
  private final AccessWriter writer;
  private final SecureRandom random = new SecureRandom();
  private final KeyUses uses;
  private final InstantSource clock;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> loaded = new CompletableFuture<>();
  private volatile Runnable whenLost = () -> {};

  /// The future that callers of [#catchUp] share for the next read, or null if none is scheduled.
  private final AtomicReference<@Nullable CompletableFuture<Boolean>> asked =
      new AtomicReference<>();

  private final ScheduledExecutorService reading =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("access-reader").daemon().factory());
  private final ExecutorService writing =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(WRITES_MAX),
          Thread.ofPlatform().name("access-writer").daemon().factory());

  /// @param others returns the other nodes of the cluster
  public AccessData(AccessLog storage, Supplier<List<OtherNode>> others, InstantSource clock) {
    this.storage = requireNonNull(storage, "storage");
    this.others = requireNonNull(others, "others");
    this.clock = requireNonNull(clock, "clock");
    reader = new AccessReader(storage, history, clock, () -> whenLost.run());
    writer = new AccessWriter(storage, history, reader, this::asking);
    uses = new KeyUses(storage, clock);
  }

  /// Starts polling the database for changes.
  ///
  /// @return a future that completes when the initial load has finished
  public CompletableFuture<?> start() {
    every(Duration.ZERO, READ, this::readOn);
    every(READ, READ, this::readDamaged);
    every(KeyUses.INTERVAL, KeyUses.INTERVAL, uses::write);
    every(TIDY, TIDY, () -> storage.tidy(clock.instant().minus(KEPT)));
    return loaded;
  }

  private void every(Duration first, Duration interval, Runnable task) {
    reading.scheduleWithFixedDelay(
        () -> {
          try {
            task.run();
          } catch (StorageException.Unavailable e) {
            log.atDebug().setCause(e).log("cannot refresh access data: storage unavailable");
          } catch (RuntimeException e) {
            log.atError().setCause(e).log("failed to refresh users, roles and API keys");
          }
        },
        first.toMillis(),
        interval.toMillis(),
        TimeUnit.MILLISECONDS);
  }

  private void readOn() {
    AccessChange known = history.newest();
    reader.readOn();
    loaded.complete(true);
    if (!Objects.equals(history.newest(), known)) {
      changed();
    }
  }

  private void readDamaged() {
    if (reader.readDamaged()) {
      changed();
    }
  }

  /// Returns the first records that cannot be read.
  public List<DamagedRecord> damaged() {
    return history.damaged().stream().limit(AccessReader.DAMAGED_MAX).toList();
  }

  /// Whether the initial load has finished.
  public boolean isLoaded() {
    return loaded.isDone();
  }

  public AccessBook book() {
    return history.book();
  }

  /// Returns the revision up to which this node has applied all changes.
  public long revision() {
    return history.revision();
  }

  public KeyUses uses() {
    return uses;
  }

  /// Registers a listener that runs after each change, on the thread that delivered the change. It
  /// must return quickly.
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /// Sets what to do when the database turns out to have lost changes; it must be quick.
  public void onLoss(Runnable listener) {
    whenLost = listener;
  }

  private void changed() {
    listeners.forEach(Runnable::run);
  }

  /// Blocks until the latest changes have been read. Callers within 20 ms share one read, so that
  /// requests with invalid keys put almost no load on the database.
  ///
  /// @return whether the read succeeded in time
  public boolean catchUp(Duration timeout) {
    CompletableFuture<Boolean> mine = new CompletableFuture<>();
    CompletableFuture<Boolean> there = asked.compareAndExchange(null, mine);
    CompletableFuture<Boolean> next = there == null ? mine : there;
    try {
      if (there == null) {
        reading.schedule(this::readForAll, CATCH_UP_MILLIS, TimeUnit.MILLISECONDS);
      }
      return next.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException | RejectedExecutionException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void readForAll() {
    CompletableFuture<Boolean> waiting = requireNonNull(asked.getAndSet(null));
    try {
      readOn();
      waiting.complete(true);
    } catch (RuntimeException e) {
      log.atDebug().setCause(e).log("the access data cannot be read now");
      waiting.complete(false);
    }
  }

  /// Applies changes that another node has written.
  ///
  /// @return the revision up to which this node has all changes
  public long hear(List<AccessChange> changes) {
    long known = history.hear(changes);
    changed();
    return known;
  }

  /// Evaluates a call, stores its changes, and waits up to a second for the other nodes to get
  /// them.
  ///
  /// @throws AccessRefusal if the call is rejected
  /// @throws StorageException.Unavailable if the database is unavailable. The outcome is unknown
  <A> A change(Who who, Function<Asking, Decision<A>> call) {
    checkFirst(who, call);
    Written<A> written = written(who, call);
    if (!written.changes().isEmpty()) {
      changed();
      tellOthers(written.changes());
      eraseDeleted(written.changes());
    }
    return written.answer();
  }

  /// See [AccessLog#erase]. The deletions are already stored, so a failure does not fail the call.
  private void eraseDeleted(List<AccessChange> changes) {
    try {
      for (AccessKind kind : AccessKind.values()) {
        changes.stream()
            .filter(change -> change.record() == null && change.kind().equals(kind.text()))
            .map(AccessChange::id)
            .gather(Gatherers.windowFixed(AccessLog.ERASED_MAX))
            .forEach(ids -> storage.erase(kind.text(), ids, changes.getFirst().revision()));
      }
    } catch (StorageException e) {
      log.atWarn()
          .setCause(e)
          .log(
              "cannot erase the old versions of deleted access records; they are removed after a day");
    }
  }

  /// Evaluates a read-only call.
  <A> A read(Who who, Function<Asking, A> call) {
    return call.apply(asking(who));
  }

  /// Evaluates a call on the caller's thread first, so that rejected calls do not occupy the
  /// writer. If a rejection depends on records that may be stale, it catches up and checks again.
  private <A> void checkFirst(Who who, Function<Asking, Decision<A>> call) {
    Asking asking = asking(who);
    try {
      history.decide(_ -> call.apply(asking));
    } catch (AccessRefusal e) {
      if (!asking.looked() || !catchUp(CATCH_UP)) {
        throw e;
      }
      history.decide(_ -> call.apply(asking(who)));
    }
  }

  private Asking asking(Who who) {
    return new Asking(book(), who, clock.instant(), random);
  }

  private <A> Written<A> written(Who who, Function<Asking, Decision<A>> call) {
    try {
      return writing
          .submit(() -> writer.write(who, call))
          .get(WRITE.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case AccessRefusal refusal -> throw refusal;
        case StorageException failure -> throw failure;
        case null, default -> throw new IllegalStateException("deciding a call failed", e);
      }
    } catch (TimeoutException | RejectedExecutionException e) {
      throw new StorageException.Unavailable("the access data cannot be written now", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StorageException.Unavailable("interrupted while the access data are written", e);
    }
  }

  private void tellOthers(List<AccessChange> changes) {
    CompletableFuture<?>[] told =
        others.get().stream()
            .map(node ->
                CompletableFuture.runAsync(
                    () -> tell(node, changes), task -> Thread.ofVirtual().start(task)))
            .toArray(CompletableFuture[]::new);
    CompletableFuture.allOf(told)
        .completeOnTimeout(null, TELL.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(failure -> {
          log.atWarn().setCause(failure).log("failed to send an access change to another node");
          return null;
        })
        .join();
  }

  /// Sends the changes to a node, followed by any earlier changes that the node has missed, for
  /// example because it cannot reach the database.
  private void tell(OtherNode node, List<AccessChange> changes) {
    long newest = changes.getLast().revision();
    long known = node.tell(changes, TELL).orElse(newest);
    while (known < newest) {
      List<AccessChange> missing = storage.after(known, AccessReader.PAGE);
      long now = missing.isEmpty() ? newest : node.tell(missing, TELL).orElse(newest);
      if (now <= known) {
        return; // The node will read the rest from the database.
      }
      known = now;
    }
  }

  /// Records the first start with authentication enabled, unless a node has already done so.
  ///
  /// @param key the initial key, which gets all permissions if this node is first, or null for none
  /// @return the record of the first start, which may be another node's
  /// @throws StorageException.Unavailable if the database is unavailable
  public FirstStart begin(String node, @Nullable String key) {
    return change(Who.NODE, asking -> KeyCalls.first(node, key, asking));
  }

  /// Saves a storage's affinity. The caller must have checked the permission.
  ///
  /// @throws StorageException.Unavailable if the database is unavailable. The outcome is unknown
  public void saveAffinity(String storage, double affinity) {
    var _ = change(Who.NODE, _ -> Decision.done(Edit.put(new Affinity(storage, affinity))));
  }

  /// Generates a key for [#begin], without storing it.
  public String newKey() {
    return KeyText.create("admin", random);
  }

  @Override
  public void close() {
    reading.shutdownNow();
    writing.shutdownNow();
  }
}
