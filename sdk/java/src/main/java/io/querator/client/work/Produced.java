package io.querator.client.work;

/// An item that a node has stored durably.
///
/// @param partition the partition of the call's first item. If the items have tenants or groups,
///   this item may be in a different partition
/// @param id the item's [Item#origin()], or empty if the call was a repeat and the node no longer
///   knows the id
/// @param repeated whether an earlier call with your idempotency key had already stored the item
/// @param duplicate whether deduplication dropped the item, in which case `id` is the current id of
///   the existing item. If `id` is empty, this is unknown and reported as false
public record Produced(int partition, String id, boolean repeated, boolean duplicate) {}
