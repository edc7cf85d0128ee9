package io.querator.cluster.member;

import io.querator.cluster.Controller;
import io.querator.cluster.Member;
import io.querator.cluster.NodeId;
import io.querator.cluster.NodeLoad;
import io.querator.cluster.Ownership;
import io.querator.cluster.OwnershipCommand;
import io.querator.cluster.OwnershipCommand.BeginGeneration;
import io.querator.cluster.OwnershipCommand.Define;
import io.querator.cluster.OwnershipCommand.Drain;
import io.querator.cluster.OwnershipCommand.Evict;
import io.querator.cluster.OwnershipCommand.PartitionDefinition;
import io.querator.cluster.OwnershipCommand.Swap;
import io.querator.cluster.OwnershipView;
import io.querator.cluster.Renewal;
import io.querator.cluster.RenewalCall;
import io.querator.cluster.RenewalCall.Answer;
import io.querator.cluster.SwapPlanner.Step;
import io.querator.cluster.SwapPolicy;
import io.querator.cluster.atomix.RaftGroup;
import io.querator.cluster.link.ControlPlane;
import io.querator.storage.PartitionKey;
import io.querator.storage.alarm.Sleep;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The leader's work: it receives heartbeats, writes them to the Raft log, and responds with the
/// ownership table.
///
/// One control thread writes the ticks, and heartbeats arrive on their own threads. A lock guards
/// the shared state.
final class Leadership implements AutoCloseable {
  /// How long the response to a heartbeat waits for the table to change.
  private static final long PARK_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /// The minimum delay before a port that refused is probed again. Ticks can follow each other
  /// immediately, and a brief refusal must not count twice.
  private static final long REFUSALS_APART_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long COMMIT_MILLIS = 2_000;

  /// See [SwapPolicy#SwapPolicy].
  private static final long FORCED_SWAP_MILLIS = Long.getLong("querator.swap-millis", 0);

  private static final Logger log = LoggerFactory.getLogger(Leadership.class);

  private final MemberSettings settings;
  private final OwnershipHost host;
  private final RaftGroup group;
  private final Namesakes namesakes;
  private final Function<NodeId, Presence> ping;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition heard = lock.newCondition();
  private final Condition changed = lock.newCondition();
  private final Condition elected = lock.newCondition();
  private final Set<NodeId> probed = ConcurrentHashMap.newKeySet();
  private final AtomicLong terms = new AtomicLong();
  private final AtomicLong swaps = new AtomicLong();

  /// Whether a command has had an unknown outcome since the last step.
  private final AtomicBoolean timedOut = new AtomicBoolean();

  /// Not null while this node leads. Guarded by the lock.
  private @Nullable Controller controller;

  /// The latest load of each process. Planning can take long, so it reads this without the lock.
  private final Map<UUID, NodeLoad> loads = new ConcurrentHashMap<>();

  /// Replaced for each term. Owned by the control thread.
  private SwapPolicy swapPolicy = new SwapPolicy(0);

  /// The swap whose outcome the next tick will show. Owned by the control thread.
  private @Nullable Step submitted;

  /// The partitions that were created or deleted since the last step, while this node leads.
  /// Guarded by the lock.
  private Set<PartitionKey> catalogueChanges = new HashSet<>();

  /// The incarnations of the processes that have asked to be drained since the last step. Guarded
  /// by the lock.
  private Set<UUID> stopping = new HashSet<>();

  /// The partitions in which the catalogue and the table may differ. Owned by the control thread.
  private Set<PartitionKey> unsettled = new HashSet<>();

  /// Whether they may differ in any partition. Owned by the control thread.
  private boolean allUnsettled;

  /// The highest log index that a node has named for the table's generation since the last step.
  /// Guarded by the lock.
  private long indexSeen;

  private volatile boolean closed;

  /// What a call to a silent node has shown.
  enum Presence {
    /// The node's port refuses connections.
    REFUSED,
    /// The node is sending heartbeats.
    SENDING,
    /// The node sends no heartbeats, or has not answered.
    SILENT
  }

