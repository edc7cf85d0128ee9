package io.querator.storage.mysql;

import static io.querator.storage.Samples.claim;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.querator.storage.Epoch;
import io.querator.storage.OpenResult;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.ReplicatedMysql;
import io.querator.storage.ReplicatedSql;
import io.querator.storage.Replication;
import io.querator.storage.StorageException;
import io.querator.storage.TestMysql;
import io.querator.storage.TestMysql.Kind;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// On MariaDB, `KILL QUERY` lets a commit succeed that the semi-synchronous replica never received.
@Tag("long")
final class MariadbStandbyIT {
  private static final PartitionKey KEY = new PartitionKey(7);

  /// A raised epoch is what proves that the replica has a batch of unknown outcome. A cancelled
  /// raise is repeated, and the repeat changes no row, so it would not wait for the replica by
  /// itself.
  @Test
  void doesNotRaiseAnEpochWhileEveryWaitIsCancelled() throws Exception {
    try (ReplicatedSql database = ReplicatedMysql.start(Kind.MARIADB, Replication.SYNCHRONOUS);
        PartitionStore store = open(database)) {
      store.create(KEY);
      Opened opened = (Opened) store.open(Map.of(KEY, Epoch.NONE), claim(1)).getFirst();
      database.hold();

      FutureTask<OpenResult> raise = new FutureTask<>(() -> store.reopen(opened));
      Thread.ofVirtual().start(raise);
      await()
          .until(() -> {
            database.cancelWaits();
            return raise.isDone();
          });

      assertThatThrownBy(raise::get).hasCauseInstanceOf(StorageException.Unavailable.class);
    }
  }

  private static PartitionStore open(ReplicatedSql database) {
    String place = "127.0.0.1:" + database.ports().getFirst() + "/" + ReplicatedSql.DATABASE;
    TestMysql.Database primary =
        new TestMysql.Database(Kind.MARIADB, place, ReplicatedSql.USER, ReplicatedSql.PASSWORD);
    return MysqlPartitionStore.open(
        MysqlStores.settings(primary, primary.url(), Duration.ofSeconds(2)), null);
  }
}
