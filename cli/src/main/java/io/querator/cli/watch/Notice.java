package io.querator.cli.watch;

import io.querator.cli.shell.Words;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueuesOverviewResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// A problem that needs attention, worded as in the dashboard's overview.
///
/// @param detail a line with the most frequent error or the command that says more, or empty
record Notice(Severity severity, String title, String advice, String detail) {
  /// Takes the place of the dashboard's link to the queue.
  private static final String EXPLAIN = "For details, run `querator explain QUEUE`.";

  Notice(Severity severity, String title, String advice) {
    this(severity, title, advice, "");
  }

  /// Returns all notices, the most severe first.
  ///
  /// @param overview must be sorted by notice
  static List<Notice> all(QueuesOverviewResponse overview) {
    List<Notice> notices = new ArrayList<>();
    FindingGroup.of(overview.getFindingsList())
        .forEach(group ->
            notices.add(
                new Notice(
                    group.severity(),
                    group.title(),
                    group.first().getRemedy(),
                    group.first().getCause())));
    notices.addAll(StorageNotices.of(overview.getStorageNoticesList()));
    overview.getItemsList().stream()
        .filter(queue -> queue.getNoticesCount() > 0)
        .map(Notice::of)
        .forEach(notices::add);
    for (String node : overview.getMissingNodesList()) {
      notices.add(
          new Notice(
              Severity.WARNING,
              node + " does not answer",
              "Its partitions are missing from these numbers."));
    }
    int dead = overview.getAll().getDead();
    if (dead > 0) {
      notices.add(
          new Notice(
              Severity.WARNING,
              Words.count(dead, "dead item")
                  + (dead == 1 ? " waits" : " wait")
                  + " for your decision",
              "Fix the cause first, then redrive them together."));
    }
    notices.sort(Comparator.comparing(Notice::severity).reversed());
    return notices;
  }

  /// Returns the most severe notice of a queue, which must have at least one.
  static Notice of(QueueOverview queue) {
    String name = queue.getQueueName();
    String note = queue.getPaused().getNote();
    return switch (queue.getNotices(0)) {
      case "not_served" ->
          new Notice(
              Severity.CRITICAL,
              name + " is partly unavailable",
              "If this lasts longer than a failover, querator doctor shows the cause.");
      case "stalled" ->
          new Notice(
              Severity.CRITICAL,
              "Deliveries have stalled in " + name,
              "Check which work makes no progress, and why.",
              EXPLAIN);
      case "no_consumer" ->
          new Notice(
              Severity.CRITICAL,
              name + " has no consumers",
              "Start its workers, or check that they lease from this queue.");
      case "endpoint_resting" ->
          new Notice(
              Severity.CRITICAL,
              "The receiver of " + name + " is down",
              "Fix the server at its push URL. Delivery resumes by itself.",
              Failures.mostFrequent(queue.getFailures()));
      case "stuck" ->
          new Notice(
              Severity.CRITICAL,
              "Nothing gets done in " + name,
              "Check the errors of its items and the logs of its workers.",
              Failures.mostFrequent(queue.getFailures()));
      case "failing" ->
          new Notice(
              Severity.CRITICAL,
              "Most attempts fail in " + name,
              "Fix the cause of the errors. More workers would not help.",
              Failures.mostFrequent(queue.getFailures()));
      case "schedule_blocked" ->
          new Notice(
              Severity.CRITICAL,
              "A schedule of " + name + " is blocked",
              "Repair or cancel its last run.",
              EXPLAIN);
      case "unreadable" ->
          new Notice(
              Severity.CRITICAL,
              "No worker can read a job in " + name,
              "Deploy code that can read the job, or cancel it.",
              EXPLAIN);
      case "steps_failing" ->
          new Notice(
              Severity.WARNING,
              "Steps are failing in " + name,
              "Fix the cause before the steps run out of attempts.",
              EXPLAIN);
      case "join_blocked" ->
          new Notice(
              Severity.WARNING,
              (queue.getBlockedJoins() > 1 ? "Workflows make" : "A workflow makes")
                  + " no progress in "
                  + name,
              "See what blocks the parts, and then repair or cancel the job.",
              EXPLAIN);
      case "retrying" ->
          new Notice(
              Severity.WARNING,
              "Items are retrying in " + name,
              "Fix the cause of the errors, then retry the items or let their back-off end.",
              Failures.mostFrequent(queue.getFailures()));
      case "late" ->
          new Notice(Severity.WARNING, "Items wait long in " + name, "Start more workers.");
      case "growing" ->
          new Notice(Severity.CRITICAL, name + " falls behind", "Start more workers.");
      case "held_back" ->
          new Notice(
              Severity.WARNING,
              "Limits or groups hold items back in " + name,
              "More workers would not help the items that are held back.");
      case "behind" ->
          new Notice(
              Severity.WARNING,
              "A subscription of " + name + " is behind",
              "Check that its queue accepts items, or keep items for longer.");
      case "paused" ->
          new Notice(
              Severity.WARNING,
              name + " is paused",
              note.isEmpty() ? "It stays paused until you resume it." : "The note says: " + note);
      default ->
          new Notice(Severity.WARNING, name + ": " + queue.getNotices(0), "See querator explain.");
    };
  }

  /// Summarizes the notices in one sentence. A blocked workflow is only a warning, but it may never
  /// continue by itself, so the sentence must not say that nothing needs attention.
  static String summary(List<Notice> notices, int blockedJoins) {
    long now = notices.stream().filter(notice -> notice.severity == Severity.CRITICAL).count();
    String later = now == notices.size() ? "" : ", " + (notices.size() - now) + " can wait";
    if (now == 0 && blockedJoins > 0) {
      return Words.count(blockedJoins, "workflow")
          + (blockedJoins == 1 ? " is" : " are")
          + " blocked";
    }
    if (now == 0) {
      return notices.isEmpty() ? "All is well" : "Nothing needs you now" + later;
    }
    return Words.count(now, "thing") + (now == 1 ? " needs" : " need") + " you now" + later;
  }
}
