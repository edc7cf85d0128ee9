package io.querator.storage;

import static io.querator.storage.Samples.NOW;
import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.claim;
import static io.querator.storage.Samples.item;
import static io.querator.storage.Samples.lease;
import static io.querator.storage.Samples.positions;
import static io.querator.storage.Samples.scheduled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.storage.CommitResult.Committed;
import io.querator.storage.CommitResult.Fenced;
import io.querator.storage.OpenResult.Missing;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.OpenResult.Stale;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.LowWater;
import io.querator.storage.state.StoredLease;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// How partitions are created, opened and dropped, and former holders kept out.
abstract class OwnershipContract extends ContractPart {
  OwnershipContract(PartitionStoreContract suite) {
    super(suite);
  }

  // Opening

  @Test
  void opensANewPartitionEmptyUnderItsFirstEpoch() {
    PartitionKey key = created();

    Opened opened = opened(key, 1);

    assertThat(opened.key()).isEqualTo(key);
    assertThat(opened.claim()).isEqualTo(claim(1));
    assertThat(opened.epoch()).isEqualTo(new Epoch(1));
    assertThat(opened.lowWater()).isEqualTo(LowWater.NONE);
    assertThat(opened.historyLost()).isFalse();
    assertThat(all(opened)).isEmpty();
    assertThat(store().leases(opened)).isEmpty();
  }

  @Test
  void raisesTheEpochWithEveryNewerClaim() {
    PartitionKey key = created();

    Epoch first = opened(key, 1).epoch();
    Epoch second = opened(key, 2).epoch();
    Epoch third =
        ((Opened) open(another(), key, new Claim("node-2", UUID.randomUUID(), 2, 0))).epoch();

    assertThat(List.of(first.value(), second.value(), third.value())).containsExactly(1L, 2L, 3L);
  }

  @Test
  void refusesAClaimThatIsNotNewer() {
    PartitionKey key = created();
    Opened opened = opened(key, 5);

    assertThat(open(store(), key, claim(5))).isEqualTo(new Stale(key));
    assertThat(open(store(), key, claim(4))).isEqualTo(new Stale(key));
    assertThat(open(store(), key, new Claim("node-2", UUID.randomUUID(), 0, 9)))
        .isEqualTo(new Stale(key));

    assertThat(store().superseded(Map.of(key, opened.epoch()))).isEmpty();
  }

  @Test
  void sameVersionOfAnotherProcessIsStale() {
    PartitionKey key = created();
    opened(key, 5);

    OpenResult other = open(store(), key, new Claim("node-1", UUID.randomUUID(), 1, 5));

    assertThat(other).isEqualTo(new Stale(key));
  }

  @Test
  void doesNotOpenWhatWasNeverCreated() {
    PartitionKey key = PartitionKey.random(random);

    assertThat(open(store(), key, claim(1))).isEqualTo(new Missing(key));
  }

  @Test
  void opensManyPartitionsAtOnceEachForItself() {
    Map<PartitionKey, Epoch> keys = new HashMap<>();
    for (int i = 0; i < 30; i++) {
      keys.put(created(), Epoch.NONE);
    }
    PartitionKey held = created();
    opened(held, 9);
    PartitionKey missing = PartitionKey.random(random);
    keys.put(held, Epoch.NONE);
    keys.put(missing, Epoch.NONE);

    List<OpenResult> results = store().open(keys, claim(3));

    assertThat(results).hasSize(32).contains(new Stale(held), new Missing(missing));
    assertThat(results).filteredOn(Opened.class::isInstance).hasSize(30);
    assertThat(results.stream().map(OpenResult::key))
        .containsExactlyInAnyOrderElementsOf(keys.keySet());
  }

