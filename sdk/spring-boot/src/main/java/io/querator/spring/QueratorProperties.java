package io.querator.spring;

import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.task.TaskQueue;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.Assert;

/// The properties of the starter. An unknown or invalid property fails the start.
///
/// @param url The URLs of the nodes, or of their load balancer.
/// @param apiKey The API key, if the nodes require one.
/// @param queue The queue of handlers that name none. Defaults to spring.application.name, or to
///   "jobs".
/// @param applicationMapper Whether jobs and steps use the application's JsonMapper bean.
/// @param queues The settings of queues, by name.
@ConfigurationProperties(prefix = "querator", ignoreUnknownFields = false)
public record QueratorProperties(
    @DefaultValue List<URI> url,
    @Nullable String apiKey,
    @Nullable String queue,
    boolean applicationMapper,
    @DefaultValue Map<String, QueueSettings> queues,
    @DefaultValue WorkerSettings worker,
    @DefaultValue OutboxSettings outbox) {

  /// @param enabled Whether this process runs jobs. It can enqueue them in either case.
  /// @param concurrency How many handlers run at once.
  /// @param grace How long running handlers may continue when the application stops.
  public record WorkerSettings(
      @DefaultValue("true") boolean enabled,
      @DefaultValue("10") int concurrency,
      @DefaultValue("20s") Duration grace) {}

  /// @param enabled Whether a job that is enqueued in a transaction is written to the outbox table.
  /// @param table The name of that table, optionally with its schema.
  public record OutboxSettings(boolean enabled, @DefaultValue("querator_outbox") String table) {
    public OutboxSettings {
      Assert.isTrue(
          table.matches("\\w+(\\.\\w+)?"), "table must be a name such as shop.querator_outbox");
    }
  }

  /// An existing queue retains each setting that is not given.
  ///
  /// @param keep How long jobs are kept after their end. A queue that keeps none gets 7 days.
  /// @param maxAttempts After how many attempts a job moves to the dead-letter queue.
  /// @param leaseTimeout How long the job of a crashed worker waits before it runs again.
  /// @param retryDelay The delay before the first retry.
  public record QueueSettings(
      @Nullable Duration keep,
      @Nullable Integer maxAttempts,
      @Nullable Duration leaseTimeout,
      @Nullable Duration retryDelay) {
    /// The longest duration that the API can express.
    private static final Duration LEASE_TIMEOUT_MAX = Duration.ofHours(2_562_047);

    static final QueueSettings DEFAULTS = new QueueSettings(null, null, null, null);

    public QueueSettings {
      checkRange("keep", keep, Duration.ZERO, Limits.KEEP_MAX);
      checkRange("max-attempts", maxAttempts, 0, Limits.QUEUE_MAX_ATTEMPTS_MAX);
      checkRange("lease-timeout", leaseTimeout, Duration.ofSeconds(1), LEASE_TIMEOUT_MAX);
      checkRange("retry-delay", retryDelay, Duration.ZERO, Limits.DELAY_MAX);
    }

    TaskQueue named(String name) {
      Assert.isTrue(
          name.matches("[^\\s~]+"),
          "the queue's name '"
              + name
              + "' must not be empty, or contain spaces or '~'; set querator.queue or the attribute queue");
      TaskQueue plain = TaskQueue.named(name);
      return (keep == null ? plain.keepByDefault(Duration.ofDays(7)) : plain.keep(keep))
          .settings(queue -> {
            Optional.ofNullable(maxAttempts).ifPresent(queue::setMaxAttempts);
            Optional.ofNullable(leaseTimeout)
                .map(QueueSettings::timeoutText)
                .ifPresent(queue::setLeaseTimeout);
            Optional.ofNullable(retryDelay).map(GoDuration::format).ifPresent(queue::setRetryDelay);
          });
    }

    /// A node limits the length of this text, and any number of milliseconds fits.
    private static String timeoutText(Duration timeout) {
      String text = GoDuration.format(timeout);
      return text.length() <= Limits.QUEUE_TIMEOUT_TEXT_BYTES_MAX
          ? text
          : timeout.toMillis() + "ms";
    }
  }

  private static <T extends Comparable<T>> void checkRange(
      String name, @Nullable T value, T min, T max) {
    Assert.isTrue(
        value == null || (value.compareTo(min) >= 0 && value.compareTo(max) <= 0),
        "%s must be from %s to %s, but is %s".formatted(name, min, max, value));
  }

  /// Leaves out the API key.
  @Override
  public String toString() {
    return "QueratorProperties" + List.of(url, queues, worker, outbox);
  }
}
