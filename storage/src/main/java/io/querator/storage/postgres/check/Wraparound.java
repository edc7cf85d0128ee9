package io.querator.storage.postgres.check;

import io.querator.storage.SetupRisk;
import io.querator.storage.sql.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/// Warns before PostgreSQL refuses all writes to avoid a wraparound of its transaction ids or
/// multixact ids. The limit follows the server's oldest database, which need not be Querator's. See
/// "Preventing Transaction ID Wraparound Failures" in the PostgreSQL manual.
public final class Wraparound {
  /// The age at which the server stops assigning ids.
  private static final long REFUSING_AGE = Integer.MAX_VALUE - 3_000_000;

  private Wraparound() {}

  /// Returns a risk if a database is more than halfway from the age at which autovacuum must freeze
  /// it to the limit. Like the server, this ignores a database whose drop was interrupted, which
  /// has the connection limit -2.
  public static Optional<SetupRisk> risk(Connection connection) throws SQLException {
    String sql =
        """
        SELECT datname, c.ids, c.age FROM pg_database, LATERAL (VALUES
          ('transaction', age(datfrozenxid), 'autovacuum_freeze_max_age'),
          ('multixact', mxid_age(datminmxid), 'autovacuum_multixact_freeze_max_age')) AS c (ids, age, setting)
        WHERE datconnlimit <> -2 AND c.age > (current_setting(c.setting)::bigint + ?) / 2
        ORDER BY c.age DESC LIMIT 1
        """;
    return Query.of(sql, REFUSING_AGE)
        .optional(connection, row -> risk(row.getString(1), row.getString(2), row.getLong(3)));
  }

  private static SetupRisk risk(String database, String ids, long age) {
    return new SetupRisk(
        "wraparound_near",
        "PostgreSQL has %d million %s ids left before it refuses writes to avoid a wraparound, because vacuum has not frozen the old rows of the database '%s'."
            .formatted(Math.max(0, REFUSING_AGE - age) / 1_000_000, ids, database),
        "End old transactions, including prepared ones, and drop unused replication slots. Then run VACUUM in that database as a superuser.");
  }
}
