package io.querator.storage.state;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What one batch changes in a partition's `state` table. Each key occurs at most once.
///
/// @param puts rows to insert, or to replace if their key exists
/// @param deletes keys to delete. A key that does not exist is ignored
public record StateChanges(List<StateEntry> puts, List<StateKey> deletes) {
  public static final StateChanges NONE = new StateChanges(List.of(), List.of());

  /// The most puts and deletes in one batch, counted together.
  public static final int MAX = 10_000;

  public StateChanges {
    puts = List.copyOf(puts);
    deletes = List.copyOf(deletes);
    int size = puts.size() + deletes.size();
    if (size > MAX) {
      throw new IllegalArgumentException(size + " changes of state, but the limit is " + MAX);
    }
    if (keys(puts, deletes).size() < size) {
      throw new IllegalArgumentException("a state key occurs twice in one batch");
    }
  }

  public boolean isEmpty() {
    return puts.isEmpty() && deletes.isEmpty();
  }

  /// What a version must know in order to open a partition. Each store has a number for each
  /// format.
  public enum Format {
    STATE,
    JOBS,
    LOOPS,
    STRICT_ORDER,
    COMPACT_CHAINS
  }

  /// Returns the format that the partition has at least after these changes.
  public Format format() {
    if (writes(JobFormatMark.COMPACT_CHAINS.key())) {
      return Format.COMPACT_CHAINS;
    }
    if (writes(JobFormatMark.STRICT_ORDER.key())) {
      return Format.STRICT_ORDER;
    }
    if (writes(JobFormatMark.LOOPS.key())) {
      return Format.LOOPS;
    }
    return writes(JobFormatMark.KEY) ? Format.JOBS : Format.STATE;
  }

  private boolean writes(StateKey key) {
    return puts.stream().anyMatch(entry -> entry.key().equals(key));
  }

  /// The keys that are put or deleted.
  public Set<StateKey> keys() {
    return isEmpty() ? Set.of() : keys(puts, deletes);
  }

  private static Set<StateKey> keys(List<StateEntry> puts, List<StateKey> deletes) {
    Set<StateKey> keys = new HashSet<>(deletes);
    puts.forEach(entry -> keys.add(entry.key()));
    return keys;
  }

  /// Collects changes, and keeps only the last change of each key. For one thread.
  public static final class Builder {
    /// A null value stands for a delete.
    private final Map<StateKey, @Nullable StateEntry> changes = new LinkedHashMap<>();

    public Builder put(StateEntry entry) {
      changes.put(entry.key(), entry);
      return this;
    }

    public Builder delete(StateKey key) {
      changes.put(key, null);
      return this;
    }

    /// The number of keys that are changed.
    public int size() {
      return changes.size();
    }

    public StateChanges build() {
      List<StateEntry> puts = new ArrayList<>();
      List<StateKey> deletes = new ArrayList<>();
      changes.forEach((key, entry) -> {
        if (entry == null) {
          deletes.add(key);
        } else {
          puts.add(entry);
        }
      });
      return new StateChanges(puts, deletes);
    }
  }
}
