package io.querator.service.lease;

import io.querator.cluster.NodeId;
import io.querator.service.lease.LeasePeers.Answer;
import io.querator.storage.Micros;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/// Answers the messages of other nodes about the lease requests that wait there. Thread-safe.
public final class RemoteWaiters {
  private final LeasedQueue.Lookup queues;
  private final LeasePeers peers;
  private final ReadyHints hints;
  private final InstantSource clock;
  private final WaitingClients clients;

  public RemoteWaiters(
      LeasedQueue.Lookup queues, LeasePeers peers, ReadyHints hints, InstantSource clock) {
    this.queues = queues;
    this.peers = peers;
    this.hints = hints;
    this.clock = clock;
    clients = new WaitingClients(clock, this::yieldsOn);
  }

  /// Returns the list of waiting clients, in which this node's own requests are registered too.
  public WaitingClients clients() {
    return clients;
  }

  /// Registers a lease request that waits on `node`, and returns whether it may wait. A client may
  /// only have one waiting request per queue in the whole cluster.
  ///
  /// @param token identifies the request, see [WaitingCall]
  /// @param age how long the request has been waiting, in microseconds
  /// @param left how much longer it waits at most, in microseconds
  public Answer register(
      NodeId node, String queue, String client, long token, long age, long left) {
    long now = Micros.of(clock.instant());
    long begun = now - Math.max(0, age);
    return clients.begin(
        node, new WaitingCall(queue, client, token, begun, now + Math.max(0, left)));
  }

  /// Removes the registration of a lease request that has stopped waiting on `node`.
  ///
  /// @param token identifies the request, see [WaitingCall]
  public void unregister(NodeId node, String queue, String client, long token) {
    clients.end(node, queue, client, token);
  }

  /// Returns whether this node lets a client's lease request wait on another node. See
  /// [WaiterRegistrations#yields].
  ///
  /// @param age how long that request has been waiting, in microseconds
  public boolean yields(String queue, String client, long age) {
    return yieldsSince(queue, client, Micros.of(clock.instant()) - Math.max(0, age));
  }

  private Answer yieldsOn(@Nullable NodeId node, WaitingCall call) {
    if (node != null) {
      return peers.yields(node, call);
    }
    return yieldsSince(call.queue(), call.client(), call.begun()) ? Answer.YES : Answer.NO;
  }

  private boolean yieldsSince(String queue, String client, long begun) {
    LeasedQueue served = queues.find(queue);
    return served == null || served.yields(client, begun);
  }

  /// Records how many lease requests wait for a queue on `node`, so that this node sends it hints.
  public void nodeWaits(NodeId node, String queue, int calls) {
    hints.nodeWaits(node, queue, calls);
  }
}
