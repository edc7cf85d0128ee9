package io.querator.connectors.outbox;

import io.querator.client.message.Outbox;
import io.querator.storage.StorageException;
import io.querator.storage.outbox.OutboxTable;
import io.querator.storage.outbox.Pacer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that runs a [Drainer] while this node is the one that drains an outbox. It connects,
/// paces the rounds, counts the rows, and connects again after a failure. Other threads only read
/// its [#status].
final class DrainThread implements Runnable {
  private static final Duration PAUSE_MIN = Duration.ofMillis(5);

  /// The longest pause while queues are held, so that their rows follow soon after the hold ends.
  private static final Duration PAUSE_WHILE_WAITING = Duration.ofMillis(500);

  /// An outage ends when the drainer has caught up, or has worked for this long. One good round
  /// proves nothing, because it may only have found held rows, and the next may fail again.
  private static final Duration RECOVERY_TIME = Duration.ofSeconds(5);

  /// The outbox reports an error once no round has succeeded for this long.
  private static final Duration STALL_TIME = Duration.ofSeconds(30);

  private static final Duration ELECTION_INTERVAL = Duration.ofMillis(100);
  private static final Duration RECONNECT_PAUSE = Duration.ofSeconds(1);
  private static final Duration COUNT_INTERVAL = Duration.ofSeconds(5);
  private static final Duration COUNT_INTERVAL_AFTER_CHANGE = Duration.ofMillis(250);
  private static final Duration STOP_WAIT = Duration.ofSeconds(2);
  private static final Logger log = LoggerFactory.getLogger(DrainThread.class);

  private final OutboxSource source;
  private final Drainer.Context context;
  private final BooleanSupplier isElected;
  private final Thread thread;
  private StalledRows stalled = new StalledRows();
  private volatile boolean stopping;
  private volatile Outbox counted = Outbox.getDefaultInstance();
  private volatile @Nullable Failure failure;

  /// See [OutboxTable#setupProblem]. The rows that can be read are still sent.
  private volatile @Nullable Failure setupProblem;

  /// When a round last succeeded, or this node was last seen not to be the drainer.
  private volatile Instant progressAt;

  private record Failure(String text, Instant since) {}

  /// @param isElected whether this node should drain the outbox now
  DrainThread(OutboxSource source, Drainer.Context context, BooleanSupplier isElected) {
    this.source = source;
    this.context = context;
    this.isElected = isElected;
    progressAt = context.clock().instant();
    thread = Thread.ofVirtual().name("outbox-" + source.name()).unstarted(this);
  }

  void start() {
    thread.start();
  }

  @Override
  public void run() {
    while (!stopping) {
      if (!isElected.getAsBoolean()) {
        stalled = new StalledRows();
        counted = Outbox.getDefaultInstance();
        failure = null;
        setupProblem = null;
        progressAt = context.clock().instant();
        pause(ELECTION_INTERVAL);
        continue;
      }
      try (OutboxTable table = source.connector().get()) {
        drain(table);
      } catch (RuntimeException e) {
        failed(e);
        pause(RECONNECT_PAUSE);
      }
    }
  }

  private void drain(OutboxTable table) {
    Drainer drainer = new Drainer(table, context);
    Pacer counts = new Pacer(System::nanoTime);
    Instant provenAt = context.clock().instant().plus(RECOVERY_TIME);
    long changesCounted = 0;
    Duration pause = PAUSE_MIN;
    while (!stopping && isElected.getAsBoolean()) {
      Drainer.Progress progress = drainer.round();
      boolean isBlocked = progress == Drainer.Progress.BLOCKED;
      if (!isBlocked) {
        progressAt = context.clock().instant();
      }
      boolean hasChanged = drainer.changes() != changesCounted;
      if (counts.isDue(hasChanged ? COUNT_INTERVAL_AFTER_CHANGE : COUNT_INTERVAL)) {
        checkSetup(table);
        count(table, drainer, counts);
        changesCounted = drainer.changes();
      }
      if (progress != Drainer.Progress.MORE || context.clock().instant().isAfter(provenAt)) {
        recovered();
      }
      Duration longest =
          drainer.isWaiting() ? shorter(source.interval(), PAUSE_WHILE_WAITING) : source.interval();
      pause =
          progress == Drainer.Progress.NONE || isBlocked
              ? shorter(pause.multipliedBy(2), longest)
              : PAUSE_MIN;
      if (progress != Drainer.Progress.MORE) {
        pause(pause);
      }
    }
  }

