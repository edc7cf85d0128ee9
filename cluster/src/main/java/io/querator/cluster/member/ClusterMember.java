package io.querator.cluster.member;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.cluster.CommandCodec;
import io.querator.cluster.Failover;
import io.querator.cluster.Member;
import io.querator.cluster.NodeId;
import io.querator.cluster.OwnershipCommand;
import io.querator.cluster.OwnershipCommand.Drain;
import io.querator.cluster.OwnershipCommand.Leave;
import io.querator.cluster.OwnershipList;
import io.querator.cluster.OwnershipTable;
import io.querator.cluster.OwnershipView;
import io.querator.cluster.Release;
import io.querator.cluster.Renewal.Report;
import io.querator.cluster.RenewalCall;
import io.querator.cluster.RenewalCall.Answer;
import io.querator.cluster.TableHistory;
import io.querator.cluster.atomix.RaftGroup;
import io.querator.cluster.link.ControlPlane;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.link.PeerException.Kind;
import io.querator.cluster.link.PeerLink;
import io.querator.cluster.member.Leadership.Presence;
import io.querator.storage.PartitionKey;
import io.querator.storage.alarm.LimitedWait;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This process's membership in the cluster. Thread-safe.
///
/// The seed nodes replicate the ownership table. Every member, whether it is a seed or not, sends
/// heartbeats to the leader and receives the table's changes.
public final class ClusterMember implements AutoCloseable {
  private static final String RENEW = "cluster/renew";

  /// Like [#RENEW], from a process that a table has listed before.
  private static final String RENEW_ADMITTED = "cluster/renew-admitted";

  /// Like [#RENEW], but it only asks for the table.
  private static final String WATCH = "cluster/watch";

  private static final String COMMAND = "cluster/command";

  /// Asks the leader to drain the sender. The message is its incarnation.
  private static final String STOPPING = "cluster/stopping";

  private static final String PING = "cluster/ping";
  private static final byte[] YES = {1};
  private static final byte[] NO = {0};
  private static final Duration PING_TIMEOUT = Duration.ofMillis(300);
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration RAFT_TIMEOUT = Duration.ofSeconds(1);

  /// Shorter than the time after which idle connections between nodes are closed.
  private static final Duration CONNECT_INTERVAL = Duration.ofSeconds(10);

  private static final Logger log = LoggerFactory.getLogger(ClusterMember.class);

