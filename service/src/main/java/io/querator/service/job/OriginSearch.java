package io.querator.service.job;

import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.OriginPage;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Scans a partition for items that have moved, using the ids that they originally had. Used by one
/// thread.
///
/// An item always moves to the end of the ready rows or of the not-ready rows. The scan can
/// therefore start at the item's original position, and if the item moves again in the meantime,
/// continuing the scan finds it.
final class OriginSearch {
  private static final int ROWS = 5_000;

  private final PartitionStore store;
  private final Opened opened;
  private final Set<String> origins;
  private final ScanLimit limit;
  private final long lastNumber;

  /// The next position numbers to scan among the ready rows and among the not-ready rows.
  private long ready;

  private long notReady;

  /// @param numbers the range of [Position#number]s to scan
  OriginSearch(
      PartitionStore store,
      Opened opened,
      Collection<ItemId> origins,
      PositionRange numbers,
      ScanLimit limit) {
    this.store = store;
    this.opened = opened;
    this.origins = origins.stream().map(ItemId::toString).collect(Collectors.toSet());
    this.limit = limit;
    ready = numbers.from();
    notReady = numbers.from();
    lastNumber = numbers.to();
  }

  /// Scans the rows that have not been scanned yet.
  ///
  /// @return the positions at which items were seen, which is an empty list if there are no more,
  ///   or [Reason#TIMEOUT] if the deadline has passed
  Outcome<List<Long>> more() {
    List<Long> found = new ArrayList<>();
    // Scan both kinds of rows twice, because an item may move to the other kind during the scan.
    boolean finished =
        scan(found, true) && scan(found, false) && scan(found, true) && scan(found, false);
    return finished ? new Done<>(found) : new NotExecuted<>(Reason.TIMEOUT);
  }

  /// Stops early when it has seen a row for each origin.
  ///
  /// @return false if the deadline has passed
  private boolean scan(List<Long> found, boolean amongReady) {
    while (found.size() < origins.size()) {
      PositionRange range =
          amongReady
              ? new PositionRange(ready, lastNumber)
              : new PositionRange(Position.notReady(notReady), Position.notReady(lastNumber));
      if (range.isEmpty()) {
        break;
      }
      OriginPage page = limit.read(() -> store.origins(opened, range, origins, ROWS)).orElse(null);
      if (page == null) {
        return false;
      }
      found.addAll(page.found());
      if (page.rows() > 0 && amongReady) {
        ready = page.last() + 1;
      } else if (page.rows() > 0) {
        notReady = Position.number(page.last()) + 1;
      }
      if (page.rows() < ROWS) {
        break;
      }
    }
    return true;
  }
}
