package io.querator.queue;

import static java.util.Objects.requireNonNull;

import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;

/// An item as a worker receives it. Times are microseconds since 1970.
///
/// @param attempts how often the item has been leased, including this lease
/// @param deadline when the lease expires
/// @param createdAt when the item was added to its queue
public record LeasedItem(
    ItemId id, int attempts, long deadline, long createdAt, ItemContent content) {
  public LeasedItem {
    requireNonNull(id, "id");
    requireNonNull(content, "content");
  }

  /// Decodes the item's metadata, such as its headers, tenant and last error.
  public ItemExtra extra() {
    return ItemExtra.decode(content.extra());
  }
}
