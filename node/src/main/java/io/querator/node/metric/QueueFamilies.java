package io.querator.node.metric;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.querator.queue.model.SuspendedStats;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Builds the metric families of one scrape. Used by a single call of [QueueCollector#collect()].
final class QueueFamilies {
  private final Map<String, Gauge> gauges = new LinkedHashMap<>();
  private final Map<Count, Collection<CounterDataPointSnapshot>> counters = new LinkedHashMap<>();
  private final long now;

  private record Gauge(String help, Collection<GaugeDataPointSnapshot> points) {}

  /// @param now microseconds since 1970
  QueueFamilies(long now) {
    this.now = now;
  }

  void gauge(String name, String help, Labels labels, double value) {
    gauges
        .computeIfAbsent(name, _ -> new Gauge(help, new ArrayList<>()))
        .points()
        .add(new GaugeDataPointSnapshot(value, labels, null));
  }

  void level(Level level, Labels labels) {
    gauge("queue_waiting_items", "Items that wait to be leased.", labels, level.waiting());
    gauge("queue_leased_items", "Items that are leased now (in flight).", labels, level.leased());
    gauge(
        "queue_scheduled_items",
        "Delayed items, including those that wait for a retry or within a workflow.",
        labels,
        level.scheduled());
    gauge(
        "queue_retrying_items",
        "Items that have failed and wait for their back-off to end.",
        labels,
        level.retrying());
    gauge(
        "queue_blocked_groups",
        "Groups whose first item keeps failing or being released, with `strict_order`.",
        labels,
        level.blockedGroups());
    suspended(level.suspended(), labels);
    gauge("queue_kept_items", "Items that have ended and are kept.", labels, level.kept());
    gauge(
        "queue_outgoing_items",
        "Follow-ups, parts, copies and reports that have not been delivered.",
        labels,
        level.outgoing());
    gauge(
        "queue_stalled_seconds",
        "For how long push delivery, a subscription or a transfer has had work and made no progress.",
        labels,
        level.stalledSeconds(now));
    gauge(
        "queue_mailbox_items",
        "Items in requests that wait for the next commit.",
        labels,
        level.mailbox());
    gauge(
        "queue_oldest_waiting_seconds",
        "How long the first item has waited to be leased.",
        labels,
        level.oldestSeconds(now));
  }

  private void suspended(SuspendedStats stats, Labels labels) {
    gauge(
        "queue_waiting_for_parts_items",
        "Items that wait for their parts.",
        labels,
        stats.counts().parts());
    gauge(
        "queue_waiting_for_signal_items",
        "Items that wait for a signal.",
        labels,
        stats.counts().signal());
    gauge(
        "queue_sleeping_items",
        "Items that sleep between two steps.",
        labels,
        stats.counts().sleep());
    gauge(
        "queue_blocked_joins",
        "Items whose parts make no progress.",
        labels,
        stats.blocked().joins());
    gauge(
        "queue_blocked_schedules",
        "Blocked joins that hold up a schedule.",
        labels,
        stats.blocked().schedules());
  }

  void counts(Counts counts, Labels labels) {
    for (Count kind : Count.values()) {
      counters
          .computeIfAbsent(kind, _ -> new ArrayList<>())
          .add(new CounterDataPointSnapshot(counts.get(kind), labels, null, 0L));
    }
  }

  MetricSnapshots snapshots() {
    List<MetricSnapshot> families = new ArrayList<>();
    gauges.forEach((name, gauge) ->
        families.add(new GaugeSnapshot(new MetricMetadata(name, gauge.help()), gauge.points())));
    counters.forEach((kind, points) ->
        families.add(new CounterSnapshot(new MetricMetadata(kind.metric(), kind.help()), points)));
    return new MetricSnapshots(families);
  }
}
