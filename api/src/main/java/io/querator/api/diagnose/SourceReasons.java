package io.querator.api.diagnose;

import io.querator.client.message.QueueReason;
import io.querator.service.ServedQueue;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.RecentWork;
import io.querator.storage.catalog.KeepRule;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// Explains why a subscription copies nothing from an ordinary queue that has no workers. Such a
/// queue is usually meant to be a topic, but a producer has created it before the topic was
/// declared.
record SourceReasons(ClusterStats clusterStats) {
  /// The most sources whose statistics one call collects.
  private static final int SOURCES_MAX = 10;

  /// Returns the reasons for `queue`, which may be the source or the target of subscriptions.
  ///
  /// @param shown the queues that the caller may see
  List<QueueReason> of(ServedQueue queue, QueueStats stats, Collection<ServedQueue> shown) {
    Stream<QueueStats> own = needsWorkers(queue) ? Stream.of(stats) : Stream.of();
    Stream<QueueStats> sources =
        shown.stream()
            .filter(other -> needsWorkers(other) && feeds(other, queue))
            .limit(SOURCES_MAX)
            .map(clusterStats::of);
    return Stream.concat(own, sources)
        .filter(SourceReasons::isUnworked)
        .map(SourceReasons::reason)
        .toList();
  }

  private static boolean needsWorkers(ServedQueue source) {
    KeepRule rule = source.settings().keeping();
    return !rule.topic()
        && !rule.subscriptions().isEmpty()
        && source.record().definition().push() == null;
  }

  private static boolean feeds(ServedQueue source, ServedQueue target) {
    return !source.name().equals(target.name())
        && source.settings().keeping().subscriptions().stream()
            .anyMatch(one -> one.to().equals(target.name()));
  }

  private static boolean isUnworked(QueueStats source) {
    return source.waiting() > 0
        && source.consumers().isEmpty()
        && source.recent().sum(RecentWork.Kind.LEASED, RecentWork.MINUTE_POINTS) == 0;
  }

  private static QueueReason reason(QueueStats source) {
    return Reasons.reason(
        "source_not_topic",
        source.waiting(),
        "%s is an ordinary queue and not a topic, so its subscriptions copy an item only after a worker has completed it. It has %s and no workers."
            .formatted(Words.quoted(source.queue()), Words.count(source.waiting(), "waiting item")),
        "Start its workers. If it was meant to be a topic, export its items, delete it, and create the topic before its producers start again.");
  }
}
