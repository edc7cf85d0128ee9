package io.querator.spring;

import static java.util.Objects.requireNonNullElse;

import io.querator.client.work.FakeNode;
import io.querator.client.work.OutboxRow;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.Assert;

/// The outbox table in the application's database. Only this class needs `spring-jdbc`.
final class Outbox {
  private final DataSource database;
  private final JdbcTemplate jdbc;
  private final String table;

  Outbox(DataSource database, String table) {
    this.database = database;
    this.jdbc = new JdbcTemplate(database);
    this.table = table;
  }

  /// Inserts the row in the current transaction.
  void insert(OutboxRow row) {
    Assert.state(
        TransactionSynchronizationManager.hasResource(database)
            && Boolean.FALSE.equals(jdbc.execute(Connection::getAutoCommit)),
        "the outbox cannot join this transaction; enqueue before the commit, in a transaction of the primary DataSource");
    jdbc.update(
        "INSERT INTO " + table + " (queue, kind, payload, options) VALUES (?, ?, ?, ?)",
        row.queue(),
        row.kind(),
        row.payload(),
        row.options());
    TransactionSynchronizationManager.registerSynchronization(new LateCommit());
  }

  /// Commits a row that an `afterCommit` callback has inserted. Spring still offers the
  /// transaction's connection to such a callback, but does not commit again.
  private final class LateCommit implements TransactionSynchronization {
    private boolean late = true;

    @Override
    public void beforeCompletion() {
      late = false;
    }

    @Override
    public void afterCompletion(int status) {
      if (late && status == STATUS_COMMITTED) {
        jdbc.execute("COMMIT");
      }
    }
  }

  /// Moves the committed rows to a fake, as a real node would, and returns whether there were any.
  synchronized boolean drainInto(FakeNode node) {
    List<Map.Entry<Long, OutboxRow>> rows =
        jdbc.query(
            "SELECT id, queue, kind, payload, options FROM " + table + " ORDER BY id",
            (row, index) ->
                Map.entry(
                    row.getLong(1),
                    new OutboxRow(
                        row.getString(2),
                        row.getString(3),
                        row.getString(4),
                        requireNonNullElse(row.getString(5), "{}"))));
    var transaction = new TransactionTemplate(new DataSourceTransactionManager(database));
    for (Map.Entry<Long, OutboxRow> row : rows) {
      node.insert(row.getValue());
      transaction.executeWithoutResult(
          status -> jdbc.update("DELETE FROM " + table + " WHERE id = ?", row.getKey()));
    }
    return !rows.isEmpty();
  }
}