  private void count(OutboxTable table, Drainer drainer, Pacer pacer) {
    long startedAt = System.nanoTime();
    List<OutboxTable.Count> rows = table.count();
    RowCounts counts = new RowCounts(rows);
    pacer.ran(System.nanoTime() - startedAt);
    counts.waitingQueues().ifPresent(drainer.holds()::retain);
    counted =
        counts
            .message(drainer.holds().all(), Instant.now())
            .mergeFrom(
                stalled.observe(rows, drainer.holds().all(), produced(), context.clock().instant()))
            .setRefusedQuery(table.refusedQuery())
            .build();
    drainer.reload();
  }

  private void checkSetup(OutboxTable table) {
    String text = table.setupProblem().orElse(null);
    Failure before = setupProblem;
    if (text == null) {
      setupProblem = null;
    } else if (before == null || !before.text().equals(text)) {
      log.atWarn()
          .addKeyValue("outbox", source.name())
          .addKeyValue("error", text)
          .log("the database of an outbox is not set up correctly");
      setupProblem = new Failure(text, context.clock().instant());
    }
  }

  /// Logs only the first failure of an outage.
  private void failed(RuntimeException cause) {
    if (stopping) {
      return;
    }
    boolean isExpected = cause instanceof StorageException;
    String text = isExpected ? String.valueOf(cause.getMessage()) : "internal error; see the log";
    Failure before = failure;
    if (before == null || (!isExpected && !before.text().equals(text))) {
      (isExpected ? log.atWarn() : log.atError().setCause(cause))
          .addKeyValue("outbox", source.name())
          .addKeyValue("error", text)
          .log("cannot drain an outbox; trying again every second");
    }
    failure = new Failure(text, before == null ? context.clock().instant() : before.since());
  }

  private void recovered() {
    if (failure != null) {
      failure = null;
      log.atInfo().addKeyValue("outbox", source.name()).log("draining an outbox again");
    }
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  private void pause(Duration time) {
    if (!stopping) {
      LockSupport.parkNanos(time.toNanos());
    }
  }

  /// The last counts and the current error, as far as this node knows them.
  Outbox.Builder status() {
    Outbox.Builder status = counted.toBuilder();
    Failure now = Optional.ofNullable(failure).or(this::stall).orElse(setupProblem);
    if (now != null) {
      long millis = Duration.between(now.since(), context.clock().instant()).toMillis();
      status.setError(now.text()).setErrorSeconds(millis / 1e3);
    }
    return status;
  }

  /// The reader of the status judges this, because the thread itself may hang.
  private Optional<Failure> stall() {
    Instant since = progressAt;
    if (context.clock().instant().isBefore(since.plus(STALL_TIME))) {
      return Optional.empty();
    }
    String cause =
        context.pool().waiting().stream().anyMatch(one -> one.account().equals(context.account()))
            ? "it waits for memory in the pool '" + context.pool().name() + "'"
            : "check that the database responds, that the URL leads to the primary, and that no"
                + " trigger or policy keeps the state table from changing";
    return Optional.of(new Failure("the outbox makes no progress; " + cause, since));
  }

  long produced() {
    return context.produced().get();
  }

  /// Asks the thread to end after its current round.
  void requestStop() {
    stopping = true;
    LockSupport.unpark(thread);
  }

  /// Interrupts a round that takes too long. The next drainer settles its open parts.
  void awaitStop() throws InterruptedException {
    if (thread.isAlive() && !thread.join(STOP_WAIT)) {
      thread.interrupt();
    }
  }
}
