package io.querator.queue.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.ItemId;
import io.querator.storage.PartitionKey;
import org.junit.jupiter.api.Test;

final class TrailTest {
  private static final long PLACED_AT = 1_800_000_000_000_000L;
  private static final PartitionKey KEY = new PartitionKey(7);

  private static ItemId id(long position) {
    return ItemId.of(KEY, PLACED_AT, position);
  }

  @Test
  void leadsFromEveryEarlierIdToTheLastPosition() {
    Trail trail = new Trail();
    trail.add(id(1), 2);
    trail.add(id(2), 3);
    assertThat(trail.follow(id(1))).isEqualTo(3);

    trail.add(id(3), 4);

    assertThat(trail.follow(id(1))).isEqualTo(4);
    assertThat(trail.follow(id(2))).isEqualTo(4);
    assertThat(trail.follow(id(4))).isEqualTo(4);
  }

  @Test
  void doesNotFollowAnIdOfAnotherPartitionOrAnEarlierRow() {
    Trail trail = new Trail();
    trail.add(id(1), 2);

    assertThat(trail.follow(ItemId.of(new PartitionKey(8), PLACED_AT, 1))).isEqualTo(1);
    assertThat(trail.follow(ItemId.of(KEY, PLACED_AT - 1_000_000, 1))).isEqualTo(1);
  }

  @Test
  void keepsExactlyTheNewestEntriesWhenItIsFull() {
    Trail trail = new Trail(100);

    for (long position = 1; position <= 1_050; position++) {
      trail.add(id(position), position + 10_000);
    }

    for (long position = 1; position <= 1_050; position++) {
      assertThat(trail.follow(id(position)))
          .isEqualTo(position > 950 ? position + 10_000 : position);
    }
  }
}
