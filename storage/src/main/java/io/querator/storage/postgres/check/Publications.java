package io.querator.storage.postgres.check;

import io.querator.storage.StorageException;
import io.querator.storage.sql.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches for publications that automatically include the storage's new tables. Thread-safe.
///
/// Logical replication does not create tables. The first row of a table that a PostgreSQL
/// subscriber lacks stops its whole subscription, and the slot then retains WAL. Other consumers,
/// such as Debezium, are not affected, so such a publication usually causes only a warning.
public final class Publications {
  private static final Logger log = LoggerFactory.getLogger(Publications.class);
  private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// The first version of PostgreSQL that can publish a whole schema.
  private static final int WITH_SCHEMAS = 15;

  private static final Pattern PUBLICATION_NAMES =
      Pattern.compile("publication_names '(\".*\")'[,)]");

  private final String storage;
  private final String schema;
  private volatile @Nullable String warning;
  private volatile long checkedAtNanos;

  public Publications(String storage, String schema) {
    this.storage = storage;
    this.schema = schema;
  }

  /// Call this before the storage's tables are created.
  ///
  /// @throws StorageException.Corrupt if the tables do not exist yet, and a connected subscriber
  ///   may read a publication that would include them
  public void checkBeforeSetup(Connection connection) throws SQLException {
    List<String> names = refresh(connection);
    Query isNew = Query.of("SELECT WHERE to_regclass(?) IS NULL", schema + ".schema_version");
    if (names.isEmpty() || !isNew.exists(connection)) {
      return;
    }
    for (String command : subscribers(connection)) {
      Matcher subscribed = PUBLICATION_NAMES.matcher(command);
      if (!subscribed.find()) {
        throw refusal(
            names.getFirst(),
            ". If it reads only other publications, grant pg_read_all_stats to the node's role"
                + " for the first start, so that the node can verify that");
      }
      for (String name : names) {
        if (subscribed.group(1).contains(quoted(name))) {
          throw refusal(name, "");
        }
      }
    }
  }

  private StorageException refusal(String publication, String advice) {
    return new StorageException.Corrupt(
        describe(publication) + ". A subscriber is connected, so no table was created" + advice,
        null);
  }

  public boolean isDue() {
    return System.nanoTime() - checkedAtNanos >= INTERVAL_NANOS;
  }

  public Optional<String> warning() {
    return Optional.ofNullable(warning);
  }

  /// Updates the warning, and returns the names of the publications that cause it.
  public List<String> refresh(Connection connection) throws SQLException {
    checkedAtNanos = System.nanoTime();
    String sql = "SELECT pubname FROM pg_publication WHERE puballtables";
    Query query =
        connection.getMetaData().getDatabaseMajorVersion() < WITH_SCHEMAS
            ? Query.of(sql)
            : Query.of(
                sql
                    + " OR oid IN (SELECT pnpubid FROM pg_publication_namespace WHERE pnnspid = to_regnamespace(?))",
                schema);
    List<String> names = query.list(connection, row -> row.getString(1));
    String now = names.isEmpty() ? null : describe(names.getFirst());
    if (now != null && !now.equals(warning)) {
      log.atWarn()
          .addKeyValue("problem", now)
          .log("a publication includes the tables of a storage");
    }
    warning = now;
    return names;
  }

  private String describe(String publication) {
    return ("storage %s: the publication '%s' includes every new table of the schema %s, and each new"
            + " queue stops a PostgreSQL subscriber of it; give Querator a database of its own, or"
            + " publish only the application's schemas")
        .formatted(storage, publication, schema);
  }

  /// Returns the command with which each connected subscriber has started its replication. The
  /// server hides it from most roles. A PostgreSQL subscriber names both its slot and its session
  /// after the subscription.
  private static List<String> subscribers(Connection connection) throws SQLException {
    String sql =
        """
        SELECT coalesce(a.query, '') FROM pg_replication_slots s JOIN pg_stat_activity a ON a.pid = s.active_pid
        WHERE s.database = current_database() AND s.plugin = 'pgoutput' AND a.application_name = s.slot_name
        """;
    return Query.of(sql).list(connection, row -> row.getString(1));
  }

  /// Returns a name as it appears in that command: an identifier within a string literal.
  private static String quoted(String name) {
    return '"' + name.replace("\"", "\"\"").replace("'", "''") + '"';
  }
}
