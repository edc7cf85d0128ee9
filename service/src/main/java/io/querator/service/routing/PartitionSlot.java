package io.querator.service.routing;

import static java.util.Objects.requireNonNull;

import io.querator.cluster.NodeId;
import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.Partition;
import io.querator.queue.PartitionStats;
import io.querator.queue.PartitionStats.Status;
import io.querator.queue.PendingWork;
import io.querator.queue.Produced;
import io.querator.queue.TransferCommand;
import io.querator.storage.Epoch;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.PartitionRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The object through which this node reaches one partition. Every node has a slot for every
/// partition, in one of four states:
///
/// - `Open`: this node owns the partition, and the slot holds the running [Partition].
/// - `Elsewhere`: another node owns it. Calls return [Reason#MOVED], and [PartitionRouter] sends
///   them to that node.
/// - `Opening`: it is being opened or is changing owners. Calls wait until their deadline.
/// - `Down`: it could not be opened, or has been closed. Calls are rejected.
///
/// Any thread may call a slot, but only the [io.querator.service.thread.ServiceThread] changes its
/// state.
public final class PartitionSlot {
  private final String queue;
  private final PartitionKey key;
  private final InstantSource clock;
  private final AtomicInteger awaitingOpen = new AtomicInteger();
  private final Runnable changed;
  private final PartitionLoad load = new PartitionLoad(this);
  private volatile PartitionRecord record;
  private volatile State state = new State.Opening(new CompletableFuture<>());
  private volatile @Nullable LongSupplier copiedRows;
  private volatile Instant keyedAt = Instant.EPOCH;
  private volatile PendingWork pendingPush = PendingWork.NONE;
  private volatile boolean reported;
  private @Nullable String openError;
  private Epoch knownEpoch = Epoch.NONE;
  private boolean wasElsewhere;
  private CompletableFuture<Boolean> settled = new CompletableFuture<>();

  /// Completes when the loop that was paused last has ended.
  private CompletableFuture<?> paused = CompletableFuture.completedFuture(true);

  /// Completes the first time that another node is known to own the partition.
  private final CompletableFuture<Boolean> ownedElsewhere = new CompletableFuture<>();

  private sealed interface State {
    /// The partition is being opened, and calls wait for the `next` state.
    record Opening(CompletableFuture<State> next) implements State {}

    record Open(Partition partition) implements State {}

    /// Another node owns the partition.
    ///
    /// @param serving whether that node has opened it
    record Elsewhere(NodeId owner, boolean serving) implements State {}

    /// The partition cannot be used, and calls are rejected with `reason`.
    record Down(Reason reason, int failures) implements State {}
  }

  /// @param queue the name of the partition's queue
  /// @param changed runs after every change of state, and must be quick
  public PartitionSlot(
      String queue, PartitionRecord record, InstantSource clock, Runnable changed) {
    this.queue = queue;
    this.key = record.key();
    this.record = record;
    this.clock = clock;
    this.changed = changed;
  }

  /// Returns the name of the partition's queue.
  public String queue() {
    return queue;
  }

  public int index() {
    return record.index();
  }

  public PartitionKey key() {
    return key;
  }

  public PartitionRecord record() {
    return record;
  }

  /// Returns whether the partition accepts new items, which means that it is not draining.
  public boolean isActive() {
    return record.state() == PartitionRecord.State.ACTIVE;
  }

  /// Returns the partition's statistics, or null if it is not open on this node.
  public @Nullable PartitionStats stats() {
    return state instanceof State.Open(var partition) ? partition.stats() : null;
  }

  /// Returns the background work of this partition that has been without progress for the longest
  /// time, if the partition is open on this node.
  public PendingWork pending() {
    return state instanceof State.Open(var partition)
        ? partition.pending().orOlder(pendingPush)
        : PendingWork.NONE;
  }

  /// Reports the progress of push delivery, which the owner of this partition runs.
  public void reportPush(PendingWork push) {
    if (!push.equals(pendingPush)) {
      pendingPush = push;
      changed.run();
    }
  }

