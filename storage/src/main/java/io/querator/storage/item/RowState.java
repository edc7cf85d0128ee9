package io.querator.storage.item;

/// What a row of a partition's item table is. It is stored in one number, [ItemHead#dueAt].
///
/// Whether an item is leased is not part of its row. A leased item is still [Queued].
public sealed interface RowState {
  RowState PLAIN = new Queued(ItemHead.READY);
  RowState CRON_SCHEDULE = new CronSchedule();
  RowState REDRIVEN = new Redriven();
  RowState DEAD = new Dead();
  RowState KEPT = new Kept();
  RowState CHAINED = new Chained();

  static RowState of(long dueAt) {
    if (dueAt == ItemHead.READY) {
      return PLAIN;
    }
    if (dueAt < Subqueue.MIN) {
      return new Delayed(dueAt);
    }
    if (dueAt == Subqueue.SCHEDULES) {
      return CRON_SCHEDULE;
    }
    if (ChainRows.is(dueAt)) {
      return ChainRows.isKept(dueAt) ? KEPT : CHAINED;
    }
    if (Subqueue.is(dueAt)) {
      return new Queued(dueAt);
    }
    return dueAt == ItemHead.REDRIVEN ? REDRIVEN : DEAD;
  }

  /// An item that is waiting or leased.
  ///
  /// @param subqueue the number of its [Subqueue], or [ItemHead#READY] for an item of normal
  ///   priority without a tenant or group
  record Queued(long subqueue) implements RowState {}

  /// An item that was produced with a delay, or that waits for its next attempt.
  ///
  /// @param until when it becomes available, in microseconds since 1970
  record Delayed(long until) implements RowState {}

  /// Not an item, but a [io.querator.storage.state.StoredSchedule].
  record CronSchedule() implements RowState {}

  /// An item that a redrive or a schedule is sending to another partition.
  record Redriven() implements RowState {}

  /// An item on its way to the dead-letter queue.
  record Dead() implements RowState {}

  /// An item that has ended, in a queue that keeps such items.
  record Kept() implements RowState {}

  /// Any other of the [ChainRows]. It is not an item of this queue.
  record Chained() implements RowState {}
}
