package io.querator.storage;

import static io.querator.storage.Samples.NOW;
import static io.querator.storage.Samples.batch;
import static io.querator.storage.Samples.item;
import static io.querator.storage.Samples.lease;
import static io.querator.storage.Samples.positions;
import static io.querator.storage.Samples.scheduled;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.CommitResult.Fenced;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemExtra.Death;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.OriginPage;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.LowWater;
import io.querator.storage.state.StoredLease;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a commit writes.
abstract class TurnsContract extends ContractPart {
  TurnsContract(PartitionStoreContract suite) {
    super(suite);
  }

  @Test
  void writesAllKindsOfChangesAtOnce() {
    Opened opened = opened();
    committed(
        batch(opened)
            .items(scheduled(opened, 9, NOW), item(opened, 1), item(opened, 2), item(opened, 3))
            .leases(lease(opened, 4, positions(opened, 1, 2)))
            .keys(key("kept", KeyEntry.KEPT)));
    long due = Position.notReady(opened.epoch(), 9);

    CommitResult result =
        commit(
            batch(opened)
                .items(item(opened, 10))
                .moves(
                    new Move(
                        due, Position.ready(opened.epoch(), 11), NOW + 5, ItemHead.READY, 0, null))
                .removed(positions(opened, 1, 3))
                .leases(lease(opened, 12, positions(opened, 10, 11)))
                .endedLeases(Position.ready(opened.epoch(), 4))
                .keys(key("new", 5))
                .removedKeys(KeyHash.of('k', "kept"))
                .lowWater(new LowWater(Position.ready(opened.epoch(), 10), -5))
                .build());

    assertThat(result).isEqualTo(committed(opened.epoch(), 4));
    assertThat(positions(all(opened))).containsExactly(positions(opened, 10, 11));
    assertThat(store().leases(opened)).extracting(StoredLease::client).containsExactly("client-12");
    assertThat(store().keys(opened, hashes("kept", "new"), 0))
        .containsOnlyKeys(KeyHash.of('k', "new"));
    Opened later = opened(opened.key(), 2);
    assertThat(later.lowWater()).isEqualTo(new LowWater(Position.ready(opened.epoch(), 10), -5));
  }

  @Test
  void notesWithAMoveWhatBecameOfAnItem() {
    Opened opened = opened();
    long first = Position.ready(opened.epoch(), 1);
    Map<String, String> headers = Map.of("trace-parent", "\"ü\\\n'", "tenant", "🦜 ?");
    ItemContent plain = new ItemContent("kind", "", "", new byte[] {1});
    ItemContent given = plain.with(ItemExtra.of(headers));
    StoredItem model = item(opened, 1);
    committed(
        batch(opened)
            .items(
                new StoredItem(model.head(), given),
                new StoredItem(item(opened, 2).head(), plain)));

    committed(
        batch(opened)
            .moves(
                noting(first, 10, "id 1", "it's \"broken\"", ""),
                noting(first + 1, 11, "id 2", "", "")));
    committed(
        batch(opened)
            .moves(
                noting(first + 9, 20, "id 10", "", "attempts"),
                noting(first + 10, 21, "id 11", "new", "")));
    committed(batch(opened).moves(new Move(first + 19, first + 29, NOW, ItemHead.READY, 1, null)));

    assertThat(all(opened))
        .extracting(item -> ItemExtra.decode(item.content().extra()))
        .containsExactly(
            new ItemExtra(Map.of(), "id 2", "new", Death.NONE),
            new ItemExtra(
                headers, "id 1", "it's \"broken\"", new Death("a queue", "attempts", 5, 10)));
  }

  @Test
  void keepsTheLatestIsolatedAttemptOfAnItemThatMoves() {
    Opened opened = opened();
    long position = item(opened, 1).position();
    committed(batch(opened).items(item(opened, 1)));

    for (int attempt : new int[] {2, 3, 0}) {
      ItemExtra noted = ItemExtra.NONE.isolating(attempt);
      Move move = new Move(position, position + 1, NOW, ItemHead.READY, 1, null, null, noted);
      committed(batch(opened).moves(move));
      position = move.to();
    }

    assertThat(all(opened))
        .extracting(StoredItem::extra)
        .containsExactly(ItemExtra.NONE.isolating(3));
  }

  @Test
  void addsReleasesToThoseOfAnItemThatMoves() {
    Opened opened = opened();
    ItemExtra headers = ItemExtra.of(Map.of("releases", "9"));
    StoredItem plain = item(opened, 1);
    StoredItem given = item(opened, 2);
    committed(
        batch(opened)
            .items(plain, new StoredItem(given.head(), given.content().with(headers.released(4)))));

    committed(batch(opened).moves(released(plain, 10, 2), released(given, 11, 3)));
    committed(batch(opened).moves(released(item(opened, 10), 20, 0)));
    committed(batch(opened).moves(released(item(opened, 20), 30, 1)));

    assertThat(all(opened))
        .extracting(StoredItem::extra)
        .containsExactly(headers.released(7), ItemExtra.NONE.released(3));
  }

