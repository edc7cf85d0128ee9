package io.querator.node;

import io.querator.node.check.ClusterChecks;
import io.querator.node.config.StorageSettings;
import io.querator.storage.StorageException;
import io.querator.storage.database.Database;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A storage that a background thread opens as soon as it is reachable. Thread-safe.
final class LateDatabase implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LateDatabase.class);
  private static final Duration PAUSE = Duration.ofMillis(500);

  /// The retry delay for errors that need an operator. Frequent failed logins may lock an account.
  private static final Duration LONG_PAUSE = Duration.ofSeconds(10);

  private static final Duration TOLD_EVERY = Duration.ofSeconds(10);

  private final StorageSettings settings;
  private final Supplier<Database> opener;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final CompletableFuture<Boolean> settled = new CompletableFuture<>();
  private volatile @Nullable StorageException refusal;
  private volatile @Nullable StorageException problem;
  private volatile Supplier<Database> source = this::connected;

  /// Completes exceptionally if this object is closed before the database has been opened.
  private final CompletableFuture<Database> database = new CompletableFuture<>();

  LateDatabase(StorageSettings settings, Supplier<Database> opener) {
    this.settings = settings;
    this.opener = opener;
  }

  LateDatabase start() {
    Thread.ofVirtual().name("storage-" + settings.name()).start(this::run);
    return this;
  }

  StorageSettings settings() {
    return settings;
  }

  /// Completes with true once the storage is open, or with false on an error that needs an
  /// operator.
  CompletableFuture<Boolean> settled() {
    return settled;
  }

  /// Returns the last attempt's error if an operator must fix it, and otherwise null.
  @Nullable StorageException refusal() {
    return refusal;
  }

  /// Returns the error of the last attempt to open the storage, or null if there was none.
  @Nullable StorageException problem() {
    return problem;
  }

  /// From now on, [#opened] returns a database that is unavailable unless it is the cluster's.
  void guardWith(ClusterChecks checks) {
    source = checks.guard(settings.name(), this::connected);
  }

  /// @throws StorageException.Unavailable if it is not open yet
  Database opened() {
    return source.get();
  }

  private Database connected() {
    if (database.state() == Future.State.SUCCESS) {
      return database.resultNow();
    }
    StorageException why = problem;
    String message =
        why == null
            ? "storage " + settings.name() + " is not open yet"
            : String.valueOf(why.getMessage());
    throw new StorageException.Unavailable(message, why);
  }

  /// Queries whether this storage holds any queue definitions. Blocks.
  ///
  /// @throws StorageException.Unavailable if the storage is unreachable
  boolean definesQueues() {
    return !opened().catalogue().versions().isEmpty();
  }

  private void run() {
    long toldAt = 0;
    while (closing.getCount() > 0) {
      try {
        opened(opener.get());
        return;
      } catch (StorageException e) {
        problem = e;
        boolean mustAct = !(e instanceof StorageException.Unavailable);
        refusal = mustAct ? e : null;
        if (mustAct) {
          settled.complete(false);
        }
        long now = System.nanoTime();
        if (toldAt == 0 || now - toldAt >= TOLD_EVERY.toNanos()) {
          toldAt = now;
          (mustAct ? log.atError() : log.atWarn())
              .addKeyValue("storage", settings.name())
              .addKeyValue("problem", e.getMessage())
              .log("storage cannot be reached, retrying");
        }
      }
      if (!pause()) {
        return;
      }
    }
  }

  /// @return false if this object was closed or the thread was interrupted
  private boolean pause() {
    Duration time = refusal == null ? PAUSE : LONG_PAUSE;
    try {
      return !closing.await(time.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void opened(Database open) {
    if (!database.complete(open)) {
      open.close();
      return;
    }
    boolean waitedFor = problem != null;
    problem = null;
    refusal = null;
    settled.complete(true);
    if (waitedFor) {
      log.atInfo().addKeyValue("storage", settings.name()).log("storage is open");
    }
  }

  @Override
  public void close() {
    closing.countDown();
    if (!database.completeExceptionally(new IllegalStateException("closed"))
        && database.state() == Future.State.SUCCESS) {
      database.resultNow().close();
    }
  }
}
