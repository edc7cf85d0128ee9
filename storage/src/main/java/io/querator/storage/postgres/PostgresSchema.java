package io.querator.storage.postgres;

import io.querator.storage.sql.Query;
import io.querator.storage.sql.SchemaVersion;
import io.querator.storage.state.StateChanges;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Migrates a schema in numbered, forward-only steps. A step either adds something that older
/// releases can ignore, or raises the oldest version that may still use the schema.
final class PostgresSchema {
  /// One migration.
  ///
  /// @param version the schema version after this step
  /// @param oldestReader the oldest schema version whose code can still use the database
  /// @param sql with `${s}` as a placeholder for the schema's name
  private record Step(int version, int oldestReader, String sql) {}

  private static final Logger log = LoggerFactory.getLogger(PostgresSchema.class);

  /// The first version that has the access data and supports API keys.
  static final int WITH_ACCESS = 3;

  /// The first version that has the `state` table. Older programs can run until it is first used.
  static final int WITH_STATE = 4;

  /// The first version that knows cancellations, aliases and checkpoints. It changes no table.
  static final int WITH_JOBS = 5;

  /// The first version that knows loops and large checkpoints. It changes no table.
  static final int WITH_LOOPS = 6;

  /// The first version that knows `strict_order`. It changes no table.
  static final int WITH_STRICT_ORDER = 7;

  /// The first version that knows the compact forms of chains. It changes no table.
  static final int WITH_COMPACT_CHAINS = 8;

  /// The schema version of the previous release. Nodes that know only a lower one are locked out.
  static final int PREVIOUS_RELEASE = WITH_STRICT_ORDER;

  private static final List<Step> STEPS =
      List.of(
          new Step(
              1,
              1,
              """
              CREATE TABLE ${s}.fence (
                partition bigint PRIMARY KEY,
                name text NOT NULL,
                epoch bigint NOT NULL DEFAULT 0,
                previous_epoch bigint NOT NULL DEFAULT 0,
                owner text,
                incarnation uuid,
                generation bigint,
                version bigint,
                format integer NOT NULL,
                created_at timestamptz NOT NULL DEFAULT clock_timestamp(),
                opened_at timestamptz,
                dropped_at timestamptz
              ) USING heap WITH (fillfactor = 50, autovacuum_vacuum_scale_factor = 0.02);
              COMMENT ON TABLE ${s}.fence IS
                'One row a partition: items are in the table q_<name>, and are written under this epoch only';

              CREATE TABLE ${s}.lease (
                partition bigint NOT NULL,
                id bigint NOT NULL,
                client text NOT NULL,
                deadline timestamptz NOT NULL,
                first_position bigint NOT NULL,
                last_position bigint NOT NULL,
                items integer NOT NULL,
                held bytea NOT NULL,
                extra bytea,
                PRIMARY KEY (partition, id)
              ) USING heap WITH (autovacuum_vacuum_scale_factor = 0.05, autovacuum_vacuum_threshold = 5000);
              COMMENT ON TABLE ${s}.lease IS
                'One row a lease call; held has each position and its attempts in a compact form';

              CREATE TABLE ${s}.key (
                partition bigint NOT NULL,
                minute integer NOT NULL,
                hash uuid NOT NULL,
                request uuid NOT NULL,
                first bigint NOT NULL,
                count integer NOT NULL,
                PRIMARY KEY (partition, minute, hash)
              ) USING heap WITH (autovacuum_vacuum_scale_factor = 0.05, autovacuum_vacuum_threshold = 5000);
              COMMENT ON TABLE ${s}.key IS
                'Idempotency keys and source ids, by hash, and the minute since 1970 when each was seen';

              CREATE TABLE ${s}.low_water (
                partition bigint NOT NULL,
                ready bigint NOT NULL,
                not_ready bigint NOT NULL,
                noted_at timestamptz NOT NULL DEFAULT clock_timestamp()
              ) USING heap WITH (autovacuum_vacuum_scale_factor = 0.05, autovacuum_vacuum_threshold = 1000);
              CREATE INDEX low_water_partition ON ${s}.low_water (partition, ready, not_ready);
              COMMENT ON TABLE ${s}.low_water IS
                'Appended marks: no live item lies below the highest one of its partition';

              CREATE TABLE ${s}.queue (
                name text COLLATE "C" PRIMARY KEY,
                version bigint NOT NULL,
                namespace text NOT NULL,
                created_at timestamptz NOT NULL,
                updated_at timestamptz NOT NULL,
                dead_queue text NOT NULL,
                reference text NOT NULL,
                lease_timeout_micros bigint NOT NULL,
                expire_timeout_micros bigint NOT NULL,
                max_attempts integer NOT NULL,
                requested_partitions integer NOT NULL,
                partition_indexes integer[] NOT NULL,
                partition_keys bigint[] NOT NULL,
                partition_names text[] NOT NULL,
                partition_storages text[] NOT NULL,
                partition_states text[] NOT NULL,
                previous_partitions integer NOT NULL,
                repartitioned_at timestamptz NOT NULL,
                extra bytea
              ) USING heap;
              CREATE VIEW ${s}.queue_partition AS
                SELECT q.name AS queue, p.*
                FROM ${s}.queue q, unnest(q.partition_indexes, q.partition_names, q.partition_storages,
                    q.partition_states) AS p (index, name, storage, state);
              COMMENT ON VIEW ${s}.queue_partition IS
                'Which table holds which partition of a queue: items are in the table q_<name>';
              """),
          new Step(
              2,
              1,
              """
              ALTER TABLE ${s}.queue
                ADD COLUMN partition_locations bigint[],
                ADD COLUMN partition_moves_to text[],
                ADD COLUMN partition_copies bigint[];
              CREATE OR REPLACE VIEW ${s}.queue_partition AS
                SELECT q.name AS queue, p.*
                FROM ${s}.queue q, unnest(q.partition_indexes, q.partition_names, q.partition_storages,
                    q.partition_states, q.partition_moves_to) AS p (index, name, storage, state, moves_to);
              """),
          new Step(
              WITH_ACCESS,
              1,
              """
              CREATE TABLE ${s}.access (
                revision bigint PRIMARY KEY,
                kind text NOT NULL,
                id text NOT NULL,
                record text,
                changed_at timestamptz NOT NULL
              ) USING heap;
              COMMENT ON TABLE ${s}.access IS
                'Changes of users, roles and keys: the newest of a kind and id holds; without a record it is deleted';

              CREATE TABLE ${s}.access_use (
                key_id text PRIMARY KEY,
                used_at timestamptz NOT NULL
              ) USING heap;
              COMMENT ON TABLE ${s}.access_use IS 'When each key was last used';
              """),
          new Step(
              WITH_STATE,
              1,
              """
              CREATE TABLE ${s}.state (
                partition bigint NOT NULL,
                kind integer NOT NULL,
                key text COLLATE "C" NOT NULL,
                value bytea NOT NULL,
                PRIMARY KEY (partition, kind, key)
              ) USING heap WITH (fillfactor = 70, autovacuum_vacuum_scale_factor = 0.05, autovacuum_vacuum_threshold = 1000);
              COMMENT ON TABLE ${s}.state IS
                'State records of partitions; the kind defines the format of key and value';
              """),
          new Step(WITH_JOBS, 1, "SELECT 1"),
          new Step(WITH_LOOPS, 1, "SELECT 1"),
          new Step(WITH_STRICT_ORDER, 1, "SELECT 1"),
          new Step(WITH_COMPACT_CHAINS, 1, "SELECT 1"));