  @Test
  void aPartitionThatHasUsedUpItsEpochsFailsAlone() {
    PartitionKey usedUp = created();
    PartitionKey healthy = created();
    Epoch lastButOne = new Epoch(Epoch.MAX - 1);
    Opened last = (Opened) store().open(Map.of(usedUp, lastButOne), claim(1)).getFirst();
    committed(batch(last).items(item(last, 1)));

    List<OpenResult> results =
        store().open(Map.of(usedUp, Epoch.NONE, healthy, Epoch.NONE), claim(2));

    assertThat(results)
        .satisfiesExactlyInAnyOrder(
            result ->
                assertThat(result).isInstanceOf(Opened.class).returns(healthy, OpenResult::key),
            result ->
                assertThat(result)
                    .isInstanceOfSatisfying(
                        OpenResult.Failed.class,
                        failed ->
                            assertThat(failed.cause())
                                .hasMessageContaining(usedUp + " has used up its epochs")));
    assertThatThrownBy(() -> open(store(), usedUp, claim(3)))
        .isInstanceOf(StorageException.Corrupt.class);
    assertThatThrownBy(() -> store().reopen(last)).isInstanceOf(StorageException.Corrupt.class);
    assertThat(store().superseded(Map.of(usedUp, last.epoch()))).isEmpty();
    assertThat(all(last)).hasSize(1);
    store().drop(usedUp);
    assertThat(open(store(), usedUp, claim(4))).isEqualTo(new Missing(usedUp));
  }

  @Test
  void doesNotOpenAPartitionAboveTheLastEpoch() {
    PartitionKey key = created();

    assertThatThrownBy(() -> store().open(Map.of(key, new Epoch(Epoch.MAX)), claim(1)))
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageContaining("has used up its epochs");

    assertThat(opened(key, 1).epoch()).isEqualTo(new Epoch(1));
  }

  @Test
  @Tag("long")
  void findsTheEmptyAmongManyPartitions() {
    Set<PartitionKey> empty = new HashSet<>();
    // more than a store asks about at once; where it does not ask, a few show that
    int untouched = suite.findsEmptyPartitions() ? 150 : 10;
    for (int i = 0; i < untouched; i++) {
      empty.add(created());
    }
    empty.add(holding(opened -> batch(opened).keys(key("kept", 5))));
    empty.add(holding(opened -> batch(opened).lowWater(from(opened, 5))));
    empty.add(holding(opened -> batch(opened).items(item(opened, 4)).lowWater(from(opened, 5))));
    Set<PartitionKey> others =
        Set.of(
            holding(opened -> batch(opened).items(item(opened, 1))),
            holding(opened -> batch(opened).items(scheduled(opened, 1, NOW))),
            holding(opened -> batch(opened).leases(lease(opened, 1, 7))),
            holding(opened -> batch(opened).items(item(opened, 5)).lowWater(from(opened, 5))),
            holding(opened ->
                batch(opened)
                    .items(scheduled(opened, 6, ItemHead.NEVER))
                    .lowWater(from(opened, 5))));
    Map<PartitionKey, Epoch> keys = new HashMap<>();
    empty.forEach(key -> keys.put(key, Epoch.NONE));
    others.forEach(key -> keys.put(key, Epoch.NONE));

    List<OpenResult> results = store().open(keys, claim(3));

    assertThat(results).hasSameSizeAs(keys.keySet()).allMatch(Opened.class::isInstance);
    assertThat(results)
        .filteredOn(result -> ((Opened) result).empty())
        .extracting(OpenResult::key)
        .containsExactlyInAnyOrderElementsOf(suite.findsEmptyPartitions() ? empty : Set.of());
  }

  /// A partition that holds what a batch has written.
  private PartitionKey holding(Function<Opened, BatchBuilder> batch) {
    Opened opened = opened();
    committed(batch.apply(opened));
    return opened.key();
  }

  /// Where ready rows begin at `number`.
  private static LowWater from(Opened opened, int number) {
    return new LowWater(Position.ready(opened.epoch(), number), Long.MIN_VALUE);
  }

  @Test
  void opensAboveTheHighestEpochSeenAndSaysThatHistoryIsLost() {
    PartitionKey key = created();
    opened(key, 1);

    Opened opened = (Opened) store().open(Map.of(key, new Epoch(70)), claim(2)).getFirst();
    Opened next = (Opened) store().open(Map.of(key, new Epoch(71)), claim(3)).getFirst();

    assertThat(opened.epoch()).isEqualTo(new Epoch(71));
    assertThat(opened.historyLost()).isTrue();
    assertThat(next.epoch()).isEqualTo(new Epoch(72));
    assertThat(next.historyLost()).isFalse();
  }