  private static Move released(StoredItem item, long to, int releases) {
    long target = Position.ready(Position.epoch(item.position()), to);
    ItemExtra noted = ItemExtra.NONE.released(releases);
    return new Move(item.position(), target, NOW, ItemHead.READY, 1, null, null, noted);
  }

  @Test
  void findsMovedItemsByTheirFirstIds() {
    Opened opened = opened();
    long first = Position.ready(opened.epoch(), 1);
    StoredItem last = item(opened, 7);
    ItemContent given =
        last.content().with(ItemExtra.of(Map.of("id", "\"origin\": \"aBc\"", "origin", "aBc")));
    committed(batch(opened).items(items(opened, 6)));
    committed(batch(opened).items(new StoredItem(last.head(), given)));
    committed(
        batch(opened)
            .moves(
                noting(first, 10, "aBc", "", ""),
                noting(first + 1, 11, "abc", "it's", ""),
                noting(first + 2, 12, "", "", ""),
                noting(first + 6, 13, "Zz", "", "")));
    Set<String> sought = Set.of("aBc", "Zz", "x'y\"");
    PositionRange all = PositionRange.READY;

    // 0, 4 and 5 have not moved
    assertThat(store().origins(opened, all, sought, 10_000))
        .isEqualTo(new OriginPage(List.of(first + 9, first + 12), 7, first + 12));
    assertThat(store().origins(opened, all, sought, 4))
        .isEqualTo(new OriginPage(List.of(first + 9), 4, first + 9));
    PositionRange rest = new PositionRange(first + 10, all.to());
    assertThat(store().origins(opened, rest, sought, 2))
        .isEqualTo(new OriginPage(List.of(), 2, first + 11));
    assertThat(store().origins(opened, PositionRange.NOT_READY, sought, 10).rows()).isZero();
  }

  /// Takes the item at `from` to place number `to`.
  private static Move noting(long from, int to, String origin, String error, String dead) {
    Death death = dead.isEmpty() ? Death.NONE : new Death("a queue", dead, 5, 10);
    ItemExtra noted = new ItemExtra(Map.of(), origin, error, death);
    long target = from - Position.count(from) + to;
    return new Move(from, target, NOW, ItemHead.READY, 1, null, null, noted);
  }

  @Test
  void writesAnEmptyTurnAndEachKindOfChangeAlone() {
    Opened opened = opened();
    long one = Position.ready(opened.epoch(), 1);

    committed(batch(opened));
    committed(batch(opened).items(item(opened, 1)));
    committed(batch(opened).leases(lease(opened, 2, one)));
    committed(batch(opened).keys(key("kept", KeyEntry.KEPT)));
    committed(batch(opened).moves(new Move(one, one + 2, NOW, ItemHead.READY, 1, "source")));
    committed(batch(opened).lowWater(new LowWater(2, -2)));
    committed(batch(opened).endedLeases(Position.ready(opened.epoch(), 2)));
    committed(batch(opened).removedKeys(KeyHash.of('k', "kept")));
    assertThat(all(opened)).hasSize(1);
    committed(batch(opened).removed(one + 2));

    assertThat(all(opened)).isEmpty();
    assertThat(store().leases(opened)).isEmpty();
    assertThat(store().keys(opened, hashes("kept"), 0)).isEmpty();
  }

  @Test
  void countsTheRowsThatWereThere() {
    Opened opened = opened();
    committed(batch(opened).items(items(opened, 3)));
    long absent = Position.ready(opened.epoch(), 77);

    CommitResult result =
        commit(
            batch(opened)
                .removed(Position.ready(opened.epoch(), 0), absent)
                .moves(
                    new Move(absent + 1, absent + 2, NOW, ItemHead.READY, 1, null),
                    new Move(
                        Position.ready(opened.epoch(), 1),
                        absent + 3,
                        NOW,
                        ItemHead.READY,
                        1,
                        null))
                .build());

    assertThat(result).isEqualTo(committed(opened.epoch(), 2));
    assertThat(positions(all(opened)))
        .containsExactly(Position.ready(opened.epoch(), 2), absent + 3);
  }

  @Test
  void movesARowWithItsContent() {
    Opened opened = opened();
    StoredItem ready =
        new StoredItem(
            new ItemHead(
                Position.ready(opened.epoch(), 1),
                NOW,
                NOW - 7,
                NOW + 9,
                ItemHead.READY,
                1,
                4,
                "old"),
            new ItemContent("k", "r", "e", new byte[20_000], new byte[] {9}));
    StoredItem waiting = scheduled(opened, 2, ItemHead.NEVER);
    committed(batch(opened).items(waiting, ready));

    committed(
        batch(opened)
            .moves(
                new Move(
                    ready.position(),
                    Position.notReady(opened.epoch(), 3),
                    NOW + 1,
                    NOW + 50,
                    2,
                    null),
                new Move(
                    waiting.position(),
                    Position.ready(opened.epoch(), 4),
                    NOW + 2,
                    ItemHead.READY,
                    0,
                    "new",
                    NOW + 77)));

    assertSame(
        all(opened),
        List.of(
            new StoredItem(
                new ItemHead(
                    Position.notReady(opened.epoch(), 3),
                    NOW + 1,
                    NOW - 7,
                    NOW + 9,
                    NOW + 50,
                    2,
                    4,
                    "old"),
                ready.content()),
            new StoredItem(
                new ItemHead(
                    Position.ready(opened.epoch(), 4),
                    NOW + 2,
                    waiting.head().createdAt(),
                    NOW + 77,
                    ItemHead.READY,
                    0,
                    5,
                    "new"),
                waiting.content())));
  }

