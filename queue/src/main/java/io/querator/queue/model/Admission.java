package io.querator.queue.model;

import static java.util.Objects.requireNonNull;

import io.querator.storage.item.AffinityKey;
import java.util.List;
import java.util.Map;

/// The routing information that accompanies items with an [AffinityKey]. `AffinityGuard` uses it to
/// decide whether the partition accepts them.
///
/// @param affinityKeys the affinity key of each item, in order
/// @param whole whether these items are the whole request, and not only a part of it
/// @param tokens for each tenant that moves here, the rate-limit tokens that it had left in its
///   earlier partition
public record Admission(
    Layout layout, List<AffinityKey> affinityKeys, boolean whole, Map<AffinityKey, Double> tokens) {
  public Admission {
    requireNonNull(layout, "layout");
    affinityKeys = List.copyOf(affinityKeys);
    tokens = Map.copyOf(tokens);
  }
}
