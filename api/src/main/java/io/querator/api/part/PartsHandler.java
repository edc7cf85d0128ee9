package io.querator.api.part;

import io.querator.api.CallAccess;
import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.job.ItemSearches;
import io.querator.api.job.JobRoutes;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.Permission;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartsRequest;
import io.querator.client.message.QueuePartsResponse;
import io.querator.queue.ItemId;
import io.querator.service.ServedQueue;
import io.querator.service.join.JoinWatch;
import io.querator.service.join.PartState;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.item.ErrorCause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Handles `queue.parts`. The owner of the item's partition finds the parts. The node that has
/// received the call then removes those that the caller may not see, because only it knows the
/// caller's rights, and makes the page or the summary.
public final class PartsHandler implements CallHandler<QueuePartsRequest, QueuePartsResponse> {
  private static final int LIMIT_MAX = 1_000;

  private final QueueLookup queues;
  private final JobRoutes jobs;
  private final PartLists lists;
  private final PartitionCall<QueuePartsRequest, QueuePartsResponse> partition;

  public PartsHandler(
      QueueLookup queues, Deadlines deadlines, Routes routes, JobRoutes jobs, JoinWatch joins) {
    this.queues = queues;
    this.jobs = jobs;
    lists = new PartLists(queues, deadlines, jobs, joins);
    partition = routes.onPartitions(Call.QUEUE_PARTS, QueuePartsRequest::getQueueName, lists);
  }

  /// The part that the owner of the item's partition executes.
  public CallHandler<QueuePartsRequest, QueuePartsResponse> part() {
    return partition;
  }

  @Override
  public QueuePartsResponse handle(QueuePartsRequest request, RequestContext context) {
    ServedQueue queue =
        queues.find(request.getQueueName(), context.access(), Permission.QUEUE_STATS);
    ItemId id = ItemSearches.id(request.getId());
    check(request);
    // The id of a leased job names its partition, so the job need not be looked up.
    Optional<QueuePartsResponse> leased =
        Optional.ofNullable(jobs.needsLookup(queue) ? queue.partition(id.partition()) : null)
            .flatMap(named -> lists.ofLeasedJob(queue, named, request, context));
    if (leased.isPresent()) {
      return leased.get();
    }
    PartitionSlot slot =
        jobs.partitionOf(queue, id, context, ItemSearches.TIMEOUT).orElseThrow(() -> missing(id));
    QueuePartsResponse found = partition.on(queue, slot, request, context, ItemSearches.TIMEOUT);
    return searches(request) ? select(found.getItemsList(), request, context.access()) : found;
  }

  private static void check(QueuePartsRequest request) {
    if (request.getLimit() < 0 || request.getLimit() > LIMIT_MAX) {
      throw Refusals.invalid("limit is invalid; must be 0 to " + LIMIT_MAX);
    }
    if (request.getPivot() < 0) {
      throw Refusals.invalid("pivot is invalid; cannot be negative");
    }
    if (request.getPivot() > 0 && request.getSummary()) {
      throw Refusals.invalid("pivot is invalid; cannot be given with 'summary'");
    }
    if (!request.getState().isEmpty() && PartState.of(request.getState()).isEmpty()) {
      throw Refusals.invalid(
          "state is invalid; must be one of "
              + Stream.of(PartState.values())
                  .map(state -> "'" + state.text() + "'")
                  .collect(Collectors.joining(", ")));
    }
  }

  /// Whether the request is about more than the parts that have ended.
  static boolean searches(QueuePartsRequest request) {
    return request.getOpen()
        || request.getSummary()
        || !request.getState().isEmpty()
        || request.hasCause();
  }

  static int limit(QueuePartsRequest request) {
    return request.getLimit() == 0 ? LIMIT_MAX : request.getLimit();
  }

  /// An empty list would look like the end of the parts, and a handler would use only some of them.
  static ReplyException missing(ItemId id) {
    return Refusals.noItem(id.toString());
  }

  /// The filters apply after the permissions, so that `skipped` reveals nothing about an error.
  private QueuePartsResponse select(
      List<QueuePart> found, QueuePartsRequest request, CallAccess access) {
    QueuePartsResponse.Builder answer = QueuePartsResponse.newBuilder();
    Set<String> skipped = new TreeSet<>();
    List<QueuePart> selected = new ArrayList<>();
    for (QueuePart part : found) {
      List<String> hidden = part.hasEndedAt() ? List.of() : hiddenQueues(part, access);
      if (!hidden.isEmpty()) {
        skipped.add(hidden.getFirst());
        answer.setSkipped(answer.getSkipped() + 1);
      } else if (matches(part, request)) {
        selected.add(part);
      }
    }
    selected.sort(
        request.getSummary()
            ? PartGroups.BY_ATTENTION
            : Comparator.comparingInt(QueuePart::getPart));
    if (request.getSummary()) {
      answer.addAllGroups(PartGroups.of(selected));
    }
    return answer
        .addAllItems(selected.stream().limit(limit(request)).toList())
        .addAllSkippedQueues(skipped)
        .build();
  }

  private static boolean matches(QueuePart part, QueuePartsRequest request) {
    return (request.getState().isEmpty() || request.getState().equals(part.getState()))
        && (!request.hasCause() || ErrorCause.matches(request.getCause(), part.getError()));
  }

  private List<String> hiddenQueues(QueuePart part, CallAccess access) {
    return Stream.of(part.getQueueName(), part.getDeadQueue())
        .filter(name -> !name.isEmpty() && !mayRead(name, part, access))
        .toList();
  }

  private boolean mayRead(String name, QueuePart part, CallAccess access) {
    ServedQueue queue = queues.queues().find(name);
    if (queue == null) {
      // The queue was deleted, or is so new that this node does not know its namespace.
      return part.getOrigin().isEmpty();
    }
    String namespace = queue.record().namespace();
    return access.may(Permission.QUEUE_STATS, namespace, name)
        || access.may(Permission.QUEUE_LEASE, namespace, name);
  }
}
