package io.querator.storage.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.CommitResult;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.PartitionStoreContract;
import io.querator.storage.Samples;
import io.querator.storage.TestMysql;
import io.querator.storage.TestMysql.Kind;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.Position;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// On either server.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MysqlPartitionStoreSuite extends PartitionStoreContract {
  private final Kind kind;
  private TestMysql.Database database;
  @AutoClose private MysqlPartitionStore store;
  @AutoClose private MysqlPartitionStore another;

  MysqlPartitionStoreSuite(Kind kind) {
    this.kind = kind;
  }

  @BeforeAll
  void open() {
    database = TestMysql.database(kind);
    store = MysqlPartitionStore.open(MysqlStores.settings(database), null);
    another = MysqlPartitionStore.open(MysqlStores.settings(database), null);
  }

  @Override
  protected PartitionStore store() {
    return store;
  }

  @Override
  protected PartitionStore another() {
    return another;
  }

  /// Both statements that read all keys: a range of the primary key, in its order.
  @Test
  void readsAllKeysAlongThePrimaryKey() throws SQLException {
    PartitionKey key = new PartitionKey(7);
    fillWithKeys(key);
    MysqlQueries queries = new MysqlQueries(tables(), key);
    KeyEntry after = new KeyEntry(new KeyHash(1L << 62, 0), 1_003, new KeyHash(0, 0), 1, 1);

    for (SqlText sql :
        List.of(
            queries.keysAfter(Integer.MIN_VALUE, PartitionStore.KEYS_MAX),
            queries.keysAfter(1_003, PartitionStore.KEYS_MAX),
            queries.keysOfMinuteAfter(after, PartitionStore.KEYS_MAX))) {
      assertThat(explained(sql))
          .as("%s", sql)
          .containsEntry("key", "PRIMARY")
          .containsEntry("type", "range")
          .doesNotContainEntry("key_len", "8")
          .extractingByKey("Extra")
          .asString()
          .doesNotContain("filesort", "temporary");
    }
  }

  /// However many keys there are, and whatever the server believes to know of them.
  @Test
  void findsAKeyWithoutReadingOthers() throws SQLException {
    PartitionKey key = new PartitionKey(9);
    fillWithKeys(key);
    KeyHash there = new KeyHash(1, 2);
    KeyHash kept = new KeyHash(3, 4);
    addKey(key, 1_007, there);
    addKey(key, KeyEntry.KEPT, kept);
    MysqlQueries queries = new MysqlQueries(tables(), key);

    try (Connection connection = database.connect()) {
      long before = rowsRead(connection);
      Map<KeyHash, KeyEntry> found =
          queries.keys(connection, Set.of(there, kept, new KeyHash(5, 6)), 1_000);

      assertThat(rowsRead(connection) - before).as("rows read").isLessThan(300);
      assertThat(found).containsOnlyKeys(there, kept);
    }
  }

  /// Each long stretch of rows differs from the previous one in a single column.
  @Test
  void writesAndRemovesRunsOfRowsLikeSingleRows() {
    PartitionKey key = new PartitionKey(36);
    store.create(key);
    Opened opened = (Opened) store.open(Map.of(key, Epoch.NONE), Samples.claim(1)).getFirst();
    int stretch = Runs.LENGTH_MIN + 1;
    List<StoredItem> rows =
        IntStream.range(0, 12 * stretch).mapToObj(i -> rowOfRun(opened, i, i / stretch)).toList();
    long[] positions = Arrays.stream(Samples.positions(rows)).sorted().toArray();
    Comparator<StoredItem> byPosition = Comparator.comparingLong(StoredItem::position);
    assertThat(Runs.ofItems(rows).runs()).hasSize(12);

    store.commit(List.of(Samples.batch(opened).items(rows).build()));

    assertThat(store.items(opened, positions))
        .usingRecursiveFieldByFieldElementComparator()
        .containsExactlyElementsOf(rows.stream().sorted(byPosition).toList());
    assertThat(store.heads(opened, positions))
        .containsExactlyElementsOf(rows.stream().sorted(byPosition).map(StoredItem::head).toList());

    long[] staying = {positions[stretch + 5], positions[3 * stretch], positions[3 * stretch + 3]};
    long[] removed =
        Arrays.stream(positions).filter(p -> Arrays.binarySearch(staying, p) < 0).toArray();
    List<CommitResult> results =
        store.commit(List.of(Samples.batch(opened).removed(removed).build()));

    assertThat(results)
        .containsExactly(
            new CommitResult.Committed(opened.epoch(), OptionalLong.of(removed.length)));
    assertThat(Samples.positions(store.items(opened, positions))).containsExactly(staying);
    assertThat(store.due(opened, Due.FIRST, Samples.NOW, 10)).isEmpty();
  }

  /// The payloads have all byte values, and some are empty.
  private static StoredItem rowOfRun(Opened opened, int number, int stretch) {
    byte[] payload = new byte[number % 7 * 50];
    new Random(number).nextBytes(payload);
    ItemContent content =
        new ItemContent(
            stretch < 1 ? "" : "k'ü?",
            stretch < 2 ? "" : "\\😀",
            stretch < 3 ? "" : "json",
            payload);
    if (stretch >= 4) {
      byte[] extra = "{\"error\":\"ü\"}".getBytes(StandardCharsets.UTF_8);
      content =
          new ItemContent(content.kind(), content.reference(), content.encoding(), payload, extra);
    }
    ItemHead head =
        new ItemHead(
            stretch < 11
                ? Position.ready(opened.epoch(), number + 1)
                : Position.notReady(opened.epoch(), number + 1),
            Samples.NOW + (stretch < 5 ? 0 : 1),
            Samples.NOW + (stretch < 6 ? 2 : 3),
            Samples.NOW + (stretch < 7 ? 4 : 5),
            stretch < 11 ? ItemHead.READY : Samples.NOW,
            stretch < 8 ? 0 : 1,
            stretch < 9 ? 2 : 3,
            stretch < 10 ? "" : "source");
    return new StoredItem(head.sizedFor(content), content);
  }

  @Test
  void readsAPageOfASubqueueWithoutReadingOtherRows() throws SQLException {
    PartitionKey key = new PartitionKey(35);
    store.create(key);
    Opened opened = (Opened) store.open(Map.of(key, Epoch.NONE), Samples.claim(1)).getFirst();
    List<StoredItem> rows =
        IntStream.range(0, 4_000)
            .mapToObj(i -> Samples.scheduled(opened, i, Subqueue.ALL.get(i % 4)))
            .toList();
    store.commit(List.of(Samples.batch(opened).items(rows).build()));
    Due middle = new Due(Subqueue.of(2), rows.get(2_000).position());

    try (Connection connection = database.connect()) {
      long before = rowsRead(connection);
      List<StoredItem> page =
          new MysqlQueries(tables(), key).subqueue(connection, middle, new PageLimit(10, 1 << 20));

      assertThat(rowsRead(connection) - before).as("rows read").isLessThan(300);
      assertThat(page).hasSize(10);

      before = rowsRead(connection);
      List<DueRange> ranges =
          List.of(new DueRange(middle, middle.dueAt()), new DueRange(middle, Subqueue.LAST));
      assertThat(new MysqlQueries(tables(), key).firsts(connection, ranges, 10)).hasSize(20);
      assertThat(rowsRead(connection) - before).as("rows read for two ranges").isLessThan(300);
    }
  }

  @Test
  void prunesMoreKeysThanOneStatementDeletes() throws SQLException {
    MysqlQueries queries = new MysqlQueries(tables(), new PartitionKey(36));
    SqlText sql = new SqlText().add("INSERT INTO ").add(tables().key()).add(" VALUES ");
    for (int i = 0; i <= MysqlQueries.PRUNED_MAX; i++) {
      sql.add("(36,1,").add(0, i).add(",").add(0, 0).add(",1,1),");
    }
    sql.endList("");
    try (Connection connection = database.connect()) {
      sql.update(connection);

      assertThat(queries.prune(connection, 2)).isEqualTo(MysqlQueries.PRUNED_MAX + 1);
    }
  }

  private static long rowsRead(Connection connection) throws SQLException {
    long sum = 0;
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SHOW SESSION STATUS LIKE 'Handler_read%'")) {
      while (row.next()) {
        sum += row.getLong(2);
      }
    }
    return sum;
  }

  private void addKey(PartitionKey key, int minute, KeyHash hash) throws SQLException {
    SqlText sql = new SqlText().add("INSERT INTO ").add(tables().key()).add(" VALUES (");
    sql.list(key.bits()).list(minute).add(hash.high(), hash.low()).add(",");
    sql.add(0, 0).add(",1,1)");
    try (Connection connection = database.connect();
        PreparedStatement statement = sql.prepare(connection)) {
      statement.execute();
    }
  }

  /// Some of its keys, and more of others'.
  private void fillWithKeys(PartitionKey key) throws SQLException {
    StringBuilder rows = new StringBuilder("INSERT INTO ");
    rows.append(tables().key());
    rows.append(" (partition_key, minute, hash, request, first, count) VALUES ");
    Random random = new Random(key.bits());
    for (int i = 0; i < 30_000; i++) {
      rows.append(i == 0 ? "" : ",");
      rows.append(
          "(%d, %d, X'%016x%016x', X'%032x', 1, 1)"
              .formatted(
                  i % 3 == 0 ? key.bits() : 8,
                  1_000 + i % 15,
                  random.nextLong(),
                  random.nextLong(),
                  i));
    }
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      statement.execute(rows.toString());
      statement.execute("ANALYZE TABLE " + tables().key());
    }
  }

  private Tables tables() {
    return new Tables(MysqlStores.settings(database).database());
  }

  private Map<String, String> explained(SqlText sql) throws SQLException {
    Map<String, String> plan = new HashMap<>();
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("EXPLAIN FORMAT=TRADITIONAL " + sql)) {
      assertThat(row.next()).isTrue();
      for (int column = 1; column <= row.getMetaData().getColumnCount(); column++) {
        String value = row.getString(column);
        plan.put(row.getMetaData().getColumnLabel(column), value == null ? "" : value);
      }
      assertThat(row.next()).as("more than one step").isFalse();
    }
    return plan;
  }
}
