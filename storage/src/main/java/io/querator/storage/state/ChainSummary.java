package io.querator.storage.state;

import io.querator.storage.encoding.StoredJson;
import java.util.List;

/// The totals of a partition's [io.querator.storage.item.ChainRows]. The record exists from the
/// first use of such rows, and is written with each change, so that the rows are never counted.
///
/// @param keptFrom no kept row has a lower [io.querator.storage.item.Position#number]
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
    long locatedFrom) {
  public static final StateKey KEY = new StateKey(StateKind.CHAIN_SUMMARY, "summary");

  public StateEntry encode() {
    return new StateEntry(KEY, StoredJson.write(this));
  }

  public static ChainSummary decode(StateEntry entry) {
    return StoredJson.read(entry.value(), ChainSummary.class);
  }
}
