package io.querator.api.diagnose;

import io.querator.client.message.Outbox;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueReason;
import io.querator.queue.PendingWork;
import io.querator.storage.catalog.NamePattern;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.outbox.OutboxTable;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Puts background work that makes no progress at the top of a queue's explanation.
record StallReasons(QueueRecord queue, QueueCondition condition, List<Outbox> outboxes) {
  private static final long STALLED_SECONDS = PendingWork.STALLED_AFTER.toSeconds();

  /// Must be called after the figures have been written.
  ///
  /// @param deadItems see [DeadItemReasons], or null
  void write(QueueExplainResponse.Builder answer, @Nullable QueueReason deadItems) {
    List<QueueReason> stalls = new ArrayList<>();
    PendingWork pending = condition.stats().pending();
    if (deadItems != null) {
      stalls.add(deadItems);
    } else if (pending.isStalled(condition.now())) {
      stalls.add(ofPending(condition));
    }
    outboxes.forEach(outbox -> of(outbox).ifPresent(stalls::add));
    if (stalls.isEmpty()) {
      return;
    }
    List<QueueReason> others =
        answer.getReasonsList().stream().filter(reason -> !stalls.contains(reason)).toList();
    answer.clearReasons().addAllReasons(others);
    if (condition.unserved().isEmpty()) {
      answer.setAnswer(stalls.getFirst().getText());
      stalls.reversed().forEach(stall -> answer.addReasons(0, stall));
    } else {
      // An unavailable partition is the more likely cause.
      answer.addAllReasons(stalls);
    }
    Set<Notice> notices = EnumSet.of(Notice.STALLED);
    answer.getFigures().getNoticesList().forEach(text -> notices.add(Notice.of(text)));
    answer
        .getFiguresBuilder()
        .clearNotices()
        .addAllNotices(notices.stream().map(Notice::text).toList());
  }

  static QueueReason ofPending(QueueCondition condition) {
    PendingWork pending = condition.stats().pending();
    String time = Words.time(pending.age(condition.now()));
    String name = Words.quoted(pending.name());
    return switch (pending.kind()) {
      case PUSH ->
          Reasons.reason(
              "push_stalled",
              condition.stats().waiting(),
              "Push delivery has items to send, but has made no progress for %s.".formatted(time),
              "On the owner of partition 0, check the log, push.allow, and whether other queues have used up push.requests-max or push.memory.");
      case SUBSCRIPTION ->
          Reasons.reason(
              "subscription_stalled",
              0,
              "Subscription %s has items to copy, but has made no progress for %s."
                  .formatted(name, time),
              "Check that its queue is available and that its namespace is within its quota, before the kept items expire.");
      case TRANSFER ->
          Reasons.reason(
              "transfer_stalled",
              0,
              "Items on their way to %s have made no progress for %s."
                  .formatted(pending.name().isEmpty() ? "another queue" : "queue " + name, time),
              "Check that the queue exists and is available, and read the logs of the nodes. "
                  + ChainReasons.IF_RECREATED);
    };
  }

  /// The error itself is not shown, because only callers of `outboxes.list` may see it.
  private Optional<QueueReason> of(Outbox outbox) {
    String problem;
    if (isDown(outbox) && mayFeed(outbox, queue)) {
      problem = "is not being drained, so any rows for this queue make no progress";
    } else if (outbox.getStalledQueuesList().contains(queue.name())) {
      problem = "has rows for this queue, but they make no progress";
    } else {
      return Optional.empty();
    }
    return Optional.of(
        Reasons.reason(
            "outbox_stalled",
            0,
            "Outbox %s %s.".formatted(Words.quoted(outbox.getName()), problem),
            "The command querator outbox ls shows why."));
  }

  /// An error has no duration if no node is trying to drain the outbox.
  static boolean isDown(Outbox outbox) {
    return !outbox.getError().isEmpty()
        && !outbox.getError().equals(OutboxTable.ON_HOLD)
        && !outbox.getError().endsWith(OutboxTable.STILL_DRAINED)
        && (outbox.getErrorSeconds() == 0 || outbox.getErrorSeconds() >= STALLED_SECONDS);
  }

  static boolean mayFeed(Outbox outbox, QueueRecord queue) {
    return matches(outbox.getNamespacesList(), queue.namespace())
        && matches(outbox.getQueuesList(), queue.name());
  }

  private static boolean matches(List<String> patterns, String name) {
    return patterns.stream().anyMatch(pattern -> new NamePattern(pattern).matches(name));
  }
}
