package io.querator.node.peer;

import com.google.protobuf.Message;
import io.querator.access.AccessData;
import io.querator.api.CallMemory;
import io.querator.api.quota.Quotas;
import io.querator.cluster.NodeId;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.link.PeerException.Kind;
import io.querator.cluster.member.ClusterMember;
import io.querator.node.peer.message.Wire;
import io.querator.queue.AddCommand;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.PartitionStats;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.queue.flow.FlowStats;
import io.querator.queue.inspect.LeaseHolder;
import io.querator.queue.time.NodeClock;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.catalog.CatalogueFollower;
import io.querator.service.catalog.QueueSeals;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.clusterstats.QueueActivity;
import io.querator.service.health.ClusterFindings;
import io.querator.service.health.StorageTroubles;
import io.querator.service.job.JobLocator;
import io.querator.service.join.JoinWatch;
import io.querator.service.join.PartSearch;
import io.querator.service.lease.ForwardedLeases;
import io.querator.service.lease.LeasePeers.Answer;
import io.querator.service.lease.LeasePeers.Hinted;
import io.querator.service.lease.LeaseTicket;
import io.querator.service.lease.RemoteWaiters;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.QueueStats;
import io.querator.service.wiring.NodeService;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.Subqueue;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Answers the messages of other nodes about queues. Safe for use by many threads.
public final class QueueServer {
  /// The prefix of all subjects that this class handles.
  public static final String SUBJECTS = "queue/";

  /// The time limit of a command, even if the sender would wait longer.
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(5);

  /// Shorter than the sender's timeout, so that the response arrives in time.
  private static final Duration HOLDERS_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration ANNOUNCE_TIMEOUT = Duration.ofSeconds(8);
  private static final Wire.Done DONE = Wire.Done.getDefaultInstance();

  private final Queues queues;
  private final NodeClock clock;
  private final ClusterMember member;
  private final CatalogueFollower follower;
  private final QueueSeals queueSeals;
  private final RemoteWaiters waiters;
  private final ForwardedLeases forwardedLeases;
  private final JobLocator jobs;
  private final JoinWatch joins;
  private final ClusterStats stats;
  private final StorageTroubles troubles;
  private final ClusterFindings clusterFindings;
  private final MemoryPool deliveries;
  private final QueuePeers peers;
  private final Map<String, Answering> answerings = new HashMap<>();

  /// The node that sent a request, with the request's deadline and memory.
  private record Asker(NodeId node, long deadline, CallMemory memory) {}

  private interface Answering {
    byte[] answer(Asker asker, byte[] message);
  }

  private interface Work<Q extends Message, A extends Message> {
    A answer(Asker asker, Q message);
  }

  /// @param access receives the changes of access data that other nodes announce
  public QueueServer(NodeService service, QueuePeers peers, AccessData access, Quotas quotas) {
    queues = service.queues();
    clock = service.clock();
    member = service.member();
    follower = service.follower();
    queueSeals = service.queueSeals();
    waiters = service.waiters();
    forwardedLeases = service.forwardedLeases();
    jobs = service.jobs();
    joins = service.joins();
    stats = service.stats();
    troubles = service.troubles();
    clusterFindings = service.clusterFindings();
    deliveries = service.pools().deliveries();
    this.peers = peers;
    on(QueueSubject.ANNOUNCE, (_, message) -> announced(message));
    on(QueueSubject.LEASE, this::lease);
    on(QueueSubject.GIVE_BACK_UNNAMED, (_, message) -> giveBackUnnamed(message));
    on(QueueSubject.WITHDRAW, this::withdraw);
    on(QueueSubject.WAIT, this::register);
    on(QueueSubject.WAIT_NO_MORE, this::unregister);
    on(QueueSubject.YIELD, (_, message) -> yields(message));
    on(QueueSubject.INTEREST, this::interest);
    on(QueueSubject.HINT, this::hint);
    for (QueueSubject<?, Wire.CommandOutcome> subject : QueueSubject.COMMANDS) {
      on(subject, (asker, message) -> execute(RemoteCommands.decode(message), asker.deadline()));
    }
    on(QueueSubject.LOCATE_JOBS, (_, message) -> locate(message));
    on(QueueSubject.IS_EMPTY, (_, message) -> isEmpty(message));
    on(QueueSubject.SEAL, (_, message) -> seal(message));
    on(QueueSubject.FINDINGS, (_, _) -> findings());
    on(QueueSubject.STATS, (_, message) -> stats(message));
    on(QueueSubject.HOLDERS, this::holders);
    on(QueueSubject.FIND_PARTS, this::findParts);
    on(QueueSubject.ACTIVITY, (_, message) -> activity(message));
    on(QueueSubject.QUOTAS, (_, _) -> QuotaCodec.message(quotas.uses()));
    on(
        QueueSubject.ACCESS,
        (_, message) ->
            Wire.AccessAnswer.newBuilder()
                .setRevision(access.hear(AccessCodec.changes(message)))
                .build());
  }

