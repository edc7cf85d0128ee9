package io.querator.storage.mysql;

import io.querator.storage.StorageException;
import io.querator.storage.sql.Query;
import io.querator.storage.sql.SchemaVersion;
import io.querator.storage.state.StateChanges;
import io.querator.storage.state.StateKey;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Migrates a database in numbered, forward-only steps. A step either adds something that older
/// releases can ignore, or raises the oldest version that may still use the database.
///
/// DDL is not transactional here. So a step consists of idempotent statements, and is complete only
/// when its row in `schema_version` has been written.
final class MysqlSchema {
  /// One migration.
  ///
  /// @param version the schema version after this step
  /// @param oldestReader the oldest schema version whose code can still use the database
  private record Step(int version, int oldestReader, List<String> statements) {}

  /// The options of every table. The binary collation compares text exactly.
  static final String OPTIONS =
      " ENGINE = InnoDB ROW_FORMAT = DYNAMIC DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin";

  private static final Logger log = LoggerFactory.getLogger(MysqlSchema.class);

  /// The first version that has the access data and supports API keys.
  static final int WITH_ACCESS = 2;

  /// The first version that has the `state` table. Older programs can run until it is first used.
  static final int WITH_STATE = 3;

  /// The first version that knows cancellations, aliases and checkpoints. It changes no table.
  static final int WITH_JOBS = 4;

  /// The first version that knows loops and large checkpoints. It changes no table.
  static final int WITH_LOOPS = 5;

  /// The first version that knows `strict_order`. It changes no table.
  static final int WITH_STRICT_ORDER = 6;

  /// The first version that knows the compact forms of chains. It changes no table.
  static final int WITH_COMPACT_CHAINS = 7;

  /// The schema version of the previous release. Nodes that know only a lower one are locked out.
  static final int PREVIOUS_RELEASE = WITH_STRICT_ORDER;

  private static final String APPLIED_AT =
      "applied_at DATETIME(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6)";

  private static final int LOCK_SECONDS = 60;
  private static final int LOCK_NAME_MAX = 64;

  private static final List<String> OURS =
      List.of("fence", "lease", "key", "due", "low_water", "queue", "access", "access_use");

  private final Tables tables;

  MysqlSchema(Tables tables) {
    this.tables = tables;
  }

  static int oldestReader(StateChanges.Format format) {
    return switch (format) {
      case STATE -> WITH_STATE;
      case JOBS -> WITH_JOBS;
      case LOOPS -> WITH_LOOPS;
      case STRICT_ORDER -> WITH_STRICT_ORDER;
      case COMPACT_CHAINS -> WITH_COMPACT_CHAINS;
    };
  }

  private List<Step> steps(boolean mariadb) {
    return List.of(
        new Step(1, 1, List.of(fence(), lease(), key(), due(), lowWater(), queue(mariadb))),
        new Step(WITH_ACCESS, 1, List.of(access(mariadb), accessUse(mariadb))),
        new Step(WITH_STATE, 1, List.of(state())),
        new Step(WITH_JOBS, 1, List.of()),
        new Step(WITH_LOOPS, 1, List.of()),
        new Step(WITH_STRICT_ORDER, 1, List.of()),
        new Step(WITH_COMPACT_CHAINS, 1, List.of()));
  }

  private String fence() {
    return """
    CREATE TABLE IF NOT EXISTS %s (
      partition_key BIGINT NOT NULL PRIMARY KEY,
      name CHAR(13) NOT NULL,
      epoch BIGINT NOT NULL DEFAULT 0,
      previous_epoch BIGINT NOT NULL DEFAULT 0,
      owner VARCHAR(255),
      incarnation BINARY(16),
      generation BIGINT,
      version BIGINT,
      session VARCHAR(64) COMMENT 'the store whose sessions write',
      raised_by BINARY(16) COMMENT 'random, of the statement that raised the epoch',
      format INT NOT NULL,
      created_at BIGINT NOT NULL,
      opened_at BIGINT,
      dropped_at BIGINT
    )%s COMMENT 'One row a partition: items are in the table q_<name>, and are written under this epoch only'
    """
        .formatted(tables.fence(), OPTIONS);
  }

  private String lease() {
    return """
    CREATE TABLE IF NOT EXISTS %s (
      partition_key BIGINT NOT NULL,
      id BIGINT NOT NULL,
      client MEDIUMTEXT NOT NULL,
      deadline BIGINT NOT NULL,
      first_position BIGINT NOT NULL,
      last_position BIGINT NOT NULL,
      items INT NOT NULL,
      held LONGBLOB NOT NULL,
      extra LONGBLOB,
      PRIMARY KEY (partition_key, id)
    )%s COMMENT 'One row a lease call; held has each position and its attempts in a compact form'
    """
        .formatted(tables.lease(), OPTIONS);
  }

