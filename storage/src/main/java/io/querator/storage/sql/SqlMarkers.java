package io.querator.storage.sql;

import io.querator.storage.Markers;
import java.nio.ByteBuffer;

/// Keeps markers in the `state` table, under partition 0 and kind 0. No partition's records have
/// that kind, so no partition reads them. Thread-safe.
public final class SqlMarkers implements Markers {
  private final ConnectionPool pool;
  private final String insert;
  private final String update;
  private final String select;
  private final String delete;

  /// @param table the qualified name of the `state` table
  /// @param partition the name of its partition column in this dialect
  /// @param key the name of its key column in this dialect
  public SqlMarkers(ConnectionPool pool, String table, String partition, String key) {
    this.pool = pool;
    String all = partition + " = 0 AND kind = 0";
    String one = all + " AND " + key + " = ?";
    insert =
        "INSERT INTO %s (%s, kind, %s, value) VALUES (0, 0, ?, ?)".formatted(table, partition, key);
    update = "UPDATE %s SET value = ? WHERE %s AND value BETWEEN ? AND ?".formatted(table, one);
    select = "SELECT 1 FROM %s WHERE %s AND value >= ?".formatted(table, one);
    delete = "DELETE FROM %s WHERE %s AND value < ?".formatted(table, all);
  }

  @Override
  public void add(Marker marker) {
    Query query = Query.of(insert, marker.id().toString(), bytes(marker.millis()));
    pool.once("write a marker", query::update);
  }

  @Override
  public boolean advance(Marker last, long millis) {
    Query query =
        Query.of(update, bytes(millis), last.id().toString(), bytes(last.millis()), bytes(millis));
    return pool.once("write a marker", query::update) == 1;
  }

  @Override
  public boolean contains(Marker marker) {
    Query query = Query.of(select, marker.id().toString(), bytes(marker.millis()));
    return pool.repeatable("read a marker", query::exists);
  }

  @Override
  public void deleteBefore(long millis) {
    pool.repeatable("delete old markers", Query.of(delete, bytes(millis))::update);
  }

  /// Big-endian bytes of positive numbers sort as the numbers do.
  private static byte[] bytes(long millis) {
    return ByteBuffer.allocate(Long.BYTES).putLong(Math.max(0, millis)).array();
  }
}
