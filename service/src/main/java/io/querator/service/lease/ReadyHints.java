package io.querator.service.lease;

import io.querator.cluster.NodeId;
import io.querator.service.lease.LeasePeers.Hinted;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.PartitionKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends hints: short messages that tell a node with waiting lease requests that a partition on
/// this node has ready items. Thread-safe.
///
/// At most one hint per node and queue is in flight. Its response arrives when that node has leased
/// what it needs. If ready items remain, the next hint follows.
public final class ReadyHints {
  /// A node that has not renewed its interest for this long is assumed to have no waiting requests.
  private static final long INTEREST_NANOS = Duration.ofSeconds(5).toNanos();

  private static final Logger log = LoggerFactory.getLogger(ReadyHints.class);

  private final LeasedQueue.Lookup queues;
  private final LeasePeers peers;
  private final Map<String, Map<NodeId, Interest>> interests = new ConcurrentHashMap<>();
  private final AtomicInteger turns = new AtomicInteger();

  public ReadyHints(LeasedQueue.Lookup queues, LeasePeers peers) {
    this.queues = queues;
    this.peers = peers;
  }

  /// Records that requests for one queue wait on one node. Guarded by its own monitor.
  private static final class Interest {
    private long until;
    private boolean running;
    private boolean again;

    synchronized void renew(long now) {
      until = now + INTEREST_NANOS;
    }

    synchronized void end() {
      until = Long.MIN_VALUE;
    }

    synchronized boolean isOver(long now) {
      return until <= now;
    }

    /// @return true if the caller must send the hint, or false if another thread is already sending
    ///   hints and will send one more
    synchronized boolean begin() {
      if (running) {
        again = true;
        return false;
      }
      running = true;
      return true;
    }

    /// @return whether another hint was requested in the meantime, which the caller must send
    synchronized boolean shouldRepeat() {
      running = again;
      again = false;
      return running;
    }
  }

  /// Records how many requests for a queue wait on `node`. Zero ends the node's interest.
  public void nodeWaits(NodeId node, String queue, int waiting) {
    Map<NodeId, Interest> ofQueue = interests.get(queue);
    if (waiting == 0) {
      Interest there = ofQueue == null ? null : ofQueue.get(node);
      if (there != null) {
        there.end();
      }
      return;
    }
    if (queues.find(queue) == null) {
      // The queue was deleted, or this node does not know it yet. The other node will repeat its
      // message.
      return;
    }
    Interest interest =
        interests
            .computeIfAbsent(queue, _ -> new ConcurrentHashMap<>())
            .computeIfAbsent(node, _ -> new Interest());
    interest.renew(System.nanoTime());
    if (readyHere(queue) != null) {
      hint(node, queue, interest);
    }
  }

  /// Whether lease requests for a queue are known to wait on another node.
  public boolean isAwaited(String queue) {
    long now = System.nanoTime();
    return interests.getOrDefault(queue, Map.of()).values().stream()
        .anyMatch(interest -> !interest.isOver(now));
  }

  /// Called when a partition has ready items and no request waits on this node. Sends a hint to one
  /// of the interested nodes, in rotation.
  void ready(String queue, PartitionKey partition) {
    Map<NodeId, Interest> ofQueue = interests.get(queue);
    if (ofQueue == null) {
      return;
    }
    long now = System.nanoTime();
    List<NodeId> waiting = new ArrayList<>();
    ofQueue.forEach((node, interest) -> {
      if (!interest.isOver(now)) {
        waiting.add(node);
      }
    });
    if (!waiting.isEmpty()) {
      NodeId node = waiting.get(Math.floorMod(turns.getAndIncrement(), waiting.size()));
      Interest interest = ofQueue.get(node);
      if (interest != null) {
        hint(node, queue, interest);
      }
    }
  }

  private void hint(NodeId node, String queue, Interest interest) {
    if (interest.begin()) {
      Thread.ofVirtual().name("lease-hint").start(() -> repeat(node, queue, interest));
    }
  }

  private void repeat(NodeId node, String queue, Interest interest) {
    do {
      PartitionSlot slot = readyHere(queue);
      while (slot != null) {
        Hinted hinted = peers.hint(node, queue, slot.key(), slot.load().readyItems());
        if (hinted == Hinted.NOBODY) {
          interest.end();
          // Requests may be waiting on a third node.
          ready(queue, slot.key());
        }
        slot = hinted == Hinted.TOOK ? readyHere(queue) : null;
      }
    } while (interest.shouldRepeat());
    log.atTrace().addKeyValue("node", node).addKeyValue("queue", queue).log("hints ended");
  }

  /// Returns a partition on this node that has ready items of the highest priority, or null.
  private @Nullable PartitionSlot readyHere(String queue) {
    LeasedQueue served = queues.find(queue);
    return served == null ? null : served.partitionForHint();
  }

  /// Forgets a deleted queue.
  public void forget(String queue) {
    interests.remove(queue);
  }
}
