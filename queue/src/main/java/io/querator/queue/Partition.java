package io.querator.queue;

import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.PartitionStats.Status;
import io.querator.queue.damage.Damage;
import io.querator.queue.loop.Mailbox;
import io.querator.queue.loop.PartitionLoop;
import io.querator.queue.loop.RecentErrors;
import io.querator.queue.loop.Submission;
import io.querator.queue.waiting.WaitingRoom;
import io.querator.storage.Micros;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.PatientReads;
import io.querator.storage.alarm.LimitedWait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A partition that is open on this node, with its [Mailbox] and the thread that runs its
/// [PartitionLoop]. This is the entry point for other modules. Thread-safe.
///
/// A caller submits a [Command] and blocks until a turn has executed and committed it:
///
/// ```java
/// Outcome<List<ItemId>> outcome = partition.call(new LeaseCommand.Complete(ids), deadline);
/// ```
///
/// Lease requests are not commands. They wait in the queue's [WaitingRoom], and call [#wake].
public final class Partition {
  private static final int NANOS_PER_MICRO = 1_000;
  private static final long NO_TURN = Long.MIN_VALUE;

  /// A longer turn means that the storage hangs or is slow. Requests that have a choice then use
  /// another partition.
  private static final long HANGS_MICROS = 250_000;

  /// How long after its deadline a call still waits for the outcome of a command that a turn has
  /// taken.
  private static final long MARGIN_MICROS = 1_000_000;

  /// A command with less time until its deadline does not wait to share a commit.
  private static final long GATHERS_MICROS = 1_000_000;

  /// The longest single wait. An item may expire thousands of years from now, which would overflow
  /// a `long` in nanoseconds.
  private static final long WAIT_MAX_MICROS = 3_600_000_000L;

  /// How often a call whose command is still in the mailbox checks whether it should give up.
  private static final long LOOK_MICROS = 100_000;

  private static final Logger log = LoggerFactory.getLogger(Partition.class);

  private final int index;
  private final PartitionKey key;

  private final PartitionContext context;
  private final Mailbox mailbox;
  private final PartitionLoop loop;
  private final Opened opened;
  private final AtomicReference<@Nullable Reason> closing = new AtomicReference<>();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  /// When the current turn began, in microseconds since 1970, or [#NO_TURN] between turns.
  private volatile long turnBegan = NO_TURN;

  /// @param index the partition's index in its queue
  /// @param key the partition's identity; `store` may know the partition under another key
  /// @param opened the result of opening the partition, which this process has just done
  /// @param room the waiting room of the partition's queue
  public Partition(
      int index,
      PartitionKey key,
      PartitionStore store,
      Opened opened,
      QueueSettings settings,
      WaitingRoom room,
      PartitionContext context) {
    this.index = index;
    this.key = key;

    this.opened = opened;
    this.context = context;
    mailbox = new Mailbox(context.limits());
    loop = new PartitionLoop(index, key, store, opened, settings, room, mailbox, context);
  }

  /// Loads the partition from the store, and then starts the loop on a virtual thread.
  ///
  /// Only the loop makes [PatientReads]. If the load has to wait for other slow reads, it fails and
  /// the loop repeats it, so that slow partitions do not keep the loader from loading the others.
  ///
  /// @param loader runs the load, which blocks. Calls wait until it has done so
  /// @param afterLoad runs after the load, also after a failed one
  public void start(Executor loader, Runnable afterLoad) {
    loader.execute(() -> {
      try {
        loop.open();
      } catch (RuntimeException | Error e) {
        end();
        throw e;
      } finally {
        afterLoad.run();
      }
      Thread.ofVirtual()
          .name("partition-" + key)
          .start(() -> PatientReads.run(() -> closing.get() == null, this::run));
    });
  }

  public int index() {
    return index;
  }

  /// Returns the store without this partition's damaged rows.
  public PartitionStore store() {
    return loop.store();
  }

  /// Returns the store with all rows, for moving or dropping the partition.
  public PartitionStore unfilteredStore() {
    return loop.store().unfiltered();
  }

