package io.querator.queue.loop;

import io.querator.queue.Command;
import io.querator.queue.CommitListener;
import io.querator.queue.CommitTimes;
import io.querator.queue.CommitWatch;
import io.querator.queue.ControlCommand;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.PartitionContext;
import io.querator.queue.PartitionStats;
import io.querator.queue.PartitionStats.Status;
import io.querator.queue.PendingWork;
import io.querator.queue.QueueSettings;
import io.querator.queue.change.ItemTotals;
import io.querator.queue.change.TurnChanges;
import io.querator.queue.damage.Damage;
import io.querator.queue.damage.DamageFilter;
import io.querator.queue.memory.ItemCounts;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.turn.Chores;
import io.querator.queue.turn.LeaseAssigner;
import io.querator.queue.turn.Turn;
import io.querator.queue.turn.TurnBudget;
import io.querator.queue.turn.TurnBuilder;
import io.querator.queue.waiting.WaitingRoom;
import io.querator.storage.Batch;
import io.querator.storage.CommitResult;
import io.querator.storage.Micros;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.SetupRisk;
import io.querator.storage.StorageException;
import io.querator.storage.TurnToken;
import io.querator.storage.state.LowWater;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The single writer of one partition. Owned by one thread, which calls [#open] once and then
/// [#step] repeatedly. Tests call these methods directly.
///
/// Each step runs a *turn*: it takes the commands from the [Mailbox], applies them to the
/// [PartitionMemory], commits all changes as one batch, and then sends the responses. For example,
/// three produce requests and two completes that arrive during one commit share the next commit.
///
/// A turn is bounded by the bytes that the database must move; see [TurnBudget]. If the commands
/// exceed that, the step continues them in further turns.
///
/// Memory is changed before the commit and is never rolled back. If the commit fails, the loop
/// reloads the memory from the store, and runs the same commands again if that is safe.
public final class PartitionLoop {

  /// How often the loop tries to commit the same commands before the partition counts as failing.
  private static final int ATTEMPTS_MAX = 5;

  private static final Logger log = LoggerFactory.getLogger(PartitionLoop.class);

  private final int index;
  private final PartitionKey key;
  private final DeadlineStore store;
  private final PartitionContext context;
  private final WaitingRoom room;
  private final Mailbox mailbox;
  private final CurrentMemory current;
  private final PartitionMaintenance maintenance;
  private final TurnBuilder turns;
  private final StatsPublisher publisher;
  private final LoopState state;
  private final TurnBudget budget;

  /// The commands that committed turns of this step have left to the next turn.
  private final List<Submission<?>> unfinished = new ArrayList<>();

  /// Whether the current turn continues such commands.
  private boolean continues;

  /// When the last step began, if it took several turns. Workers could not extend their leases
  /// since then, so the commands that have waited meanwhile run before those leases expire.
  private long mailUnreadSince = Long.MAX_VALUE;

  /// The commands of the current turn, whose callers must be answered if the turn throws.
  private List<Submission<?>> inTurn = List.of();

  /// Holds the lease requests that the current turn has reserved. They return to the waiting room
  /// if the turn fails.
  private @Nullable LeaseAssigner assigner;

  private volatile @Nullable CommitListener listener;
  private volatile CommitTimes commits = CommitTimes.NONE;
  private final AtomicReference<@Nullable QueueSettings> nextSettings = new AtomicReference<>();

  public PartitionLoop(
      int index,
      PartitionKey key,
      PartitionStore sharedStore,
      Opened opened,
      QueueSettings settings,
      WaitingRoom room,
      Mailbox mailbox,
      PartitionContext context) {
    this.index = index;
    this.key = key;
    this.room = room;
    this.mailbox = mailbox;
    this.context = context;
    store = new DeadlineStore(new DamageFilter(sharedStore, key, mailbox::signal), context.clock());
    current = new CurrentMemory(key, store, opened, context, room.consumers(), mailbox::signal);
    budget = new TurnBudget(context);
    maintenance = new PartitionMaintenance(store.filter, context, mailbox);
    turns = new TurnBuilder(store, context.limits(), room, maintenance, current.clock::now);
    publisher = new StatsPublisher(key, room, mailbox);
    state = new LoopState(key, store, settings, current, mailbox, maintenance, publisher, context);
  }

  /// Returns the store through which all readers of the partition go. Thread-safe.
  public DamageFilter store() {
    return store.filter;
  }

  /// Returns the statistics as of the last turn. Thread-safe.
  public PartitionStats stats() {
    return publisher.stats();
  }

  /// Like [#stats], but keeps its last value when the loop closes. Thread-safe.
  public PartitionStats statsWhileOpen() {
    return publisher.statsWhileOpen();
  }

  /// See `Partition.nestedQueues`. Thread-safe.
  public List<String> nestedQueues() {
    return publisher.nestedQueues();
  }

  /// See `Partition.pending`. Thread-safe.
  public PendingWork pending() {
    return publisher.pending();
  }

  /// Returns why the partition last failed. Thread-safe.
  public RecentErrors errors() {
    return state.errors;
  }

  /// Returns the commit times since the partition was opened. Thread-safe.
  public CommitTimes commits() {
    return commits;
  }

  /// Returns since when the oldest leasable item has waited; see `Partition.freeSince`.
  /// Thread-safe.
  public OptionalLong freeSince() {
    return publisher.freeSince();
  }

  /// Returns when the next scheduled item is due, or [Long#MAX_VALUE]. Thread-safe.
  public long firstDue() {
    return publisher.firstDue();
  }

  /// Whether the partition has cron schedules, or had some when the loop ended. Thread-safe.
  public boolean hasSchedules() {
    return publisher.hasSchedules();
  }

  /// See `Partition.sendsDead`. Thread-safe.
  public boolean sendsDead() {
    return publisher.sendsDead();
  }

  /// See `Partition.nextReturn`. Thread-safe.
  public long nextReturn() {
    return publisher.nextReturn();
  }

  /// Counts the cached scheduled items that are due by `until`. Thread-safe.
  public int countDue(long until) {
    return publisher.countDue(until);
  }

  /// See `Partition.configure`. Thread-safe.
  public void configure(QueueSettings settings) {
    nextSettings.set(settings);
  }

  /// Replaces the listener for commits, or removes it if the argument is null. Thread-safe.
  public void listen(@Nullable CommitListener newListener) {
    listener = newListener;
  }

  /// Returns the id of the [Seal] that ended the loop, if a seal ended it. Thread-safe.
  public OptionalLong seal() {
    return current.seal();
  }

  /// Whether the partition has sent or received numbered batches. Thread-safe.
  public boolean usesBatches() {
    return publisher.usesBatches();
  }

  /// Whether the partition has a [io.querator.storage.state.JobFormatMark]. Thread-safe.
  public boolean usesJobFormat() {
    return publisher.usesJobFormat();
  }

  /// Whether the partition has had kept items, follow-ups or parts. Thread-safe.
  public boolean usesChains() {
    return publisher.usesChains();
  }

  /// Returns the low-water mark, or null if the partition is not serving.
  public @Nullable LowWater lowWater() {
    PartitionMemory memory = current.orNull();
    return memory == null ? null : memory.lowWater();
  }

  public QueueSettings settings() {
    return state.settings;
  }

  public boolean isClosed() {
    return state.status() == Status.CLOSED;
  }

  /// Loads the partition's memory for the first time.
  public void open() {
    state.loadFromScratch();
    if (nextStep() > now()) {
      current.dropSnapshot();
    }
  }

  /// Returns when [#step] must run even if no command arrives, in microseconds since 1970, or
  /// [Long#MAX_VALUE] if no timer is pending.
  public long nextStep() {
    if (isClosed()) {
      return Long.MAX_VALUE;
    }
    PartitionMemory memory = current.orNull();
    if (memory == null) {
      return state.reopenAt();
    }
    if (current.hasDamageChanged() || current.needsReload()) {
      return Long.MIN_VALUE;
    }
    return Math.min(
        Chores.nextDue(memory, state.settings), maintenance.nextBegin(memory, state.settings));
  }

  /// Runs one turn. If the partition is not serving, rejects the commands instead, and reopens a
  /// failing partition when that is due.
  public void step() {
    if (state.isServing() && current.needsReload()) {
      reload();
    }
    Mailbox.Mail mail = mailbox.take();
    long now = now();
    List<Submission<?>> commands = mail.commands();
    long monotonic = monotonicNow();
    commands.removeIf(command -> !command.take() || command.refuseIfLate(monotonic));
    switch (state.status()) {
      case SERVING -> serve(mail.messages(), commands, now);
      case FAILING -> {
        refuse(commands, Reason.FAILING);
        if (now >= state.reopenAt()) {
          state.reopen();
        }
      }
      case OPENING, CLOSED -> refuse(commands, Reason.MOVED);
    }
    current.dropSnapshot();
  }

  /// Reloads the partition after the database has failed over, because memory may then describe
  /// rows that the new server never received. After a jump of the clock, the reload restarts all
  /// timers.
  private void reload() {
    notifyListener(CommitListener::lost);
    state.reopen();
  }

  private void serve(List<LoopMessage.Sent> messages, List<Submission<?>> commands, long began) {
    if (!followLoopCommands(commands)) {
      refuse(commands, state.refusal());
      return;
    }
    continues = false;
    execute(messages, withoutForbidden(commands), 1);
    mailUnreadSince = unfinished.isEmpty() ? Long.MAX_VALUE : began;
    while (!unfinished.isEmpty()) {
      continueUnfinished();
    }
    inTurn = List.of(); // An idle loop must not keep the items of its last turn in memory.

    if (!state.isServing()) {
      return;
    }
    if (current.needsNewEpoch() || state.suspectsLoss()) {
      state.reopen();
    } else {
      maintenance.begin(current.get(), state.settings, now());
    }
  }

  /// Rejects new items while the queue is paused for producers or its database could lose them, and
  /// returns the other commands. A pause may have begun after their requests were admitted.
  private List<Submission<?>> withoutForbidden(List<Submission<?>> commands) {
    List<Submission<?>> allowed = commands;
    if (state.settings.producePaused()) {
      allowed = refuseIf(allowed, Command::produces, Reason.PAUSED);
    }
    if (store.setupRisks().stream().anyMatch(SetupRisk::forbidsNewItems)) {
      allowed = refuseIf(allowed, Command::bringsItems, Reason.FAILING);
    }
    return allowed;
  }

  private List<Submission<?>> refuseIf(
      List<Submission<?>> commands, Predicate<Command<?>> forbidden, Reason reason) {
    refuse(commands.stream().filter(one -> forbidden.test(one.command)).toList(), reason);
    return commands.stream().filter(one -> !forbidden.test(one.command)).toList();
  }

  private void continueUnfinished() {
    List<Submission<?>> commands = stillWanted(unfinished);
    unfinished.clear();
    if (state.isServing()) {
      continues = true;
      execute(List.of(), commands, 1);
    } else {
      refuse(commands, state.refusal());
    }
  }

  /// Executes `Configure` and `Reload` before the turn. They change only the loop's own state, so
  /// they take effect whether or not the turn is committed.
  ///
  /// @return whether the partition is still serving
  private boolean followLoopCommands(List<Submission<?>> commands) {
    boolean reloads = current.hasDamageChanged();
    follow(nextSettings.getAndSet(null));
    for (Submission<?> submission : commands) {
      if (submission.command instanceof ControlCommand.Configure(var configured)) {
        follow(configured);
      }
      reloads |= submission.command instanceof ControlCommand.Reload;
    }
    return !reloads || state.load(null);
  }

  private void follow(@Nullable QueueSettings settings) {
    if (settings != null && settings.scope().version() >= state.settings.scope().version()) {
      if (settings.pauses().resumedIn() > state.settings.pauses().resumedIn()) {
        current.get().endHold();
      }
      state.settings = settings;
    }
  }

  /// Recovers after a turn has thrown an exception. Memory may be inconsistent, so it is reloaded,
  /// and the turn's commands get an unknown outcome.
  public void recover() {
    inTurn.forEach(command -> command.interrupt(true, Reason.FAILING));
    inTurn = List.of();
    refuse(unfinished, Reason.FAILING);
    unfinished.clear();
    budget.end();
    state.history.forget();
    releaseWaiters();
    if (state.isServing()) {
      state.loadFromScratch();
      current.dropSnapshot();
    }
  }

  /// Cancels undelivered leases and deletes the rows of ended leases, without assigning any items.
  /// Called before an orderly [#close], so that the next owner need not wait for those leases to
  /// expire. [#stopAfter] does not prevent this turn, because no caller waits for it and the fence
  /// refuses it if it is too late.
  public void tidyUp() {
    if ((current.hasServerChanged() || state.suspectsLoss()) && !isClosed()) {
      reload(); // The next owner could not detect lost commits.
    }
    current.dropSnapshot();
    PartitionMemory memory = current.orNull();
    if (memory == null) {
      return;
    }
    memory.followDatabaseClock();
    if (current.hasUndelivered()
        || !memory.endedLeases.isEmpty()
        || !memory.outdatedLeases.isEmpty()) {
      Turn turn =
          new Turn(
              store.filter,
              memory,
              state.settings,
              state.totals,
              TurnPrefetch.NONE,
              now(),
              0,
              budget,
              context);
      try {
        turn.cancelUndelivered();
        turn.rewriteOutdatedLeases();
        turn.finishChains();
        turn.reserveForCommit();
      } catch (StorageException e) {
        log.atDebug()
            .addKeyValue("partition", key)
            .setCause(e)
            .log("undelivered leases are left to expire");
        return;
      }
      memory.writeLowWaterRecords(turn.changes());
      turn.deleteEndedLeases();
      if (!current.hasDamageChanged()) {
        commit(store.filter, batch(turn));
      }
    }
  }

  /// Limits the remaining work to `timeout` from now. After that, the loop closes at its next read
  /// or commit, and rejects its commands as moved. Thread-safe.
  public void stopAfter(Duration timeout) {
    store.expireAfter(timeout);
  }

  /// Closes the partition on this node. The commands in the mailbox fail with `reason`.
  public void close(Reason reason) {
    budget.end();
    state.close(reason);
  }

  /// See `Partition.undelivered`.
  public List<GiveBack> undelivered() {
    return current.undelivered();
  }

  /// Returns the time to which [#nextStep] refers; see [LoopClock].
  public long now() {
    return current.clock.now();
  }

  /// Returns the time to which the deadlines of commands refer.
  private long monotonicNow() {
    return Micros.of(context.clock().instant());
  }

  // One turn

  private void execute(List<LoopMessage.Sent> messages, List<Submission<?>> offered, int attempt) {
    PartitionMemory memory = current.get();
    List<Submission<?>> commands = withoutHeld(offered, memory.damage);
    inTurn = commands;
    ItemCounts countsBefore = memory.counts.copy();
    ItemTotals totalsBefore = state.totals.copy();
    long began = System.nanoTime();
    Turn turn;
    try {
      turn = turnUnlessDamaged(memory, messages, commands);
    } catch (StorageException e) {
      budget.end();
      state.totals = totalsBefore;
      fail(commands, false, e);
      releaseWaiters();
      return;
    }
    if (turn == null) {
      budget.end();
      state.totals = totalsBefore;
      releaseWaiters();
      repeatWithoutDamage(commands, attempt);
      return;
    }
    if (turn.changes().isEmpty()) {
      budget.end();
      state.history.unchanged(memory);
      assigner = null;
      state.publish();
      turn.release();
      context.observer().unchanged(System.nanoTime() - began);
      return;
    }
    Batch batch = batch(turn);
    long committing = System.nanoTime();
    CommitResult result;
    try {
      result =
          turn.changes().isTooLarge()
              ? new CommitResult.Refused(
                  current.opened().epoch(),
                  CommitResult.Reason.TOO_LARGE,
                  "the items that these reports wake are too large for one commit")
              : commit(store, batch);
    } catch (StorageException e) {
      // An error such as a missing privilege lasts until an operator acts, so it needs a back-off.
      budget.end();
      state.history.mayHaveCommitted(memory, batch);
      releaseWaiters();
      state.totals = totalsBefore;
      fail(commands, true, e);
      return;
    }
    budget.end();
    long commitNanos = System.nanoTime() - committing;
    if (result instanceof CommitResult.Committed committed) {
      commits = commits().plus(CommitTimes.of(commitNanos));
      state.errors.committed(commitNanos);
      state.backoff.committed(committed.epoch());
      notifyWatches(turn, began, committing, commitNanos);
      state.history.committed(memory, batch);
      budget.committed(turn.changes().bytes());
      unfinished.addAll(turn.unfinished());
      finish(turn, committed);
      context.observer().turn(turn.changes().rows(), System.nanoTime() - began, commitNanos);
      verify(committed, turn.changes());
    } else {
      if (result instanceof CommitResult.NotCommitted
          || result instanceof CommitResult.Unavailable) {
        budget.failed(turn.changes().bytes());
      }
      if (mayHaveCommitted(result)) {
        state.history.mayHaveCommitted(memory, batch);
      }
      releaseWaiters();
      state.totals = totalsBefore;
      resolve(result, batch, countsBefore, commands, attempt);
    }
  }

  private static boolean mayHaveCommitted(CommitResult result) {
    return (result instanceof CommitResult.Unavailable(var unanswered) && unanswered)
        || (result instanceof CommitResult.Diverged(var unresolved) && unresolved);
  }

  private void notifyWatches(Turn turn, long began, long committing, long commitNanos) {
    for (Submission<?> command : inTurn) {
      if (command.watch != null) {
        command.watch.committed(
            new CommitWatch.Commit(
                index,
                turn.memory().opened().epoch(),
                inTurn.size(),
                turn.changes().rows(),
                began - command.offeredNanos,
                committing,
                commitNanos));
      }
    }
  }

  /// Rejects the commands that depend on a damaged record, and returns the others.
  private static List<Submission<?>> withoutHeld(List<Submission<?>> commands, Damage damage) {
    if (damage.isEmpty()) {
      return commands;
    }
    refuse(commands.stream().filter(one -> damage.holds(one.command)).toList(), Reason.FAILING);
    return commands.stream().filter(one -> !damage.holds(one.command)).toList();
  }

  /// Returns null if damage was found meanwhile. The turn's reads have then left out a row that the
  /// memory expects, so neither its changes nor its failure mean anything.
  private @Nullable Turn turnUnlessDamaged(
      PartitionMemory memory, List<LoopMessage.Sent> messages, List<Submission<?>> commands) {
    try {
      Turn turn = turn(memory, messages, commands);
      return current.hasDamageChanged() ? null : turn;
    } catch (RuntimeException | AssertionError e) {
      if (current.hasDamageChanged()) {
        return null;
      }
      throw e;
    }
  }

  private void repeatWithoutDamage(List<Submission<?>> commands, int attempt) {
    if (state.load(null)) {
      execute(List.of(), stillWanted(commands), attempt);
    } else {
      refuse(commands, state.refusal());
    }
  }

  private Turn turn(
      PartitionMemory memory, List<LoopMessage.Sent> messages, List<Submission<?>> commands) {
    TurnPrefetch prefetch = TurnPrefetch.of(commands, store, memory, now());
    if (prefetch.hasAskedKeys()) {
      maintenance.keysAsked();
    }
    long now = now();
    Turn turn =
        new Turn(
            store,
            memory,
            state.settings,
            state.totals,
            prefetch,
            now,
            context.limits().turnItems(),
            budget,
            context);
    LeaseAssigner turnAssigner = new LeaseAssigner(room, turn, memory, context.limits(), index);
    assigner = turnAssigner;
    turn.time().spareLeasesAfter(mailUnreadSince);
    turns.fill(turn, turnAssigner, messages, commands, now, continues || !unfinished.isEmpty());
    return turn;
  }

  private Batch batch(Turn turn) {
    return turn.changes().batch(current.opened(), new TurnToken(context.random().nextLong()));
  }

  private CommitResult commit(PartitionStore to, Batch batch) {
    current.get().keyFilters.add(batch.keys());
    CommitResult result;
    try {
      result = to.commit(List.of(batch)).getFirst();
    } catch (RuntimeException e) {
      notifyListener(CommitListener::lost);
      throw e;
    }
    switch (result) {
      case CommitResult.Committed _ -> notifyListener(listening -> listening.committed(batch));
      case CommitResult.Fenced _, CommitResult.Unavailable _, CommitResult.Diverged _ ->
          notifyListener(CommitListener::lost);
      case CommitResult.NotCommitted _, CommitResult.Refused _ -> {}
    }
    return result;
  }

  private void notifyListener(Consumer<CommitListener> what) {
    // Read the listener after the commit, so that a newly registered listener receives every batch
    // that it could not yet read from the store.
    CommitListener listening = listener;
    if (listening != null) {
      what.accept(listening);
    }
  }

  /// Sends the responses of a committed turn.
  private void finish(Turn turn, CommitResult.Committed committed) {
    current.committed(committed.epoch(), turn.changes().lowWater());
    maintenance.removed(turn.changes().expectedRemovals());
    assigner = null;
    // Publish first, so that a caller that gets its response sees its own change in the statistics.
    state.publish();
    if (!turn.dropped().isEmpty()) {
      context.transfers().dropped(key, turn.dropped());
    }
    turn.release();
  }

  private void verify(CommitResult.Committed committed, TurnChanges changes) {
    long expected = changes.expectedRemovals();
    long found = committed.removedFound().orElse(expected);
    if (found != expected) {
      log.atError()
          .addKeyValue("partition", key)
          .addKeyValue("expected", expected)
          .addKeyValue("found", found)
          .log("storage does not hold what memory expects, reading it again");
      state.load(null);
    }
  }

  // A turn that was not committed

  private void releaseWaiters() {
    LeaseAssigner turnAssigner = assigner;
    if (turnAssigner != null) {
      turnAssigner.takeBack();
      assigner = null;
    }
  }

  /// Retries or fails the commands of a turn whose commit was not confirmed.
  private void resolve(
      CommitResult result,
      Batch batch,
      ItemCounts counts,
      List<Submission<?>> commands,
      int attempt) {
    switch (result) {
      case CommitResult.Committed _ -> throw new IllegalArgumentException("it was written");
      case CommitResult.NotCommitted(var epoch) -> {
        current.raise(epoch);
        if (attempt == ATTEMPTS_MAX) {
          fail(commands, false, null);
        } else if (state.load(counts)) {
          execute(List.of(), stillWanted(commands), attempt + 1);
        } else {
          refuse(commands, state.refusal());
        }
      }
      case CommitResult.Refused refused -> {
        current.raise(refused.epoch());
        try {
          store.filter.inspect(
              current.opened(),
              refused.reason() == CommitResult.Reason.DATA ? batch.moves() : List.of());
        } catch (StorageException e) {
          fail(commands, false, e);
          return;
        }
        if (current.hasDamageChanged()) {
          repeatWithoutDamage(commands, attempt);
        } else {
          refused(refused, counts, commands);
        }
      }
      case CommitResult.Fenced(var mayHaveCommitted) -> {
        log.atWarn()
            .addKeyValue("partition", key)
            .addKeyValue("epoch", current.opened().epoch())
            .log("partition is owned by somebody else");
        context.observer().fenced();
        commands.forEach(command -> command.interrupt(mayHaveCommitted, Reason.MOVED));
        state.close(Reason.MOVED);
      }
      case CommitResult.Unavailable(var mayHaveCommitted) -> fail(commands, mayHaveCommitted, null);
      case CommitResult.Diverged(var mayHaveCommitted) ->
          diverged(commands, mayHaveCommitted, attempt);
    }
  }

  /// Reloads the partition from the new server, and decides the commands again if that is safe.
  private void diverged(List<Submission<?>> commands, boolean mayHaveCommitted, int attempt) {
    if (mayHaveCommitted || attempt == ATTEMPTS_MAX) {
      fail(commands, mayHaveCommitted, null);
      return;
    }
    state.reopen();
    if (state.isServing()) {
      execute(List.of(), stillWanted(commands), attempt + 1);
    } else {
      refuse(commands, state.refusal());
    }
  }

  /// Runs each command in a turn of its own, so that only the command whose data the database
  /// rejects fails.
  private void refused(
      CommitResult.Refused refused, ItemCounts counts, List<Submission<?>> commands) {
    if (!state.load(counts)) {
      refuse(commands, state.refusal());
    } else if (commands.size() > 1) {
      for (Submission<?> command : commands) {
        if (state.isServing()) {
          execute(List.of(), stillWanted(List.of(command)), 1);
        } else {
          command.refuse(state.refusal());
        }
      }
    } else if (commands.isEmpty()) {
      log.atError()
          .addKeyValue("partition", key)
          .addKeyValue("message", refused.message())
          .log("the database rejected a background write, such as a lease expiry");
      fail(commands, false, null);
    } else {
      commands.getFirst().refuseData(refused.message());
      // On MongoDB, each refusal uses up an epoch.
      if (state.backoff.isSavingEpochs(refused.epoch())) {
        fail(List.of(), false, null);
      }
    }
  }

  private List<Submission<?>> stillWanted(List<Submission<?>> commands) {
    long now = monotonicNow();
    List<Submission<?>> wanted = new ArrayList<>(commands);
    wanted.removeIf(command -> command.refuseIfLate(now));
    return wanted;
  }

  private void fail(
      List<Submission<?>> commands, boolean mayHaveCommitted, @Nullable StorageException cause) {
    if (cause == null) {
      state.errors.turnFailed(
          store.takeCommitError(current.opened().key()).orElse("a commit failed"));
    } else {
      state.errors.turnFailed(cause);
    }
    state.fail(cause);
    commands.forEach(command -> command.interrupt(mayHaveCommitted, state.refusal()));
  }

  private static void refuse(List<Submission<?>> commands, Reason reason) {
    commands.forEach(command -> command.refuse(reason));
  }
}
