package io.querator.storage.item;

import org.jspecify.annotations.Nullable;

/// Moves the row at `from` to the new position `to`, keeping its content and creation time. Times
/// are microseconds since 1970-01-01T00:00Z.
///
/// @param dueAt as in [ItemHead#dueAt]
/// @param sourceId the new source id, or null to keep it
/// @param expireAt the new expiry time, or null to keep it
/// @param noted metadata to merge into the row's [ItemExtra], or null. Its headers are ignored
/// @param stored the row's `extra` as [io.querator.storage.PartitionStore#extras] has returned it,
///   or null if it was not read. It lets a store merge `noted` without the database's help
public record Move(
    long from,
    long to,
    long placedAt,
    long dueAt,
    int attempts,
    @Nullable String sourceId,
    @Nullable Long expireAt,
    @Nullable ItemExtra noted,
    byte @Nullable [] stored) {
  public Move {
    if (Position.isReady(to) != (dueAt == ItemHead.READY)) {
      throw new IllegalArgumentException("position " + to + " does not go with due time " + dueAt);
    }
  }

  /// A move of a row whose `extra` was not read.
  public Move(
      long from,
      long to,
      long placedAt,
      long dueAt,
      int attempts,
      @Nullable String sourceId,
      @Nullable Long expireAt,
      @Nullable ItemExtra noted) {
    this(from, to, placedAt, dueAt, attempts, sourceId, expireAt, noted, null);
  }

  /// A move that keeps the item's [ItemExtra].
  public Move(
      long from,
      long to,
      long placedAt,
      long dueAt,
      int attempts,
      @Nullable String sourceId,
      @Nullable Long expireAt) {
    this(from, to, placedAt, dueAt, attempts, sourceId, expireAt, null);
  }

  /// A move that keeps the item's [ItemExtra] and expiry time.
  public Move(
      long from, long to, long placedAt, long dueAt, int attempts, @Nullable String sourceId) {
    this(from, to, placedAt, dueAt, attempts, sourceId, null, null);
  }

  /// Returns this move with another due time and other metadata.
  public Move with(long newDueAt, ItemExtra newNoted) {
    return new Move(from, to, placedAt, newDueAt, attempts, sourceId, expireAt, newNoted, stored);
  }

  /// Returns this move with [#stored].
  public Move withStored(byte @Nullable [] extra) {
    return new Move(from, to, placedAt, dueAt, attempts, sourceId, expireAt, noted, extra);
  }
}
