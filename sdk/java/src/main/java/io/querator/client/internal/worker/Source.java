package io.querator.client.internal.worker;

import io.querator.client.Backoff;
import io.querator.client.Outcome;
import io.querator.client.QueratorException;
import io.querator.client.internal.transport.QueueCalls;
import io.querator.client.work.Worker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;

/// What [Polls] knows about one of the worker's queues. Owned by the [WorkLoop].
final class Source {
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));

  /// How long lease calls stay short after one was cut off, which a node's crash also causes.
  private static final Duration CUT_REMEMBERED = Duration.ofMinutes(5);

  final QueueCalls calls;

  /// Whether [Worker.Builder#afterMissingQueue] is due. The thread of a lease call clears it.
  final AtomicBoolean wasMissing = new AtomicBoolean();

  /// Lease calls in flight, not counting `queue.next`.
  int waiting;

  /// Calls of `queue.next` since the last lease call.
  int refills;

  /// Whether the last call returned any items.
  boolean busy;

  /// Whether the last call returned as many items as it asked for.
  boolean cameFull;

  /// The worker's number of deliveries when this queue was last found empty.
  long emptyAfterDeliveries = -1;

  private final Mailbox mailbox;
  private final WorkerSettings.Polling settings;
  private final Deque<String> idleIds = new ArrayDeque<>();
  private int failures;
  private long pausedUntil;
  private long shortenedUntil;
  private Duration shortened = Polls.SHORT;

  Source(Mailbox mailbox, QueueCalls calls, WorkerSettings.Polling settings) {
    this.mailbox = mailbox;
    this.calls = calls;
    this.settings = settings;
  }

  /// Returns a client id that no waiting call has, since a node allows one call for each id.
  String clientId() {
    return idleIds.isEmpty()
        ? settings.clientId()
            + "-"
            + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt())
        : idleIds.pop();
  }

  /// Whether the back-off after a failure is over.
  boolean isDue() {
    return mailbox.due(pausedUntil);
  }

  Duration longPollTimeout() {
    return mailbox.now() < shortenedUntil ? shortened : settings.timeout();
  }

  /// The id of a failed call is not reused, because the node may think that the call still waits.
  void answered(String clientId) {
    idleIds.push(clientId);
    failures = 0;
  }

  void failed(QueratorException failure, long waitedNanos) {
    if (waitedNanos < Polls.SHORT.toNanos()) {
      pausedUntil = mailbox.after(BACKOFF.after(++failures, ThreadLocalRandom.current()));
    } else if (failure.outcome() == Outcome.UNKNOWN) {
      // The call was cut off while it waited, for example by a proxy with a short timeout.
      shortened =
          Duration.ofNanos(
              Math.clamp(waitedNanos / 2, Polls.SHORT.toNanos(), settings.timeout().toNanos()));
      shortenedUntil = mailbox.after(CUT_REMEMBERED);
    }
  }
}