  /// Returns the damage that reads have found since this node opened the partition.
  public Damage damage() {
    return loop.store().damage();
  }

  /// Returns the result of the original opening. The epoch may have been raised since.
  public Opened opened() {
    return opened;
  }

  /// Replaces the listener for the loop's commits, or removes it if `listener` is null. Any commit
  /// that the listener does not receive is already readable in the store when this method returns.
  public void listen(@Nullable CommitListener listener) {
    loop.listen(listener);
  }

  /// Returns the id of the [io.querator.queue.loop.Seal] that ended the loop, if a seal ended it.
  public OptionalLong seal() {
    return loop.seal();
  }

  public PartitionStats stats() {
    return loop.stats();
  }

  /// Whether the exact counts show no items, and there are no schedules. Once the loop has ended,
  /// this describes what it left.
  public boolean isCertainlyEmpty() {
    PartitionStats stats = loop.statsWhileOpen();
    return stats.exact()
        && damage().isEmpty()
        && !loop.hasSchedules()
        && stats.total() == 0
        && stats.scheduled() == 0
        && stats.chains().rows() == 0;
  }

  /// Whether items or schedules are known to exist. While the counts are not exact, both this and
  /// [#isCertainlyEmpty] can be false.
  public boolean certainlyHasItems() {
    PartitionStats stats = loop.statsWhileOpen();
    return !damage().isEmpty()
        || loop.hasSchedules()
        || stats.total() > 0
        || stats.leased() > 0
        || stats.headPlacedAt() != Long.MAX_VALUE
        || stats.scheduled() > 0
        || stats.chains().rows() > 0;
  }

  /// Returns the queues to which this partition's parts have sent parts, also after the loop has
  /// ended.
  public List<String> nestedQueues() {
    return loop.nestedQueues();
  }

  /// Returns since when the oldest item that no limit or group blocks has waited, in microseconds
  /// since 1970, or [Long#MAX_VALUE] if there is no such item. Empty if the partition has neither
  /// subqueues nor limits.
  public OptionalLong freeSince() {
    return loop.freeSince();
  }

  /// Returns the transfer or subscription that has been without progress for the longest time.
  public PendingWork pending() {
    return loop.pending();
  }

  /// When the next scheduled item is due, in microseconds since 1970, or [Long#MAX_VALUE].
  public long firstDue() {
    return loop.firstDue();
  }

  /// Whether items are on their way to a dead-letter queue that has not failed to accept them.
  public boolean sendsDead() {
    return loop.sendsDead();
  }

  /// When the next lease expires or the next delay ends, or [Long#MAX_VALUE]. A time in the past
  /// means that [#stats], if read afterwards, may not show that item as waiting yet.
  public long nextReturn() {
    return loop.nextReturn();
  }

  /// Counts the scheduled items in memory that are due by `until`. Memory holds about the first
  /// [PartitionLimits#scheduledItems] of them.
  ///
  /// @param until microseconds since 1970
  public int countDue(long until) {
    return loop.countDue(until);
  }

  /// Whether the partition has sent or received numbered batches.
  public boolean usesBatches() {
    return loop.usesBatches();
  }

  /// Whether the partition has a [io.querator.storage.state.JobFormatMark].
  public boolean usesJobFormat() {
    return loop.usesJobFormat();
  }

  /// Whether the partition has had kept items, follow-ups or parts.
  public boolean usesChains() {
    return loop.usesChains();
  }

  /// Returns the commit times since the partition was opened.
  public CommitTimes commits() {
    return loop.commits();
  }

  /// How many items wait in the mailbox.
  public long mailboxDepth() {
    return mailbox.depth();
  }

  /// Whether commands wait in the mailbox.
  public boolean hasCommands() {
    return mailbox.hasCommands();
  }

  /// Whether the current turn has already taken so long that the storage seems to hang.
  public boolean hangs() {
    return turnMicros() > HANGS_MICROS;
  }

