package io.querator.queue.cron;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.CronRun;
import io.querator.queue.ItemId;
import io.querator.queue.Produced;
import io.querator.queue.RunTargets;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.model.RunLabel;
import io.querator.queue.model.TransferItem;
import io.querator.queue.model.Unique;
import io.querator.queue.turn.IncomingItems;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.ScheduleDefinition;
import io.querator.storage.state.ScheduleDefinition.Overlap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Adds the item of a cron run to this partition, or starts its transfer to the partition of its
/// tenant or group. Owned by the partition loop; lives for one turn.
public record RunItems(TurnContext turn, IncomingItems incoming) {
  public static final String NAME_HEADER = "schedule";
  static final String TIME_HEADER = "schedule-time";

  /// Stored keys contain this text, so it must never change.
  private static final String KEY_PREFIX = "querator:schedule:";

  /// @param time the run's due time
  CronRun begin(ScheduleDefinition schedule, long time, RunTargets targets) {
    ItemExtra extra = extra(schedule, time);
    Optional<String> target = targets.target(turn.settings().queue(), extra.flow());
    if (target.isEmpty()
        && Subqueue.isKeyed(extra.flow().subqueue())
        && !turn.memory().layout.isFirst()) {
      // The partition count has changed, but this node may not know that yet. Transfer the item, so
      // that it is routed like any other.
      target = Optional.of(turn.settings().queue());
    }
    if (target.isPresent()) {
      return send(schedule, time, extra, target.get());
    }
    incoming.readUniqueKey(extra.flow());
    return add(schedule.item().with(extra), schedule.overlap());
  }

  /// Adds the item of a run that another partition has transferred. The caller must ensure that the
  /// transfer is not a repeat.
  public CronRun.Ended add(TransferItem item) {
    return add(item.content(), RunLabel.parse(item.sourceId()).overlap());
  }

  private static ItemExtra extra(ScheduleDefinition schedule, long time) {
    ItemExtra given = ItemExtra.decode(schedule.item().extra());
    Map<String, String> headers = new HashMap<>(given.headers());
    headers.put(NAME_HEADER, schedule.name());
    headers.put(TIME_HEADER, Micros.instant(time).toString());
    ItemFlow flow = given.flow();
    return given
        .withHeaders(headers)
        .with(schedule.overlap() == Overlap.ALLOW ? flow : ofOneSchedule(flow, schedule.name()));
  }

  /// Returns a flow whose only duplicates are the other runs of the schedule. A group that the
  /// schedule names can have other items too, so the runs get a key there.
  private static ItemFlow ofOneSchedule(ItemFlow flow, String name) {
    return flow.group().isEmpty()
        ? new ItemFlow(flow.priority(), flow.tenant(), "schedule/" + name)
        : new ItemFlow(flow.priority(), flow.tenant(), flow.group(), KEY_PREFIX + name);
  }

  private CronRun.Ended add(ItemContent content, Overlap overlap) {
    Unique unique =
        switch (overlap) {
          case SKIP -> Unique.DONE;
          case QUEUE -> Unique.WAITING;
          case ALLOW -> null;
        };
    AddCommand.NewItem item = new AddCommand.NewItem(content, Command.AT_ONCE, unique);
    Produced produced =
        incoming.produce(new AddCommand.Produce(List.of(item), turn.now(), null, true));
    return new CronRun.Ended(produced.ids().getFirst(), !produced.duplicates().isEmpty());
  }

  /// Queues the item for transfer like a redriven item. The row's `createdAt` holds the run's due
  /// time.
  private CronRun.Sent send(
      ScheduleDefinition schedule, long time, ItemExtra extra, String target) {
    PartitionMemory memory = turn.memory();
    long position = memory.nextNotReady();
    long placedAt = memory.placedAt(turn.now());
    String row = ItemId.of(memory.key(), placedAt, position).toString();
    String sourceId = new RunLabel(schedule.overlap(), row, schedule.name()).sourceId();
    long expireAt = turn.now() + turn.settings().expireMicros();
    ItemContent content = schedule.item().with(extra.redriven(target));
    ItemHead head =
        new ItemHead(position, placedAt, time, expireAt, ItemHead.REDRIVEN, 0, 0, sourceId)
            .sizedFor(content);
    turn.changes().insert(new StoredItem(head, content));
    memory.counts.addScheduled(head);
    turn.queueForTransfer(head);
    return new CronRun.Sent(position);
  }
}
