package io.querator.storage.mongo;

import static io.querator.storage.Samples.claim;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.querator.storage.Async;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.OutageContract;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.ProducingOwner;
import io.querator.storage.StoppableServer;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PositionRange;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.bson.Document;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A real server that is killed, or whose primary steps down, under load.
@Order(1)
@OnServer
@Tag("long")
final class MongoServerOutageIT extends OutageContract {
  @Override
  protected StoppableServer server() {
    return new TestMongoServer();
  }

  @Override
  protected PartitionStore open(StoppableServer server, Duration commitTimeout) {
    return MongoPartitionStore.open(
        TestMongo.settings(((TestMongoServer) server).url(), commitTimeout), null);
  }

  @Test
  void losesNothingWhenThePrimaryStepsDown() throws Exception {
    try (TestMongoServer server = new TestMongoServer();
        MongoClient admin = MongoClients.create(server.url());
        PartitionStore store = open(server, Duration.ofSeconds(15))) {
      PartitionKey key = new PartitionKey(42);
      store.create(key);
      Opened first = (Opened) store.open(Map.of(key, Epoch.NONE), claim(1)).getFirst();
      ProducingOwner writer = new ProducingOwner(store, first);
      CompletableFuture<Void> writing = Async.run(writer);

      for (int i = 0; i < 3; i++) {
        writer.awaitMore();
        admin.getDatabase("admin").runCommand(Document.parse("{replSetStepDown: 1, force: true}"));
        writer.awaitMore();
      }
      writer.stop();
      writing.get(20, TimeUnit.SECONDS);

      assertThat(store.heads(writer.opened(), PositionRange.READY, 1_000_000))
          .extracting(ItemHead::position)
          .containsExactlyElementsOf(writer.acknowledged());
    }
  }
}