  /// @param ping calls a node, and blocks
  Leadership(
      MemberSettings settings,
      OwnershipHost host,
      RaftGroup group,
      Namesakes namesakes,
      Function<NodeId, Presence> ping) {
    this.settings = settings;
    this.host = host;
    this.group = group;
    this.namesakes = namesakes;
    this.ping = ping;
  }

  void start() {
    ControlPlane.start("cluster-control", this::run);
  }

  /// Counts the times that this node has become the leader.
  long terms() {
    return terms.get();
  }

  /// Counts the swaps that this node has started as the leader.
  long swaps() {
    return swaps.get();
  }

  /// Records a heartbeat, and waits up to [#PARK_NANOS] for a view that its sender has not seen.
  ///
  /// @param wasAdmitted see [Namesakes#accepts]
  Answer hear(RenewalCall call, boolean wasAdmitted) {
    return answer(call, leading -> accepts(leading, call.renewal(), wasAdmitted));
  }

  /// Like [#hear], but the call renews no membership.
  Answer watch(RenewalCall call) {
    return answer(call, _ -> false);
  }

  private Answer answer(RenewalCall call, Predicate<Controller> renews) {
    long deadline = System.nanoTime() + PARK_NANOS;
    lock.lock();
    try {
      if (controller == null) {
        return new Answer.NotLeader(group.leader().orElse(null));
      }
      if (renews.test(controller)) {
        record(controller, call);
      }
      while (controller != null && !call.isBehind(group.view())) {
        long wait = deadline - System.nanoTime();
        if (wait <= 0) {
          return new Answer.Current();
        }
        changed.awaitNanos(wait);
      }
      OwnershipView view = group.view();
      return call.isBehind(view) ? new Answer.Changed(view) : new Answer.NotLeader(null);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Answer.NotLeader(null);
    } finally {
      lock.unlock();
    }
  }

  /// A silent successor protects its name no longer. The table's clock could otherwise stand still
  /// for ever, because the leader stops it while most seed nodes send heartbeats that it misses.
  private boolean accepts(Controller leading, Renewal renewal, boolean wasAdmitted) {
    long now = System.nanoTime();
    return leading.isOverdue(renewal.node(), now)
        || namesakes.accepts(renewal, wasAdmitted, group.view(), now);
  }

  private void record(Controller leading, RenewalCall call) {
    leading.heard(call.renewal(), System.nanoTime());
    if (call.load() != null) {
      loads.put(call.renewal().incarnation(), call.load());
    }
    if (call.generation() == group.view().generation()) {
      indexSeen = Math.max(indexSeen, call.index());
    }
    if (!leading.rests()) {
      heard.signal();
    }
  }

  private long takeIndexSeen() {
    lock.lock();
    try {
      long seen = indexSeen;
      indexSeen = 0;
      return seen;
    } finally {
      lock.unlock();
    }
  }

  boolean leads() {
    return group.leads();
  }

  /// Wakes the threads that wait for the table to change.
  void changed() {
    lock.lock();
    try {
      changed.signalAll();
      heard.signal(); // The table may no longer be at rest.
    } finally {
      lock.unlock();
    }
  }