  /// Returns this node's report on the partition, or null if another node owns it or it is being
  /// opened.
  ///
  /// @param now microseconds since 1970
  /// @param unavailable the names of the storages that are unavailable
  public @Nullable PartitionReport stats(long now, Set<String> unavailable) {
    return switch (state) {
      case State.Open(var partition) ->
          stats(partition, now, !unavailable.isEmpty() && unavailable.contains(record.storage()));
      case State.Down _ -> PartitionReport.notServed(index());
      case State.Opening _, State.Elsewhere _ -> null;
    };
  }

  private @Nullable PartitionReport stats(Partition partition, long now, boolean stalled) {
    boolean returning = partition.nextReturn() <= now; // Must be read before the statistics.
    PartitionStats stats = partition.stats();
    boolean schedules = stats.scheduled() > 0;
    return switch (stats.status()) {
      case SERVING ->
          new PartitionReport(
              index(),
              stats.epoch(),
              true,
              stalled || (reported && partition.problem() != null),
              stats.exact(),
              stats.waiting(),
              stats.leased(),
              stats.scheduled(),
              stats.retrying(),
              schedules ? partition.countDue(now + PartitionReport.SOON_MICROS) : 0,
              schedules ? partition.firstDue() : PartitionReport.NEVER,
              stats.headSince(),
              flow(stats, partition.freeSince()),
              returning,
              partition.sendsDead(),
              stats.chains(),
              pending());
      case FAILING -> PartitionReport.notServed(index());
      case OPENING, CLOSED -> null;
    };
  }

  private static PartitionReport.@Nullable Flow flow(PartitionStats stats, OptionalLong freeSince) {
    if (stats.heldUntil() != 0) {
      return new PartitionReport.Flow(PartitionReport.NEVER, true, stats.heldUntil());
    }
    return freeSince.isEmpty()
        ? null
        : new PartitionReport.Flow(freeSince.getAsLong(), !stats.hasReady(), 0);
  }

  /// Returns whether the partition is open on this node, and its exact counts show no items.
  public boolean isCertainlyEmpty() {
    return checkEmpty() instanceof Outcome.Done<Boolean>(var empty) && empty;
  }

  /// Returns whether the partition is empty, or [NotExecuted] if this node does not know. The
  /// reason is [Reason#MOVED] unless the partition is down, so that the caller asks again.
  public Outcome<Boolean> checkEmpty() {
    return switch (state) {
      case State.Open(var partition) ->
          switch (partition.stats().status()) {
            case SERVING, FAILING -> checkEmpty(partition);
            case OPENING, CLOSED -> new NotExecuted<>(Reason.MOVED);
          };
      case State.Opening _, State.Elsewhere _ -> new NotExecuted<>(Reason.MOVED);
      case State.Down(var reason, _) -> new NotExecuted<>(reason);
    };
  }

  private static Outcome<Boolean> checkEmpty(Partition partition) {
    boolean empty = partition.isCertainlyEmpty();
    return empty || partition.certainlyHasItems()
        ? new Outcome.Done<>(empty)
        : new NotExecuted<>(Reason.MOVED);
  }

  /// Returns how many items wait in the partition's mailbox.
  public long mailboxDepth() {
    return state instanceof State.Open(var partition) ? partition.mailboxDepth() : 0;
  }

  /// Where a call to the partition has to go.
  public sealed interface Place {
    /// The partition is open on this node.
    record Here(Partition partition) implements Place {}

    /// Another node owns the partition.
    record There(NodeId owner) implements Place {}

    /// The partition cannot be called at the moment.
    record Nowhere(Reason reason) implements Place {}
  }

  /// Returns where the partition is, and waits if it is being opened or is changing owners.
  ///
  /// @param deadline microseconds since 1970
  public Place place(long deadline) {
    State settled = settled(deadline);
    return settled == null
        ? new Place.Nowhere(Reason.TIMEOUT)
        : requireNonNull(place(settled), "an opening does not settle");
  }

  private static @Nullable Place place(State state) {
    return switch (state) {
      case State.Open(var partition) -> new Place.Here(partition);
      case State.Elsewhere(var owner, _) -> new Place.There(owner);
      case State.Down(var reason, _) -> new Place.Nowhere(reason);
      case State.Opening _ -> null;
    };
  }

  /// Like [#place(long)], but returns null instead of waiting.
  public @Nullable Place placeNow() {
    return place(state);
  }

