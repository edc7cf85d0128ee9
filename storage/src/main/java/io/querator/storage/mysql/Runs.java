package io.querator.storage.mysql;

import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;

/// Finds runs of rows at consecutive positions. The server handles a run with less work than the
/// same rows in a list, because it neither parses each row's columns nor searches for each row.
///
/// @param runs each has at least [#LENGTH_MIN] rows
/// @param others the rows that are in no such run
record Runs<T>(List<List<T>> runs, List<T> others) {
  /// A shorter run saves less than its own statement costs.
  static final int LENGTH_MIN = 40;

  /// A run's payloads are copied into one array. For larger payloads, the saving does not matter.
  static final int PAYLOAD_BYTES_MAX = 1_024;

  static Runs<Long> ofPositions(long[] positions) {
    return of(Arrays.stream(positions).boxed().toList(), (before, next) -> next == before + 1);
  }

  /// The items of a run differ only in their positions and payloads.
  static Runs<StoredItem> ofItems(List<StoredItem> items) {
    return of(
        items,
        (before, next) ->
            follows(before.head(), next.head()) && areAlike(before.content(), next.content()));
  }

  private static boolean follows(ItemHead before, ItemHead next) {
    return next.position() == before.position() + 1
        && next.placedAt() == before.placedAt()
        && next.createdAt() == before.createdAt()
        && next.expireAt() == before.expireAt()
        && next.dueAt() == before.dueAt()
        && next.attempts() == before.attempts()
        && next.maxAttempts() == before.maxAttempts()
        && next.sourceId().equals(before.sourceId());
  }

  private static boolean areAlike(ItemContent one, ItemContent other) {
    return Math.max(one.payload().length, other.payload().length) <= PAYLOAD_BYTES_MAX
        && one.kind().equals(other.kind())
        && one.reference().equals(other.reference())
        && one.encoding().equals(other.encoding())
        && Arrays.equals(one.extra(), other.extra());
  }

  private static <T> Runs<T> of(List<T> rows, BiPredicate<T, T> continues) {
    Runs<T> found = new Runs<>(new ArrayList<>(), new ArrayList<>());
    int from = 0;
    for (int to = 1; to <= rows.size(); to++) {
      if (to == rows.size() || !continues.test(rows.get(to - 1), rows.get(to))) {
        if (to - from >= LENGTH_MIN) {
          found.runs.add(rows.subList(from, to));
        } else {
          found.others.addAll(rows.subList(from, to));
        }
        from = to;
      }
    }
    return found;
  }
}
