package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.PartitionKey;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class IdTextsTest {
  @Test
  void findsThePartitionsOfWellFormedIds() {
    PartitionKey one = new PartitionKey(7);
    PartitionKey other = new PartitionKey(8);
    String first = new ItemId(5, one, 2).toString();
    List<String> ids =
        List.of(
            "", first, new ItemId(5, one, 4).toString(), "x", new ItemId(5, other, 2).toString());

    assertThat(IdTexts.partitions(ids)).containsExactlyInAnyOrder(one, other);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -100, Long.MAX_VALUE - 100})
  void writesWhatEachIdWritesByItself(long firstSerial) {
    SplittableRandom random = new SplittableRandom(1);
    IdTexts texts = new IdTexts();
    long serial = firstSerial;

    for (int i = 0; i < 20_000; i++) {
      serial += i < 10_000 ? 2 : random.nextLong() >> random.nextInt(Long.SIZE);
      ItemId id = new ItemId(-i / 700, new PartitionKey(7 + i / 1_100), serial);

      assertThat(texts.of(id)).isEqualTo(id.toString());
    }
  }
}
