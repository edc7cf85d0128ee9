package io.querator.connectors.outbox;

import static java.util.Objects.requireNonNull;

import io.querator.api.outbox.OutboxTargets;
import io.querator.api.outbox.OutboxTargets.Delivery;
import io.querator.api.outbox.OutboxTargets.Route;
import io.querator.queue.budget.Account;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.storage.PartitionKey;
import io.querator.storage.outbox.LockedRowsException;
import io.querator.storage.outbox.OutboxRow;
import io.querator.storage.outbox.OutboxState;
import io.querator.storage.outbox.OutboxState.Part;
import io.querator.storage.outbox.OutboxTable;
import io.querator.storage.state.BatchId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Moves the rows of one outbox table to their queues, exactly once. Each connection to the table
/// has its own drainer, which is used by one thread.
///
/// The table and a partition cannot share a transaction, so each [#round] has four phases:
///
/// 1. **Read** the first rows, and divide them into *parts*, one for each partition.
/// 2. **Claim** the parts, by writing them to the state table with a new batch number.
/// 3. **Send** each part once. The partition stores a receipt together with the items.
/// 4. **Close** the parts: remove them from the state, and delete the rows that were accepted.
///
/// A part whose outcome is unknown is never sent again. The drainer cancels it instead, and the
/// answer shows whether it was accepted. No row of its queue is read until then. Every write of the
/// state is a compare-and-set on the number that was known before the rows were read, so any number
/// of drainers can run at the same time. ADR 41 has an example.
final class Drainer {
  /// How long a round waits for partitions, before it continues with the other queues.
  private static final long ANSWER_WAIT_MILLIS = 1_000;

  /// A round that gives up loses its place in the line for memory, so it waits for a long time.
  private static final Duration MEMORY_WAIT = Duration.ofMinutes(1);

  /// No further rows are read while the open parts have this many, which bounds the state.
  private static final int OPEN_ROWS_MAX = 100_000;

  private static final String REJECTED =
      "row is invalid; the storage of its queue refuses its data";

  /// What a round has found, which decides when the next one starts.
  enum Progress {
    /// More rows are probably waiting.
    MORE,
    /// The round has handled all rows that it could.
    SOME,
    /// There was nothing to do.
    NONE,
    /// The round could not read its rows or could not change the state.
    BLOCKED
  }

  /// What a drainer uses besides its table.
  ///
  /// @param pool holds the rows until their partitions have answered
  /// @param senders runs the blocking calls to partitions
  /// @param tokens returns random numbers
  /// @param produced is increased by the rows that have reached their queues
  record Context(
      OutboxRules rules,
      OutboxTargets targets,
      MemoryPool pool,
      Executor senders,
      InstantSource clock,
      LongSupplier tokens,
      AtomicLong produced) {
    /// The outbox's account in the pool. No queue can have this name.
    Account account() {
      return new Account("", "~" + rules.name());
    }
  }

  /// A call to a part's partition.
  ///
  /// @param withItems true if the call sends the part, and false if it cancels the part
  private record Attempt(CompletableFuture<Delivery> delivery, boolean withItems) {}

  private final OutboxTable table;
  private final Context context;
  private final Holds holds;
  private final Planner planner;
  private final Map<Part, Attempt> attempts = new HashMap<>();
  private OutboxState state;

  /// The highest number in any receipt. It exceeds the state's number if the state was restored or
  /// emptied.
  private long highestReceipt;

  /// The queues that the next read leaves out once, because their batches are being halved.
  private Set<String> yielding = Set.of();

  /// False after the rows of held queues have filled a page, so that the next page is for the other
  /// queues.
  private boolean mayRetry = true;

  private long refusedRows;

  Drainer(OutboxTable table, Context context) {
    this.table = table;
    this.context = context;
    holds = new Holds(context.targets(), context.clock());
    planner = new Planner(context.rules(), context.targets(), holds);
    state = table.state();
  }

  /// @throws io.querator.storage.StorageException if the table fails, which ends this drainer
  Progress round() {
    if (!settle(List.of())) {
      return Progress.BLOCKED;
    }
    if (state.parts().stream().mapToInt(part -> part.ids().size()).sum() >= OPEN_ROWS_MAX) {
      return Progress.NONE;
    }
    boolean hasYielded = !yielding.isEmpty() || !mayRetry;
    Reservation memory = context.pool().open(context.account());
    Set<Part> earlier = Set.copyOf(attempts.keySet());
    try {
      OutboxTable.Page page = read((rows, bytes) -> reserve(memory, rows, bytes));
      if (page.equals(OutboxTable.Page.BLOCKED)) {
        // The state's number may have fallen, because the tables were restored or emptied.
        reload();
        return Progress.BLOCKED;
      }
      return deliver(page, hasYielded);
    } finally {
      // A slow partition holds its rows beyond the round.
      var _ =
          CompletableFuture.allOf(
                  attempts.entrySet().stream()
                      .filter(one -> !earlier.contains(one.getKey()))
                      .map(one -> one.getValue().delivery())
                      .toArray(CompletableFuture<?>[]::new))
              .whenComplete((_, _) -> memory.close());
    }
  }