  @Test
  void movesManyRows() {
    Opened opened = opened();
    committed(batch(opened).items(items(opened, 5_000)));
    Move[] moves = new Move[5_000];
    for (int i = 0; i < moves.length; i++) {
      moves[i] =
          new Move(
              Position.ready(opened.epoch(), i),
              Position.ready(opened.epoch(), 20_000 - i),
              NOW,
              ItemHead.READY,
              i,
              null);
    }

    committed(batch(opened).moves(moves));

    List<ItemHead> heads = store().heads(opened, PositionRange.READY, 9_999);
    assertThat(heads).hasSize(5_000);
    assertThat(heads.getFirst().attempts()).isEqualTo(4_999);
    assertThat(heads.getLast().attempts()).isZero();
  }

  /// A store may move large rows in another way than small ones.
  @ParameterizedTest
  @ValueSource(ints = {10, 5_000})
  void givesEachMovedRowItsNewValuesAndKeepsTheOthers(int payloadBytes) {
    Seeds.run(
        3,
        seed -> {
          Opened opened = opened();
          RandomMoves sample = new RandomMoves(opened, seed, 200, payloadBytes);
          committed(batch(opened).items(sample.before));

          CommitResult result =
              commit(
                  batch(opened)
                      .moves(sample.moves.toArray(Move[]::new))
                      .movedBytes((long) payloadBytes * sample.moves.size())
                      .build());

          assertThat(result).isEqualTo(committed(opened.epoch(), sample.moves.size()));
          assertThat(all(opened).stream().map(RandomMoves.Row::of))
              .containsExactlyInAnyOrderElementsOf(sample.after);
        });
  }

  @Test
  void movesNoLargeRowForAFormerOwner() {
    Opened former = opened();
    StoredItem item = item(former, 1, "x".repeat(20_000));
    committed(batch(former).items(item));
    Opened owner = opened(former.key(), 2);
    Move move = new Move(item.position(), item.position() + 1, NOW, ItemHead.READY, 1, null);

    CommitResult result = commit(batch(former).moves(move).movedBytes(20_000).build());

    assertThat(result).isInstanceOf(Fenced.class);
    assertSame(all(owner), List.of(item));
  }

  @Test
  void writesTurnsOfSeveralPartitions() {
    Opened one = opened();
    PartitionKey key = created();
    Opened deposed = opened(key, 1);
    Opened other = opened(key, 2);

    List<CommitResult> results =
        store()
            .commit(
                List.of(
                    batch(deposed).items(item(deposed, 1)).build(),
                    batch(one).items(item(one, 1)).build(),
                    batch(other).items(item(other, 2)).build()));

    assertThat(results.get(0)).isEqualTo(new Fenced(false));
    assertThat(results.get(1)).isEqualTo(committed(one.epoch(), 0));
    assertThat(results.get(2)).isEqualTo(committed(other.epoch(), 0));
    assertThat(positions(all(other))).containsExactly(Position.ready(other.epoch(), 2));
  }

  @Test
  void writesTenThousandRowsAtOnce() {
    Opened opened = opened();

    committed(batch(opened).items(items(opened, 10_000)));
    CommitResult removed = commit(batch(opened).removed(positions(opened, 0, 9_998)).build());

    assertThat(removed).isEqualTo(committed(opened.epoch(), 9_999));
    assertThat(positions(all(opened))).containsExactly(Position.ready(opened.epoch(), 9_999));
  }

  @Test
  void writesSixteenMebibytesAtOnce() {
    Opened opened = opened();
    byte[] large = new byte[16 << 20];
    for (int i = 0; i < large.length; i++) {
      large[i] = (byte) (i * 31 >> 3);
    }

    committed(batch(opened).items(item(opened, 1, large), item(opened, 2, "small")));

    List<StoredItem> first = store().items(opened, PositionRange.READY, new PageLimit(10, 1_000));
    assertThat(first).hasSize(1);
    assertThat(first.getFirst().content().payload()).isEqualTo(large);
    committed(batch(opened).removed(positions(opened, 1, 1)));
    assertThat(all(opened)).hasSize(1);
  }

  @Test
  void hasLimitsWithinWhichATurnFits() {
    Limits limits = store().limits();

    assertThat(limits.turnItems()).isGreaterThanOrEqualTo(10_000);
    assertThat(limits.turnBytes()).isGreaterThanOrEqualTo(64L << 20);
    assertThat(limits.itemBytes()).isGreaterThanOrEqualTo(16L << 20);
  }
}
