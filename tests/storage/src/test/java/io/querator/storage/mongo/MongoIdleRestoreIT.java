package io.querator.storage.mongo;

import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.model.Filters;
import io.querator.storage.CommitResult.Committed;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.mongo.connection.Connections;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A restore has replaced the collection of one partition, which an idle store does not poll. The
/// store must notice that before it changes anything.
@Tag("long")
@OnServer
final class MongoIdleRestoreIT {
  private static final PartitionKey RESTORED = new PartitionKey(1);
  private static final PartitionKey OTHER = new PartitionKey(2);
  private static final PartitionKey UNREGISTERED = new PartitionKey(3);

  /// With this many collections, an idle store lists all of them only every five seconds.
  private static final int COLLECTIONS = 100;

  @AutoClose private MongoPartitionStore store;
  @AutoClose private Connections connections;
  private Collections raw;
  private Opened opened;

  @BeforeEach
  void beginRestore() {
    MongoSettings settings = TestMongo.settings();
    store = MongoPartitionStore.open(settings, null);
    connections = new Connections(settings, null);
    raw = connections.collections(connections.server(), collection -> collection);
    for (int i = 0; i < COLLECTIONS; i++) {
      raw.items(new PartitionKey(100 + i)).insert(List.of(new BsonDocument()));
    }
    store.create(RESTORED);
    store.create(OTHER);
    opened = (Opened) store.open(Map.of(RESTORED, Epoch.NONE), claim(1)).getFirst();
    KeyEntry key = new KeyEntry(KeyHash.of('k', "a"), 1, KeyHash.of('r', ""), 1, 1);
    assertThat(store.commit(List.of(batch(opened).keys(key).build())).getFirst())
        .isInstanceOf(Committed.class);
    List<BsonDocument> backup = raw.items(RESTORED).list(Query.of(Filters.empty()));

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          var _ = store.databaseTime(); // This polls the collections.
          return store.isIdle();
        });
    raw.drop(Ids.collection(RESTORED));
    raw.items(RESTORED).insert(backup);
  }

  @Test
  void createsNoPartition() {
    assertThatThrownBy(() -> store.create(UNREGISTERED)).hasMessageContaining("is being restored");
    assertThat(connections.uuids(null)).doesNotContainKey(Ids.collection(UNREGISTERED));
  }

  @Test
  void dropsNoPartition() {
    assertThatThrownBy(() -> store.drop(OTHER)).hasMessageContaining("is being restored");
    assertThat(raw.partition().list(Query.of(Filters.exists("dropped_at")))).isEmpty();
  }

  @Test
  void dropsNoCollectionThatIsBeingLoaded() {
    raw.items(UNREGISTERED).insert(List.of(new BsonDocument()));

    assertThatThrownBy(() -> store.created(Instant.now()))
        .hasMessageContaining("is being restored");
    assertThat(connections.uuids(null)).containsKey(Ids.collection(UNREGISTERED));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void prunesNoKeys(boolean isLogLoaded) {
    if (!isLogLoaded) {
      raw.items(RESTORED).delete(Ids.allLog());
    }

    store.pruneKeys(opened, 2);

    assertThat(raw.items(RESTORED).list(Query.of(Filters.exists("hash")))).hasSize(1);
  }
}
