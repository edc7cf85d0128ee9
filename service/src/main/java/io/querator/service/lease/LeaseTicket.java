package io.querator.service.lease;

import java.util.List;

/// Accompanies a request that may lease items on another node; see [ForwardedLeases].
///
/// @param number identifies the request among those of its node
/// @param answered the numbers of earlier requests that will not be withdrawn, so that the receiver
///   can forget them
public record LeaseTicket(long number, List<Long> answered) {
  public LeaseTicket {
    answered = List.copyOf(answered);
  }
}
