package io.querator.api.diagnose;

import io.querator.client.message.Outbox;
import io.querator.client.message.OutboxHeldQueue;
import io.querator.client.message.OutboxRefusedQueue;
import io.querator.client.message.QueueReason;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Creates the reasons in `queue.explain` for rows that cannot leave an outbox table.
final class OutboxReasons {
  private OutboxReasons() {}

  static List<QueueReason> of(String queue, List<Outbox> outboxes) {
    List<QueueReason> reasons = new ArrayList<>();
    for (Outbox outbox : outboxes) {
      outbox.getHeldList().stream()
          .filter(held -> held.getQueueName().equals(queue))
          .forEach(held -> reasons.add(held(outbox, held)));
      outbox.getRefusedQueuesList().stream()
          .filter(refused -> refused.getQueueName().equals(queue))
          .forEach(refused -> reasons.add(refused(outbox, refused)));
    }
    return reasons;
  }

  private static QueueReason held(Outbox outbox, OutboxHeldQueue held) {
    String cause =
        switch (held.getReason()) {
          case "no-queue" -> "the queue did not exist";
          case "paused" -> "producing is paused";
          case "quota" -> "the namespace has reached its quota of items";
          case "locked" -> "another transaction has locked one of them";
          default -> "a partition is unavailable";
        };
    return Reasons.reason(
        "outbox_held",
        held.getRows(),
        "Outbox %s holds back %s for this queue, because %s."
            .formatted(Words.quoted(outbox.getName()), Words.count(held.getRows(), "row"), cause),
        held.getReason().equals("locked")
            ? "The rows follow in order as soon as that transaction ends."
            : "The rows follow in order as soon as the queue accepts items again.");
  }

  private static QueueReason refused(Outbox outbox, OutboxRefusedQueue refused) {
    return Reasons.reason(
        "outbox_refused",
        refused.getRows(),
        "Outbox %s has refused %s for this queue. %s"
            .formatted(
                Words.quoted(outbox.getName()),
                Words.count(refused.getRows(), "row"),
                errors(refused)),
        "Fix each row and set its error to NULL, or delete it. To see the rows, run: "
            + outbox.getRefusedQuery());
  }

  private static String errors(OutboxRefusedQueue refused) {
    if (refused.getReasonsCount() < 2) {
      return "The last error is: " + refused.getError() + ".";
    }
    return refused.getReasonsList().stream()
        .map(one -> Words.count(one.getRows(), "row") + ": " + one.getError() + ".")
        .collect(Collectors.joining(" "));
  }
}
