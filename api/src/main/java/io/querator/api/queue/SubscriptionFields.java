package io.querator.api.queue;

import io.querator.api.Refusals;
import io.querator.api.Texts;
import io.querator.api.field.Timestamps;
import io.querator.client.Limits;
import io.querator.client.message.Subscription;
import io.querator.client.message.SubscriptionsListResponse;
import io.querator.storage.Micros;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.state.SubscriptionCursor;
import java.time.Instant;
import java.util.List;

/// Converts subscriptions from and to the messages of the API.

final class SubscriptionFields {
  private SubscriptionFields() {}

  /// Validates a request.
  static io.querator.storage.catalog.Subscription of(
      Subscription request, QueueRecord target, long id, Instant now) {
    String name = request.getName().isEmpty() ? request.getTo() : request.getName();
    Texts.checkSize("name", name, Limits.QUEUE_NAME_BYTES_MAX);
    QueueChecks.newName("name", request.getName());
    if (request.getKindsCount() > Limits.SUBSCRIPTION_KINDS_BYTES_MAX) {
      throw Refusals.invalid("kinds is invalid; cannot be greater than '4096' bytes");
    }
    Texts.checkSize(
        "kinds", String.join("", request.getKindsList()), Limits.SUBSCRIPTION_KINDS_BYTES_MAX);
    Instant since =
        Timestamps.isSet(request.hasSince(), request.getSince())
            ? Micros.instant(Timestamps.micros("since", request.getSince()))
            : null;
    Instant until =
        Timestamps.isSet(request.hasUntil(), request.getUntil())
            ? Micros.instant(Timestamps.micros("until", request.getUntil()))
            : null;
    if (since != null && until != null && !since.isBefore(until)) {
      throw Refusals.invalid("until is invalid; must be later than 'since'");
    }
    if (target.definition().keeping().topic()) {
      throw Refusals.invalid("to is invalid; '" + target.name() + "' is a topic");
    }
    if (target.name().equals(request.getQueueName()) && (until == null || until.isAfter(now))) {
      throw Refusals.invalid(
          "to is invalid; a queue is copied into itself only with an until in the past");
    }
    return new io.querator.storage.catalog.Subscription(
        id,
        name,
        target.name(),
        target.partitions().getFirst().key().bits(),
        request.getKindsList(),
        since,
        until,
        false);
  }

  /// Returns what one partition reports to the node that lists subscriptions. Its name is the id.
  ///
  /// @param now by the database's clock
  static Subscription ofCursor(SubscriptionCursor cursor, long now) {
    return Subscription.newBuilder()
        .setName(Long.toString(cursor.id()))
        .setCopied(clamped(cursor.copied()))
        .setMissed(clamped(cursor.missed()))
        .setBehindSeconds(
            cursor.behindSince() == 0 ? 0 : Math.max(0, now - cursor.behindSince()) / 1e6)
        .setEnded(cursor.ended() && !cursor.hasUndelivered())
        .build();
  }

  /// @param partitions the cursors of each partition, from [#ofCursor]
  static Subscription sum(
      String queue,
      io.querator.storage.catalog.Subscription stored,
      List<SubscriptionsListResponse> partitions) {
    List<Subscription> cursors =
        partitions.stream()
            .flatMap(partition -> partition.getItemsList().stream())
            .filter(cursor -> cursor.getName().equals(Long.toString(stored.id())))
            .toList();
    Subscription.Builder message =
        Subscription.newBuilder()
            .setQueueName(queue)
            .setTo(stored.to())
            .setName(stored.name())
            .addAllKinds(stored.kinds())
            .setCopied(clamped(cursors.stream().mapToLong(Subscription::getCopied).sum()))
            .setMissed(clamped(cursors.stream().mapToLong(Subscription::getMissed).sum()))
            .setBehindSeconds(
                cursors.stream().mapToDouble(Subscription::getBehindSeconds).max().orElse(0))
            .setEnded(cursors.stream().filter(Subscription::getEnded).count() == partitions.size());
    if (stored.since() != null) {
      message.setSince(Timestamps.of(stored.since()));
    }
    if (stored.until() != null) {
      message.setUntil(Timestamps.of(stored.until()));
    }
    return message.build();
  }

  private static int clamped(long count) {
    return Math.clamp(count, 0, Integer.MAX_VALUE);
  }
}
