package io.querator.queue.loop;

import io.querator.queue.damage.Damage;
import io.querator.queue.memory.ItemCounts;
import io.querator.queue.memory.PartitionMemory;
import io.querator.storage.Batch;
import io.querator.storage.PartitionStore;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds out whether the database has lost commits of a partition. Owned by the partition loop.
///
/// After each turn the check keeps a small fingerprint of what is stored. After a commit with an
/// unknown outcome there are two possible fingerprints. When the partition is reopened and its
/// memory matches no fingerprint, either commits were lost, or a new owner has changed the rows
/// while they were read. [LoopState#reopen] finds out which.
///
/// For example, a partition has three items, and a standby that received only the first is
/// promoted. The reloaded memory counts one item, and the row that was written last is missing.
///
/// The check only decides whether a loss is reported. The partition always continues with what the
/// database holds. Lost commits that cancel each other out, such as an item that was produced and
/// completed, may go unnoticed.
final class HistoryCheck {
  private static final long NO_ROW = 0;

  /// @param counts null if they were not exact
  /// @param leased how many items are under a lease
  /// @param newestRow the position of a row that the last commit wrote, or [#NO_ROW]
  private record Fingerprint(ItemCounts.@Nullable Tally counts, int leased, long newestRow) {}

  private final PartitionStore store;

  /// The states in which the storage may be. Empty if nothing is known.
  private List<Fingerprint> expected = List.of();

  /// Fingerprints that still have to be compared with the counts of the reopened partition. A large
  /// partition is counted in the background while it already serves.
  private List<Fingerprint> awaitingCounts = List.of();

  private @Nullable String difference;

  /// The rows that the fingerprints leave out.
  private @Nullable Damage damage;

  HistoryCheck(PartitionStore store) {
    this.store = store;
  }

  /// Describes how a reopened partition differed from its fingerprints, or returns null if it did
  /// not. The description remains until [#restart].
  @Nullable String difference() {
    return difference;
  }

  /// Records a memory that was just loaded, without comparing it.
  void loaded(PartitionMemory memory) {
    damage = memory.damage;
    expected = List.of(fingerprint(memory, NO_ROW));
    awaitingCounts = List.of();
  }

  /// Compares the memory of a reopened partition with what it had before.
  ///
  /// @throws io.querator.storage.StorageException if the storage cannot be read
  void reopened(PartitionMemory memory) {
    List<Fingerprint> before = memory.damage.equals(damage) ? expected : List.of();
    List<Fingerprint> matching = before.stream().filter(one -> matches(one, memory)).toList();
    loaded(memory);
    if (matching.isEmpty() && !before.isEmpty()) {
      difference =
          "expected one of %s, but the newest row is missing or the %s leased items do not match"
              .formatted(before, memory.leases.items());
    } else {
      awaitingCounts = matching;
      compareCounts(memory);
    }
  }

  /// Records a turn that changed nothing. It may have received the result of a count.
  void unchanged(PartitionMemory memory) {
    expected =
        List.of(fingerprint(memory, expected.isEmpty() ? NO_ROW : expected.getFirst().newestRow()));
    compareCounts(memory);
  }

  void committed(PartitionMemory memory, Batch batch) {
    expected = List.of(fingerprint(memory, newestRow(batch)));
    compareCounts(memory);
  }

  /// Records a commit with an unknown outcome. `memory` includes the changes of `batch`.
  void mayHaveCommitted(PartitionMemory memory, Batch batch) {
    List<Fingerprint> both = new ArrayList<>(expected);
    both.add(fingerprint(memory, newestRow(batch)));
    expected = both;
  }

  /// Starts again after a loss was reported, so that it is reported only once.
  void restart() {
    forget();
    difference = null;
  }

  /// Forgets the fingerprints, because memory cannot be trusted.
  void forget() {
    expected = List.of();
    awaitingCounts = List.of();
  }

  private static Fingerprint fingerprint(PartitionMemory memory, long newestRow) {
    return new Fingerprint(memory.counts.tally(), memory.leases.items(), newestRow);
  }

  /// A store may hide the rows below a new low-water mark.
  private static long newestRow(Batch batch) {
    if (batch.lowWater() != null) {
      return NO_ROW;
    }
    if (!batch.items().isEmpty()) {
      return batch.items().getLast().position();
    }
    return batch.moves().isEmpty() ? NO_ROW : batch.moves().getLast().to();
  }

  private boolean matches(Fingerprint fingerprint, PartitionMemory memory) {
    return fingerprint.leased() == memory.leases.items()
        && (fingerprint.newestRow() == NO_ROW
            || !store.heads(memory.opened(), new long[] {fingerprint.newestRow()}).isEmpty());
  }

  private void compareCounts(PartitionMemory memory) {
    if (awaitingCounts.isEmpty() || !memory.counts.isExact()) {
      return;
    }
    ItemCounts.Tally found = memory.counts.initialTally();
    if (found != null
        && awaitingCounts.stream()
            .noneMatch(one -> one.counts() == null || one.counts().equals(found))) {
      difference = "expected one of %s, but counted %s".formatted(awaitingCounts, found);
    }
    awaitingCounts = List.of();
  }
}
