package io.querator.storage.mongo;

import static io.querator.storage.Samples.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.storage.CutProxy;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.TestServerCopy;
import io.querator.storage.mongo.connection.Connections;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The database's address begins to lead to another server, into which a dump was restored. All of
/// its collections have new UUIDs.
@OnServer
final class MongoReplacedServerIT {
  private static final PartitionKey KEY = new PartitionKey(1);
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /// Runs once, before the next request to the partition's collection.
  private final AtomicReference<Runnable> beforeRequest = new AtomicReference<>(() -> {});

  @Test
  @Tag("long")
  void staysUsableIfTwoCallsFindTheNewServerAtOnce() throws IOException {
    try (TestMongoServer original = new TestMongoServer();
        CutProxy proxy = CutProxy.before(original.url())) {
      String url = proxy.through(original.url()) + "?directConnection=true";
      MongoSettings settings = TestMongo.settings(url, PATIENCE);
      try (MongoPartitionStore store = store(settings)) {
        store.create(KEY);
        Opened opened = (Opened) store.open(Map.of(KEY, Epoch.NONE), claim(1)).getFirst();
        String database = settings.usedDatabase();
        try (TestServerCopy copy = TestServerCopy.of(original, database, List.of())) {
          proxy.redirect(copy.port());
          await().atMost(PATIENCE).until(() -> !store.server().equals(opened.server()));

          // The reopening reads the collection between listing the UUIDs and comparing them.
          beforeRequest.set(() -> assertThat(store.catalogue().queue("mail")).isEmpty());

          assertThat(store.reopen(opened)).isInstanceOf(Opened.class);
          assertThat(store.catalogue().queues()).isEmpty();
        }
      }
    }
  }

  /// Returns a store without background work, so that only the test's thread sends requests.
  private MongoPartitionStore store(MongoSettings settings) {
    StoreDependencies real = StoreDependencies.real();
    Connections connections = new Connections(settings, null);
    return new MongoPartitionStore(
        settings,
        new StoreDependencies(
            _ -> {},
            new Semaphore(1),
            real.nanoTime(),
            real.pause(),
            collection -> {
              if (collection.getNamespace().getCollectionName().equals(Ids.collection(KEY))) {
                beforeRequest.getAndSet(() -> {}).run();
              }
              return collection;
            },
            real.trimEvery(),
            real.partBytes()),
        connections,
        connections.server());
  }
}
