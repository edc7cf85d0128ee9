package io.querator.client.work;

/// An item that a node has stored durably.
///
/// @param id its [Item#origin()]; empty for a repeat whose id the node does not know any more
/// @param repeated whether an earlier call with your idempotency key has stored it
public record Produced(int partition, String id, boolean repeated) {}
