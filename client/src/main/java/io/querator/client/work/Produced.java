package io.querator.client.work;

/// An item that a node has stored durably.
///
/// @param partition that of the call's first item; where items have tenants or groups, this one may
///   lie in another
/// @param id its [Item#origin()]; empty for a repeat whose id the node does not know any more
/// @param repeated whether an earlier call with your idempotency key has stored it
/// @param duplicate whether it was not added since it is unique; `id` is then the present id of the
///   item that stands for it. Unknown, and false, if `id` is empty
public record Produced(int partition, String id, boolean repeated, boolean duplicate) {}
