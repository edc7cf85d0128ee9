package io.querator.node.peer;

import io.querator.cluster.NodeId;
import io.querator.cluster.link.PeerException;
import io.querator.node.peer.message.Wire;
import io.querator.service.thread.Backoff;
import io.querator.storage.alarm.Sleep;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the other nodes that a queue's definition has changed, until each of them has confirmed
/// the change, has left the cluster or has lost its database. Thread-safe.
final class Announcements {
  /// The Java client gives up on a call after 30 seconds, and must get its answer before that.
  private static final Duration WAIT_MAX = Duration.ofSeconds(25);

  /// How long another node may take to answer one announcement.
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(1));
  private static final Logger log = LoggerFactory.getLogger(Announcements.class);

  private final QueueLink link;
  private final Supplier<List<NodeId>> others;
  private final Function<NodeId, MemberWait> waits;
  private final InstantSource clock;
  private volatile boolean closed;

  Announcements(
      QueueLink link,
      Supplier<List<NodeId>> others,
      Function<NodeId, MemberWait> waits,
      InstantSource clock) {
    this.link = link;
    this.others = others;
    this.waits = waits;
    this.clock = clock;
  }

  /// See [io.querator.service.catalog.CataloguePeers#announce].
  Map<NodeId, CompletableFuture<Boolean>> send(String queue) {
    Wire.Announcement message = Wire.Announcement.newBuilder().setQueue(queue).build();
    Instant deadline = clock.instant().plus(WAIT_MAX);
    Map<NodeId, CompletableFuture<Boolean>> confirmations = new HashMap<>();
    for (NodeId node : others.get()) {
      confirmations.put(
          node,
          CompletableFuture.supplyAsync(
              () -> repeat(waits.apply(node), message, deadline), Thread::startVirtualThread));
    }
    return confirmations;
  }

  private boolean repeat(MemberWait wait, Wire.Announcement message, Instant deadline) {
    for (int attempt = 1; !closed && wait.isWorthwhile(); attempt++) {
      Duration left = Duration.between(clock.instant(), deadline);
      if (!left.isPositive()) {
        break;
      }
      if (isConfirmed(wait, message, left.compareTo(TIMEOUT) < 0 ? left : TIMEOUT)) {
        return true;
      }
      // The back-off keeps the retries from flooding a node that does not answer.
      if (wait.isWorthwhile()) {
        Sleep.forDuration(BACKOFF.after(attempt));
      }
    }
    // The node will find the change when it next polls the database.
    log.atInfo()
        .addKeyValue("node", wait.node())
        .addKeyValue("queue", message.getQueue())
        .log("failed to notify a node of a change; it will read it from the database");
    return false;
  }

  private boolean isConfirmed(MemberWait wait, Wire.Announcement message, Duration timeout) {
    NodeId node = wait.node();
    try {
      return !wait.ask(() -> link.ask(node, QueueSubject.ANNOUNCE, message, timeout))
          .getNotApplied();
    } catch (PeerException e) {
      log.atDebug().addKeyValue("node", node).setCause(e).log("an announcement has failed");
      return false;
    }
  }

  void close() {
    closed = true;
  }
}
