package io.querator.api.queue;

import io.querator.client.GoDuration;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.storage.catalog.NamePattern;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.catalog.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds subscriptions that are valid, but probably do not do what their author intended.
///
/// @param queues finds a queue by its name. In a plan, it includes the changes of the earlier puts
/// @param source the queue whose items are copied
public record SubscriptionWarnings(
    Function<String, @Nullable QueueRecord> queues, QueueRecord source, Instant now) {
  /// A replay of exactly the retention period starts slightly too early, and gets no warning.
  private static final Duration SINCE_TOLERANCE = Duration.ofSeconds(30);

  // These bound the work of one call. A mistake beyond them is not reported.
  private static final int COMPARED_KINDS_MAX = 8;
  private static final int FOLLOWED_SUBSCRIPTIONS_MAX = 500;

  /// Checks against the queues as they are stored.
  public SubscriptionWarnings(Queues stored, ServedQueue source, Instant now) {
    this(
        name -> Optional.ofNullable(stored.find(name)).map(ServedQueue::record).orElse(null),
        source.record(),
        now);
  }

  /// Returns the warnings for the response of `subscriptions.put`.
  ///
  /// @param old the subscription that had the same name before the call
  /// @param wanted the subscription after the call
  List<String> ofPut(@Nullable Subscription old, Subscription wanted) {
    List<String> warnings = new ArrayList<>();
    if (old == null) {
      period(wanted).ifPresent(warnings::add);
    } else if (losesKinds(old, wanted)) {
      warnings.add(
          about(
              wanted,
              "had %s, and now has only %s. A put replaces the kinds, so list all of them in one call."
                  .formatted(
                      old.kinds().isEmpty() ? "all kinds" : "the kinds " + old.kinds(),
                      wanted.kinds())));
    }
    if (old != null && old.isEndChangedBy(wanted)) {
      changedEnd(old, wanted).ifPresent(warnings::add);
    }
    warnings.addAll(of(wanted));
    return warnings;
  }

  private Optional<String> changedEnd(Subscription old, Subscription wanted) {
    Instant oldEnd = old.until();
    if (oldEnd != null && old.isOver(now) && !wanted.isOver(oldEnd)) {
      return Optional.of(
          about(
              wanted,
              "had ended at %s, and continues from there with the items that are still kept (for %s). To skip them, delete it and subscribe again."
                  .formatted(
                      oldEnd.truncatedTo(ChronoUnit.SECONDS),
                      GoDuration.format(source.definition().keeping().keep()))));
    }
    return !old.isOver(now) && wanted.isOver(now)
        ? Optional.of(
            about(
                wanted,
                "copies no new items, because until has passed. It still copies those from before until that it is behind with."))
        : Optional.empty();
  }

  private static boolean losesKinds(Subscription old, Subscription wanted) {
    return !patterns(old).stream().allMatch(wanted::matches);
  }

  private Optional<String> period(Subscription subscription) {
    Instant since = subscription.since();
    Duration keep = source.definition().keeping().keep();
    if (since == null && subscription.isOver(now)) {
      return Optional.of(
          about(
              subscription,
              "copies nothing, because until has passed and since defaults to now. Give a since."));
    }
    if (since != null && since.isBefore(now.minus(keep).minus(SINCE_TOLERANCE))) {
      return Optional.of(
          about(
              subscription,
              "starts at %s, but items are kept for only %s. Older items are no longer kept and cannot be copied."
                  .formatted(since.truncatedTo(ChronoUnit.SECONDS), GoDuration.format(keep))));
    }
    return Optional.empty();
  }

  /// Returns the warnings that apply for as long as the subscription exists.
  public List<String> of(Subscription subscription) {
    List<String> warnings = new ArrayList<>();
    subscription.kinds().stream()
        .filter(SubscriptionChecks.FOREIGN_SYNTAX.asPredicate())
        .findFirst()
        .ifPresent(kind ->
            warnings.add(
                about(
                    subscription,
                    "has the kind '%s'. The only wildcard is *, and each kind needs its own entry."
                        .formatted(kind))));
    if (subscription.isOver(now)) {
      return warnings;
    }
    source.definition().keeping().subscriptions().stream()
        .filter(other ->
            other.anchor() == subscription.anchor() && !other.name().equals(subscription.name()))
        .filter(other -> overlap(subscription, other))
        .findFirst()
        .ifPresent(other ->
            warnings.add(
                about(
                    subscription,
                    "overlaps with subscription '%s', so '%s' gets two copies of each item that matches both."
                        .formatted(other.name(), other.to()))));
    if (leadsBack(subscription)) {
      warnings.add(
          about(
              subscription,
              "is part of a loop: other subscriptions copy the items of '%s' back, so an item can be processed forever."
                  .formatted(subscription.to())));
    }
    return warnings;
  }

  /// A copy keeps its kind, so only subscriptions with overlapping kinds can form a loop.
  private boolean leadsBack(Subscription start) {
    Set<String> reached = new HashSet<>();
    Deque<Subscription> next = new ArrayDeque<>(List.of(start));
    for (int i = 0; i < FOLLOWED_SUBSCRIPTIONS_MAX && !next.isEmpty(); i++) {
      Subscription step = next.remove();
      QueueRecord target = queues.apply(step.to());
      if (target != null && overlap(start, step) && reached.add(target.name())) {
        next.addAll(target.definition().keeping().subscriptions());
      }
    }
    return reached.contains(source.name());
  }

  /// Whether both subscriptions would copy some future item.
  private boolean overlap(Subscription one, Subscription other) {
    return !one.isOver(startOf(other))
        && !other.isOver(startOf(one))
        && (includesAKind(one, other) || includesAKind(other, one));
  }

  private Instant startOf(Subscription subscription) {
    Instant since = subscription.since();
    return since == null || since.isBefore(now) ? now : since;
  }

  private static boolean includesAKind(Subscription wider, Subscription narrower) {
    return patterns(wider).stream()
        .map(NamePattern::new)
        .anyMatch(pattern -> patterns(narrower).stream().anyMatch(pattern::matches));
  }

  private static List<String> patterns(Subscription subscription) {
    List<String> kinds = subscription.kinds();
    return kinds.isEmpty()
        ? List.of("*")
        : kinds.subList(0, Math.min(kinds.size(), COMPARED_KINDS_MAX));
  }

  private String about(Subscription subscription, String problem) {
    return "Subscription '%s' of '%s' %s".formatted(subscription.name(), source.name(), problem);
  }
}