  private static boolean reserve(Reservation memory, int rows, long bytes) {
    return memory.grow(rows * MemoryPool.costOf(Math.ceilDiv(bytes, rows)), MEMORY_WAIT);
  }

  private Progress deliver(OutboxTable.Page page, boolean hasYielded) {
    Planner.Plan plan = planner.plan(page.rows());
    yielding = page.hasMore() ? plan.limited() : Set.of();
    if (!plan.isEmpty() && !claimAndSend(plan, page.rows())) {
      return Progress.BLOCKED;
    }
    if (page.hasMore() || hasYielded) {
      return Progress.MORE;
    }
    return plan.isEmpty() ? Progress.NONE : Progress.SOME;
  }

  private OutboxTable.Page read(OutboxTable.Memory memory) {
    Set<String> skipped = new HashSet<>(yielding);
    state.parts().forEach(part -> skipped.add(part.queue()));
    holds.review();
    Set<String> retried = mayRetry ? holds.dueForRetry(skipped) : Set.of();
    skipped.addAll(holds.all().keySet());
    skipped.removeAll(retried);
    OutboxTable.Page page = table.read(skipped, context.rules().rowBytesMax(), memory);
    boolean hasRetried = page.rows().stream().anyMatch(row -> retried.contains(row.queue()));
    if (mayRetry && !hasRetried) {
      holds.endPass();
    }
    mayRetry = !(hasRetried && page.hasMore());
    return page;
  }

  private boolean claimAndSend(Planner.Plan plan, List<OutboxRow> rows) {
    BatchId batch = new BatchId(nextNumber(), context.tokens().getAsLong());
    Map<Part, Route> claimed = new LinkedHashMap<>();
    for (Planner.Shipment one : plan.shipments()) {
      String partition = one.route().partition().toString();
      claimed.put(new Part(name(), one.queue(), partition, batch, one.ids()), one.route());
    }
    List<Part> open = Stream.concat(state.parts().stream(), claimed.keySet().stream()).toList();
    if (!claim(new OutboxState(batch.number(), open), plan.refused(), rows)) {
      return false;
    }
    claimed.forEach(
        (part, route) -> start(part, true, () -> context.targets().send(name(), batch, route)));
    return settle(claimed.keySet());
  }

  /// An invalid row that is locked is refused in a later round. Its queue is held, so that such
  /// rows cannot fill every page.
  private boolean claim(OutboxState next, Map<String, String> errors, List<OutboxRow> rows) {
    Map<String, String> refused = new HashMap<>(errors);
    Set<String> locked = new HashSet<>();
    while (true) {
      try {
        boolean changed = step(next, List.of(), refused);
        rows.stream()
            .map(OutboxRow::queue)
            .distinct()
            .filter(queue -> !locked.contains(queue))
            .forEach(queue -> holds.release(queue, Holds.Reason.LOCKED));
        locked.forEach(holds::holdLocked);
        return changed;
      } catch (LockedRowsException e) {
        refused.keySet().removeAll(e.ids());
        rows.stream()
            .filter(row -> e.ids().contains(row.id()))
            .forEach(row -> locked.add(row.queue()));
      }
    }
  }

  /// Asks for the outcome of each open part that has no running call, and closes the parts whose
  /// outcome is known.
  ///
  /// @param sent the parts that have just been sent
  /// @return false if the state could not be changed
  private boolean settle(Collection<Part> sent) {
    List<Part> started = new ArrayList<>(sent);
    for (Part part : state.parts()) {
      if (!attempts.containsKey(part) && !holds.isBackingOff(part.queue())) {
        start(part, false, () -> ask(part));
        started.add(part);
      }
    }
    awaitAnswers(started);
    Map<Part, Attempt> known = new HashMap<>();
    for (Part part : state.parts()) {
      Attempt attempt = attempts.get(part);
      if (attempt == null || !attempt.delivery().isDone()) {
        continue;
      }
      if (attempt.delivery().join() instanceof Delivery.Unknown) {
        attempts.remove(part);
        holds.hold(part.queue(), Holds.Reason.FAILING, part.ids().size());
      } else if (!holds.has(part.queue(), Holds.Reason.LOCKED)
          || !holds.isBackingOff(part.queue())) {
        known.put(part, attempt);
      }
    }
    return closeUnlocked(known);
  }

  /// A part with a locked row stays open, which holds back only the later rows of its queue.
  private boolean closeUnlocked(Map<Part, Attempt> known) {
    while (!known.isEmpty()) {
      try {
        return close(known);
      } catch (LockedRowsException e) {
        for (Part part : List.copyOf(known.keySet())) {
          if (part.ids().stream().anyMatch(e.ids()::contains)) {
            known.remove(part);
            holds.hold(part.queue(), Holds.Reason.LOCKED, part.ids().size());
          }
        }
      }
    }
    return true;
  }

