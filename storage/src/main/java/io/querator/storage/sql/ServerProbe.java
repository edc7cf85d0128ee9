package io.querator.storage.sql;

import io.querator.storage.ServerSetting;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads what a database's administrator and its other users can change under a running node. A
/// probe may remember its previous reading, and is used by one thread at a time.
public interface ServerProbe {
  /// @param unsafe the settings that are unsafe, with their values
  /// @param holder the holder of the oldest snapshot, however briefly it has held it
  record Reading(Map<ServerSetting, String> unsafe, @Nullable Holder holder) {
    public Reading {
      unsafe = Map.copyOf(unsafe);
    }
  }

  /// A session or a replica that keeps the database from removing deleted rows.
  ///
  /// @param id the same in all readings of one snapshot
  /// @param age the age of the snapshot, or zero if the node's user may not see it
  /// @param deadRows an estimate of the deleted rows that are still stored
  /// @param cause has no changing numbers, so that `doctor` merges the findings of all nodes
  record Holder(String id, Duration age, long deadRows, String cause, String remedy) {}

  /// @param privileged whether to read views that the node's user may be denied
  Reading read(Connection connection, boolean privileged) throws SQLException;
}
