package io.querator.service.join;

import io.querator.queue.budget.Reservation;
import io.querator.service.routing.Peers;

/// The message with which this node looks for parts on other nodes.
public interface JoinPeers extends Peers {
  /// Searches a remote partition for parts. The result is incomplete if its owner does not answer.
  ///
  /// @param memory holds the result
  PartSearch.Found findParts(Target target, PartSearch search, Reservation memory, long deadline);
}
