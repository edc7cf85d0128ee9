package io.querator.queue.flow;

import io.querator.queue.change.ExpirySweep;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.Subqueue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Scans the store for expired items that have a tenant or group, and dead-letters them. This also
/// finds items that are not cached or that a limit blocks. Owned by the partition loop.
public final class SubqueueExpiry {
  private static final int PAGE_ROWS = 1_000;

  private final ExpirySweep sweep = new ExpirySweep();
  private PositionRange rest = new PositionRange(0, -1);

  /// Where the round continues in the index of due times, or null if it reads by position. Only the
  /// index can pass over kept items, of which there may be millions.
  private @Nullable Due after;

  public void watch(long expireAt) {
    sweep.watch(expireAt);
  }

  public long nextStep() {
    return sweep.nextStep();
  }

  /// Scans one page. Must be called before the turn writes any row.
  public void step(TurnContext turn) {
    if (sweep.begin()) {
      rest = new PositionRange(turn.memory().marks().subqueues(), turn.memory().nextNotReady());
      after = turn.memory().chains.hasKeptItems() ? Due.FIRST_SUBQUEUE : null;
    }
    int max = Math.min(PAGE_ROWS, turn.memory().limits.chunkItems());
    List<ItemHead> page =
        after == null ? turn.rows().heads(rest, max) : pageAfter(after, max, turn);
    if (!turn.settings().pauses().tenants().isEmpty()) {
      turn.rows().tenants().readNames(page.stream().filter(turn.rows()::waits).toList());
    }
    turn.holds().prefetch(page, turn.now());
    boolean found = false;
    for (ItemHead head : page) {
      if (head.isKeyed() && turn.rows().waits(head)) {
        if (deadLetterIfExpired(head, turn)) {
          found = true;
        } else {
          sweep.watch(turn.expiry(head));
        }
      }
      rest = new PositionRange(head.position() + 1, rest.to());
    }
    sweep.end(page.size() < max, found, turn.now());
  }

  private List<ItemHead> pageAfter(Due from, int max, TurnContext turn) {
    if (from.dueAt() > Subqueue.LAST) {
      return List.of();
    }
    List<ItemHead> page =
        turn.rows().firsts(List.of(new DueRange(from, Subqueue.LAST)), max).getFirst();
    if (!page.isEmpty()) {
      // Rows that were added during the round are skipped, so that a growing subqueue ends too.
      ItemHead last = page.getLast();
      after =
          last.position() > rest.to() ? new Due(last.subqueue() + 1, Long.MIN_VALUE) : last.due();
    }
    return page;
  }

  /// Dead-letters a waiting row if it has expired. A row that the current turn writes, or has no
  /// room for, is left to a later turn.
  ///
  /// @return whether the row was dead-lettered
  static boolean deadLetterIfExpired(ItemHead head, TurnContext turn) {
    if (turn.changes().writes(head.position())
        || turn.changes().isFull()
        || !turn.diesOfExpiry(head)) {
      return false;
    }
    turn.memory().flow().remove(head);
    turn.expire(head);
    return true;
  }
}
