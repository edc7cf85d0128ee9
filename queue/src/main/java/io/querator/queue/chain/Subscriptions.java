package io.querator.queue.chain;

import static java.util.Objects.requireNonNull;

import io.querator.queue.PendingWork;
import io.querator.queue.ProgressTimer;
import io.querator.queue.QueueSettings;
import io.querator.queue.change.TurnChanges;
import io.querator.queue.damage.Damage;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.transfer.OutgoingTransfers;
import io.querator.queue.transfer.TransferTargets;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.Micros;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.catalog.Subscription;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.SubscriptionCursor;
import io.querator.storage.state.SubscriptionCursor.Sending;
import io.querator.storage.state.TransferBatch;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Copies a partition's kept items for the queue's subscriptions. Owned by the partition loop.
///
/// Each subscription has a cursor. One commit stores the cursor's new place together with the
/// copies of the page that it has passed, so every item is copied once. The next page follows when
/// the last copy has been delivered, which keeps the copies in order.
///
/// The copies are usually stored as open batches that list the kept rows, and have no rows of their
/// own. They are written as outgoing rows if [OutgoingTransfers#tryOpen] cannot open the batches,
/// or if the target does not accept a batch.
public final class Subscriptions {

  /// Once a turn has copied this much, the other subscriptions wait for the next turn.
  private static final long TURN_BYTES = 4 << 20;

  private static final int SEARCH_ROWS = 256;
  private static final long CHECK_BYTES = 1 << 20;
  private static final long RETRY_MICROS = 1_000_000;

  /// By the id of the subscription.
  private final Map<Long, Cursor> cursors = new HashMap<>();

  /// A [SubscriptionCursor] that can be changed.
  private static final class Cursor {
    private final long id;
    private final ProgressTimer timer = new ProgressTimer(PendingWork.Kind.SUBSCRIPTION);
    private final Set<Long> skipped;
    private long after;
    private long pending;
    private long copied;
    private final long missed;
    private long behindSince;
    private boolean ended;
    private @Nullable Instant until;
    private long retryAt = Long.MIN_VALUE;

    private @Nullable Sending sending;

    private Cursor(SubscriptionCursor stored) {
      id = stored.id();
      after = stored.after();
      pending = stored.pending();
      sending = stored.sending();
      copied = stored.copied();
      missed = stored.missed();
      behindSince = stored.behindSince();
      ended = stored.ended();
      until = stored.until();
      skipped = new TreeSet<>(stored.skipped());
    }

    private boolean hasUndelivered() {
      return pending != 0 || sending != null;
    }

    /// Returns the first skipped row that has been repaired or deleted.
    private Optional<Long> repaired(Damage damage) {
      return skipped.isEmpty()
          ? Optional.empty()
          : skipped.stream().filter(at -> !damage.has(at)).findFirst();
    }

    private SubscriptionCursor record() {
      return new SubscriptionCursor(
          id,
          after,
          pending,
          copied,
          missed,
          behindSince,
          ended,
          until,
          List.copyOf(skipped),
          sending);
    }
  }

  /// Reads the cursors. Blocks.
  void load(PartitionStore store, Opened opened) {
    store.state(opened, StateKind.SUBSCRIPTION_CURSOR, "", PartitionStore.STATE_PAGE_MAX).stream()
        .map(SubscriptionCursor::decode)
        .forEach(stored -> cursors.put(stored.id(), new Cursor(stored)));
    long[] pending =
        cursors.values().stream()
            .mapToLong(cursor -> cursor.pending)
            .filter(at -> at != 0)
            .sorted()
            .toArray();
    if (pending.length > 0) {
      List<Long> waiting = store.heads(opened, pending).stream().map(ItemHead::position).toList();
      Arrays.stream(pending).filter(at -> !waiting.contains(at)).forEach(this::delivered);
    }
    long[] skipped =
        cursors.values().stream()
            .flatMap(cursor -> cursor.skipped.stream())
            .mapToLong(Long::longValue)
            .sorted()
            .distinct()
            .toArray();
    if (skipped.length > 0) {
      // Reading the rows shows a new owner which of them are still damaged.
      Heads.pages(store.heads(opened, skipped), CHECK_BYTES)
          .forEach(page -> store.items(opened, Heads.positions(page)));
    }
  }

  /// Whether a repaired row has yet to be copied, and must therefore not be deleted.
  boolean hasRepairedRows(Damage damage) {
    return cursors.values().stream().anyMatch(cursor -> cursor.repaired(damage).isPresent());
  }

  List<SubscriptionCursor> cursors() {
    return cursors.values().stream().map(Cursor::record).toList();
  }

