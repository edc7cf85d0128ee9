package io.querator.queue.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.ItemId;
import io.querator.storage.PartitionKey;
import org.junit.jupiter.api.Test;

final class ExpiredDeliveriesTest {
  private static ItemId id(long position) {
    return ItemId.of(new PartitionKey(1), 0, position);
  }

  @Test
  void forgetsTheOldestDeliveriesWhenMemoryIsShort() {
    MemoryBudget budget = new MemoryBudget(1 << 20);
    ExpiredDeliveries expired = new ExpiredDeliveries(new CacheShare(budget, () -> {}));

    for (int position = 1; position <= 10_000; position++) {
      expired.add(id(position));
    }

    assertThat(budget.usedBytes()).isLessThanOrEqualTo(1 << 19);
    assertThat(expired.positionOf(id(1))).isNull();
    assertThat(expired.positionOf(id(10_000))).isEqualTo(10_000);
  }
}
