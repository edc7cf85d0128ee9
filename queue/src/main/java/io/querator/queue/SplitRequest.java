package io.querator.queue;

import io.querator.storage.item.ItemChain;
import io.querator.storage.item.PartTargets;
import java.util.List;

/// How a worker splits an item.
///
/// @param timeoutMicros how long the item waits for its parts, or 0 for the queue's expire timeout
/// @param requireSuccess whether the item keeps waiting for a part that is dead-lettered
/// @param gather the name of the checkpoint for the combined results, or empty
/// @param until the signals for which the item waits, in place of parts
/// @param sleep whether the item waits only for the timeout
public record SplitRequest(
    List<FollowUp> parts,
    String memo,
    long timeoutMicros,
    boolean requireSuccess,
    String gather,
    List<String> until,
    boolean sleep) {
  public SplitRequest {
    parts = List.copyOf(parts);
    until = List.copyOf(until);
  }

  /// Creates a split whose parts may fail.
  public SplitRequest(List<FollowUp> parts, String memo, long timeoutMicros) {
    this(parts, memo, timeoutMicros, false, "", List.of(), false);
  }

  /// Whether this is a wait, which leaves the item's step, memo and last join unchanged.
  public boolean isWait() {
    return sleep || !until.isEmpty();
  }

  /// Returns `chain` with as much of this request as shows the phase of the item at `position`.
  /// `DepartureEffects` writes the whole record at the end of the turn.
  public ItemChain begunAt(long position, ItemChain chain) {
    return isWait()
        ? chain.with(new ItemChain.Wait(position, until))
        : chain.with(
            new ItemChain.Split(
                chain.step() + 1,
                memo,
                position,
                parts.size(),
                0,
                0,
                List.of(),
                requireSuccess,
                gather,
                PartTargets.UNKNOWN));
  }

  public long bytes() {
    return FollowUp.bytes(parts);
  }
}
