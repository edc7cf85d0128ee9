package io.querator.spring;

import static java.util.Objects.requireNonNullElse;
import static org.springframework.util.StringUtils.unqualify;

import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.message.OutboxesListRequest;
import io.querator.client.work.FakeNode;
import io.querator.client.work.OutboxRow;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.InvalidDataAccessResourceUsageException;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.Assert;

/// The outbox table in the application's database. Only this class needs `spring-jdbc`.
final class Outbox {
  private static final Logger LOG = LoggerFactory.getLogger(Jobs.class);

  private final DataSource database;
  private final JdbcTemplate jdbc;
  private final String table;

  Outbox(DataSource database, String table) {
    this.database = database;
    this.jdbc = new JdbcTemplate(database);
    this.table = table;
  }

  /// Fails if the table, a column or the right to insert is missing. The statement inserts no row.
  void check(ListableBeanFactory beans) {
    // Spring Boot runs its migrations before it creates these beans, even if all beans are lazy.
    beans.getBeansOfType(JdbcOperations.class);
    try {
      jdbc.update(insertInto() + "SELECT NULL, NULL, NULL, NULL FROM (SELECT 1) t WHERE 1 = 0");
    } catch (InvalidDataAccessResourceUsageException e) {
      throw new SetupException(
          "querator.outbox.table is '%s', but must name a writable table from `querator outbox ddl`"
              .formatted(table),
          e.getMostSpecificCause());
    } catch (DataAccessException e) {
      LOG.warn("cannot check the outbox table {}: {}", table, e.getMessage());
    }
  }

  /// Warns unless a node reads a table of this name, in any schema. Blocks.
  void checkReader(QueratorClient client) {
    try {
      if (client.listOutboxes(OutboxesListRequest.getDefaultInstance()).getItemsList().stream()
          .noneMatch(read -> unqualify(read.getTable()).equalsIgnoreCase(unqualify(table)))) {
        LOG.warn(
            "no node reads the outbox table {}; its jobs wait until you start the nodes with --outbox",
            table);
      }
    } catch (QueratorException e) {
      // The nodes may be down, and the key does not need the permission system.health.
      LOG.debug("cannot list the outboxes of the nodes", e);
    }
  }

  private String insertInto() {
    return "INSERT INTO " + table + " (queue, kind, payload, options) ";
  }

  /// Inserts the row in the current transaction.
  void insert(OutboxRow row) {
    Assert.state(
        TransactionSynchronizationManager.hasResource(database)
            && Boolean.FALSE.equals(jdbc.execute(Connection::getAutoCommit)),
        "the outbox cannot join this transaction; enqueue before the commit, in a transaction of the primary DataSource");
    jdbc.update(
        insertInto() + "VALUES (?, ?, ?, ?)",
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
