package io.querator.storage;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A setting or state of the database that will do harm later, for example in a crash, a backup or
/// a switchover.
///
/// @param kind the kind of the finding that `querator doctor` shows
/// @param age how long the state has lasted, or zero if that is not known
/// @param unsafeSetting the setting that puts items at risk, or null for any other kind of risk
public record SetupRisk(
    String kind, String cause, String remedy, Duration age, @Nullable ServerSetting unsafeSetting) {
  /// The kind for a snapshot that keeps the database from removing deleted rows.
  public static final String SNAPSHOT_HELD = "snapshot_held";

  public SetupRisk(String kind, String cause, String remedy) {
    this(kind, cause, remedy, Duration.ZERO, null);
  }

  /// Whether the storage must take no new items while this risk lasts.
  public boolean forbidsNewItems() {
    return unsafeSetting != null && unsafeSetting.isRequired();
  }
}
