package io.querator.api.item;

import static java.util.Objects.requireNonNull;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.Texts;
import io.querator.api.field.Deadlines;
import io.querator.api.field.RequestTimeout;
import io.querator.api.job.ItemSearches;
import io.querator.api.job.JobRoutes;
import io.querator.api.outbox.AfterOutbox;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueCancelResponse;
import io.querator.queue.CancelResult;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.cancel.CancelDelivery;
import io.querator.service.ServedQueue;
import io.querator.service.job.Job;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.transfer.TransferCalls;
import io.querator.storage.Parallel;
import io.querator.storage.state.cancel.CancelScope;
import io.querator.storage.state.cancel.Cancellation;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Handles `queue.cancel`. It locates the jobs and sends their current ids to their partitions. A
/// job that has moved in between is located again.
public record CancelHandler(
    QueueLookup queues,
    Deadlines deadlines,
    JobRoutes jobs,
    PartitionRouter router,
    TransferCalls transfers,
    AfterOutbox afterOutbox)
    implements CallHandler<QueueCancelRequest, QueueCancelResponse> {
  public static final int REASON_BYTES_MAX = 1_024;
  private static final String GONE = "gone";

  @Override
  public QueueCancelResponse handle(QueueCancelRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    Texts.checkSize("reason", request.getReason(), REASON_BYTES_MAX);
    checkIds(request, context.listed());
    if (request.getCancelParts() && !queue.settings().keeping().keeps()) {
      throw Refusals.invalid("cancel_parts is invalid; set keep on '" + queue.name() + "'");
    }
    if (request.getAfterOutbox()) {
      afterOutbox.await(
          queue, request.getAlias(), context, RequestTimeout.ofWorker(request.getRequestTimeout()));
    }
    return new Run(queue, request, context).execute();
  }

  private static void checkIds(QueueCancelRequest request, int count) {
    if (request.getAlias().isEmpty() == (count == 0)) {
      throw Refusals.invalid("ids is invalid; give either 'ids' or 'alias'");
    }
    if (count > Cancellation.IDS_MAX) {
      throw Refusals.invalid("ids is invalid; max_items is 1000 but received " + count);
    }
  }

  /// The state of one call.
  private final class Run {
    private final ServedQueue queue;
    private final QueueCancelRequest request;
    private final RequestContext context;
    private final Duration timeout;
    private final CancelScope scope;
    private final Map<ItemId, String> states = new HashMap<>();
    private final Set<String> partQueues = new HashSet<>();
    private final Set<String> parents = new HashSet<>();
    private boolean hasSent;

    private Run(ServedQueue queue, QueueCancelRequest request, RequestContext context) {
      this.queue = queue;
      this.request = request;
      this.context = context;
      timeout = RequestTimeout.ofWorker(request.getRequestTimeout());
      scope =
          context.caller().enforced()
              ? context
                  .caller()
                  .rights()
                  .cancelScope()
                  .storable(queue.record().namespace(), queue.name())
              : CancelScope.ALL;
    }

    private QueueCancelResponse execute() {
      List<ItemId> ids;
      try {
        List<PartitionSlot> searched;
        do {
          searched = queue.partitions();
          ids = requestedIds();
          List<ItemId> open = ids.stream().filter(this::isGone).toList();
          if (open.size() != 1 || !cancelInPlace(open.getFirst())) {
            cancel(open);
          }
        } while ((ids.isEmpty() || ids.stream().anyMatch(this::isGone)) && isOutdated(searched));
      } catch (ReplyException e) {
        throw hasSent && e.mayBeRetried() ? withUnknownOutcome(e) : e;
      }
      QueueCancelResponse.Builder response = QueueCancelResponse.newBuilder();
      ids.forEach(id ->
          response.addItemsBuilder().setId(id.toString()).setState(states.getOrDefault(id, GONE)));
      if (ids.isEmpty()) {
        response.addItemsBuilder().setState(GONE);
      }
      CancelDelivery delivery = new CancelDelivery(transfers);
      if (request.getCancelParts()) {
        Cancellation cause = new Cancellation(List.of(), request.getReason(), scope);
        response.setPartsOpen(!delivery.haveEnded(parents, cause, partQueues));
      }
      return response.addAllSkippedQueues(delivery.skipped(scope, partQueues)).build();
    }

    private List<ItemId> requestedIds() {
      return request.getAlias().isEmpty()
          ? request.getIdsList().stream().map(ItemSearches::id).toList()
          : afterOutbox
              .lookUp(
                  queue,
                  request.getAfterOutbox(),
                  context,
                  timeout,
                  () -> jobs.locate(queue, "", request.getAlias(), context, timeout))
              .stream()
              .map(Job::origin)
              .toList();
    }

    /// Whether the job has not been found so far.
    private boolean isGone(ItemId id) {
      return states.getOrDefault(id, GONE).equals(GONE);
    }

    /// Whether the queue has other partitions by now. This node may have missed a resize.
    private boolean isOutdated(List<PartitionSlot> searched) {
      var _ = queues.findCurrent(queue.name(), context.access());
      return !queue.partitions().equals(searched);
    }

    /// Other partitions may have cancelled their jobs.
    private static ReplyException withUnknownOutcome(ReplyException error) {
      Map<String, String> details = new LinkedHashMap<>(error.details());
      details.put("outcome", "unknown");
      return new ReplyException(error.code(), error.text(), details);
    }

    /// Saves the lookup if the job is still in the row that its id names.
    ///
    /// @return false if nothing has changed, because the job has moved or ended
    private boolean cancelInPlace(ItemId id) {
      PartitionSlot slot = queue.partition(id.partition());
      if (slot != null) {
        states.putAll(statesOf(send(slot, List.of(id))));
      }
      return !isGone(id);
    }

    /// The loop ends at the call's deadline, after which lookups and commands fail.
    private void cancel(List<ItemId> ids) {
      // By the id in the request, the id to look for.
      Map<ItemId, ItemId> open = new HashMap<>();
      ids.forEach(id -> open.put(id, id));
      while (!open.isEmpty()) {
        Map<ItemId, Job> found =
            jobs.locateUnlessDamaged(queue, Set.copyOf(open.values()), context, timeout);
        Map<ItemId, String> byRow = cancelRows(found.values());
        Map.copyOf(open)
            .forEach((id, wanted) -> {
              Job job = found.get(wanted);
              String state = job == null ? GONE : byRow.get(job.id());
              if (state == null) {
                open.put(id, requireNonNull(job).origin());
              } else {
                open.remove(id);
                states.put(id, state);
              }
            });
      }
    }

    /// Returns the states by the ids of the rows, without the jobs that have moved.
    private Map<ItemId, String> cancelRows(Collection<Job> jobs) {
      Map<ItemId, String> byRow = new HashMap<>();
      Map<PartitionSlot, Set<ItemId>> bySlot = new LinkedHashMap<>();
      for (Job job : jobs) {
        if (job.stage() == Job.Stage.DEAD && request.getCancelParts()) {
          bySlot.computeIfAbsent(job.slot(), _ -> new TreeSet<>()).add(job.id());
          continue;
        }
        switch (job.stage()) {
          case COMPLETED -> byRow.put(job.id(), "completed");
          case DEAD, DYING -> byRow.put(job.id(), "dead");
          case REDRIVEN -> byRow.put(job.id(), GONE);
          case UNFINISHED, CANCELLED ->
              bySlot.computeIfAbsent(job.slot(), _ -> new TreeSet<>()).add(job.id());
        }
      }
      hasSent |= !bySlot.isEmpty();
      for (Answer answer :
          Parallel.map(bySlot.entrySet(), one -> send(one.getKey(), List.copyOf(one.getValue())))) {
        byRow.putAll(statesOf(answer));
      }
      return byRow;
    }

    /// Returns the states by row, without the jobs that have moved, and notes the queues of their
    /// parts.
    private Map<ItemId, String> statesOf(Answer answer) {
      parents.addAll(answer.result().parents());
      partQueues.addAll(answer.result().partQueues());
      Map<ItemId, String> byRow = new HashMap<>();
      for (int i = 0; i < answer.rows().size(); i++) {
        switch (answer.result().states().get(i)) {
          case CANCELLED -> byRow.put(answer.rows().get(i), "cancelled");
          case CANCELLING -> byRow.put(answer.rows().get(i), "cancelling");
          case DEAD -> byRow.put(answer.rows().get(i), "dead");
          case MOVED -> {}
        }
      }
      return byRow;
    }

    private record Answer(List<ItemId> rows, CancelResult result) {}

    private Answer send(PartitionSlot slot, List<ItemId> rows) {
      JobCommand.Cancel command =
          new JobCommand.Cancel(rows, request.getReason(), scope, request.getCancelParts());
      long deadline = deadlines.of(context, timeout);
      return new Answer(
          rows, Refusals.value(slot.index(), router.onOwner(slot, command, deadline)));
    }
  }
}
