package io.querator.api.diagnose;

import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueueReason;

/// Replaces the advice about workers and producers where dead letters are the explanation.
final class DeadLetterAdvice {
  private static final String DEAD_QUEUE = "dead_queue";

  private DeadLetterAdvice() {}

  /// Must be called after the statistics or the item have been written.
  static void write(QueueExplainResponse.Builder answer) {
    QueueOverview queue = answer.getFigures();
    boolean hasDeadLetters =
        queue.getIsDeadQueue() || !answer.getItem().getItem().getDeadFrom().isEmpty();
    for (QueueReason.Builder reason : answer.getReasonsBuilderList()) {
      if (hasDeadLetters && reason.getCode().equals(Reasons.NO_CONSUMER)) {
        writeUnclaimed(answer, reason);
      } else if (reason.getCode().equals(Reasons.NO_ITEMS)) {
        writeEmpty(queue, reason);
      }
    }
  }

  private static void writeUnclaimed(
      QueueExplainResponse.Builder answer, QueueReason.Builder reason) {
    int items = reason.getCount();
    reason
        .setCode(DEAD_QUEUE)
        .setText(
            Words.count(items, "dead item")
                + (items == 1 ? " waits" : " wait")
                + " to be redriven or deleted.")
        .setAdvice(
            "Fix the cause first. To list the causes, run "
                + new CommandAdvice(answer.getQueueName()).command("redrive", " --dry-run")
                + ".");
    if (answer.getAnswer().equals(Reasons.NOBODY_ASKS)) {
      answer.setAnswer("This is a dead-letter queue.");
    }
  }

  private static void writeEmpty(QueueOverview queue, QueueReason.Builder reason) {
    if (queue.getIsDeadQueue()) {
      reason.setAdvice("This is a dead-letter queue, so it is normally empty.");
    } else if (queue.getDead() > 0) {
      reason.setAdvice("If items are missing, look among the dead ones.");
    } else if (queue.getDeadHidden() && queue.hasFailures()) {
      reason.setAdvice(
          "Attempts have failed. Look for their errors with a key that may read "
              + Words.quoted(queue.getDeadQueue())
              + ".");
    }
  }
}
