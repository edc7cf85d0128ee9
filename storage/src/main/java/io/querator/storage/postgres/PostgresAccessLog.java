package io.querator.storage.postgres;

import io.querator.storage.AccessChange;
import io.querator.storage.Micros;
import io.querator.storage.sql.ConnectionPool;
import io.querator.storage.sql.Query;
import io.querator.storage.sql.SqlAccessLog;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;

/// Keeps the access data in PostgreSQL. Safe for use by many threads.
final class PostgresAccessLog extends SqlAccessLog {
  private final Tables tables;

  PostgresAccessLog(Tables tables, ConnectionPool pool) {
    super(pool, Times.COLUMNS, new Names(tables.access(), tables.accessUse()));
    this.tables = tables;
  }

  @Override
  protected Query adding(List<AccessChange> changes) {
    String sql =
        """
        INSERT INTO %s (revision, kind, id, record, changed_at)
        SELECT u.* FROM unnest(?, ?, ?, ?, ?) AS u
        """
            .formatted(tables.access());
    int size = changes.size();
    var revisions = new ArrayParameter(ArrayParameter.Element.INT8, size);
    var kinds = new ArrayParameter(ArrayParameter.Element.TEXT, size);
    var ids = new ArrayParameter(ArrayParameter.Element.TEXT, size);
    var records = new ArrayParameter(ArrayParameter.Element.TEXT, size);
    var times = new ArrayParameter(ArrayParameter.Element.TIMESTAMPTZ, size);
    for (AccessChange change : changes) {
      revisions.add(change.revision());
      kinds.add(change.kind());
      ids.add(change.id());
      if (change.record() == null) {
        records.addNull();
      } else {
        records.add(change.record());
      }
      times.add(Times.binary(Micros.of(change.changedAt())));
    }
    return Query.of(sql, revisions, kinds, ids, records, times);
  }

  @Override
  protected Query noting(TreeMap<String, Instant> lastUse) {
    String sql =
        """
        INSERT INTO %s AS u (key_id, used_at) SELECT n.* FROM unnest(?, ?) AS n
        ON CONFLICT (key_id) DO UPDATE SET used_at = GREATEST(u.used_at, excluded.used_at)
        """
            .formatted(tables.accessUse());
    var times = new ArrayParameter(ArrayParameter.Element.TIMESTAMPTZ, lastUse.size());
    lastUse.values().forEach(time -> times.add(Times.binary(Micros.of(time))));
    return Query.of(sql, ArrayParameter.text(lastUse.keySet()), times);
  }
}
