package io.querator.chaos.history;

import java.util.List;

/// A round of calls that must succeed although an operator has made a mistake, or after a repair.
/// Each call was repeated until it succeeded or its time was up.
///
/// @param failures describes each call that never succeeded
public record ServiceCheck(Span span, Subject subject, List<String> failures)
    implements Entry.Operations {
  public enum Subject {
    /// Calls to the partitions or the node that a fault must not affect.
    OTHER_PARTITIONS,
    /// The membership of a node whose replaced process has come back.
    SUCCESSOR,
    /// Produces after the password has changed and all sessions have ended.
    NEW_PASSWORD,
    /// Leases of an item that is due according to a clock that has jumped forward.
    DUE_ITEM,
    /// A failover of the leader after the repair of a lasting fault.
    FAILOVER,
    /// A failover of the leader during a lasting fault, which a node has said to be possible.
    CLAIMED_FAILOVER
  }
}
