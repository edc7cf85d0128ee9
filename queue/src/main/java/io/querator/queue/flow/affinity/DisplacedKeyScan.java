package io.querator.queue.flow.affinity;

import io.querator.queue.loop.TurnPrefetch;
import io.querator.queue.model.Layout;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.KeyEntry;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Checks whether a partition is *vacated*: no [displaced key][Layout#isDisplacedKey] has a row, a
/// pin, an idempotency key or a refilling token bucket here. Owned by the partition loop.
///
/// Each call of [#isVacated] advances the scan by at most one page of pins and one page of rows.
/// Pins are scanned before subqueues, so a delayed item that becomes due meanwhile is found in its
/// subqueue. Any other new row or pin of a displaced key restarts the scan.
public final class DisplacedKeyScan {
  private static final int PAGE_ROWS = 1_000;
  private static final long PAGE_PAUSE_MICROS = 100_000;
  private static final long ROUND_PAUSE_MICROS = 5_000_000;
  private static final long KEY_MICROS = TimeUnit.MINUTES.toMicros(TurnPrefetch.KEY_MINUTES + 1);

  private @Nullable Layout layout;

  /// When the last idempotency key that this partition may have stored expires.
  private long keysUntil;

  private long notBefore;

  /// The cursors of the scans over pins and rows. Each is null when its scan has finished.
  private @Nullable KeyEntry pin = AffinityPins.FIRST;

  private @Nullable Due row = Due.FIRST_SUBQUEUE;

  /// Restarts the scan if the layout has changed.
  ///
  /// @param present the newest layout that the partition has seen
  void follow(Layout present, long now) {
    if (!present.equals(layout)) {
      layout = present;
      beginAgain(Math.max(keysUntil, now + PAGE_PAUSE_MICROS));
    }
  }

  /// Records that any affinity key may have stored an idempotency key up to `now`.
  public void keyed(long now) {
    keysUntil = now + KEY_MICROS;
  }

  /// Records a new row or pin of `affinityKey`.
  ///
  /// @param withKey whether a key that recognizes repeats, such as an idempotency key, was stored
  ///   too
  public void used(AffinityKey affinityKey, boolean withKey, long now) {
    if (withKey) {
      keyed(now);
    }
    if (layout != null && layout.isDisplacedKey(affinityKey)) {
      beginAgain(withKey ? keysUntil : now + PAGE_PAUSE_MICROS);
    }
  }

  private void beginAgain(long at) {
    notBefore = Math.max(notBefore, at);
    pin = AffinityPins.FIRST;
    row = Due.FIRST_SUBQUEUE;
  }

  /// Continues the scan if that is due, and returns whether the partition is vacated. Blocks.
  ///
  /// @param present the newest layout that the partition has seen
  boolean isVacated(Layout present, TurnContext turn) {
    follow(present, turn.now());
    if (turn.now() >= notBefore) {
      notBefore = turn.now() + PAGE_PAUSE_MICROS;
      if (nextPins(turn).stream().anyMatch(present::isDisplacedKey)
          || nextRows(turn).stream().anyMatch(present::isDisplacedKey)) {
        beginAgain(turn.now() + ROUND_PAUSE_MICROS);
      }
    }
    return row == null && turn.memory().flow().tenants.areFull(present::isDisplacedKey);
  }

  private List<AffinityKey> nextPins(TurnContext turn) {
    if (pin == null) {
      return List.of();
    }
    AffinityPins.Page page = turn.memory().flow().pins.prune(pin, turn);
    pin = page.last();
    return page.lasting();
  }

  private List<AffinityKey> nextRows(TurnContext turn) {
    if (pin != null || row == null) {
      return List.of();
    }
    List<ItemHead> page =
        turn.rows().firsts(List.of(new DueRange(row, Subqueue.LAST)), PAGE_ROWS).getFirst();
    row = page.size() < PAGE_ROWS ? null : endOfAffinityKey(page.getLast().subqueue());
    return turn.rows().tenants().affinityKeys(page);
  }

  private static Due endOfAffinityKey(long dueAt) {
    return new Due(AffinityKey.of(dueAt).rows(Subqueue.priority(dueAt)).until(), Long.MAX_VALUE);
  }
}
