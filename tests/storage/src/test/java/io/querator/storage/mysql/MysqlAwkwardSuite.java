package io.querator.storage.mysql;

import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.item;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.AccessLog;
import io.querator.storage.AwkwardServerContract;
import io.querator.storage.BatchBuilder;
import io.querator.storage.CommitResult.Committed;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.Samples;
import io.querator.storage.TestMysql;
import io.querator.storage.TestMysql.Kind;
import io.querator.storage.TestMysqlServer;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.sql.Query;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKind;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

abstract class MysqlAwkwardSuite extends AwkwardServerContract {
  private static final String DEFAULTS =
      """
      sql_select_limit = 0, sql_safe_updates = 1, max_join_size = 1, sql_auto_is_null = 1,
      autocommit = 0, completion_type = 'RELEASE', transaction_isolation = 'SERIALIZABLE',
      unique_checks = 0, foreign_key_checks = 0, sql_buffer_result = 1, sql_warnings = 1, sql_notes = 0,
      sql_quote_show_create = 0, max_error_count = 0, div_precision_increment = 0,
      sql_mode = 'ANSI_QUOTES,NO_BACKSLASH_ESCAPES,PIPES_AS_CONCAT,PAD_CHAR_TO_FULL_LENGTH',
      time_zone = '+13:00', lc_time_names = 'ja_JP', explicit_defaults_for_timestamp = 0,
      init_connect = 'SET NAMES latin1', default_storage_engine = MyISAM, innodb_strict_mode = 0,
      innodb_default_row_format = 'redundant', low_priority_updates = 1, big_tables = 1,
      max_sort_length = 64, sort_buffer_size = 32768, join_buffer_size = 128, group_concat_max_len = 4,
      tmp_table_size = 1024, max_heap_table_size = 16384, max_seeks_for_key = 1,
      eq_range_index_dive_limit = 1, optimizer_search_depth = 1,
      innodb_lock_wait_timeout = 1, lock_wait_timeout = 1, net_read_timeout = 1, net_write_timeout = 1,
      optimizer_switch =
        REPLACE(REPLACE(@@global.optimizer_switch, '=on', '=off'), 'in_to_exists=off', 'in_to_exists=on')
      """;

  private static final String OF_MYSQL =
      """
      max_execution_time = 5000, cte_max_recursion_depth = 0, range_optimizer_max_mem_size = 1,
      sql_require_primary_key = 1
      """;

  private static final String OF_MARIADB =
      """
      max_statement_time = 5, max_recursive_iterations = 0, in_predicate_conversion_threshold = 1,
      optimizer_max_sel_arg_weight = 1, optimizer_max_sel_args = 1, idle_transaction_timeout = 1,
      idle_readonly_transaction_timeout = 1, idle_write_transaction_timeout = 1,
      innodb_snapshot_isolation = 1, standard_compliant_cte = 0, join_cache_level = 8
      """;

  private static final int ROWS = 5_000;

  private final Kind kind;
  @AutoClose private TestMysqlServer server;

  /// Was opened before the defaults changed.
  @AutoClose private Connection administrator;

  @AutoClose private MysqlPartitionStore store;
  @AutoClose private MysqlPartitionStore another;

  MysqlAwkwardSuite(Kind kind) {
    this.kind = kind;
  }

