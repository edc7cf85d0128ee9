package io.querator.storage.sql;

import io.querator.storage.ServerSetting;
import io.querator.storage.StorageException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Finds a table of the storage that was converted to a kind whose commits are not durable.
///
/// @param first returns the name of one such table, or no row
public record UnsafeTables(ServerSetting setting, Query first) {
  /// A storage can have thousands of tables, so a probe lists them only once in so many readings,
  /// unless it has found one.
  private static final int READINGS = 12;

  /// @param storage the storage's name, for the message
  /// @throws StorageException.Corrupt if there is such a table
  public void requireNone(Connection connection, String storage) throws SQLException {
    Optional<String> table = find(connection);
    if (table.isPresent()) {
      throw new StorageException.Corrupt(
          "storage " + storage + ": " + setting.refusal(table.get()), null);
    }
  }

  /// Returns a probe that adds such a table to the readings of `probe`.
  public ServerProbe addedTo(ServerProbe probe) {
    return new ServerProbe() {
      private int readingsSinceSafe;

      @Override
      public Reading read(Connection connection, boolean privileged) throws SQLException {
        Reading reading = probe.read(connection, privileged);
        if (++readingsSinceSafe < READINGS) {
          return reading;
        }
        Optional<String> table = find(connection);
        if (table.isEmpty()) {
          readingsSinceSafe = 0;
          return reading;
        }
        Map<ServerSetting, String> unsafe = new HashMap<>(reading.unsafe());
        unsafe.put(setting, table.get());
        return new Reading(unsafe, reading.holder());
      }
    };
  }

  private Optional<String> find(Connection connection) throws SQLException {
    return first.optional(connection, row -> row.getString(1));
  }
}
