package io.querator.node.peer;

import io.querator.cluster.NodeId;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.link.PeerException.Kind;
import io.querator.node.config.HostPort;
import io.querator.node.http.Frame;
import io.querator.node.peer.FramedConnection.Response;
import io.querator.node.peer.FramedConnection.Upgrade;
import io.querator.storage.alarm.Alarm;
import io.querator.storage.alarm.Alarms;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends small requests to other nodes as [Frame]s, which cost both nodes much less CPU time than
/// HTTP requests. It never waits for a connection: whatever it cannot send is left to
/// [PeerConnections]. A request is sent once, by the thread of its caller. Thread-safe.
final class FramedConnections implements AutoCloseable {
  private static final Duration UPGRADE_TIMEOUT = Duration.ofSeconds(10);

  /// A refusal to upgrade is forgotten when nothing has been sent to that node for about this long.
  private static final Duration FORGET_AFTER = Duration.ofMinutes(2);

  private static final Logger log = LoggerFactory.getLogger(FramedConnections.class);

  private final int connectionsMax;
  private final Timeouts timeouts;
  private final PeerNames names;
  private final @Nullable Supplier<SSLContext> tls;
  private final Function<NodeId, Upgrade> upgrades;

  // These are guarded by this object, which is never locked while a connection blocks.
  private final Set<FramedConnection> open = new HashSet<>();
  private final Map<Target, Deque<FramedConnection>> idle = new HashMap<>();
  private final Map<Target, Long> declinedAtNanos = new HashMap<>();
  private final Map<Target, Long> unreachableAtNanos = new HashMap<>();
  private boolean closed;

  /// @param address `host:port`
  record Target(NodeId node, String address) {
    /// See [NodeId#equals].
    @Override
    public boolean equals(Object other) {
      return other instanceof Target to && node.equals(to.node) && address.equals(to.address);
    }

    @Override
    public int hashCode() {
      return node.hashCode();
    }
  }

  /// @param validateAfter a connection that was idle for longer is checked before it is used
  /// @param idleMax a connection that was idle for longer is closed; less than [Frame#ARRIVAL_MAX]
  /// @param askAgainAfter how often a node that has declined an upgrade is asked again
  /// @param reconnectAfter the pause after a failed connection attempt
  record Timeouts(
      Duration validateAfter, Duration idleMax, Duration askAgainAfter, Duration reconnectAfter) {
    /// Messages always try to connect, because the cluster learns from them that a node is gone.
    static final Timeouts MESSAGES = reconnectingAfter(Duration.ZERO);

    /// While an owner is down, hundreds of forwarded calls retry. A connection for each retry would
    /// keep the node too busy to meet their deadlines.
    static final Timeouts CALLS = reconnectingAfter(Duration.ofMillis(50));

    static Timeouts reconnectingAfter(Duration pause) {
      return new Timeouts(
          PeerConnections.TRUSTED, Duration.ofSeconds(20), Duration.ofSeconds(30), pause);
    }
  }

  /// @param connectionsMax the limit for all nodes together, including idle connections
  /// @param tls supplies the TLS context for each new connection; null disables TLS
  /// @param upgrades signs a new upgrade request for a node
  FramedConnections(
      int connectionsMax,
      Timeouts timeouts,
      PeerNames names,
      @Nullable Supplier<SSLContext> tls,
      Function<NodeId, Upgrade> upgrades) {
    this.connectionsMax = connectionsMax;
    this.timeouts = timeouts;
    this.names = names;
    this.tls = tls;
    this.upgrades = upgrades;
  }

  /// Sends a request, and waits for its response until the frame's timeout.
  ///
  /// @return null if nothing was sent because the request is too large, all connections are in use,
  ///   or the other node does not accept frames
  /// @throws PeerException if no response came
  @Nullable Response send(Target to, Frame frame, LongConsumer reserve) {
    if (frame.timeoutMillis() <= 0 || Thread.currentThread().isInterrupted()) {
      throw new PeerException(Kind.NOT_EXECUTED, "no time is left to call " + to.node(), null);
    }
    byte[] bytes = frame.encode();
    if (bytes == null) {
      return null;
    }
    FramedConnection reused = reuse(to);
    if (reused == null && hasDeclined(to)) {
      return null;
    }
    if (reused == null && isUnreachable(to)) {
      throw new PeerException(
          Kind.NOT_EXECUTED,
          to.node() + " was not called; the last connection attempt failed",
          null);
    }
    FramedConnection connection = reused == null ? create() : reused;
    if (connection == null) {
      return null;
    }
    Duration timeout = Duration.ofMillis(frame.timeoutMillis());
    // A socket timeout would wake the timer thread for every read, and would not bound a write.
    Alarm limit = Alarms.set(connection::close, timeout.toNanos());
    Response response = null;
    try {
      if (reused != null || open(connection, to, timeout, limit)) {
        response = exchange(connection, to, bytes, limit, reserve);
      }
      return response;
    } finally {
      finish(to, connection, limit, response != null);
    }
  }

  private void finish(Target to, FramedConnection connection, Alarm limit, boolean usable) {
    if (Alarms.cancel(limit) && usable) {
      release(to, connection);
    } else {
      discard(connection);
    }
  }