  /// Returns the other node that owns the partition, or null if this node knows of none.
  public @Nullable NodeId owner() {
    return state instanceof State.Elsewhere(var owner, _) ? owner : null;
  }

  /// Returns whether another node owns the partition, as far as this node knows.
  public boolean isOwnedElsewhere() {
    return state instanceof State.Elsewhere;
  }

  public Health health() {
    return health(state);
  }

  private static Health health(State state) {
    return switch (state) {
      case State.Elsewhere(_, var serving) -> serving ? Health.SERVING : Health.OPENING;
      case State.Opening _ -> Health.OPENING;
      case State.Open(var partition) ->
          switch (partition.stats().status()) {
            case SERVING -> Health.SERVING;
            case OPENING -> Health.OPENING;
            case FAILING, CLOSED -> Health.FAILING;
          };
      case State.Down _ -> Health.FAILING;
    };
  }

  /// Returns whether the partition is open on this node but its current turn is taking too long.
  public boolean hangs() {
    return state instanceof State.Open(var partition) && partition.hangs();
  }

  /// Returns whether any node currently reports that calls to the partition fail. The answer can be
  /// a few seconds old.
  public boolean isReportedFailing() {
    return reported;
  }

  /// Returns the health to use when choosing among partitions. A partition that hangs counts as
  /// opening, so that healthy partitions are preferred. So does one that has just been taken over,
  /// because calls must wait for its next owner instead of failing.
  public Health healthForChoice() {
    State now = state;
    Health health = health(now);
    if (now instanceof State.Open(var partition) && partition.stats().status() == Status.CLOSED) {
      return Health.OPENING;
    }
    return health == Health.SERVING && hangs() ? Health.OPENING : health;
  }

  /// The health of a partition, from best to worst.
  public enum Health {
    SERVING,
    /// The partition is being opened, and calls wait.
    OPENING,
    /// The partition cannot be used, and calls are rejected.
    FAILING
  }

  /// Returns the number of consecutive failures to open the partition. The result is 1 for an open
  /// partition whose storage is unavailable, and 0 for a healthy partition.
  public int failures() {
    return switch (state) {
      case State.Opening _, State.Elsewhere _ -> 0;
      case State.Open(var partition) -> {
        Status status = partition.stats().status();
        yield status == Status.FAILING || status == Status.CLOSED ? 1 : 0;
      }
      case State.Down(_, var failures) -> Math.max(1, failures);
    };
  }

  /// Returns the measurements that [PartitionSelector] compares.
  public PartitionLoad load() {
    return load;
  }

  /// Returns whether items can be leased from the partition on this node immediately.
  public boolean hasReady() {
    PartitionStats stats = stats();
    return stats != null && stats.hasReady() && !hangs();
  }

  /// Records that a request with an idempotency key was sent to the partition at `instant`. A
  /// draining partition is not dropped until that key has expired.
  public void keyedAt(Instant instant) {
    keyedAt = instant;
  }

  /// Returns the latest time at which the partition may have received an idempotency key, as far as
  /// this process knows.
  public Instant keyedAt() {
    return keyedAt;
  }

  // Calls

  /// Executes `command` on this node, and first waits if the partition is being opened.
  ///
  /// @param deadline microseconds since 1970
  public <R> Outcome<R> call(Command<R> command, long deadline) {
    return call(command, deadline, () -> false);
  }

  /// Executes a command that should be rejected if this partition hangs and another partition could
  /// take it.
  ///
  /// @param hasOther returns whether such a partition exists
  private <R> Outcome<R> call(Command<R> command, long deadline, BooleanSupplier hasOther) {
    State settled = settled(deadline);
    if (settled == null) {
      return new NotExecuted<>(Reason.TIMEOUT);
    }
    return switch (settled) {
      case State.Open(var partition) -> {
        if (command instanceof TransferCommand.LegacyTakeDead) {
          // The partition deduplicates transferred items by idempotency keys.
          keyedAt = clock.instant();
        }
        yield partition.call(command, deadline, () -> hangs() && hasOther.getAsBoolean());
      }
      case State.Elsewhere _ -> new NotExecuted<>(Reason.MOVED);
      case State.Down(var reason, _) -> new NotExecuted<>(reason);
      case State.Opening _ -> throw new IllegalStateException("an opening does not settle");
    };
  }