  private <Q extends Message, A extends Message> void on(
      QueueSubject<Q, A> subject, Work<Q, A> work) {
    answerings.put(
        subject.name(),
        (asker, bytes) -> subject.answered(bytes, message -> work.answer(asker, message)));
  }

  public static Set<String> subjects() {
    return QueueSubject.ALL.stream().map(QueueSubject::name).collect(Collectors.toSet());
  }

  /// @param time the time limit of the request
  /// @param memory keeps the reservations of leased items
  /// @throws PeerException if it cannot be answered
  public byte[] answer(
      NodeId from, String subject, byte[] message, Duration time, CallMemory memory) {
    Answering answering = answerings.get(subject);
    if (answering == null) {
      throw new PeerException(Kind.NOT_EXECUTED, "unknown subject " + subject, null);
    }
    long deadline = in(time.compareTo(COMMAND_TIMEOUT) < 0 ? time : COMMAND_TIMEOUT);
    return answering.answer(new Asker(from, deadline, memory), message);
  }

  /// Refuses until this process has joined, because the asking node takes an answer as proof that
  /// its partitions are served. After a restart, they belong to the previous process until a leader
  /// reassigns them.
  private Wire.FindingsAnswer findings() {
    if (!member.isAdmitted()) {
      throw new PeerException(Kind.NOT_EXECUTED, "the node has not joined the cluster", null);
    }
    return FindingCodec.message(clusterFindings.ownReport());
  }

  private Wire.Confirmation announced(Wire.Announcement message) {
    boolean applied = follower.hear(message.getQueue(), ANNOUNCE_TIMEOUT).join();
    return Wire.Confirmation.newBuilder().setNotApplied(!applied).build();
  }

  private @Nullable ServedQueue queue(Wire.Partition partition) {
    return queues.find(partition.getQueue());
  }

  /// Returns the partition, or null if this node does not serve it.
  private @Nullable PartitionSlot here(Wire.Partition partition) {
    ServedQueue queue = queue(partition);
    PartitionSlot slot = queue == null ? null : queue.partition(QueueCodec.key(partition));
    return slot != null && slot.isServedHere() ? slot : null;
  }

  private Wire.LeaseAnswer lease(Asker asker, Wire.Lease message) {
    long arrivedAt = in(Duration.ZERO);
    ServedQueue queue = queue(message.getPartition());
    PartitionSlot slot = here(message.getPartition());
    Waiter waiter =
        new Waiter(
            message.getClient(),
            Math.max(1, message.getBatchSize()),
            message.hasLeaseTimeout() ? Micros.duration(message.getLeaseTimeout()) : null,
            asker.memory()::keep);
    LeaseAnswer answer =
        queue == null || slot == null
            ? new LeaseAnswer.Ended(Reason.MOVED)
            : queue.leaseHere(waiter, slot, asker.deadline());
    if (queue != null && message.getNumber() != 0) {
      LeaseTicket ticket = new LeaseTicket(message.getNumber(), message.getAnsweredList());
      answer = forwardedLeases.grant(asker.node(), ticket, queue, answer);
    }
    return QueueCodec.message(answer, arrivedAt);
  }