  private boolean open(FramedConnection connection, Target to, Duration timeout, Alarm limit) {
    try {
      HostPort host = HostPort.parse(to.address());
      connection.connect(
          new InetSocketAddress(names.address(host.host(), timeout), host.port()), tls);
      boolean upgraded = connection.upgrade(to.address(), upgrades.apply(to.node()));
      noteAnswer(to, upgraded);
      return upgraded;
    } catch (IOException | IllegalArgumentException e) {
      // An attempt that its caller has ended says nothing about the other node.
      if (!limit.hasRung() && !Thread.currentThread().isInterrupted()) {
        noteUnreachable(to);
      }
      throw e instanceof ConnectException
          ? new PeerException(Kind.REFUSED, to.node() + " is not there", e)
          : new PeerException(Kind.NOT_EXECUTED, to.node() + " cannot be reached", e);
    }
  }

  private Response exchange(
      FramedConnection connection, Target to, byte[] frame, Alarm limit, LongConsumer reserve) {
    try {
      return connection.exchange(frame, reserve);
    } catch (IOException e) {
      if (limit.hasRung()) {
        throw new PeerException(Kind.UNKNOWN, to.node() + " does not answer in time", e);
      }
      // The node may have restarted, and each other connection would fail one more request.
      discardIdle(to);
      throw new PeerException(Kind.UNKNOWN, to.node() + " broke the connection", e);
    }
  }

  /// Returns the connection that was used last, so that the others can expire.
  private @Nullable FramedConnection reuse(Target to) {
    for (FramedConnection last = takeIdle(to); last != null; last = takeIdle(to)) {
      long idleNanos = last.idleNanos();
      if (idleNanos < timeouts.idleMax().toNanos()
          && (idleNanos < timeouts.validateAfter().toNanos() || !last.isStale())) {
        return last;
      }
      discard(last);
    }
    return null;
  }

  private synchronized @Nullable FramedConnection takeIdle(Target to) {
    Deque<FramedConnection> connections = idle.get(to);
    return connections == null ? null : connections.pollLast();
  }

  private synchronized @Nullable FramedConnection create() {
    if (closed || open.size() >= connectionsMax) {
      return null;
    }
    FramedConnection connection = new FramedConnection();
    open.add(connection);
    return connection;
  }

  private synchronized void noteUnreachable(Target to) {
    unreachableAtNanos.put(to, System.nanoTime());
  }

  private synchronized boolean isUnreachable(Target to) {
    Long at = unreachableAtNanos.get(to);
    return at != null && System.nanoTime() - at < timeouts.reconnectAfter().toNanos();
  }

  private synchronized void noteAnswer(Target to, boolean upgraded) {
    if (upgraded) {
      declinedAtNanos.remove(to);
    } else {
      declinedAtNanos.put(to, System.nanoTime());
    }
  }

  /// A node that has declined is asked again in the background. A busy node is slow to accept a new
  /// connection, and heartbeats must not wait for that while an HTTP connection is open.
  private synchronized boolean hasDeclined(Target to) {
    Long at = declinedAtNanos.get(to);
    if (at != null && System.nanoTime() - at >= timeouts.askAgainAfter().toNanos()) {
      declinedAtNanos.put(to, System.nanoTime());
      Thread.ofVirtual().name("peer-upgrade").start(() -> askAgain(to));
    }
    return at != null;
  }

  private void askAgain(Target to) {
    FramedConnection connection = create();
    if (connection == null) {
      return;
    }
    Alarm limit = Alarms.set(connection::close, UPGRADE_TIMEOUT.toNanos());
    boolean upgraded = false;
    try {
      upgraded = open(connection, to, UPGRADE_TIMEOUT, limit);
    } catch (PeerException e) {
      log.atDebug().addKeyValue("node", to.node()).setCause(e).log("no answer to an upgrade");
    } finally {
      finish(to, connection, limit, upgraded);
    }
  }

  private synchronized void release(Target to, FramedConnection connection) {
    if (connection.isClosed()) {
      open.remove(connection);
    } else {
      idle.computeIfAbsent(to, _ -> new ArrayDeque<>()).addLast(connection);
    }
  }

  private synchronized void discard(FramedConnection connection) {
    open.remove(connection);
    connection.close();
  }

  private synchronized void discardIdle(Target to) {
    Deque<FramedConnection> connections = idle.remove(to);
    if (connections != null) {
      connections.forEach(this::discard);
    }
  }

  /// Closes the connections that have been idle for too long, and forgets old failures. The owner
  /// calls this every few seconds.
  synchronized void expire() {
    for (Deque<FramedConnection> connections : idle.values()) {
      while (!connections.isEmpty()
          && connections.getFirst().idleNanos() >= timeouts.idleMax().toNanos()) {
        discard(connections.removeFirst());
      }
    }
    idle.values().removeIf(Deque::isEmpty);
    long now = System.nanoTime();
    declinedAtNanos.values().removeIf(at -> now - at >= FORGET_AFTER.toNanos());
    unreachableAtNanos.keySet().removeIf(to -> !isUnreachable(to));
  }

  /// Ends all requests in flight.
  @Override
  public synchronized void close() {
    closed = true;
    idle.clear();
    List.copyOf(open).forEach(this::discard);
  }
}
