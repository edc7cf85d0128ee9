package io.querator.queue.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.flow.dedup.KeyFilters;
import io.querator.queue.time.DatabaseClocks;
import io.querator.queue.time.LoopClock;
import io.querator.queue.time.NodeClock;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.memory.MemoryPartitionStore;
import io.querator.storage.state.AffinityPinRecord;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.KeyKind;
import java.time.Duration;
import java.time.InstantSource;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The accuracy of the filters, and what they take from the memory budget.
final class KeyFiltersTest {
  private static final int BUDGET_BYTES = 256 << 10;

  private final MemoryBudget budget = new MemoryBudget(BUDGET_BYTES);
  private final LoopClock clock =
      new LoopClock(
          new DatabaseClocks(new NodeClock(InstantSource.system()), Duration.ZERO),
          new MemoryPartitionStore(InstantSource.system()));
  private final KeyFilters filters = new KeyFilters(new CacheShare(budget, () -> {}), clock);

  @Test
  void reportsEveryKeyAndFewOthers() {
    scan(30_000);

    assertThat(
            pins(0, 30_000).allMatch(hash -> filters.mayHave(hash) && filters.mayHave(hash.twin())))
        .isTrue();
    assertThat(pins(30_000, 60_000).filter(filters::mayHave)).hasSizeLessThan(30);
    assertThat(budget.usedBytes()).isBetween(3 * 30_000L, 6 * 30_000L);
  }

  @Test
  void rulesNothingOutUntilTheKeysFitIntoTheBudget() {
    scan(40_000);
    assertThat(pins(0, 41_000).allMatch(filters::mayHave)).isTrue();
    assertThat(budget.usedBytes()).isZero();

    scan(10);
    assertThat(pins(0, 100).filter(filters::mayHave)).hasSize(10);
  }

  @Test
  void leavesItsMemoryToOtherCaches() {
    scan(30_000);
    new CacheShare(budget, () -> {}).add(BUDGET_BYTES / 3);

    filters.evictExcess();

    assertThat(budget.usedBytes()).isEqualTo(BUDGET_BYTES / 3);
    assertThat(pins(0, 30_000).allMatch(filters::mayHave)).isTrue();
  }

  private void scan(int keys) {
    filters.beginScan(KeyKind.AFFINITY_PIN);
    pins(0, keys).forEach(filters::retain);
    filters.endScan(KeyKind.AFFINITY_PIN);
  }

  private static Stream<KeyHash> pins(int from, int to) {
    return LongStream.range(from, to).mapToObj(AffinityKey::new).map(AffinityPinRecord::hash);
  }
}
