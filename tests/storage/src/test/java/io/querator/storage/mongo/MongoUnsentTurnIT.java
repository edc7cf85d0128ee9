package io.querator.storage.mongo;

import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.claim;
import static io.querator.storage.Samples.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.MongoTimeoutException;
import io.querator.storage.CommitResult;
import io.querator.storage.CommitResult.Committed;
import io.querator.storage.CommitResult.NotCommitted;
import io.querator.storage.CommitResult.Unavailable;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.mongo.connection.Connections;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The driver finds no connection for a turn, or for the last command of a large turn.
@OnServer
final class MongoUnsentTurnIT {
  private final MongoSettings settings = TestMongo.settings();
  private final AtomicLong nanosSkipped = new AtomicLong();
  private final ThreadLocal<Runnable> insteadOfNextRequest = new ThreadLocal<>();

  @AutoClose private MongoPartitionStore store;
  private Connections connections;
  private Opened opened;

  @BeforeEach
  void open() {
    StoreDependencies real = StoreDependencies.real();
    StoreDependencies interrupted =
        new StoreDependencies(
            real.background(),
            real.cleaning(),
            () -> System.nanoTime() + nanosSkipped.get(),
            real.pause(),
            collection -> {
              Runnable action = insteadOfNextRequest.get();
              insteadOfNextRequest.remove();
              if (action != null) {
                action.run();
                throw new MongoTimeoutException("no connection");
              }
              return collection;
            },
            real.trimEvery(),
            real.partBytes());
    connections = new Connections(settings, null);
    store = new MongoPartitionStore(settings, interrupted, connections, connections.server());
    PartitionKey key = PartitionKey.random(new Random());
    store.create(key);
    opened = (Opened) store.open(Map.of(key, Epoch.NONE), claim(1)).getFirst();
  }

  private CommitResult commit(long first, long last) {
    List<StoredItem> items =
        LongStream.rangeClosed(first, last).mapToObj(count -> item(opened, count)).toList();
    return store.commit(List.of(batch(opened).items(items).build())).getFirst();
  }

  /// Stores what the first command of a turn that begins with item 1 would have stored.
  private void deliverFirstCommand() {
    List<BsonDocument> documents = new ArrayList<>();
    ItemDocuments.encode(item(opened, 1), StoreDependencies.real().partBytes(), documents);
    TestMongo.raw(settings, opened.key()).insert(documents);
  }

  private List<ItemHead> heads() {
    return store.heads(opened, PositionRange.READY, 10_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2_000})
  void waitsForAConnection(int items) {
    insteadOfNextRequest.set(() -> {});

    assertThat(commit(1, items)).isEqualTo(new Committed(opened.epoch(), OptionalLong.empty()));

    assertThat(insteadOfNextRequest.get()).isNull();
    assertThat(heads()).hasSize(items);
  }

  @Test
  void doesNotCommitATurnOfWhichOnlyTheFirstCommandArrived() {
    insteadOfNextRequest.set(this::deliverFirstCommand);

    assertThat(commit(1, 2)).isEqualTo(new NotCommitted(new Epoch(2)));

    opened = opened.at(new Epoch(2));
    assertThat(commit(3, 3)).isInstanceOf(Committed.class);
    assertThat(heads()).containsExactly(item(opened, 3).head());
  }

  @Test
  void doesNotCommitTheFirstCommandWithALaterTurnAfterATimeout() {
    insteadOfNextRequest.set(() -> {
      deliverFirstCommand();
      nanosSkipped.set(settings.commitTimeout().toNanos());
    });

    assertThat(commit(1, 2)).isEqualTo(new Unavailable(false));

    assertThat(commit(3, 3)).as("before it is opened again").isEqualTo(new Unavailable(false));
    opened = (Opened) store.reopen(opened);
    assertThat(heads()).isEmpty();
  }

  @Test
  void reportsAnUnknownOutcomeIfTheClientIsClosedDuringACommit() {
    insteadOfNextRequest.set(connections::close);

    assertThat(commit(1, 2)).isEqualTo(new Unavailable(true));
  }

  @Test
  void translatesTheErrorsOfAClosedClient() {
    assertThat(commit(1, 2)).isInstanceOf(Committed.class);
    String server = store.server();

    connections.close();

    assertThat(store.server()).isEqualTo(server);
    List<Runnable> calls =
        List.of(
            this::heads,
            store::databaseTime,
            store::confirmWrites,
            store.catalogue()::versions,
            () -> store.count(opened, PositionRange.READY, Instant.EPOCH).await());
    assertThat(calls)
        .allSatisfy(
            call -> assertThatThrownBy(call::run).isInstanceOf(StorageException.Unavailable.class));
  }
}
