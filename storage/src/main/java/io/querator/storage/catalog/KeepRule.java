package io.querator.storage.catalog;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/// What a queue does with the items that have ended.
///
/// @param keep how long they are kept, or zero if they are deleted at once
/// @param topic whether each item is completed as soon as it could be leased
/// @param subscriptions sorted by name
public record KeepRule(
    @JsonProperty("keep_micros") Duration keep, boolean topic, List<Subscription> subscriptions) {
  public static final KeepRule NONE = new KeepRule(Duration.ZERO, false, List.of());

  public KeepRule {
    requireNonNull(keep, "keep");
    subscriptions =
        subscriptions.stream().sorted(Comparator.comparing(Subscription::name)).toList();
  }

  public boolean keeps() {
    return !keep.isZero();
  }

  public KeepRule with(List<Subscription> changed) {
    return new KeepRule(keep, topic, changed);
  }
}
