package io.querator.client.internal.steps;

import io.querator.client.Call;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.internal.base.Log;
import io.querator.client.internal.transport.Failures;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuesInfoRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The back-off and the expiry of a queue, which a worker applies itself when it gives a job back.
///
/// @param known false if no node has answered, so that `settings` is only a guess
public record QueueTimes(QueueInfo settings, boolean known) {
  public static final QueueInfo ASSUMED =
      QueueInfo.newBuilder()
          .setRetryDelay("1s")
          .setRetryFactor(2)
          .setRetryDelayMax("1h")
          .setExpireTimeout("168h")
          .build();

  /// Returns the delay after error number `count`.
  Duration backOff(int count, RandomGenerator random) {
    double factor =
        settings.getRetryFactor() == 0 ? ASSUMED.getRetryFactor() : settings.getRetryFactor();
    double grown =
        parse(settings.getRetryDelay(), Duration.ZERO).toMillis() * Math.pow(factor, count - 1);
    long max =
        Math.min(
            parse(settings.getRetryDelayMax(), expireTimeout()).toMillis(),
            Limits.DELAY_MAX.toMillis());
    return Duration.ofMillis((long) (Math.min(grown, max) * random.nextDouble(0.9, 1)));
  }

  Instant expiry(Instant start) {
    return known ? start.plus(expireTimeout()) : Instant.MAX;
  }

  private Duration expireTimeout() {
    return parse(settings.getExpireTimeout(), Limits.DELAY_MAX);
  }

  private static Duration parse(String text, Duration unset) {
    Duration time = text.isEmpty() ? Duration.ZERO : GoDuration.parse(text);
    return time.isZero() ? unset : time;
  }

  /// Asks a node about once a minute, and only when the times are needed. Thread-safe.
  public static final class Cache {
    private static final Duration KEPT = Duration.ofMinutes(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final QueratorClient client;
    private final QueuesInfoRequest request;
    private final QueueInfo assumed;
    private volatile @Nullable QueueTimes times;
    private volatile long readAtNanos;

    public Cache(QueratorClient client, String queue, QueueInfo assumed) {
      this.client = client;
      this.request = QueuesInfoRequest.newBuilder().setQueueName(queue).build();
      this.assumed = assumed;
    }

    QueueTimes get() {
      QueueTimes current = times;
      if (current == null || !current.known() || System.nanoTime() - readAtNanos > KEPT.toNanos()) {
        current = read();
        readAtNanos = System.nanoTime();
        times = current;
      }
      return current;
    }

    private QueueTimes read() {
      try {
        return new QueueTimes(client.call(Call.QUEUES_INFO, request, TIMEOUT), true);
      } catch (QueratorException e) {
        Log.warnOnce(
            "cannot read the queue's back-off and expire_timeout, which needs the permission queue.stats; using declared or default values",
            request.getQueueName());
        return new QueueTimes(assumed, Failures.isOfAccess(e));
      }
    }
  }
}
