package io.querator.cli.watch;

import io.querator.cli.shell.Words;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueuesOverviewResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Something that needs a person, as the overview of the dashboard says it.
record Notice(Severity severity, String title, String advice) {
  /// The worst first.
  ///
  /// @param overview sorted by notice
  static List<Notice> all(QueuesOverviewResponse overview) {
    List<Notice> notices = new ArrayList<>(StorageNotices.of(overview.getStorageNoticesList()));
    overview.getItemsList().stream()
        .filter(queue -> queue.getNoticesCount() > 0)
        .map(Notice::of)
        .forEach(notices::add);
    for (String node : overview.getMissingNodesList()) {
      notices.add(
          new Notice(
              Severity.WARNING, node + " does not answer", "What it has is not in these numbers."));
    }
    int dead = overview.getAll().getDead();
    if (dead > 0) {
      notices.add(
          new Notice(
              Severity.WARNING,
              Words.count(dead, "dead item")
                  + (dead == 1 ? " waits" : " wait")
                  + " for somebody to decide",
              "Mend the cause first, then redrive them together."));
    }
    notices.sort(Comparator.comparing(Notice::severity).reversed());
    return notices;
  }

  /// The worst one of a queue that has some.
  static Notice of(QueueOverview queue) {
    String name = queue.getQueueName();
    String note = queue.getPaused().getNote();
    return switch (queue.getNotices(0)) {
      case "not_served" ->
          new Notice(
              Severity.CRITICAL,
              name + " is served in part",
              "Another node takes over within seconds; if it stays so, look at the cluster.");
      case "no_consumer" ->
          new Notice(
              Severity.CRITICAL,
              "Nobody asks for " + name,
              "Start its workers, or look whether they lease from this queue.");
      case "stuck" ->
          new Notice(
              Severity.CRITICAL,
              "Nothing gets done in " + name,
              "Look at the errors of its items, and at the logs of its workers.");
      case "failing" ->
          new Notice(
              Severity.CRITICAL,
              "Most tries fail in " + name,
              "Look at the errors of its items, and at the logs of its workers.");
      case "late" ->
          new Notice(Severity.WARNING, "Items wait long in " + name, "Start more workers.");
      case "growing" ->
          new Notice(Severity.CRITICAL, name + " falls behind", "Start more workers.");
      case "held_back" ->
          new Notice(
              Severity.WARNING,
              "Limits or groups hold items back in " + name,
              "More workers would help only the items that may go.");
      case "paused" ->
          new Notice(
              Severity.WARNING,
              name + " is paused",
              note.isEmpty() ? "It goes on when somebody says so." : "The note says: " + note);
      default ->
          new Notice(Severity.WARNING, name + ": " + queue.getNotices(0), "See querator explain.");
    };
  }

  /// All of them in a sentence.
  static String summary(List<Notice> notices) {
    long now = notices.stream().filter(notice -> notice.severity == Severity.CRITICAL).count();
    String later = now == notices.size() ? "" : ", " + (notices.size() - now) + " can wait";
    if (now == 0) {
      return notices.isEmpty() ? "All is well" : "Nothing needs you now" + later;
    }
    return Words.count(now, "thing") + (now == 1 ? " needs" : " need") + " you now" + later;
  }
}