  /// Returns a sentence for operators that says why calls fail or wait, or null if they do not.
  public @Nullable String problem() {
    Status status = stats().status();
    RecentErrors errors = loop.errors();
    if (status == Status.FAILING || errors.areTurnsFailing()) {
      return "The last error was: " + errors.last();
    }
    if (status == Status.OPENING) {
      return "The owner is still loading it from the database.";
    }
    if (status == Status.CLOSED) {
      return "The owner has closed it, and has not opened it again.";
    }
    if (turnMicros() >= Micros.of(RecentErrors.TURN_MAX)) {
      return "A commit or a read hangs in the database.";
    }
    // For a partition with work to do, an outage ends with a commit, and not with the reload.
    return turnBegan != NO_TURN && errors.hasFailedSinceCommit()
        ? "The last error was: " + errors.last()
        : null;
  }

  /// Returns how long the current turn has taken so far, or 0 between turns.
  private long turnMicros() {
    long began = turnBegan;
    return began == NO_TURN ? 0 : Micros.of(context.clock().instant()) - began;
  }

  /// Makes every later turn use `settings`, without blocking. Unlike [ControlCommand.Configure],
  /// this also works while the partition rejects commands.
  public void configure(QueueSettings settings) {
    loop.configure(settings);
  }

  /// Requests a turn, so that the loop assigns items to the requests in the waiting room.
  public void wake() {
    mailbox.signal();
  }

  /// Submits `command` and blocks until its outcome is known, but for at most one second beyond the
  /// deadline.
  ///
  /// @param deadline microseconds since 1970, by the context's clock
  public <R> Outcome<R> call(Command<R> command, long deadline) {
    return call(command, deadline, () -> false);
  }

  /// Like [#call(Command, long)], for a command that another partition could also execute.
  ///
  /// @param givesUp is polled while the command is still in the mailbox. If it returns true, the
  ///   command is withdrawn and the call returns [Reason#FAILING]
  public <R> Outcome<R> call(Command<R> command, long deadline, BooleanSupplier givesUp) {
    Submission<R> submission = new Submission<>(command, deadline);
    Outcome<R> refused = offer(submission);
    return refused != null ? refused : outcomeOf(submission, givesUp, MARGIN_MICROS);
  }

  /// Like [#call(Command, long)] for each command. They share a turn if they fit into one.
  public <R> List<Outcome<R>> callEach(List<Command<R>> commands, long deadline) {
    List<Submission<R>> submissions =
        commands.stream().map(command -> new Submission<>(command, deadline)).toList();
    mailbox.together(() -> submissions.forEach(this::offerOrRefuse));
    List<Outcome<R>> outcomes = new ArrayList<>(submissions.size());
    for (Submission<R> submission : submissions) {
      long margin = MARGIN_MICROS + Math.min(0, remaining(deadline));
      outcomes.add(outcomeOf(submission, () -> false, margin));
    }
    return outcomes;
  }

  private <R> void offerOrRefuse(Submission<R> submission) {
    Outcome<R> refused = offer(submission);
    if (refused != null) {
      submission.outcome.complete(refused);
    }
  }

  private <R> Outcome<R> outcomeOf(
      Submission<R> submission, BooleanSupplier givesUp, long marginMicros) {
    long deadline = submission.deadline;
    long wait = remaining(deadline);
    LimitedWait<Outcome<R>> waiting = new LimitedWait<>(submission.outcome);
    Outcome<R> outcome = waiting.await(Math.min(wait, LOOK_MICROS));
    while (outcome == null && wait > LOOK_MICROS) {
      if (submission.isQueued() && givesUp.getAsBoolean() && mailbox.withdraw(submission)) {
        return new NotExecuted<>(Reason.FAILING);
      }
      wait = remaining(deadline);
      outcome = waiting.await(Math.min(wait, LOOK_MICROS));
    }
    if (outcome == null && mailbox.withdraw(submission)) {
      return new NotExecuted<>(Reason.TIMEOUT);
    }
    if (outcome == null) {
      outcome = waiting.await(marginMicros);
    }
    return outcome == null ? new Outcome.Unknown<>(true) : outcome;
  }

