package io.querator.storage.state;

import io.querator.storage.encoding.StoredJson;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How far a subscription has copied the kept items of one partition.
///
/// @param id the [io.querator.storage.catalog.Subscription#id]
/// @param after the position number up to which all rows have been handled
/// @param pending the position of the newest copy if that may not have been delivered, otherwise 0
/// @param missed the matching items that a sweep which did not wait for cursors has deleted
/// @param behindSince about when the first item that is not handled yet has ended, by the
///   database's clock, or 0 if there is none
/// @param ended whether the cursor has reached the subscription's `until`
/// @param until the subscription's `until` when the cursor was written. A stored cursor can lack it
///   although it has ended
/// @param skipped the positions of the damaged rows up to `after`, which are copied after their
///   repair
/// @param sending null unless batches with [TransferBatch.Copies] are open for the subscription
public record SubscriptionCursor(
    long id,
    long after,
    long pending,
    long copied,
    long missed,
    long behindSince,
    boolean ended,
    @Nullable Instant until,
    List<Long> skipped,
    @Nullable Sending sending) {
  /// The page whose copies are on their way without outgoing rows.
  ///
  /// @param after the position number after which the page begins
  /// @param batches how many of the page's batches are still open
  public record Sending(long after, int batches) {}

  public SubscriptionCursor {
    skipped = List.copyOf(skipped);
  }

  /// Whether some copies may not have reached their queue yet.
  public boolean hasUndelivered() {
    return pending != 0 || sending != null;
  }

  public StateKey key() {
    return key(id);
  }

  public static StateKey key(long id) {
    return new StateKey(StateKind.SUBSCRIPTION_CURSOR, HexFormat.of().toHexDigits(id));
  }

  public StateEntry encode() {
    return new StateEntry(key(), StoredJson.write(this));
  }

  public static SubscriptionCursor decode(StateEntry entry) {
    return StoredJson.read(entry.value(), SubscriptionCursor.class);
  }
}
