package io.querator.storage;

import static io.querator.storage.Samples.NOW;
import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.item;
import static io.querator.storage.Samples.positions;
import static io.querator.storage.Samples.scheduled;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.OpenResult.Opened;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.CountedRows;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemAttributes;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.PartTargets;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.StoredLease;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What every [PartitionStore] must do with the rows of [Subqueue]s.
abstract class SubqueuesContract extends ContractPart {
  SubqueuesContract(PartitionStoreContract suite) {
    super(suite);
  }

  private static long at(Opened opened, long count) {
    return Position.notReady(opened.epoch(), count);
  }

  private static Due start(long subqueue) {
    return new Due(subqueue, Long.MIN_VALUE);
  }

  @Test
  void readsOneSubqueueInPages() {
    Opened opened = opened();
    long[] subqueues = {Subqueue.MIN, Subqueue.MIN + 1, Subqueue.of(5), Subqueue.MAX};
    List<StoredItem> rows =
        IntStream.range(0, 12).mapToObj(i -> scheduled(opened, i, subqueues[i % 4])).toList();
    committed(batch(opened).items(rows));

    for (int i = 0; i < subqueues.length; i++) {
      Due start = start(subqueues[i]);
      Due first = new Due(subqueues[i], at(opened, i));
      assertThat(store().subqueue(opened, start, ALL))
          .usingRecursiveComparison()
          .isEqualTo(List.of(rows.get(i), rows.get(i + 4), rows.get(i + 8)));
      assertThat(positions(store().subqueue(opened, first, new PageLimit(1, 1_000))))
          .containsExactly(at(opened, i + 4));
      assertThat(positions(store().subqueue(opened, start, new PageLimit(10, 1))))
          .containsExactly(at(opened, i));
      assertThat(store().due(opened, first, subqueues[i], 10))
          .containsExactly(rows.get(i + 4).head(), rows.get(i + 8).head());
    }
    assertThat(store().subqueue(opened, start(Subqueue.of(2)), ALL)).isEmpty();
    assertThat(store().due(opened, Due.FIRST, Subqueue.MIN - 1, 10)).isEmpty();
  }

  @Test
  void readsDeadAndRedrivenRowsLikeSubqueues() {
    Opened opened = opened();
    long[] dueTimes = {ItemHead.NEVER, ItemHead.REDRIVEN};
    committed(
        batch(opened)
            .items(
                IntStream.range(0, 6)
                    .mapToObj(i -> scheduled(opened, i, dueTimes[i % 2]))
                    .toList()));

    for (int i = 0; i < dueTimes.length; i++) {
      Due first = new Due(dueTimes[i], at(opened, i));
      assertThat(positions(store().subqueue(opened, first, ALL)))
          .containsExactly(at(opened, i + 2), at(opened, i + 4));
      assertThat(positions(store().subqueue(opened, first, new PageLimit(10, 1))))
          .containsExactly(at(opened, i + 2));
    }
  }

  @Test
  void readsTheFirstRowsOfManyRanges() {
    Opened opened = opened();
    int subqueues = PartitionStore.RANGES_MAX - 2;
    List<StoredItem> rows =
        IntStream.range(0, 4 * subqueues)
            .mapToObj(i -> scheduled(opened, i, Subqueue.LAST - i % subqueues))
            .toList();
    committed(batch(opened).items(rows));
    List<DueRange> ranges = new ArrayList<>();
    List<List<ItemHead>> expected = new ArrayList<>();
    for (int i = 0; i < subqueues; i++) {
      ranges.add(new DueRange(new Due(Subqueue.LAST - i, at(opened, i)), Subqueue.LAST - i));
      expected.add(List.of(rows.get(i + subqueues).head(), rows.get(i + 2 * subqueues).head()));
    }
    ranges.add(new DueRange(Due.FIRST_SUBQUEUE, Subqueue.LAST - subqueues));
    expected.add(List.of());
    ranges.add(
        new DueRange(new Due(Subqueue.LAST - 1, at(opened, 1L + 2L * subqueues)), Subqueue.LAST));
    expected.add(List.of(rows.get(1 + 3 * subqueues).head(), rows.getFirst().head()));

    assertThat(store().firsts(opened, ranges, 2)).isEqualTo(expected);
  }

