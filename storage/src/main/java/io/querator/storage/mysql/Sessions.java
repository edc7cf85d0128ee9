package io.querator.storage.mysql;

import io.querator.storage.PartitionKey;
import io.querator.storage.sql.Query;
import io.querator.storage.sql.SqlPartitionStore;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.random.RandomGenerator;

/// Labels a store's sessions. Each session that writes turns holds a user-level lock named after
/// its store and lane. A fence row names the owning store, so a blocked takeover can find and kill
/// that store's sessions. Unlike InnoDB's lock tables, this needs no privilege as long as all
/// sessions use the same account.
///
/// @param store a random id of one store in one process
/// @param lanes the store's number of lanes
record Sessions(String store, int lanes) {
  /// The maximum number of sessions per lane, including dead ones that the server has not noticed.
  static final int SLOTS = 16;

  private static final String PREFIX = "querator/";

  static Sessions random(int lanes) {
    long bits = RandomGenerator.getDefault().nextLong();
    return new Sessions(HexFormat.of().toHexDigits(bits), lanes);
  }

  /// The inverse of [#toString].
  static Sessions parse(String text) {
    int slash = text.indexOf('/');
    return new Sessions(text.substring(0, slash), Integer.parseInt(text.substring(slash + 1)));
  }

  /// Which lane writes a partition.
  int lane(PartitionKey key) {
    return SqlPartitionStore.lane(key, lanes);
  }

  /// The number of the lane on which any partition may wait for a lock.
  int sideLane() {
    return lanes;
  }

  /// The name of the lock of a session.
  String lock(int lane, int slot) {
    return PREFIX + store + "/" + lane + "/" + slot;
  }

  /// Labels a session by acquiring a free lock of its lane.
  ///
  /// @throws SQLException if all locks of the lane are taken
  void claim(Connection connection, int lane) throws SQLException {
    for (int slot = 0; slot < SLOTS; slot++) {
      if (Query.of("SELECT GET_LOCK(?, 0)", lock(lane, slot))
              .single(connection, row -> row.getInt(1))
          == 1) {
        return;
      }
    }
    throw new SQLException(
        "the server still has " + SLOTS + " sessions of lane " + lane + " of this store", "08004");
  }

  @Override
  public String toString() {
    return store + "/" + lanes;
  }
}