  @Test
  void tellsTheClockOfTheDatabase() {
    Opened opened = opened();

    Duration passed = Duration.between(opened.databaseTime(), store().databaseTime());

    assertThat(passed).isBetween(Duration.ZERO, Duration.ofMinutes(1));
  }

  @Test
  void reopensUnderTheSameClaim() {
    Opened opened = opened();

    OpenResult again = store().reopen(opened);
    OpenResult afterALostAnswer = store().reopen(opened);

    assertThat(again)
        .isInstanceOf(Opened.class)
        .usingRecursiveComparison()
        .ignoringFields("databaseTime", "empty", "mayHaveState")
        .isEqualTo(opened.at(new Epoch(2)));
    assertThat(((Opened) afterALostAnswer).epoch()).isEqualTo(new Epoch(3));
    assertThat(((Opened) afterALostAnswer).historyLost()).isFalse();
  }

  @Test
  void doesNotReopenWhatAnotherClaimHolds() {
    PartitionKey key = created();
    Opened old = opened(key, 1);
    opened(key, 2);
    PartitionKey dropped = created();
    Opened gone = opened(dropped, 1);
    store().drop(dropped);

    assertThat(store().reopen(old)).isEqualTo(new Stale(key));
    assertThat(store().reopen(gone)).isEqualTo(new Missing(dropped));
  }

  @Test
  void knowsTheHighestGeneration() {
    long before = store().highestGeneration();

    open(store(), created(), new Claim("node-1", UUID.randomUUID(), before + 7, 0));

    assertThat(another().highestGeneration()).isGreaterThanOrEqualTo(before + 7);
  }

  @Test
  void knowsTheLatestClaim() {
    PartitionKey key = created();
    assertThat(store().claim(key)).isEmpty();
    opened(key, 1);
    Claim latest = new Claim("node-2", UUID.randomUUID(), 2, 7);

    Opened opened = (Opened) open(store(), key, latest);
    committed(batch(opened).items(item(opened, 1)));

    assertThat(another().claim(key)).contains(latest);
    store().drop(key);
    assertThat(another().claim(key)).isEmpty();
  }

  // Creating and dropping

  @Test
  void creatingTwiceChangesNothing() {
    PartitionKey key = created();
    Opened opened = opened(key, 1);
    committed(batch(opened).items(item(opened, 1)));

    store().create(key);

    assertThat(all(opened)).hasSize(1);
    assertThat(store().superseded(Map.of(key, opened.epoch()))).isEmpty();
  }

  @Test
  void findsPartitionsByTheirAge() {
    PartitionKey old = created();
    Instant middle = store().databaseTime().plus(Duration.ofNanos(1_000));
    PartitionKey dropped = created();
    store().drop(dropped);

    assertThat(store().created(middle)).contains(old).doesNotContain(dropped);
    assertThat(store().created(Instant.parse("2001-01-01T00:00:00Z"))).doesNotContain(old);
    assertThat(store().created(middle.plus(Duration.ofDays(1))))
        .contains(old)
        .doesNotContain(dropped);
  }

  @Test
  void droppingRemovesAllDataAndFencesTheHolder() {
    PartitionKey key = created();
    Opened opened = opened(key, 1);
    KeyEntry entry = key("k", 100);
    committed(
        batch(opened)
            .items(item(opened, 1))
            .leases(lease(opened, 2, Position.ready(opened.epoch(), 1)))
            .keys(entry)
            .lowWater(new LowWater(1, -9)));

    store().drop(key);
    store().drop(key);

    assertThat(commit(batch(opened).items(item(opened, 2)).build())).isEqualTo(new Fenced(false));
    assertThat(store().superseded(Map.of(key, opened.epoch()))).containsExactly(key);
    assertThatThrownBy(() -> all(opened)).isInstanceOf(StorageException.Fenced.class);
    assertThat(open(store(), key, claim(2))).isEqualTo(new Missing(key));
  }

  // Fencing