  private Wire.Done withdraw(Asker asker, Wire.Withdrawal message) {
    forwardedLeases.withdrawn(asker.node(), message.getNumber());
    return DONE;
  }

  /// Previous release: only the owner that has granted such a lease can recognize it.
  private Wire.Done giveBackUnnamed(Wire.GiveBack message) {
    PartitionSlot slot = here(message.getPartition());
    if (slot != null) {
      // Use the full timeout, so that the items are released even if the sender stops waiting.
      slot.call(QueueCodec.giveBack(message), in(COMMAND_TIMEOUT));
    }
    return DONE;
  }

  private Wire.WaitAnswer register(Asker asker, Wire.Wait message) {
    return QueueCodec.message(
        waiters.register(
            asker.node(),
            message.getQueue(),
            message.getClient(),
            message.getToken(),
            message.getAge(),
            message.getLeft()));
  }

  private Wire.Done unregister(Asker asker, Wire.WaitNoMore message) {
    waiters.unregister(asker.node(), message.getQueue(), message.getClient(), message.getToken());
    return DONE;
  }

  private Wire.WaitAnswer yields(Wire.Yield message) {
    boolean yields = waiters.yields(message.getQueue(), message.getClient(), message.getAge());
    return QueueCodec.message(yields ? Answer.YES : Answer.NO);
  }

  private Wire.InterestAnswer interest(Asker asker, Wire.Interest message) {
    Wire.InterestAnswer.Builder ready = Wire.InterestAnswer.newBuilder();
    for (Wire.Waiting waiting : message.getQueuesList()) {
      waiters.nodeWaits(asker.node(), waiting.getQueue(), waiting.getCalls());
      ServedQueue queue = queues.find(waiting.getQueue());
      if (queue != null) {
        boolean hasWorkers = peers.interests().hasWorkers(queue.name());
        queue.partitions().forEach(slot -> addReady(ready, queue, slot, hasWorkers));
      }
    }
    return ready.build();
  }

  private static void addReady(
      Wire.InterestAnswer.Builder ready,
      ServedQueue queue,
      PartitionSlot slot,
      boolean hasWorkers) {
    PartitionStats stats = slot.stats();
    if (stats != null) {
      Wire.Ready.Builder one =
          ready
              .addPartitionsBuilder()
              .setPartition(QueueCodec.message(queue.name(), slot.key()))
              .setWithoutFlowControl(stats.flow() == null && !queue.room().isRanked())
              .setHasWorkers(hasWorkers)
              .setWaiting(stats.waiting())
              .setPriorityOffset(stats.priority() - Subqueue.PRIORITY_NORMAL)
              .setHeadPlacedAt(slot.hasReady() ? stats.nextPlacedAt() : Long.MAX_VALUE);
      FlowStats flow = stats.flow();
      if (flow != null) {
        one.setFlow(FlowCodec.message(flow));
      }
    }
  }

  private Wire.HintAnswer hint(Asker asker, Wire.Hint message) {
    ServedQueue queue = queue(message.getPartition());
    Hinted hinted =
        queue == null
            ? Hinted.NOBODY
            : queue.hinted(QueueCodec.key(message.getPartition()), message.getReady());
    peers
        .interests()
        .hinted(message.getPartition().getQueue(), asker.node(), hinted == Hinted.NOBODY);
    return QueueCodec.message(hinted);
  }