  @Test
  void keepsANoteAndALeaseThatNameTheSameRow() {
    Opened opened = opened();
    long[] numbers = Samples.positions(opened, 1, 4);
    StoredLease note =
        new StoredLease(numbers[2], "", 0, Arrays.copyOf(numbers, 3), new int[] {0, 0, 1});
    StoredLease lease =
        new StoredLease(numbers[3], "worker", NOW, new long[] {numbers[1]}, new int[] {2});

    committed(batch(opened).items(scheduled(opened, 2, Subqueue.LAST)).leases(note, lease));

    assertThat(store().leases(opened)).usingRecursiveComparison().isEqualTo(List.of(note, lease));
  }

  @Test
  void keepsThePriorityOfARowThatMovesIntoASubqueue() {
    Opened opened = opened();
    StoredItem plain = scheduled(opened, 1, NOW);
    ItemExtra urgent = ItemExtra.NONE.withPriority(1);
    committed(
        batch(opened)
            .items(
                new StoredItem(plain.head(), plain.content().with(urgent)),
                scheduled(opened, 2, Subqueue.of(1)),
                scheduled(opened, 3, Subqueue.of(1))));

    ItemExtra noted = new ItemExtra(Map.of(), "first id", "", ItemExtra.Death.NONE);
    committed(
        batch(opened)
            .moves(
                new Move(at(opened, 1), at(opened, 4), NOW, Subqueue.of(1), 0, null, null, noted))
            .removed(at(opened, 2)));

    assertThat(positions(store().subqueue(opened, start(Subqueue.of(1)), ALL)))
        .containsExactly(at(opened, 3), at(opened, 4));
    Map<Long, byte[]> extras =
        store().extras(opened, new long[] {at(opened, 1), at(opened, 3), at(opened, 4)});
    assertThat(extras).containsOnlyKeys(at(opened, 4));
    assertThat(ItemExtra.decode(extras.get(at(opened, 4)))).isEqualTo(noted.withPriority(1));
  }

