package io.querator.api.dead;

import io.querator.api.RequestContext;
import io.querator.api.job.ItemSearches;
import io.querator.api.job.JobRoutes;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.job.Job;
import io.querator.service.routing.Placed;
import io.querator.storage.alarm.Sleep;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Replaces the origins in a redrive's `ids` with the ids that the items have in the dead-letter
/// queue. Used by one call.
record DeadLetterIds(Queues queues, JobRoutes jobs, ServedQueue deadQueue, RequestContext context) {
  /// How long a call waits for a job that has died, but is not in the dead-letter queue yet.
  private static final Duration ARRIVAL_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration FIRST_PAUSE = Duration.ofMillis(10);
  private static final Duration TIMEOUT = ItemSearches.TIMEOUT.plus(ARRIVAL_TIMEOUT);

  /// @param request still has the ids that were not found, because no ids would select all items
  record Resolved(QueueRedriveRequest request, List<String> notFound) {}

  /// Blocks if the request has ids.
  Resolved resolve(QueueRedriveRequest request) {
    if (request.getIdsCount() == 0) {
      return new Resolved(request, List.of());
    }
    List<ItemId> ids = request.getIdsList().stream().map(ItemSearches::id).distinct().toList();

    Placed<Map<ItemId, Job>> lookup = locate(deadQueue, ids, TIMEOUT);
    if (!(lookup.outcome() instanceof Outcome.Done<?>) && ids.equals(issuedBy(deadQueue, ids))) {
      // Current ids need no lookup, and the redrive waits for a partition that is unavailable.
      return new Resolved(request, List.of());
    }
    Map<ItemId, ItemId> current = letters(lookup);
    if (current.size() < ids.size()) {
      awaitArrivals(missing(ids, current), current);
    }
    QueueRedriveRequest.Builder resolved = request.toBuilder().clearIds();
    ids.forEach(id -> resolved.addIds(current.getOrDefault(id, id).toString()));
    return new Resolved(
        resolved.build(), missing(ids, current).stream().map(ItemId::toString).toList());
  }

  /// A job is reported as dead a moment before it reaches the dead-letter queue.
  private void awaitArrivals(List<ItemId> ids, Map<ItemId, ItemId> current) {
    List<ItemId> expected =
        queues.withDeadQueue(deadQueue.name()).stream()
            .flatMap(queue -> dead(queue, issuedBy(queue, ids)))
            .toList();
    // Without keep, a job that has arrived since the first lookup has left no trace in its queue.
    current.putAll(letters(locate(deadQueue, ids, TIMEOUT)));
    for (long pause = FIRST_PAUSE.toNanos(); !current.keySet().containsAll(expected); pause *= 2) {
      Duration left = context.time().left(ARRIVAL_TIMEOUT);
      if (left.isZero()) {
        return;
      }
      Sleep.forNanos(Math.min(pause, left.toNanos()));
      current.putAll(letters(locate(deadQueue, missing(expected, current), TIMEOUT)));
    }
  }

  /// Returns those of `ids` whose jobs are dead in `source`, or all if it does not answer.
  private Stream<ItemId> dead(ServedQueue source, List<ItemId> ids) {
    if (ids.isEmpty()
        || !(locate(source, ids, ARRIVAL_TIMEOUT).outcome()
            instanceof Outcome.Done<Map<ItemId, Job>>(var found))) {
      return ids.stream();
    }
    return found.entrySet().stream().filter(job -> job.getValue().hasDied()).map(Map.Entry::getKey);
  }

  private Placed<Map<ItemId, Job>> locate(ServedQueue queue, List<ItemId> ids, Duration timeout) {
    return jobs.tryLocate(queue, ids, context, timeout);
  }

  private static Map<ItemId, ItemId> letters(Placed<Map<ItemId, Job>> lookup) {
    Map<ItemId, ItemId> current = new HashMap<>();
    JobRoutes.value(lookup.partition(), lookup.outcome())
        .forEach((id, job) -> {
          if (job.stage() == Job.Stage.UNFINISHED) {
            current.put(id, job.id());
          }
        });
    return current;
  }

  private static List<ItemId> issuedBy(ServedQueue queue, List<ItemId> ids) {
    return ids.stream().filter(id -> queue.partition(id.partition()) != null).toList();
  }

  private static List<ItemId> missing(List<ItemId> ids, Map<ItemId, ItemId> current) {
    return ids.stream().filter(id -> !current.containsKey(id)).toList();
  }
}
