package io.querator.queue.memory;

import io.querator.queue.change.TurnChanges;
import java.util.ArrayList;
import java.util.List;

/// Collects the leases whose items have all been deleted or moved. Their rows have no effect any
/// more, so they are deleted later, in batches. Owned by the partition loop.
///
/// A lease must not be added while any item that it lists is still at its position, because the
/// next load would treat that item as leased.
public final class EndedLeases {
  private static final int TOGETHER = 128;

  /// After this time even a small batch is deleted, so that an idle partition keeps no ended
  /// leases.
  private static final long WAIT_MICROS = 10_000_000;

  private final List<Long> ids = new ArrayList<>();
  private long since;

  public void add(long id, long now) {
    if (ids.isEmpty()) {
      since = now;
    }
    ids.add(id);
  }

  public boolean isEmpty() {
    return ids.isEmpty();
  }

  /// Returns when the rows must be deleted even if that needs an extra commit, or [Long#MAX_VALUE].
  public long due() {
    return ids.isEmpty() ? Long.MAX_VALUE : since + WAIT_MICROS;
  }

  /// Deletes the rows in the current turn if the batch is full or has waited long enough.
  public void deleteIfDue(TurnChanges changes, long now) {
    if (ids.size() >= TOGETHER || due() <= now) {
      delete(changes);
    }
  }

  public void delete(TurnChanges changes) {
    ids.forEach(changes::endLease);
    ids.clear();
  }
}
