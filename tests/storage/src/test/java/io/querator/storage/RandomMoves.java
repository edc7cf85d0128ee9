package io.querator.storage;

import static io.querator.storage.Samples.NOW;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.storage.OpenResult.Opened;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemExtra.Death;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.Position;
import io.querator.storage.item.StoredItem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Ready and delayed rows, random moves for most of them, and the rows that must result.
final class RandomMoves {
  private static final List<Long> DUE_TIMES =
      List.of(ItemHead.READY, NOW, ChainRows.kept(7), ItemHead.REDRIVEN, ItemHead.NEVER);

  final List<StoredItem> before = new ArrayList<>();
  final List<Move> moves = new ArrayList<>();
  final List<Row> after = new ArrayList<>();

  private final Random random;

  /// What a row contains, however a database formats its JSON.
  record Row(List<Object> columns, String payload, @Nullable ItemExtra extra) {
    static Row of(StoredItem item) {
      return of(item.head(), item, item.content().extra());
    }

    static Row of(ItemHead head, StoredItem item, byte @Nullable [] extra) {
      return new Row(
          List.of(
              head.position(),
              head.placedAt(),
              head.createdAt(),
              head.expireAt(),
              head.dueAt(),
              head.attempts(),
              head.maxAttempts(),
              head.sourceId(),
              item.content().kind(),
              item.content().reference(),
              item.content().encoding()),
          new String(item.content().payload(), UTF_8),
          extra == null ? null : ItemExtra.decode(extra));
    }
  }

  RandomMoves(Opened opened, long seed, int rows, int payloadBytes) {
    random = new Random(seed);
    List<Integer> targets = new ArrayList<>(IntStream.range(rows, 2 * rows).boxed().toList());
    Collections.shuffle(targets, random);
    for (int i = 0; i < rows; i++) {
      StoredItem item = item(opened, i, payloadBytes);
      before.add(item);
      if (random.nextInt(15) == 0) {
        after.add(Row.of(item));
      } else {
        move(item, opened.epoch(), targets.get(i));
      }
    }
    before.sort(Comparator.comparingLong(StoredItem::position));
    moves.sort(Comparator.comparingLong(move -> Position.number(move.to())));
  }

  private StoredItem item(Opened opened, int count, int payloadBytes) {
    StoredItem ready = Samples.item(opened, count, count + "x".repeat(payloadBytes));
    ItemHead head = (random.nextBoolean() ? ready : Samples.scheduled(opened, count, NOW)).head();
    ItemExtra extra = ItemExtra.of(Map.of("count", "" + count)).released(random.nextInt(3));
    return new StoredItem(
        head, random.nextBoolean() ? ready.content() : ready.content().with(extra));
  }

  private void move(StoredItem item, Epoch epoch, int target) {
    long dueAt = DUE_TIMES.get(random.nextInt(DUE_TIMES.size()));
    String error = "é\"".repeat(random.nextInt(40));
    ItemExtra noted =
        random.nextInt(10) == 0
            ? null
            : new ItemExtra(Map.of(), "origin " + target, error, Death.NONE)
                .released(random.nextInt(3));
    Move move =
        new Move(
            item.position(),
            dueAt == ItemHead.READY
                ? Position.ready(epoch, target)
                : Position.notReady(epoch, target),
            NOW + random.nextInt(1_000),
            dueAt,
            random.nextInt(5),
            random.nextBoolean() ? null : "source " + target,
            random.nextBoolean() ? null : NOW + random.nextInt(1_000),
            noted);
    byte[] extra = item.content().extra();
    moves.add(random.nextBoolean() ? move : move.withStored(extra));
    after.add(Row.of(item.head().after(move), item, noted == null ? extra : noted.addTo(extra)));
  }
}
