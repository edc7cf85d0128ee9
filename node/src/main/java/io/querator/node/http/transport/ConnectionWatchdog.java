package io.querator.node.http.transport;

import static java.util.Comparator.comparingLong;

import io.querator.node.http.HttpSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes connections that stay in a phase for too long. Helidon has no limits of that kind for
/// servers.
///
/// Time is counted in ticks, so recording a phase takes one volatile write and no clock read. A
/// pause of the whole process counts as one tick, so that it does not make clients time out.
public final class ConnectionWatchdog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionWatchdog.class);

  /// A tick is a tenth of the shortest timeout, within these bounds, since each tick wakes a
  /// thread.
  private static final long TICK_MIN_MILLIS = 100;

  private static final long TICK_MAX_MILLIS = 500;

  /// How long a client may be silent when the server is close to its connection limit.
  private static final Duration IDLE_WHEN_CROWDED = Duration.ofSeconds(5);

  /// How long a handshake or head may take when the server is close to its connection limit.
  private static final Duration HEAD_WHEN_CROWDED = Duration.ofSeconds(1);

  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

  /// The longest time for which input is discarded before a connection is closed.
  private static final Duration LINGER = Duration.ofSeconds(2);

  /// A lingering connection closes after this much silence. Any timeout may be two ticks late.
  private static final Duration LINGER_SILENT = Duration.ofMillis(300);

  /// A tick that is this late shows that the process was paused. The threads that watch the
  /// connections then get the same time to catch up.
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("http-watchdog").factory());
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private final AtomicLong evictions = new AtomicLong();
  private final HeadBudget budget;
  private final int crowded;
  private final long tickMillis;
  private final long idleTicks;
  private final long idleTicksWhenCrowded;
  private final long requestTicks;
  private final long writeTicks;
  private volatile long tick;
  private volatile long lookedNanos = System.nanoTime();
  private volatile long caughtUpNanos = lookedNanos;

  /// Used only by the timer's thread.
  private long nextWarningTick;

  public ConnectionWatchdog(HttpSettings settings, HeadBudget budget) {
    this.budget = budget;
    crowded = settings.connectionsMax() - settings.connectionsMax() / 10;
    Duration shortest =
        Collections.min(
            List.of(settings.idleTimeout(), settings.requestTimeout(), settings.writeTimeout()));
    tickMillis = Math.clamp(shortest.toMillis() / 10, TICK_MIN_MILLIS, TICK_MAX_MILLIS);
    idleTicks = ticks(settings.idleTimeout());
    idleTicksWhenCrowded = Math.min(idleTicks, ticks(IDLE_WHEN_CROWDED));
    requestTicks = ticks(settings.requestTimeout());
    writeTicks = ticks(settings.writeTimeout());
  }

  public void start() {
    // A fixed rate would catch up on the ticks that were missed during a pause.
    var _ = timer.scheduleWithFixedDelay(this::look, tickMillis, tickMillis, TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }

  /// Closes every connection.
  public void abortAll() {
    connections.forEach(Connection::abort);
  }

  /// Now, in ticks since the start.
  long tick() {
    return tick;
  }

  /// Whether the process has just been paused, so that a disconnect may not have been noticed yet.
  boolean isCatchingUp() {
    long nowNanos = System.nanoTime();
    return isLate(nowNanos) || nowNanos - caughtUpNanos < 0;
  }

  private boolean isLate(long nowNanos) {
    return nowNanos - lookedNanos > TimeUnit.MILLISECONDS.toNanos(tickMillis) + PAUSE_NANOS;
  }

  /// Returns the deadline, in ticks, for a connection that starts to linger now.
  long lingerUntil() {
    return tick + ticks(LINGER);
  }

  HeadBudget budget() {
    return budget;
  }

  public int connections() {
    return connections.size();
  }

  void add(Connection connection) {
    connections.add(connection);
  }

  void remove(Connection connection) {
    connections.remove(connection);
    connection.charge().close();
  }

  /// Closes a connection whose memory or place is needed for others. Any thread may call this.
  void evict(Connection connection) {
    evictions.incrementAndGet();
    close(connection, connection.stay());
  }

  private void look() {
    long nowNanos = System.nanoTime();
    if (isLate(nowNanos)) {
      caughtUpNanos = nowNanos + PAUSE_NANOS;
    }
    lookedNanos = nowNanos;
    long now = tick + 1;
    tick = now;
    for (Connection connection : connections) {
      Connection.Stay stay = connection.stay();
      if (now - stay.since() > limit(stay.phase())) {
        close(connection, stay);
      }
    }
    int tooMany = connections.size() - crowded + 1;
    if (tooMany > 0) {
      makeRoom(now, tooMany);
    }
    if (now >= nextWarningTick && evictions.get() > 0) {
      nextWarningTick = now + ticks(WARNING_INTERVAL);
      LOG.atWarn()
          .addKeyValue("connections", evictions.getAndSet(0))
          .log("closed the oldest connections with unfinished requests to make room for new ones");
    }
  }

  /// Closes the oldest unfinished requests. Only if there are too few of those, it closes the
  /// connections that have been idle longest, because a request fails if its connection is closed
  /// just as the client reuses it.
  private void makeRoom(long now, int places) {
    List<Candidate> unfinished = new ArrayList<>();
    List<Candidate> idle = new ArrayList<>();
    for (Connection connection : connections) {
      Connection.Stay stay = connection.stay();
      HeadCharge.Waiting waiting = connection.charge().waiting();
      if (waiting != null && stay.phase() != ConnectionPhase.HANDLING) {
        unfinished.add(new Candidate(connection, waiting.since() + patience(waiting.what())));
      } else if (stay.phase() == ConnectionPhase.IDLE) {
        idle.add(new Candidate(connection, stay.since() + idleTicksWhenCrowded));
      }
    }
    overdue(unfinished, now, places).forEach(this::evict);
    overdue(idle, now, places - unfinished.size()).forEach(one -> close(one, one.stay()));
  }

  private long patience(HeadBudget.Wait wait) {
    return switch (wait) {
      case HEAD -> ticks(HEAD_WHEN_CROWDED);
      case BODY -> ticks(IDLE_WHEN_CROWDED);
    };
  }

  private static List<Connection> overdue(List<Candidate> candidates, long now, int count) {
    return candidates.stream()
        .filter(candidate -> now > candidate.sparedUntil())
        .sorted(comparingLong(Candidate::sparedUntil))
        .limit(Math.max(0, count))
        .map(Candidate::connection)
        .toList();
  }

  private static void close(Connection connection, Connection.Stay stay) {
    LOG.atDebug()
        .addKeyValue("connection", connection.childSocketId())
        .addKeyValue("phase", stay.phase())
        .log("closing a slow or idle connection");
    try {
      connection.abort();
    } catch (RuntimeException e) {
      LOG.atError().setCause(e).log("failed to close a connection");
    }
  }

  private long limit(ConnectionPhase phase) {
    return switch (phase) {
      case IDLE -> idleTicks;
      case RECEIVING -> requestTicks;
      case HANDLING -> Long.MAX_VALUE;
      case SENDING -> writeTicks;
      case LINGERING -> ticks(LINGER_SILENT);
    };
  }

  /// @param sparedUntil the last tick at which the connection is not closed to make room
  private record Candidate(Connection connection, long sparedUntil) {}

  private long ticks(Duration duration) {
    return Math.max(1, Math.ceilDiv(duration.toMillis(), tickMillis));
  }
}
