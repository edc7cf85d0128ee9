package io.querator.storage;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/// When a schedule adds which item, as its user gave it.
///
/// @param catchUp how late a run may still be made
/// @param jitter by how much a run is put off at most
public record ScheduleDefinition(
    String name,
    Timing timing,
    ItemContent item,
    Overlap overlap,
    Duration catchUp,
    Duration jitter,
    boolean paused,
    String note) {
  /// Which times are due.
  ///
  /// @param cron empty where there is `every`
  /// @param every zero where there is `cron`
  public record Timing(String cron, Duration every, String timeZone) {}

  /// What a run does while the item of an earlier one is not done. The names are stored.
  public enum Overlap {
    /// It adds nothing.
    SKIP,
    /// It adds its item unless one waits.
    QUEUE,
    /// It adds its item.
    ALLOW
  }

  public ScheduleDefinition {
    requireNonNull(name, "name");
    requireNonNull(timing, "timing");
    requireNonNull(item, "item");
    requireNonNull(overlap, "overlap");
    requireNonNull(catchUp, "catchUp");
    requireNonNull(jitter, "jitter");
    requireNonNull(note, "note");
  }

  /// An upper bound of the bytes of its item and texts.
  public long sizeBytes() {
    return item.sizeBytes() + 3L * (name.length() + timing.cron().length() + note.length());
  }
}
