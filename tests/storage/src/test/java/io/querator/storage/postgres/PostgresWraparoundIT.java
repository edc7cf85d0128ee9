package io.querator.storage.postgres;

import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.claim;
import static io.querator.storage.Samples.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.storage.CommitResult;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.SetupRisk;
import io.querator.storage.StorageException;
import io.querator.storage.TestPostgres;
import io.querator.storage.TestPostgresServer;
import io.querator.storage.TestWraparound;
import io.querator.storage.TestWraparound.Counter;
import io.querator.storage.item.StoredItem;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A server that approaches a wraparound, and then refuses to write.
final class PostgresWraparoundIT {
  private static final PartitionKey KEY = new PartitionKey(1);

  @AutoClose private final TestPostgresServer server = TestPostgres.ownServer();

  private PostgresPartitionStore open() {
    return PostgresPartitionStore.open(TestStores.settings(server.database()), null);
  }

  private static Opened partition(PostgresPartitionStore store) {
    store.create(KEY);
    return (Opened) store.open(Map.of(KEY, Epoch.NONE), claim(1)).getFirst();
  }

  private static CommitResult commit(PostgresPartitionStore store, Opened opened) {
    return store.commit(List.of(batch(opened).items(item(opened, 1)).build())).getFirst();
  }

  private List<SetupRisk> risks() {
    try (PostgresPartitionStore store = open()) {
      return store.setupRisks();
    }
  }

  @Test
  void isUnavailableWithoutTransactionIds() throws SQLException {
    try (PostgresPartitionStore store = open()) {
      Opened opened = partition(store);
      try (TestWraparound wraparound = new TestWraparound(server)) {
        wraparound.age(Counter.TRANSACTIONS, TestWraparound.REFUSING_AGE);

        assertThat(commit(store, opened)).isEqualTo(new CommitResult.Unavailable(false));
        assertThat(store.takeCommitError(KEY).orElseThrow()).contains("wraparound");
        assertThatThrownBy(() -> store.reopen(opened))
            .isInstanceOf(StorageException.Unavailable.class);
        assertThatThrownBy(() -> store.create(new PartitionKey(2)))
            .isInstanceOf(StorageException.Unavailable.class);
      }
      assertThat(commit(store, (Opened) store.reopen(opened)))
          .isInstanceOf(CommitResult.Committed.class);
    }
  }

  /// A turn needs a multixact only while another transaction has also locked its fence row.
  @Test
  void isUnavailableWithoutMultixactIds() throws SQLException {
    try (PostgresPartitionStore store = open();
        TestWraparound wraparound = new TestWraparound(server);
        Connection rival = server.database().connect();
        Statement sql = rival.createStatement()) {
      Opened opened = partition(store);
      wraparound.age(Counter.MULTIXACTS, TestWraparound.REFUSING_AGE);
      rival.setAutoCommit(false);
      sql.execute("SELECT FROM querator.fence FOR SHARE");

      assertThat(commit(store, opened)).isEqualTo(new CommitResult.Unavailable(false));
      assertThat(store.takeCommitError(KEY).orElseThrow()).contains("MultiXactIds");
    }
  }

  @Test
  void stillRefusesDataThatExceedsALimit() throws SQLException {
    try (PostgresPartitionStore store = open();
        Connection connection = server.database().connect();
        Statement sql = connection.createStatement()) {
      Opened opened = partition(store);
      sql.execute("CREATE INDEX ON querator.q_%s (payload)".formatted(KEY));
      byte[] noise = new byte[20_000];
      new Random(1).nextBytes(noise);
      StoredItem large = item(opened, 1, Base64.getEncoder().encodeToString(noise));

      CommitResult result = store.commit(List.of(batch(opened).items(large).build())).getFirst();

      assertThat(result)
          .isInstanceOfSatisfying(
              CommitResult.Refused.class,
              refused -> {
                assertThat(refused.reason()).isEqualTo(CommitResult.Reason.TOO_LARGE);
                assertThat(refused.message()).contains("SQLSTATE 54000");
              });
    }
  }

  @ParameterizedTest
  @CsvSource({"TRANSACTIONS, transaction ids", "MULTIXACTS, multixact ids"})
  void warnsLongBeforehand(Counter counter, String ids) throws SQLException {
    try (TestWraparound wraparound = new TestWraparound(server)) {
      wraparound.age(counter, 1_000_000_000);
      assertThat(risks()).isEmpty();

      wraparound.age(counter, 1_500_000_000);

      assertThat(risks())
          .singleElement()
          .asString()
          .contains("wraparound_near", "644 million " + ids, TestWraparound.DATABASE);
    }
    assertThat(risks()).isEmpty();
  }
}
