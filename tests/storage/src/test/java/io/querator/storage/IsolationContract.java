package io.querator.storage;

import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.claim;
import static io.querator.storage.Samples.item;
import static io.querator.storage.Samples.positions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.querator.storage.CommitResult.Committed;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.item.PositionRange;
import io.querator.storage.state.LowWater;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A table or row that another client has locked or dropped stops only its own partition.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class IsolationContract {
  protected static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);

  @AutoClose protected PartitionStore store;
  private int written;

  /// Opens a store with a single lane, as a user who cannot terminate the rival.
  protected abstract PartitionStore open() throws SQLException;

  protected abstract Catalogue catalogue();

  /// A session in which the store's tables have unqualified names.
  protected abstract Rival rival() throws SQLException;

  protected abstract String lockStatement(List<String> tables);

  /// What a message must say about the rival's session.
  protected abstract String blockerPattern();

  @BeforeAll
  void start() throws SQLException {
    store = open();
  }

  private List<Opened> partitions(int count) {
    List<PartitionKey> keys =
        Stream.generate(() -> PartitionKey.random(RandomGenerator.getDefault()))
            .limit(count)
            .toList();
    keys.forEach(store::create);
    return takeOver(keys.stream(), 1).stream().map(Opened.class::cast).toList();
  }

  private List<OpenResult> takeOver(Stream<PartitionKey> keys, long version) {
    return store.open(keys.collect(Collectors.toMap(key -> key, _ -> Epoch.NONE)), claim(version));
  }

  private CommitResult commit(BatchBuilder batch) {
    return store.commit(List.of(batch.build())).getFirst();
  }

  private int count(Opened partition) {
    return store.heads(partition, PositionRange.READY, 10).size();
  }

  private void assertServes(Opened partition) {
    assertThat(commit(batch(partition).items(item(partition, 10 + written++))))
        .isInstanceOf(Committed.class);
    assertThat(count(partition)).isPositive();
  }

  /// Asserts that `other` completes several times before the last of the blocked calls has given
  /// up.
  private static void assertOvertakes(
      List<? extends CompletableFuture<?>> blocked, Runnable other) {
    for (int i = 0; i < 5; i++) {
      other.run();
    }
    assertThat(blocked).anyMatch(call -> !call.isDone());
  }

  @Test
  void takesOverAndServesOtherPartitionsWhileTablesAreLocked() throws SQLException {
    List<PartitionKey> keys = partitions(16).stream().map(Opened::key).toList();
    Set<PartitionKey> lockedKeys = Set.copyOf(keys.subList(0, 8));
    List<Opened> locked;
    try (Rival rival = rival()) {
      rival.execute(
          lockStatement(lockedKeys.stream().map(key -> "q_" + key).toList()) + " /* private */");

      List<Opened> opened = takeOver(keys.stream(), 2).stream().map(Opened.class::cast).toList();
      locked = opened.stream().filter(one -> lockedKeys.contains(one.key())).toList();
      Opened healthy = opened.stream().filter(one -> !locked.contains(one)).findAny().orElseThrow();
      var writes =
          locked.stream()
              .map(one -> Async.supply(() -> commit(batch(one).items(item(one, 1)))))
              .toList();

      assertOvertakes(writes, () -> assertServes(healthy));
      assertThat(writes)
          .map(CompletableFuture::join)
          .containsOnly(new CommitResult.Unavailable(false));
      assertThatThrownBy(() -> count(locked.getFirst()))
          .isInstanceOf(StorageException.Unavailable.class)
          .hasMessageFindingMatch(
              "q_" + locked.getFirst().key() + "`? is locked by " + blockerPattern())
          .hasMessageNotContaining("private");
    }
    locked.forEach(one -> assertServes((Opened) store.reopen(one)));
  }

  @Test
  void servesOtherPartitionsWhileItemsAreLocked() throws SQLException {
    List<Opened> opened = partitions(3);
    List<Opened> locked = opened.subList(1, 3);
    try (Rival rival = rival()) {
      for (Opened one : locked) {
        commit(batch(one).items(item(one, 1)));
        rival.lockItems(one.key());
      }

      var removals =
          locked.stream()
              .map(one -> Async.supply(() -> commit(batch(one).removed(positions(one, 1, 1)))))
              .toList();
      rival.awaitBlocked();

      assertOvertakes(removals, () -> assertServes(opened.getFirst()));
      rival.rollback();
      assertThat(removals).map(CompletableFuture::join).hasOnlyElementsOfType(Committed.class);
    }
  }

  @Test
  void takesOverOtherPartitionsWhileAFenceRowIsLocked() throws SQLException {
    List<PartitionKey> keys = partitions(3).stream().map(Opened::key).toList();
    PartitionKey locked = keys.getFirst();
    try (Rival rival = rival()) {
      rival.disown(locked);

      List<OpenResult> results = takeOver(keys.stream(), 2);

      assertThat(results)
          .filteredOn(OpenResult.Failed.class::isInstance)
          .extracting(OpenResult::key)
          .containsExactly(locked);
      assertThat(results).filteredOn(Opened.class::isInstance).hasSize(2);
      assertThatThrownBy(() -> takeOver(Stream.of(locked), 2))
          .hasMessageFindingMatch(
              "fence row .*q_" + locked + "`? is locked by " + blockerPattern());
    }
    assertThat(takeOver(Stream.of(locked), 2)).singleElement().isInstanceOf(Opened.class);
  }

  /// Stored data can have an epoch beyond the last one.
  @ParameterizedTest
  @CsvSource({
    "epoch = 8388700, has used up its epochs",
    "epoch = -5, has the invalid epoch -5",
    "format = 99, has format 99"
  })
  void takesOverOtherPartitionsThanOneWithABadFenceRow(String change, String message)
      throws SQLException {
    List<PartitionKey> keys = partitions(3).stream().map(Opened::key).toList();
    PartitionKey bad = keys.getFirst();
    try (Rival rival = rival()) {
      rival.execute("UPDATE fence SET %s WHERE name = '%s'".formatted(change, bad));
      rival.commit();
    }

    List<OpenResult> results = takeOver(keys.stream(), 2);

    assertOnlyFailure(results, bad, message);
    assertThat(
            store.superseded(
                keys.stream().collect(Collectors.toMap(key -> key, _ -> new Epoch(2)))))
        .containsExactly(bad);
  }

  @Test
  void takesOverOtherPartitionsThanOneWithABadLowWaterMark() throws SQLException {
    List<Opened> opened = partitions(3);
    Opened bad = opened.getFirst();
    commit(batch(bad).lowWater(new LowWater(4_711, Long.MIN_VALUE)));
    try (Rival rival = rival()) {
      rival.execute("UPDATE low_water SET not_ready = 7 WHERE ready = 4711");
      rival.commit();
    }

    List<OpenResult> results = takeOver(opened.stream().map(Opened::key), 2);

    assertOnlyFailure(results, bad.key(), "low water out of range");
  }

  private void assertOnlyFailure(List<OpenResult> results, PartitionKey bad, String message) {
    assertThat(results).hasSize(3);
    for (OpenResult result : results) {
      if (result.key().equals(bad)) {
        assertThat(((OpenResult.Failed) result).cause())
            .isInstanceOf(StorageException.Corrupt.class)
            .hasMessageContaining(message);
      } else {
        assertServes((Opened) result);
      }
    }
  }

  @Test
  void answersHeartbeatsWhileADefinitionIsLocked() throws SQLException {
    QueueDefinition definition =
        new QueueDefinition(
            "",
            "",
            Duration.ofMinutes(1),
            Duration.ofHours(1),
            0,
            1,
            QueueDefinition.RetryRule.NONE,
            QueueDefinition.Pause.NONE);
    var partitions =
        List.of(new PartitionRecord(0, new PartitionKey(1), "test", PartitionRecord.State.ACTIVE));
    QueueRecord queue =
        new QueueRecord(
            "q", 1, "n", Instant.EPOCH, Instant.EPOCH, definition, partitions, 1, Instant.EPOCH);
    catalogue().create(queue);
    try (Rival rival = rival()) {
      rival.execute("UPDATE queue SET reference = 'by hand'");

      var changes =
          Stream.generate(() -> Async.supply(() -> catalogue().replace(queue.with(definition))))
              .limit(8)
              .toList();

      await().during(Duration.ofSeconds(1)).until(() -> store.databaseTime() != null);
      assertThat(changes).noneMatch(CompletableFuture::isDone);
      rival.rollback();
      assertThat(changes).map(CompletableFuture::join).containsOnlyOnce(true);
    }
  }

  @Test
  void namesAMissingTableAndServesItWhenItIsBack() throws SQLException {
    Opened partition = partitions(1).getFirst();
    assertServes(partition);
    String table = "q_" + partition.key();
    try (Rival rival = rival()) {
      rival.execute("ALTER TABLE " + table + " RENAME TO elsewhere");
      rival.commit();

      assertThatThrownBy(() -> count(partition))
          .hasMessageContainingAll(table, "does not exist", "backup");
      assertThatThrownBy(() -> store.reopen(partition))
          .hasMessageContainingAll(table, "does not exist");

      rival.execute("ALTER TABLE elsewhere RENAME TO " + table);
      rival.commit();
    }
    assertThat(count((Opened) store.reopen(partition))).isOne();
  }
}
