package io.querator.storage.postgres;

import io.querator.storage.Limits;
import io.querator.storage.PartitionKey;
import io.querator.storage.sql.CountQuery;
import io.querator.storage.sql.LockQueries;
import io.querator.storage.sql.PartitionQueries;
import io.querator.storage.sql.SqlDialect;
import io.querator.storage.sql.SqlErrors;
import io.querator.storage.sql.TurnWriter;
import io.querator.storage.state.LowWater;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

final class PostgresDialect implements SqlDialect {
  static final PostgresErrors ERRORS = new PostgresErrors();

  /// A protocol message is limited to 1 GiB, and each item is copied in memory several times.
  private static final Limits LIMITS = new Limits(100_000, 256L << 20, 128L << 20);

  private final Tables tables;
  private final ItemTable itemTable;
  private final Fences fences;
  private final TurnWriter turns;
  private final CountQuery counting = new PostgresCountQuery();

  PostgresDialect(Tables tables) {
    this.tables = tables;
    this.itemTable = new ItemTable(tables);
    this.fences = new Fences(tables);
    this.turns = new PostgresTurns(tables);
  }

  @Override
  public Limits limits() {
    return LIMITS;
  }

  @Override
  public SqlErrors errors() {
    return ERRORS;
  }

  @Override
  public TurnWriter turns() {
    return turns;
  }

  @Override
  public CountQuery counting() {
    return counting;
  }

  @Override
  public LockQueries locks() {
    return new PostgresLocks(tables);
  }

  @Override
  public PartitionQueries partition(PartitionKey key) {
    return new PostgresQueries(tables, key);
  }

  @Override
  public Connection withTimeout(Connection connection, Duration timeout) {
    String setting =
        "SELECT set_config('statement_timeout', '" + timeout.toMillis() + "ms', true);";
    return PrefixedConnection.wrap(connection, () -> List.of(setting));
  }

  @Override
  public String items(PartitionKey key) {
    return tables.items(key);
  }

  /// A table without a page has no row.
  @Override
  public Set<PartitionKey> surelyEmpty(Connection connection, Set<PartitionKey> keys)
      throws SQLException {
    return fences.withoutPagesAndLeases(connection, keys);
  }

  @Override
  public String isEmpty(PartitionKey key, LowWater from) {
    // Without a low-water mark few rows have been deleted, so a scan from the start is cheap.
    String rows =
        from.equals(LowWater.NONE)
            ? "NOT EXISTS (SELECT FROM %1$s)"
            : """
            (SELECT position FROM %1$s WHERE position >= %2$d ORDER BY position LIMIT 1) IS NULL
            AND (SELECT position FROM %1$s WHERE due_at IS NOT NULL ORDER BY due_at, position LIMIT 1) IS NULL
            """;
    // The lease table is checked first. A partition with kept items always has a row there, so the
    // query ends before it would step over the deleted items.
    return ("NOT EXISTS (SELECT FROM %3$s WHERE partition = %4$d) AND " + rows)
        .formatted(items(key), from.ready(), tables.lease(), key.bits());
  }

  @Override
  public void create(Connection connection, PartitionKey key) throws SQLException {
    itemTable.create(connection, key);
  }

  @Override
  public boolean dropSome(Connection connection, PartitionKey key) throws SQLException {
    return itemTable.dropSome(connection, key);
  }

  @Override
  public void drop(Connection connection, PartitionKey key) throws SQLException {
    itemTable.drop(connection, key);
  }

  @Override
  public CreatedQuery created() {
    // The hash function for bigint would fold the key to 32 bits first.
    return new CreatedQuery(
        "partition",
        "hashtextextended(partition::text, 0)",
        tables.fence() + " WHERE created_at < ?",
        Times.COLUMNS);
  }

  @Override
  public long highestGeneration(Connection connection) throws SQLException {
    return fences.highestGeneration(connection);
  }

  @Override
  public Instant databaseTime(Connection connection) throws SQLException {
    return fences.databaseTime(connection);
  }
}
