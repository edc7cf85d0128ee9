package io.querator.storage.postgres;

import io.querator.storage.PartitionKey;
import io.querator.storage.sql.FenceTable.Mark;
import io.querator.storage.sql.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Set;

/// Reads low-water marks.
final class Marks {
  private final Tables tables;

  Marks(Tables tables) {
    this.tables = tables;
  }

  /// Reads each partition's highest mark from the end of the index, which avoids dead rows.
  Map<PartitionKey, Mark> highest(Connection connection, Set<PartitionKey> keys)
      throws SQLException {
    String sql =
        """
        SELECT p.partition, timestamptz_send(clock_timestamp()), w.ready, w.not_ready
        FROM unnest(?) AS p (partition) LEFT JOIN LATERAL (
          SELECT ready, not_ready FROM %s w WHERE w.partition = p.partition
          ORDER BY w.partition DESC, w.ready DESC, w.not_ready DESC LIMIT 1) w ON true
        """
            .formatted(tables.lowWater());
    return Query.of(sql, ArrayParameter.keys(keys))
        .map(connection, Fences::key, row -> Mark.read(Times.instant(row, 2), row));
  }
}
