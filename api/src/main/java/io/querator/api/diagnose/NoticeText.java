package io.querator.api.diagnose;

import io.querator.client.message.LineupGroup;
import io.querator.client.message.QueueLineup;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.StorageNotice;
import java.util.List;
import java.util.stream.Collectors;

/// The wording of a notice, which the dashboard and the command line show.
record NoticeText(String title, String advice) {
  private static final int GROUPS_NAMED_MAX = 3;

  /// Adds the text of the queue's most severe notice, if it has any.
  static QueueOverview.Builder addTo(QueueOverview.Builder queue) {
    if (queue.getNoticesCount() == 0) {
      return queue;
    }
    NoticeText text = of(queue);
    return queue.setTitle(text.title).setAdvice(text.advice);
  }

  /// Adds the names of the first blocked groups to the title of [Notice#GROUP_BLOCKED].
  static void nameGroups(QueueOverview.Builder queue, QueueLineup lineup) {
    List<String> names =
        lineup.getGroupsList().stream()
            .filter(LineupGroup::getKeepsFailing)
            .limit(GROUPS_NAMED_MAX)
            .map(group -> Words.quoted(group.getGroup()))
            .toList();
    if (!names.isEmpty()) {
      String intro = names.size() < queue.getBlockedGroups() ? ", including " : ": ";
      queue.setTitle(queue.getTitle() + intro + String.join(", ", names));
    }
  }

  /// Adds a text to each notice. All notices about clocks get the same title, which names their
  /// nodes.
  static List<StorageNotice> addTo(List<StorageNotice> all) {
    String offClocks =
        all.stream()
            .filter(one -> one.getNotice().equals("clock"))
            .map(StorageNotice::getNode)
            .distinct()
            .collect(Collectors.joining(", "));
    return all.stream()
        .map(one -> {
          NoticeText text = of(one, offClocks);
          return one.toBuilder().setTitle(text.title).setAdvice(text.advice).build();
        })
        .toList();
  }

  private static NoticeText of(QueueOverview.Builder queue) {
    String name = queue.getQueueName();
    return switch (Notice.of(queue.getNotices(0))) {
      case NOT_SERVED ->
          new NoticeText(
              name + " is partly unavailable",
              "If this lasts longer than a failover, querator doctor shows the cause.");
      case STALLED ->
          new NoticeText(
              "Deliveries have stalled in " + name, "Check which work makes no progress, and why.");
      case NO_CONSUMER ->
          new NoticeText(
              name + " has no consumers",
              "Start its workers, or check that they lease from this queue.");
      case ENDPOINT_RESTING ->
          new NoticeText(
              "The receiver of " + name + " is down",
              "Fix the server at its push URL. Delivery resumes by itself.");
      case GROUP_BLOCKED ->
          new NoticeText(
              Words.count(queue.getBlockedGroups(), "group")
                  + (queue.getBlockedGroups() == 1 ? " is" : " are")
                  + " blocked in "
                  + name,
              "Their first items keep failing, or are given back, for example because of a rate limit. Deploy a fix, or cancel those items. To list them, run "
                  + new CommandAdvice(name).command("explain", "")
                  + ".");
      case STUCK ->
          new NoticeText(
              "Nothing gets done in " + name,
              "Check the errors of its items and the logs of its workers, which may be giving items back because of a rate limit.");
      case FAILING ->
          new NoticeText(
              "Most attempts fail in " + name,
              "Fix the cause of the errors. More workers would not help.");
      case SCHEDULE_BLOCKED ->
          new NoticeText("A schedule of " + name + " is blocked", "Repair or cancel its last run.");
      case UNREADABLE ->
          new NoticeText(
              "No worker can read a job in " + name,
              "Deploy code that can read the job, or cancel it.");
      case STEPS_FAILING ->
          new NoticeText(
              "Steps are failing in " + name,
              "Fix the cause before the steps run out of attempts.");
      case JOIN_BLOCKED ->
          new NoticeText(
              (queue.getBlockedJoins() > 1 ? "Workflows make" : "A workflow makes")
                  + " no progress in "
                  + name,
              "See what blocks the parts, and then repair or cancel the job.");
      case RETRYING ->
          new NoticeText(
              "Items are retrying in " + name,
              "Fix the cause of the errors, then retry the items or let their back-off end.");
      case LATE -> new NoticeText("Items wait long in " + name, "Start more workers.");
      case GROWING -> new NoticeText(name + " falls behind", "Start more workers.");
      case HELD_BACK ->
          new NoticeText(
              "Limits or groups hold items back in " + name,
              "More workers would not help the items that are held back.");
      case BEHIND ->
          new NoticeText(
              "A subscription of " + name + " is behind",
              "The table grows, because items stay until they are copied. Check that its queue accepts items.");
      case PAUSED -> new NoticeText(name + " is paused", "It stays paused until you resume it.");
    };
  }

  private static NoticeText of(StorageNotice one, String offClocks) {
    String storage = "The storage " + one.getStorage();
    return switch (one.getNotice()) {
      case "away" ->
          new NoticeText(
              storage + " does not answer",
              "Check that database and the network connection to it.");
      case "slow" ->
          new NoticeText(
              storage + " is slow", "Check its disk, its load and the network connection to it.");
      case "history-lost" ->
          new NoticeText(
              storage + " has lost commits",
              "The log lines storage_history_lost name the queues. Synchronous replication prevents this loss.");
      case "clock" ->
          new NoticeText(
              "The clock of " + offClocks + " is off",
              "Check NTP on both machines. Correct the wrong clock before you restart a node.");
      case "outbox_away" ->
          new NoticeText(
              "The outbox " + one.getStorage() + " cannot be read",
              "The command querator outbox ls shows the error.");
      case "outbox_stalled" ->
          new NoticeText(
              "Rows have stalled in the outbox " + one.getStorage(),
              "Check whether their queues are missing, unavailable or full.");
      case "outbox_late" ->
          new NoticeText(
              "Rows have waited for over a minute in the outbox " + one.getStorage(),
              "Check whether their queues are missing, paused or full.");
      case "outbox_refused" ->
          new NoticeText(
              "The outbox " + one.getStorage() + " has refused rows",
              "Fix each row and set its error to NULL, or delete the row.");
      // A newer node has reported it.
      default -> new NoticeText(storage + ": " + one.getNotice(), "See querator doctor.");
    };
  }
}
