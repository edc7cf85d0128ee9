package io.querator.queue.cancel;

import io.querator.queue.change.TurnChanges;
import io.querator.queue.memory.CacheShare;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.cancel.CancelMark;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The leased items that have been cancelled. The node's limit on leases bounds their number. Owned
/// by the partition loop.
public final class CancelledLeases {
  private static final int ITEM_BYTES = 64;
  private static final int RECENT_MAX = 1_000;

  private final CacheShare share;
  private final Map<Long, Mark> byPosition = new HashMap<>();

  /// The stored records whose leases have all ended.
  private final List<StateKey> ended = new ArrayList<>();

  /// The positions of the last cancelled items whose leases have ended. They are not stored.
  private final LinkedHashSet<Long> recent = new LinkedHashSet<>();

  private static final class Mark {
    private final StateKey key;
    private final String reason;
    private int leased;

    private Mark(CancelMark stored) {
      key = stored.key();
      reason = stored.reason();
    }

    private long bytes() {
      return CacheShare.ROW_BYTES + 2L * reason.length();
    }
  }

  CancelledLeases(CacheShare share) {
    this.share = share;
  }

  void add(CancelMark stored, LongPredicate isLeased) {
    Mark mark = new Mark(stored);
    for (long position : stored.positions()) {
      if (isLeased.test(position) && byPosition.putIfAbsent(position, mark) == null) {
        mark.leased++;
      }
    }
    share.add(mark.bytes() + (long) mark.leased * ITEM_BYTES);
    endIfUnused(mark);
  }

  /// Returns why the leased item at `position` was cancelled, or null if it was not.
  public @Nullable String reason(long position) {
    Mark mark = byPosition.isEmpty() ? null : byPosition.get(position);
    return mark == null ? null : mark.reason;
  }

  public boolean isCancelled(long position) {
    return reason(position) != null;
  }

  /// Whether a lease that has just ended was that of a cancelled item.
  public boolean wasCancelled(long position) {
    return recent.contains(position);
  }

  public void leaseEnded(long position) {
    Mark mark = byPosition.isEmpty() ? null : byPosition.remove(position);
    if (mark != null) {
      mark.leased--;
      recent.add(position);
      if (recent.size() > RECENT_MAX) {
        recent.removeFirst();
        share.add(-ITEM_BYTES);
      }
      endIfUnused(mark);
    }
  }

  public void leasesCleared() {
    List.copyOf(byPosition.keySet()).forEach(this::leaseEnded);
  }

  private void endIfUnused(Mark mark) {
    if (mark.leased == 0) {
      share.add(-mark.bytes());
      ended.add(mark.key);
    }
  }

  public boolean hasEnded() {
    return !ended.isEmpty();
  }

  void deleteEnded(TurnChanges changes) {
    for (int i = 0; i < CancelMemory.DELETES_MAX && hasEnded(); i++) {
      changes.deleteState(ended.removeLast());
    }
  }
}
