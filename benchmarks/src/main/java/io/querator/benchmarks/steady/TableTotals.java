package io.querator.benchmarks.steady;

import io.querator.benchmarks.sides.PostgresServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/// PostgreSQL's statistics, summed over all tables.
///
/// @param deadRows the server's estimate
/// @param bytes the size of the tables with their indexes
/// @param vacuums how many automatic vacuums of a table have finished
record TableTotals(long deadRows, long bytes, long indexBytes, long vacuums) {
  static TableTotals of(PostgresServer database) throws SQLException {
    String sql =
        """
        SELECT sum(n_dead_tup), sum(pg_total_relation_size(relid)), sum(pg_indexes_size(relid)),
          sum(autovacuum_count)
        FROM pg_stat_user_tables
        """;
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return new TableTotals(row.getLong(1), row.getLong(2), row.getLong(3), row.getLong(4));
    }
  }
}