  /// Executes a produce command. Its items count as waiting in [PartitionLoad] until the call
  /// returns.
  public Outcome<Produced> produce(AddCommand.Produce command, long deadline) {
    return produce(command, deadline, () -> false);
  }

  /// Like [#produce(AddCommand.Produce, long)], but rejects the command if this partition hangs and
  /// another partition could take it.
  ///
  /// @param hasOther returns whether such a partition exists
  public Outcome<Produced> produce(
      AddCommand.Produce command, long deadline, BooleanSupplier hasOther) {
    load.beginProduce(command.items());
    try {
      return call(command, deadline, hasOther);
    } finally {
      load.endProduce(command.items());
    }
  }

  /// Returns the partition, or null if it is not open on this node. Waits if it is being opened.
  public @Nullable Partition partition(long deadline) {
    return settled(deadline) instanceof State.Open(var partition) ? partition : null;
  }

  /// Returns the partition, or null if it is not open on this node. Does not wait.
  public @Nullable Partition partitionNow() {
    return state instanceof State.Open(var partition) ? partition : null;
  }

  /// Sets the counter of the rows that a move has copied to another storage, or null when it ends.
  public void copying(@Nullable LongSupplier rows) {
    copiedRows = rows;
  }

  /// Returns how many rows this node has copied to another storage, or empty if it is not moving
  /// the partition.
  public OptionalLong copied() {
    LongSupplier now = copiedRows;
    return now == null ? OptionalLong.empty() : OptionalLong.of(now.getAsLong());
  }

  /// Wakes the partition so that it serves the waiting room, and runs `await` to get the result.
  /// The call counts as a lease in progress in [PartitionLoad].
  ///
  /// @return the result of `await`
  public <T extends @Nullable Object> T lease(Supplier<T> await) {
    load.beginLease();
    try {
      wake();
      return await.get();
    } finally {
      load.endLease();
    }
  }

  /// Wakes the partition so that it serves the requests in the waiting room.
  public void wake() {
    if (state instanceof State.Open(var partition)) {
      partition.wake();
    }
  }

  /// Waits until the state is no longer `Opening` and returns it, or returns null at the deadline.
  private @Nullable State settled(long deadline) {
    State now = state;
    while (now instanceof State.Opening(var next)) {
      long wait = deadline - Micros.of(clock.instant());
      awaitingOpen.incrementAndGet();
      try {
        now = next.get(Math.max(0, wait), TimeUnit.MICROSECONDS);
      } catch (TimeoutException e) {
        return null;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return null;
      } catch (ExecutionException e) {
        throw new IllegalStateException("states are values", e);
      } finally {
        awaitingOpen.decrementAndGet();
      }
    }
    return now;
  }

  // Changes, which only the service thread makes

  public void record(PartitionRecord changed) {
    if (!changed.key().equals(key)) {
      throw new IllegalArgumentException("expected partition " + key + ", found " + changed.key());
    }
    record = changed;
  }

  /// Records that the partition has been open under `epoch`, on any node.
  public void noteEpoch(Epoch epoch) {
    if (epoch.compareTo(knownEpoch) > 0) {
      knownEpoch = epoch;
    }
  }

  /// Returns the partition's highest epoch that this node knows.
  public Epoch highestEpoch() {
    PartitionStats stats = stats();
    return stats != null && stats.epoch() > knownEpoch.value()
        ? new Epoch(stats.epoch())
        : knownEpoch;
  }

  /// Whether calls on this node wait for the partition to be opened, or for its next turn.
  public boolean hasWaitingCalls() {
    return awaitingOpen.get() > 0
        || (state instanceof State.Open(var partition) && partition.hasCommands());
  }

  public boolean isOpening() {
    return state instanceof State.Opening;
  }

  /// Returns whether the partition is open on this node.
  public boolean isServedHere() {
    return state instanceof State.Open;
  }

  public boolean isOpen(Partition partition) {
    return state instanceof State.Open(var open) && open == partition;
  }

