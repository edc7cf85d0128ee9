package io.querator.queue.change;

/// Counters of item events since this node opened the partition. Owned by the partition loop.
public final class ItemTotals {
  public long produced;
  public long leased;
  public long completed;
  public long retried;
  public long cancelled;

  /// Items whose lease expired.
  public long leasesExpired;

  /// Items that waited longer than the queue's expire timeout.
  public long expired;

  /// Items that died, whether they were dead-lettered or deleted.
  public long dead;

  /// Dead items that were deleted because the queue has no dead-letter queue.
  public long dropped;

  /// Items that subscriptions have copied.
  public long copied;

  /// Runs of schedules that added nothing because of their overlap rule.
  public long skippedRuns;

  public ItemTotals copy() {
    ItemTotals copy = new ItemTotals();
    copy.produced = produced;
    copy.leased = leased;
    copy.completed = completed;
    copy.retried = retried;
    copy.cancelled = cancelled;
    copy.leasesExpired = leasesExpired;
    copy.expired = expired;
    copy.dead = dead;
    copy.dropped = dropped;
    copy.copied = copied;
    copy.skippedRuns = skippedRuns;
    return copy;
  }
}
