package io.querator.storage.postgres;

import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.claim;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.Epoch;
import io.querator.storage.OpenResult;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.PartitionStoreContract;
import io.querator.storage.Samples;
import io.querator.storage.TestPostgres;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.Position;
import io.querator.storage.item.StoredItem;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("basic")
final class PostgresPartitionStoreIT extends PartitionStoreContract {
  private final TestPostgres.Database database = TestPostgres.database();
  private PostgresPartitionStore store;
  private PostgresPartitionStore another;

  @BeforeAll
  void open() {
    store = PostgresPartitionStore.open(TestStores.settings(database), null);
    another = PostgresPartitionStore.open(TestStores.settings(database), null);
  }

  @AfterAll
  void close() {
    store.close();
    another.close();
  }

  @Override
  protected PartitionStore store() {
    return store;
  }

  @Override
  protected PartitionStore another() {
    return another;
  }

  @Test
  void opensManyPartitionsThoughTheTableOfOneIsGone() throws SQLException {
    SplittableRandom random = new SplittableRandom();
    Map<PartitionKey, Epoch> keys = new HashMap<>();
    for (int i = 0; i < 20; i++) {
      PartitionKey key = PartitionKey.random(random);
      store.create(key);
      keys.put(key, Epoch.NONE);
    }
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      statement.execute("DROP TABLE querator.q_" + keys.keySet().iterator().next());
    }

    List<OpenResult> results = store.open(keys, claim(1));

    assertThat(results).hasSize(20).allMatch(OpenResult.Opened.class::isInstance);
  }

  @Test
  void movesARowWithoutWritingItsLargePayloadAgain() throws SQLException {
    PartitionKey key = PartitionKey.random(new SplittableRandom());
    store.create(key);
    Opened opened = (Opened) store.open(Map.of(key, Epoch.NONE), claim(1)).getFirst();
    StoredItem item = Samples.item(opened, 1, "x".repeat(1_000_000));
    store.commit(List.of(batch(opened).items(item).build()));
    long bytes = tableBytes(key);
    long to = Position.ready(opened.epoch(), 2);
    Move move = new Move(item.position(), to, Samples.NOW, ItemHead.READY, 1, null);

    store.commit(List.of(batch(opened).moves(move).movedBytes(1_000_000).build()));

    assertThat(store.items(opened, new long[] {to}).getFirst().content().payload())
        .isEqualTo(item.content().payload());
    assertThat(tableBytes(key)).isLessThan(bytes + 100_000);
  }

  private long tableBytes(PartitionKey key) throws SQLException {
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT pg_table_size('querator.q_" + key + "')")) {
      row.next();
      return row.getLong(1);
    }
  }
}
