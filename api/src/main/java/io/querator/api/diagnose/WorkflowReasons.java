package io.querator.api.diagnose;

import io.querator.client.message.QueueReason;
import io.querator.queue.model.BlockedJoins;
import io.querator.queue.model.SuspendedCounts;
import io.querator.queue.model.SuspendedStats;
import io.querator.queue.model.Suspension;
import io.querator.service.join.Obstacle;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Explains a queue's suspended items and blocked joins. It names no other queues, because the
/// caller may lack the permission to see them.
final class WorkflowReasons {
  private WorkflowReasons() {}

  static List<QueueReason> of(SuspendedStats stats) {
    List<QueueReason> reasons = new ArrayList<>();
    for (BlockedJoins.Example join : stats.blocked().examples()) {
      reasons.add(blocked(join));
      if (!join.schedule().isEmpty()) {
        reasons.add(blockedSchedule(join));
      }
    }
    SuspendedCounts counts = stats.counts();
    long blocked = stats.blocked().joins();
    String stuck = blocked == 0 ? "" : ", and " + are(blocked, "join") + " blocked";
    Stream.of(
            suspended(
                Suspension.PARTS,
                counts.parts(),
                stuck,
                "Ask about such an item to see its parts."),
            suspended(
                Suspension.SIGNAL,
                counts.signal(),
                "",
                "Ask about such an item to see which signal it needs."),
            suspended(Suspension.SLEEP, counts.sleep(), "", "Such an item continues by itself."))
        .filter(reason -> reason.getCount() > 0)
        .forEach(reasons::add);
    return reasons;
  }

  /// Returns the summary for a queue that has suspended items, and no item that can be leased.
  static String answer(SuspendedStats stats) {
    return "No item is ready. "
        + of(stats).stream()
            .filter(reason -> reason.getId().isEmpty())
            .map(QueueReason::getText)
            .collect(Collectors.joining(" "));
  }

  private static QueueReason suspended(Suspension kind, long items, String more, String advice) {
    return Reasons.reason(
        kind.text(), items, are(items, "item") + " " + activity(kind.text()) + more + ".", advice);
  }

  /// @param status the [Suspension#text]
  static String activity(String status) {
    return status.equals(Suspension.SIGNAL.text())
        ? "waiting for a signal"
        : status.replace('_', ' ');
  }

  private static String are(long count, String thing) {
    return Words.count(count, thing) + (count == 1 ? " is" : " are");
  }

  private static QueueReason blocked(BlockedJoins.Example join) {
    Obstacle obstacle = Obstacle.of(join.obstacle());
    String text =
        "The join of item %s makes no progress: %s %s."
            .formatted(
                join.origin(),
                Words.count(join.parts(), "part"),
                predicate(obstacle, join.parts() == 1));
    return Reasons.reason(Notice.JOIN_BLOCKED.text(), join.parts(), text, advice(obstacle))
        .toBuilder()
        .setId(join.origin())
        .build();
  }

  private static QueueReason blockedSchedule(BlockedJoins.Example join) {
    String text =
        "Schedule %s cannot run again until item %s has ended."
            .formatted(Words.quoted(join.schedule()), join.origin());
    return Reasons.reason(Notice.SCHEDULE_BLOCKED.text(), 1, text, "Repair or cancel that item.")
        .toBuilder()
        .setId(join.origin())
        .build();
  }

  /// Continues a sentence whose subject is one part, or several.
  static String predicate(Obstacle obstacle, boolean one) {
    String is = one ? "is " : "are ";
    return switch (obstacle) {
      case PART_DEAD -> is + "dead";
      case PART_MISSING -> is + "missing, for example because a dead-letter queue was deleted";
      case PART_BEHIND_ANCESTOR -> is + "waiting in a group that an ancestor blocks";
      case PART_BLOCKED -> is + "waiting for further parts that make no progress";
      case PART_PAUSED -> is + "held up by a pause";
      case PART_NO_WORKER -> (one ? "has" : "have") + " no worker";
      case NO_PROGRESS ->
          is + "still open after failures or delays, and no part has ended for over a minute";
    };
  }

  static String advice(Obstacle obstacle) {
    return switch (obstacle) {
      case PART_DEAD -> "Fix the cause, and then redrive the dead parts.";
      case PART_MISSING ->
          "Cancel the job, or continue without the missing parts with Stop waiting in the dashboard.";
      case PART_BEHIND_ANCESTOR ->
          "Cancel those parts, and change the code to give them another group.";
      case PART_BLOCKED -> "Ask about those parts to find the cause.";
      case PART_PAUSED -> "Resume the queue or the tenant of those parts.";
      case PART_NO_WORKER -> "Start a worker for the queue of those parts.";
      case NO_PROGRESS -> "Ask about that item to see its parts and their errors.";
    };
  }
}
