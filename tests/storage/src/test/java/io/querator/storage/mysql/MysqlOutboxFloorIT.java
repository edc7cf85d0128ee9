package io.querator.storage.mysql;

import io.querator.storage.TestMysql;
import io.querator.storage.outbox.OutboxDdl;
import io.querator.storage.sql.OutboxDialect;
import io.querator.storage.sql.OutboxFloorContract;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

@ParameterizedClass
@EnumSource(TestMysql.Kind.class)
@Tag("long")
final class MysqlOutboxFloorIT extends OutboxFloorContract {
  private final TestMysql.Database database;

  MysqlOutboxFloorIT(TestMysql.Kind kind) {
    database = TestMysql.database(kind);
  }

  @Override
  protected Connection connect() throws SQLException {
    return database.connect();
  }

  @Override
  protected OutboxDdl ddl() {
    return OutboxDdl.MYSQL;
  }

  @Override
  protected OutboxDialect dialect() {
    return new MysqlOutbox(NAME, () -> nanos);
  }
}
