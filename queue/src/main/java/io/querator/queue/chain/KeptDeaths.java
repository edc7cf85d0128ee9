package io.querator.queue.chain;

import static java.util.Objects.requireNonNull;

import io.querator.queue.ItemId;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.redrive.JobHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the kept records of dead jobs by their origins. Owned by the partition loop; lives for one
/// command.
final class KeptDeaths {
  /// Jobs share a due time only if their origins are from different partitions.
  private static final int ROWS_EACH = 4;

  /// Bounds the memory, because a row can have a result of 64 KiB.
  private static final int EXTRAS_MAX = 50;

  private final TurnContext turn;
  private final Map<String, List<Row>> byOrigin = new HashMap<>();

  /// @param diedAt see [JobHistory#diedAt]
  record Row(
      ItemHead head,
      String reason,
      long diedAt,
      ItemChain.@Nullable Split split,
      ItemChain.@Nullable Handler handler) {}

  KeptDeaths(TurnContext turn) {
    this.turn = turn;
  }

  /// Reads the records of these jobs, and forgets all others. Blocks if there are kept rows.
  void read(Stream<String> origins) {
    byOrigin.clear();
    if (!turn.memory().chains.hasKeptItems()) {
      return;
    }
    origins.forEach(origin -> byOrigin.put(origin, new ArrayList<>()));
    List<DueRange> ranges =
        byOrigin.keySet().stream()
            .map(origin -> ChainRows.kept(ItemId.parse(origin).position()))
            .distinct()
            .sorted()
            .map(dueAt -> new DueRange(new Due(dueAt, Long.MIN_VALUE), dueAt))
            .toList();
    while (!ranges.isEmpty()) {
      List<List<ItemHead>> pages = turn.rows().firsts(ranges, ROWS_EACH);
      pages.stream()
          .flatMap(List::stream)
          .gather(Gatherers.windowFixed(EXTRAS_MAX))
          .forEach(this::add);
      ranges =
          pages.stream()
              .filter(page -> page.size() == ROWS_EACH)
              .map(page -> page.getLast().due())
              .map(last -> new DueRange(last, last.dueAt()))
              .toList();
    }
  }

  private void add(List<ItemHead> heads) {
    Map<Long, ItemExtra> extras =
        turn.chain().extras(heads.stream().map(ItemHead::position).toList());
    for (ItemHead head : heads) {
      ItemExtra extra = requireNonNull(extras.get(head.position()));
      ItemChain chain = extra.chain();
      List<Row> rows = byOrigin.get(extra.origin());
      if (rows != null && chain.ending() != null && !chain.ending().isCompleted()) {
        long diedAt = new JobHistory(chain).diedAt(turn.memory().key());
        rows.add(new Row(head, chain.ending().reason(), diedAt, chain.split(), chain.handler()));
      }
    }
  }

  /// Returns the records that this turn has not deleted, oldest first. A job has several only if a
  /// redrive from before the job format left them behind.
  List<Row> of(String origin) {
    return byOrigin.getOrDefault(origin, List.of()).stream()
        .filter(row -> !turn.changes().takes(row.head().position()))
        .toList();
  }
}
