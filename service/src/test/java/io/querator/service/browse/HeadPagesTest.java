package io.querator.service.browse;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.Samples;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.memory.MemoryPartitionStore;
import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Lists the scheduled rows of a partition that also has kept rows.
class HeadPagesTest {
  private static final PartitionKey KEY = new PartitionKey(1);

  private final MemoryPartitionStore store = new MemoryPartitionStore(InstantSource.system());
  private final List<Long> scheduled = new ArrayList<>();
  private Opened opened;
  private int reads;

  @BeforeEach
  void open() {
    store.create(KEY);
    opened = (Opened) store.open(Map.of(KEY, Epoch.NONE), Samples.claim(1)).getFirst();
  }

  @ParameterizedTest
  @CsvSource({
    "1, 0, 0",
    "1, 5000, 999",
    "1, 5000, 1000",
    "1, 5000, 2500",
    "3, 4000, 1000",
    "50, 400, 30",
    "2500, 1, 1"
  })
  void returnsEveryRowOnceInTheOrderOfPositions(int runs, int keptEach, int scheduledEach) {
    store(runs, keptEach, scheduledEach);
    List<Long> secondHalf = scheduled.subList(scheduled.size() / 2, scheduled.size());

    assertThat(all(source(Long.MIN_VALUE))).isEqualTo(scheduled);
    assertThat(all(source(secondHalf.isEmpty() ? -1 : secondHalf.getFirst())))
        .isEqualTo(secondHalf);
  }

  @Test
  void doesNotReadThroughKeptRows() {
    store(1, 30_000, 2_500);

    assertThat(source(Long.MIN_VALUE).next()).isNotEmpty();

    assertThat(reads).isLessThanOrEqualTo(5);
  }

  @Test
  void doesNotReadAllScheduledRowsForTheFirstPage() {
    store(1, 10, 30_000);

    assertThat(source(Long.MIN_VALUE).next()).isNotEmpty();

    assertThat(reads).isLessThanOrEqualTo(2);
  }

  /// Stores runs of kept rows and then scheduled rows. A later scheduled row is due earlier.
  private void store(int runs, int keptEach, int scheduledEach) {
    List<StoredItem> rows = new ArrayList<>();
    for (int i = 0; i < runs * (keptEach + scheduledEach); i++) {
      boolean kept = i % (keptEach + scheduledEach) < keptEach;
      rows.add(Samples.scheduled(opened, i + 1, kept ? ChainRows.kept(i) : Samples.NOW - i));
      if (!kept) {
        scheduled.add(rows.getLast().position());
      }
    }
    store.commit(List.of(Samples.batch(opened).items(rows).build()));
  }

  private HeadPages.Source source(long from) {
    PartitionStore counted =
        (PartitionStore)
            Proxy.newProxyInstance(
                PartitionStore.class.getClassLoader(),
                new Class<?>[] {PartitionStore.class},
                (_, method, arguments) -> {
                  reads++;
                  return method.invoke(store, arguments);
                });
    return new HeadPages(counted, opened).byPosition(HeadPages.NOT_QUEUED.getFirst(), from);
  }

  private static List<Long> all(HeadPages.Source source) {
    List<Long> positions = new ArrayList<>();
    for (List<ItemHead> page = source.next(); !page.isEmpty(); page = source.next()) {
      page.forEach(head -> positions.add(head.position()));
    }
    return positions;
  }
}