  @Test
  void refusesTheTurnOfADeposedHolder() {
    PartitionKey key = created();
    Opened old = opened(key, 1);
    committed(
        batch(old)
            .items(items(old, 3))
            .leases(lease(old, 5, positions(old, 0, 1)))
            .keys(key("kept", KeyEntry.KEPT)));
    Opened current = (Opened) open(another(), key, claim(2));

    CommitResult result =
        commit(
            batch(old)
                .items(item(old, 10))
                .moves(
                    new Move(
                        Position.ready(old.epoch(), 0),
                        Position.ready(old.epoch(), 11),
                        NOW,
                        ItemHead.READY,
                        1,
                        null))
                .removed(positions(old, 1, 2))
                .leases(lease(old, 12, positions(old, 10, 10)))
                .endedLeases(Position.ready(old.epoch(), 5))
                .keys(key("new", 5))
                .removedKeys(KeyHash.of('k', "kept"))
                .lowWater(new LowWater(99, -1))
                .build());

    assertThat(result).isEqualTo(new Fenced(false));
    assertThat(positions(all(current))).containsExactly(positions(old, 0, 2));
    assertThat(store().leases(current)).hasSize(1);
    assertThat(store().keys(current, hashes("kept", "new"), 0))
        .containsOnlyKeys(KeyHash.of('k', "kept"));
    assertThat(opened(key, 3).lowWater()).isEqualTo(LowWater.NONE);
  }

  @Test
  void refusesATurnOfTheEpochBeforeAReopening() {
    Opened before = opened();
    Opened after = (Opened) store().reopen(before);

    assertThat(commit(batch(before).removed(1).build())).isEqualTo(new Fenced(false));
    committed(batch(after).items(item(after, 1)));
  }

  @Test
  void aNewHolderSeesEverythingThatWasCommitted() {
    PartitionKey key = created();
    Opened old = opened(key, 1);
    List<StoredItem> items = items(old, 100);
    StoredLease lease = lease(old, 200, positions(old, 3, 50));
    committed(
        batch(old)
            .items(items)
            .leases(lease)
            .keys(key("a", 77))
            .lowWater(
                new LowWater(Position.ready(old.epoch(), 0), Position.notReady(old.epoch(), 7))));

    Opened current = (Opened) open(another(), key, claim(2));

    assertSame(another().items(current, PositionRange.READY, ALL), items);
    assertThat(another().leases(current))
        .usingRecursiveFieldByFieldElementComparator(SAME)
        .containsExactly(lease);
    assertThat(another().keys(current, hashes("a"), 77)).hasSize(1);
    assertThat(current.lowWater())
        .isEqualTo(new LowWater(Position.ready(old.epoch(), 0), Position.notReady(old.epoch(), 7)));
  }

  @Test
  void nothingOfAnEpochAppearsAfterALaterOneWasOpened() throws Exception {
    PartitionKey key = created();
    Opened first = opened(key, 1);
    AtomicBoolean fenced = new AtomicBoolean();
    AtomicLong acknowledged = new AtomicLong();
    CompletableFuture<Void> writer =
        Async.run(() -> {
          for (long count = 1; !fenced.get(); count++) {
            CommitResult result = commit(batch(first).items(item(first, count)).build());
            if (result instanceof Committed) {
              acknowledged.set(count);
            } else {
              assertThat(result).isEqualTo(new Fenced(false));
              fenced.set(true);
            }
          }
        });
    org.awaitility.Awaitility.await().until(() -> acknowledged.get() > 20 || writer.isDone());

    Opened second = (Opened) open(another(), key, claim(2));
    int seen = all(second).size();
    writer.get();

    assertThat(all(second)).hasSize(seen);
    assertThat((long) seen).isEqualTo(acknowledged.get());
  }

  @Test
  void namesThePartitionsThatWereTakenOver() {
    PartitionKey key = created();
    Opened old = opened(key, 1);
    Opened kept = opened();
    PartitionKey unknown = PartitionKey.random(random);
    opened(key, 2);

    Set<PartitionKey> lost =
        store()
            .superseded(Map.of(key, old.epoch(), kept.key(), kept.epoch(), unknown, new Epoch(1)));

    assertThat(lost).containsExactlyInAnyOrder(key, unknown);
    assertThat(store().superseded(Map.of())).isEmpty();
  }
}
