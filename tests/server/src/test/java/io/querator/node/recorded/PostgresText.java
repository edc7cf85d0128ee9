package io.querator.node.recorded;

import io.querator.node.contract.TestServer;
import io.querator.storage.TestPostgres;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/// PostgreSQL notes each statement that changes its tables: there is no other that gives them back.
final class PostgresText extends SqlText {
  private static final String NOTES =
      """
      CREATE TABLE public.definition (number serial, sql text);
      CREATE FUNCTION public.note() RETURNS event_trigger LANGUAGE plpgsql AS
        'BEGIN INSERT INTO public.definition (sql) VALUES (current_query()); END';
      CREATE EVENT TRIGGER note ON ddl_command_end EXECUTE FUNCTION public.note()
      """;

  private final TestPostgres.Database database = TestPostgres.database();

  @Override
  public void watch() {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.execute(NOTES);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public List<String> flags() {
    return TestServer.storage(0, database.jdbcUrl(), database.user(), database.password());
  }

  @Override
  Connection connect() throws SQLException {
    return database.connect();
  }

  @Override
  List<String> definitions(Connection connection) throws SQLException {
    return strings(connection, "SELECT sql FROM public.definition ORDER BY number");
  }

  @Override
  List<String> tables(Connection connection) throws SQLException {
    return strings(
        connection,
        "SELECT format('%I.%I', schemaname, tablename) FROM pg_tables WHERE schemaname = 'querator' OR tablename LIKE 'querator_outbox%' ORDER BY 1");
  }

  @Override
  List<String> columns(Connection connection, String table) throws SQLException {
    return strings(
        connection,
        "SELECT quote_ident(attname) FROM pg_attribute WHERE attrelid = '%s'::regclass AND attnum > 0 ORDER BY attnum"
            .formatted(table));
  }

  @Override
  String literal(ResultSet row, int column) throws SQLException {
    String text = row.getString(column);
    return text == null ? "NULL" : "E" + quoted(text);
  }

  @Override
  String keys() {
    return "querator.key";
  }

  @Override
  String insert(String table, String columns) {
    return "INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE VALUES ".formatted(table, columns);
  }
}
