package io.querator.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.Markers.Marker;
import io.querator.storage.database.Database;
import io.querator.storage.database.DatabaseSettings;
import io.querator.storage.memory.MemoryMarkers;
import io.querator.storage.mongo.TestMongo;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class MarkersIT {
  @Test
  void inMemory() {
    check(new MemoryMarkers());
  }

  @Test
  void onPostgres() {
    TestPostgres.Database database = TestPostgres.database();
    check(database.jdbcUrl(), database.user(), database.password());
  }

  @ParameterizedTest
  @EnumSource
  void onMysql(TestMysql.Kind kind) {
    TestMysql.Database database = TestMysql.database(kind);
    check(database.url(), database.user(), database.password());
  }

  @Test
  void onMongo() {
    check(TestMongo.databaseUrl(), null, null);
  }

  private static void check(String url, @Nullable String user, @Nullable String password) {
    DatabaseSettings settings =
        new DatabaseSettings(
            "test", url, user, password, "querator", 1, Duration.ofMinutes(1), true);
    try (Database database = Database.open(settings, null)) {
      check(database.markers());
    }
  }

  /// The times cross the borders at which signed or little-endian bytes would sort wrongly.
  private static void check(Markers markers) {
    UUID id = UUID.randomUUID();
    Marker old = new Marker(UUID.randomUUID(), 255);
    markers.add(old);
    assertThat(markers.advance(new Marker(id, 127), 256)).isFalse();

    markers.add(new Marker(id, 127));
    assertThat(markers.contains(new Marker(id, 128))).isFalse();
    assertThat(markers.advance(new Marker(id, 128), 256)).as("after a lost write").isFalse();
    assertThat(markers.advance(new Marker(id, 127), 256)).isTrue();
    assertThat(markers.advance(new Marker(id, 127), 256)).as("a repeated write").isTrue();
    assertThat(markers.advance(new Marker(id, 127), 200)).as("a late write").isFalse();
    assertThat(markers.contains(new Marker(id, 128))).isTrue();

    markers.deleteBefore(256);
    assertThat(markers.contains(old)).isFalse();
    assertThat(markers.contains(new Marker(id, 256))).isTrue();
  }
}