  /// Records that the outgoing row at `position` is gone.
  void delivered(long position) {
    for (Cursor cursor : cursors.values()) {
      if (cursor.pending == position) {
        cursor.pending = 0;
      }
    }
  }

  /// Returns how far the slowest subscription is behind, which is at least 1 until all copies have
  /// arrived.
  ///
  /// @param now by the database's clock
  long behindMicros(long now, long lastKept) {
    long behind = 0;
    for (Cursor cursor : cursors.values()) {
      if (cursor.hasUndelivered() || (!cursor.ended && cursor.after < lastKept)) {
        behind =
            Math.max(behind, cursor.behindSince == 0 ? 1 : Math.max(1, now - cursor.behindSince));
      }
    }
    return behind;
  }

  /// Returns the subscription that has had items to copy, and has copied none, for the longest
  /// time.
  PendingWork observe(
      PartitionMemory memory, QueueSettings settings, TransferTargets targets, long now) {
    PendingWork oldest = PendingWork.NONE;
    for (Subscription subscription : settings.keeping().subscriptions()) {
      Cursor cursor = cursors.get(subscription.id());
      if (cursor != null) {
        boolean hasWork =
            !cursor.ended
                && cursor.after < memory.chains.lastKept
                && !targets.isPaused(subscription.to());
        oldest = oldest.orOlder(cursor.timer.observe(hasWork, subscription.name(), now));
      }
    }
    return oldest;
  }

  public long nextStep(PartitionMemory memory, QueueSettings settings) {
    long next = Long.MAX_VALUE;
    for (Subscription subscription : settings.keeping().subscriptions()) {
      if (memory.damage.holds(subscription)) {
        continue;
      }
      Cursor cursor = cursors.get(subscription.id());
      if (cursor == null || cursor.repaired(memory.damage).isPresent()) {
        return Long.MIN_VALUE;
      }
      next = Math.min(next, nextStep(subscription, cursor, memory));
    }
    return next;
  }

  private static long nextStep(Subscription subscription, Cursor cursor, PartitionMemory memory) {
    if (!Objects.equals(cursor.until, subscription.until())) {
      return Long.MIN_VALUE;
    }
    if (cursor.ended) {
      return Long.MAX_VALUE;
    }
    if (cursor.after < memory.chains.lastKept) {
      return cursor.hasUndelivered() ? Long.MAX_VALUE : cursor.retryAt;
    }
    return subscription.until() == null ? Long.MAX_VALUE : until(subscription) - memory.clockOffset;
  }

  private static long until(Subscription subscription) {
    return subscription.until() == null ? Long.MAX_VALUE : Micros.of(subscription.until());
  }

  /// Creates and deletes cursors as the queue's definition says, and copies the next pages. May
  /// block.
  public void step(CopyWriter writer) {
    TurnContext turn = writer.turn();
    List<Subscription> subscriptions = turn.settings().keeping().subscriptions();
    if (subscriptions.isEmpty() && cursors.isEmpty()) {
      return;
    }
    if (!turn.memory().damage.hasRebuiltSummary()) {
      removeOthers(subscriptions, turn.changes());
    }
    ChainReader reader = turn.chain().reader();
    KeptPages pages = new KeptPages(turn, reader);
    for (Subscription subscription : subscriptions) {
      if (turn.memory().damage.holds(subscription)) {
        continue;
      }
      Cursor known = cursors.get(subscription.id());
      SubscriptionCursor before = known == null ? null : known.record();
      Cursor cursor = known == null ? start(subscription, turn) : known;
      applyEnd(subscription, cursor, turn);
      copyRepaired(subscription, cursor, pages, writer);
      if (cursor.after < turn.memory().chains.lastKept
          && cursor.behindSince == 0
          && !cursor.ended) {
        cursor.behindSince = turn.now() + turn.memory().clockOffset;
      }
      if (nextStep(subscription, cursor, turn.memory()) <= turn.now()
          && pages.copiedBytes < TURN_BYTES) {
        copy(subscription, cursor, pages, writer);
      }
      if (!cursor.record().equals(before)) {
        turn.changes().putState(cursor.record().encode());
      }
    }
    long lastKept = turn.memory().chains.lastKept;
    turn.memory()
        .chains
        .keptCache
        .dropUpTo(
            cursors.values().stream()
                .filter(cursor -> !cursor.ended)
                .mapToLong(cursor -> cursor.after)
                .min()
                .orElse(lastKept));
  }

