package io.querator.storage.mysql;

import io.querator.storage.AccessChange;
import io.querator.storage.Micros;
import io.querator.storage.sql.ConnectionPool;
import io.querator.storage.sql.Query;
import io.querator.storage.sql.SqlAccessLog;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;

/// Keeps the access data in MySQL or MariaDB. Safe for use by many threads.
final class MysqlAccessLog extends SqlAccessLog {
  private final Tables tables;

  MysqlAccessLog(Tables tables, ConnectionPool pool) {
    super(pool, Clock.COLUMNS, new Names(tables.access(), tables.accessUse()));
    this.tables = tables;
  }

  @Override
  protected Query adding(List<AccessChange> changes) {
    SqlText sql = new SqlText().add("INSERT INTO ").add(tables.access());
    sql.add(" (revision, changed_at, kind, id, record) VALUES ");
    for (AccessChange change : changes) {
      sql.add("(").list(change.revision()).list(Micros.of(change.changedAt()));
      sql.text(change.kind()).add(", ").text(change.id()).add(", ");
      (change.record() == null ? sql.add("NULL") : sql.text(change.record())).add("),");
    }
    return sql.endList("");
  }

  @Override
  protected Query noting(TreeMap<String, Instant> lastUse) {
    SqlText sql =
        new SqlText().add("INSERT INTO ").add(tables.accessUse()).add(" (key_id, used_at) VALUES ");
    lastUse.forEach((key, time) -> sql.add("(").text(key).add(", ").add(Micros.of(time)).add("),"));
    return sql.endList(" ON DUPLICATE KEY UPDATE used_at = GREATEST(used_at, VALUES(used_at))");
  }
}
