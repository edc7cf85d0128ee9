package io.querator.storage.postgres;

import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.claim;
import static io.querator.storage.Samples.item;
import static io.querator.storage.Samples.puts;
import static io.querator.storage.Samples.state;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.querator.storage.Async;
import io.querator.storage.CommitResult.Committed;
import io.querator.storage.CommitResult.Fenced;
import io.querator.storage.CommitResult.Reason;
import io.querator.storage.CommitResult.Refused;
import io.querator.storage.Counting;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.ServerSetting;
import io.querator.storage.SetupRisk;
import io.querator.storage.StorageException;
import io.querator.storage.TestPostgres;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.postgres.check.PostgresProbe;
import io.querator.storage.sql.Query;
import io.querator.storage.sql.ServerProbe;
import io.querator.storage.sql.SqlErrors;
import io.querator.storage.state.JobFormatMark;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How the store deals with the database that it is given.
final class PostgresSetupIT {
  private static final Duration COMMIT = Duration.ofSeconds(10);
  private static final List<String> HARD_PASSWORDS =
      List.of("/ ? # @ : % & = + \" ' \\ $ ü 漢 ", "a@b:c/d?e#f[g]", "%41");

  private TestPostgres.Database database;

  @BeforeEach
  void create() {
    database = TestPostgres.database();
  }

  private PostgresPartitionStore open(PostgresSettings settings) {
    return PostgresPartitionStore.open(settings, null);
  }

  private PostgresSettings as(String user, boolean preparedStatements) {
    return new PostgresSettings(
        "test",
        database.jdbcUrl(),
        user,
        "secret",
        "querator",
        1,
        Duration.ofSeconds(10),
        preparedStatements);
  }

