package io.querator.service.relocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.service.TestService;
import io.querator.service.catalog.StorageSpread;
import io.querator.service.relocation.RebalancePlan.Move;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.catalog.Relocation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RebalancePlanTest {
  private static final List<String> STORAGES = List.of("a", "b", "c", "d");

  private final Random random = new Random(1);
  private final List<QueueRecord> queues = new ArrayList<>();

  /// Adds queues that have one partition in each of `storages`.
  private void add(int count, List<String> storages) {
    for (int i = 0; i < count; i++) {
      List<PartitionRecord> partitions = new ArrayList<>();
      for (String storage : storages) {
        partitions.add(
            new PartitionRecord(
                partitions.size(),
                PartitionKey.random(random),
                storage,
                PartitionRecord.State.ACTIVE));
      }
      int size = partitions.size();
      queues.add(
          new QueueRecord(
              "q" + queues.size(),
              1,
              "_system",
              Instant.EPOCH,
              Instant.EPOCH,
              TestService.partitions(size),
              partitions,
              size,
              Instant.EPOCH));
    }
  }

  /// Makes a plan, and records its moves in the queues.
  private List<Move> rebalance(Map<String, Double> affinities) {
    RebalancePlan plan = RebalancePlan.make(queues, new TreeMap<>(affinities));
    queues.replaceAll(queue -> {
      List<PartitionRecord> after = new ArrayList<>(queue.partitions());
      for (Move move : plan.of(queue.name())) {
        assertThat(move.from()).isEqualTo(after.get(move.index()).goal()).isNotEqualTo(move.to());
        after.set(
            move.index(), after.get(move.index()).relocating(new Relocation(move.to(), null)));
      }
      return queue.with(after);
    });
    return plan.byQueue().values().stream().flatMap(List::stream).toList();
  }

  private Map<String, Integer> totals() {
    return StorageSpread.counts(
        queues.stream().flatMap(queue -> queue.partitions().stream()).toList());
  }

  @Test
  void spreadsALargeQueue() {
    add(1, Collections.nCopies(1_024, "a"));

    assertThat(rebalance(Map.of("a", 1.0, "b", 3.0))).hasSize(768);
    assertThat(totals()).isEqualTo(Map.of("a", 256, "b", 768));
  }

  @Test
  void fillsANewStorageFromSmallQueuesWithTheFewestMoves() {
    add(9_000, List.of("a"));
    add(9_000, List.of("b"));

    assertThat(rebalance(Map.of("a", 1.0, "b", 1.0, "c", 1.0)))
        .hasSize(6_000)
        .allMatch(move -> move.to().equals("c"));
    assertThat(totals()).isEqualTo(Map.of("a", 6_000, "b", 6_000, "c", 6_000));
  }

  @Test
  void spreadsEachQueueAlthoughTheTotalsAreEven() {
    add(1, List.of("a", "a"));
    add(1, List.of("b", "b"));

    assertThat(rebalance(Map.of("a", 1.0, "b", 1.0))).hasSize(2);
    assertThat(queues).allMatch(queue -> StorageSpread.counts(queue.partitions()).size() == 2);
  }

  @Test
  void leavesNewQueuesWhereTheyWerePlaced() {
    Map<String, Double> affinities = new TreeMap<>(Map.of("a", 1.0, "b", 1.0, "c", 1.0));
    for (int i = 0; i < 100; i++) {
      add(1, new StorageSpread(affinities, totals()).next(Map.of(), random.nextInt(1, 8)));

      assertThat(rebalance(affinities)).isEmpty();
    }
  }

  @Test
  void redirectsAMovingPartitionBeforeItMovesAnother() {
    add(1, List.of("a", "b", "b"));
    assertThat(rebalance(Map.of("a", 0.0, "b", 1.0))).extracting(Move::index).containsExactly(0);

    assertThat(rebalance(Map.of("a", 1.0, "b", 2.0))).extracting(Move::index).containsExactly(0);
  }

  @Test
  void movesNothingOutOfAnUnknownStorageOrWithoutATarget() {
    add(2, List.of("gone", "a"));

    assertThat(rebalance(Map.of("a", 0.0, "b", 0.0))).isEmpty();
    assertThat(rebalance(Map.of("a", 0.0, "b", 1.0)))
        .extracting(Move::from)
        .containsExactly("a", "a");
  }

  @Test
  void givesEveryQueueItsSharesInOneRound() {
    for (int round = 0; round < 300; round++) {
      queues.clear();
      for (int i = random.nextInt(20); i >= 0; i--) {
        add(
            1,
            Stream.generate(() -> STORAGES.get(random.nextInt(4)))
                .limit(random.nextInt(1, 12))
                .toList());
      }
      Map<String, Double> affinities = new TreeMap<>();
      STORAGES.forEach(storage -> affinities.put(storage, random.nextInt(4) * 0.1));
      affinities.put("a", random.nextDouble(0.001, 2));
      double sum = affinities.values().stream().mapToDouble(Double::doubleValue).sum();

      rebalance(affinities);

      assertThat(rebalance(affinities)).as("round %d", round).isEmpty();
      for (QueueRecord queue : queues) {
        Map<String, Integer> counts = StorageSpread.counts(queue.partitions());
        affinities.forEach((storage, affinity) -> {
          int share = (int) (queue.partitions().size() * (affinity / sum));
          assertThat(counts.getOrDefault(storage, 0))
              .isBetween(share, affinity == 0 ? 0 : share + 1);
        });
      }
    }
  }
}
