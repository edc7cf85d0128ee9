package io.querator.queue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Merges the results of a produce request that was split into parts. Not thread-safe.
public final class ProducedParts {
  private final int count;
  private final Map<Integer, ItemId> ids = new TreeMap<>();
  private final Set<Integer> duplicates = new TreeSet<>();
  private boolean added;
  private boolean reused;

  public ProducedParts(AddCommand.Produce whole) {
    count = whole.newItems().size();
  }

  /// @param items the indexes that the part's items have in the whole request
  public void add(List<Integer> items, Produced part) {
    for (int i = 0; i < part.ids().size(); i++) {
      ids.put(items.get(i), part.ids().get(i));
    }
    part.duplicates().forEach(i -> duplicates.add(items.get(i)));
    added |= part.result() == Produced.Result.ADDED;
    reused |= part.result() == Produced.Result.KEY_REUSED;
  }

  /// Returns the merged result. It counts as repeated only if all parts were repeated, and has ids
  /// only if all parts have ids.
  public Produced whole() {
    return reused
        ? Produced.KEY_REUSED
        : new Produced(
            added ? Produced.Result.ADDED : Produced.Result.REPEATED,
            ids.size() == count ? List.copyOf(ids.values()) : List.of(),
            List.copyOf(duplicates));
  }
}