  private String execute(String sql) throws SQLException {
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return "";
      }
      try (ResultSet row = statement.getResultSet()) {
        return row.next() ? row.getString(1) : "";
      }
    }
  }

  private String role() throws SQLException {
    String role = "role_" + UUID.randomUUID().toString().replace("-", "");
    execute("CREATE ROLE " + role + " LOGIN PASSWORD 'secret'");
    String name = execute("SELECT current_database()");
    execute("GRANT CREATE ON DATABASE " + name + " TO " + role);
    return role;
  }

  /// By settings of its own, and in a URL where only what would end it is encoded.
  @Test
  void takesAnyPassword() throws SQLException {
    String role = role();
    for (String password : HARD_PASSWORDS) {
      execute("ALTER ROLE " + role + " PASSWORD '" + password.replace("'", "''") + "'");
      String url = database.jdbcUrl();
      String encoded = password.replace("/", "%2F").replace("?", "%3F");

      open(new PostgresSettings("test", url, role, password, "querator", 1, COMMIT, true)).close();
      if (!password.contains("%")) {
        String whole =
            url.replace("jdbc:postgresql://", "postgres://" + role + ":" + encoded + "@");
        open(new PostgresSettings("test", whole, null, null, "querator", 1, COMMIT, true)).close();
      }
    }
  }

  private static Opened partition(PostgresPartitionStore store, long bits) {
    PartitionKey key = new PartitionKey(bits);
    store.create(key);
    return (Opened) store.open(Map.of(key, Epoch.NONE), claim(1)).getFirst();
  }

  @Test
  void reportsAndRefusesItsOwnUnloggedTables() throws SQLException {
    PostgresSettings settings = as(role(), true);
    open(settings).close();
    execute("CREATE UNLOGGED TABLE querator.application (n int)");
    try (PostgresPartitionStore store = open(settings);
        Connection node = new PostgresConnector(settings, 60).connect()) {
      String table = new Tables("querator").items(partition(store, 1).key());
      ServerProbe probe =
          new Tables("querator").unlogged().addedTo(new PostgresProbe("querator"), "default");

      execute("ALTER TABLE " + table + " SET UNLOGGED");

      await()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> probe.read(node, true).unsafe().containsValue(table));
      assertThatThrownBy(() -> open(settings))
          .isInstanceOf(StorageException.Corrupt.class)
          .hasMessageContaining(table + " is unlogged");

      execute(ServerSetting.UNLOGGED_TABLE.risk(table).remedy().split("`", -1)[1]);

      assertThat(probe.read(node, true).unsafe()).doesNotContainKey(ServerSetting.UNLOGGED_TABLE);
    }
  }

  @Test
  void namesTheMissingPrivilegeToSeeSessions() throws SQLException {
    String role = role();
    String grant = "GRANT SELECT ON pg_stat_activity TO " + role;
    execute("REVOKE SELECT ON pg_stat_activity FROM PUBLIC");

    assertThatThrownBy(() -> open(as(role, true)))
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageEndingWith(grant);

    execute(grant);
    try (PostgresPartitionStore store = open(as(role, true))) {
      assertThat(store.claim(partition(store, 1).key())).isPresent();
    }
  }

  /// A server that panics in a commit reports its full disk with the code of a harmless error.
  @ParameterizedTest
  @ValueSource(strings = {"insufficient_privilege", "disk_full"})
  void knowsNoOutcomeAfterAnErrorThatEndsTheSession(String condition) throws SQLException {
    Query failing = Query.of("DO $$ BEGIN RAISE " + condition + "; END $$");
    try (Connection connection = database.connect()) {
      SQLException error =
          catchThrowableOfType(SQLException.class, () -> failing.execute(connection));
      Query.of("SET exit_on_error = on").execute(connection);
      SQLException fatal =
          catchThrowableOfType(SQLException.class, () -> failing.execute(connection));

      assertThat(fatal.getSQLState()).isEqualTo(error.getSQLState());
      assertThat(PostgresDialect.ERRORS.meaning(error)).isNotEqualTo(SqlErrors.Meaning.UNKNOWN);
      assertThat(PostgresDialect.ERRORS.meaning(fatal)).isEqualTo(SqlErrors.Meaning.UNKNOWN);
    }
  }

  @Test
  void manyMayStartAtOnce() {
    List<CompletableFuture<PostgresPartitionStore>> starts =
        IntStream.range(0, 6)
            .mapToObj(i -> Async.supply(() -> open(TestStores.settings(database))))
            .toList();

    List<PostgresPartitionStore> stores = starts.stream().map(CompletableFuture::join).toList();

    Opened opened = partition(stores.getFirst(), 1);
    assertThat(stores.getLast().superseded(Map.of(opened.key(), opened.epoch()))).isEmpty();
    stores.forEach(PostgresPartitionStore::close);
  }

  @Test
  void createsAPartitionOnceAlthoughManyDo() {
    try (PostgresPartitionStore store = open(TestStores.settings(database))) {
      List<CompletableFuture<Void>> creations = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        PartitionKey key = new PartitionKey(i / 4);
        creations.add(Async.run(() -> store.create(key)));
      }

      creations.forEach(CompletableFuture::join);

      assertThat(store.created(Instant.now().plusSeconds(3_600))).hasSize(10);
    }
  }

  @Test
  void dropsAPartitionOnceNobodyReadsIt() throws SQLException {
    try (PostgresPartitionStore store = open(TestStores.settings(database));
        PostgresRival reader = new PostgresRival(database)) {
      Opened opened = partition(store, 1);
      reader.execute("SELECT * FROM querator.q_" + opened.key());

      assertThatThrownBy(() -> store.drop(opened.key()))
          .isInstanceOf(StorageException.Unavailable.class)
          .hasMessageContaining("lock timeout");

      assertThat(store.commit(List.of(batch(opened).items(item(opened, 1)).build())))
          .containsExactly(new Fenced(false));
      assertThat(store.created(Instant.now().plusSeconds(3_600))).containsExactly(opened.key());
      reader.rollback();
      store.drop(opened.key());
      assertThat(store.created(Instant.now().plusSeconds(3_600))).isEmpty();
    }
  }

  @Test
  void keepsTwoSchemasApart() {
    PostgresSettings settings = TestStores.settings(database);
    PostgresSettings inOther =
        new PostgresSettings(
            "test", settings.url(), settings.user(), settings.password(), "other", 1, COMMIT, true);
    try (PostgresPartitionStore one = open(settings);
        PostgresPartitionStore other = open(inOther)) {
      partition(one, 1);

      assertThat(other.created(Instant.now().plusSeconds(3_600))).isEmpty();
    }
  }

  @Test
  void worksWithoutPreparedStatements() throws SQLException {
    String role = role();

    try (PostgresPartitionStore store = open(as(role, false))) {
      Opened opened = partition(store, 1);
      for (int i = 0; i < 10; i++) {
        assertThat(store.commit(List.of(batch(opened).items(item(opened, i)).build())).getFirst())
            .isInstanceOf(Committed.class);
      }
      try (Counting counting = store.count(opened, PositionRange.READY, Instant.EPOCH)) {
        assertThat(counting.await().items()).isEqualTo(10);
      }
      assertThat(store.heads(opened, PositionRange.READY, 99)).hasSize(10);
    }
  }

  @Test
  void refusesARoleThatMayNotWrite() throws SQLException {
    String role = role();
    execute("ALTER ROLE " + role + " SET default_transaction_read_only = on");

    assertThatThrownBy(() -> open(as(role, true)))
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageContaining("default_transaction_read_only")
        .hasMessageNotContaining("ALTER");
  }

  @Test
  void waitsForAReadOnlyDatabase() throws SQLException {
    String role = role();
    execute(
        "ALTER DATABASE %s SET default_transaction_read_only = on"
            .formatted(execute("SELECT current_database()")));

    assertThatThrownBy(() -> open(as(role, true)))
        .isInstanceOf(StorageException.Unavailable.class)
        .hasMessageContaining("switchover")
        .hasMessageNotContaining("ALTER");
  }

  @Test
  void opensWithTheOverrideThatEarlierVersionsAdvised() throws SQLException {
    String role = role();
    execute("ALTER ROLE " + role + " SET default_transaction_read_only = off");
    execute(
        "ALTER DATABASE %s SET default_transaction_read_only = on"
            .formatted(execute("SELECT current_database()")));

    try (PostgresPartitionStore store = open(as(role, true))) {
      assertThat(store.setupRisks().toString()).contains("read_only_overridden");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ROLE %1$s", "ROLE %1$s IN DATABASE %2$s", "DATABASE %2$s"})
  void saysHowToRemoveAnOverrideOfReadOnly(String scope) throws SQLException {
    String role = role();
    String alter = "ALTER " + scope.formatted(role, execute("SELECT current_database()"));
    execute(alter + " SET work_mem = '8MB'");
    execute(alter + " SET default_transaction_read_only = false");

    try (PostgresPartitionStore store = open(as(role, true))) {
      assertThat(store.setupRisks())
          .extracting(SetupRisk::kind)
          .containsExactly("read_only_overridden");
      execute(store.setupRisks().getFirst().remedy().split("`", -1)[1]);
    }

    try (PostgresPartitionStore store = open(as(role, true))) {
      assertThat(store.setupRisks()).isEmpty();
    }
  }

  @Test
  void saysThatThePasswordIsWrong() {
    PostgresSettings settings =
        new PostgresSettings(
            "test",
            database.jdbcUrl(),
            "nobody",
            "secret",
            "querator",
            1,
            Duration.ofSeconds(10),
            true);

    assertThatThrownBy(() -> open(settings))
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageContaining("nobody")
        .hasMessageNotContaining("secret");
  }

  @Test
  void refusesAnEncodingThatCannotHoldEveryText() throws SQLException {
    String name = "latin_" + UUID.randomUUID().toString().replace("-", "");
    execute("CREATE DATABASE " + name + " ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0");
    String url = database.jdbcUrl().replaceFirst("/[^/]*$", "/" + name);
    PostgresSettings settings = TestStores.settings(database, url, Duration.ofSeconds(10));

    assertThatThrownBy(() -> open(settings))
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageContaining("ENCODING 'UTF8'");
  }

  @Test
  void refusesASchemaThatNeedsANewerProgram() throws SQLException {
    open(TestStores.settings(database)).close();
    execute("INSERT INTO querator.schema_version (version, oldest_reader) VALUES (98, 1)");
    open(TestStores.settings(database)).close();
    execute("INSERT INTO querator.schema_version (version, oldest_reader) VALUES (99, 99)");

    assertThatThrownBy(() -> open(TestStores.settings(database)))
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageContaining("needs at least version 99");
  }

  @Test
  void refusesAPartitionOfANewerFormat() throws SQLException {
    try (PostgresPartitionStore store = open(TestStores.settings(database))) {
      Opened opened = partition(store, 1);
      execute("UPDATE querator.fence SET format = 99");

      assertThatThrownBy(() -> store.open(Map.of(opened.key(), Epoch.NONE), claim(2)))
          .isInstanceOf(StorageException.Corrupt.class)
          .hasMessageContaining("format 99");
    }
  }

  /// A reader of schema 3 knows only format 1.
  @Test
  void theFirstStateLocksOlderVersionsOut() throws SQLException {
    String oldest =
        "SELECT oldest_reader FROM querator.schema_version ORDER BY version DESC LIMIT 1";
    try (PostgresPartitionStore store = open(TestStores.settings(database))) {
      Opened plain = partition(store, 1);
      Opened withState = partition(store, 2);
      store.commit(List.of(batch(plain).items(item(plain, 1)).build()));
      assertThat(execute(oldest)).isEqualTo("1");

      store.commit(List.of(batch(withState).state(puts(state("a", "1"))).build()));

      assertThat(execute(oldest)).isEqualTo("4");
      assertThat(execute("SELECT format FROM querator.fence WHERE partition = 1")).isEqualTo("1");
      assertThat(execute("SELECT format FROM querator.fence WHERE partition = 2")).isEqualTo("2");
      store.commit(List.of(batch(withState).state(puts(new JobFormatMark().encode())).build()));
      assertThat(execute(oldest)).isEqualTo("5");
      assertThat(execute("SELECT format FROM querator.fence WHERE partition = 2")).isEqualTo("3");
      store.commit(List.of(batch(withState).state(puts(JobFormatMark.LOOPS)).build()));
      assertThat(execute(oldest)).isEqualTo("6");
      assertThat(execute("SELECT format FROM querator.fence WHERE partition = 2")).isEqualTo("4");
      store.commit(List.of(batch(withState).state(puts(JobFormatMark.STRICT_ORDER)).build()));
      assertThat(execute(oldest)).isEqualTo("7");
      assertThat(execute("SELECT format FROM querator.fence WHERE partition = 2")).isEqualTo("5");
      store.commit(List.of(batch(withState).state(puts(JobFormatMark.COMPACT_CHAINS)).build()));
      assertThat(execute(oldest)).isEqualTo("8");
      assertThat(execute("SELECT format FROM querator.fence WHERE partition = 2")).isEqualTo("6");
      store.drop(withState.key());
      assertThat(execute("SELECT COUNT(*) FROM querator.state")).isEqualTo("0");
    }
  }

  @Test
  void isFencedByAMissingTable() throws SQLException {
    try (PostgresPartitionStore store = open(TestStores.settings(database))) {
      Opened opened = partition(store, 1);
      execute("DROP TABLE querator.q_" + opened.key());

      assertThat(store.commit(List.of(batch(opened).items(item(opened, 1)).build())))
          .containsExactly(new Fenced(false));
    }
  }

  @Test
  void refusesDataThatTheDatabaseCannotKeep() {
    try (PostgresPartitionStore store = open(TestStores.settings(database))) {
      Opened opened = partition(store, 1);
      StoredItem poisoned =
          new StoredItem(
              new ItemHead(Position.ready(opened.epoch(), 2), 0, 0, 0, ItemHead.READY, 0, 0, ""),
              new ItemContent("NUL \0", "", "", new byte[0]));

      var result =
          store.commit(List.of(batch(opened).items(item(opened, 1), poisoned).build())).getFirst();

      assertThat(result).isInstanceOf(Refused.class);
      assertThat(((Refused) result).reason()).isEqualTo(Reason.DATA);
      assertThat(((Refused) result).epoch()).isEqualTo(opened.epoch());
      assertThat(store.heads(opened, PositionRange.READY, 9)).isEmpty();
    }
  }

  @Test
  void noticesThatARestoredBackupLostHistory() throws SQLException {
    try (PostgresPartitionStore store = open(TestStores.settings(database))) {
      Opened first = partition(store, 1);
      Opened opened = (Opened) store.open(Map.of(first.key(), first.epoch()), claim(5)).getFirst();
      execute("UPDATE querator.fence SET epoch = 1, version = 1");

      Opened again = (Opened) store.reopen(opened);

      assertThat(again.historyLost()).isTrue();
      assertThat(again.epoch()).isEqualTo(new Epoch(3));
    }
  }

  @Test
  void showsItemsToUsersOfSql() throws SQLException {
    try (PostgresPartitionStore store = open(TestStores.settings(database))) {
      Opened opened = partition(store, 1);
      store.commit(List.of(batch(opened).items(item(opened, 1, "hello")).build()));

      String row =
          execute(
              """
              SELECT concat_ws(' ', kind, reference, encoding, convert_from(payload, 'UTF8'),
                extract(epoch FROM created_at AT TIME ZONE 'UTC'))
              FROM querator.q_%s
              """
                  .formatted(opened.key()));

      assertThat(row).isEqualTo("welcome-email user-1 json hello 1774745999.999998");
    }
  }

  @Test
  void bindsTheMetricsOfItsPools() {
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    try (PostgresPartitionStore store =
        PostgresPartitionStore.open(TestStores.settings(database), meters)) {
      store.databaseTime();

      assertThat(meters.find("hikaricp.connections").tag("pool", "test-lane-0").gauge())
          .isNotNull();
    }
  }

  @Test
  void createsHeapTablesWhateverTheDefaultIs() throws SQLException {
    String role = role();
    execute("CREATE ACCESS METHOD other TYPE TABLE HANDLER heap_tableam_handler");
    execute("ALTER ROLE " + role + " SET default_table_access_method = other");

    try (PostgresPartitionStore store = open(as(role, true))) {
      partition(store, 1);
    }

    String methods =
        """
        SELECT string_agg(DISTINCT amname, ',') FROM pg_class JOIN pg_am a ON a.oid = relam
        WHERE relkind = 'r' AND relnamespace = 'querator'::regnamespace
        """;
    assertThat(execute(methods)).isEqualTo("heap");
  }
}
