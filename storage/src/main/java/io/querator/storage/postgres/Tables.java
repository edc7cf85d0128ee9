package io.querator.storage.postgres;

import io.querator.storage.PartitionKey;
import io.querator.storage.ServerSetting;
import io.querator.storage.sql.Query;
import io.querator.storage.sql.UnsafeTables;

/// The qualified table names in a schema, whose name must already be validated.
record Tables(String schema) {
  private static final String ITEMS_PREFIX = "q_";

  String fence() {
    return schema + ".fence";
  }

  String lease() {
    return schema + ".lease";
  }

  String key() {
    return schema + ".key";
  }

  String lowWater() {
    return schema + ".low_water";
  }

  String state() {
    return schema + ".state";
  }

  String queue() {
    return schema + ".queue";
  }

  String access() {
    return schema + ".access";
  }

  String accessUse() {
    return schema + ".access_use";
  }

  String schemaVersion() {
    return schema + ".schema_version";
  }

  /// The items of one partition.
  String items(PartitionKey key) {
    return itemsPrefix() + key;
  }

  /// What comes before a partition's name in the name of its table.
  String itemsPrefix() {
    return schema + "." + ITEMS_PREFIX;
  }

  /// The items of one partition, without the schema.
  static String itemsName(PartitionKey key) {
    return ITEMS_PREFIX + key;
  }

  /// Finds those of these tables that are unlogged. The schema may have other tables too.
  UnsafeTables unlogged() {
    String sql =
        """
        SELECT nspname || '.' || relname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
        WHERE nspname = ? AND relpersistence = 'u'
          AND relname ~ '^(q_[a-z2-7]{13}|fence|lease|key|low_water|state|queue|access|access_use|schema_version)$'
        ORDER BY 1 LIMIT 1
        """;
    return new UnsafeTables(ServerSetting.UNLOGGED_TABLE, Query.of(sql, schema));
  }
}
