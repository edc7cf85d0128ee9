package io.querator.cli.watch;

import io.querator.cli.shell.Words;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueuesOverviewResponse;
import io.querator.client.message.StorageNotice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// A problem that needs attention. The node supplies its title and its advice.
///
/// @param detail a line with the most frequent error or the command that says more, or empty
record Notice(Severity severity, String title, String advice, String detail) {
  /// Takes the place of the dashboard's link to the queue.
  private static final String EXPLAIN = "For details, run `querator explain QUEUE`.";

  /// The exit status of `check` depends on these codes.
  private static final Set<String> CRITICAL =
      Set.of(
          "not_served",
          "stalled",
          "no_consumer",
          "endpoint_resting",
          "group_blocked",
          "stuck",
          "failing",
          "growing",
          "schedule_blocked",
          "unreadable",
          "away",
          "history-lost",
          "outbox_away",
          "outbox_stalled");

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
    notices.addAll(ofStorages(overview.getStorageNoticesList()));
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
    String code = queue.getNotices(0);
    String detail =
        switch (code) {
          case "endpoint_resting", "group_blocked", "stuck", "failing", "retrying" ->
              Failures.mostFrequent(queue.getFailures());
          case "stalled", "schedule_blocked", "unreadable", "steps_failing", "join_blocked" ->
              EXPLAIN;
          default -> "";
        };
    String advice = queue.getAdvice();
    if (code.equals("paused") && !queue.getPaused().getNote().isEmpty()) {
      advice = "The note says: " + queue.getPaused().getNote();
    }
    return new Notice(severityOf(code), queue.getTitle(), advice, detail);
  }

  /// Merges the reports of nodes that have the same problem.
  static List<Notice> ofStorages(List<StorageNotice> all) {
    return all.stream().map(Notice::ofStorage).distinct().toList();
  }

  private static Notice ofStorage(StorageNotice one) {
    return new Notice(severityOf(one.getNotice()), one.getTitle(), one.getAdvice());
  }

  private static Severity severityOf(String code) {
    return CRITICAL.contains(code) ? Severity.CRITICAL : Severity.WARNING;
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
