package io.querator.storage.postgres;

import io.querator.storage.Batch;
import io.querator.storage.item.ItemAttributes;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.Move;
import java.sql.SQLException;
import java.util.List;

/// How a [TurnStatement] moves rows. Both methods leave the same rows behind, and define the CTE
/// `o`, which has one row for each row that was found. In the SQL, `m` is the stored row, and `t`
/// has the values of its [Move].
enum MoveMethod {
  /// Deletes the rows and inserts them again. This is faster for small rows, because all rows are
  /// found in one pass over the index.
  COPY,

  /// Updates the primary key of each row. This is faster for large rows. PostgreSQL stores a large
  /// value outside its row (TOAST), and an update does not write that value again.
  UPDATE;

  /// The size from which PostgreSQL stores values outside their row, as [ItemTable] sets it.
  private static final long LARGE_ROW_BYTES = 4_080;

  private static final String ARRAYS = TurnStatement.columns(9);
  private static final String NAMES =
      "source, position, placed_at, due_at, attempts, source_id, expire_at, noted, releases";

  /// The value of `t.releases` that says that `t.noted` is already merged with [Move#stored]. A
  /// large `extra` was read without its attributes, so it is merged again, which adds nothing else.
  static final int MERGED = 0;

  /// Merges `extra` as [ItemExtra#addTo] does. For a row without one, no JSON is parsed. The cast
  /// of the type's name fails on purpose, because the merge would alter a value that is not an
  /// object.
  private static final String EXTRA =
      """
      CASE WHEN t.noted IS NULL OR m.extra IS NULL OR t.releases = %s AND octet_length(m.extra) <= %s THEN coalesce(t.noted, m.extra) ELSE (
          SELECT convert_to((j.noted || CASE jsonb_typeof(j.stored) WHEN 'object' THEN j.stored
            ELSE to_jsonb(jsonb_typeof(j.stored)::integer) END || (j.noted - '{%s}'::text[])
            || CASE WHEN t.releases IS NULL THEN '{}' ELSE jsonb_build_object('releases',
              t.releases + coalesce((j.stored ->> 'releases')::integer, 0)) END)::text, 'UTF8')
          FROM (SELECT convert_from(t.noted, 'UTF8')::jsonb, convert_from(m.extra, 'UTF8')::jsonb OFFSET 0)
            AS j (noted, stored)) END\
      """
          .formatted(
              MERGED, ItemAttributes.SMALL_EXTRA_BYTES, String.join(",", ItemExtra.SET_ONCE));

  /// A full join is never a nested loop. The planner would choose one for a table that was nearly
  /// empty when it was analyzed, and the time would then grow with the square of the moves. The
  /// `coalesce` keeps the planner from reducing the join to an inner join.
  private static final String COPY_ROWS =
      """
      o AS (DELETE FROM %%1$s USING f WHERE position = ANY (?) RETURNING 1), \
      r AS (INSERT INTO %%1$s (%s) \
      SELECT t.position, t.placed_at, m.created_at, coalesce(t.expire_at, m.expire_at), t.due_at, t.attempts,
        m.max_attempts, coalesce(t.source_id, m.source_id), m.kind, m.reference, m.encoding, m.payload,
        %s
      FROM (SELECT * FROM %%1$s WHERE position = ANY (?) AND EXISTS (SELECT FROM f)) m
      FULL JOIN (SELECT %s)
        AS t (%s)
        ON t.source = m.position WHERE coalesce(t.source = m.position, false))\
      """
          .formatted(TurnStatement.COLUMNS, EXTRA, ARRAYS, NAMES);

  /// `BETWEEN` rules out hash and merge joins, and [Session] disables sequential scans, so each row
  /// is looked up in the primary key whatever the planner knows about the table.
  private static final String UPDATE_ROWS =
      """
      o AS (UPDATE %%s m SET position = t.position, placed_at = t.placed_at, due_at = t.due_at,
        expire_at = coalesce(t.expire_at, m.expire_at), attempts = t.attempts,
        source_id = coalesce(t.source_id, m.source_id), extra = %s
      FROM (SELECT %s FROM f) AS t (%s)
      WHERE m.position BETWEEN t.source AND t.source RETURNING 1)\
      """
          .formatted(EXTRA, ARRAYS, NAMES);

  /// Returns the faster method for the average size of the batch's moved rows.
  static MoveMethod fasterFor(Batch batch) {
    return batch.movedBytes() > LARGE_ROW_BYTES * batch.moves().size() ? UPDATE : COPY;
  }

  /// @param items the name of the partition's table
  String sql(String items) {
    return switch (this) {
      case COPY -> COPY_ROWS.formatted(items);
      case UPDATE -> UPDATE_ROWS.formatted(items);
    };
  }

  void bind(Parameters parameters, List<Move> moves) throws SQLException {
    ArrayParameter from = ArrayParameter.int8(moves.stream().mapToLong(Move::from).toArray());
    if (this == COPY) {
      parameters.add(from).add(from); // The delete and the select each search for the rows.
    }
    TurnArrays.addMoves(parameters.add(from), moves);
  }
}
