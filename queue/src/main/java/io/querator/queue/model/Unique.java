package io.querator.queue.model;

import static java.util.Objects.requireNonNull;

/// The deduplication rule of a new item. The item is skipped if another item with the same tenant,
/// group and unique key exists. Times are microseconds.
///
/// @param windowMicros the deduplication period for [While#WITHIN], otherwise 0
/// @param replace whether the new item replaces a waiting duplicate instead of being skipped
/// @param maxDelayMicros how long repeated replacement may delay the item, counted from when the
///   first item was produced; 0 means no limit
/// @param partitionKey empty, or a key that is compared with those of all the tenant's groups in
///   the partition. It is not stored with the item, so it works only with [While#WITHIN] and
///   without `replace`
/// @param protectsStarted whether a duplicate that has begun its workflow counts as running
public record Unique(
    While during,
    long windowMicros,
    boolean replace,
    long maxDelayMicros,
    String partitionKey,
    boolean protectsStarted) {
  public static final Unique WAITING = new Unique(While.WAITING, 0, false, 0);
  public static final Unique DONE = new Unique(While.NOT_DONE, 0, false, 0);

  /// For how long an existing item suppresses its duplicates.
  public enum While {
    /// While it counts as waiting, which includes a delay, a retry and a release.
    WAITING,
    /// While it counts as waiting or running.
    NOT_DONE,
    /// For a fixed period after it was added, even if it is completed earlier.
    WITHIN
  }

  public Unique {
    requireNonNull(during, "during");
    if (!partitionKey.isEmpty() && (during != While.WITHIN || replace)) {
      throw new IllegalArgumentException("a partition key needs a period, and cannot replace");
    }
  }

  public Unique(While during, long windowMicros, boolean replace, long maxDelayMicros) {
    this(during, windowMicros, replace, maxDelayMicros, "");
  }

  public Unique(
      While during, long windowMicros, boolean replace, long maxDelayMicros, String partitionKey) {
    this(during, windowMicros, replace, maxDelayMicros, partitionKey, false);
  }

  /// Returns a copy in which [#protectsStarted] is true.
  public Unique protectingStarted() {
    return new Unique(during, windowMicros, replace, maxDelayMicros, partitionKey, true);
  }
}
