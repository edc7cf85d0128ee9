package io.querator.node.recorded;

import static java.util.stream.Collectors.joining;

import io.querator.storage.state.KeyEntry;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// A database as SQL statements, one a line: those that make the tables, and one for each row.
abstract class SqlText implements TextDatabase {
  /// A new connection.
  abstract Connection connect() throws SQLException;

  /// The statements that made the tables.
  abstract List<String> definitions(Connection connection) throws SQLException;

  /// The names of all tables, as statements have them.
  abstract List<String> tables(Connection connection) throws SQLException;

  /// The columns that a row is written with, likewise.
  abstract List<String> columns(Connection connection, String table) throws SQLException;

  /// A value as statements have it.
  ///
  /// @param column its number, from 1
  abstract String literal(ResultSet row, int column) throws SQLException;

  /// The name of the table of idempotency keys.
  abstract String keys();

  /// The start of a statement that inserts rows with given ids, up to the values.
  String insert(String table, String columns) {
    return "INSERT INTO %s (%s) VALUES ".formatted(table, columns);
  }

  @Override
  public final List<String> lines() {
    try (Connection connection = connect()) {
      return lines(connection);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Starts again if the tables change meanwhile, as they do while a new node warms up.
  private List<String> lines(Connection connection) throws SQLException {
    List<String> tables = tables(connection);
    List<String> lines = new ArrayList<>();
    try {
      for (String definition : definitions(connection)) {
        lines.add(definition.replaceAll("\\s+", " ").strip());
      }
      for (String table : tables) {
        lines.addAll(rows(connection, table));
      }
    } catch (SQLException e) {
      if (tables(connection).equals(tables)) {
        throw e;
      }
      return lines(connection);
    }
    return tables(connection).equals(tables) ? lines : lines(connection);
  }

  private List<String> rows(Connection connection, String table) throws SQLException {
    String columns = String.join(", ", columns(connection, table));
    List<String> rows = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT %s FROM %s".formatted(columns, table))) {
      ResultSetMetaData metadata = row.getMetaData();
      while (row.next()) {
        List<String> values = new ArrayList<>();
        for (int column = 1; column <= metadata.getColumnCount(); column++) {
          values.add(literal(row, column));
        }
        rows.add(insert(table, columns) + "(" + String.join(", ", values) + ")");
      }
    }
    return rows;
  }

  /// The first column of all rows that a query gives.
  static List<String> strings(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      List<String> strings = new ArrayList<>();
      while (row.next()) {
        strings.add(row.getString(1));
      }
      return strings;
    }
  }

  /// `text` between quotes, on one line.
  static String quoted(String text) {
    return text.codePoints()
        .mapToObj(letter ->
            switch (letter) {
              case '\'' -> "''";
              case '\\' -> "\\\\";
              case '\n' -> "\\n";
              case '\r' -> "\\r";
              default -> Character.toString(letter);
            })
        .collect(joining("", "'", "'"));
  }

  @Override
  public final void fill(List<String> lines) {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      for (String sql : lines) {
        statement.execute(sql);
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public final void renewKeys() {
    long now = Duration.between(Instant.EPOCH, Instant.now()).toMinutes();
    fill(
        List.of(
            "UPDATE %s SET minute = %d WHERE minute < %d".formatted(keys(), now, KeyEntry.KEPT)));
  }

  @Override
  public final void createOutbox(String ddl) {
    fill(List.of(ddl.replaceAll("(?m)^--.*", "").strip().split(";", 0)));
  }

  @Override
  public final void blockOutbox() {
    fill(List.of("ALTER TABLE querator_outbox_state ADD CONSTRAINT blocked CHECK (number < 2)"));
  }

  @Override
  public final void unblockOutbox() {
    fill(List.of("ALTER TABLE querator_outbox_state DROP CONSTRAINT blocked"));
  }

  @Override
  public final void insertOutboxRows(int first, int last) {
    String rows =
        IntStream.rangeClosed(first, last)
            .mapToObj(id -> "(%d, '%s', 'row %d')".formatted(id, OpenOutboxBatch.QUEUE, id))
            .collect(joining(", "));
    fill(List.of(insert("querator_outbox", "id, queue, payload") + rows));
  }

  @Override
  public final long countOutboxRows() {
    try (Connection connection = connect()) {
      return strings(connection, "SELECT id FROM querator_outbox").size();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }
}