  private <R> Wire.CommandOutcome execute(RemoteCommands.Incoming<R> incoming, long deadline) {
    ServedQueue queue = queue(incoming.partition());
    PartitionSlot slot = here(incoming.partition());
    if (queue == null || slot == null) {
      return incoming.answer(new NotExecuted<>(Reason.MOVED));
    }
    if (incoming.command() instanceof AddCommand.Produce produce) {
      // The queue counts waiting produces, and remembers where idempotency keys are stored.
      return QueueCodec.message(
          queue.produceIn(slot, produce, deadline).outcome(), AffinityCodec::message);
    }
    return incoming.answer(slot.call(incoming.command(), deadline));
  }

  private Wire.CommandOutcome locate(Wire.LocateJobs message) {
    ServedQueue queue = queue(message.getPartition());
    PartitionSlot slot = here(message.getPartition());
    long deadline = in(Micros.duration(message.getTimeout()));
    return JobCodec.message(
        queue == null || slot == null
            ? new NotExecuted<>(Reason.MOVED)
            : jobs.in(queue, slot, deadline).answer(JobCodec.query(message)));
  }

  private Wire.IsEmptyAnswer isEmpty(Wire.IsEmpty message) {
    PartitionSlot slot = here(message.getPartition());
    return slot != null && slot.checkEmpty() instanceof Outcome.Done<Boolean>(var empty)
        ? Wire.IsEmptyAnswer.newBuilder().setEmpty(empty).build()
        : Wire.IsEmptyAnswer.newBuilder().setMoved(true).build();
  }

  private Wire.SealedPartitions seal(Wire.SealQueue message) {
    QueueSeals.Answer answer = queueSeals.seal(message.getQueue(), message.getVersion());
    return Wire.SealedPartitions.newBuilder()
        .addAllLocations(answer.sealed().stream().map(PartitionKey::bits).toList())
        .setFoundItems(answer.foundItems())
        .build();
  }

  private Wire.StatsAnswer stats(Wire.StatsRequest message) {
    Wire.StatsAnswer.Builder answer = Wire.StatsAnswer.newBuilder();
    long now = Micros.of(clock.calendar().instant());
    known(message.getQueue()).forEach(one -> answer.addQueues(StatsCodec.message(one, now)));
    troubles.all().forEach(one -> answer.addTroubles(ActivityCodec.message(one)));
    return answer.build();
  }

  /// @param queue a queue name, or empty for all queues
  private List<QueueStats> known(String queue) {
    if (queue.isEmpty()) {
      return stats.here(queues.all());
    }
    ServedQueue asked = queues.find(queue);
    return asked == null ? List.of() : List.of(stats.here(asked));
  }

  private Wire.HoldersAnswer holders(Asker asker, Wire.HoldersRequest message) {
    Wire.HoldersAnswer.Builder answer = Wire.HoldersAnswer.newBuilder();
    ServedQueue queue = queues.find(message.getQueue());
    if (queue != null) {
      List<LeaseHolder> holders = queue.holders(Math.min(asker.deadline(), in(HOLDERS_TIMEOUT)));
      long now = Micros.of(clock.calendar().instant());
      holders.forEach(holder -> answer.addHolders(StatsCodec.message(holder, now)));
    }
    return answer.build();
  }

  private Wire.FoundParts findParts(Asker asker, Wire.FindParts message) {
    ServedQueue queue = queue(message.getPartition());
    PartitionSlot slot = here(message.getPartition());
    if (queue == null || slot == null) {
      return JoinCodec.message(PartSearch.Found.UNAVAILABLE);
    }
    Reservation memory = asker.memory().in(deliveries, queue.account());
    return JoinCodec.message(
        joins.searchHere(slot, JoinCodec.search(message), memory, asker.deadline()));
  }

  private Wire.ActivityAnswer activity(Wire.ActivityRequest message) {
    ServedQueue queue = queues.find(message.getQueue());
    return ActivityCodec.message(
        queue == null
            ? QueueActivity.NONE
            : QueueActivity.here(queue, ActivityCodec.reach(message)));
  }

  private long in(Duration time) {
    return Micros.of(clock.instant().plus(time));
  }
}
