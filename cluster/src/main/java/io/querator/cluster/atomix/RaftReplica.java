package io.querator.cluster.atomix;

import io.atomix.cluster.MemberId;
import io.atomix.primitive.PrimitiveState;
import io.atomix.primitive.PrimitiveType;
import io.atomix.primitive.PrimitiveTypeRegistry;
import io.atomix.primitive.Recovery;
import io.atomix.primitive.operation.PrimitiveOperation;
import io.atomix.primitive.partition.PartitionId;
import io.atomix.primitive.service.ServiceConfig;
import io.atomix.primitive.session.SessionClient;
import io.atomix.protocols.raft.RaftClient;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.impl.RaftClusterContext;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.partition.impl.RaftClientCommunicator;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.session.CommunicationStrategy;
import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.utils.serializer.Serializer;
import io.querator.cluster.CommandCodec;
import io.querator.cluster.NodeId;
import io.querator.cluster.OwnershipCommand;
import io.querator.cluster.OwnershipTable;
import io.querator.cluster.atomix.ReplicaSupervisor.Status;
import io.querator.cluster.link.ControlPlane;
import io.querator.cluster.link.PeerLink;
import io.querator.storage.alarm.Sleep;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One run of Atomix's Raft server on this seed's folder. Thread-safe.
///
/// The leader submits commands through a session with its own server only, because a session with
/// another server blocks for seconds when that server hangs.
final class RaftReplica implements ReplicaSupervisor.Replica {
  private static final String NAME = LogFolder.NAME;

  private static final Duration SESSION_TIMEOUT_MIN = Duration.ofMillis(250);

  /// Longer than the slowest election.
  private static final Duration SESSION_TIMEOUT_MAX = Duration.ofSeconds(10);

  /// Opening a session with the local server normally takes milliseconds.
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  /// The initial delay between attempts to open a session. The server refuses sessions while it
  /// replays a long log after a start.
  private static final long SESSION_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final long SESSION_PAUSE_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(160);

  /// Atomix compacts a file no sooner than ten seconds after the log has moved on to the next one.
  private static final Duration TIDY_INTERVAL = Duration.ofSeconds(1);

  private static final Logger log = LoggerFactory.getLogger(RaftReplica.class);

  private final RaftSettings settings;
  private final Runnable elected;
  private final OwnershipService.Type type;
  private final RaftMessages messages;
  private final Appends appends;
  private final LogFolder folder;
  private final RaftServer server;
  private final RaftContext context;
  private final LogReaders readers;

  /// Opens and closes sessions one at a time, because Raft's own threads must not block.
  private final ExecutorService sessions =
      Executors.newSingleThreadExecutor(ControlPlane.threads("raft-session"));

  private volatile @Nullable Leadership leadership;
  private volatile boolean stopped;

  /// Whether a command was submitted after the last one was confirmed.
  private volatile boolean unconfirmed;

  private final AtomicLong confirmed = new AtomicLong();

  /// Counts the runs of a periodic task on Raft's thread.
  private final AtomicLong pulses = new AtomicLong();

  /// Owned by the caller of [#status].
  private Progress checked = new Progress(0, 0, 0, 0, false);

  /// What outlives a replica.
  ///
  /// @param mayLead see [RaftGroup#leadOnlyIf]
  /// @param follower called on Raft's thread with each state of the table
  /// @param elected called each time that [#leads] becomes true
  record Host(
      PeerLink link,
      BooleanSupplier mayLead,
      Consumer<OwnershipTable> follower,
      Runnable elected) {}

  private record Progress(long pulses, long applied, long confirmed, long term, boolean leads) {}

  /// A session with our own server, while it leads.
  private record Leadership(RaftClient client, SessionClient session) {
    /// Waits until the client has unregistered its message handlers. Otherwise it could unregister
    /// those of the next session.
    void close() {
      awaitEnd(
          session.close().handle((_, _) -> true).thenCompose(_ -> client.close()), CLOSE_TIMEOUT);
    }
  }

