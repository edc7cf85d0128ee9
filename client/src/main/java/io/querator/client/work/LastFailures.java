package io.querator.client.work;

import io.querator.client.Call;
import io.querator.client.message.QueuesInfoRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/// Logs a job's last failure as an error, which error trackers report. Owned by the [WorkLoop].
final class LastFailures {
  private static final Duration LIMIT_KEPT = Duration.ofMinutes(1);
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);
  private static final String PERMANENT = "job failed permanently";

  private final Mailbox mailbox;
  private final Queues queues;
  private final Map<String, Limit> limits = new HashMap<>();

  /// @param attempts completes on the loop's thread, with an empty value if the limit is unknown
  private record Limit(CompletableFuture<OptionalInt> attempts, long expiresAt) {}

  LastFailures(Mailbox mailbox, Queues queues) {
    this.mailbox = mailbox;
    this.queues = queues;
  }

  /// @param ending the outcome that a node has confirmed
  void settled(Held held, Ending ending) {
    if (held.isJobCancelled()) {
      return;
    }
    boolean retried = ending.kind() == Ending.Kind.RETRIED;
    if (ending.kind() == Ending.Kind.REJECTED
        || (retried && held.item.attempt().leased.getLastAttempt())) {
      Log.failed(PERMANENT, held.item, ending, held.thrown);
    } else if (retried) {
      limitOf(queues.of(held)).thenAccept(limit -> logIfLast(held, ending, limit));
    }
  }

  /// Whether no failure waits for its queue's limit.
  boolean isDone() {
    return limits.values().stream().allMatch(limit -> limit.attempts().isDone());
  }

  private static void logIfLast(Held held, Ending ending, OptionalInt limit) {
    if (limit.isPresent() && held.item.attempts() >= limit.getAsInt()) {
      Log.failed(PERMANENT, held.item, ending, held.thrown);
    } else if (limit.isEmpty() && !(held.thrown instanceof RetryLater)) {
      Log.failed("job failed, possibly for the last time", held.item, ending, held.thrown);
    }
  }

  private CompletableFuture<OptionalInt> limitOf(QueueCalls calls) {
    Limit known = limits.get(calls.queue());
    if (known != null && mailbox.now() < known.expiresAt()) {
      return known.attempts();
    }
    CompletableFuture<OptionalInt> attempts = new CompletableFuture<>();
    limits.put(calls.queue(), new Limit(attempts, mailbox.after(LIMIT_KEPT)));
    QueuesInfoRequest request = QueuesInfoRequest.newBuilder().setQueueName(calls.queue()).build();
    mailbox.call(
        () -> calls.client().call(Call.QUEUES_INFO, request, LOOKUP_TIMEOUT),
        queue ->
            attempts.complete(
                OptionalInt.of(
                    queue.getCountRetries() && queue.getMaxAttempts() > 0
                        ? queue.getMaxAttempts()
                        : Integer.MAX_VALUE)),
        unknown -> attempts.complete(OptionalInt.empty()));
    return attempts;
  }
}
