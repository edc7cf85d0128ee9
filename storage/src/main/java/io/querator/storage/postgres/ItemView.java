package io.querator.storage.postgres;

import io.querator.storage.sql.Query;
import io.querator.storage.sql.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the view `item`, in which people can read the state, priority, tenant and group of all
/// items. Nodes never read it.
///
/// The view reads the partitions' tables through a function with dynamic SQL, so it depends on none
/// of them. Nodes of every version can therefore create and drop partitions without knowing of it.
/// It is not a numbered step of [PostgresSchema], because a role that may not create functions must
/// still be able to start a node.
final class ItemView {
  private static final Logger log = LoggerFactory.getLogger(ItemView.class);

  /// The years separate the ranges of `due_at`, see [io.querator.storage.item.ItemHead#state]:
  /// subqueues start in 148108 and end before 276000, and redriven rows are due in 294247. The
  /// interval is [io.querator.storage.item.ChainRows#MIN], which a `double` cannot hold exactly.
  private static final String SQL =
      """
      SELECT pg_advisory_xact_lock(hashtextextended('querator view ${s}', 0));
      CREATE OR REPLACE FUNCTION ${s}.partition_items(partition_name text)
        RETURNS TABLE ("position" bigint, state text, priority integer, tenant text, "group" text, kind text,
          reference text, attempts integer, created_at timestamptz, due_at timestamptz, extra jsonb)
        LANGUAGE plpgsql STABLE AS $body$
      DECLARE
        items regclass := to_regclass('${s}.' || quote_ident('q_' || partition_name));
      BEGIN
        IF items IS NOT NULL THEN
          RETURN QUERY EXECUTE format($query$
            SELECT position,
              CASE
                WHEN due_at = 'infinity' THEN 'dead'
                WHEN due_at > '290000-01-01' THEN 'redriven'
                WHEN fields #> '{chain,ending}' IS NOT NULL THEN 'kept'
                WHEN due_at >= timestamptz 'epoch' + interval '2081663827 hours 2744.505344 seconds'
                  THEN 'internal'
                WHEN due_at < '100000-01-01' AND attempts > 0 THEN 'retrying'
                WHEN due_at < '100000-01-01' THEN 'scheduled'
                ELSE 'queued' END,
              coalesce((fields ->> 'priority')::integer, 3), fields ->> 'tenant', fields ->> 'group',
              kind, reference, attempts, created_at, CASE WHEN due_at < '100000-01-01' THEN due_at END, fields
            FROM (SELECT *, convert_from(extra, 'UTF8')::jsonb AS fields FROM %s OFFSET 0) q
            WHERE fields -> 'schedule' IS NULL
          $query$, items);
        END IF;
      END $body$;
      CREATE OR REPLACE VIEW ${s}.item AS
        SELECT p.queue, p.index AS partition, f.name AS partition_name, i.*
        FROM ${s}.fence f LEFT JOIN ${s}.queue_partition p ON p.name = f.name
          CROSS JOIN LATERAL ${s}.partition_items(f.name) i
        WHERE f.dropped_at IS NULL;
      COMMENT ON VIEW ${s}.item IS 'The items of all partitions, for people. Filter by queue or partition_name'
      """;

  private final String schema;

  ItemView(Tables tables) {
    schema = tables.schema();
  }

  void ensure(Connection connection) throws SQLException {
    Query missing = Query.of("SELECT WHERE to_regclass(?) IS NULL", schema + ".item");
    if (!missing.exists(connection)) {
      return;
    }
    try {
      Query.of(SQL.replace("${s}", schema)).execute(connection);
    } catch (SQLException e) {
      if (PostgresDialect.ERRORS.meaning(e) == SqlErrors.Meaning.UNKNOWN) {
        throw e;
      }
      log.atWarn()
          .addKeyValue("view", schema + ".item")
          .addKeyValue("reason", e.getMessage())
          .log(
              "cannot create the view of items; nodes do not need it, and the next start tries again");
    }
  }
}