  static void awaitEnd(CompletableFuture<?> closing, Duration timeout) {
    closing
        .<@Nullable Object>handle((_, _) -> null)
        .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  /// Opens the log.
  RaftReplica(RaftSettings settings, LogFolder folder, Host host) {
    this.settings = settings;
    this.folder = folder;
    elected = host.elected();
    Polls polls = new Polls(settings.electionTimeout(), host.mayLead(), System::nanoTime);
    messages = new RaftMessages(settings.node(), host.link());
    appends = new Appends(NAME, messages, polls, this::term, this::sendAllAgain, this::answered);
    type = new OwnershipService.Type(host.follower());
    server = server();
    context = ((RaftClusterContext) server.cluster()).getContext();
    readers = new LogReaders(context.getLog());
  }

  @Override
  public CompletableFuture<?> start() {
    context.getThreadContext().schedule(TIDY_INTERVAL, TIDY_INTERVAL, this::tidy);
    server.addRoleChangeListener(this::closeFollowersReaders);
    server.addRoleChangeListener(role -> later(() -> changed(role)));
    return server.bootstrap(seeds());
  }

  private void tidy() {
    readers.closeAbandoned();
    pulses.incrementAndGet();
  }

  /// Handles a message from another seed. The replica must have started, because Atomix throws
  /// instead of answering while it has no configuration.
  CompletableFuture<byte[]> answer(String subject, byte[] message) {
    return messages.answer(subject.substring(RaftMessages.PREFIX.length()), message);
  }

  /// Resets the backoff for a seed that has sent a message and is therefore up again. Atomix's
  /// `LeaderAppender` contacts an unresponsive seed as rarely as once a minute.
  void forgive(NodeId from) {
    state(member(from))
        .filter(seed -> seed.getFailureCount() > 0)
        .ifPresent(RaftMemberContext::resetFailureCount);
  }

  /// Returns the leader's replication state for another seed.
  private Optional<RaftMemberContext> state(MemberId seed) {
    return Optional.ofNullable(context.getCluster().getMemberState(seed));
  }

  /// Each new leader opens a log reader for each follower, and Atomix never closes them. See
  /// [LogReaders] for what an open reader costs.
  private void closeFollowersReaders(RaftServer.Role role) {
    if (role != RaftServer.Role.LEADER) {
      context.getCluster().getRemoteMemberStates().forEach(seed -> seed.getLogReader().close());
    }
  }

  /// A file ends early only if it is the log's only file, because Atomix holds 16 MiB of heap for
  /// each earlier file.
  private boolean endsFile(int position) {
    RaftLog stored = context.getLog();
    return position > LogFolder.FILL_BYTES
        && !stored.isCompactable(Long.MAX_VALUE)
        && folder.hasRoomForNewFile();
  }

  /// Makes the leader resend its snapshot. Atomix sends it only once, so a seed that restarts with
  /// an empty directory would apply the later entries to an empty table. A seed that still has the
  /// snapshot skips it.
  private void sendAllAgain(MemberId forgetful) {
    state(forgetful).ifPresent(seed -> seed.setSnapshotIndex(0));
  }

  /// Prevents duplicate Raft heartbeats. Atomix repeats a heartbeat unless it was sent in a later
  /// millisecond than it was due, which doubles nearly all of them. Only Raft queries need that,
  /// and Querator makes none.
  private void answered(MemberId seed, long sentAt) {
    state(seed).ifPresent(member -> member.setHeartbeatTime(sentAt + 1));
  }

  /// The seed that leads, as far as this one knows.
  Optional<NodeId> leader() {
    return Optional.ofNullable(server.cluster().getLeader())
        .map(leader -> new NodeId(leader.memberId().id()));
  }

  private long term() {
    return server.cluster().getTerm();
  }

  private RaftServer server() {
    return RaftServer.builder(member(settings.node()))
        .withName(NAME)
        .withMembershipService(new FixedMembership(member(settings.node()), seeds()))
        .withProtocol(appends)
        .withPrimitiveTypes(new OneType(type))
        // The builder validates the timeout and the interval against each other's current value, so
        // the timeout is raised first.
        .withElectionTimeout(RaftSettings.ELECTION_TIMEOUT_MAX)
        .withHeartbeatInterval(RaftSettings.heartbeatInterval(settings.electionTimeout()))
        .withElectionTimeout(settings.electionTimeout())
        .withSessionTimeout(SESSION_TIMEOUT_MAX)
        .withStorage(folder.open(this::endsFile))
        .build();
  }

  private record OneType(PrimitiveType<?, ?, ?> type) implements PrimitiveTypeRegistry {
    @Override
    public Collection<PrimitiveType> getPrimitiveTypes() {
      return List.of(type);
    }

    @Override
    public PrimitiveType getPrimitiveType(String typeName) {
      return type;
    }
  }

  private List<MemberId> seeds() {
    return settings.seeds().stream().map(RaftReplica::member).toList();
  }

  private static MemberId member(NodeId node) {
    return MemberId.from(node.value());
  }

  /// Handles a change of role. Atomix notifies a new leader twice, and the repetition is ignored.
  private void changed(RaftServer.Role role) {
    if (role == RaftServer.Role.LEADER && leadership != null) {
      return;
    }
    log.atInfo().addKeyValue("role", role).log("raft role changed");
    follow(role);
  }

  private void closeSession() {
    Leadership before = leadership;
    leadership = null;
    if (before != null) {
      before.close();
    }
  }

  private void follow(RaftServer.Role role) {
    closeSession();
    long pause = SESSION_PAUSE_NANOS;
    while (role == RaftServer.Role.LEADER && leadership == null && server.isLeader() && !stopped) {
      try {
        leadership = lead();
        unconfirmed = false;
        elected.run();
      } catch (CompletionException e) {
        // A new leader refuses sessions until its first entry is committed.
        log.atDebug().setCause(e).log("new Raft leader cannot open its session yet, retrying");
        Sleep.forNanos(pause);
        pause = Math.min(2 * pause, SESSION_PAUSE_MAX_NANOS);
      }
    }
  }

  private Leadership lead() {
    MemberId own = member(settings.node());
    RaftClient client =
        RaftClient.builder(own)
            .withMemberId(own)
            .withPartitionId(PartitionId.from(NAME, 1))
            .withProtocol(
                new RaftClientCommunicator(
                    NAME, Serializer.using(RaftNamespaces.RAFT_PROTOCOL), messages))
            .build();
    SessionClient session =
        client
            .sessionBuilder(NAME, type, new ServiceConfig())
            .withMinTimeout(SESSION_TIMEOUT_MIN)
            .withMaxTimeout(SESSION_TIMEOUT_MAX)
            .withRecoveryStrategy(Recovery.CLOSE)
            .withCommunicationStrategy(CommunicationStrategy.ANY)
            .build();
    try {
      client
          .connect(own)
          .thenCompose(_ -> session.connect())
          .orTimeout(CONNECT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    } catch (CompletionException e) {
      awaitEnd(client.close(), CLOSE_TIMEOUT);
      throw e;
    }
    Leadership led = new Leadership(client, session);
    session.addStateChangeListener(state -> {
      if (state != PrimitiveState.CONNECTED) {
        later(() -> leadAgain(led));
      }
    });
    return led;
  }

  private void later(Runnable task) {
    try {
      sessions.execute(task);
    } catch (RejectedExecutionException e) {
      log.atDebug().log("ignoring a Raft role change during shutdown");
    }
  }

  /// Replaces a session that has ended while this seed may still be the leader, as after a pause.
  private void leadAgain(Leadership ended) {
    if (leadership == ended && !stopped) {
      follow(server.getRole());
    }
  }

  /// Whether this seed can change the table.
  boolean leads() {
    return leadership != null;
  }

  /// Whether this seed has won the election. It [#leads] only when it also has a session.
  boolean isRaftLeader() {
    return context.isLeader();
  }

  /// See [RaftGroup#submit].
  Optional<CompletableFuture<Void>> submit(OwnershipCommand command) {
    Leadership leading = leadership;
    if (leading == null) {
      return Optional.empty();
    }
    PrimitiveOperation operation =
        PrimitiveOperation.operation(OwnershipService.APPLY, CommandCodec.encode(command));
    unconfirmed = true;
    return Optional.of(
        leading
            .session()
            .execute(operation)
            .thenRun(() -> {
              unconfirmed = false;
              confirmed.incrementAndGet();
            }));
  }

  @Override
  public Status status() {
    return new Status(isRaftLeader(), isStuck(), context.getLastApplied());
  }

  private boolean isStuck() {
    Progress before = checked;
    checked =
        new Progress(pulses.get(), context.getLastApplied(), confirmed.get(), term(), leads());
    boolean behind = appends.takeLeadersCommitIndex() > checked.applied();
    if (checked.term() != before.term() || checked.leads() != before.leads()) {
      return false;
    }
    if (leads() && unconfirmed) {
      return checked.confirmed() == before.confirmed();
    }
    boolean hasWork = behind || (isRaftLeader() && !leads()) || checked.pulses() == before.pulses();
    return hasWork && checked.applied() == before.applied();
  }

  @Override
  public CompletableFuture<?> stop() {
    stopped = true;
    closeSession();
    messages.close();
    sessions.shutdown();
    return CompletableFuture.runAsync(this::stopServer, context.getThreadContext())
        .whenComplete((_, failure) -> {
          if (failure != null) {
            log.atWarn().setCause(failure).log("the Raft log was not closed cleanly");
          }
        });
  }

  /// Runs on Raft's thread. Atomix's own `shutdown` refuses a server that has never had a leader,
  /// and unmaps the log while Raft's thread may still read it.
  private void stopServer() {
    try {
      context.transition(RaftServer.Role.INACTIVE);
      readers.closeAll();
    } finally {
      context.close();
    }
  }
}
