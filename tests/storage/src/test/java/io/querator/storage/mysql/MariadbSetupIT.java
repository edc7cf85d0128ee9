package io.querator.storage.mysql;

import io.querator.storage.TestMysql;
import io.querator.storage.TestMysql.Kind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.ResourceLock;

@ResourceLock(TestMysql.MARIADB_SETTINGS)
@Tag("long")
final class MariadbSetupIT extends MysqlSetupSuite {
  MariadbSetupIT() {
    super(Kind.MARIADB);
  }
}
