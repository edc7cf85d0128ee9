package io.querator.api.diagnose;

import io.querator.api.diagnose.Notice.Subject;
import io.querator.api.queue.QueueInfos;
import io.querator.client.message.ExclusiveCounts;
import io.querator.client.message.QueueOverview;
import io.querator.queue.model.SuspendedStats;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionReport;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.RecentWork;
import io.querator.service.stats.RecentWork.Kind;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Pause;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Builds the line of each queue in an overview. An instance is used for one request.
///
/// @param stats by name, the statistics of the queues and of their dead-letter queues, as far as
///   the caller may see them
/// @param deadQueues the names of those that are dead-letter queues
/// @param now microseconds since 1970
/// @param resting the names of the queues whose push `url` is resting
public record OverviewLines(
    Queues all,
    Map<String, QueueStats> stats,
    Set<String> deadQueues,
    UnservedPartitions unserved,
    long now,
    Set<String> resting,
    Map<String, GiveBackReports.Summary> giveBacks) {
  /// A list of zeros in Protobuf's own list type, which a builder copies in one step. Adding the
  /// points one by one would reallocate the builder's list six times.
  private static final List<Integer> ZEROS =
      QueueOverview.newBuilder()
          .addAllWaited(Collections.nCopies(RecentWork.POINTS, 0))
          .getWaitedList();

  OverviewLines withResting(Set<String> names) {
    return new OverviewLines(all, stats, deadQueues, unserved, now, names, giveBacks);
  }

  OverviewLines withGiveBacks(Map<String, GiveBackReports.Summary> byQueue) {
    return new OverviewLines(all, stats, deadQueues, unserved, now, resting, byQueue);
  }

  QueueStats stats(String queue) {
    QueueStats known = stats.get(queue);
    return known == null ? QueueStats.none(queue) : known;
  }

  /// Returns a queue's line without its time series, which [#complete] adds.
  public QueueOverview.Builder line(ServedQueue queue) {
    QueueStats known = stats(queue.name());
    QueueDefinition definition = queue.record().definition();
    int notServed = unserved.count(queue, known);
    QueueOverview.Builder line = numbers(known).setPartitions(queue.partitions().size());
    boolean dead = deadQueues.contains(queue.name());
    Subject subject =
        new Subject(
            known,
            definition,
            notServed,
            dead,
            now,
            resting.contains(queue.name()),
            giveBacks.getOrDefault(queue.name(), GiveBackReports.Summary.NONE));
    Notice.of(subject).forEach(notice -> line.addNotices(notice.text()));
    addSuspended(line, known.chains().suspended());
    if (known.chains().suspended().counts().total() > 0) {
      line.setExclusive(exclusive(known.partitions()));
    }
    Pause pause = definition.pause();
    if (!pause.equals(Pause.NONE)) {
      line.setPaused(QueueInfos.paused(pause));
    }
    ServedQueue deadQueue = all.find(definition.deadQueue());
    if (deadQueue != null && stats.containsKey(deadQueue.name())) {
      line.setDead(items(deadQueue.name()))
          .setDeadIncomplete(stats(deadQueue.name()).uncounted(deadQueue.partitions().size()) > 0);
    } else if (deadQueue != null) {
      line.setDeadHidden(true);
    }
    return line.setNotServed(notServed)
        .setUncounted(known.uncounted(queue.partitions().size()))
        .setIsDeadQueue(dead)
        .setDeadQueue(definition.deadQueue());
  }

  private static void addSuspended(QueueOverview.Builder line, SuspendedStats suspended) {
    line.setWaitingForParts(clamped(suspended.counts().parts()))
        .setWaitingForSignal(clamped(suspended.counts().signal()))
        .setSleeping(clamped(suspended.counts().sleep()))
        .setBlockedJoins(clamped(suspended.blocked().joins()))
        .setBlockedSchedules(clamped(suspended.blocked().schedules()));
  }

  /// Counts the items of some partitions that are not suspended.
  static ExclusiveCounts exclusive(List<PartitionReport> partitions) {
    long waiting = 0;
    long leased = 0;
    long delayed = 0;
    long retrying = 0;
    for (PartitionReport one : partitions) {
      SuspendedStats suspended = one.chains().suspended();
      waiting += one.waiting() - suspended.inGroups();
      leased += one.leased();
      delayed += one.scheduled() - one.retrying().scheduled() - suspended.scheduled();
      retrying += one.retrying().total();
    }
    return ExclusiveCounts.newBuilder()
        .setWaiting(clamped(waiting))
        .setLeased(clamped(leased))
        .setDelayed(clamped(delayed))
        .setRetrying(clamped(retrying))
        .build();
  }

  private int items(String queue) {
    QueueStats known = stats(queue);
    return clamped(known.waiting() + known.leased() + known.scheduled());
  }

  private QueueOverview.Builder numbers(QueueStats stats) {
    RecentWork recent = stats.recent();
    return QueueOverview.newBuilder()
        .setQueueName(stats.queue())
        .setWaiting(clamped(stats.waiting()))
        .setLeased(clamped(stats.leased()))
        .setScheduled(clamped(stats.scheduled()))
        .setRetrying(clamped(stats.retrying().total()))
        .setBlockedGroups(clamped(stats.retrying().blockedGroups()))
        .setOutgoing(clamped(stats.chains().outgoing()))
        .setCancelled(clamped(stats.chains().cancelled()))
        .setKept(clamped(stats.chains().kept()))
        .setDelayed(clamped(stats.scheduled() - stats.retrying().scheduled()))
        .setOldestSeconds(stats.oldestSeconds(now))
        .setInRate(recent.perSecond(Kind.PRODUCED))
        .setOutRate(recent.perSecond(Kind.COMPLETED))
        .setFailedRate(recent.perSecond(Kind.FAILED))
        .setConsumers(stats.consumers().size());
  }

  static int clamped(long count) {
    return Math.clamp(count, 0, Integer.MAX_VALUE);
  }

  /// Adds the time series of the last five minutes to a line.
  QueueOverview complete(QueueOverview.Builder line) {
    return withPoints(line, stats(line.getQueueName()).recent());
  }

  private static QueueOverview withPoints(QueueOverview.Builder line, RecentWork recent) {
    fill(recent, Kind.PRODUCED, line::addAllProduced, line::setProduced);
    fill(recent, Kind.COMPLETED, line::addAllCompleted, line::setCompleted);
    fill(recent, Kind.FAILED, line::addAllFailed, line::setFailed);
    fill(recent, Kind.WAITING, line::addAllWaited, line::setWaited);
    return line.build();
  }

  private interface Setter {
    void set(int point, int value);
  }

  /// Copies one time series. The list stays empty if all of its points are 0.
  private static void fill(
      RecentWork recent, Kind kind, Consumer<List<Integer>> list, Setter setter) {
    int first = recent.zeros(kind);
    if (first < RecentWork.POINTS) {
      list.accept(ZEROS);
      for (int i = first; i < RecentWork.POINTS; i++) {
        setter.set(i, recent.at(kind, i));
      }
    }
  }

  /// Returns the totals of all queues, as a line without a name.
  QueueOverview sum(List<QueueOverview.Builder> lines) {
    Set<Long> consumers = new HashSet<>();
    stats.values().forEach(one -> consumers.addAll(one.consumers()));
    List<QueueStats> live =
        stats.values().stream().filter(one -> !deadQueues.contains(one.queue())).toList();
    RecentWork ofAll = RecentWork.sum(stats.values().stream().map(QueueStats::recent).toList());
    RecentWork ofLive = RecentWork.sum(live.stream().map(QueueStats::recent).toList());
    RecentWork recent =
        RecentWork.of(kind -> (kind == Kind.WAITING ? ofLive : ofAll).points(kind).toArray());
    QueueOverview.Builder total = numbers(new QueueStats("", List.of(), 0, consumers, recent));
    SuspendedStats suspended =
        stats.values().stream()
            .map(one -> one.chains().suspended())
            .reduce(SuspendedStats.NONE, SuspendedStats::plus);
    addSuspended(total, suspended);
    if (suspended.counts().total() > 0 || deadQueues.stream().anyMatch(name -> items(name) > 0)) {
      ExclusiveCounts counts =
          exclusive(live.stream().flatMap(one -> one.partitions().stream()).toList());
      double oldest = live.stream().mapToDouble(one -> one.oldestSeconds(now)).max().orElse(0);
      total.setExclusive(counts.toBuilder().setOldestSeconds(oldest));
    }
    return withPoints(
        total
            .setWaiting(clamped(lines.stream().mapToLong(QueueOverview.Builder::getWaiting).sum()))
            .setLeased(clamped(lines.stream().mapToLong(QueueOverview.Builder::getLeased).sum()))
            .setScheduled(
                clamped(lines.stream().mapToLong(QueueOverview.Builder::getScheduled).sum()))
            .setRetrying(
                clamped(lines.stream().mapToLong(QueueOverview.Builder::getRetrying).sum()))
            .setBlockedGroups(
                clamped(lines.stream().mapToLong(QueueOverview.Builder::getBlockedGroups).sum()))
            .setDelayed(clamped(lines.stream().mapToLong(QueueOverview.Builder::getDelayed).sum()))
            .setOutgoing(
                clamped(lines.stream().mapToLong(QueueOverview.Builder::getOutgoing).sum()))
            .setCancelled(
                clamped(lines.stream().mapToLong(QueueOverview.Builder::getCancelled).sum()))
            .setKept(clamped(lines.stream().mapToLong(QueueOverview.Builder::getKept).sum()))
            .setDead(clamped(deadQueues.stream().mapToLong(this::items).sum()))
            .setDeadHidden(lines.stream().anyMatch(QueueOverview.Builder::getDeadHidden))
            .setDeadIncomplete(
                lines.stream().anyMatch(one -> one.getIsDeadQueue() && one.getUncounted() > 0))
            .setUncounted(lines.stream().mapToInt(QueueOverview.Builder::getUncounted).sum())
            .setPartitions(lines.stream().mapToInt(QueueOverview.Builder::getPartitions).sum())
            .setNotServed(lines.stream().mapToInt(QueueOverview.Builder::getNotServed).sum())
            .setOldestSeconds(
                lines.stream()
                    .mapToDouble(QueueOverview.Builder::getOldestSeconds)
                    .max()
                    .orElse(0)),
        recent);
  }
}
