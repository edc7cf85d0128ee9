package io.querator.service.browse;

import static java.util.Objects.requireNonNull;

import io.querator.queue.Command.LeaseState;
import io.querator.queue.ItemId;
import io.querator.queue.suspend.Suspension;
import io.querator.storage.item.StoredItem;
import org.jspecify.annotations.Nullable;

/// An item in a listing.
///
/// @param lease the item's active lease, or null if it is not leased
/// @param retryAt when its backoff ends, in microseconds since 1970, or null unless it is retrying
/// @param suspendedUntil when its [Suspension] ends at the latest, or null if it has none
public record ListedItem(
    ItemId id,
    StoredItem item,
    @Nullable LeaseState lease,
    @Nullable Long retryAt,
    @Nullable Long suspendedUntil) {
  public ListedItem {
    requireNonNull(id, "id");
    requireNonNull(item, "item");
  }

  public @Nullable Suspension suspension() {
    return suspendedUntil == null ? null : Suspension.of(item.extra().chain(), item.position());
  }

  /// Returns until when the item waits for its parts, or null unless it does.
  public @Nullable Long partsUntil() {
    return suspension() == Suspension.PARTS ? suspendedUntil : null;
  }
}
