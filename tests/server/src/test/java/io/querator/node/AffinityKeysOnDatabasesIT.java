package io.querator.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.querator.service.produce.AffinityHistory;
import io.querator.storage.PartitionStore;
import io.querator.storage.Seeds;
import io.querator.storage.TestMysql;
import io.querator.storage.TestPostgres;
import io.querator.storage.database.Database;
import io.querator.storage.database.DatabaseSettings;
import io.querator.storage.mongo.TestMongoServer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// [AffinityHistory] on each kind of database: groups, tenants and unique items go from partition
/// to partition as the count changes.
@Tag("long")
final class AffinityKeysOnDatabasesIT {
  private static final int STEPS = Integer.getInteger("querator.steps", 600);

  @Test
  void handsAffinityKeysOverOnPostgres() {
    TestPostgres.Database database = TestPostgres.database();
    handOver(database.jdbcUrl(), database.user(), database.password());
  }

  @ParameterizedTest
  @EnumSource
  void handsAffinityKeysOverOnMysql(TestMysql.Kind kind) {
    TestMysql.Database database = TestMysql.database(kind);
    handOver(database.url(), database.user(), database.password());
  }

  @Test
  void handsAffinityKeysOverOnMongo() {
    assumeTrue(TestMongoServer.program().isPresent(), "there is no mongod");
    try (TestMongoServer server = new TestMongoServer()) {
      handOver(server.url(), null, null);
    }
  }

  private static void handOver(String url, @Nullable String user, @Nullable String password) {
    long seed = Seeds.one();
    DatabaseSettings settings =
        new DatabaseSettings(
            "default", url, user, password, "querator", 2, Duration.ofSeconds(30), true);

    int handOvers =
        AffinityHistory.run(clock -> withClock(Database.open(settings, null), clock), seed, STEPS);

    System.out.println(handOvers + " hand-overs");
    assertThat(handOvers).as("hand-overs with -Dseed=" + seed).isPositive();
  }

  /// Times of uniqueness go by the database's clock, so that has to jump with the history's.
  private static Database withClock(Database database, InstantSource clock) {
    PartitionStore real = database.store();
    InvocationHandler calls =
        (_, method, arguments) -> {
          try {
            return switch (method.getName()) {
              case "databaseTime" -> clock.instant();
              case "created" ->
                  real.created(
                      real.databaseTime().plus(clock.instant().until((Instant) arguments[0])));
              default -> method.invoke(real, arguments);
            };
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    Object store =
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(), new Class<?>[] {PartitionStore.class}, calls);
    return new Database(
        (PartitionStore) store, database.catalogue(), database.accessLog(), database.markers());
  }
}
