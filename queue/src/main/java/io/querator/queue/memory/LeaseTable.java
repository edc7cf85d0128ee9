package io.querator.queue.memory;

import io.querator.queue.ItemId;
import io.querator.queue.waiting.Consumers;
import io.querator.storage.StorageException;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.state.SqsNames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The active leases of a partition, indexed by item position and by deadline. Owned by the
/// partition loop.
public final class LeaseTable {
  private static final int MICROS_PER_MILLI = 1_000;

  /// The loop wakes up this long after a lease's grace period has ended.
  private static final long TIMER_DELAY_MICROS = 5_000;

  private final LeaseBudget budget;
  private final Consumers consumers;
  private final long baseMillis;
  private final Map<Long, Lease> byPosition = new HashMap<>();
  private final TreeSet<Lease> byDeadline =
      new TreeSet<>(Comparator.comparingLong(Lease::expiresAt).thenComparingLong(l -> l.id));
  private long deadlineSumMillis;
  private long createdSumMillis;
  private boolean frozen;

  /// @param consumers the queue's consumers, to which the clients of the leases are added
  /// @param baseMillis the time that the sums are relative to, in milliseconds since 1970
  LeaseTable(LeaseBudget budget, Consumers consumers, long baseMillis) {
    this.budget = budget;
    this.consumers = consumers;
    this.baseMillis = baseMillis;
  }

  /// Keeps all leases from ending, see [io.querator.queue.damage.Damage#holdsLeases].
  void freeze() {
    frozen = true;
  }

  public LeaseBudget budget() {
    return budget;
  }

  /// Adds a lease. The caller must already have reserved its items in the [LeaseBudget].
  public void add(Lease lease) {
    for (long position : lease.positions()) {
      byPosition.put(position, lease);
      createdSumMillis += millis(lease.head(position).createdAt());
    }
    deadlineSumMillis += lease.held * millis(lease.deadline);
    byDeadline.add(lease);
    consumers.enter(lease.client);
  }

  public int items() {
    return byPosition.size();
  }

  public long deadlineSumMillis() {
    return deadlineSumMillis;
  }

  long createdSumMillis() {
    return createdSumMillis;
  }

  public boolean holds(long position) {
    return byPosition.containsKey(position);
  }

  /// Whether an SQS client holds the item at `position`.
  public boolean isHeldBySqs(long position) {
    Lease lease = byPosition.get(position);
    return lease != null && SqsNames.isClientId(lease.client);
  }

  public @Nullable Lease find(long position) {
    return byPosition.get(position);
  }

  /// Returns the lease of the item at `position`, which must be leased.
  public Lease get(long position) {
    Lease lease = byPosition.get(position);
    if (lease == null) {
      throw notLeased(position);
    }
    return lease;
  }

  private static IllegalStateException notLeased(long position) {
    return new IllegalStateException("not leased: position " + position);
  }

  /// Returns the leased item whose row `id` names, or null. The id may be that of an earlier lease,
  /// so the commands of a lease's holder use [PartitionMemory#leasedAs].
  public @Nullable ItemHead find(ItemId id) {
    Lease lease = byPosition.get(id.position());
    if (lease == null) {
      return null;
    }
    ItemHead head = lease.head(id.position());
    return id.names(head) ? head : null;
  }

  /// Removes the item at `position` from its lease. The item must be leased.
  ///
  /// @return the lease if this was its last item, otherwise null
  public @Nullable Lease release(long position) {
    if (frozen) {
      throw new StorageException.Unavailable(
          "no lease can end while a CANCEL_MARK is damaged", null);
    }
    Lease lease = byPosition.remove(position);
    if (lease == null) {
      throw notLeased(position);
    }
    budget.release(1);
    deadlineSumMillis -= millis(lease.deadline);
    createdSumMillis -= millis(lease.head(position).createdAt());
    lease.held--;
    if (lease.held > 0) {
      return null;
    }
    end(lease);
    return lease;
  }

