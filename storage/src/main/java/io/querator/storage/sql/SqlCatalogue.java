package io.querator.storage.sql;

import io.querator.storage.Micros;
import io.querator.storage.StorageException;
import io.querator.storage.alarm.Sleep;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.encoding.LaterSettings;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps queue definitions in a table with one row per queue. Safe for use by many threads.
public final class SqlCatalogue implements Catalogue {
  /// The parts of the table `queue` that differ between databases.
  public interface Layout {
    SqlTimes times();

    /// The names of the columns that hold a queue's partitions.
    List<String> partitionColumns();

    /// One value for each of [#partitionColumns].
    List<Object> partitionValues(List<PartitionRecord> partitions);

    List<PartitionRecord> partitions(ResultSet row) throws SQLException;

    /// Returns an expression for a 64-bit hash of a queue's row, which changes when one of
    /// `columns` changes.
    String hash(List<String> columns);

    /// Appended to the insert. It may turn a duplicate name into no change instead of an error.
    String onConflict();

    /// Runs an update or a delete of one queue. If its row is locked, this fails with a lock
    /// timeout almost at once.
    ///
    /// @param sql ends with a WHERE clause
    int changeUnlessLocked(
        Connection connection, String table, String name, String sql, @Nullable Object[] values)
        throws SQLException;
  }

  /// @param queue the qualified name of the table `queue`
  /// @param schemaVersion that of the table of applied migrations
  /// @param previousRelease the schema version of the previous release
  public record Schema(String queue, String schemaVersion, int previousRelease) {}

  /// The columns that all databases have, in the order of [#values] and [#read].
  private static final List<String> COMMON_COLUMNS =
      List.of(
          "name",
          "version",
          "namespace",
          "created_at",
          "updated_at",
          "dead_queue",
          "reference",
          "lease_timeout_micros",
          "expire_timeout_micros",
          "max_attempts",
          "requested_partitions",
          "previous_partitions",
          "repartitioned_at",
          "extra");

  private static final Duration LOCK_PATIENCE = Duration.ofSeconds(5);
  private static final Duration LOCK_PAUSE = Duration.ofMillis(100);
  private static final Logger log = LoggerFactory.getLogger(SqlCatalogue.class);

  private final ConnectionPool pool;
  private final Schema schema;
  private final String table;
  private final Layout layout;
  private final List<String> columns;
  private final String select;
  private final ChecksummedQuery<Optional<QueueRecord>> definitions;
  private final ChecksummedQuery<Map.Entry<String, Long>> versions;

  private record IndexedVersions(List<Map.Entry<String, Long>> rows, Map<String, Long> byName) {}

  /// Unchanged versions are returned as the same map, so that callers can compare them at no cost.
  private volatile IndexedVersions indexed = new IndexedVersions(List.of(), Map.of());

  public SqlCatalogue(ConnectionPool pool, Schema schema, Layout layout) {
    this.pool = pool;
    this.schema = schema;
    table = schema.queue();
    this.layout = layout;
    columns = Stream.concat(COMMON_COLUMNS.stream(), layout.partitionColumns().stream()).toList();
    select = "SELECT %s FROM %s".formatted(String.join(", ", columns), table);
    definitions =
        new ChecksummedQuery<>(
            pool, String.join(", ", columns), layout.hash(columns), this::readUnlessDamaged);
    versions =
        new ChecksummedQuery<>(
            pool,
            "name, version",
            layout.hash(List.of("name", "version")),
            row -> Map.entry(row.getString(1), row.getLong(2)));
  }

  @Override
  public List<QueueRecord> queues() {
    return definitions.list("read queues", table).stream()
        .flatMap(Optional::stream)
        .sorted(BY_NAME)
        .toList();
  }

  @Override
  public Optional<QueueRecord> queue(String name) {
    Query query = Query.of(select + " WHERE name = ?", name);
    return pool.repeatable("read a queue", connection -> query.optional(connection, this::read));
  }

  @Override
  public Map<String, Long> versions() {
    List<Map.Entry<String, Long>> rows = versions.list("read the versions of queues", table);
    IndexedVersions last = indexed;
    if (!last.rows().equals(rows)) {
      Map<String, Long> byName =
          rows.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
      last = new IndexedVersions(rows, Collections.unmodifiableMap(byName));
    }
    indexed = new IndexedVersions(rows, last.byName());
    return last.byName();
  }

