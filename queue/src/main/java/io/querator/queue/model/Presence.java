package io.querator.queue.model;

import io.querator.storage.item.AffinityKey;
import io.querator.storage.state.KeyHash;
import java.util.Map;
import java.util.Set;

/// A partition's answer to the question which affinity keys and idempotency keys it has.
///
/// @param displacedKeys the requested displaced keys that are still in the partition. It rejects
///   items of the other displaced keys
/// @param keys the requested key hashes that the partition has stored
/// @param tokens the rate-limit tokens of the displaced tenants that have left, omitting full
///   buckets
/// @param vacated whether nothing is left of any displaced key, so that the partition need not be
///   asked again until the [Layout] changes
public record Presence(
    Set<AffinityKey> displacedKeys,
    Set<KeyHash> keys,
    Map<AffinityKey, Double> tokens,
    boolean vacated) {
  public Presence {
    displacedKeys = Set.copyOf(displacedKeys);
    keys = Set.copyOf(keys);
    tokens = Map.copyOf(tokens);
  }
}