  private Delivery ask(Part part) {
    PartitionKey partition = PartitionKey.parse(part.partition());
    return context.targets().cancel(part.outbox(), part.batch(), part.queue(), partition);
  }

  private void start(Part part, boolean withItems, Supplier<Delivery> call) {
    attempts.put(
        part, new Attempt(CompletableFuture.supplyAsync(call, context.senders()), withItems));
  }

  /// Does not wait for a queue that has failed before, because that would slow down the others.
  private void awaitAnswers(List<Part> parts) {
    CompletableFuture<?>[] answers =
        parts.stream()
            .filter(part -> !holds.has(part.queue(), Holds.Reason.FAILING))
            .map(part -> requireNonNull(attempts.get(part)).delivery())
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(answers)
        .completeOnTimeout(null, ANSWER_WAIT_MILLIS, TimeUnit.MILLISECONDS)
        .join();
  }

  /// The rows of a part that was not accepted stay in the table, and are read again.
  private boolean close(Map<Part, Attempt> known) {
    List<String> deleted = new ArrayList<>();
    Map<String, String> refused = new HashMap<>();
    known.forEach((part, attempt) -> {
      Delivery delivery = attempt.delivery().join();
      if (delivery instanceof Delivery.Answered(var receipt)) {
        highestReceipt = Math.max(highestReceipt, receipt.batch().number());
      }
      if (isAccepted(part, delivery)) {
        deleted.addAll(part.ids());
      } else if (delivery instanceof Delivery.Rejected && part.ids().size() == 1) {
        refused.put(part.ids().getFirst(), REJECTED);
      }
    });
    List<Part> open = state.parts().stream().filter(part -> !known.containsKey(part)).toList();
    if (!step(new OutboxState(nextNumber(), open), deleted, refused)) {
      return false;
    }
    context.produced().addAndGet(deleted.size());
    adapt(known);
    return true;
  }

  /// The token must match too, because a restored state uses its numbers a second time.
  private static boolean isAccepted(Part part, Delivery delivery) {
    return delivery instanceof Delivery.Answered(var receipt)
        && receipt.batch().equals(part.batch())
        && receipt.accepted();
  }

  /// Chooses how to continue with the queues of the parts that have just been closed.
  private void adapt(Map<Part, Attempt> closed) {
    Set<String> healthy = new HashSet<>();
    closed.keySet().forEach(part -> healthy.add(part.queue()));
    healthy.forEach(planner::widen);
    state.parts().forEach(part -> healthy.remove(part.queue()));
    closed.forEach((part, attempt) -> {
      Delivery delivery = attempt.delivery().join();
      if (attempt.withItems() && delivery instanceof Delivery.NotExecuted) {
        healthy.remove(part.queue());
        holds.hold(part.queue(), Holds.Reason.FAILING, part.ids().size());
      } else if (attempt.withItems() && !isAccepted(part, delivery)) {
        planner.halve(part.queue(), part.ids().size());
      }
    });
    healthy.forEach(queue -> holds.release(queue, Holds.Reason.FAILING));
    healthy.forEach(queue -> holds.release(queue, Holds.Reason.LOCKED));
  }

  private boolean step(OutboxState next, List<String> deleted, Map<String, String> refused) {
    if (!table.step(new OutboxTable.Step(state.number(), next, deleted, refused))) {
      reload();
      return false;
    }
    refusedRows += refused.size();
    follow(next);
    return true;
  }

  /// Reads the state again, which finds the open parts of another drainer.
  void reload() {
    follow(table.state());
  }

  private void follow(OutboxState next) {
    state = next;
    attempts.keySet().retainAll(Set.copyOf(next.parts()));
  }

  private long nextNumber() {
    return Math.max(state.number(), highestReceipt) + 1;
  }

  private String name() {
    return context.rules().name();
  }

  Holds holds() {
    return holds;
  }

  /// Whether some rows wait for something other than a commit of the application.
  boolean isWaiting() {
    return !state.parts().isEmpty() || !holds.all().isEmpty();
  }

  /// Rises whenever a row is refused, and whenever a hold begins or ends.
  long changes() {
    return refusedRows + holds.changes();
  }

  /// Whether the rows of a batch that a partition has accepted are no longer in the table, so that
  /// the partition's receipt is not needed any more.
  static boolean isClosed(OutboxTable table, BatchId batch) {
    OutboxState state = table.state();
    if (state.parts().stream().anyMatch(part -> part.batch().equals(batch))) {
      return false;
    }
    // A lower number was restored from a backup, or was read from a deposed primary. Only a write
    // can tell these two cases apart.
    OutboxState confirmed = new OutboxState(batch.number() + 1, state.parts());
    return state.number() > batch.number()
        || table.step(new OutboxTable.Step(state.number(), confirmed, List.of(), Map.of()));
  }
}
