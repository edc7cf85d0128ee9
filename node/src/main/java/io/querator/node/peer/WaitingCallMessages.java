package io.querator.node.peer;

import com.google.protobuf.Message;
import io.querator.cluster.NodeId;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.link.PeerException.Kind;
import io.querator.node.peer.message.Wire;
import io.querator.service.lease.LeasePeers.Answer;
import io.querator.service.lease.WaitingCall;
import io.querator.storage.Micros;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the messages about waiting lease calls. The number in flight to each node is limited, so
/// that connections remain for the cluster's other messages. Thread-safe.
final class WaitingCallMessages {
  private static final int REGISTERING_MAX = 64;
  private static final int YIELDING_MAX = 16;

  /// How long a message waits for a permit when too many are in flight.
  private static final Duration PATIENCE = Duration.ofMillis(200);

  private static final Duration REGISTER_TIMEOUT = Duration.ofSeconds(1);

  /// This plus [#PATIENCE] must fit into [#REGISTER_TIMEOUT], since a registration waits for it.
  private static final Duration YIELD_TIMEOUT = Duration.ofMillis(300);

  private static final Logger log = LoggerFactory.getLogger(WaitingCallMessages.class);

  private final QueueLink link;
  private final InstantSource clock;
  private final Map<NodeId, Semaphore> registering = new ConcurrentHashMap<>();
  private final Map<NodeId, Semaphore> yielding = new ConcurrentHashMap<>();

  WaitingCallMessages(QueueLink link, InstantSource clock) {
    this.link = link;
    this.clock = clock;
  }

  /// See [io.querator.service.lease.LeasePeers#register].
  Answer register(NodeId registrar, WaitingCall call) {
    try {
      return QueueCodec.answer(
          send(
              registrar,
              QueueSubject.WAIT,
              () ->
                  Wire.Wait.newBuilder()
                      .setQueue(call.queue())
                      .setClient(call.client())
                      .setLeft(Math.max(0, call.until() - now()))
                      .setAge(age(call))
                      .setToken(call.token())
                      .build()));
    } catch (PeerException e) {
      log.atDebug()
          .addKeyValue("registrar", registrar)
          .setCause(e)
          .log("duplicate client check failed");
      return Answer.UNKNOWN;
    }
  }

  /// See [io.querator.service.lease.LeasePeers#unregister].
  void unregister(NodeId registrar, WaitingCall call) {
    try {
      send(
          registrar,
          QueueSubject.WAIT_NO_MORE,
          () ->
              Wire.WaitNoMore.newBuilder()
                  .setQueue(call.queue())
                  .setClient(call.client())
                  .setToken(call.token())
                  .build());
    } catch (PeerException e) {
      // The registration expires at the call's deadline anyway.
      log.atDebug()
          .addKeyValue("registrar", registrar)
          .setCause(e)
          .log("failed to unregister a waiting lease call");
    }
  }

  /// See [io.querator.service.lease.LeasePeers#yields].
  Answer yields(NodeId holder, WaitingCall call) {
    try {
      return QueueCodec.answer(
          send(
              holder,
              QueueSubject.YIELD,
              () ->
                  Wire.Yield.newBuilder()
                      .setQueue(call.queue())
                      .setClient(call.client())
                      .setAge(age(call))
                      .build()));
    } catch (PeerException e) {
      log.atDebug().addKeyValue("holder", holder).setCause(e).log("duplicate client check failed");
      return e.kind() == Kind.REFUSED ? Answer.YES : Answer.UNKNOWN;
    }
  }

  private long now() {
    return Micros.of(clock.instant());
  }

  /// Returns the call's age in microseconds. Unlike a timestamp, it is immune to clock skew.
  private long age(WaitingCall call) {
    return Math.max(0, now() - call.begun());
  }

  /// @param request called just before sending, because the message contains the call's current age
  /// @throws PeerException if the request fails, or too many others are in flight
  private <Q extends Message, A extends Message> A send(
      NodeId to, QueueSubject<Q, A> subject, Supplier<Q> request) {
    boolean asks = subject.equals(QueueSubject.YIELD);
    Semaphore permits =
        asks
            ? yielding.computeIfAbsent(to, _ -> new Semaphore(YIELDING_MAX))
            : registering.computeIfAbsent(to, _ -> new Semaphore(REGISTERING_MAX));
    try {
      if (!permits.tryAcquire(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new PeerException(Kind.NOT_EXECUTED, "too many calls are compared at a time", null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new PeerException(Kind.NOT_EXECUTED, "interrupted", e);
    }
    try {
      return link.ask(to, subject, request.get(), asks ? YIELD_TIMEOUT : REGISTER_TIMEOUT);
    } finally {
      permits.release();
    }
  }
}
