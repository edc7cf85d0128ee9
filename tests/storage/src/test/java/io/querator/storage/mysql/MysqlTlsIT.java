package io.querator.storage.mysql;

import io.querator.storage.TestMysql.Kind;
import org.junit.jupiter.api.Tag;

@Tag("long")
final class MysqlTlsIT extends MysqlTlsSuite {
  MysqlTlsIT() {
    super(Kind.MYSQL);
  }
}
