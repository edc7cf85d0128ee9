package io.querator.service.redrive;

import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.RemovalCommand.RedriveItem;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ItemReader;
import io.querator.service.browse.ListedItem;
import io.querator.service.redrive.RedriveFilter.Fate;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.catalog.Redrive.Kept;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Scans a partition of a dead-letter queue for the items that a redrive sends. Used by one thread
/// at a time.
final class RedriveSearch {
  /// The maximum number of items that one call of [#next] examines.
  private static final int SCAN_ITEMS_MAX = 10_000;

  /// After this many consecutive items that arrived after the cutoff time, the scan assumes that
  /// all remaining items did too.
  private static final int NEWER = 1_000;

  private final ServedQueue queue;
  private final PartitionSlot slot;
  private final RedriveFilter filter;
  private final ItemReader items;
  private final HandlerCheck handlers;
  private Place place = Place.START;

  RedriveSearch(
      ServedQueue queue,
      PartitionSlot slot,
      RedriveFilter filter,
      ItemReader items,
      HandlerCheck handlers) {
    this.queue = queue;
    this.slot = slot;
    this.filter = filter;
    this.items = items;
    this.handlers = handlers;
  }

  /// How far the scan has progressed.
  ///
  /// @param last the last item that was examined, or null at the start
  /// @param newer how many consecutive items have arrived after the cutoff time
  /// @param kept how many items so far have to stay
  /// @param end whether the scan has reached the end
  /// @param skipped the queues whose items were skipped, because those queues did not accept items
  private record Place(
      @Nullable ItemId last, int newer, Kept kept, boolean end, Set<String> skipped) {
    static final Place START = new Place(null, 0, Kept.NONE, false, Set.of());
  }

  /// The next items to send, and the scan's position after them.
  record Found(List<RedriveItem> batch, Place next) {}

  boolean isAtEnd() {
    return place.end();
  }

  /// Returns whether items were skipped, which another scan has to send.
  boolean hasSkipped() {
    return !place.skipped().isEmpty();
  }

  /// Restarts the scan if a queue whose items were skipped accepts items again.
  void restart(Set<String> unavailable) {
    if (place.skipped().stream().anyMatch(to -> accepts(to, unavailable))) {
      place = Place.START;
    }
  }

  private boolean accepts(String to, Set<String> unavailable) {
    return !unavailable.contains(to) && !filter.mustWait(to);
  }

  Kept kept() {
    return place.kept();
  }

  /// Finds up to `max` further items, and possibly none. The same items are found again until
  /// [#passed] is called.
  ///
  /// @param unavailable the queues whose items are skipped
  /// @return null if the partition could not be read
  @Nullable Found next(int max, Set<String> unavailable, long deadline) {
    Scan scan = new Scan(max, unavailable);
    Outcome<Boolean> read =
        items.list(queue, slot, filter.rows(), place.last(), deadline, scan::take);
    handlers.finish();
    return read instanceof Outcome.Done<Boolean> ? new Found(scan.batch, scan.place()) : null;
  }

  /// Advances the scan past items that have been sent.
  void passed(Found found) {
    place = found.next();
  }

  private final class Scan {
    private final int max;
    private final Set<String> unavailable;

    /// Once an item for a queue is skipped, all later items for it are too, so that they stay in
    /// order.
    private final Set<String> skipped = new HashSet<>(place.skipped());

    /// The queues that are skipped from an item on whose failure handler could not be looked up.
    private final Set<String> unchecked = new HashSet<>();

    private final List<RedriveItem> batch = new ArrayList<>();

    /// For each queue, the partition for the items that have none of their own there. A batch uses
    /// only one, so that those items stay in order.
    private final Map<String, String> targets = new HashMap<>();

    private @Nullable ItemId last = place.last();
    private int newer = place.newer();
    private Kept kept = place.kept();
    private int examined;
    private int sendable;
    private boolean enough;

    private Scan(int max, Set<String> unavailable) {
      this.max = max;
      this.unavailable = unavailable;
    }

    /// @return whether to continue the scan
    private boolean take(ListedItem item) {
      if (item.id().equals(place.last())) {
        return true;
      }
      Fate fate = filter.of(item);
      ItemId id = item.id();
      last = id;
      newer = filter.isOld(item) ? 0 : newer + 1;
      if (fate instanceof Fate.Sent(var to, _)
          && (skipped.contains(to) || !accepts(to, unavailable))) {
        skipped.add(to);
      } else if (!(fate instanceof Fate.Other)) {
        sendable += fate instanceof Fate.Sent ? 1 : 0;
        handlers.add(item, fate, checked -> add(id, checked));
      }
      enough = sendable >= max || ++examined >= SCAN_ITEMS_MAX;
      return !enough && newer < NEWER;
    }

    private void add(ItemId id, Fate fate) {
      switch (fate) {
        case Fate.Unchecked(var to) -> unchecked.add(to);
        case Fate.Sent(var to, _) when unchecked.contains(to) -> {}
        case Fate.Sent(var to, var own) ->
            batch.add(new RedriveItem(id, own == null ? target(to) : own.toString()));
        case Fate.Stays(var count) -> kept = kept.plus(count);
        case Fate.Other _ -> {}
      }
    }

    private String target(String queue) {
      return targets.computeIfAbsent(queue, to -> filter.target(to).toString());
    }

    private Place place() {
      skipped.addAll(unchecked);
      return new Place(last, newer, kept, !enough, Set.copyOf(skipped));
    }
  }
}
