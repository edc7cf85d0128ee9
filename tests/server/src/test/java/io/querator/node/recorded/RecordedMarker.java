package io.querator.node.recorded;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.Markers.Marker;
import io.querator.storage.TestPorts;
import io.querator.storage.database.Database;
import io.querator.storage.database.DatabaseSettings;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The marker by which a released node proves that it uses the cluster's database. If this build
/// could not read it, the two versions would report different databases during an upgrade.
final class RecordedMarker {
  /// A row of partition 0 and kind 0, or a MongoDB document, up to the marker's id.
  private static final Pattern ID =
      Pattern.compile("(?:\\(E?'0', E?'0', E?'|\"marker:)([0-9a-f-]{36})");

  private RecordedMarker() {}

  /// The flags for a cluster of one node, because a node without seed nodes writes no marker.
  static List<String> flags() {
    return List.of(
        "--name=a",
        "--cluster-seeds=a=127.0.0.1:" + TestPorts.reserve(),
        "--cluster-secret=the secret of the recordings",
        "--cluster-lease=10s");
  }

  /// Checks that this build finds the marker, with about the time of the recording.
  static void assertFound(Recording recording, TextDatabase database) {
    List<UUID> ids =
        recording.rows().stream()
            .flatMap(row -> ID.matcher(row).results())
            .map(found -> UUID.fromString(found.group(1)))
            .toList();
    assertThat(ids).hasSize(1);
    long before = recording.madeAt().minusSeconds(60).toEpochMilli();
    long after = recording.madeAt().plusSeconds(60).toEpochMilli();

    try (Database open = Database.open(settings(database), null)) {
      assertThat(open.markers().contains(new Marker(ids.getFirst(), before))).isTrue();
      assertThat(open.markers().contains(new Marker(ids.getFirst(), after))).isFalse();
    }
  }

  private static DatabaseSettings settings(TextDatabase database) {
    return new DatabaseSettings(
        "test",
        requireNonNull(setting(database, "url")),
        setting(database, "user"),
        setting(database, "password"),
        "querator",
        1,
        Duration.ofMinutes(1),
        true);
  }

  private static @Nullable String setting(TextDatabase database, String name) {
    String prefix = "--storages-0-" + name + "=";
    return database.flags().stream()
        .filter(flag -> flag.startsWith(prefix))
        .map(flag -> flag.substring(prefix.length()))
        .findAny()
        .orElse(null);
  }
}
