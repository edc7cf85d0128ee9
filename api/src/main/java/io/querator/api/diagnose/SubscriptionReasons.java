package io.querator.api.diagnose;

import static java.util.Objects.requireNonNull;

import io.querator.api.queue.SubscriptionWarnings;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueReason;
import io.querator.queue.model.ChainStats;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.storage.Micros;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.Subscription;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Adds a queue's subscriptions to its explanation. For a topic, it also replaces the advice about
/// workers and producers, because a healthy topic has neither waiting items nor workers.
record SubscriptionReasons(Queues queues, ServedQueue queue, QueueCondition condition) {
  private static final int LISTED_MAX = 20;
  private static final Set<String> NOT_FOR_TOPICS =
      Set.of(Reasons.NO_ITEMS, Reasons.NO_CONSUMER, Reasons.BUSY);

  void write(QueueExplainResponse.Builder answer) {
    KeepRule rule = queue.settings().keeping();
    ChainStats stats = condition.stats().chains();
    if (stats.behindMicros() > Micros.of(rule.keep()) / 2) {
      answer.addReasons(
          Reasons.reason(
              "behind",
              0,
              "A subscription is %s behind. Items stay until it has copied them, even beyond the keep of %s, so the table grows."
                  .formatted(
                      Words.time(Micros.duration(stats.behindMicros())), Words.time(rule.keep())),
              "Find it with `querator subscriptions ls`. Make its queue accept items, or delete the subscription."));
    }
    rule.subscriptions().stream()
        .flatMap(one -> of(one).stream())
        .limit(LISTED_MAX)
        .forEach(answer::addReasons);
    if (rule.topic()) {
      writeTopic(rule, answer);
    }
  }

  private List<QueueReason> of(Subscription subscription) {
    List<QueueReason> reasons = new ArrayList<>();
    Instant now = Micros.instant(condition.now());
    String name = Words.quoted(subscription.name());
    ServedQueue target = queues.find(subscription.to());
    if (target != null && target.record().definition().pause().produce()) {
      reasons.add(
          Reasons.reason(
              "subscription_paused",
              0,
              "Subscription %s copies nothing while queue %s is paused for producers."
                  .formatted(name, Words.quoted(target.name())),
              "Resume that queue before the kept items expire."));
    }
    if (subscription.isOver(now)) {
      reasons.add(
          Reasons.reason(
              "subscription_ended",
              0,
              "Subscription %s copies no new items, because its period ended %s ago."
                  .formatted(name, Words.time(requireNonNull(subscription.until()).until(now))),
              "Delete it once it is listed as ended, or put it again without until."));
    }
    for (String warning : new SubscriptionWarnings(queues, queue, now).of(subscription)) {
      reasons.add(
          Reasons.reason(
              "subscription_suspect", 0, warning, "Change or delete it, unless that is intended."));
    }
    return reasons;
  }

  private void writeTopic(KeepRule rule, QueueExplainResponse.Builder answer) {
    int subscriptions = rule.subscriptions().size();
    List<QueueReason> reasons =
        answer.getReasonsList().stream()
            .filter(reason -> !NOT_FOR_TOPICS.contains(reason.getCode()))
            .toList();
    answer
        .clearReasons()
        .addAllReasons(reasons)
        .addReasons(
            Reasons.reason(
                "topic",
                subscriptions,
                "The items of a topic are copied, not leased. They are kept for %s."
                    .formatted(Words.time(rule.keep())),
                subscriptions == 0
                    ? "Subscribe a queue with `querator subscriptions put`. Add --since to copy the kept items too."
                    : "Run workers on the queues that subscribe to it."));
    if (!condition.pause().lease() && condition.unserved().size() < queue.partitions().size()) {
      answer.setAnswer(
          "This is a topic with %s and %s."
              .formatted(
                  Words.count(subscriptions, "subscription"),
                  Words.count(condition.stats().chains().kept(), "kept item")));
    }
  }
}
