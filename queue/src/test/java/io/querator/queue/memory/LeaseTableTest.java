package io.querator.queue.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.waiting.Consumers;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PositionRange;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LeaseTableTest {
  private final LeaseTable table = new LeaseTable(new LeaseBudget(1_000), new Consumers(), 0);

  @Test
  void listsNoPositionsWithoutLeases() {
    assertThat(table.positions(PositionRange.READY, 10)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 7, 40, 1_000})
  void listsTheFirstLeasedPositionsOfARange(int max) {
    // The leases interleave, and the order of their deadlines is not that of their positions.
    for (int id = 0; id < 10; id++) {
      long remainder = id * 7L % 10;
      lease(id, LongStream.range(0, 100).filter(position -> position % 10 == remainder));
    }
    for (long position = 0; position < 100; position += 3) {
      assertThat(table.release(position)).isNull();
    }
    lease(10, LongStream.of(30));

    for (long from = 0; from <= 100; from++) {
      long[] expected =
          LongStream.rangeClosed(from, 89).filter(p -> p % 3 != 0 || p == 30).limit(max).toArray();
      assertThat(table.positions(new PositionRange(from, 89), max)).isEqualTo(expected);
    }
  }

  private void lease(long id, LongStream positions) {
    List<ItemHead> heads =
        positions.mapToObj(p -> new ItemHead(p, 0, 0, 0, ItemHead.READY, 1, 0, "", 0)).toList();
    table.budget().force(heads.size());
    table.add(new Lease(id, "client", 0, id, false, heads));
  }
}
