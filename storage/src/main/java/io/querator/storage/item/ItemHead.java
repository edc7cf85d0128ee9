package io.querator.storage.item;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/// An item's metadata, without its content. Times are microseconds since 1970-01-01T00:00Z.
///
/// @param position the primary key, see [Position]
/// @param placedAt when the item got this position. The second is part of the item's public id, and
///   never decreases as positions increase
/// @param createdAt when the item was produced
/// @param expireAt when it expires if it is ready then, before a [PauseHistory] is added
/// @param dueAt the stored form of the row's [#state]. Code outside this module uses that method or
///   the accessors below
/// @param attempts how often it has been leased, not counting an active lease
/// @param maxAttempts the limit that an import has set, or 0
/// @param sourceId the id it had before it was imported or dead-lettered, or empty. A long id is
///   abbreviated unless the head comes with its content, see [SourceIds]
/// @param sizeBytes the [ItemContent#sizeBytes] of the item plus its source id, by which memory is
///   reserved before the content is read. It may be too high, and may lack the errors that retries
///   have added, so [#equals] ignores it
public record ItemHead(
    long position,
    long placedAt,
    long createdAt,
    long expireAt,
    long dueAt,
    int attempts,
    int maxAttempts,
    String sourceId,
    long sizeBytes) {
  /// `dueAt` of a row that is ready.
  public static final long READY = Long.MIN_VALUE;

  /// `dueAt` of a row that waits to be sent to the dead-letter queue.
  public static final long NEVER = Long.MAX_VALUE;

  /// `dueAt` of a row that a redrive or a schedule is sending to another partition.
  public static final long REDRIVEN = NEVER - 1;

  /// `expireAt` of an [#unreadable] head.
  private static final long UNREADABLE = Long.MIN_VALUE;

  public ItemHead {
    requireNonNull(sourceId, "sourceId");
    if (Position.isReady(position) != (dueAt == READY)) {
      throw new IllegalArgumentException(
          "position " + position + " does not go with due time " + dueAt);
    }
  }

  /// Creates the head of a new item. A [StoredItem] adds the size.
  public ItemHead(
      long position,
      long placedAt,
      long createdAt,
      long expireAt,
      long dueAt,
      int attempts,
      int maxAttempts,
      String sourceId) {
    this(position, placedAt, createdAt, expireAt, dueAt, attempts, maxAttempts, sourceId, 0);
  }

  /// Returns the head for a row with invalid columns, so that the other rows of a page can still be
  /// read. It must never be stored.
  ///
  /// @param dueAt is replaced if it does not match the position
  /// @param cause becomes the [#sourceId]
  public static ItemHead unreadable(long position, long placedAt, long dueAt, String cause) {
    long matching = Position.isReady(position) ? READY : Math.max(0, dueAt);
    return new ItemHead(position, placedAt, placedAt, UNREADABLE, matching, 0, 0, cause);
  }

  /// See [#unreadable].
  public boolean isUnreadable() {
    return expireAt == UNREADABLE;
  }

  public RowState state() {
    return RowState.of(dueAt);
  }

  /// Whether the row is an item that has not left its queue. Only such rows are counted as items,
  /// and only they are cleared.
  public boolean isItem() {
    return switch (state()) {
      case QUEUED, DELAYED, REDRIVEN, DEAD -> true;
      case OUTGOING, PART_RESULT, KEPT, CRON_SCHEDULE -> false;
    };
  }

  /// Whether the row is an item that a worker of this queue may still complete.
  public boolean isUnfinished() {
    return switch (state()) {
      case QUEUED, DELAYED -> true;
      case REDRIVEN, DEAD, OUTGOING, PART_RESULT, KEPT, CRON_SCHEDULE -> false;
    };
  }

  /// Whether statistics and listings show the row among the scheduled items.
  public boolean countsAsScheduled() {
    return switch (state()) {
      case DELAYED, REDRIVEN, DEAD -> true;
      case QUEUED, OUTGOING, PART_RESULT, KEPT, CRON_SCHEDULE -> false;
    };
  }

  /// Whether the row is a waiting or leased item.
  public boolean isQueued() {
    return state() == RowState.QUEUED;
  }

  /// Whether the row is an item that waits for a due time.
  public boolean isScheduled() {
    return state() == RowState.DELAYED;
  }

  /// Whether an attempt has failed, and the item is scheduled for its next one.
  public boolean isRetrying() {
    return attempts > 0 && isScheduled();
  }

  /// The [Subqueue] of a row that [#isQueued], or [#READY] if it is in none.
  public long subqueue() {
    assert isQueued() : this;
    return dueAt;
  }

  /// When a row that [#isScheduled] becomes available.
  public long delayedUntil() {
    assert isScheduled() : this;
    return dueAt;
  }

  /// The number of the transfer lane in which the row waits to be sent.
  public long lane() {
    return dueAt;
  }

  /// Whether the row is queued with a tenant or a group.
  public boolean isKeyed() {
    return Subqueue.isKeyed(dueAt);
  }

  /// Whether the row is queued with a group.
  public boolean hasGroup() {
    return Subqueue.hasGroup(dueAt);
  }

  /// The [Subqueue#tenant] number, or 0 unless the row is queued with a tenant.
  public long tenant() {
    return Subqueue.tenant(dueAt);
  }

  /// The priority of a row that [#isQueued].
  public int priority() {
    return Subqueue.priority(subqueue());
  }

  public boolean isCronSchedule() {
    return state() == RowState.CRON_SCHEDULE;
  }

  public boolean isKept() {
    return state() == RowState.KEPT;
  }

  /// Whether the row is queued with a tenant, a group or a priority other than the normal one.
  public boolean isInSubqueue() {
    return dueAt != READY && isQueued();
  }

  /// The row's place in the index of due times.
  public Due due() {
    return new Due(dueAt, position);
  }

  /// The same item after it has been leased `count` times.
  public ItemHead withAttempts(int count) {
    return new ItemHead(
        position, placedAt, createdAt, expireAt, dueAt, count, maxAttempts, sourceId, sizeBytes);
  }

  public ItemHead withExpireAt(long time) {
    return new ItemHead(
        position, placedAt, createdAt, time, dueAt, attempts, maxAttempts, sourceId, sizeBytes);
  }

  /// Returns this head after `move`, which must start at its position.
  public ItemHead after(Move move) {
    return new ItemHead(
        move.to(),
        move.placedAt(),
        createdAt,
        move.expireAt() == null ? expireAt : move.expireAt(),
        move.dueAt(),
        move.attempts(),
        maxAttempts,
        move.sourceId() == null ? sourceId : move.sourceId(),
        sizeBytes);
  }

  /// Returns this head with a size that covers `content`.
  public ItemHead sizedFor(ItemContent content) {
    long size = content.sizeBytes() + ItemContent.utf8Bytes(sourceId);
    return size <= sizeBytes ? this : with(sourceId, size);
  }

  /// Returns this head as it is kept without its content; see [SourceIds].
  public ItemHead abbreviated() {
    return withSourceId(SourceIds.abbreviate(sourceId));
  }

  public ItemHead withSourceId(String id) {
    return id.equals(sourceId) ? this : with(id, sizeBytes);
  }

  private ItemHead with(String id, long size) {
    return new ItemHead(
        position, placedAt, createdAt, expireAt, dueAt, attempts, maxAttempts, id, size);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ItemHead head
        && position == head.position
        && placedAt == head.placedAt
        && createdAt == head.createdAt
        && expireAt == head.expireAt
        && dueAt == head.dueAt
        && attempts == head.attempts
        && maxAttempts == head.maxAttempts
        && sourceId.equals(head.sourceId);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(position);
  }
}
