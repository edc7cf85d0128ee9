package io.querator.chaos.workload;

import io.querator.chaos.history.Entry;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.Schedule;
import io.querator.client.message.StorageItem;
import java.util.List;

/// The schedules of a run. Nobody leases their items, so all are there in the end.
final class Schedules {
  static final Entry.Queue QUEUE = new Entry.Queue("timed", 2, 3_000, "", 0);

  /// Its home is partition 1, to which partition 0 has to send the items.
  private static final String GROUP = "a";

  /// Faults meet the frequent ones in the middle of a run. The last due time of a rare one is often
  /// still the newest when the next owner begins.
  static final List<Schedule> ALL =
      List.of(
          schedule("frequent", "1s", ""),
          schedule("sent", "1s", GROUP),
          schedule("rare", "7s", ""),
          schedule("rarest", "30s", ""));

  private Schedules() {}

  /// With another rule for overlap, a second item would be dropped unseen.
  private static Schedule schedule(String name, String every, String group) {
    return Schedule.newBuilder()
        .setQueueName(QUEUE.name())
        .setName(name)
        .setEvery(every)
        .setOverlap("allow")
        .setItem(QueueProduceItem.newBuilder().setGroup(group))
        .build();
  }

  static Entry.Scheduled entry(int partition, StorageItem item) {
    return new Entry.Scheduled(
        item.getHeadersOrThrow("schedule"),
        item.getHeadersOrThrow("schedule-time"),
        partition,
        item.getId());
  }
}
