package io.querator.storage.mongo;

import static io.querator.storage.Samples.NOW;
import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.claim;
import static io.querator.storage.Samples.item;
import static io.querator.storage.Samples.puts;
import static io.querator.storage.Samples.scheduled;
import static io.querator.storage.Samples.state;
import static io.querator.storage.Samples.states;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.model.Filters;
import io.querator.storage.Batch;
import io.querator.storage.CommitResult.Committed;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.PositionRange;
import io.querator.storage.mongo.connection.Connections;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A turn commits after a read has begun, but before its query reaches the server.
@OnServer
final class MongoOvertakenReadIT {
  private final Queue<Runnable> background = new ConcurrentLinkedQueue<>();
  private final ThreadLocal<Runnable> beforeNextRequest = new ThreadLocal<>();

  @AutoClose private MongoPartitionStore store;
  private Opened opened;
  private Documents raw;

  @BeforeEach
  void open() {
    MongoSettings settings = TestMongo.settings();
    StoreDependencies real = StoreDependencies.real();
    StoreDependencies stepped =
        new StoreDependencies(
            background::add,
            real.cleaning(),
            real.nanoTime(),
            real.pause(),
            collection -> {
              Runnable action = beforeNextRequest.get();
              beforeNextRequest.remove();
              if (action != null) {
                action.run();
              }
              return collection;
            },
            real.trimEvery(),
            real.partBytes());
    Connections connections = new Connections(settings, null);
    store = new MongoPartitionStore(settings, stepped, connections, connections.server());
    PartitionKey key = PartitionKey.random(new Random());
    store.create(key);
    raw = TestMongo.raw(settings, key);
    opened = (Opened) store.open(Map.of(key, Epoch.NONE), claim(1)).getFirst();
  }

  private void commitAndCleanUp(Batch batch) {
    assertThat(store.commit(List.of(batch)).getFirst()).isInstanceOf(Committed.class);
    runBackground();
  }

  private void runBackground() {
    for (Runnable work = background.poll(); work != null; work = background.poll()) {
      work.run();
    }
  }

  private static KeyEntry kept(KeyHash hash) {
    return new KeyEntry(hash, KeyEntry.KEPT, KeyHash.of('r', ""), 1, 1);
  }

  @Test
  void findsAKeyThatIsReplacedByItsTwin() {
    KeyHash hash = KeyHash.of('k', "join");
    Set<KeyHash> both = Set.of(hash, hash.twin());
    commitAndCleanUp(batch(opened).keys(kept(hash)).build());
    beforeNextRequest.set(
        () -> commitAndCleanUp(batch(opened).removedKeys(hash).keys(kept(hash.twin())).build()));

    assertThat(store.keys(opened, both, KeyEntry.KEPT)).containsOnlyKeys(hash);

    assertThat(store.keys(opened, both, KeyEntry.KEPT)).containsOnlyKeys(hash.twin());
    runBackground();
    assertThat(raw.list(Query.of(Filters.exists("hash")))).hasSize(1);
  }

  @Test
  void findsAKeyThatIsReplacedAfterThePartitionWasOpenedAgain() {
    KeyHash hash = KeyHash.of('k', "join");
    commitAndCleanUp(batch(opened).keys(kept(hash)).build());
    beforeNextRequest.set(() -> {
      Opened next = (Opened) store.open(Map.of(opened.key(), Epoch.NONE), claim(2)).getFirst();
      commitAndCleanUp(batch(next).removedKeys(hash).keys(kept(hash.twin())).build());
    });

    assertThat(store.keys(opened, Set.of(hash, hash.twin()), KeyEntry.KEPT))
        .containsOnlyKeys(hash.twin());
  }

  @Test
  void doesNotFollowItemsThatAreProducedDuringARead() {
    beforeNextRequest.set(() -> produceBeforeEachRequest(1));

    assertThat(store.heads(opened, new PositionRange(Long.MIN_VALUE, Long.MAX_VALUE), 1)).isEmpty();
  }

  private void produceBeforeEachRequest(int request) {
    assertThat(request).as("requests of one read").isLessThanOrEqualTo(2);
    commitAndCleanUp(
        batch(opened)
            .items(item(opened, 2L * request), scheduled(opened, 2L * request + 1, NOW))
            .build());
    beforeNextRequest.set(() -> produceBeforeEachRequest(request + 1));
  }

  @Test
  void listsAStateRecordThatIsReplaced() {
    commitAndCleanUp(batch(opened).state(puts(state("a", "old"))).build());
    beforeNextRequest.set(
        () -> commitAndCleanUp(batch(opened).state(puts(state("a", "new"))).build()));

    assertThat(states(store, opened)).containsExactly(state("a", "old"));

    assertThat(states(store, opened)).containsExactly(state("a", "new"));
  }
}
