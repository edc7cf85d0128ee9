package io.querator.cli.queue;

import com.google.protobuf.Timestamp;
import io.querator.cli.text.DurationArgument;
import io.querator.cli.text.UsageException;
import io.querator.client.message.Subscription;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The settings that `subscriptions put` and `replay` take.
final class SubscriptionOptions {
  @Option(
      names = "--to",
      paramLabel = "QUEUE",
      required = true,
      description = "the queue that gets the copies")
  private String to = "";

  @Option(names = "--name", paramLabel = "TEXT", description = "the name of the subscription")
  private String name = "";

  @Option(
      names = "--kind",
      paramLabel = "PATTERN",
      description = "only items of this kind, where * matches any text; can be repeated")
  private List<String> kinds = new ArrayList<>();

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "only items completed since then: an age such as 48h, or a time such as 2030-01-31T10:00:00Z")
  private @Nullable String since;

  @Option(names = "--until", paramLabel = "TIME", description = "only items completed before then")
  private @Nullable String until;

  @Option(
      names = "--accept-reordering",
      description =
          "allow a replay across a change of the number of partitions, which can reorder a group's items")
  private boolean acceptReordering;

  Subscription.Builder subscription(String queue) {
    Subscription.Builder subscription =
        Subscription.newBuilder()
            .setQueueName(queue)
            .setTo(to)
            .setName(name)
            .addAllKinds(kinds)
            .setAcceptReordering(acceptReordering);
    if (since != null) {
      subscription.setSince(time(since));
    }
    if (until != null) {
      subscription.setUntil(time(until));
    }
    return subscription;
  }

  static Timestamp time(String text) {
    try {
      Instant time =
          text.contains(":")
              ? OffsetDateTime.parse(text).toInstant()
              : Instant.now().minus(DurationArgument.parse(text));
      return Timestamp.newBuilder()
          .setSeconds(time.getEpochSecond())
          .setNanos(time.getNano())
          .build();
    } catch (DateTimeException e) {
      throw new UsageException(
          "a time needs its zone, as in 2030-01-31T10:00:00Z, not '" + text + "'");
    }
  }
}
