package io.querator.queue.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.chain.RecentJoins;
import io.querator.storage.state.JoinRecord;
import org.junit.jupiter.api.Test;

final class RecentJoinsTest {
  private static final int BUDGET_BYTES = 256 << 10;
  private static final int JOINS = 1_000;

  private final MemoryBudget budget = new MemoryBudget(BUDGET_BYTES);
  private final CacheShare share = new CacheShare(budget, () -> {});
  private final RecentJoins joins = new RecentJoins(share);

  RecentJoinsTest() {
    for (int position = 1; position <= JOINS; position++) {
      joins.leased(position, new JoinRecord(position, 1, 1, 0));
    }
  }

  @Test
  void forgetsTheOldestJoinsWhenMemoryIsShort() {
    assertThat(budget.usedBytes()).isPositive().isLessThanOrEqualTo(BUDGET_BYTES / 2);
    assertThat(joins.ofLeased(1)).isNull();
    assertThat(joins.ofLeased(JOINS)).isNotNull();
  }

  @Test
  void releasesMemoryForAnotherCache() {
    CacheShare other = new CacheShare(budget, () -> {});
    other.add(other.room());
    assertThat(share.excess()).isPositive();

    joins.evictExcess();

    assertThat(share.excess()).isZero();
    assertThat(joins.ofLeased(JOINS)).isNotNull();
  }
}
