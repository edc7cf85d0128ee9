package io.querator.cluster;

import io.querator.cluster.OwnershipList.Change;
import io.querator.cluster.RenewalCall.Answer;
import io.querator.storage.PartitionKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// Remembers which partitions have changed recently, so that the leader can answer a heartbeat with
/// only those entries instead of the whole table. Every seed keeps a history, because it may become
/// the leader.
///
/// A node identifies the partitions that it knows by their [OwnershipList#fingerprint], not by a
/// position in the Raft log. A node whose table differs for any reason, such as a lost Raft log,
/// therefore gets the whole table.
///
/// Thread-safe: Raft's thread adds to the history while the threads of heartbeats read it.
public final class TableHistory {
  /// The history holds as many keys as the table has partitions, plus this number. For a node that
  /// is further behind, the whole table is hardly larger than the changes.
  static final int EXTRA_KEYS_MAX = 1_024;

  private static final int ENCODED_MAX = 8;

  /// The changes that were encoded last. Most nodes need the same ones at the same time. This map
  /// has its own lock, so that encoding does not delay Raft's thread.
  private final SequencedMap<Span, byte[]> encoded = new LinkedHashMap<>();

  /// The oldest step comes first.
  private final Deque<Step> steps = new ArrayDeque<>();

  private OwnershipList latest = OwnershipList.EMPTY;
  private int keyCount;

  /// @param from the fingerprint of the list before the change
  private record Step(long from, List<PartitionKey> changed) {}

  /// The fingerprints of the lists before and after some changes.
  private record Span(long from, long to) {}

  /// Records the partitions of a view. Views may be skipped, repeated or out of order.
  public synchronized void add(OwnershipList partitions) {
    List<PartitionKey> changed = partitions.changesSince(latest).stream().map(Change::key).toList();
    if (!changed.isEmpty()) {
      steps.addLast(new Step(latest.fingerprint(), changed));
      keyCount += changed.size();
    }
    latest = partitions;
    while (keyCount > partitions.size() + EXTRA_KEYS_MAX) {
      keyCount -= steps.removeFirst().changed().size();
    }
  }

  /// Encodes the answer to a heartbeat. A changed table is sent as the changes that the caller
  /// lacks.
  public byte[] encode(RenewalCall call, Answer answer) {
    return switch (answer) {
      case Answer.NotLeader(var leader) ->
          Fields.bytes(
              RenewalCall.VERSION,
              out -> {
                out.writeByte(Answer.NOT_LEADER);
                Fields.writeOptional(out, leader, Fields::writeNode);
              });
      case Answer.Current() ->
          Fields.bytes(RenewalCall.VERSION, out -> out.writeByte(Answer.CURRENT));
      case Answer.Changed(var view) -> encodeChanges(call.fingerprint(), view);
    };
  }

  /// Encodes the answer that gives `view` to a node whose partitions have the fingerprint `known`.
  public byte[] encodeChanges(long known, OwnershipView view) {
    OwnershipList partitions = view.partitions();
    Optional<List<Step>> missed = stepsBetween(known, partitions);
    Span span = new Span(missed.isPresent() ? known : 0, partitions.fingerprint());
    byte[] changes;
    synchronized (encoded) {
      changes = encoded.get(span);
      if (changes == null) {
        changes =
            DeltaCodec.encode(
                span.from(),
                span.to(),
                missed
                    .map(some -> changes(some, partitions))
                    .orElseGet(() -> partitions.changesSince(OwnershipList.EMPTY)));
        encoded.put(span, changes);
        if (encoded.size() > ENCODED_MAX) {
          encoded.pollFirstEntry();
        }
      }
    }
    return DeltaCodec.answer(changes, view);
  }

  /// Returns empty if the history does not contain a list with the fingerprint `from`.
  private synchronized Optional<List<Step>> stepsBetween(long from, OwnershipList to) {
    add(to);
    if (from == to.fingerprint()) {
      return Optional.of(List.of());
    }
    List<Step> missed = new ArrayList<>();
    for (Step step : steps.reversed()) {
      missed.add(step);
      if (step.from() == from) {
        return Optional.of(missed);
      }
    }
    return Optional.empty();
  }

  private static List<Change> changes(List<Step> missed, OwnershipList partitions) {
    return missed.stream()
        .flatMap(step -> step.changed().stream())
        .sorted()
        .distinct()
        .map(key -> new Change(key, partitions.find(key)))
        .toList();
  }
}
