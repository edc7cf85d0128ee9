package io.querator.queue;

import io.querator.storage.ItemExtra;
import io.querator.storage.ItemExtra.Death;
import io.querator.storage.ItemHead;
import io.querator.storage.KeyEntry;
import io.querator.storage.KeyHash;
import io.querator.storage.Move;
import io.querator.storage.Strand;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Where an item can go in a turn: to the tail, into the schedule, to the dead queue, or away.
/// Changes memory and the turn's [Changes] alike. Owned by the partition loop; lives for one turn.
final class ItemMoves {
  /// A time that is closer than this counts as now.
  static final long IMMEDIATE_MICROS = 100_000;

  /// Kept apart from idempotency keys of the same text.
  private static final char SOURCE_KIND = 's';

  final PartitionMemory memory;
  final QueueSettings settings;
  final Totals totals;
  final Changes changes = new Changes();

  /// Microseconds since 1970.
  final long now;

  private @Nullable Map<DropReason, Integer> dropped;

  ItemMoves(PartitionMemory memory, QueueSettings settings, Totals totals, long now) {
    this.memory = memory;
    this.settings = settings;
    this.totals = totals;
    this.now = now;
  }

  /// How many items the turn deletes for want of a dead queue, and why.
  Map<DropReason, Integer> dropped() {
    return dropped == null ? Map.of() : dropped;
  }

  /// Puts `lease`, whose places in the budget are taken, into force.
  void hold(Lease lease) {
    memory.leases.add(lease);
    changes.lease(lease.stored(lease.deadline + memory.clockOffset));
  }

  /// Ends the lease of an item, which then goes away or to another place.
  void endHold(ItemHead head) {
    Lease ended = release(head);
    if (ended != null && !changes.dropLease(ended.id)) {
      memory.endedLeases.add(ended.id, now);
    }
  }

  /// Ends the lease of an item, which stays there.
  void endHoldInPlace(ItemHead head) {
    Lease ended = release(head);
    if (ended != null) {
      changes.endLease(ended.id);
    }
  }

  /// @return the lease if that was its last item, else null
  private @Nullable Lease release(ItemHead head) {
    if (memory.isCleared(head) || head.position() > memory.lines.of(head.dueAt()).windowEnd()) {
      memory.touchRange();
    }
    return memory.leases.release(head.position());
  }

  /// Gives a ready item that memory holds no longer a new place at the tail of its line.
  void requeue(ItemHead head, int attempts) {
    requeue(head, attempts, "");
  }

  /// As [#requeue(ItemHead, int)], but not before `readyAt`.
  ///
  /// @param error why the item failed, or empty
  void requeue(ItemHead head, int attempts, long readyAt, String error) {
    if (readyAt > now + IMMEDIATE_MICROS) {
      postpone(head, attempts, readyAt, error);
    } else {
      requeue(head, attempts, error);
    }
  }

  private void requeue(ItemHead head, int attempts, String error) {
    Line line = memory.lines.of(head.dueAt());
    long to = line.nextPosition();
    line.appendUnseen();
    ItemExtra noted = noted(head, error, Death.NONE);
    changes.move(move(head, to, line.dueAt, attempts, null, null, noted));
  }

  private void postpone(ItemHead head, int attempts, long dueAt, String error) {
    ItemExtra noted = noted(head, error, Death.NONE);
    Move move = move(head, memory.nextNotReady(), dueAt, attempts, null, null, noted);
    changes.move(move);
    memory.schedule.add(head.after(move));
    memory.counts.remove(head);
    memory.counts.addScheduled();
  }

  /// Puts an item that has left the schedule at the tail of `line`.
  ///
  /// @param expireAt replaces the moment at which it expires, or null: it stays
  void wake(ItemHead head, Line line, @Nullable Long expireAt) {
    long to = line.nextPosition();
    line.appendUnseen();
    ItemExtra noted = noted(head, "", Death.NONE);
    changes.move(move(head, to, line.dueAt, head.attempts(), null, expireAt, noted));
    memory.counts.removeScheduled();
    memory.counts.add(head);
  }

