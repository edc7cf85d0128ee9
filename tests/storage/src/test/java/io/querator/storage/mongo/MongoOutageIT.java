package io.querator.storage.mongo;

import static io.querator.storage.Samples.claim;
import static io.querator.storage.mongo.TestMongo.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.storage.Async;
import io.querator.storage.Counting;
import io.querator.storage.CutProxy;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.ProducingOwner;
import io.querator.storage.StorageException;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PositionRange;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// A database that cannot be reached for a while: its connections are cut and refused.
@OnServer
final class MongoOutageIT {
  /// The test waits for this to expire. Every step that must succeed is repeated until it does.
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(5);

  @Test
  void losesNothingThatWasAcknowledgedAndGoesOnByItself() throws Exception {
    MongoSettings settings = TestMongo.settings(TestMongo.url(), COMMIT_TIMEOUT);
    try (CutProxy proxy = TestMongo.proxy();
        MongoPartitionStore store =
            patiently(() -> MongoPartitionStore.open(TestMongo.through(proxy, settings), null))) {
      ProducingOwner writer = new ProducingOwner(store, patiently(() -> createAndOpen(store)));
      CompletableFuture<Void> writing = Async.run(writer);
      writer.awaitMore();

      proxy.cutAll();
      assertThatThrownBy(store::databaseTime).isInstanceOf(StorageException.Unavailable.class);
      writer.awaitUnavailable();
      proxy.restore();
      writer.awaitMore();
      writer.stop();
      writing.get(2, TimeUnit.MINUTES);

      assertThat(patiently(() -> store.heads(writer.opened(), PositionRange.READY, 1_000_000)))
          .extracting(ItemHead::position)
          .containsExactlyElementsOf(writer.acknowledged());
      assertThat(patiently(() -> count(store, writer.opened())))
          .isEqualTo(writer.acknowledged().size());
    }
  }

  private static Opened createAndOpen(MongoPartitionStore store) {
    PartitionKey key = new PartitionKey(42);
    store.create(key);
    OpenResult result = store.open(Map.of(key, Epoch.NONE), claim(1)).getFirst();
    if (result instanceof OpenResult.Failed failed) {
      throw failed.cause();
    }
    return (Opened) result;
  }

  private static long count(MongoPartitionStore store, Opened partition) {
    try (Counting counting = store.count(partition, PositionRange.READY, Instant.EPOCH)) {
      return counting.await().items();
    }
  }

  @Test
  void doesNotOpenWithoutTheDatabase() throws Exception {
    MongoSettings settings = TestMongo.settings(TestMongo.url(), Duration.ofSeconds(2));
    try (CutProxy proxy = TestMongo.proxy()) {
      proxy.cutAll();
      MongoSettings cut = TestMongo.through(proxy, settings);

      assertThatThrownBy(() -> MongoPartitionStore.open(cut, null))
          .isInstanceOf(StorageException.Unavailable.class)
          .hasMessageContaining("mongodb://127.0.0.1:");
    }
  }
}
