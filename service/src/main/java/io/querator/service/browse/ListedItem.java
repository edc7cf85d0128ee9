package io.querator.service.browse;

import static java.util.Objects.requireNonNull;

import io.querator.queue.InspectCommand.LeaseState;
import io.querator.queue.ItemId;
import io.querator.queue.model.Suspension;
import io.querator.storage.item.StoredItem;
import io.querator.storage.job.JobPhase;
import org.jspecify.annotations.Nullable;

/// An item in a listing.
///
/// @param lease the item's active lease, or null if it is not leased
/// @param delayedUntil when its delay, back-off or wait ends, in microseconds since 1970, or null
public record ListedItem(
    ItemId id,
    StoredItem item,
    JobPhase phase,
    @Nullable LeaseState lease,
    @Nullable Long delayedUntil) {
  public ListedItem {
    requireNonNull(id, "id");
    requireNonNull(item, "item");
    requireNonNull(phase, "phase");
  }

  public @Nullable Suspension suspension() {
    return Suspension.of(phase);
  }

  /// Returns when the item's back-off ends, or null unless it is retrying.
  public @Nullable Long retryAt() {
    return phase == JobPhase.RETRYING ? delayedUntil : null;
  }

  /// Returns when the item's [Suspension] ends at the latest, or null if it has none.
  public @Nullable Long suspendedUntil() {
    return suspension() == null ? null : delayedUntil;
  }
}
