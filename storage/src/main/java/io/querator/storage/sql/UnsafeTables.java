package io.querator.storage.sql;

import io.querator.storage.ServerSetting;
import io.querator.storage.StorageException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Finds a table of the storage that was converted to a kind whose commits are not durable.
///
/// @param first returns the name of one such table, or no row
public record UnsafeTables(ServerSetting setting, Query first) {
  private static final Logger log = LoggerFactory.getLogger(UnsafeTables.class);

  /// A storage can have thousands of tables, so a probe lists them only once in so many readings,
  /// unless the last listing has found one.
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

  /// Returns a probe that adds such a table to the readings of `probe`. If a listing fails, the
  /// probe logs the error and keeps the result of the last successful listing.
  ///
  /// @param storage the storage's name, for the log
  public ServerProbe addedTo(ServerProbe probe, String storage) {
    return new ServerProbe() {
      private int readingsUntilListing = READINGS;
      private Optional<String> table = Optional.empty();
      private boolean failing;

      @Override
      public Reading read(Connection connection, boolean privileged) throws SQLException {
        Reading reading = probe.read(connection, privileged);
        if (--readingsUntilListing == 0) {
          list(connection);
        }
        Map<ServerSetting, String> unsafe = new HashMap<>(reading.unsafe());
        table.ifPresent(name -> unsafe.put(setting, name));
        return new Reading(unsafe, reading.holder());
      }

      private void list(Connection connection) {
        readingsUntilListing = READINGS;
        try {
          table = find(connection);
          failing = false;
          if (table.isPresent()) {
            readingsUntilListing = 1;
          }
        } catch (SQLException e) {
          log.atLevel(failing ? Level.DEBUG : Level.WARN)
              .addKeyValue("storage", storage)
              .addKeyValue("reason", e.getMessage())
              .log("cannot check whether the tables are durable; retrying");
          failing = true;
        }
      }
    };
  }

  private Optional<String> find(Connection connection) throws SQLException {
    return first.optional(connection, row -> row.getString(1));
  }
}