  @BeforeAll
  void open() throws SQLException {
    server = TestMysql.ownServer(kind);
    TestMysql.Database root = server.createDatabase();
    administrator = root.connect();
    // The server skips init_connect for administrators.
    execute(
        "CREATE USER nodes IDENTIFIED BY 'secret'; GRANT ALL ON " + root.name() + ".* TO nodes");
    execute("SET GLOBAL " + DEFAULTS + ", " + (kind == Kind.MYSQL ? OF_MYSQL : OF_MARIADB));
    var database = new TestMysql.Database(kind, root.place(), "nodes", "secret");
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

  @Override
  protected Catalogue catalogue() {
    return store.catalogue();
  }

  @Override
  protected AccessLog accessLog() {
    return store.accessLog();
  }

  /// The tests of this class run before its nested contracts, so the server does nothing else.
  @Test
  void scansNoTable() throws SQLException {
    PartitionKey key = new PartitionKey(7);
    store.create(key);
    Opened opened = (Opened) store.open(Map.of(key, Epoch.NONE), Samples.claim(1)).getFirst();
    fill(opened);

    // MySQL also counts the rows that it reads to report its status.
    long first = rowsRead();
    long overhead = rowsRead() - first;
    Map<String, Long> rowsRead = new LinkedHashMap<>();
    for (Map.Entry<String, Runnable> call : calls(opened).entrySet()) {
      long before = rowsRead();
      call.getValue().run();
      rowsRead.put(call.getKey(), rowsRead() - before - overhead);
    }

    assertThat(rowsRead).allSatisfy((name, rows) -> assertThat(rows).as(name).isLessThan(500));
  }

  private void fill(Opened opened) {
    List<Integer> numbers = IntStream.range(0, ROWS).boxed().toList();
    write(batch(opened).items(numbers.stream().map(i -> item(opened, i)).toList()));
    write(batch(opened).items(numbers.stream().map(i -> delayed(opened, i)).toList()));
    write(batch(opened).keys(numbers.stream().map(i -> key(i)).toArray(KeyEntry[]::new)));
    StateEntry[] state =
        numbers.stream().map(i -> Samples.state("s" + i, "value")).toArray(StateEntry[]::new);
    write(batch(opened).state(Samples.puts(state)));
  }

  private static StoredItem delayed(Opened opened, int number) {
    return Samples.scheduled(opened, number, number % 2 == 0 ? Samples.NOW : Subqueue.of(2));
  }

  private static KeyEntry key(int number) {
    return new KeyEntry(
        KeyHash.of('k', "" + number), 1_000 + number % 5, KeyHash.of('r', ""), 1, 1);
  }

  private Map<String, Runnable> calls(Opened opened) {
    long[] some = Samples.positions(opened, 100, 103);
    PageLimit page = new PageLimit(10, 1 << 20);
    List<DueRange> subqueues = List.of(new DueRange(Due.FIRST_SUBQUEUE, Subqueue.LAST));
    long to = Position.ready(opened.epoch(), ROWS);
    Move move = new Move(delayed(opened, 8).position(), to, Samples.NOW, ItemHead.READY, 1, null);
    Map<String, Runnable> calls = new LinkedHashMap<>();
    calls.put("a page of items", () -> store.items(opened, PositionRange.READY, page));
    calls.put("a page of heads", () -> store.heads(opened, PositionRange.READY, 10));
    calls.put("items", () -> store.items(opened, some));
    calls.put("heads", () -> store.heads(opened, some));
    calls.put("extras", () -> store.extras(opened, some));
    calls.put("due items", () -> store.due(opened, Due.FIRST, Samples.NOW, 10));
    calls.put("a subqueue", () -> store.subqueue(opened, Due.FIRST_SUBQUEUE, page));
    calls.put("first items", () -> store.firsts(opened, subqueues, 10));
    calls.put("keys", () -> store.keys(opened, Set.of(key(1).hash(), key(2).hash()), 1_000));
    calls.put("a page of keys", () -> store.keysAfter(opened, key(3), 10));
    calls.put("state", () -> store.state(opened, StateKind.TRANSFER_RECEIPT, "s2", 10));
    calls.put("a move", () -> write(batch(opened).moves(move)));
    calls.put(
        "a removal", () -> write(batch(opened).removed(some[0], delayed(opened, 4).position())));
    long[] run = Samples.positions(opened, 200, 200 + Runs.LENGTH_MIN);
    calls.put("the removal of a run", () -> write(batch(opened).removed(run)));
    calls.put("a key's removal", () -> write(batch(opened).removedKeys(key(9).hash())));
    calls.put(
        "a change of state",
        () -> write(batch(opened).state(Samples.putAndDelete(Samples.state("s1", "new"), "s2"))));
    return calls;
  }

  private void write(BatchBuilder batch) {
    assertThat(store.commit(List.of(batch.build()))).allMatch(Committed.class::isInstance);
  }

  private long rowsRead() throws SQLException {
    return Query.of("SHOW GLOBAL STATUS LIKE 'Handler_read%'")
        .list(administrator, row -> row.getLong(2))
        .stream()
        .mapToLong(Long::longValue)
        .sum();
  }

  private void execute(String sql) throws SQLException {
    Query.of(sql).execute(administrator);
  }
}
