package io.querator.storage;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/// The change log of users, roles, API keys and other access data, kept in the first storage.
///
/// Implementations are thread-safe and blocking. They throw [StorageException.Unavailable] when the
/// database is unavailable.
public interface AccessLog {
  int ERASED_MAX = 1_000;

  /// Returns up to `max` changes after `revision`, in order.
  ///
  /// The newest change is never removed. If it is older than a revision seen earlier, the database
  /// has lost data, for example in a restore, and the caller must reload everything.
  List<AccessChange> after(long revision, int max);

  /// As [PartitionStore#server]. When it changes, a known revision may have other content.
  default String server() {
    return "";
  }

  /// Atomically adds changes with consecutive revisions.
  ///
  /// If this throws, the changes may have been added, or may still be. To find out, add them again.
  /// If that returns false, compare the stored change at the first revision with your own.
  ///
  /// @return false, without writing, if the first revision does not directly follow the newest
  /// @throws IllegalArgumentException if `changes` is empty or its revisions are not consecutive
  boolean add(List<AccessChange> changes);

  /// Turns the changes of deleted records into deletions too, so that no record applies again if
  /// its deletion is later damaged or lost.
  ///
  /// @param ids the ids of records of this kind, from 1 to [#ERASED_MAX]
  /// @param before only changes with lower revisions are erased
  void erase(String kind, List<String> ids, long before);

  /// Removes superseded changes and tombstones older than `before`, but never the newest change. A
  /// tombstone is removed one call later than the record it deleted, so that a reader who is paging
  /// through the log misses no deletion.
  ///
  /// `before` must be longer ago than an [#add] can take, or a removed revision could be reused.
  void tidy(Instant before);

  /// Records when API keys were last used, by key id. [#tidy] removes the entries of deleted keys.
  void used(Map<String, Instant> lastUse);

  Map<String, Instant> lastUses();

  /// The first revision of changes that are to be added.
  ///
  /// @throws IllegalArgumentException as [#add]
  static long first(List<AccessChange> changes) {
    if (changes.isEmpty()) {
      throw new IllegalArgumentException("no changes");
    }
    long first = changes.getFirst().revision();
    for (int i = 0; i < changes.size(); i++) {
      if (changes.get(i).revision() != first + i) {
        throw new IllegalArgumentException(
            "revision %d where %d follows".formatted(changes.get(i).revision(), first + i));
      }
    }
    return first;
  }
}
