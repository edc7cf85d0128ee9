package io.querator.storage.state;

import static java.util.Objects.requireNonNull;

import io.querator.storage.item.ItemContent;
import java.time.Duration;
import java.util.regex.Pattern;

/// A schedule as its user defined it: which item to add, and when.
///
/// @param catchUp how late a missed run may still start
/// @param jitter the maximum random delay of a run
public record ScheduleDefinition(
    String name,
    Timing timing,
    ItemContent item,
    Overlap overlap,
    Duration catchUp,
    Duration jitter,
    boolean paused,
    String note) {
  /// When the schedule runs.
  ///
  /// @param cron empty if `every` is set
  /// @param every zero if `cron` is set
  public record Timing(String cron, Duration every, String timeZone) {
    private static final Pattern EXTENDED = Pattern.compile("(?i)\\?|\\bL\\b");

    /// Whether `cron` uses `L` or `?`, which changes how the schedule is stored.
    public boolean isExtended() {
      return EXTENDED.matcher(cron).find();
    }
  }

  /// What a run does while an earlier run's item is unfinished. The constants' names are stored.
  public enum Overlap {
    /// The run adds no item.
    SKIP,
    /// The run adds its item unless an earlier item is still waiting.
    QUEUE,
    /// The run always adds its item.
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

  public ScheduleDefinition withPaused(boolean changed) {
    return new ScheduleDefinition(name, timing, item, overlap, catchUp, jitter, changed, note);
  }

  /// Returns this definition with an empty item and no note.
  public ScheduleDefinition withoutContent() {
    ItemContent empty = new ItemContent("", "", "", new byte[0]);
    return new ScheduleDefinition(name, timing, empty, overlap, catchUp, jitter, paused, "");
  }

  /// An upper bound of the bytes of its item and texts.
  public long sizeBytes() {
    return item.sizeBytes() + 3L * (name.length() + timing.cron().length() + note.length());
  }
}
