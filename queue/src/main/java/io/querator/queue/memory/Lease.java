package io.querator.queue.memory;

import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.state.StoredLease;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The items that one lease request received. They are kept in parallel arrays to save memory,
/// because a million items may be leased. Owned by the partition loop.
///
/// The arrays never change. The [LeaseTable] tracks which of the items are still leased.
public final class Lease {
  /// The value of [#since] for a lease that was loaded from the store, which has no start time.
  public static final long BEFORE_MEMORY = Long.MIN_VALUE;

  /// A lease stays valid for this long after its deadline, to allow for network latency.
  private static final long GRACE_MICROS = 25_000;

  public final long id;
  public final String client;

  /// When the client got the items, in microseconds since 1970, or [#BEFORE_MEMORY].
  public final long since;

  /// Microseconds since 1970 by the loop's clock.
  public final long deadline;

  /// Whether the client has chosen the deadline. Such a lease has no grace period, and its expiry
  /// does not isolate the next attempt. This is not stored, so a loaded lease is exact only if an
  /// SQS client holds it.
  public final boolean exact;

  private final long[] positions;
  private final long[] placedAt;
  private final long[] createdAt;
  private final long[] expireAt;
  private final int[] attempts;
  private final int[] sizeBytes;

  /// Null if no item has a source id.
  private final String @Nullable [] sourceIds;

  /// Null if no item is in a subqueue.
  private final long @Nullable [] dueAt;

  /// The number of items that are still under this lease.
  public int held;

  /// The id that the lease request was given. It differs from [#id] if this owner has stored the
  /// lease again without changing its deadline.
  public long grantedAs;

  /// Whether it is known that none of the items has an `extra`, which then need not be read.
  public boolean withoutExtras;

  /// @param given the items, with attempt counts that include this lease. They must be sorted by
  ///   position unless one of them is in a subqueue
  public Lease(
      long id, String client, long since, long deadline, boolean exact, List<ItemHead> given) {
    this.id = id;
    grantedAs = id;
    this.exact = exact;
    this.client = client;
    this.since = since;
    this.deadline = deadline;
    boolean subqueues = hasSubqueues(given);
    List<ItemHead> heads =
        subqueues
            ? given.stream().sorted(Comparator.comparingLong(ItemHead::position)).toList()
            : given;
    dueAt = subqueues ? heads.stream().mapToLong(ItemHead::subqueue).toArray() : null;
    int n = heads.size();
    positions = new long[n];
    placedAt = new long[n];
    createdAt = new long[n];
    expireAt = new long[n];
    attempts = new int[n];
    sizeBytes = new int[n];
    boolean named = false;
    for (int i = 0; i < n; i++) {
      ItemHead head = heads.get(i);
      positions[i] = head.position();
      placedAt[i] = head.placedAt();
      createdAt[i] = head.createdAt();
      expireAt[i] = head.expireAt();
      attempts[i] = head.attempts();
      sizeBytes[i] = Math.toIntExact(head.sizeBytes());
      named |= !head.sourceId().isEmpty();
    }
    sourceIds =
        named
            ? heads.stream().map(head -> head.abbreviated().sourceId()).toArray(String[]::new)
            : null;
    held = n;
  }

  private static boolean hasSubqueues(List<ItemHead> heads) {
    for (ItemHead head : heads) {
      if (head.isInSubqueue()) {
        return true;
      }
    }
    return false;
  }

  /// Returns when the lease's items return to the queue.
  public long expiresAt() {
    return exact ? deadline : deadline + GRACE_MICROS;
  }

  long[] positions() {
    return positions;
  }

  /// Returns the item at `position`, which must be one of this lease's items.
  public ItemHead head(long position) {
    int i = indexOf(position);
    String sourceId = sourceIds == null ? "" : sourceIds[i];
    long due = dueAt == null ? ItemHead.READY : dueAt[i];
    return new ItemHead(
        position,
        placedAt[i],
        createdAt[i],
        expireAt[i],
        due,
        attempts[i],
        0,
        sourceId,
        sizeBytes[i]);
  }

  /// Tries a direct index before a binary search, because most leases have consecutive positions.
  private int indexOf(long position) {
    int guess = (int) (position - positions[0]);
    return guess >= 0 && guess < positions.length && positions[guess] == position
        ? guess
        : Arrays.binarySearch(positions, position);
  }

  /// Returns the row for the `lease` table.
  ///
  /// @param databaseDeadline the deadline by the database's clock
  public StoredLease stored(long databaseDeadline) {
    if (dueAt == null) {
      return new StoredLease(id, client, databaseDeadline, positions, attempts);
    }
    long[] numbers = Arrays.stream(positions).map(Position::number).sorted().toArray();
    int[] counted = new int[numbers.length];
    for (int i = 0; i < positions.length; i++) {
      counted[Arrays.binarySearch(numbers, Position.number(positions[i]))] = attempts[i];
    }
    return new StoredLease(id, client, databaseDeadline, numbers, counted);
  }
}
