package io.querator.service.job;

import static io.querator.storage.Samples.NOW;
import static io.querator.storage.Samples.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.ItemId;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.storage.CommitResult.Committed;
import io.querator.storage.Epoch;
import io.querator.storage.Faults;
import io.querator.storage.FaultyPartitionStore;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.Samples;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemExtra.Death;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.memory.MemoryPartitionStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OriginSearchTest {
  private static final PartitionKey KEY = new PartitionKey(7);
  private static final int ITEMS = 12_000;

  private final MemoryPartitionStore store = new MemoryPartitionStore(() -> Instant.EPOCH);
  private final Opened opened;
  private final List<Runnable> beforeReads = new ArrayList<>();

  /// Of the item that moves.
  private final ItemId origin;

  private long at;
  private int count = ITEMS;

  OriginSearchTest() {
    store.create(KEY);
    opened = (Opened) store.open(Map.of(KEY, Epoch.NONE), Samples.claim(1)).getFirst();
    List<StoredItem> items = new ArrayList<>();
    for (int i = 1; i <= ITEMS; i++) {
      items.add(Samples.item(opened, i));
    }
    assertThat(store.commit(List.of(batch(opened).items(items).build())).getFirst())
        .isInstanceOf(Committed.class);
    origin = ItemId.of(KEY, items.get(9).head());
    at = origin.position();
  }

  private void move(boolean ready) {
    count++;
    long to =
        ready ? Position.ready(opened.epoch(), count) : Position.notReady(opened.epoch(), count);
    ItemExtra noted = new ItemExtra(Map.of(), origin.toString(), "", Death.NONE);
    long dueAt = ready ? ItemHead.READY : NOW;
    Move move = new Move(at, to, NOW, dueAt, 1, null, null, noted);
    assertThat(store.commit(List.of(batch(opened).moves(move).build())).getFirst())
        .isInstanceOf(Committed.class);
    at = to;
  }

  private OriginSearch search(long deadline) {
    Faults faults =
        new Faults() {
          @Override
          public CommitFault commit() {
            return CommitFault.NONE;
          }

          @Override
          public OpenFault open() {
            return OpenFault.NONE;
          }

          @Override
          public boolean read() {
            if (!beforeReads.isEmpty()) {
              beforeReads.removeFirst().run();
            }
            return false;
          }
        };
    return new OriginSearch(
        new FaultyPartitionStore(store, faults, _ -> false),
        opened,
        List.of(origin),
        new PositionRange(origin.position(), Long.MAX_VALUE),
        new ScanLimit(new Semaphore(1), () -> Instant.EPOCH, deadline));
  }

  private Done<List<Long>> present() {
    return new Done<>(List.of(at));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void findsAnItemThatHasMoved(boolean ready) {
    move(!ready);
    move(ready);
    OriginSearch search = search(1);

    assertThat(search.more()).isEqualTo(present());
    assertThat(search.more()).isEqualTo(new Done<>(List.of()));

    move(!ready);
    assertThat(search.more()).isEqualTo(present());
  }

  /// There are three pages of ready rows before the others.
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void findsAnItemThatMovesMeanwhile(int reads) {
    move(false);
    for (int i = 0; i < reads; i++) {
      beforeReads.add(() -> {});
    }
    beforeReads.add(() -> move(true));

    assertThat(search(1).more()).isEqualTo(present());
  }

  @Test
  void endsInTime() {
    move(true);

    assertThat(search(0).more()).isEqualTo(new NotExecuted<>(Reason.TIMEOUT));
  }
}