  private String key() {
    return """
    CREATE TABLE IF NOT EXISTS %s (
      partition_key BIGINT NOT NULL,
      minute INT NOT NULL,
      hash BINARY(16) NOT NULL,
      request BINARY(16) NOT NULL,
      first BIGINT NOT NULL,
      count INT NOT NULL,
      PRIMARY KEY (partition_key, minute, hash)
    )%s COMMENT 'Idempotency keys and source ids, by hash, and the minute since 1970 when each was seen'
    """
        .formatted(tables.key(), OPTIONS);
  }

  /// This table replaces a partial index, which neither server supports. A full index would slow
  /// down the writes of ready items too.
  private String due() {
    return """
    CREATE TABLE IF NOT EXISTS %s (
      partition_key BIGINT NOT NULL,
      due_at BIGINT NOT NULL,
      position BIGINT NOT NULL,
      PRIMARY KEY (partition_key, due_at, position)
    )%s COMMENT 'The items that are not ready, in the order in which they are due'
    """
        .formatted(tables.due(), OPTIONS);
  }

  private String lowWater() {
    return """
    CREATE TABLE IF NOT EXISTS %s (
      partition_key BIGINT NOT NULL,
      ready BIGINT NOT NULL,
      not_ready BIGINT NOT NULL,
      noted_at BIGINT NOT NULL,
      PRIMARY KEY (partition_key, ready, not_ready)
    )%s COMMENT 'Appended marks: no live item lies below the highest one of its partition'
    """
        .formatted(tables.lowWater(), OPTIONS);
  }

  private String state() {
    return """
    CREATE TABLE IF NOT EXISTS %s (
      partition_key BIGINT NOT NULL,
      kind INT NOT NULL,
      `key` VARCHAR(%d) NOT NULL,
      value MEDIUMBLOB NOT NULL,
      PRIMARY KEY (partition_key, kind, `key`)
    )%s COMMENT 'State records of partitions; the kind defines the format of key and value'
    """
        .formatted(tables.state(), StateKey.NAME_LENGTH_MAX, OPTIONS);
  }

  private String queue(boolean mariadb) {
    return """
    CREATE TABLE IF NOT EXISTS %s (
      name VARCHAR(768) COLLATE %s NOT NULL PRIMARY KEY,
      version BIGINT NOT NULL,
      namespace MEDIUMTEXT NOT NULL,
      created_at BIGINT NOT NULL,
      updated_at BIGINT NOT NULL,
      dead_queue MEDIUMTEXT NOT NULL,
      reference MEDIUMTEXT NOT NULL,
      lease_timeout_micros BIGINT NOT NULL,
      expire_timeout_micros BIGINT NOT NULL,
      max_attempts INT NOT NULL,
      requested_partitions INT NOT NULL,
      partitions JSON NOT NULL COMMENT 'index, key, name, storage and state of each',
      previous_partitions INT NOT NULL,
      repartitioned_at BIGINT NOT NULL,
      extra LONGBLOB
    )%s
    """
        .formatted(tables.queue(), exact(mariadb), OPTIONS);
  }

  private String access(boolean mariadb) {
    return """
    CREATE TABLE IF NOT EXISTS %1$s (
      revision BIGINT NOT NULL PRIMARY KEY,
      kind VARCHAR(64) COLLATE %2$s NOT NULL,
      id VARCHAR(768) COLLATE %2$s NOT NULL,
      record LONGTEXT,
      changed_at BIGINT NOT NULL
    )%3$s COMMENT 'Changes of users, roles and keys: the newest of a kind and id holds; without a record it is deleted'
    """
        .formatted(tables.access(), exact(mariadb), OPTIONS);
  }

  private String accessUse(boolean mariadb) {
    return """
    CREATE TABLE IF NOT EXISTS %s (
      key_id VARCHAR(768) COLLATE %s NOT NULL PRIMARY KEY,
      used_at BIGINT NOT NULL
    )%s COMMENT 'When each key was last used'
    """
        .formatted(tables.accessUse(), exact(mariadb), OPTIONS);
  }

  /// Returns the binary collation in which even trailing spaces are significant.
  private static String exact(boolean mariadb) {
    return mariadb ? "utf8mb4_nopad_bin" : "utf8mb4_0900_bin";
  }

