package io.querator.storage.mysql;

import io.querator.storage.PartitionKey;
import io.querator.storage.ServerSetting;
import io.querator.storage.sql.Query;
import io.querator.storage.sql.UnsafeTables;

/// The qualified table names in a database, whose name must already be validated.
record Tables(String database) {
  String fence() {
    return qualified("fence");
  }

  String lease() {
    return qualified("lease");
  }

  String key() {
    return qualified("key");
  }

  String due() {
    return qualified("due");
  }

  String lowWater() {
    return qualified("low_water");
  }

  String state() {
    return qualified("state");
  }

  String queue() {
    return qualified("queue");
  }

  String access() {
    return qualified("access");
  }

  String accessUse() {
    return qualified("access_use");
  }

  String schemaVersion() {
    return qualified("schema_version");
  }

  /// The items of one partition.
  String items(PartitionKey key) {
    return qualified("q_" + key);
  }

  /// Finds those of these tables that are not in InnoDB. The database may have other tables too.
  UnsafeTables inOtherEngines() {
    String sql =
        """
        SELECT CONCAT('`', table_schema, '`.`', table_name, '`') FROM information_schema.tables
        WHERE table_schema = ? AND engine <> 'InnoDB' AND table_name REGEXP
          '^(q_[a-z2-7]{13}|fence|lease|key|due|low_water|state|queue|access|access_use|schema_version)$'
        ORDER BY 1 LIMIT 1
        """;
    return new UnsafeTables(ServerSetting.TABLE_ENGINE, Query.of(sql, database));
  }

  /// `key` is a reserved word, and a name of a database may have a `-` in it.
  private String qualified(String table) {
    return "`" + database + "`.`" + table + "`";
  }
}