  @Override
  public boolean create(QueueRecord queue) {
    String placeholders = String.join(", ", Collections.nCopies(columns.size(), "?"));
    String sql =
        "INSERT INTO %s (%s) VALUES (%s)%s"
            .formatted(table, String.join(", ", columns), placeholders, layout.onConflict());
    Query query = Query.of(sql, values(queue).toArray());
    return pool.once(
        "create a queue",
        connection -> {
          try {
            return query.update(connection) == 1;
          } catch (SQLException e) {
            if (pool.errors().isDuplicateKey(e)) {
              return false;
            }
            throw e;
          }
        });
  }

  @Override
  public boolean replace(QueueRecord queue) {
    String assignments =
        columns.stream().map(column -> column + " = ?").collect(Collectors.joining(", "));
    String sql = "UPDATE %s SET %s WHERE name = ? AND version = ?".formatted(table, assignments);
    List<@Nullable Object> values = values(queue);
    values.addAll(List.of(queue.name(), queue.version() - 1));
    return change("replace a queue", queue.name(), sql, values.toArray());
  }

  @Override
  public boolean delete(String name, long version) {
    String sql = "DELETE FROM %s WHERE name = ? AND version = ?".formatted(table);
    return change("delete a queue", name, sql, name, version);
  }

  /// Waits for a locked row without a connection, because takeovers and heartbeats use the same
  /// pool.
  private boolean change(String what, String name, String sql, @Nullable Object... values) {
    long deadline = System.nanoTime() + LOCK_PATIENCE.toNanos();
    while (true) {
      try {
        return pool.once(what, c -> layout.changeUnlessLocked(c, table, name, sql, values)) == 1;
      } catch (StorageException.Unavailable e) {
        if (!pool.errors().isCausedByLock(e)) {
          throw e;
        }
        if (System.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
          log.atWarn()
              .addKeyValue("queue", name)
              .addKeyValue("table", table)
              .log(
                  "another database session has locked the definition of a queue; end its transaction");
          throw e;
        }
      }
      Sleep.forDuration(LOCK_PAUSE);
    }
  }

  private List<@Nullable Object> values(QueueRecord queue) {
    QueueDefinition definition = queue.definition();
    SqlTimes times = layout.times();
    List<@Nullable Object> values =
        new ArrayList<>(
            List.of(
                queue.name(),
                queue.version(),
                queue.namespace(),
                times.parameter(queue.createdAt()),
                times.parameter(queue.updatedAt()),
                definition.deadQueue(),
                definition.reference(),
                Micros.of(definition.leaseTimeout()),
                Micros.of(definition.expireTimeout()),
                definition.maxAttempts(),
                definition.partitions(),
                queue.previousPartitions(),
                times.parameter(queue.repartitionedAt())));
    values.add(LaterSettings.of(definition).encode());
    values.addAll(layout.partitionValues(queue.partitions()));
    return values;
  }

  private Optional<QueueRecord> readUnlessDamaged(ResultSet row) throws SQLException {
    try {
      return Optional.of(read(row));
    } catch (StorageException.DamagedDefinition reportedWhenReadByName) {
      return Optional.empty();
    }
  }

  private QueueRecord read(ResultSet row) throws SQLException {
    try {
      return decode(row).checked();
    } catch (RuntimeException e) {
      throw new StorageException.DamagedDefinition(row.getString(1), "the table " + table, e);
    }
  }

  private QueueRecord decode(ResultSet row) throws SQLException {
    LaterSettings later = LaterSettings.decode(row.getBytes(14));
    SqlTimes times = layout.times();
    return new QueueRecord(
        row.getString(1),
        row.getLong(2),
        row.getString(3),
        times.read(row, 4),
        times.read(row, 5),
        new QueueDefinition(
            row.getString(6),
            row.getString(7),
            Micros.duration(row.getLong(8)),
            Micros.duration(row.getLong(9)),
            row.getInt(10),
            row.getInt(11),
            later.retries(),
            later.pause(),
            later.redrive(),
            later.flow(),
            later.pauses(),
            later.options(),
            later.keeping(),
            later.push(),
            later.deadLetters()),
        layout.partitions(row),
        row.getInt(12),
        times.read(row, 13));
  }

  /// Nodes check `oldest_reader` in the newest row. Later migrations carry the value forward.
  @Override
  public void lockOutOldReleases() {
    String sql =
        "UPDATE %s SET oldest_reader = ? WHERE oldest_reader < ?".formatted(schema.schemaVersion());
    int oldest = schema.previousRelease();
    pool.repeatableWrite("lock out old releases", Query.of(sql, oldest, oldest)::update);
  }
}
