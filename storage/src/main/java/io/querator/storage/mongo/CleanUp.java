package io.querator.storage.mongo;

import com.mongodb.MongoException;
import com.mongodb.client.model.Filters;
import io.querator.storage.mongo.connection.History;
import io.querator.storage.state.KeyEntry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.bson.BsonBinary;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes in the background, in commit order, the documents that a partition's turns removed and
/// its obsolete log records. Counts join the same queue, so nothing is deleted during a count.
/// Other reads delay only the deletions of the turns that were committed after they began.
///
/// This needs no fencing. It deletes only what a committed turn removed, so any node can safely
/// repeat it at any time. Thread-safe. At most one background thread runs, and none while there is
/// no work.
final class CleanUp {
  private static final Logger log = LoggerFactory.getLogger(CleanUp.class);

  /// Commits wait while more than this many positions are pending deletion.
  static final int WAITING_MAX = 1_000_000;

  /// Ids in one request.
  private static final int DELETED_AT_ONCE = 10_000;

  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);
  private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(1);

  private sealed interface Job {
    record Delete(Removal removal) implements Job {}

    record Scan(FutureTask<?> task) implements Job {}
  }

  private final Documents documents;
  private final PartitionLog records;
  private final StoreDependencies dependencies;

  /// Supplies the bounds of the committed data. Replaced when a new epoch starts.
  private volatile Supplier<Bounds> bounds;

  // Guarded by this
  private final Deque<Job> jobs = new ArrayDeque<>();

  /// For each read in progress, the last turn before it began.
  private final PriorityQueue<Long> reads = new PriorityQueue<>();

  private long waiting;
  private long last;
  private long trimmed = -1;
  private boolean running;
  private boolean closed;
  private boolean sweepWanted = true;

  /// Whether some payload does not fit into one document.
  private volatile boolean parts;

  // Used only by the background thread
  private long sweptAt;
  private boolean failing;

  /// @param last the number of the last log record
  /// @param removals committed removals whose documents may not have been deleted yet
  /// @param bounds supplies the current bounds of the committed data
  CleanUp(
      Documents documents,
      StoreDependencies dependencies,
      long last,
      List<Removal> removals,
      Supplier<Bounds> bounds) {
    this.documents = documents;
    this.records = new PartitionLog(documents);
    this.dependencies = dependencies;
    this.last = last;
    this.bounds = bounds;
    removals.forEach(this::add);
  }

  private void add(Removal removal) {
    jobs.add(new Job.Delete(removal));
    waiting += removal.positions().length;
  }

  /// Starts the background work. Call this once the partition is open.
  void begin() {
    synchronized (this) {
      startIfIdle();
    }
  }

  /// Queues the removal of the turn that was just committed as log record `number`.
  void follow(long number, Removal removal) {
    synchronized (this) {
      last = number;
      if (!removal.isEmpty()) {
        add(removal);
      }
      if (!jobs.isEmpty() || isTrimDue()) {
        startIfIdle();
      }
    }
  }

  /// Runs `task` after the pending deletions. Nothing is deleted while it runs.
  void scan(FutureTask<?> task) {
    synchronized (this) {
      if (!closed) {
        jobs.add(new Job.Scan(task));
        startIfIdle();
        return;
      }
    }
    task.cancel(false);
  }

  /// Runs `read`, which must obtain its [View] itself, and keeps the documents of that view until
  /// it returns. Otherwise a record that a turn replaces meanwhile would seem to be missing,
  /// because the old version is deleted and the new one is beyond the view.
  <T> T whileReading(Supplier<T> read) {
    Long turn;
    synchronized (this) {
      turn = last;
      reads.add(turn);
    }
    try {
      return read.get();
    } finally {
      synchronized (this) {
        boolean hasWaited = mustWait(jobs.peek());
        reads.remove(turn);
        if (hasWaited && !mustWait(jobs.peek())) {
          startIfIdle();
        }
      }
    }
  }

  private boolean mustWait(@Nullable Job job) {
    Long oldest = reads.peek();
    return oldest != null && job instanceof Job.Delete(var removal) && removal.turn() > oldest;
  }

  /// Schedules a sweep for documents left by failed turns.
  void wantSweep() {
    synchronized (this) {
      sweepWanted = true;
      startIfIdle();
    }
  }

  /// Records that the same owner started a new epoch with the log record `number`.
  void raised(long number, Supplier<Bounds> now) {
    bounds = now;
    synchronized (this) {
      last = number;
      sweepWanted = true;
      startIfIdle();
    }
  }

  /// Returns the committed removals that are still pending deletion.
  List<Removal> removals() {
    synchronized (this) {
      List<Removal> removals = new ArrayList<>(jobs.size());
      for (Job job : jobs) {
        if (job instanceof Job.Delete(var removal)) {
          removals.add(removal);
        }
      }
      return removals;
    }
  }

  /// The removals of all turns up to this number have been deleted.
  long cleaned() {
    synchronized (this) {
      for (Job job : jobs) {
        if (job instanceof Job.Delete(var removal)) {
          return removal.turn() - 1;
        }
      }
      return last;
    }
  }

  /// Whether a turn may be written now. Cancels a count that holds up too many deletions.
  boolean hasRoom() {
    synchronized (this) {
      if (waiting <= WAITING_MAX) {
        return true;
      }
      if (jobs.peek() instanceof Job.Scan(var task)) {
        task.cancel(true);
      }
      return false;
    }
  }

  /// Stops, and leaves the pending deletions to the next owner.
  void close() {
    synchronized (this) {
      closed = true;
      for (Job job : jobs) {
        if (job instanceof Job.Scan(var task)) {
          task.cancel(true);
        }
      }
    }
  }

  boolean hasWork() {
    synchronized (this) {
      return running || (!closed && !jobs.isEmpty());
    }
  }

  private boolean isTrimDue() {
    return Math.min(cleaned(), last - 1) - trimmed >= dependencies.trimEvery();
  }

  private void startIfIdle() {
    if (!running && !closed) {
      running = true;
      dependencies.background().execute(this::run);
    }
  }

  private void run() {
    while (true) {
      Job job;
      RuntimeException failure = null;
      synchronized (this) {
        job = jobs.peek();
        if (closed || mustWait(job) || (job == null && !isTrimDue() && !sweepWanted)) {
          running = false;
          return;
        }
      }
      dependencies.cleaning().acquireUninterruptibly();
      try {
        work(job);
        failing = false;
      } catch (History.ChangedException e) {
        // The turns behind these removals may be lost. The next opening repeats the removals of the
        // turns that survived.
        close();
      } catch (MongoException | IllegalStateException e) {
        failure = e;
      } finally {
        dependencies.cleaning().release();
      }
      if (failure != null) {
        failed(failure);
      }
    }
  }

  private void work(@Nullable Job job) {
    switch (job) {
      case Job.Scan(var task) -> {
        task.run();
        // Clear the interrupt that cancelling a count leaves on this thread.
        Thread.interrupted();
        done(1, 0);
      }
      case Job.Delete _ -> {
        delete();
        trim();
      }
      case null -> {
        sweep();
        trim();
      }
    }
  }

  /// Pauses before the job is retried. Only the first failure in a row is logged.
  private void failed(RuntimeException e) {
    synchronized (this) {
      if (closed) {
        return;
      }
    }
    if (!failing) {
      log.atWarn().setCause(e).log("cannot delete the documents of removed items; retrying");
    }
    failing = true;
    dependencies.pause().accept(PAUSE_AFTER_FAILURE);
  }

  private void done(int count, int positions) {
    synchronized (this) {
      for (int i = 0; i < count; i++) {
        jobs.remove();
      }
      waiting -= positions;
    }
  }

  private void delete() {
    List<Removal> next = next();
    List<Object> ids = new ArrayList<>();
    List<Bson> keys = new ArrayList<>();
    int positions = 0;
    for (Removal removal : next) {
      positions += removal.positions().length;
      for (long position : removal.positions()) {
        ids.add(position);
      }
      for (long lease : removal.leases()) {
        ids.add(Ids.lease(lease));
      }
      if (!removal.keys().isEmpty()) {
        keys.add(keysOf(removal));
      }
    }
    ids.addAll(StateDocuments.outdated(documents, next));
    ids.stream()
        .gather(Gatherers.windowFixed(DELETED_AT_ONCE))
        .forEach(some -> documents.delete(Filters.in("_id", some)));
    if (!keys.isEmpty()) {
      documents.delete(Filters.or(keys));
    }
    if (positions > 0 && parts) {
      new Sweep(documents, bounds.get()).parts();
    }
    done(next.size(), positions);
  }

  /// How much of a payload goes into one document.
  int partBytes() {
    return dependencies.partBytes();
  }

  /// An item is about to be written whose payload does not fit into one document.
  void expectParts() {
    parts = true;
  }

  private List<Removal> next() {
    synchronized (this) {
      List<Removal> next = new ArrayList<>();
      int positions = 0;
      for (Job job : jobs) {
        if (!(job instanceof Job.Delete(var removal))
            || mustWait(job)
            || (!next.isEmpty() && positions + removal.positions().length > DELETED_AT_ONCE)) {
          break;
        }
        next.add(removal);
        positions += removal.positions().length;
      }
      return next;
    }
  }

  private static Bson keysOf(Removal removal) {
    List<BsonBinary> hashes =
        removal.keys().stream().map(hash -> new BsonBinary(hash.bytes())).toList();
    return Filters.and(
        Ids.byHash(hashes),
        Filters.eq("minute", KeyEntry.KEPT),
        Filters.lt("turn", removal.turn()));
  }

  private void sweep() {
    synchronized (this) {
      if (!sweepWanted) {
        return;
      }
    }
    Sweep sweep = new Sweep(documents, bounds.get());
    sweep.debris();
    if (sweep.parts()) {
      parts = true;
    }
    synchronized (this) {
      sweepWanted = false;
    }
    sweptAt = dependencies.nanoTime().getAsLong();
  }

  private void trim() {
    long from;
    long to;
    synchronized (this) {
      if (!isTrimDue()) {
        return;
      }
      from = trimmed + 1;
      to = Math.min(cleaned(), last - 1);
    }
    records.trim(from, to);
    synchronized (this) {
      trimmed = to;
      sweepWanted |= dependencies.nanoTime().getAsLong() - sweptAt > SWEEP_INTERVAL.toNanos();
    }
  }
}