  /// Lets a cursor that has ended continue if the subscription now ends later.
  private static void applyEnd(Subscription subscription, Cursor cursor, TurnContext turn) {
    if (cursor.ended && cursor.until != null) {
      cursor.ended = subscription.isOver(cursor.until);
    } else if (cursor.ended && turn.memory().chains.kept > 0) {
      // A cursor that was stored without `until` is after its last page, which can include rows
      // beyond `until`.
      cursor.after = Math.min(cursor.after, firstEndedFrom(until(subscription), turn) - 1);
    }
    cursor.until = subscription.until();
    cursor.ended &= cursor.until != null;
  }

  /// The cursor of a deleted subscription stays while it has open batches, to protect their rows.
  private void removeOthers(List<Subscription> subscriptions, TurnChanges changes) {
    Set<Long> wanted = subscriptions.stream().map(Subscription::id).collect(Collectors.toSet());
    for (Cursor cursor : List.copyOf(cursors.values())) {
      if (!wanted.contains(cursor.id) && cursor.sending == null) {
        changes.deleteState(cursor.record().key());
        cursors.remove(cursor.id);
      }
    }
  }

  /// Creates a cursor before the first row that has ended at or after `since`, or after all rows.
  private Cursor start(Subscription subscription, TurnContext turn) {
    ChainMemory chains = turn.memory().chains;
    long after =
        subscription.since() == null || chains.kept == 0
            ? chains.lastKept
            : firstEndedFrom(Micros.of(subscription.since()), turn) - 1;
    Cursor cursor =
        new Cursor(
            new SubscriptionCursor(
                subscription.id(),
                after,
                0,
                0,
                0,
                0,
                false,
                subscription.until(),
                List.of(),
                null));
    cursors.put(cursor.id, cursor);
    return cursor;
  }

  /// Returns the position number that separates the rows that ended before `since` from the others.
  ///
  /// It reads the first page, and continues with a binary search by pages. Position numbers jump
  /// with each new owner, so a plain binary search would take about 40 reads even for a few rows.
  private static long firstEndedFrom(long since, TurnContext turn) {
    long high = turn.memory().chains.lastKept + 1;
    long low = turn.memory().chains.keptFrom;
    for (long from = low; low < high; from = (low + high) >>> 1) {
      PositionRange range = new PositionRange(Position.notReady(from), Position.notReady(high - 1));
      List<ItemHead> earlier =
          turn.rows().heads(range, SEARCH_ROWS).stream()
              .takeWhile(row -> row.placedAt() < since)
              .toList();
      if (earlier.isEmpty()) {
        high = from;
      } else {
        low = Position.number(earlier.getLast().position()) + 1;
        if (earlier.size() < SEARCH_ROWS) {
          break;
        }
      }
    }
    return low;
  }

  private static void copy(
      Subscription subscription, Cursor cursor, KeptPages pages, CopyWriter writer) {
    TurnContext turn = writer.turn();
    long lastKept = turn.memory().chains.lastKept;
    if (cursor.after < lastKept) {
      int partition = writer.partition(subscription.to(), subscription.anchor());
      if (partition < 0) {
        cursor.retryAt = turn.now() + RETRY_MICROS;
        return;
      }
      cursor.timer.progressed();
      long from = cursor.after;
      List<CopySource> selected = advance(subscription, cursor, pages, lastKept);
      count(selected, cursor, pages, turn);
      int batches = selected.isEmpty() ? 0 : writer.openBatches(subscription, partition, selected);
      if (batches > 0) {
        cursor.sending = new Sending(from, batches);
      } else if (!selected.isEmpty()) {
        cursor.pending =
            writer.write(selected, subscription.to(), subscription.anchor(), partition);
      }
    }
    cursor.ended |=
        cursor.after >= lastKept && turn.now() + turn.memory().clockOffset >= until(subscription);
  }

  /// Copies one row that was damaged when the cursor passed it. The copy is written even if the
  /// target is unavailable, because no kept item is deleted until then.
  private static void copyRepaired(
      Subscription subscription, Cursor cursor, KeptPages pages, CopyWriter writer) {
    TurnContext turn = writer.turn();
    Optional<Long> repaired = cursor.repaired(turn.memory().damage);
    if (repaired.isEmpty() || pages.copiedBytes >= TURN_BYTES) {
      return;
    }
    cursor.skipped.remove(repaired.get());
    for (CopySource row : pages.at(repaired.get())) {
      if (row.head().placedAt() < until(subscription) && selects(subscription, row)) {
        count(List.of(row), cursor, pages, turn);
        cursor.pending = writer.write(List.of(row), subscription.to(), subscription.anchor());
      }
    }
  }

