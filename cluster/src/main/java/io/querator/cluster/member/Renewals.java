package io.querator.cluster.member;

import io.querator.cluster.Holdings;
import io.querator.cluster.NodeId;
import io.querator.cluster.OwnershipView;
import io.querator.cluster.Renewal;
import io.querator.cluster.Renewal.Report;
import io.querator.cluster.RenewalCall;
import io.querator.cluster.RenewalCall.Answer;
import io.querator.cluster.link.ControlPlane;
import io.querator.cluster.link.PeerException;
import io.querator.storage.alarm.Sleep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends this process's heartbeats to the leader, and applies the views in the responses.
///
/// One thread sends heartbeats continuously as long polls, which the leader answers when the table
/// changes or after a short wait. A second thread starts an extra heartbeat whenever there are new
/// reports on partitions.
final class Renewals implements AutoCloseable {
  /// Must be longer than the leader's wait for a change of the table.
  private static final Duration CALL_TIMEOUT = Duration.ofMillis(600);

  /// The maximum number of extra heartbeats in flight. If they arrive out of order, the newer
  /// reports are only delayed until the next heartbeat.
  private static final int TELLING_MAX = 4;

  /// How long a new report waits for others, so that they are sent together.
  private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /// The delay before trying the seeds again when none of them answered as the leader.
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

  private static final Logger log = LoggerFactory.getLogger(Renewals.class);

  private final MemberSettings settings;
  private final OwnershipHost host;
  private final Sender sender;
  private final Consumer<OwnershipView> followed;
  private final List<NodeId> seeds;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition news = lock.newCondition();
  private final Semaphore telling = new Semaphore(TELLING_MAX);
  private final AtomicLong late = new AtomicLong();

  /// The pending reports on this process's partitions. The lock guards this and the next two
  /// fields.
  private List<Report> reports = List.of();

  /// See [Holdings#news].
  private long newest;

  /// The value of [#newest] when the last heartbeat was built.
  private long told;

  private volatile OwnershipView view;
  private volatile long viewedAt = System.nanoTime();
  private volatile NodeId target;
  private volatile long heardAt = System.nanoTime();
  private volatile boolean closed;

  /// Sends a renewal to a node, which may be this one.
  @FunctionalInterface
  interface Sender {
    /// @throws PeerException if no answer came
    Answer send(NodeId to, RenewalCall renewal, Duration timeout);
  }

  /// @param first the view to use until one is received
  /// @param followed called with each view that is newer than the previous view
  Renewals(
      MemberSettings settings,
      OwnershipHost host,
      Sender sender,
      OwnershipView first,
      Consumer<OwnershipView> followed) {
    this.settings = settings;
    this.host = host;
    this.sender = sender;
    this.followed = followed;
    view = first;
    seeds = new ArrayList<>(settings.seeds().stream().sorted().toList());
    target = settings.isSeed() ? settings.node() : seeds.getFirst();
  }

  void start() {
    ControlPlane.start("renewals", this::repeat);
    ControlPlane.start("renewals-news", this::tellNews);
  }

  /// Returns the latest view that this node has received.
  OwnershipView view() {
    return view;
  }

