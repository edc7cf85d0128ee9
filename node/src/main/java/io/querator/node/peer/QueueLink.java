package io.querator.node.peer;

import com.google.protobuf.Message;
import io.querator.cluster.NodeId;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.link.PeerLink;
import java.time.Duration;
import java.util.function.LongConsumer;

/// Sends queue messages to other nodes. Thread-safe.
record QueueLink(PeerLink link) {

  /// @throws PeerException if the request failed; its kind says whether it may have been executed
  <Q extends Message, A extends Message> A ask(
      NodeId to, QueueSubject<Q, A> subject, Q request, Duration timeout) {
    return ask(to, subject, request, timeout, ResponseMemory.NONE);
  }

  /// @param reserve gets the length of the answer before it is read
  <Q extends Message, A extends Message> A ask(
      NodeId to, QueueSubject<Q, A> subject, Q request, Duration timeout, LongConsumer reserve) {
    return subject.answer(link.call(to, subject.name(), request.toByteArray(), timeout, reserve));
  }
}