  /// Returns whether the partition is down but should be opened again.
  public boolean isFailed() {
    return state instanceof State.Down(var reason, _)
        && (reason == Reason.FAILING || reason == Reason.MOVED);
  }

  /// Completes when the current attempt to open the partition has succeeded or failed.
  public CompletableFuture<?> whenSettled() {
    return settled.copy();
  }

  /// Like [#whenSettled], but also completes as soon as another node is known to own the partition,
  /// because this node then has nothing left to do.
  public CompletableFuture<?> whenSettledHere() {
    return CompletableFuture.anyOf(settled, ownedElsewhere);
  }

  /// Makes an opened partition available to calls.
  ///
  /// @param loaded completes when the partition has loaded its state, is slow to load it, or has
  ///   ended
  public void open(Partition partition, CompletableFuture<?> loaded) {
    if (wasElsewhere) {
      // The previous owner may have received idempotency keys until now.
      keyedAt = clock.instant();
    }
    openError = null;
    load.remoteFlow(null);
    load.remoteReady(PartitionLoad.Ready.NOTHING);
    knownEpoch = partition.opened().epoch();
    become(new State.Open(partition));
    CompletableFuture<Boolean> waiting = settled;
    loaded.thenRun(() -> waiting.complete(true));
  }

  /// Records that another node owns the partition, so that calls are sent there.
  public void ownedBy(NodeId owner, boolean serving) {
    wasElsewhere = true;
    State next = new State.Elsewhere(owner, serving);
    if (!next.equals(state)) {
      become(next);
    }
    ownedElsewhere.complete(true);
    if (serving) {
      openError = null;
      settled.complete(true);
    }
  }

  /// See [#isReportedFailing].
  public void reportFailing(boolean failing) {
    if (reported != failing) {
      reported = failing;
      changed.run();
    }
  }

  /// Records why this node could not open the partition.
  public void openFailed(String error) {
    openError = error;
  }

  /// Returns why this node could not open the partition, or null if it has been opened since.
  public @Nullable String openError() {
    return openError;
  }

  public void down(Reason reason, int failures) {
    become(new State.Down(reason, failures));
  }

  /// Returns the slot to the `Opening` state, in which calls wait.
  public void reopening() {
    if (!isOpening()) {
      if (settled.isDone()) {
        settled = new CompletableFuture<>();
      }
      become(new State.Opening(new CompletableFuture<>()));
    }
  }

  /// Closes the partition on this node, and rejects all later calls with `reason`.
  ///
  /// @return completes when the running loop has ended. For a paused loop, it waits only if
  ///   `reason` is `DELETED`
  public CompletableFuture<?> close(Reason reason) {
    requireNonNull(reason, "reason");
    State before = state;
    become(new State.Down(reason, 0));
    if (before instanceof State.Open(var partition)) {
      return partition.close(reason);
    }
    // A table must not be dropped while a paused loop is still making its last commit.
    return reason == Reason.DELETED ? paused : CompletableFuture.completedFuture(true);
  }

  /// Closes the partition on this node, but lets later calls wait for the slot's next state.
  ///
  /// @return completes when the partition loop has ended
  public CompletableFuture<?> pause(Reason reason) {
    return pause(partition -> partition.close(reason));
  }

  /// Like [#pause(Reason)], but limits the time for work in progress; see [Partition#handOver].
  ///
  /// It also waits for a loop that was paused earlier, because the next owner would fence its last
  /// commit. That loop gets no time limit, because a seal's last check needs the commit's outcome.
  public CompletableFuture<?> handOver(Duration timeout) {
    var _ = pause(partition -> partition.handOver(timeout));
    return paused;
  }

  private CompletableFuture<?> pause(Function<Partition, CompletableFuture<?>> close) {
    State before = state;
    reopening();
    if (before instanceof State.Open(var partition)) {
      paused = close.apply(partition);
      return paused;
    }
    return CompletableFuture.completedFuture(true);
  }

  private void become(State next) {
    State before = state;
    noteEpoch(highestEpoch());
    state = next;
    changed.run();
    if (before instanceof State.Opening(var waiting)) {
      waiting.complete(next);
    }
    if (next instanceof State.Down) {
      settled.complete(false);
    }
  }
}
