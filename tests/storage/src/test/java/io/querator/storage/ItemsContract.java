package io.querator.storage;

import static io.querator.storage.Samples.NOW;
import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.item;
import static io.querator.storage.Samples.positions;
import static io.querator.storage.Samples.scheduled;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.OpenResult.Opened;
import io.querator.storage.item.Due;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.ImportRecord;
import io.querator.storage.state.KeyHash;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TimeZone;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;

/// How items are kept and read.
abstract class ItemsContract extends ContractPart {
  /// Held by the one test that changes it: subclasses may run side by side, and see the change.
  private static final Lock TIME_ZONE = new ReentrantLock();

  ItemsContract(PartitionStoreContract suite) {
    super(suite);
  }

  @Test
  void keepsEveryFieldOfAnItem() {
    Opened opened = opened();
    StoredItem full =
        new StoredItem(
            new ItemHead(
                Position.ready(opened.epoch(), 1),
                NOW,
                NOW - 1,
                NOW + 1,
                ItemHead.READY,
                7,
                65_536,
                "2bXxAZHyVwPJZ9TnZTVxtMEWe6M"),
            new ItemContent("kind", "reference", "encoding", bytes(), new byte[] {0, 1, -1}));
    StoredItem empty =
        new StoredItem(
            new ItemHead(Position.ready(opened.epoch(), 2), 0, 0, 0, ItemHead.READY, 0, 0, ""),
            new ItemContent("", "", "", new byte[0], new byte[0]));
    StoredItem scheduled = scheduled(opened, 3, NOW + 123_457);
    StoredItem never = scheduled(opened, 4, ItemHead.NEVER);

    committed(batch(opened).items(scheduled, never, full, empty));

    assertSame(all(opened), List.of(scheduled, never, full, empty));
    assertSame(another().items(opened, PositionRange.READY, ALL), List.of(full, empty));
    assertSame(store().items(opened, PositionRange.NOT_READY, ALL), List.of(scheduled, never));
  }

  @Test
  void knowsTheSizeOfEveryFieldWithoutTheContent() {
    Opened opened = opened();
    String text = "aé中😀".repeat(100);
    ItemContent content = new ItemContent(text, text, text, new byte[20_000], new byte[300]);
    StoredItem item = new StoredItem(scheduled(opened, 1, NOW).head().withSourceId(text), content);

    committed(batch(opened).items(item));

    List<ItemHead> heads = new ArrayList<>(store().heads(opened, PositionRange.NOT_READY, 1));
    heads.addAll(store().heads(opened, new long[] {item.position()}));
    heads.addAll(store().due(opened, Due.FIRST, NOW, 1));
    assertThat(heads)
        .hasSize(3)
        .allSatisfy(head -> {
          assertThat(head.sizeBytes()).isEqualTo(64 + 4 * 1_000 + 20_000 + 300);
          assertThat(head.sourceId()).hasSizeLessThan(100);
          assertThat(ImportRecord.hash(head.sourceId())).isEqualTo(KeyHash.of('s', text));
        });
  }

  @Test
  void leavesTheContentOfLargeItemsOutOfAPage() {
    Opened opened = opened();
    ItemContent longKind = new ItemContent("k".repeat(50_000), "", "", new byte[0]);
    List<StoredItem> items =
        List.of(
            item(opened, 1, new byte[50_000]),
            item(opened, 2, new byte[500]),
            new StoredItem(item(opened, 3).head(), longKind),
            item(opened, 4, new byte[500]),
            item(opened, 5));
    committed(batch(opened).items(items));

    List<StoredItem> page =
        store().items(opened, PositionRange.READY, new PageLimit(10, 1_000, 2_000));

    assertThat(page).extracting(StoredItem::hasContent).containsExactly(false, true, false, true);
    assertSame(List.of(page.get(1), page.get(3)), List.of(items.get(1), items.get(3)));
    assertThat(page.get(2).head()).isEqualTo(items.get(2).head());
    assertThat(page.get(2).head().sizeBytes()).isEqualTo(50_064);
  }

