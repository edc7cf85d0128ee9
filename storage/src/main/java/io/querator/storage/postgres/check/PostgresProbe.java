package io.querator.storage.postgres.check;

import io.querator.storage.ServerSetting;
import io.querator.storage.sql.Query;
import io.querator.storage.sql.ServerProbe;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads PostgreSQL's durability settings, and finds what holds back vacuum in this database.
///
/// Every role sees the transaction ids, users and applications of all sessions. The start of
/// another role's transaction needs `pg_read_all_stats`.
public final class PostgresProbe implements ServerProbe {
  private static final String SETTINGS =
      "current_setting('fsync') AS fsync, current_setting('full_page_writes') AS full_page_writes";

  /// A transaction that has written, in any database, is the `xmin` of every later snapshot, and so
  /// it ranks before those. Vacuum ignores the snapshots of other databases and of other vacuums. A
  /// slot's `catalog_xmin` affects only the system catalogs.
  ///
  /// A parallel worker of a vacuum has the snapshot, user and application of its leader. It is
  /// recognised by those, because `leader_pid` is hidden from other roles.
  private static final String OLDEST_HOLDER =
      """
      SELECT xid::text, kind, name, usename, application, since FROM (
        SELECT backend_xid, 1, 'session', pid::text, usename, application_name, xact_start FROM pg_stat_activity
        UNION ALL SELECT transaction, 1, 'prepared', quote_literal(gid), owner, '', prepared FROM pg_prepared_xacts
        UNION ALL SELECT xmin, 2, 'slot', quote_literal(slot_name), '', '', NULL FROM pg_replication_slots
        UNION ALL SELECT backend_xmin, 3, CASE WHEN datid IS NULL THEN 'standby' ELSE 'session' END, pid::text,
          usename, application_name, xact_start
        FROM pg_stat_activity a WHERE (datid IS NULL OR datname = current_database()) AND pid <> pg_backend_pid()
          AND NOT EXISTS (SELECT FROM pg_stat_progress_vacuum JOIN pg_stat_activity v USING (pid)
            WHERE (v.datid, v.backend_xmin, v.usesysid, v.application_name)
              IS NOT DISTINCT FROM (a.datid, a.backend_xmin, a.usesysid, a.application_name))
      ) AS holders (xid, rank, kind, name, usename, application, since)
      WHERE age(xid) > 0 ORDER BY age(xid) DESC, rank, since, name LIMIT 1
      """;

  /// Dead rows are summed only for a snapshot that the previous reading saw too, because a schema
  /// can have thousands of tables.
  private static final String SETTINGS_AND_HOLDER =
      """
      SELECT %s, h.xid, h.kind, h.name, coalesce(h.usename, '') AS usename, h.application,
        extract(epoch FROM clock_timestamp() - h.since)::bigint AS seconds,
        CASE WHEN h.xid = ? THEN (SELECT sum(pg_stat_get_dead_tuples(oid))::bigint FROM pg_class
          WHERE relkind = 'r' AND relnamespace = (SELECT oid FROM pg_namespace WHERE nspname = ?)) END AS dead_rows
      FROM (SELECT) AS one LEFT JOIN (%s) AS h ON true
      """
          .formatted(SETTINGS, OLDEST_HOLDER);

  private static final String HARM =
      " holds a snapshot, so vacuum cannot remove the rows of finished items, and the tables grow.";

  private final String schema;
  private String previousXid = "";

  public PostgresProbe(String schema) {
    this.schema = schema;
  }

  @Override
  public Reading read(Connection connection, boolean privileged) throws SQLException {
    if (!privileged) {
      return Query.of("SELECT " + SETTINGS)
          .single(connection, row -> new Reading(unsafe(row), null));
    }
    Reading reading =
        Query.of(SETTINGS_AND_HOLDER, previousXid, schema)
            .single(connection, row -> new Reading(unsafe(row), holder(row)));
    previousXid = reading.holder() instanceof Holder holder ? holder.id() : "";
    return reading;
  }

  private static Map<ServerSetting, String> unsafe(ResultSet row) throws SQLException {
    Map<ServerSetting, String> unsafe = new EnumMap<>(ServerSetting.class);
    for (ServerSetting setting : List.of(ServerSetting.FSYNC, ServerSetting.FULL_PAGE_WRITES)) {
      String value = row.getString(setting.variable());
      if (!value.equals("on")) {
        unsafe.put(setting, value);
      }
    }
    return unsafe;
  }

  private static @Nullable Holder holder(ResultSet row) throws SQLException {
    String xid = row.getString("xid");
    if (xid == null) {
      return null;
    }
    Description description = describe(row);
    return new Holder(
        xid,
        Duration.ofSeconds(row.getLong("seconds")),
        row.getLong("dead_rows"),
        description.subject() + HARM,
        description.remedy());
  }

  private record Description(String subject, String remedy) {}

  private static Description describe(ResultSet row) throws SQLException {
    String name = row.getString("name");
    String user = row.getString("usename");
    String application = row.getString("application");
    return switch (row.getString("kind")) {
      case "prepared" ->
          new Description(
              "The prepared transaction %s (user '%s')".formatted(name, user),
              "Run `COMMIT PREPARED %1$s` or `ROLLBACK PREPARED %1$s` in its database."
                  .formatted(name));
      case "slot" ->
          new Description(
              "The replication slot " + name,
              "End the oldest query on its standby. If that standby is gone, run `SELECT pg_drop_replication_slot(%s)`."
                  .formatted(name));
      case "standby" ->
          new Description(
              "The standby '%s' (session %s)".formatted(application, name),
              "End the oldest query on that standby, or turn off its hot_standby_feedback.");
      default ->
          new Description(
              "Session %s (user '%s', application '%s')".formatted(name, user, application),
              "Let it finish if the disk has room, or end it with `SELECT pg_terminate_backend(%s)`."
                  .formatted(name));
    };
  }
}