  private void end(Lease lease) {
    byDeadline.remove(lease);
    consumers.leave(lease.client);
  }

  /// Removes `lease` but keeps its budget reserved. The caller must then add new leases for its
  /// items.
  public void replace(Lease lease) {
    for (ItemHead head : held(lease)) {
      byPosition.remove(head.position());
      deadlineSumMillis -= millis(lease.deadline);
      createdSumMillis -= millis(head.createdAt());
    }
    end(lease);
  }

  /// Returns the lowest leased position of a ready row, or [Long#MAX_VALUE]. Scans all leases.
  long firstReadyPosition() {
    long first = Long.MAX_VALUE;
    for (Lease lease : byDeadline) {
      for (long position : lease.positions()) {
        if (position >= first) {
          break;
        }
        if (Position.isReady(position) && byPosition.get(position) == lease) {
          first = position;
        }
      }
    }
    return first;
  }

  /// Returns the first `max` leased positions in `range`, in ascending order.
  ///
  /// It looks at each lease, because an index by position would slow down leasing and completing.
  /// Within a lease, it skips the positions before the range and those after the best `max` so far.
  public long[] positions(PositionRange range, int max) {
    long[] found = new long[2 * Math.min(max, items())];
    int count = 0;
    long last = range.to();
    for (Lease lease : byDeadline) {
      long[] positions = lease.positions();
      int start = Arrays.binarySearch(positions, range.from());
      for (int i = start < 0 ? -start - 1 : start;
          i < positions.length && positions[i] <= last;
          i++) {
        if (byPosition.get(positions[i]) == lease) {
          found[count++] = positions[i];
          if (count == found.length) {
            Arrays.sort(found);
            count = max;
            last = found[max - 1];
          }
        }
      }
    }
    Arrays.sort(found, 0, count);
    return Arrays.copyOf(found, Math.min(count, max));
  }

  /// Returns when the next lease expires, or [Long#MAX_VALUE].
  public long firstExpiry() {
    return frozen || byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.first().expiresAt();
  }

  /// Returns when the loop must wake up to expire leases, or [Long#MAX_VALUE].
  public long nextStep() {
    return frozen || byDeadline.isEmpty() || byDeadline.first().exact
        ? firstExpiry()
        : firstExpiry() + TIMER_DELAY_MICROS;
  }

  /// Returns the items of the leases that expire by `now`, sorted by position, without removing
  /// them. A lease is never split, so the result may have more than `max` items.
  public List<ItemHead> expired(long now, int max) {
    List<ItemHead> items = new ArrayList<>();
    for (Lease lease : byDeadline) {
      if (lease.expiresAt() > now || items.size() >= max) {
        break;
      }
      items.addAll(held(lease));
    }
    items.sort(Comparator.comparingLong(ItemHead::position));
    return items;
  }

  /// Returns the items that are still under `lease`, sorted by position.
  public List<ItemHead> held(Lease lease) {
    List<ItemHead> items = new ArrayList<>(lease.held);
    for (long position : lease.positions()) {
      if (byPosition.get(position) == lease) {
        items.add(lease.head(position));
      }
    }
    return items;
  }

  /// Visits every leased item, in no particular order.
  public void forEach(Consumer<ItemHead> action) {
    byPosition.forEach((position, lease) -> action.accept(lease.head(position)));
  }

  public List<Lease> leases() {
    return List.copyOf(byDeadline);
  }

  /// Removes all leases from memory and releases their budget.
  public void clear() {
    budget.release(byPosition.size());
    byPosition.clear();
    byDeadline.forEach(lease -> consumers.leave(lease.client));
    byDeadline.clear();
    deadlineSumMillis = 0;
    createdSumMillis = 0;
  }

  private long millis(long micros) {
    return Math.floorDiv(micros, MICROS_PER_MILLI) - baseMillis;
  }
}
