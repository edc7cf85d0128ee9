package io.querator.chaos.workflow;

import io.querator.client.GoDuration;
import io.querator.client.message.QueueInfo;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// The queues of the workflows.
final class WorkflowQueues {
  static final String REPORTS = "reports";
  static final String EXTRACT = "extract";
  static final String TRANSFORM = "transform";
  static final String LOAD = "load";
  static final String VIDEOS = "videos";
  static final String SEGMENTS = "segments";
  static final String PUBLISH = "publish";
  static final String SAGAS = "sagas";
  static final List<String> SAGA_STEPS = List.of("stock", "payment", "shipping");
  static final String EVENTS = "events";
  static final String BILLING = "billing";
  static final String MAIL = "mail";
  static final String SEARCH = "search";
  static final String AUDIT = "audit";
  static final String DEAD = "workflows-dead";

  /// All but the dead-letter queue. A queue comes before those to which it sends items, so that a
  /// client that reads their statistics in this order cannot miss an item on its way.
  static final List<String> ALL =
      List.of(
          REPORTS,
          EXTRACT,
          TRANSFORM,
          LOAD,
          VIDEOS,
          SEGMENTS,
          PUBLISH,
          SAGAS,
          "stock",
          "payment",
          "shipping",
          EVENTS,
          BILLING,
          MAIL,
          SEARCH,
          AUDIT);

  /// The queues that have workers.
  static final List<String> WORKED = ALL.stream().filter(name -> !name.equals(EVENTS)).toList();

  /// The queues whose partition count changes during the run.
  static final List<String> REPARTITIONED = List.of(TRANSFORM, SEGMENTS);

  static final Duration LEASE = Duration.ofSeconds(4);

  /// Much longer than any run, so that nothing expires.
  static final Duration FOREVER = Duration.ofDays(2);

  private static final Set<String> KEEPING = Set.of(REPORTS, EXTRACT, LOAD, VIDEOS, SAGAS, EVENTS);
  private static final int PARTITIONS = 3;

  private WorkflowQueues() {}

  static boolean keeps(String queue) {
    return KEEPING.contains(queue);
  }

  static QueueInfo.Builder definition(String queue) {
    QueueInfo.Builder info =
        QueueInfo.newBuilder()
            .setQueueName(queue)
            .setLeaseTimeout(GoDuration.format(LEASE))
            .setExpireTimeout(GoDuration.format(FOREVER))
            .setDeadQueue(queue.equals(DEAD) || queue.equals(EVENTS) ? "" : DEAD)
            .setTopic(queue.equals(EVENTS))
            .setRequestedPartitions(keeps(queue) || REPARTITIONED.contains(queue) ? PARTITIONS : 1);
    return keeps(queue) ? info.setKeep(GoDuration.format(FOREVER)) : info;
  }
}
