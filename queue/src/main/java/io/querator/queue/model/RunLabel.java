package io.querator.queue.model;

import io.querator.storage.state.ScheduleDefinition.Overlap;

/// The source id of a `CronRun.Sent` item during its transfer. Other transferred items have an
/// [ItemId] as their source id.
///
/// @param row the id of the row that waits for the transfer. It makes the source id unique, so that
///   the target partition can recognize a repeat
public record RunLabel(Overlap overlap, String row, String schedule) {
  private static final String PREFIX = "run ";

  public static boolean is(String sourceId) {
    return sourceId.startsWith(PREFIX);
  }

  public static RunLabel parse(String sourceId) {
    String[] parts = sourceId.substring(PREFIX.length()).split(" ", 3);
    return new RunLabel(Overlap.valueOf(parts[0]), parts[1], parts[2]);
  }

  public String sourceId() {
    return PREFIX + overlap.name() + ' ' + row + ' ' + schedule;
  }
}
