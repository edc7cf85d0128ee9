package io.querator.service.browse;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.InspectCommand.LeasedRows;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.Samples;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.memory.MemoryPartitionStore;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class HeldPagesTest {
  private static final PartitionKey KEY = new PartitionKey(1);

  private final MemoryPartitionStore store = new MemoryPartitionStore(InstantSource.system());
  private int commands;

  @Test
  void listsLeasedRowsInSmallPagesWithFewCommands() {
    store.create(KEY);
    Opened opened = (Opened) store.open(Map.of(KEY, Epoch.NONE), Samples.claim(1)).getFirst();
    List<StoredItem> items =
        IntStream.rangeClosed(1, 25_000).mapToObj(i -> Samples.item(opened, i)).toList();
    store.commit(List.of(Samples.batch(opened).items(items).build()));
    long[] leased = Samples.positions(items);
    HeldPages held =
        new HeldPages(
            new HeadPages(store, opened), command -> answer((LeasedRows) command, leased));

    HeadPages.Source source = held.leased(PositionRange.READY);
    List<ItemHead> rows = new ArrayList<>();
    for (List<ItemHead> page = source.next(); !page.isEmpty(); page = source.next()) {
      assertThat(page.size()).isLessThanOrEqualTo(200);
      rows.addAll(page);
    }

    assertThat(rows.stream().mapToLong(ItemHead::position).toArray()).isEqualTo(leased);
    assertThat(commands).isEqualTo(3);
  }

  private long[] answer(LeasedRows command, long[] leased) {
    commands++;
    return Arrays.stream(leased).filter(command.range()::contains).limit(command.max()).toArray();
  }
}
