package io.querator.queue.flow;

import io.querator.queue.model.SuspendedCounts;
import io.querator.queue.model.Suspension;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The suspended items that block their groups. Each also has a group head marker, which bounds
/// their number. Owned by the partition loop.
public final class SuspendedGroups {
  private final Map<Long, Suspension> byPosition = new HashMap<>();
  private SuspendedCounts counts = SuspendedCounts.NONE;

  /// Returns why the item at `position` is suspended, or null if it is not.
  public @Nullable Suspension at(long position) {
    return byPosition.get(position);
  }

  public void delayEnded(long position) {
    counts = counts.plus(byPosition.remove(position), -1);
  }

  public void add(long position, Suspension kind) {
    counts = counts.plus(byPosition.put(position, kind), -1).plus(kind, 1);
  }

  public SuspendedCounts counts() {
    return counts;
  }

  public List<Long> joins() {
    return byPosition.keySet().stream()
        .filter(position -> at(position) == Suspension.PARTS)
        .toList();
  }
}
