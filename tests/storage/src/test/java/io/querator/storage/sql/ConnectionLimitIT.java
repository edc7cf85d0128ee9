package io.querator.storage.sql;

import static io.querator.storage.Samples.claim;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.Async;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.ProducingOwner;
import io.querator.storage.TestMysql;
import io.querator.storage.TestPostgres;
import io.querator.storage.item.PositionRange;
import io.querator.storage.mysql.MysqlPartitionStore;
import io.querator.storage.mysql.MysqlSettings;
import io.querator.storage.postgres.PostgresPartitionStore;
import io.querator.storage.postgres.PostgresSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A database user that may open fewer connections than the store has lanes.
@Tag("long")
final class ConnectionLimitIT {
  private static final int CONNECTIONS = 3;
  private static final int LANES = 4;
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(30);

  private final String user = "limited_" + UUID.randomUUID().toString().substring(0, 8);

  @Test
  void servesEveryPartitionOnPostgres() throws SQLException {
    TestPostgres.Database database = TestPostgres.database();
    try (Connection connection = database.connect();
        Statement sql = connection.createStatement()) {
      sql.execute(
          "CREATE ROLE %s LOGIN PASSWORD 'secret' CONNECTION LIMIT %d"
              .formatted(user, CONNECTIONS));
      sql.execute("GRANT CREATE ON DATABASE %s TO %s".formatted(connection.getCatalog(), user));
    }
    PostgresSettings settings =
        new PostgresSettings(
            "test", database.jdbcUrl(), user, "secret", "querator", LANES, COMMIT_TIMEOUT, true);

    try (PartitionStore store = PostgresPartitionStore.open(settings, null)) {
      assertServesEveryPartition(store);
    }
  }

  @ParameterizedTest
  @EnumSource
  void servesEveryPartitionOn(TestMysql.Kind kind) throws SQLException {
    TestMysql.Database database = TestMysql.changeableDatabase(kind);
    try (Connection connection = database.connect();
        Statement sql = connection.createStatement()) {
      sql.execute(
          "CREATE USER %s IDENTIFIED BY 'secret' WITH MAX_USER_CONNECTIONS %d"
              .formatted(user, CONNECTIONS));
      sql.execute("GRANT ALL ON %s.* TO %s".formatted(database.name(), user));
    }
    MysqlSettings settings =
        new MysqlSettings(
            "test", database.url(), user, "secret", "querator", LANES, COMMIT_TIMEOUT);

    try (PartitionStore store = MysqlPartitionStore.open(settings, null)) {
      assertServesEveryPartition(store);
    }
  }

  private static void assertServesEveryPartition(PartitionStore store) {
    List<ProducingOwner> owners = new ArrayList<>();
    for (int bits = 0; bits < 2 * LANES; bits++) {
      PartitionKey key = new PartitionKey(bits);
      store.create(key);
      Opened opened = (Opened) store.open(Map.of(key, Epoch.NONE), claim(1)).getFirst();
      owners.add(new ProducingOwner(store, opened));
    }

    List<CompletableFuture<Void>> writing = owners.stream().map(Async::run).toList();
    try {
      for (ProducingOwner owner : owners) {
        owner.awaitMore();
        assertThat(store.databaseTime()).isNotNull();
      }
    } finally {
      owners.forEach(ProducingOwner::stop);
    }
    writing.forEach(CompletableFuture::join);

    for (ProducingOwner owner : owners) {
      assertThat(store.heads(owner.opened(), PositionRange.READY, Integer.MAX_VALUE))
          .hasSameSizeAs(owner.acknowledged());
    }
  }
}