  /// Creates or updates the tables. A lock serializes concurrent calls.
  void migrate(Connection connection) throws SQLException {
    List<Step> steps = steps(Session.isMariadb(connection));
    int current = steps.getLast().version();
    if (version(connection, current) == current) {
      return;
    }
    String lock = lockName();
    call(connection, "SELECT GET_LOCK(?, " + LOCK_SECONDS + ")", lock, "no lock for the schema");
    try {
      createVersions(connection);
      migrateFrom(connection, steps, version(connection, current));
    } finally {
      call(connection, "SELECT RELEASE_LOCK(?)", lock, "the lock for the schema was lost");
    }
  }

  private String lockName() {
    String name = "querator schema " + tables.database();
    return name.substring(0, Math.min(name.length(), LOCK_NAME_MAX));
  }

  private static void call(Connection connection, String sql, String lock, String otherwise)
      throws SQLException {
    if (Query.of(sql, lock).single(connection, row -> row.getInt(1)) != 1) {
      throw new StorageException.Unavailable(otherwise, null);
    }
  }

  /// Rejects a database in which another application has a table with one of our names.
  private void createVersions(Connection connection) throws SQLException {
    if (!databaseExists(connection)) {
      execute(
          connection,
          "CREATE DATABASE IF NOT EXISTS `%s` DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin"
              .formatted(tables.database()));
    }
    if (!tableExists(connection, "schema_version")) {
      for (String ours : OURS) {
        if (tableExists(connection, ours)) {
          throw foreignTable(ours);
        }
      }
    }
    if (hasForeignStateTable(connection)) {
      throw foreignTable("state");
    }
    execute(
        connection,
        """
        CREATE TABLE IF NOT EXISTS %s (
          version INT NOT NULL PRIMARY KEY,
          oldest_reader INT NOT NULL,
          %s
        )%s
        """
            .formatted(tables.schemaVersion(), APPLIED_AT, OPTIONS));
    if (hasTimestampColumn(connection)) {
      execute(connection, "ALTER TABLE %s MODIFY %s".formatted(tables.schemaVersion(), APPLIED_AT));
    }
  }

  /// An existing table can have `applied_at` as a TIMESTAMP, which ends in January 2038. Only a
  /// migration writes that column, so it is changed just before the next one.
  private boolean hasTimestampColumn(Connection connection) throws SQLException {
    String sql =
        "SELECT 1 FROM information_schema.columns WHERE table_schema = ? AND table_name = 'schema_version' AND column_name = 'applied_at' AND data_type = 'timestamp'";
    return Query.of(sql, tables.database()).exists(connection);
  }

  /// A schema from before the table `state` may share its database with a foreign table of that
  /// name.
  private boolean hasForeignStateTable(Connection connection) throws SQLException {
    String sql =
        "SELECT 1 FROM information_schema.columns WHERE table_schema = ? AND table_name = 'state' AND column_name = 'partition_key'";
    return tableExists(connection, "state") && !Query.of(sql, tables.database()).exists(connection);
  }

  private StorageException foreignTable(String table) {
    return new StorageException.Corrupt(
        "database %s has a table '%s' that is not Querator's; let the url name a database of its own"
            .formatted(tables.database(), table),
        null);
  }

  private void migrateFrom(Connection connection, List<Step> steps, int version)
      throws SQLException {
    for (Step step : steps) {
      if (step.version() > version) {
        for (String statement : step.statements()) {
          execute(connection, statement);
        }
        new SchemaVersion(step.version(), step.oldestReader())
            .insert(connection, tables.schemaVersion());
        log.atInfo()
            .addKeyValue("database", tables.database())
            .addKeyValue("version", step.version())
            .log("schema updated");
      }
    }
  }

  /// Returns the schema version, or 0 without a schema. A compatible newer one counts as current.
  private int version(Connection connection, int current) throws SQLException {
    if (!tableExists(connection, "schema_version")) {
      return 0;
    }
    return SchemaVersion.read(connection, tables.schemaVersion())
        .usableAs(current, "database " + tables.database());
  }

  private boolean databaseExists(Connection connection) throws SQLException {
    String sql = "SELECT 1 FROM information_schema.schemata WHERE schema_name = ?";
    return Query.of(sql, tables.database()).exists(connection);
  }

  private boolean tableExists(Connection connection, String table) throws SQLException {
    String sql =
        "SELECT 1 FROM information_schema.tables WHERE table_schema = ? AND table_name = ?";
    return Query.of(sql, tables.database(), table).exists(connection);
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    Query.of(sql).execute(connection);
  }
}
