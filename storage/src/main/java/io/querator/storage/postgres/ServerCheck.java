package io.querator.storage.postgres;

import io.querator.storage.StorageException;
import io.querator.storage.postgres.check.ReadOnlySetting;
import io.querator.storage.sql.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that the server and session meet the storage's requirements, and reports what to change.
final class ServerCheck {
  private static final Logger log = LoggerFactory.getLogger(ServerCheck.class);

  private static final int OLDEST_VERSION = 140_000;

  /// Set on every compute node of Neon, which runs with `fsync=off`: a commit returns once a quorum
  /// of its safekeepers has flushed the write-ahead log.
  private static final String NEON_TENANT = "neon.tenant_id";

  private static final List<String> SETTINGS =
      List.of(
          "server_version_num",
          "server_version",
          "server_encoding",
          "fsync",
          "full_page_writes",
          "max_connections",
          NEON_TENANT);

  private final PostgresSettings settings;

  ServerCheck(PostgresSettings settings) {
    this.settings = settings;
  }

  /// @throws StorageException.Corrupt if an operator must fix something
  /// @throws StorageException.Unavailable if the server is a standby or read-only, as in a
  ///   switchover
  void check(Connection connection) throws SQLException {
    PgpoolCheck.problem(connection).ifPresent(this::refuse);
    Map<String, String> server = settings(connection, SETTINGS);
    require(
        Integer.parseInt(value(server, "server_version_num")) >= OLDEST_VERSION,
        "PostgreSQL 14 or newer is needed, this is " + value(server, "server_version"));
    require(
        value(server, "server_encoding").equals("UTF8"),
        "the database has encoding "
            + value(server, "server_encoding")
            + "; create one with ENCODING 'UTF8' TEMPLATE template0");
    boolean fsync = value(server, "fsync").equals("on");
    boolean neon = !value(server, NEON_TENANT).isEmpty();
    require(
        fsync || neon || settings.durableWithoutFsync(),
        "fsync is off, so a crash of the machine loses acknowledged items; set fsync = on in"
            + " postgresql.conf or, only if your provider makes commits durable by other means, set"
            + " durable-without-fsync: true for this storage");
    if (isStandby(connection)) {
      throw new StorageException.Unavailable(
          "the server is a standby in recovery; the url must lead to the primary", null);
    }
    ReadOnlySetting.requireWritable(connection, settings.name());
    checkSessionsAreVisible(connection);
    if (!fsync) {
      log.atWarn()
          .addKeyValue("storage", settings.name())
          .log(
              neon
                  ? "fsync is off; relying on Neon's storage layer to make commits durable"
                  : "fsync is off; relying on durable-without-fsync, which declares that commits"
                      + " are made durable by other means");
    } else if (!value(server, "full_page_writes").equals("on")) {
      log.warn("full_page_writes is off: safe only where the file system never writes half a page");
    }
    if (!settings.preparedStatements()) {
      checkTransactions(connection);
    }
  }

  /// Each new connection looks for stalled commits there, and a takeover for blocking sessions.
  private void checkSessionsAreVisible(Connection connection) throws SQLException {
    String sql =
        "SELECT quote_ident(current_user) WHERE NOT has_any_column_privilege('pg_stat_activity', 'SELECT')";
    Query.of(sql)
        .optional(connection, row -> row.getString(1))
        .ifPresent(role ->
            refuse(
                "the node's role may not read pg_stat_activity; in this database, run GRANT SELECT ON pg_stat_activity TO "
                    + role));
  }

  /// Rejects a pooler in statement mode, which does not allow transactions.
  private void checkTransactions(Connection connection) throws SQLException {
    connection.setAutoCommit(false);
    try {
      isStandby(connection);
      connection.commit();
    } catch (SQLException e) {
      require(
          !PostgresDialect.ERRORS.isStatementPooling(e),
          "the connection pooler allows no transactions; set its pool_mode to transaction or session");
      throw e;
    }
    connection.setAutoCommit(true);
  }

  private void require(boolean met, String otherwise) {
    if (!met) {
      refuse(otherwise);
    }
  }

  private void refuse(String problem) {
    throw new StorageException.Corrupt("storage " + settings.name() + ": " + problem, null);
  }

  private static String value(Map<String, String> settings, String name) {
    return settings.getOrDefault(name, "");
  }

  private static Map<String, String> settings(Connection connection, List<String> names)
      throws SQLException {
    String sql =
        "SELECT name, coalesce(current_setting(name, true), '') FROM unnest(?::text[]) AS n (name)";
    return Query.of(sql, (Object) names.toArray(String[]::new))
        .map(connection, row -> row.getString(1), row -> row.getString(2));
  }

  private static boolean isStandby(Connection connection) throws SQLException {
    return Query.of("SELECT pg_is_in_recovery()").single(connection, row -> row.getBoolean(1));
  }
}
