package io.querator.queue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Makes one answer of those to the parts of a produce. For one thread.
public final class ProducedParts {
  private final int count;
  private final Map<Integer, ItemId> ids = new TreeMap<>();
  private final Set<Integer> duplicates = new TreeSet<>();
  private boolean added;
  private boolean reused;

  public ProducedParts(Command.Produce whole) {
    count = whole.newItems().size();
  }

  /// @param items which of the whole the part has, from 0
  public void add(List<Integer> items, Produced part) {
    for (int i = 0; i < part.ids().size(); i++) {
      ids.put(items.get(i), part.ids().get(i));
    }
    part.duplicates().forEach(i -> duplicates.add(items.get(i)));
    added |= part.result() == Produced.Result.ADDED;
    reused |= part.result() == Produced.Result.KEY_REUSED;
  }

  /// It is repeated if all parts are, and has ids if all have.
  public Produced whole() {
    return reused
        ? Produced.KEY_REUSED
        : new Produced(
            added ? Produced.Result.ADDED : Produced.Result.REPEATED,
            ids.size() == count ? List.copyOf(ids.values()) : List.of(),
            List.copyOf(duplicates));
  }
}
