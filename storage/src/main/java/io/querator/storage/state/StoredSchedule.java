package io.querator.storage.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.storage.Micros;
import io.querator.storage.StorageException;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;

/// A schedule as a row of [Subqueue#SCHEDULES]: the content is its item, and the rest is one more
/// field of the [ItemContent#extra].
public record StoredSchedule(ScheduleDefinition definition, ScheduleProgress progress) {
  private static final String SCHEDULE = "schedule";
  private static final String NAME = "name";
  private static final String CRON = "cron";
  private static final String EVERY = "every_micros";
  private static final String TIME_ZONE = "time_zone";
  private static final String EXTENDED_TIME_ZONE = "extended_time_zone";
  private static final String OVERLAP = "overlap";
  private static final String CATCH_UP = "catch_up_micros";
  private static final String JITTER = "jitter_micros";
  private static final String PAUSED = "paused";
  private static final String NOTE = "note";
  private static final String DONE_UNTIL = "done_until_micros";
  private static final String MISSED = "missed";
  private static final String LAST_AT = "last_at_micros";
  private static final String LAST_ID = "last_id";
  private static final String SKIPPED = "skipped";
  private static final String SKIPPED_AT = "skipped_at_micros";
  private static final String MISSED_AT = "missed_at_micros";

  /// Stored as the time zone of an [extended][ScheduleDefinition.Timing#isExtended] expression. The
  /// text is part of the stored format.
  private static final String EXTENDED_CRON = "this cron expression needs feature level 6";

  public static StoredSchedule decode(ItemContent row) {
    JsonNode json = extra(row).path(SCHEDULE);
    if (!json.isObject()) {
      throw new StorageException.Corrupt("the row of a schedule has no definition", null);
    }
    return new StoredSchedule(
        new ScheduleDefinition(
            json.path(NAME).asText(),
            new ScheduleDefinition.Timing(
                json.path(CRON).asText(),
                Micros.duration(json.path(EVERY).asLong()),
                json.path(json.has(EXTENDED_TIME_ZONE) ? EXTENDED_TIME_ZONE : TIME_ZONE).asText()),
            row.with(ItemExtra.decode(row.extra())),
            ScheduleDefinition.Overlap.valueOf(json.path(OVERLAP).asText()),
            Micros.duration(json.path(CATCH_UP).asLong()),
            Micros.duration(json.path(JITTER).asLong()),
            json.path(PAUSED).asBoolean(),
            json.path(NOTE).asText()),
        new ScheduleProgress(
            json.path(DONE_UNTIL).asLong(),
            json.path(MISSED).asLong(),
            json.path(LAST_AT).asLong(),
            json.path(LAST_ID).asText(),
            json.path(SKIPPED).asLong(),
            json.path(SKIPPED_AT).asLong(),
            json.path(MISSED_AT).asLong()));
  }

  public ItemContent encode() {
    ItemContent item = definition.item();
    ObjectNode extra = extra(item);
    ObjectNode json = extra.putObject(SCHEDULE);
    json.put(NAME, definition.name())
        .put(CRON, definition.timing().cron())
        .put(EVERY, Micros.of(definition.timing().every()))
        .put(TIME_ZONE, definition.timing().timeZone())
        .put(OVERLAP, definition.overlap().name())
        .put(CATCH_UP, Micros.of(definition.catchUp()))
        .put(JITTER, Micros.of(definition.jitter()))
        .put(PAUSED, definition.paused())
        .put(NOTE, definition.note())
        .put(DONE_UNTIL, progress.doneUntil())
        .put(MISSED, progress.missed())
        .put(LAST_AT, progress.lastAt())
        .put(LAST_ID, progress.lastId())
        .put(SKIPPED, progress.skipped())
        .put(SKIPPED_AT, progress.skippedAt())
        .put(MISSED_AT, progress.missedAt());
    if (definition.timing().isExtended()) {
      json.put(TIME_ZONE, EXTENDED_CRON).put(EXTENDED_TIME_ZONE, definition.timing().timeZone());
    }
    return new ItemContent(
        item.kind(), item.reference(), item.encoding(), item.payload(), ItemExtra.write(extra));
  }

  private static ObjectNode extra(ItemContent content) {
    byte[] extra = content.extra();
    return extra == null
        ? JsonNodeFactory.instance.objectNode()
        : (ObjectNode) ItemExtra.read(extra);
  }
}