  private long remaining(long deadline) {
    return deadline - Micros.of(context.clock().instant());
  }

  private <R> @Nullable Outcome<R> offer(Submission<R> submission) {
    Status status = loop.stats().status();
    if (closing.get() != null || status == Status.CLOSED) {
      return new NotExecuted<>(closed());
    }
    if (status == Status.FAILING) {
      return new NotExecuted<>(Reason.FAILING);
    }
    boolean brings =
        submission.command.produces()
            || (submission.command instanceof TransferCommand.AcceptOutbox rows
                && !rows.isCancellation());
    boolean gathers =
        submission.command.gathers() && remaining(submission.deadline) > GATHERS_MICROS;
    if ((brings && context.full().getAsBoolean()) || !mailbox.offer(submission, gathers)) {
      return new NotExecuted<>(Reason.OVERLOADED);
    }
    // The loop may have just emptied its mailbox for the last time, and would never answer.
    boolean late = loop.stats().status() == Status.CLOSED && mailbox.withdraw(submission);
    return late ? new NotExecuted<>(closed()) : null;
  }

  private Reason closed() {
    Reason reason = closing.get();
    return reason == null ? Reason.MOVED : reason;
  }

  /// Closes the partition on this node after the current turn, without blocking. Commands that are
  /// still in the mailbox fail with `reason`.
  ///
  /// @return a future that completes when the loop has ended
  public CompletableFuture<Boolean> close(Reason reason) {
    closing.compareAndSet(null, reason);
    mailbox.signal();
    return ended;
  }

  /// Like [#close], for a partition that another node is waiting for. If the current load or turn
  /// has not ended within `timeout`, it is abandoned at its next read or commit.
  public CompletableFuture<Boolean> handOver(Duration timeout) {
    loop.stopAfter(timeout);
    return close(Reason.MOVED);
  }

  /// Completes when the loop has ended, for any reason.
  public CompletableFuture<Boolean> ended() {
    return ended.copy();
  }

  /// Returns the leases that no worker has received, and that the loop could not cancel, for
  /// example because it was fenced. The caller must give them back to the next owner.
  ///
  /// @throws IllegalStateException if the loop has not [#ended]
  public List<LeaseCommand.GiveBack> undelivered() {
    if (!ended.isDone()) {
      throw new IllegalStateException("the loop of partition " + key + " still runs");
    }
    return loop.undelivered();
  }

  private void run() {
    try {
      while (closing.get() == null && !loop.isClosed()) {
        await(loop.nextStep());
        if (closing.get() == null) {
          step();
        }
      }
      loop.tidyUp();
    } catch (InterruptedException e) {
      log.atDebug().addKeyValue("partition", key).log("partition loop interrupted");
    } finally {
      end();
    }
  }

  private void end() {
    loop.close(closed());
    ended.complete(true);
  }

  private void step() {
    turnBegan = Micros.of(context.clock().instant());
    try {
      loop.step();
    } catch (RuntimeException | AssertionError e) {
      log.atError()
          .addKeyValue("partition", key)
          .setCause(e)
          .log("partition loop failed, reading the partition again");
      loop.errors().turnFailed(e);
      loop.recover();
    } finally {
      long took = turnMicros();
      turnBegan = NO_TURN;
      if (took > HANGS_MICROS / 2) { // Halved, because callers read the clock a little later.
        // Lease requests may have skipped this partition while it seemed to hang. Run another turn
        // so that they get its items.
        mailbox.signal();
      }
    }
  }

  private void await(long until) throws InterruptedException {
    if (until == Long.MAX_VALUE) {
      mailbox.await(Long.MAX_VALUE);
    } else {
      long micros = until == Long.MIN_VALUE ? 0 : until - loop.now();
      mailbox.await(Math.clamp(micros, 0, WAIT_MAX_MICROS) * NANOS_PER_MICRO);
    }
  }
}
