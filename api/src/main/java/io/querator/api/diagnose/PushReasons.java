package io.querator.api.diagnose;

import io.querator.client.message.PushEndpoint;
import io.querator.client.message.PushStatus;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueReason;
import io.querator.queue.PendingWork;
import io.querator.storage.catalog.PushTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Adapts the explanation of a queue to push delivery. It adds the failing endpoints, and replaces
/// the advice to start workers.
///
/// @param status null if no node reports that it pushes the queue
record PushReasons(PushTarget target, @Nullable PushStatus status, QueueCondition queue) {

  void write(QueueExplainResponse.Builder answer) {
    List<QueueReason> reasons = adapt(answer.getReasonsList());
    answer.clearReasons().addAllReasons(reasons);
    if (status != null) {
      answer.setPush(status);
    }
    if (reasons.stream().noneMatch(PushReasons::stopsQueue)) {
      hold(reasons).map(QueueReason::getText).or(this::summary).ifPresent(answer::setAnswer);
    }
  }

  List<QueueReason> adapt(List<QueueReason> given) {
    List<QueueReason> reasons = new ArrayList<>();
    given.stream().filter(PushReasons::stopsQueue).forEach(reasons::add);
    if (status == null) {
      reasons.add(hold(given).orElseGet(this::notPushed));
    } else {
      status.getEndpointsList().forEach(endpoint -> reasons.add(failing(endpoint)));
    }
    for (QueueReason reason : given) {
      if (reason.getCode().equals(Reasons.NO_CONSUMER) || reason.getCode().equals(Reasons.BUSY)) {
        ready(reason).ifPresent(reasons::add);
      } else if (!stopsQueue(reason) && !reason.getCode().equals(HoldReasons.CODE)) {
        reasons.add(reason);
      }
    }
    return reasons;
  }

  private static Optional<QueueReason> hold(List<QueueReason> reasons) {
    return reasons.stream().filter(reason -> reason.getCode().equals(HoldReasons.CODE)).findAny();
  }

  private static boolean stopsQueue(QueueReason reason) {
    return Set.of(Reasons.PAUSED, Reasons.STORAGE_AWAY, Reasons.NOT_SERVED)
        .contains(reason.getCode());
  }

  private Optional<String> summary() {
    if (status == null) {
      return Optional.of("No node is pushing the items right now.");
    }
    if (isUrlResting()) {
      return Optional.of("Nothing is delivered: the endpoint is failing.");
    }
    if (status.getFailing() > 0) {
      return Optional.of(
          "Requests to " + Words.count(status.getFailing(), "endpoint") + " are failing.");
    }
    boolean isFlowing = queue.stats().waiting() > 0 && !queue.stats().isHeldBack();
    return isFlowing ? Optional.of("Items are being pushed.") : Optional.empty();
  }

  private boolean isStalled() {
    PendingWork pending = queue.stats().pending();
    return pending.kind() == PendingWork.Kind.PUSH && pending.isStalled(queue.now());
  }

  private boolean isUrlResting() {
    return status != null && status.getResting() > 0 && !target.url().isEmpty();
  }

  private QueueReason notPushed() {
    return Reasons.reason(
        "not_pushed",
        queue.stats().waiting(),
        "The queue has push delivery, but the owner of partition 0 is not pushing.",
        "Ask again in a few seconds. If it stays so, check that node's log and its setting push.allow.");
  }

  private static QueueReason failing(PushEndpoint endpoint) {
    String name =
        endpoint.getTenant().isEmpty()
            ? endpoint.getHost()
            : Words.quoted(endpoint.getTenant()) + " (" + endpoint.getHost() + ")";
    String failures = Words.count(endpoint.getFailures(), "failure");
    return endpoint.getResting()
        ? Reasons.reason(
            "endpoint_resting",
            endpoint.getFailures(),
            "%s rests for %s after %s: %s"
                .formatted(
                    name, Reasons.time(endpoint.getRestSeconds()), failures, endpoint.getError()),
            "Its items wait without using attempts, and follow as soon as a trial request is answered. To send the trial now, run 'querator queues resume' for the queue.")
        : Reasons.reason(
            "endpoint_failing",
            endpoint.getFailures(),
            "%s has had %s in a row: %s".formatted(name, failures, endpoint.getError()),
            "Fix the endpoint. Each failed request uses an attempt of its item.");
  }

  /// Replaces a reason about ready items and workers.
  private Optional<QueueReason> ready(QueueReason reason) {
    if (status == null || isUrlResting()) {
      return Optional.empty();
    }
    if (isStalled()) {
      return Optional.of(StallReasons.ofPending(queue));
    }

    return Optional.of(
        status.getInFlight() >= target.inFlight()
            ? Reasons.reason(
                "in_flight",
                reason.getCount(),
                "The queue has reached its limit of %s at a time."
                    .formatted(Words.count(target.inFlight(), "request")),
                "Raise in_flight with `querator push put`, or make the receivers respond faster.")
            : Reasons.reason(
                Reasons.BUSY,
                reason.getCount(),
                "Node %s is pushing the ready items.".formatted(Words.quoted(status.getNode())),
                "If that is too slow, check the node's settings push.requests-max and push.memory."));
  }
}
