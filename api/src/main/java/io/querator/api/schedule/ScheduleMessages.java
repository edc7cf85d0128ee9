package io.querator.api.schedule;

import com.google.protobuf.ByteString;
import io.querator.api.field.Timestamps;
import io.querator.api.plan.Changes;
import io.querator.api.work.ItemFields;
import io.querator.client.GoDuration;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.Schedule;
import io.querator.client.push.SecretHeaders;
import io.querator.queue.cron.RunTimes;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.state.ScheduleDefinition;
import io.querator.storage.state.ScheduleProgress;
import io.querator.storage.state.StoredSchedule;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

/// Converts a stored schedule to its API message. A client can pass that message to `schedules.put`
/// unchanged.
final class ScheduleMessages {
  private static final int NEXT_RUNS = 10;

  private ScheduleMessages() {}

  static Schedule of(String queue, StoredSchedule stored) {
    Schedule.Builder message = of(stored.definition()).setQueueName(queue);
    RunTimes.next(stored, NEXT_RUNS).forEach(time -> message.addNext(Timestamps.of(time)));
    ScheduleProgress progress = stored.progress();
    if (progress.lastAt() != 0) {
      message.setLastAt(Timestamps.of(progress.lastAt())).setLastId(progress.lastId());
    }
    if (stored.definition().paused()) {
      message.setPaused(true);
    }
    if (progress.missedAt() != 0) {
      message.setMissedAt(Timestamps.of(progress.missedAt()));
    }
    if (progress.skippedAt() != 0) {
      message.setSkippedAt(Timestamps.of(progress.skippedAt()));
    }
    return message
        .setMissed(Math.clamp(progress.missed(), 0, Integer.MAX_VALUE))
        .setSkipped(Math.clamp(progress.skipped(), 0, Integer.MAX_VALUE))
        .build();
  }

  static Schedule.Builder of(ScheduleDefinition definition) {
    return Schedule.newBuilder()
        .setName(definition.name())
        .setCron(definition.timing().cron())
        .setEvery(text(definition.timing().every()))
        .setTimeZone(definition.timing().timeZone())
        .setItem(item(definition.item()))
        .setOverlap(definition.overlap().name().toLowerCase(Locale.ROOT))
        .setCatchUp(text(definition.catchUp()))
        .setJitter(text(definition.jitter()))
        .setNote(definition.note());
  }

  static Map<String, String> credentials(Schedule schedule) {
    Map<String, String> headers = new HashMap<>(schedule.getItem().getHeadersMap());
    headers.keySet().removeIf(name -> !SecretHeaders.isSecret(name));
    return headers;
  }

  /// Replaces the values of those [SecretHeaders] that `names` selects.
  static Schedule hide(Schedule schedule, Predicate<String> names) {
    Schedule.Builder hidden = schedule.toBuilder();
    credentials(schedule).keySet().stream()
        .filter(names)
        .forEach(name -> hidden.getItemBuilder().putHeaders(name, Changes.HIDDEN));
    return hidden.build();
  }

  private static String text(Duration time) {
    return time.isZero() ? "" : GoDuration.format(time);
  }

  private static QueueProduceItem.Builder item(ItemContent content) {
    QueueProduceItem.Builder item =
        QueueProduceItem.newBuilder()
            .setKind(content.kind())
            .setReference(content.reference())
            .setEncoding(content.encoding());
    ItemFields.copy(ItemExtra.decode(content.extra()), item);
    ByteString payload = ByteString.copyFrom(content.payload());
    return payload.isValidUtf8() ? item.setUtf8Bytes(payload) : item.setBytes(payload);
  }
}
