package io.querator.storage.postgres.check;

import io.querator.storage.SetupRisk;
import io.querator.storage.StorageException;
import io.querator.storage.sql.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/// Checks `default_transaction_read_only`, with which a switchover keeps writers off the old
/// primary. A node that overrode it would acknowledge items that the new primary never gets, so no
/// message may advise that.
public final class ReadOnlySetting {
  private ReadOnlySetting() {}

  /// @throws StorageException.Unavailable if the server or the database is read-only
  /// @throws StorageException.Corrupt if the role is read-only
  public static void requireWritable(Connection connection, String storage) throws SQLException {
    Optional<Boolean> isOfRole =
        Query.of(
                """
                SELECT source IN ('user', 'database user') FROM pg_settings
                WHERE name = 'default_transaction_read_only' AND setting = 'on'
                """)
            .optional(connection, row -> row.getBoolean(1));
    if (isOfRole.isEmpty()) {
      return;
    }
    String problem = "storage " + storage + ": default_transaction_read_only is on";
    throw isOfRole.get()
        ? new StorageException.Corrupt(
            problem + " for this role; check that the url has the primary and the nodes' role",
            null)
        : new StorageException.Unavailable(
            problem + ", as during a switchover; the url must lead to a writable primary", null);
  }

  /// Returns a risk if the role or the database turns the setting off, which hides the server's
  /// value from the node's sessions.
  public static Optional<SetupRisk> override(Connection connection) throws SQLException {
    String sql =
        """
        SELECT concat('ALTER ROLE ', CASE WHEN setrole = 0 THEN 'ALL' ELSE quote_ident(session_user) END,
          CASE WHEN setdatabase <> 0 THEN ' IN DATABASE ' || quote_ident(current_database()) END,
          ' RESET default_transaction_read_only')
        FROM pg_db_role_setting, pg_options_to_table(setconfig)
        WHERE setrole IN (0, (SELECT oid FROM pg_roles WHERE rolname = session_user))
          AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
          AND CASE WHEN option_name = 'default_transaction_read_only' THEN NOT option_value::boolean END
        ORDER BY 1
        """;
    List<String> resets = Query.of(sql).list(connection, row -> row.getString(1));
    if (resets.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new SetupRisk(
            "read_only_overridden",
            "The nodes' role or database overrides default_transaction_read_only. In a switchover,"
                + " nodes would continue to write to the old primary, and those items would be lost.",
            "Run `" + String.join("; ", resets) + "`, and then restart the nodes one at a time."));
  }
}