  @Test
  void readsALargeExtraWithoutItsAttributes() {
    Opened opened = opened();
    StoredItem row = item(opened, 1);
    ItemExtra small = ItemExtra.of(Map.of("note", "é 😀")).withPriority(1);
    var attribute =
        new ItemAttributes.Attribute("a", "String", "x".repeat(ItemAttributes.SMALL_EXTRA_BYTES));
    ItemExtra large = small.with(new ItemAttributes(List.of(attribute), "", ""));
    committed(batch(opened).items(new StoredItem(row.head(), row.content().with(large))));

    Map<Long, byte[]> extras = store().extras(opened, new long[] {row.position()});

    assertThat(ItemExtra.decode(extras.get(row.position()))).isEqualTo(small);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, ItemAttributes.SMALL_EXTRA_BYTES})
  void aMoveWithTheExtraThatWasReadKeepsUnknownFieldsAndAttributes(int attributeBytes) {
    Opened opened = opened();
    byte[] extra =
        "{\"later\":[1],\"releases\":2,\"attributes\":[{\"name\":\"a\",\"type\":\"String\",\"value\":\"%s\"}]}"
            .formatted("x".repeat(attributeBytes))
            .getBytes(StandardCharsets.UTF_8);
    StoredItem row =
        new StoredItem(item(opened, 1).head(), new ItemContent("", "", "", new byte[1], extra));
    committed(batch(opened).items(row));
    ItemExtra noted = new ItemExtra(Map.of(), "first id", "failed", ItemExtra.Death.NONE);
    Move move = new Move(row.position(), at(opened, 2), NOW, NOW, 0, null, null, noted);
    byte[] read = store().extras(opened, new long[] {row.position()}).get(row.position());

    committed(batch(opened).moves(move.withStored(read)));

    StoredItem moved = store().items(opened, new long[] {move.to()}).getFirst();
    assertThat(ItemExtra.read(Objects.requireNonNull(moved.content().extra())))
        .isEqualTo(ItemExtra.read(noted.addTo(extra)));
  }

  @Test
  void countsSubqueuesApartFromOtherRows() {
    Opened opened = opened();
    committed(
        batch(opened)
            .items(
                item(opened, 1),
                scheduled(opened, 2, Subqueue.MIN),
                scheduled(opened, 3, Subqueue.LAST),
                scheduled(opened, 4, Subqueue.MIN - 1),
                scheduled(opened, 5, ItemHead.REDRIVEN),
                scheduled(opened, 6, ItemHead.NEVER),
                scheduled(opened, 7, ChainRows.MIN),
                scheduled(opened, 8, Subqueue.MAX)));

    PositionRange all = new PositionRange(Long.MIN_VALUE, Long.MAX_VALUE);
    assertThat(count(opened, all, CountedRows.IN_SUBQUEUE)).isEqualTo(2);
    assertThat(count(opened, all, CountedRows.NOT_QUEUED)).isEqualTo(3);
    assertThat(count(opened, new PositionRange(at(opened, 3), -1), CountedRows.IN_SUBQUEUE))
        .isEqualTo(1);
  }

  @Test
  void countsTheResultsOfKeptItemsTowardsTheSizeOfAPage() {
    Opened opened = opened();
    long kept = ChainRows.kept(1);
    ItemExtra ended =
        ItemExtra.NONE.with(ItemChain.NONE.with(ItemChain.Ending.completed("r".repeat(60_000))));
    for (int i = 1; i <= 4; i++) {
      committed(batch(opened).items(scheduled(opened, 2 * i, Subqueue.MIN)));
      committed(
          batch(opened)
              .moves(
                  new Move(
                      at(opened, 2 * i), at(opened, 2 * i + 1), NOW, kept, 0, null, null, ended)));
    }

    assertThat(store().items(opened, PositionRange.NOT_READY, new PageLimit(4, 100_000)))
        .hasSizeBetween(1, 2);
  }

  @Test
  void countsWhatAMoveAddsTowardsTheSizeOfAnItem() {
    Opened opened = opened();
    ItemExtra noted =
        ItemExtra.NONE.with(ItemChain.NONE.with(ItemChain.Ending.completed("r".repeat(200_000))));
    committed(batch(opened).items(scheduled(opened, 1, Subqueue.MIN)));

    committed(
        batch(opened)
            .moves(new Move(at(opened, 1), at(opened, 2), NOW, NOW, 0, null, null, noted)));

    long[] moved = {at(opened, 2)};
    assertThat(store().heads(opened, moved).getFirst().sizeBytes()).isGreaterThan(200_000);
    assertThat(store().extras(opened, moved).get(moved[0])).hasSizeGreaterThan(200_000);
  }

  /// MySQL merges nested JSON objects where the other databases replace them.
  @Test
  void replacesTheChainOfAnItemWithEachMove() {
    Opened opened = opened();
    ItemChain.Failure failure = new ItemChain.Failure(1, NOW, "a \"quoted\" error");
    ItemChain first =
        ItemChain.NONE
            .plus(failure)
            .with(
                new ItemChain.Split(
                    1,
                    "memo",
                    at(opened, 2),
                    3,
                    2,
                    1,
                    List.of("parts"),
                    true,
                    "film",
                    PartTargets.of(at(opened, 2), List.of(7L, 8L, 7L))));
    ItemChain last =
        first
            .plus(failure)
            .with(
                new ItemChain.Split(
                    2, "", Long.MIN_VALUE + 1, 0, 0, 0, List.of(), false, "", PartTargets.UNKNOWN))
            .with(ItemChain.Ending.completed("é\n😀"));
    long kept = ChainRows.kept(Long.MAX_VALUE);
    committed(batch(opened).items(scheduled(opened, 1, Subqueue.MIN)));

    committed(
        batch(opened)
            .moves(
                new Move(
                    at(opened, 1),
                    at(opened, 2),
                    NOW,
                    NOW,
                    0,
                    null,
                    null,
                    ItemExtra.NONE.with(first))));
    committed(
        batch(opened)
            .moves(
                new Move(
                    at(opened, 2),
                    at(opened, 3),
                    NOW,
                    kept,
                    0,
                    null,
                    null,
                    ItemExtra.NONE.with(last))));

    List<StoredItem> rows = store().subqueue(opened, start(kept), ALL);
    assertThat(rows).hasSize(1);
    assertThat(rows.getFirst().head().dueAt()).isEqualTo(kept);
    assertThat(rows.getFirst().extra().chain()).isEqualTo(last);
    assertThat(
            ItemExtra.decode(store().extras(opened, new long[] {at(opened, 3)}).get(at(opened, 3)))
                .chain())
        .isEqualTo(last);
  }

  private long count(Opened opened, PositionRange range, CountedRows kind) {
    try (Counting counting = store().count(opened, range, kind, Micros.instant(NOW))) {
      return counting.await().items();
    }
  }

  @Test
  void keepsALeaseThatNamesNoRowButItself() {
    Opened opened = opened();
    long id = Position.ready(opened.epoch(), 1);
    StoredLease note = new StoredLease(id, "", 0, new long[] {0, id}, new int[] {0, 2});

    committed(batch(opened).leases(note));

    assertThat(store().leases(opened)).usingRecursiveComparison().isEqualTo(List.of(note));
  }
}
