package io.querator.service.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.NodeId;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.PartitionRecord.State;
import io.querator.storage.state.IdempotencyRecord;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Three nodes own four partitions each.
class NextKeyTest {
  private static final int KEYS = 600;

  private final Random random = new Random(7);
  private final List<PartitionSlot> slots =
      IntStream.range(0, 12)
          .mapToObj(index ->
              new PartitionSlot(
                  "queue",
                  new PartitionRecord(index, PartitionKey.random(random), "s", State.ACTIVE),
                  InstantSource.system(),
                  () -> {}))
          .toList();

  @BeforeEach
  void assignOwners() {
    slots.forEach(slot -> slot.ownedBy(new NodeId("n" + slot.index() % 3), true));
  }

  @Test
  void favoursOnePartitionOfEachOwner() {
    int[] counts = countKeys(1);

    assertThat(IntStream.range(0, slots.size()).filter(index -> counts[index] > KEYS / 4))
        .map(index -> slots.get(index).owner())
        .hasSize(3)
        .doesNotHaveDuplicates();
  }

  @Test
  void spreadsKeysEvenlyOverTime() {
    assertThat(IntStream.of(countKeys(4)))
        .allSatisfy(count -> assertThat(count).isBetween(160, 240));
  }

  private int[] countKeys(int periods) {
    int[] counts = new int[slots.size()];
    for (int i = 0; i < periods * KEYS; i++) {
      Instant now = Instant.ofEpochMilli(i * NextKey.PERIOD_MILLIS / KEYS);
      NextKey next =
          NextKey.favoured(slots, now, () -> new UUID(random.nextLong(), random.nextLong()));
      assertThat(next.slot())
          .isSameAs(KeyPlacement.partition(IdempotencyRecord.hash(next.key()), slots));
      counts[next.slot().index()]++;
    }
    return counts;
  }
}