  /// Estimates the table's clock, in milliseconds, from the latest view and its age.
  long now() {
    return view.now() + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - viewedAt);
  }

  /// Returns the presumed leader, or empty if no leader has responded within a membership lease.
  Optional<NodeId> leader() {
    return silence().compareTo(settings.lease()) > 0 ? Optional.empty() : Optional.of(target);
  }

  /// How long ago the leader last answered.
  Duration silence() {
    return Duration.ofNanos(System.nanoTime() - heardAt);
  }

  /// Counts the times that the leader has not responded for half of a membership lease.
  long late() {
    return late.get();
  }

  /// Applies a view from a heartbeat response or from the local replica, if it is newer.
  void follow(OwnershipView latest) {
    lock.lock();
    try {
      if (!latest.isNewerThan(view)) {
        return;
      }
      view = latest;
      viewedAt = System.nanoTime();
      reports = Holdings.news(reports, latest);
      host.follow(latest);
      followed.accept(latest);
    } finally {
      lock.unlock();
    }
  }

  /// As [ClusterMember#holds].
  void holds(List<Report> latest, long news) {
    lock.lock();
    try {
      reports = Holdings.news(latest, view);
      newest = news;
      if (hasNews()) {
        this.news.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  private RenewalCall renewal() {
    lock.lock();
    try {
      told = newest;
      Renewal renewal =
          new Renewal(
              settings.node(),
              settings.incarnation(),
              settings.api(),
              settings.peer(),
              host.storageReachable(),
              settings.featureLevel(),
              settings.version(),
              Math.max(view.generation(), host.seenGeneration()),
              reports);
      RenewalCall call = new RenewalCall(renewal, view.generation(), view.index());
      return settings.balancesLoad() ? host.load().map(call::carrying).orElse(call) : call;
    } finally {
      lock.unlock();
    }
  }

  private void repeat() {
    boolean wasLate = false;
    while (!closed) {
      if (!renewWithLeader()) {
        Sleep.forNanos(PAUSE_NANOS);
      }
      boolean isLate = silence().compareTo(settings.lease().dividedBy(2)) > 0;
      if (isLate && !wasLate) {
        late.incrementAndGet();
      }
      wasLate = isLate;
    }
  }

  /// Looks for the leader, and sends it one heartbeat. Blocks.
  ///
  /// @return false if none of the seeds says that it leads
  boolean renewWithLeader() {
    for (int i = 0; i <= seeds.size() && !closed; i++) {
      NodeId to = target;
      NodeId next = renewWith(to);
      if (next == null) {
        return true;
      }
      target = next.equals(to) ? after(to) : next;
    }
    return false;
  }

  private NodeId after(NodeId seed) {
    int index = seeds.indexOf(seed);
    return seeds.get((index + 1) % seeds.size());
  }

  /// @return null if the heartbeat was accepted. Otherwise, the leader that `to` has named, or `to`
  ///   itself if it named none
  private @Nullable NodeId renewWith(NodeId to) {
    try {
      switch (sender.send(to, renewal(), CALL_TIMEOUT)) {
        case Answer.NotLeader(var leader) -> {
          return leader == null ? to : leader;
        }
        case Answer.Current() -> {}
        case Answer.Changed(var latest) -> follow(latest);
      }
      heardAt = System.nanoTime();
      return null;
    } catch (PeerException e) {
      log.atDebug().addKeyValue("to", to).setCause(e).log("no response to a heartbeat");
      return to;
    } catch (RuntimeException e) {
      // If this thread ended, the other nodes would consider this node dead permanently.
      log.atError().addKeyValue("to", to).setCause(e).log("failed to send a heartbeat");
      return to;
    }
  }

  private void tellNews() {
    while (!closed) {
      awaitNews();
      // Reports usually come in bursts.
      Sleep.forNanos(GATHER_NANOS);
      if (hasNews()) {
        // Each call gets its own thread, because the leader may delay a response until the table
        // changes, and later reports must not wait for that.
        telling.acquireUninterruptibly();
        ControlPlane.start("renewals-tell", this::tell);
      }
    }
  }

  private void awaitNews() {
    lock.lock();
    try {
      while (!hasNews() && !closed) {
        news.awaitUninterruptibly();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Whether there are reports that have not been included in a heartbeat yet.
  private boolean hasNews() {
    lock.lock();
    try {
      return newest != told;
    } finally {
      lock.unlock();
    }
  }

  private void tell() {
    try {
      if (!closed) {
        renewWith(target);
      }
    } finally {
      telling.release();
    }
  }

  @Override
  public void close() {
    closed = true;
    lock.lock();
    try {
      news.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