  private static final int CURRENT = STEPS.getLast().version();

  private final String schema;

  PostgresSchema(String schema) {
    this.schema = schema;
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

  /// Creates or updates the tables. An advisory lock serializes concurrent calls. The lock is
  /// scoped to the transaction, so that it works through a pooler.
  void migrate(Connection connection) throws SQLException {
    if (version(connection) == CURRENT) {
      return;
    }
    connection.setAutoCommit(false);
    try {
      execute(connection, Session.opening(Session.READ_COMMITTED, Session.required()));
      lock(connection);
      createVersions(connection);
      migrateFrom(connection, version(connection));
      connection.commit();
    } catch (SQLException | RuntimeException e) {
      connection.rollback();
      throw e;
    } finally {
      connection.setAutoCommit(true);
    }
  }

  private void lock(Connection connection) throws SQLException {
    String sql = "SELECT pg_advisory_xact_lock(hashtextextended('querator schema ' || ?, 0))";
    Query.of(sql, schema).execute(connection);
  }

  private void createVersions(Connection connection) throws SQLException {
    // CREATE SCHEMA IF NOT EXISTS needs the CREATE privilege even if the schema exists.
    // to_regnamespace could answer from a cache that was filled before the wait for the lock.
    if (!holds(connection, "EXISTS (SELECT FROM pg_namespace WHERE nspname = ?)", schema)) {
      execute(connection, "CREATE SCHEMA ${s}");
    }
    execute(
        connection,
        """
        CREATE TABLE IF NOT EXISTS ${s}.schema_version (
          version integer PRIMARY KEY,
          oldest_reader integer NOT NULL,
          applied_at timestamptz NOT NULL DEFAULT clock_timestamp()
        ) USING heap
        """);
  }

  private void migrateFrom(Connection connection, int version) throws SQLException {
    for (Step step : STEPS) {
      if (step.version() > version) {
        execute(connection, step.sql());
        new SchemaVersion(step.version(), step.oldestReader())
            .insert(connection, schema + ".schema_version");
        log.atInfo()
            .addKeyValue("schema", schema)
            .addKeyValue("version", step.version())
            .log("schema updated");
      }
    }
  }

  /// Returns the schema version, or 0 without a schema. A compatible newer one counts as current.
  private int version(Connection connection) throws SQLException {
    if (!holds(connection, "to_regclass(?) IS NOT NULL", schema + ".schema_version")) {
      return 0;
    }
    return SchemaVersion.read(connection, schema + ".schema_version")
        .usableAs(CURRENT, "schema " + schema);
  }

  private static boolean holds(Connection connection, String condition, String name)
      throws SQLException {
    return Query.of("SELECT " + condition, name).single(connection, row -> row.getBoolean(1));
  }

  private void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql.replace("${s}", schema));
    }
  }
}
