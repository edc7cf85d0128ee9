package io.querator.service.browse;

import io.querator.queue.ItemId;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ItemHead;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// Merges the rows of several sources into the order of their ids. Used by one thread.
final class MergedPages implements HeadPages.Source {
  /// @param rows the rows that have been read from `source` but not returned yet
  private record Part(HeadPages.Source source, ArrayDeque<ItemHead> rows) {}

  private final List<Part> parts = new ArrayList<>();
  private final Comparator<Part> byFirstId;

  MergedPages(PartitionKey partition, List<HeadPages.Source> sources) {
    sources.forEach(source -> parts.add(new Part(source, new ArrayDeque<>())));
    byFirstId = Comparator.comparing(part -> ItemId.of(partition, part.rows.getFirst()));
  }

  @Override
  public List<ItemHead> next() {
    for (Part part : parts) {
      if (part.rows.isEmpty()) {
        part.rows.addAll(part.source.next());
      }
    }
    parts.removeIf(part -> part.rows.isEmpty());
    List<ItemHead> page = new ArrayList<>();
    boolean more = !parts.isEmpty();
    while (more) {
      Part first = Collections.min(parts, byFirstId);
      page.add(first.rows.removeFirst());
      // Stop when a source's buffer is empty, because its next page may sort before the other rows.
      more = !first.rows.isEmpty();
    }
    return page;
  }
}
