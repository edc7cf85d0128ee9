package io.querator.client.internal.worker;

import static io.querator.client.work.Internals.attemptOf;

import io.querator.client.Call;
import io.querator.client.internal.base.Log;
import io.querator.client.internal.transport.QueueCalls;
import io.querator.client.internal.transport.Queues;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.work.Ending;
import io.querator.client.work.RetryLater;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Logs a job's last failure as an error, which error trackers report. Owned by the [WorkLoop].
final class LastFailures {
  private static final Duration SETTINGS_KEPT = Duration.ofMinutes(1);
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);
  private static final String PERMANENT = "job failed permanently";

  private final Mailbox mailbox;
  private final Queues queues;
  private final Map<String, Lookup> lookups = new HashMap<>();

  /// @param settings completes on the loop's thread, with an empty value if they are unknown
  private record Lookup(CompletableFuture<Optional<QueueInfo>> settings, long expiresAt) {}

  LastFailures(Mailbox mailbox, Queues queues) {
    this.mailbox = mailbox;
    this.queues = queues;
  }

  /// @param ending the outcome that a node has confirmed
  void settled(Held held, Ending ending) {
    boolean rejected = ending.kind() == Ending.Kind.REJECTED;
    if ((!rejected && ending.kind() != Ending.Kind.RETRIED) || held.isJobCancelled()) {
      return;
    }
    boolean last = rejected || attemptOf(held.item).leased.getLastAttempt();
    if (last && held.item.group().isEmpty()) {
      Log.failed(PERMANENT, held.item, ending, held.thrown);
    } else {
      settingsOf(queues.of(held)).thenAccept(queue -> log(held, ending, last, queue.orElse(null)));
    }
  }

  /// Whether no failure waits for its queue's settings.
  boolean isDone() {
    return lookups.values().stream().allMatch(lookup -> lookup.settings().isDone());
  }

  /// @param last whether this is known to be the last failure without the queue's settings
  private static void log(Held held, Ending ending, boolean last, @Nullable QueueInfo queue) {
    if (last || (queue != null && isExhausted(queue, held.item.attempts()))) {
      boolean blocks = queue != null && queue.getStrictOrder() && !held.item.group().isEmpty();
      Log.failed(
          blocks ? "job failed and blocks its group" : PERMANENT, held.item, ending, held.thrown);
    } else if (queue == null && !(held.thrown instanceof RetryLater)) {
      Log.failed("job failed, possibly for the last time", held.item, ending, held.thrown);
    }
  }

  private static boolean isExhausted(QueueInfo queue, int attempts) {
    return queue.getCountRetries()
        && queue.getMaxAttempts() > 0
        && attempts >= queue.getMaxAttempts();
  }

  private CompletableFuture<Optional<QueueInfo>> settingsOf(QueueCalls calls) {
    Lookup known = lookups.get(calls.queue());
    if (known != null && mailbox.now() < known.expiresAt()) {
      return known.settings();
    }
    CompletableFuture<Optional<QueueInfo>> settings = new CompletableFuture<>();
    lookups.put(calls.queue(), new Lookup(settings, mailbox.after(SETTINGS_KEPT)));
    QueuesInfoRequest request = QueuesInfoRequest.newBuilder().setQueueName(calls.queue()).build();
    mailbox.call(
        () -> calls.client().call(Call.QUEUES_INFO, request, LOOKUP_TIMEOUT),
        queue -> settings.complete(Optional.of(queue)),
        unknown -> settings.complete(Optional.empty()));
    return settings;
  }
}
