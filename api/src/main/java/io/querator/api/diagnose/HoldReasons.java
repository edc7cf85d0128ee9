package io.querator.api.diagnose;

import io.querator.api.RequestContext;
import io.querator.api.route.NodeCall;
import io.querator.api.route.Routes;
import io.querator.api.schedule.ScheduleHandlers;
import io.querator.client.Call;
import io.querator.client.message.Outbox;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueReason;
import io.querator.client.message.SchedulesListRequest;
import io.querator.cluster.NodeId;
import io.querator.service.AdmissionRules;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.outbox.OutboxTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Reports the push delivery, schedules and outboxes of a queue that do not run because their node
/// has the setting `hold`. Thread-safe.
final class HoldReasons {
  static final String CODE = "on_hold";

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final AdmissionRules admission;
  private final NodeId node;
  private final ShownSchedules schedules;
  private final NodeCall<QueueExplainRequest, QueueExplainResponse> owners;

  HoldReasons(AdmissionRules admission, NodeId node, Routes routes, ShownSchedules schedules) {
    this.admission = admission;
    this.node = node;
    this.schedules = schedules;
    owners = routes.onNodes(Call.QUEUE_EXPLAIN, TIMEOUT);
  }

  /// Returns the hold of the node that pushes the queue and runs its schedules. It asks that node
  /// only if the queue has such work.
  Optional<QueueReason> of(ServedQueue queue, QueueCondition condition, RequestContext context) {
    PartitionSlot first = queue.partition(ScheduleHandlers.PARTITION);
    boolean responds =
        condition.stats().partitions().stream()
            .anyMatch(one -> one.index() == ScheduleHandlers.PARTITION && !one.stalled());
    if (first == null || !responds || !hasWork(queue, condition, context)) {
      return Optional.empty();
    }
    QueueExplainRequest request =
        QueueExplainRequest.newBuilder().setQueueName(queue.name()).build();
    return here(queue)
        .or(() ->
            owners.askOwners(List.of(first), request, context).stream()
                .flatMap(Optional::stream)
                .flatMap(answer -> answer.getReasonsList().stream())
                .filter(reason -> reason.getCode().equals(CODE))
                .findAny());
  }

  private boolean hasWork(ServedQueue queue, QueueCondition condition, RequestContext context) {
    SchedulesListRequest any =
        SchedulesListRequest.newBuilder().setQueueName(queue.name()).setLimit(1).build();
    return queue.record().definition().push() != null
        || !schedules.read(any, condition, context).isEmpty();
  }

  Optional<QueueReason> here(ServedQueue queue) {
    PartitionSlot first = queue.partition(ScheduleHandlers.PARTITION);
    return admission.isOnHold() && first != null && first.partitionNow() != null
        ? Optional.of(reason("Push delivery and schedules are", node.value()))
        : Optional.empty();
  }

  static List<QueueReason> ofOutboxes(ServedQueue queue, List<Outbox> outboxes) {
    return outboxes.stream()
        .filter(outbox -> outbox.getError().equals(OutboxTable.ON_HOLD))
        .filter(outbox -> StallReasons.mayFeed(outbox, queue.record()))
        .map(outbox -> reason("Outbox " + Words.quoted(outbox.getName()) + " is", outbox.getNode()))
        .toList();
  }

  private static QueueReason reason(String subject, String node) {
    return Reasons.reason(
        CODE,
        0,
        "%s on hold, because node %s was started with the setting 'hold'."
            .formatted(subject, Words.quoted(node)),
        "Unless this is a copy of another cluster, restart the node without that setting.");
  }
}
