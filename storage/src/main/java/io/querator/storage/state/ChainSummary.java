package io.querator.storage.state;

import io.querator.storage.encoding.StoredJson;
import java.util.List;
import java.util.Optional;

/// The totals of a partition's [io.querator.storage.item.ChainRows]. The record exists from the
/// first use of such rows, and is written with each change, so that the rows are never counted.
///
/// @param keptFrom no kept row has a lower [io.querator.storage.item.Position#number], unless it
///   has a [io.querator.storage.state.redrive.RetainedJobRecord]
/// @param lastKept the position number of the newest row that was kept
/// @param outgoing the rows that wait to be sent to other partitions, including reports
/// @param lastJoin the highest [JoinRecord#number] so far
/// @param finishedJoins the number of [FinishedJoinRecord]s
/// @param definedAt the update time of the newest queue definition that an owner has applied
/// @param clearedSubqueues the position number below which all cleared rows of subqueues are
///   deleted
/// @param clearedNotQueued likewise for the other cleared rows that are not ready
/// @param locatedFrom the position number from which every unfinished item that has moved has a
///   [LocationRecord], or 0 if the queue has no `keep`
/// @param nestedQueues the queues to which parts in this partition have sent parts of their own
/// @param indexedFrom the position number from which every kept row with a tenant has a
///   [KeptTenantRecord]. If it is 0, such records may be missing, or may have outlived their rows
/// @param tenantKeys whether such records are known to have been written
public record ChainSummary(
    long kept,
    long keptFrom,
    long lastKept,
    long outgoing,
    long lastJoin,
    long finishedJoins,
    long definedAt,
    long clearedSubqueues,
    long clearedNotQueued,
    List<String> nestedQueues,
    long locatedFrom,
    long indexedFrom,
    boolean tenantKeys) {
  public static final StateKey KEY = new StateKey(StateKind.CHAIN_SUMMARY, "summary");

  /// Returns a copy whose `indexedFrom` is not 0.
  public ChainSummary withKnownIndex() {
    return new ChainSummary(
        kept,
        keptFrom,
        lastKept,
        outgoing,
        lastJoin,
        finishedJoins,
        definedAt,
        clearedSubqueues,
        clearedNotQueued,
        nestedQueues,
        locatedFrom,
        indexedFrom == 0 ? lastKept + 1 : indexedFrom,
        tenantKeys);
  }

  public StateEntry encode() {
    return new StateEntry(KEY, StoredJson.write(this));
  }

  /// Returns nothing if the value is damaged.
  public static Optional<ChainSummary> decode(StateEntry entry) {
    try {
      return Optional.ofNullable(StoredJson.read(entry.value(), ChainSummary.class));
    } catch (RuntimeException damaged) {
      return Optional.empty();
    }
  }

  /// Returns the record that preserves a damaged summary when a rebuilt one replaces it. Its name
  /// sorts after that of [#KEY], so the summary stays the first record of its kind.
  ///
  /// @param number unique within the partition
  public static StateEntry damagedCopy(StateEntry damaged, long number) {
    String name = KEY.name() + ".damaged." + Long.toHexString(number);
    return new StateEntry(new StateKey(KEY.kind(), name), damaged.value());
  }

  public static boolean isDamagedCopy(StateKey key) {
    return key.kind() == KEY.kind() && !key.equals(KEY);
  }
}