  private static void count(
      List<CopySource> rows, Cursor cursor, KeptPages pages, TurnContext turn) {
    cursor.copied += rows.size();
    turn.totals().copied += rows.size();
    rows.forEach(row -> pages.copiedBytes += row.copy().sizeBytes());
  }

  /// Records the result of a batch of copies that is about to be closed. Unless the target has
  /// accepted the copies, they are written as outgoing rows. May block.
  ///
  /// @return false if this turn cannot do that, so that the batch must stay open
  public boolean settle(TransferBatch batch, boolean accepted, CopyWriter writer) {
    TurnContext turn = writer.turn();
    TransferBatch.Copies copies = requireNonNull(batch.copies(), "copies");
    Damage damage = turn.memory().damage;
    if (damage.has(SubscriptionCursor.key(copies.subscription()))) {
      return false; // After its repair, the cursor would take the batch for lost.
    }
    List<ItemHead> unsent = accepted ? List.of() : writer.storedRows(batch);
    if (!writer.fit(unsent)) {
      return false;
    }
    long last =
        unsent.isEmpty() ? 0 : writer.write(writer.read(unsent), batch.queue(), copies.anchor());
    // An operator may have deleted a damaged cursor.
    if (cursors.get(copies.subscription()) instanceof Cursor cursor
        && cursor.sending instanceof Sending(var after, var batches)) {
      cursor.sending = batches > 1 ? new Sending(after, batches - 1) : null;
      cursor.pending = last == 0 ? cursor.pending : last;
      if (!accepted) {
        cursor.copied -= batch.positions().size() - unsent.size();
        batch.positions().stream().filter(damage::has).forEach(cursor.skipped::add);
      }
      turn.changes().putState(cursor.record().encode());
    }
    return true;
  }

  /// Moves each cursor back before its page if an operator has deleted the damaged record of one of
  /// its batches. The page may then arrive twice, but is not lost. Must follow the load of the
  /// batches.
  public void repeatLostBatches(PartitionMemory memory) {
    for (Cursor cursor : cursors.values()) {
      if (cursor.sending instanceof Sending(var after, var batches)
          && !memory.damage.holdsTransfers()) {
        int open =
            (int)
                memory
                    .lanes
                    .copyBatches()
                    .filter(batch -> requireNonNull(batch.copies()).subscription() == cursor.id)
                    .count();
        if (open < batches) {
          cursor.after = after;
          cursor.ended = false;
          cursor.sending = open == 0 ? null : new Sending(after, open);
        }
      }
    }
  }

  /// Moves a cursor forward by one page, but not beyond the position number `last`.
  ///
  /// @return the items that the cursor has passed and that the subscription selects
  private static List<CopySource> advance(
      Subscription subscription, Cursor cursor, KeptPages pages, long last) {
    long from = cursor.after;
    List<CopySource> page = pages.between(from, last);
    List<CopySource> passed =
        page.stream()
            .takeWhile(row -> !row.head().isKept() || row.head().placedAt() < until(subscription))
            .toList();
    cursor.ended = passed.size() < page.size();
    if (cursor.ended) {
      cursor.after = page.get(passed.size()).number() - 1;
    } else {
      cursor.after = page.isEmpty() ? last : page.getLast().number();
    }
    cursor.skipped.addAll(pages.damagedBetween(from, cursor.after));
    if (cursor.ended || cursor.after >= pages.chains.lastKept) {
      cursor.behindSince = 0;
    } else if (!page.isEmpty()) {
      cursor.behindSince = page.getLast().head().placedAt();
    }
    return passed.stream().filter(row -> selects(subscription, row)).toList();
  }

  private static boolean selects(Subscription subscription, CopySource row) {
    return row.head().isKept()
        && (subscription.since() == null
            || row.head().placedAt() >= Micros.of(subscription.since()))
        && subscription.matches(row.content().kind())
        && row.isCompleted();
  }

  /// Returns the position number up to which no subscription needs the kept rows. A subscription
  /// that has ended, or whose target was deleted, needs only those in its open batches.
  long passedByAll(TurnContext turn, TransferTargets targets) {
    long passed = turn.memory().chains.lastKept;
    for (Subscription subscription : turn.settings().keeping().subscriptions()) {
      Cursor cursor = requireNonNull(cursors.get(subscription.id()));
      if (!cursor.ended
          && cursor.after < passed
          && targets.availability(subscription.to(), new PartitionKey(subscription.anchor()))
              != TransferTargets.Availability.GONE) {
        passed = cursor.after;
      }
    }
    for (Cursor cursor : cursors.values()) {
      if (cursor.sending != null) {
        passed = Math.min(passed, cursor.sending.after());
      }
    }
    return passed;
  }
}
