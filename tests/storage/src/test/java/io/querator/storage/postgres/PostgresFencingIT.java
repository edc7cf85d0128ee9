package io.querator.storage.postgres;

import static io.querator.storage.Samples.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

import io.querator.storage.Batch;
import io.querator.storage.CommitResult;
import io.querator.storage.CommitResult.Fenced;
import io.querator.storage.Epoch;
import io.querator.storage.FencingContract;
import io.querator.storage.OpenResult;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.Rival;
import io.querator.storage.Samples;
import io.querator.storage.TestPostgres;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("who is ended must not come back sooner than the one who ends it goes on")
@Tag("basic")
final class PostgresFencingIT extends FencingContract {
  private final TestPostgres.Database database = TestPostgres.database();

  @Override
  protected String url() {
    return database.jdbcUrl();
  }

  @Override
  protected PartitionStore open(String url) {
    return PostgresPartitionStore.open(
        TestStores.settings(database, url, TestStores.COMMIT_TIMEOUT), null);
  }

  @Override
  protected Rival rival() throws SQLException {
    return new PostgresRival(database);
  }

  @Test
  void aStatementThatWaitsForItsTableIsRefusedAfterTheTakeOver() throws Exception {
    try (Rival rival = rival()) {
      rival.execute("LOCK TABLE querator.q_" + key + " IN ACCESS EXCLUSIVE MODE");
      CompletableFuture<CommitResult> late = commitLate(everyKindOfChange());
      rival.awaitBlocked();

      Opened current = takeOver();
      rival.rollback();

      assertThat(late.get(60, TimeUnit.SECONDS)).isEqualTo(new Fenced(false));
      assertNothingOfItAppears(current);
    }
  }

  @Test
  void largeCommitsThatHangLeaveAConnectionForOtherWork() throws Exception {
    Opened current = takeOver();
    List<CommitResult> results = new CopyOnWriteArrayList<>();
    List<Thread> writers = new ArrayList<>();
    try (Rival rival = rival()) {
      rival.execute("LOCK TABLE querator.q_" + key + " IN ACCESS EXCLUSIVE MODE");
      for (int i = 1; i <= 2; i++) {
        Batch large =
            Samples.batch(current)
                .items(List.of(Samples.item(current, i, new byte[5_000_000])))
                .build();
        writers.add(Thread.ofPlatform().start(() -> results.addAll(newer.commit(List.of(large)))));
        rival.awaitBlocked();
      }
      await().until(() -> writers.getLast().getState() == Thread.State.TIMED_WAITING);

      assertThatNoException().isThrownBy(() -> newer.leases(current));

      rival.rollback();
    }
    await().until(() -> results.size() == 2);
    assertThat(results).hasOnlyElementsOfType(CommitResult.Committed.class);
  }

  @Test
  void aHangingTransactionOnTheFenceIsEnded() throws Exception {
    try (Rival rival = rival()) {
      rival.execute("SELECT 1 FROM querator.fence WHERE partition = " + key.bits() + " FOR UPDATE");

      assertThat(takeOver().epoch()).isEqualTo(new Epoch(2));

      assertThat(rival.isEnded()).isTrue();
    }
  }

  @Test
  void aHangingStatementDoesNotKeepAPartitionFromBeingDropped() throws Exception {
    try (Rival rival = rival()) {
      rival.execute("SELECT 1 FROM querator.fence WHERE partition = " + key.bits() + " FOR SHARE");

      newer.drop(key);

      assertThat(rival.isEnded()).isTrue();
    }
    assertThat(newer.open(Map.of(key, Epoch.NONE), claim(2)))
        .containsExactly(new OpenResult.Missing(key));
  }
}
