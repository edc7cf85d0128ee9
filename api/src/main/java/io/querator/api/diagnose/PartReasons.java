package io.querator.api.diagnose;

import io.querator.api.CallHandler;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartGroup;
import io.querator.client.message.QueuePartsRequest;
import io.querator.client.message.QueuePartsResponse;
import io.querator.client.message.QueueReason;
import io.querator.client.message.StorageItem;
import io.querator.service.join.Obstacle;
import io.querator.service.join.PartState;
import io.querator.storage.StorageException;
import java.util.Comparator;

/// Adds the parts of an item's last split to its explanation.
record PartReasons(CallHandler<QueuePartsRequest, QueuePartsResponse> parts) {
  private static final int PARTS_MAX = 100;
  private static final int LINES_MAX = 10;

  /// Must be called after the item has been written. Adds nothing if the parts cannot be read now.
  void write(QueueExplainResponse.Builder answer, RequestContext context) {
    StorageItem item = answer.getItem().getItem();
    if (item.getParts().getTotal() == 0) {
      return;
    }
    QueuePartsRequest request =
        QueuePartsRequest.newBuilder()
            .setQueueName(answer.getQueueName())
            .setId(item.getOrigin())
            .setSummary(true)
            .setLimit(PARTS_MAX)
            .build();
    try {
      answer.setParts(parts.handle(request, context));
    } catch (ReplyException | StorageException.Unavailable | StorageException.Fenced e) {
      return;
    }
    boolean waits = answer.getReasons(0).getCode().equals(JobReasons.SPLIT);
    answer.getParts().getGroupsList().stream()
        .filter(group ->
            state(group) == PartState.FAILED || (waits && state(group) != PartState.COMPLETED))
        .sorted(Comparator.comparing(group -> group.getObstacle().isEmpty()))
        .limit(LINES_MAX)
        .forEach(group -> answer.addReasons(of(group)));
    int skipped = answer.getParts().getSkipped();
    if (waits && skipped > 0) {
      answer.addReasons(
          Reasons.reason(
              "parts",
              skipped,
              "You may not read the queues of " + Words.count(skipped, "open part") + ".",
              "Ask with a key that has queue.stats for those queues."));
    }
  }

  private static PartState state(QueuePartGroup group) {
    return PartState.of(group.getState()).orElse(PartState.UNKNOWN);
  }

  private static QueueReason of(QueuePartGroup group) {
    QueuePart first = group.getExamples(0);
    boolean one = group.getCount() == 1;
    String subject =
        (one ? "Part " + first.getPart() : Words.count(group.getCount(), "part"))
            + (group.getQueueName().isEmpty()
                ? ""
                : " of queue " + Words.quoted(group.getQueueName()));
    String error = error(group);
    if (group.getObstacle().isEmpty()) {
      return Reasons.reason(
          "parts",
          group.getCount(),
          subject + " " + predicate(state(group), one) + "." + error,
          "");
    }
    Obstacle obstacle = Obstacle.of(group.getObstacle());
    String advice =
        obstacle == Obstacle.PART_DEAD && !group.getMixed()
            ? "Fix the cause, and then redrive %s from %s."
                .formatted(one ? "the part" : "the parts", Words.quoted(first.getDeadQueue()))
            : WorkflowReasons.advice(obstacle);
    return Reasons.reason(
        obstacle.text(),
        group.getCount(),
        subject + " " + WorkflowReasons.predicate(obstacle, one) + "." + error,
        advice);
  }

  /// A cause has placeholders for numbers and ids, so a single part is shown with its own error.
  private static String error(QueuePartGroup group) {
    if (group.getCount() > 1) {
      return group.getCause().isEmpty() ? "" : " Cause: " + Words.quoted(group.getCause()) + ".";
    }
    return group
        .getExamples(0)
        .getError()
        .strip()
        .lines()
        .findFirst()
        .map(line -> " Last error: " + Words.quoted(line) + ".")
        .orElse("");
  }

  private static String predicate(PartState state, boolean one) {
    String is = one ? "is " : "are ";
    return switch (state) {
      case FAILED -> "failed";
      case OUTGOING -> is + "on the way there";
      case REPORTING, GONE -> "just ended";
      case UNKNOWN -> "could not be found in time";
      case CANCELLING -> is + "being cancelled";
      case WAITING_FOR_PARTS -> is + "waiting for further parts";
      case WAITING_FOR_SIGNAL -> is + "waiting for a signal";
      case DEAD, MISSING, RETRYING, LEASED, SLEEPING, DELAYED, WAITING, CANCELLED, COMPLETED ->
          is + state.text();
    };
  }
}