  /// Sends a ready item that memory holds no longer to the dead queue, or deletes it if there is
  /// none.
  void bury(ItemHead head, DropReason reason) {
    bury(head, reason, "");
  }

  /// As [#bury(ItemHead, DropReason)].
  ///
  /// @param error why the item failed, or empty
  void bury(ItemHead head, DropReason reason, String error) {
    totals.dead++;
    if (settings.deadQueue().isEmpty()) {
      countDropped(reason);
      removeReady(head);
      return;
    }
    forgetSource(head);
    String id = id(head);
    long to = memory.nextNotReady();
    Death death = new Death(settings.queue(), text(reason), now + memory.clockOffset);
    ItemExtra noted = noted(head, error, death);
    Move move = move(head, to, ItemHead.NEVER, head.attempts(), id, null, noted);
    changes.move(move);
    memory.counts.remove(head);
    memory.counts.addScheduled();
    memory.dead.add(head.after(move));
  }

  private ItemExtra noted(ItemHead head, String error, Death death) {
    int releases = memory.releases.remove(head.position(), changes);
    return new ItemExtra(Map.of(), id(head), error, death, "", releases, Strand.PRIORITY_NORMAL);
  }

  /// Sends a ready item that memory holds no longer to `queue`, as one that was not tried yet.
  void redrive(ItemHead head, String queue) {
    forgetSource(head);
    ItemExtra noted = noted(head, "", Death.NONE).redriven(queue);
    long to = memory.nextNotReady();
    Move move = move(head, to, ItemHead.REDRIVEN, 0, id(head), null, noted);
    changes.move(move);
    memory.counts.remove(head);
    memory.counts.addScheduled();
    memory.redriven.add(head.after(move));
  }

  private static String text(DropReason reason) {
    return switch (reason) {
      case EXPIRED -> "expired";
      case ATTEMPTS_EXHAUSTED -> "attempts";
      case RETRIED_AS_DEAD -> "rejected";
      case DEAD_QUEUE_REMOVED -> throw new IllegalArgumentException("such items are deleted");
    };
  }

  private String id(ItemHead head) {
    return ItemId.of(memory.key(), head).toString();
  }

  private Move move(
      ItemHead head,
      long to,
      long dueAt,
      int attempts,
      @Nullable String sourceId,
      @Nullable Long expireAt,
      ItemExtra noted) {
    long placedAt = memory.placedAt(now);
    return new Move(head.position(), to, placedAt, dueAt, attempts, sourceId, expireAt, noted);
  }

  void countDropped(DropReason reason) {
    totals.dropped++;
    Map<DropReason, Integer> counts = dropped;
    if (counts == null) {
      counts = new EnumMap<>(DropReason.class);
      dropped = counts;
    }
    counts.merge(reason, 1, Integer::sum);
  }

  /// Deletes a ready item that memory holds no longer.
  void removeReady(ItemHead head) {
    changes.remove(head.position());
    memory.counts.remove(head);
    forgetKeys(head);
  }

  /// Deletes a scheduled or dead item that memory holds no longer.
  void removeNotReady(ItemHead head) {
    changes.remove(head.position());
    memory.counts.removeScheduled();
  }

  static KeyHash sourceKey(String sourceId) {
    return KeyHash.of(SOURCE_KIND, sourceId);
  }

  void forgetSource(ItemHead head) {
    if (!head.sourceId().isEmpty()) {
      changes.removeKey(sourceKey(head.sourceId()));
    }
  }

  /// Forgets all keys of a ready item that is deleted.
  void forgetKeys(ItemHead head) {
    forgetSource(head);
    memory.releases.remove(head.position(), changes);
  }

  void rememberSource(String sourceId, long position) {
    KeyHash hash = sourceKey(sourceId);
    changes.addKey(new KeyEntry(hash, KeyEntry.KEPT, hash, position, 1));
  }
}
