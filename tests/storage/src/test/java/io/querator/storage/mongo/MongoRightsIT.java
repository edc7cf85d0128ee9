package io.querator.storage.mongo;

import static io.querator.storage.Samples.NOW;
import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.claim;
import static io.querator.storage.Samples.item;
import static io.querator.storage.Samples.lease;
import static io.querator.storage.Samples.positions;
import static io.querator.storage.Samples.scheduled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.querator.storage.CommitResult.Committed;
import io.querator.storage.Counting;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.item.PositionRange;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.bson.Document;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A server that asks for a password: the rights that the page for operators names are enough.
@OnServer
final class MongoRightsIT {
  @AutoClose private static TestMongoServer server;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    Path key = Files.writeString(folder.resolve("key"), "secretOfTheMembers");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    server = new TestMongoServer("--auth", "--keyFile=" + key);
    run(server.url(), "{createUser: 'root', pwd: 'secret', roles: ['root']}");
    run(
        server.url().replace("//", "//root:secret@"),
        """
        {createRole: 'queue', roles: [], privileges: [{resource: {db: 'querator', collection: ''},
          actions: ['find', 'insert', 'update', 'remove', 'createCollection', 'createIndex',
            'dropCollection', 'listCollections']}]}\
        """,
        "{createUser: 'least', pwd: 'a/b?c', roles: ['queue']}",
        """
        {createUser: 'simple', pwd: 'a/b?c', roles: [{role: 'readWrite', db: 'querator'}]}\
        """);
  }

  private static void run(String url, String... commands) {
    try (MongoClient client = MongoClients.create(url)) {
      for (String command : commands) {
        client.getDatabase("admin").runCommand(Document.parse(command));
      }
    }
  }

  private static MongoPartitionStore open(String user, String password) {
    return MongoPartitionStore.open(
        new MongoSettings(
            "test", server.url(), user, password, "querator", 8, Duration.ofSeconds(10)),
        null);
  }

  /// A store in its life does all that it ever does.
  @ParameterizedTest
  @ValueSource(strings = {"simple", "least"})
  void theRightsThatAreNamedAreEnough(String user) {
    try (MongoPartitionStore store = open(user, "a/b?c")) {
      PartitionKey key = PartitionKey.random(new Random());
      store.create(key);
      Opened opened = (Opened) store.open(Map.of(key, Epoch.NONE), claim(1)).getFirst();

      assertThat(
              store.commit(
                  List.of(
                      batch(opened)
                          .items(scheduled(opened, 1, NOW), item(opened, 2))
                          .leases(lease(opened, 3, positions(opened, 2, 2)))
                          .keys(new KeyEntry(KeyHash.of('k', "a"), 5, KeyHash.of('r', ""), 1, 1))
                          .build())))
          .hasOnlyElementsOfType(Committed.class);

      try (Counting counting = store.count(opened, PositionRange.READY, Instant.EPOCH)) {
        assertThat(counting.await().items()).isEqualTo(1);
      }
      store.pruneKeys(opened, 6);
      assertThat(store.catalogue().queues()).isEmpty();
      assertThat(store.created(store.databaseTime().plusSeconds(1))).contains(key);
      store.drop(key);
    }
  }

  @Test
  void keepsItsOpenPartitionsWhenThePasswordChanges() {
    String root = server.url().replace("//", "//root:secret@");
    run(root, "{createUser: 'rotated', pwd: 'old', roles: ['queue']}");
    AtomicReference<String> password = new AtomicReference<>("old");
    MongoSettings settings =
        new MongoSettings(
            "test", server.url(), "rotated", "querator", 8, Duration.ofSeconds(30), password::get);
    try (MongoPartitionStore store = MongoPartitionStore.open(settings, null)) {
      PartitionKey key = PartitionKey.random(new Random());
      store.create(key);
      Opened opened = (Opened) store.open(Map.of(key, Epoch.NONE), claim(1)).getFirst();

      // Dropping a user also logs out its sessions.
      run(root, "{dropUser: 'rotated'}", "{createUser: 'rotated', pwd: 'new', roles: ['queue']}");
      password.set("new");
      var _ = store.databaseTime();

      assertThat(store.commit(List.of(batch(opened).items(item(opened, 1)).build())))
          .singleElement()
          .isInstanceOf(Committed.class);
      store.drop(key);
    }
  }

  @Test
  void saysThatThePasswordIsWrong() {
    assertThatThrownBy(() -> open("simple", "wrong"))
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageContaining("authSource in the url names the database that knows the user");
  }
}
