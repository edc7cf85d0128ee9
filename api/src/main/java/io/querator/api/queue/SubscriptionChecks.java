package io.querator.api.queue;

import io.querator.api.Refusals;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.catalog.Subscription;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Refuses a put of a subscription that would drop, repeat or reorder items, or match none. A put
/// that repeats what is stored always passes.
///
/// @param source the queue whose items are copied
record SubscriptionChecks(QueueRecord source, Instant now) {
  /// The wildcards of RabbitMQ, MQTT and NATS, and a list that was given as one pattern.
  static final Pattern FOREIGN_SYNTAX = Pattern.compile("(^|[./])[#+>]($|[./])|,");

  /// @param old the stored subscription that has the same name
  void check(@Nullable Subscription old, Subscription wanted, boolean acceptsReordering) {
    if (old != null && !old.isContinuedBy(wanted)) {
      throw Refusals.invalid(
          "subscription is invalid; '%s' exists with another to or since: leave out since to continue it, use another name, or delete it first"
              .formatted(old.name()));
    }
    for (String kind : wanted.kinds()) {
      if (FOREIGN_SYNTAX.matcher(kind).find() && (old == null || !old.kinds().contains(kind))) {
        throw Refusals.invalid(
            "kinds is invalid; the only wildcard is *, and each kind needs its own entry, but found '%s'"
                .formatted(kind));
      }
    }
    Instant from = old == null ? wanted.since() : old.isEndChangedBy(wanted) ? old.until() : null;
    if (!acceptsReordering && from != null && spansRepartitioning(from, wanted)) {
      throw Refusals.invalid(
          "since is invalid; the number of partitions changed at '%s', so a group's items could arrive out of order: start later, or send accept_reordering (--accept-reordering)"
              .formatted(source.repartitionedAt().truncatedTo(ChronoUnit.MILLIS)));
    }
  }

  /// Each partition copies its own kept items, and a group that has moved has some in two of them.
  private boolean spansRepartitioning(Instant from, Subscription subscription) {
    Instant change = source.repartitionedAt();
    return from.isBefore(change)
        && !subscription.isOver(change)
        && change.isAfter(source.createdAt())
        && change.isAfter(now.minus(source.definition().keeping().keep()));
  }
}