  @Test
  void includesTheContentOfAnItemExactlyAtTheSizeLimit() {
    Opened opened = opened();
    StoredItem fitting = item(opened, 1, new byte[2_000]);
    committed(batch(opened).items(fitting, item(opened, 2, new byte[2_001])));
    PageLimit limit = new PageLimit(10, 3_000, fitting.head().sizeBytes());

    assertThat(store().items(opened, PositionRange.READY, limit))
        .extracting(StoredItem::hasContent)
        .containsExactly(true, false);
  }

  private static byte[] bytes() {
    byte[] bytes = new byte[256];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) i;
    }
    return bytes;
  }

  @Test
  void keepsTextAsItIs() {
    Opened opened = opened();
    List<String> texts =
        List.of(
            "a",
            " leading and trailing ",
            "línea\nnueva\r\n\t",
            "'; DROP TABLE fence; --",
            "\"double\" \\back\\slash \\x41 \\N NULL",
            "{a,\"b\",NULL}",
            "ß é Ж 中文 हिन्दी",
            "😀👩‍👩‍👧‍👦🏳️‍🌈",
            "e\u0301 is not \u00e9",
            "\u0001\u001f\u007f\u0085\u00a0\u2028\ufeff\uffff",
            "%s $1 ? :name ${x}",
            "x".repeat(2_000));
    List<StoredItem> items = new ArrayList<>();
    for (int i = 0; i < texts.size(); i++) {
      String text = texts.get(i);
      ItemHead head = item(opened, i).head();
      items.add(
          new StoredItem(
              new ItemHead(head.position(), NOW, NOW, NOW, ItemHead.READY, 0, 0, text),
              new ItemContent(
                  text, text, text, text.getBytes(java.nio.charset.StandardCharsets.UTF_8))));
    }

    committed(batch(opened).items(items));

    assertSame(all(opened), items);
  }

  @Test
  void keepsTimesToTheMicrosecondInEveryTimeZone() {
    Opened opened = opened();
    List<StoredItem> items = new ArrayList<>();
    for (long time :
        new long[] {
          0,
          1,
          999_999,
          micros("1999-12-31T23:59:59.999999Z"),
          micros("2026-03-29T01:00:00Z"),
          micros("2026-10-25T00:59:59.000001Z"),
          micros("2038-01-19T03:14:08.123456Z"),
          micros("2300-02-28T12:00:00.000001Z"),
          micros("9999-12-31T23:59:59.999999Z")
        }) {
      items.add(
          new StoredItem(
              new ItemHead(
                  Position.notReady(opened.epoch(), items.size()),
                  time,
                  time,
                  time,
                  time,
                  0,
                  0,
                  ""),
              new ItemContent("", "", "", new byte[0])));
    }
    TIME_ZONE.lock();
    TimeZone before = TimeZone.getDefault();
    try {
      TimeZone.setDefault(TimeZone.getTimeZone("Australia/Lord_Howe"));
      committed(batch(opened).items(items));
      assertSame(all(opened), items);

      TimeZone.setDefault(TimeZone.getTimeZone("America/St_Johns"));
      assertSame(another().items(opened, PositionRange.NOT_READY, ALL), items);
      assertThat(another().due(opened, Due.FIRST, Long.MAX_VALUE, 99))
          .extracting(ItemHead::dueAt)
          .containsExactlyElementsOf(items.stream().map(i -> i.head().dueAt()).toList());
    } finally {
      TimeZone.setDefault(before);
      TIME_ZONE.unlock();
    }
  }

  @Test
  void readsARangeInTheOrderOfPositions() {
    PartitionKey key = created();
    Opened first = opened(key, 1);
    committed(batch(first).items(items(first, 5)));
    Opened second = opened(key, 2);
    committed(batch(second).items(item(second, 0), item(second, 1)));
    long[] expected =
        new long[] {
          Position.ready(first.epoch(), 2),
          Position.ready(first.epoch(), 3),
          Position.ready(first.epoch(), 4),
          Position.ready(second.epoch(), 0)
        };

    PositionRange range = new PositionRange(expected[0], expected[3]);

    assertThat(positions(store().items(second, range, ALL))).containsExactly(expected);
    assertThat(store().heads(second, range, 99))
        .extracting(ItemHead::position)
        .containsExactly(Arrays.stream(expected).boxed().toArray(Long[]::new));
    assertThat(store().heads(second, range, 2)).hasSize(2);
    assertThat(store().items(second, new PositionRange(5, 4), ALL)).isEmpty();
    assertThat(store().heads(second, new PositionRange(5, 4), 9)).isEmpty();
  }

  @Test
  void endsAPageByItemsOrBytes() {
    Opened opened = opened();
    List<StoredItem> items = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      items.add(item(opened, i, new byte[10_000]));
    }
    committed(batch(opened).items(items));

    assertThat(page(opened, 3, Long.MAX_VALUE)).isEqualTo(3);
    assertThat(page(opened, 99, 1)).isEqualTo(1);
    assertThat(page(opened, 99, 10_000)).isEqualTo(1);
    assertThat(page(opened, 99, 25_000)).isEqualTo(3);
    assertThat(page(opened, 99, Long.MAX_VALUE)).isEqualTo(10);
  }

  private int page(Opened opened, int items, long bytes) {
    return store().items(opened, PositionRange.READY, new PageLimit(items, bytes)).size();
  }

  @Test
  void readsThoseOfManyPositionsThatExist() {
    Opened opened = opened();
    List<StoredItem> items = items(opened, 10);
    committed(batch(opened).items(items));
    committed(batch(opened).removed(positions(opened, 3, 6)));
    long[] asked = positions(opened, 2, 5_001);

    assertSame(
        store().items(opened, asked),
        List.of(items.get(2), items.get(7), items.get(8), items.get(9)));
    assertThat(store().heads(opened, asked))
        .containsExactly(
            items.get(2).head(), items.get(7).head(), items.get(8).head(), items.get(9).head());
    assertThat(store().items(opened, new long[0])).isEmpty();
  }

  @Test
  void readsDueItemsInTheOrderOfTheirTimes() {
    Opened opened = opened();
    committed(
        batch(opened)
            .items(
                scheduled(opened, 1, NOW + 30),
                scheduled(opened, 2, NOW + 10),
                scheduled(opened, 3, ItemHead.NEVER),
                scheduled(opened, 4, NOW + 10),
                scheduled(opened, 5, NOW + 20),
                scheduled(opened, 6, ItemHead.NEVER),
                item(opened, 7)));

    assertThat(due(opened, Due.FIRST, NOW + 20, 99)).containsExactly(2L, 4L, 5L);
    assertThat(due(opened, Due.FIRST, NOW + 9, 99)).isEmpty();
    assertThat(due(opened, Due.FIRST, Long.MAX_VALUE - 1, 99)).containsExactly(2L, 4L, 5L, 1L);
    assertThat(due(opened, Due.FIRST, ItemHead.NEVER, 99)).containsExactly(2L, 4L, 5L, 1L, 3L, 6L);
    assertThat(due(opened, Due.FIRST, NOW + 20, 2)).containsExactly(2L, 4L);
    Due second = new Due(NOW + 10, Position.notReady(opened.epoch(), 2));
    assertThat(due(opened, second, NOW + 30, 99)).containsExactly(4L, 5L, 1L);
    assertThat(due(opened, Due.FIRST_NEVER, ItemHead.NEVER, 99)).containsExactly(3L, 6L);
    Due third = new Due(ItemHead.NEVER, Position.notReady(opened.epoch(), 3));
    assertThat(due(opened, third, ItemHead.NEVER, 99)).containsExactly(6L);
  }

  @Test
  void limitsAPageThatStartsAmongItemsDueAtTheSameTime() {
    Opened opened = opened();
    committed(
        batch(opened)
            .items(
                scheduled(opened, 1, NOW),
                scheduled(opened, 2, NOW),
                scheduled(opened, 3, NOW + 10),
                scheduled(opened, 4, NOW + 20)));
    Due first = new Due(NOW, Position.notReady(opened.epoch(), 1));

    assertThat(due(opened, first, NOW + 20, 2)).containsExactly(2L, 3L);
  }

  private List<Long> due(Opened opened, Due after, long until, int max) {
    return store().due(opened, after, until, max).stream()
        .map(head -> head.position() & 0xFFFFL)
        .toList();
  }
}
