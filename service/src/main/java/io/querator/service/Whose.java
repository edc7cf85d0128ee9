package io.querator.service;

import io.querator.queue.Partition;
import io.querator.storage.DueRange;
import io.querator.storage.ItemExtra;
import io.querator.storage.ItemFlow;
import io.querator.storage.ItemHead;
import io.querator.storage.PositionRange;
import io.querator.storage.Strand;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The items of one tenant, or of one group.
///
/// @param tenant empty: the items without one
/// @param group empty: of any group, or of none
/// @param dead whether they are looked for in a dead queue, where items keep their names but wait
///   as plain ones
public record Whose(String tenant, String group, boolean dead) {
  public Whose {
    if (tenant.isEmpty() && group.isEmpty()) {
      throw new IllegalArgumentException("neither tenant nor group");
    }
  }

  /// Where they wait in strands, a range for each priority. Other names may have the same numbers.
  List<DueRange> strands() {
    long key = Strand.key(tenant, group);
    return IntStream.rangeClosed(Strand.PRIORITY_FIRST, Strand.PRIORITY_LAST)
        .mapToLong(priority -> Strand.of(priority, key))
        .mapToObj(
            first -> HeadPages.range(first, group.isEmpty() ? Strand.lastOfTenant(first) : first))
        .toList();
  }

  /// Whether they may be outside their strands. A queue that was a dead queue once is known by its
  /// first item, which has come from another one.
  boolean mayBePlain(HeadPages rows) {
    return dead
        || rows.store().heads(rows.opened(), PositionRange.READY, 1).stream()
            .anyMatch(head -> !head.sourceId().isEmpty());
  }

  /// Those of `rows` that have these very names. No payload is read.
  HeadPages.Source among(HeadPages.Source rows, Partition partition) {
    return rows.narrowed(page -> {
      long[] positions = page.stream().mapToLong(ItemHead::position).sorted().toArray();
      Map<Long, byte[]> extras = partition.store().extras(partition.opened(), positions);
      return page.stream().filter(head -> isIn(extras.get(head.position()))).toList();
    });
  }

  private boolean isIn(byte @Nullable [] extra) {
    ItemFlow flow = extra == null ? ItemFlow.PLAIN : ItemExtra.decode(extra).flow();
    return flow.tenant().equals(tenant) && (group.isEmpty() || flow.group().equals(group));
  }
}