  private final MemberSettings settings;
  private final PeerLink link;
  private final Renewals renewals;
  private final DiskProbe disk;
  private final TableHistory history = new TableHistory();
  private final Namesakes namesakes = new Namesakes();
  private final FailoverTimes failoverTimes =
      new FailoverTimes(() -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
  private final @Nullable RaftGroup group;
  private final @Nullable Leadership leadership;
  private final List<Consumer<OwnershipView>> followers = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> hasLed = new CompletableFuture<>();
  private final CountDownLatch closed = new CountDownLatch(1);

  /// The nodes that did not know [#WATCH] during the current [#findTooOld].
  private final Set<NodeId> withoutWatch = new ConcurrentSkipListSet<>();

  private volatile boolean joined;
  private volatile boolean wasAdmitted;
  private volatile boolean withdrawn;
  private volatile boolean resigned;

  /// Creates a member that answers messages, but does not vote or send heartbeats yet.
  ///
  /// @throws RuntimeException if Raft's log cannot be opened
  public ClusterMember(MemberSettings settings, PeerLink link, OwnershipHost host) {
    this.settings = settings;
    this.link = link;
    disk =
        new DiskProbe(
            Collections.min(List.of(settings.electionTimeout(), RAFT_TIMEOUT)), System::nanoTime);
    renewals =
        new Renewals(settings, host, this::renew, new OwnershipTable().view(), this::followed);
    if (settings.isSeed()) {
      RaftGroup seed = new RaftGroup(settings.raft(), link, this::committed, this::elected);
      group = seed;
      leadership = new Leadership(settings, host, seed, namesakes, this::presence);
    } else {
      group = null;
      leadership = null;
    }
  }

  /// On a seed node, starts voting and replays the Raft log, which is slow if the log is long.
  ///
  /// @return a future that completes when this seed has caught up, which requires a majority of the
  ///   seeds, or when seed nodes with another seed list have admitted it. On other nodes it is
  ///   already complete
  public CompletableFuture<?> vote() {
    if (group == null || leadership == null) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<?> caughtUp = group.start();
    leadership.start();
    if (settings.seeds().size() > 1) {
      repeat("disk-probe", DiskProbe.INTERVAL, () -> disk.measure(settings.directory()));
    }
    return CompletableFuture.anyOf(
        caughtUp, CompletableFuture.allOf(whenAdmitted(), group.whenOtherLeaderSeen()));
  }

  /// Fetches the table without joining, and looks for running nodes that are too old to share a
  /// cluster with this one. Blocks. One thread may call this, between [#vote] and [#join].
  ///
  /// @return empty if that is not known yet. Without a leader, the table may list stopped nodes
  public Optional<List<NodeId>> findTooOld() {
    withoutWatch.clear();
    OwnershipView before = view();
    // A seed node that does not lead answers too, but only with a first table.
    if (renewals.renewWithLeader() && (before.generation() > 0 || view().equals(before))) {
      return Optional.of(tooOldIn(view()));
    }
    if (!withoutWatch.isEmpty()) {
      return Optional.of(List.copyOf(withoutWatch));
    }
    OwnershipView known = view();
    return known.members().isEmpty() || !tooOldIn(known).isEmpty()
        ? Optional.empty()
        : Optional.of(List.of());
  }

  /// Returns the members that are too old to share a cluster with this node.
  public List<NodeId> tooOldIn(OwnershipView view) {
    return view.members().stream()
        .filter(one -> Release.isTooOld(one.featureLevel(), settings.featureLevel()))
        .map(Member::id)
        .toList();
  }

  /// Starts sending heartbeats, so that this node can be assigned partitions. Call [#vote] first.
  public void join() {
    joined = true;
    renewals.start();
    if (settings.seeds().size() > 1) {
      repeat("cluster-connections", CONNECT_INTERVAL, this::stayConnected);
    }
  }

  /// Withdraws this node in favour of `successors`, or ends that if there are none.
  ///
  /// While this node is withdrawn, its heartbeats do not renew its membership, so the other nodes
  /// take over its partitions as after a crash. It still follows the table, and can forward calls.
  /// It gives up the leadership only if a seed node is among the successors.
  public void withdrawFor(Set<NodeId> successors) {
    withdrawn = !successors.isEmpty();
    resigned = successors.stream().anyMatch(this::isSeed);
  }

  /// Says why this seed node currently cannot write its Raft log.
  public Optional<String> logFailure() {
    return group == null ? Optional.empty() : group.failure();
  }

  /// Returns how long a sync of this seed node's disk takes, if that is too long for a vote.
  public Optional<Duration> slowSync() {
    return disk.slowSync();
  }

  /// Whether this node could vote in time if the leader failed now. It must follow or be the leader
  /// of its own Raft group, which needs the same seed list and log, and have a disk that answers.
  public boolean votes() {
    return group != null && group.votes() && slowSync().isEmpty();
  }

  /// Returns the seed nodes whose seed list has other names than that of this seed node.
  public List<NodeId> otherSeedLists() {
    return group == null ? List.of() : group.otherSeedLists();
  }

  /// Keeps a connection to every seed open for the next election. A busy node is slow to accept a
  /// new connection, because that takes a virtual thread.
  private void stayConnected() {
    settings.seeds().stream().filter(seed -> !seed.equals(node())).forEach(this::connect);
  }

  /// Runs `step` on a thread of its own, until this member is closed.
  private void repeat(String name, Duration interval, Runnable step) {
    ControlPlane.start(
        name,
        () -> {
          try {
            do {
              step.run();
            } while (!closed.await(interval.toMillis(), TimeUnit.MILLISECONDS));
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  private void connect(NodeId seed) {
    try {
      ping(seed, COMMAND_TIMEOUT);
    } catch (PeerException e) {
      log.atDebug().addKeyValue("node", seed).setCause(e).log("no connection to a seed node");
    }
  }

  /// Whether the ownership table currently lists this process.
  public boolean isAdmitted() {
    return isListedIn(view());
  }

  /// Whether `view` lists this process, and not just a namesake.
  public boolean isListedIn(OwnershipView view) {
    return view.lists(settings.incarnation());
  }

  /// Whether the table lists another process under this node's name.
  public boolean isReplaced() {
    OwnershipView view = view();
    return view.member(node()).isPresent() && !isListedIn(view);
  }

  /// On the leader, returns the replaced processes that are still running.
  public List<ReplacedProcess> replacedProcesses() {
    return namesakes.replaced(System.nanoTime());
  }

  /// Completes when the table lists this process, which is how other nodes learn about it. That
  /// happens only after [#join].
  public CompletableFuture<?> whenAdmitted() {
    CompletableFuture<Boolean> admitted = new CompletableFuture<>();
    Consumer<OwnershipView> look =
        view -> {
          if (isListedIn(view)) {
            admitted.complete(true);
          }
        };
    onChange(look);
    look.accept(view());
    return admitted;
  }

  /// @throws PeerException if the node does not answer
  public void ping(NodeId node, Duration timeout) {
    link.call(node, PING, NO, timeout);
  }

  /// See [RaftGroup#leadOnlyIf]. From then on, [#withdrawFor] can forbid leading too.
  public void leadOnlyIf(BooleanSupplier condition) {
    if (group != null) {
      group.leadOnlyIf(() -> !resigned && condition.getAsBoolean());
    }
  }

  /// Completes when this node first becomes the leader. It has applied the whole Raft log by then.
  public CompletableFuture<?> whenLeading() {
    return hasLed;
  }

  private void elected() {
    hasLed.complete(true);
    Leadership leading = leadership;
    if (leading != null) {
      leading.elected();
    }
  }

  private void committed(OwnershipView view) {
    history.add(view.partitions());
    namesakes.see(view);
    failoverTimes.see(view);
    Leadership leading = leadership;
    if (leading != null) {
      leading.changed();
    }
    if (view.changedAt() > renewals.view().index()
        || view.generation() > renewals.view().generation()) {
      renewals.follow(view);
    }
  }

  private void followed(OwnershipView view) {
    failoverTimes.see(view);
    if (isListedIn(view)) {
      wasAdmitted = true;
    }
    followers.forEach(follower -> follower.accept(view));
  }

  /// Registers a listener for every newer view. The listener must not block.
  public void onChange(Consumer<OwnershipView> follower) {
    followers.add(follower);
  }

  /// All subjects of messages that members answer.
  public static Set<String> subjects() {
    Set<String> subjects = new HashSet<>(RaftGroup.subjects());
    subjects.addAll(List.of(RENEW, RENEW_ADMITTED, WATCH, COMMAND, STOPPING, PING));
    return subjects;
  }

  /// Answers a message of another member.
  ///
  /// @throws PeerException if it cannot be answered here
  public byte[] answer(NodeId from, String subject, byte[] message) {
    if (subject.startsWith(RaftGroup.SUBJECTS)) {
      return raft(from, subject, message);
    }
    return switch (subject) {
      case RENEW, RENEW_ADMITTED -> {
        RenewalCall call = RenewalCall.decode(message);
        yield history.encode(call, hear(call, subject.equals(RENEW_ADMITTED)));
      }
      case WATCH -> {
        RenewalCall call = RenewalCall.decode(message);
        yield history.encode(call, watch(call));
      }
      case COMMAND -> execute(CommandCodec.decode(message)) ? YES : NO;
      case STOPPING -> drainProcess(UUID.fromString(new String(message, UTF_8))) ? YES : NO;
      case PING -> joined && !withdrawn ? YES : NO;
      default -> throw new PeerException(Kind.NOT_EXECUTED, "unknown subject " + subject, null);
    };
  }

  private byte[] raft(NodeId from, String subject, byte[] message) {
    if (group == null) {
      throw new PeerException(Kind.NOT_EXECUTED, settings.node() + " is no seed", null);
    }
    byte[] answer;
    try {
      answer =
          new LimitedWait<>(group.answer(from, subject, message))
              .await(TimeUnit.MICROSECONDS.convert(RAFT_TIMEOUT));
    } catch (CompletionException e) {
      throw new PeerException(Kind.UNKNOWN, "no answer to " + subject, e);
    }
    if (answer == null) {
      throw new PeerException(Kind.UNKNOWN, "no answer to " + subject + " in time", null);
    }
    return answer;
  }

  private Answer hear(RenewalCall call, boolean senderWasAdmitted) {
    Leadership leading = leadership;
    return leading == null ? new Answer.NotLeader(null) : leading.hear(call, senderWasAdmitted);
  }

  /// A seed node that does not lead answers too, if the caller has no table yet.
  private Answer watch(RenewalCall call) {
    Leadership leading = leadership;
    Answer answer = leading == null ? new Answer.NotLeader(null) : leading.watch(call);
    OwnershipView known = view();
    return answer instanceof Answer.NotLeader && call.generation() == 0 && call.isBehind(known)
        ? new Answer.Changed(known)
        : answer;
  }

  private Answer renew(NodeId to, RenewalCall call, Duration timeout) {
    Answer answer;
    try {
      answer = ask(to, call, timeout);
    } catch (PeerException e) {
      if (!joined && e.kind() == Kind.NOT_UNDERSTOOD) {
        withoutWatch.add(to);
      }
      throw e;
    }
    // A changed table may come from the successor of a failed process with the same name.
    if (answer instanceof Answer.Current) {
      failoverTimes.responded(to, now());
    }
    return answer;
  }

  private Answer ask(NodeId to, RenewalCall call, Duration timeout) {
    boolean watches = withdrawn || !joined;
    if (to.equals(settings.node())) {
      return watches ? watch(call) : hear(call, wasAdmitted);
    }
    String heartbeat = wasAdmitted ? RENEW_ADMITTED : RENEW;
    Answer answer = send(to, watches ? WATCH : heartbeat, call, timeout);
    // While the seed list changes, only the table may have the leader's address.
    return answer instanceof Answer.NotLeader(NodeId leader)
            && leader != null
            && !isSeed(leader)
            && call.generation() == 0
        ? send(to, WATCH, call, timeout)
        : answer;
  }

  private Answer send(NodeId to, String subject, RenewalCall call, Duration timeout) {
    OwnershipList known = view().partitions();
    return Answer.decode(link.call(to, subject, call.knowing(known).encode(), timeout), known);
  }

  private Presence presence(NodeId node) {
    try {
      return link.call(node, PING, NO, PING_TIMEOUT)[0] == YES[0]
          ? Presence.SENDING
          : Presence.SILENT;
    } catch (PeerException e) {
      return e.kind() == Kind.REFUSED ? Presence.REFUSED : Presence.SILENT;
    }
  }

  // Partitions

  /// Reports to the leader which partitions this node has opened or released.
  ///
  /// @param reports the reports that the table does not show yet, see
  ///   [io.querator.cluster.Holdings#reports]
  /// @param news a counter that differs from the previous call's if any report is new
  public void holds(List<Report> reports, long news) {
    renewals.holds(reports, news);
  }

  /// Signals that these partitions may have been created or deleted.
  public void catalogueChanged(List<PartitionKey> keys) {
    Leadership leading = leadership;
    if (leading != null) {
      leading.catalogueChanged(keys);
    }
  }

  // Commands

  /// Starts moving all partitions off a node, or lets the node own partitions again.
  ///
  /// @return whether a leader accepted the command, which does not prove that it was committed
  public boolean drain(NodeId node, boolean draining) {
    return command(new Drain(node, draining));
  }

  /// Starts moving all partitions off this process, and never off a successor with its name.
  ///
  /// @return whether a leader accepted the request, which does not prove that it was committed
  public boolean drainSelf() {
    byte[] message = settings.incarnation().toString().getBytes(UTF_8);
    return drainProcess(settings.incarnation())
        || offerToLeader(seed -> accepts(seed, STOPPING, message));
  }

  private boolean drainProcess(UUID incarnation) {
    Leadership leading = leadership;
    return leading != null && leading.drainProcess(incarnation);
  }

  /// Announces that this process is shutting down gracefully.
  ///
  /// @return whether a leader accepted the command, which does not prove that it was committed
  public boolean leave() {
    return command(new Leave(settings.node(), settings.incarnation()));
  }

  private boolean command(OwnershipCommand command) {
    return execute(command)
        || offerToLeader(seed -> accepts(seed, COMMAND, CommandCodec.encode(command)));
  }

  private boolean accepts(NodeId seed, String subject, byte[] message) {
    return link.call(seed, subject, message, COMMAND_TIMEOUT)[0] == YES[0];
  }

  /// Tries the other seed nodes until one accepts.
  private boolean offerToLeader(Predicate<NodeId> offer) {
    // While the seed list changes, the leader may not be in this node's list.
    for (NodeId seed :
        Stream.concat(leader().stream(), settings.seeds().stream()).distinct().toList()) {
      try {
        if (!seed.equals(settings.node()) && offer.test(seed)) {
          return true;
        }
      } catch (PeerException e) {
        // The next seed may be the leader.
        continue;
      }
    }
    return false;
  }

  private boolean execute(OwnershipCommand command) {
    Leadership leading = leadership;
    boolean allowed = command instanceof Drain || command instanceof Leave;
    return allowed && leading != null && leading.leads() && leading.submit(command);
  }

  // Reading

  public NodeId node() {
    return settings.node();
  }

  /// See [MemberSettings#machine].
  public String machine() {
    return settings.machine();
  }

  /// Returns the latest view that this node has received.
  public OwnershipView view() {
    return renewals.view();
  }

  /// Estimates the table's clock, in milliseconds, from the latest view and its age.
  public long now() {
    return renewals.now();
  }

  /// Returns a failover's age and duration in real time, as far as this process has seen them.
  public FailoverTimes.Timing timing(Failover failover) {
    return failoverTimes.of(failover, now());
  }

  /// The seed that leads, as far as this node knows.
  public Optional<NodeId> leader() {
    return renewals.leader();
  }

  /// Returns the configured Raft voters. A standalone node is its own only voter.
  public Set<NodeId> seeds() {
    return settings.seeds();
  }

  /// Whether a node is a Raft voter, which replicates the table.
  public boolean isSeed(NodeId node) {
    return settings.seeds().contains(node);
  }

  /// Returns the time since the leader last acknowledged a heartbeat of this node.
  public Duration silence() {
    return renewals.silence();
  }

  /// Whether the others may count this node as dead.
  public boolean isUnheard() {
    return silence().compareTo(settings.lease()) > 0;
  }

  /// Counts the times that the leader has not responded for half of a membership lease.
  public long lateRenewals() {
    return renewals.late();
  }

  /// Counts the times that this node has become the leader.
  public long terms() {
    return leadership == null ? 0 : leadership.terms();
  }

  /// Counts the swaps of partitions that this node has started as the leader.
  public long swaps() {
    return leadership == null ? 0 : leadership.swaps();
  }

  /// Stops the heartbeats and Raft. Unless [#leave] was called, the other nodes will soon treat
  /// this process as failed.
  @Override
  public void close() {
    closed.countDown();
    renewals.close();
    if (leadership != null) {
      leadership.close();
    }
    if (group != null) {
      group.close();
    }
  }
}
