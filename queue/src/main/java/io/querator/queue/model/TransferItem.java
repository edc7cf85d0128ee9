package io.querator.queue.model;

import static java.util.Objects.requireNonNull;

import io.querator.storage.item.ItemContent;

/// The item of a [Transfer], as its target is to store it.
///
/// @param sourceId the id that the item had in the queue that sends it
public record TransferItem(String sourceId, ItemContent content) {
  public TransferItem {
    requireNonNull(sourceId, "sourceId");
    requireNonNull(content, "content");
  }
}