  /// Signals that these partitions may have been created or deleted.
  void catalogueChanged(List<PartitionKey> keys) {
    lock.lock();
    try {
      if (controller != null) {
        catalogueChanges.addAll(keys);
        heard.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Drains a process in the next step, if it is a member then. The process must repeat the request
  /// until the table shows it.
  ///
  /// @return false if this node does not lead
  boolean drainProcess(UUID incarnation) {
    lock.lock();
    try {
      if (controller != null) {
        stopping.add(incarnation);
        heard.signal();
      }
      return controller != null;
    } finally {
      lock.unlock();
    }
  }

  private Set<UUID> takeStopping() {
    lock.lock();
    try {
      Set<UUID> taken = stopping;
      stopping = new HashSet<>();
      return taken;
    } finally {
      lock.unlock();
    }
  }

  /// A [Drain] has only a node's name. It cannot hit a successor here, because only a tick replaces
  /// a process, and this thread has waited for its last tick.
  ///
  /// @return false if this node does not lead any more
  private boolean drain(Set<UUID> incarnations, OwnershipView view) {
    return view.members().stream()
        .filter(one -> incarnations.contains(one.incarnation()))
        .filter(one -> !view.draining().contains(one.id()))
        .allMatch(one -> submit(new Drain(one.id(), true)));
  }

  /// Signals that this node may have become the leader.
  void elected() {
    lock.lock();
    try {
      elected.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    while (awaitLeading()) {
      lead();
    }
  }

  /// Waits until this node is the leader. Returns false if it was closed.
  private boolean awaitLeading() {
    lock.lock();
    try {
      while (!group.leads() && !closed) {
        elected.awaitUninterruptibly();
      }
      return !closed;
    } finally {
      lock.unlock();
    }
  }

  private void lead() {
    log.atInfo().addKeyValue("node", settings.node()).log("leads the cluster");
    terms.incrementAndGet();
    UUID id = UUID.randomUUID();
    lock.lock();
    try {
      controller = new Controller(id, settings.lease().toMillis(), System.nanoTime());
      controller.expect(settings.seeds());
      swapPolicy = new SwapPolicy(FORCED_SWAP_MILLIS);
    } finally {
      lock.unlock();
    }
    allUnsettled = true;
    CompletableFuture<?> catalogue = host.refreshCatalogue();
    try {
      boolean goesOn = true;
      while (goesOn && !closed && group.leads()) {
        goesOn = step(id, catalogue);
      }
    } finally {
      lock.lock();
      try {
        controller = null;
        changed.signalAll();
      } finally {
        lock.unlock();
      }
      log.atInfo().addKeyValue("node", settings.node()).log("leads the cluster no longer");
    }
  }

  /// @return false if this node does not lead any more
  private boolean step(UUID id, CompletableFuture<?> catalogue) {
    OwnershipCommand tick = nextTick();
    long seen = takeIndexSeen();
    Set<UUID> toDrain = takeStopping();
    long before = group.view().index();
    if (!submit(tick)) {
      return false;
    }
    OwnershipView view = group.view();
    if (view.generation() == 0) {
      return beginGeneration();
    }
    // If the view may lack commands that are still to be applied, the next step compares again.
    boolean behind = timedOut.getAndSet(false) || !id.equals(view.controller());
    if (!behind && view.index() > before && view.index() < seen) {
      // A node has a view of an earlier log with the same generation, and ignores this log's views.
      return submit(new BeginGeneration(view.generation() + 1));
    }
    if (!behind && !drain(toDrain, view)) {
      return false;
    }
    if (isDefining() && catalogue.isDone() && !define(view)) {
      return false;
    }
    allUnsettled |= behind;
    probe(view);
    return behind || swap();
  }

  /// @return false if this node does not lead any more
  private boolean swap() {
    OwnershipView view = group.view();
    Step before = submitted;
    if (before != null) {
      logIfStarted(before, view);
    }
    if (loads.size() > view.members().size()) {
      loads.keySet().retainAll(view.members().stream().map(Member::incarnation).toList());
    }
    Step step = swapPolicy.next(view, group.isSettled(), loads).orElse(null);
    submitted = step;
    return step == null || submit(new Swap(step.busy(), step.quiet(), view.changedAt()));
  }

  private void logIfStarted(Step step, OwnershipView view) {
    Ownership busy = view.partitions().find(step.busy());
    if (busy != null && step.to().equals(busy.home())) {
      swaps.incrementAndGet();
      log.atInfo()
          .addKeyValue("partition", host.describe(step.busy()))
          .addKeyValue("from", step.from())
          .addKeyValue("to", step.to())
          .addKeyValue("in_exchange_for", host.describe(step.quiet()))
          .addKeyValue("reason", step.reason())
          .log("swapping partitions to balance the load");
    }
  }

  /// @return false if this node does not lead any more
  private boolean define(OwnershipView view) {
    Optional<Define> define;
    if (allUnsettled) {
      Optional<Collection<PartitionDefinition>> all = host.partitions();
      if (all.isEmpty()) {
        return true;
      }
      define = Controller.define(view, all.get());
    } else {
      define = Controller.define(view, host.partitionsAmong(unsettled), unsettled);
    }
    allUnsettled = false;
    unsettled = new HashSet<>();
    if (define.isEmpty()) {
      return true;
    }
    // The next step checks that the command has been applied.
    define.get().added().forEach(partition -> unsettled.add(partition.key()));
    unsettled.addAll(define.get().removed());
    return submit(define.get());
  }

  private boolean isDefining() {
    return allUnsettled || !unsettled.isEmpty();
  }

  private OwnershipCommand nextTick() {
    lock.lock();
    try {
      Controller leading = leading();
      long wait = waitNanos(leading);
      while (wait > 0
          && catalogueChanges.isEmpty()
          && stopping.isEmpty()
          && !closed
          && group.leads()) {
        // A heartbeat with reports can bring the next tick forward.
        heard.awaitNanos(wait);
        wait = waitNanos(leading);
      }
      unsettled.addAll(catalogueChanges);
      catalogueChanges = new HashSet<>();
      return leading.tick(System.nanoTime());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while leading", e);
    } finally {
      lock.unlock();
    }
  }

  /// Must be called by the control thread while it holds the lock.
  private Controller leading() {
    return Objects.requireNonNull(controller, "controller");
  }

  private long waitNanos(Controller leading) {
    leading.follow(group.view(), group.isAtRest() && !isDefining());
    return leading.waitNanos(System.nanoTime());
  }

  /// Gives a new table a generation that is higher than any stored in a database.
  private boolean beginGeneration() {
    var highest = host.highestGeneration();
    return highest.isEmpty() || submit(new BeginGeneration(highest.getAsLong() + 1));
  }

  /// Submits a command and waits up to [#COMMIT_MILLIS] for it to be applied.
  ///
  /// @return true if the command was applied, or if its outcome is unknown but this node is still
  ///   the leader
  boolean submit(OwnershipCommand command) {
    Optional<CompletableFuture<Void>> done = group.submit(command);
    if (done.isEmpty()) {
      return false;
    }
    try {
      done.get().get(COMMIT_MILLIS, TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      timedOut.set(true);
      boolean leads = !closed && group.leads();
      // Losing a pending command is expected when the node steps down or shuts down.
      log.atLevel(leads ? Level.WARN : Level.DEBUG)
          .addKeyValue("reason", String.valueOf(e))
          .log("a write to the Raft log failed or timed out");
      return leads;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Calls the silent members in the background.
  private void probe(OwnershipView view) {
    lock.lock();
    try {
      for (Member member : view.members()) {
        NodeId node = member.id();
        boolean silent = leading().isSilent(node, System.nanoTime());
        if (silent && !node.equals(settings.node()) && probed.add(node)) {
          ControlPlane.start("cluster-probe", () -> probe(member));
        }
      }
    } finally {
      lock.unlock();
    }
  }

  private void probe(Member member) {
    try {
      switch (ping.apply(member.id())) {
        case REFUSED -> refused(member);
        case SENDING -> sending(member.id());
        case SILENT -> {}
      }
    } finally {
      probed.remove(member.id());
    }
  }

  private void sending(NodeId node) {
    lock.lock();
    try {
      if (controller != null) {
        controller.sends(node, System.nanoTime());
      }
    } finally {
      lock.unlock();
    }
  }

  private void refused(Member member) {
    Optional<Evict> evict;
    lock.lock();
    try {
      evict =
          controller == null
              ? Optional.empty()
              : controller.refused(member.id(), member.incarnation());
    } finally {
      lock.unlock();
    }
    if (evict.isPresent()) {
      log.atWarn().addKeyValue("node", member.id()).log("evicting a node that refuses connections");
      submit(evict.get());
    } else {
      Sleep.forNanos(REFUSALS_APART_NANOS);
    }
  }

  @Override
  public void close() {
    closed = true;
    changed();
    elected();
  }
}
