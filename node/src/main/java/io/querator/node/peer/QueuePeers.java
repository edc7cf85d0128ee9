package io.querator.node.peer;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Message;
import io.querator.access.OtherNode;
import io.querator.api.Forwarded;
import io.querator.api.quota.QuotaUse;
import io.querator.cluster.Member;
import io.querator.cluster.NodeId;
import io.querator.cluster.OwnershipView;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.link.PeerLink;
import io.querator.node.peer.Interests.Waiting;
import io.querator.node.peer.message.Wire;
import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.budget.Account;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.queue.flow.FlowStats;
import io.querator.queue.inspect.LeaseHolder;
import io.querator.queue.time.NodeClock;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.service.ServedQueue;
import io.querator.service.catalog.QueueSeals;
import io.querator.service.clusterstats.QueueActivity;
import io.querator.service.health.NodeReport;
import io.querator.service.job.Job;
import io.querator.service.job.JobQuery;
import io.querator.service.join.PartSearch;
import io.querator.service.lease.ForwardedLeases;
import io.querator.service.lease.InterestSchedule;
import io.querator.service.lease.WaitingCall;
import io.querator.service.member.NodePeers;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.WorkHistory;
import io.querator.service.storage.StorageTrouble;
import io.querator.storage.AccessChange;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.item.Subqueue;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements [NodePeers] by sending messages to the other nodes.
public final class QueuePeers implements NodePeers, AutoCloseable {
  private static final Duration HINT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration WITHDRAW_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration STATS_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration FINDINGS_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration HOLDERS_TIMEOUT = Duration.ofSeconds(2);
  private static final Logger log = LoggerFactory.getLogger(QueuePeers.class);

  private final NodeId own;
  private final QueueLink link;
  private final MemoryPool pool;
  private final Function<String, @Nullable ServedQueue> queues;
  private final NodeClock clock;
  private final Supplier<OwnershipView> view;
  private final Interests interests;
  private final WaitingCallMessages waitingCalls;
  private final Announcements announcements;
  private final Map<NodeId, List<Wire.StorageTrouble>> troubles = new ConcurrentHashMap<>();

  /// Describes the ready items in a partition of another node.
  ///
  /// @param headPlacedAt see [io.querator.queue.PartitionStats#nextPlacedAt]
  /// @param leftToOwner whether the owner's own workers will take the ready items
  public record Ready(
      String queue,
      PartitionKey partition,
      long waiting,
      long headPlacedAt,
      int priority,
      boolean leftToOwner,
      @Nullable FlowStats flow) {}

  /// Receives reports of ready items on other nodes.
  @FunctionalInterface
  public interface Learner {
    void learn(Ready ready);
  }

  /// @param pool holds the items that are leased from other nodes
  /// @param view supplies the current cluster members
  /// @param queues looks up a queue on this node by name
  public QueuePeers(
      NodeId own,
      PeerLink link,
      MemoryPool pool,
      NodeClock clock,
      Supplier<OwnershipView> view,
      Function<String, @Nullable ServedQueue> queues,
      Learner learner) {
    this.own = requireNonNull(own, "own");
    this.link = new QueueLink(requireNonNull(link, "link"));
    this.pool = pool;
    this.queues = queues;
    this.clock = requireNonNull(clock, "clock");
    this.view = requireNonNull(view, "view");
    waitingCalls = new WaitingCallMessages(this.link, clock);
    announcements = new Announcements(this.link, this::others, this::waitFor, clock);
    interests = new Interests((owner, waiting) -> tell(owner, waiting, learner), queues);
  }

  private MemberWait waitFor(NodeId other) {
    return new MemberWait(own, other, view, clock);
  }

  /// Asks a question that may stay unanswered; see [MemberWait].
  private <Q extends Message, A extends Message> A askMember(
      NodeId to, QueueSubject<Q, A> subject, Q question, Duration timeout) {
    return waitFor(to).ask(() -> link.ask(to, subject, question, timeout));
  }

  @Override
  public List<NodeId> others() {
    return view.get().members().stream().map(Member::id).filter(id -> !id.equals(own)).toList();
  }

  /// A member's `storageSince` is reset when it joins or rejoins, so it marks the start of a stay.
  @Override
  public List<Stay> stays(NodeId other) {
    return view.get().members().stream()
        .filter(member -> member.id().equals(own) || member.id().equals(other))
        .map(member -> new Stay(member.incarnation(), member.storageSince()))
        .toList();
  }

  @Override
  public Map<NodeId, CompletableFuture<Boolean>> announce(String queue) {
    return announcements.send(queue);
  }

  /// Returns the other nodes, which are notified of changes to the access data.
  public List<OtherNode> accessNodes() {
    return others().stream()
        .map(node -> (OtherNode) (changes, timeout) -> tellAccess(node, changes, timeout))
        .toList();
  }

  private OptionalLong tellAccess(NodeId node, List<AccessChange> changes, Duration timeout) {
    try {
      return OptionalLong.of(
          askMember(node, QueueSubject.ACCESS, AccessCodec.message(changes), timeout)
              .getRevision());
    } catch (PeerException e) {
      // The node will find the change when it next polls the database.
      log.atInfo()
          .addKeyValue("node", node)
          .setCause(e)
          .log("failed to notify a node of a change; it will read it from the database");
      return OptionalLong.empty();
    }
  }

  /// Returns the timeout for a request that the other node may work on until `deadline`.
  private Duration patience(long deadline) {
    long micros = Math.max(0, deadline - Micros.of(clock.instant()));
    return Duration.ofNanos(Math.min(micros, Integer.MAX_VALUE) * 1_000).plus(Forwarded.MARGIN);
  }

  // Leases

  @Override
  public LeaseAnswer lease(
      Target target, Waiter waiter, long deadline, ForwardedLeases.Request request) {
    Wire.Lease.Builder message =
        Wire.Lease.newBuilder()
            .setPartition(QueueCodec.message(target))
            .setClient(waiter.clientId())
            .setBatchSize(waiter.batchSize())
            .setNumber(request.ticket().number())
            .addAllAnswered(request.ticket().answered());
    if (waiter.leaseTimeout() != null) {
      message.setLeaseTimeout(Micros.of(waiter.leaseTimeout()));
    }
    ServedQueue queue = queues.apply(target.queue());
    Reservation memory = pool.open(queue == null ? Account.NONE : queue.account());
    Duration timeout = patience(deadline);
    LeaseAnswer answer = null;
    try {
      answer =
          QueueCodec.lease(
              link.ask(
                  target.owner(),
                  QueueSubject.LEASE,
                  message.build(),
                  timeout,
                  new ResponseMemory(() -> memory, timeout)),
              request::endsAt);
      return answer;
    } catch (PeerException e) {
      return e.kind() == PeerException.Kind.UNKNOWN
          ? new LeaseAnswer.Unknown()
          : new LeaseAnswer.Ended(Reason.MOVED);
    } finally {
      if (answer instanceof LeaseAnswer.Leased) {
        waiter.keep(memory);
      } else {
        memory.close();
      }
    }
  }

  @Override
  public boolean withdraw(NodeId node, long number) {
    Wire.Withdrawal message = Wire.Withdrawal.newBuilder().setNumber(number).build();
    try {
      link.ask(node, QueueSubject.WITHDRAW, message, WITHDRAW_TIMEOUT);
      return true;
    } catch (PeerException e) {
      log.atDebug()
          .addKeyValue("node", node)
          .addKeyValue("error", e.getMessage())
          .log("failed to withdraw a lease request");
      return e.kind() == PeerException.Kind.NOT_UNDERSTOOD;
    }
  }

  /// Previous release: its nodes grant leases without an id, and do not say what became of them.
  private Outcome<Boolean> giveBackUnnamed(Target target, GiveBack lease, long deadline) {
    Wire.GiveBack message = QueueCodec.message(target, lease);
    try {
      link.ask(target.owner(), QueueSubject.GIVE_BACK_UNNAMED, message, patience(deadline));
      return new Outcome.Done<>(true);
    } catch (PeerException e) {
      return unanswered(e);
    }
  }

  @Override
  public Answer register(NodeId registrar, WaitingCall call) {
    return waitingCalls.register(registrar, call);
  }

  @Override
  public void unregister(NodeId registrar, WaitingCall call) {
    waitingCalls.unregister(registrar, call);
  }

  @Override
  public Answer yields(NodeId holder, WaitingCall call) {
    return others().contains(holder) ? waitingCalls.yields(holder, call) : Answer.YES;
  }

  @Override
  public void notifyLeasing(String queue) {
    interests.active(queue);
  }

  @Override
  public void notifyWaiting(String queue) {
    interests.waits(queue);
  }

  Interests interests() {
    return interests;
  }

  private Map<String, InterestSchedule.Answer> tell(
      NodeId owner, List<Waiting> waiting, Learner learner) {
    Wire.Interest.Builder message = Wire.Interest.newBuilder();
    waiting.forEach(one ->
        message.addQueues(Wire.Waiting.newBuilder().setQueue(one.queue()).setCalls(one.calls())));
    Map<String, InterestSchedule.Answer> answers = new HashMap<>();
    for (Wire.Ready partition :
        link.ask(owner, QueueSubject.INTEREST, message.build(), WAIT_TIMEOUT).getPartitionsList()) {
      InterestSchedule.Answer answer =
          new InterestSchedule.Answer(
              partition.getWithoutFlowControl(),
              partition.getHeadPlacedAt() == Long.MAX_VALUE,
              partition.getHasWorkers());
      learner.learn(
          ready(partition, answer.withoutFlowControl() && answer.hasWorkers() && !answer.empty()));
      answers.merge(partition.getPartition().getQueue(), answer, InterestSchedule.Answer::and);
    }
    return answers;
  }

  /// @param leftToOwner whether the owner's own workers will take the ready items
  private static Ready ready(Wire.Ready message, boolean leftToOwner) {
    long allowance = TimeUnit.MICROSECONDS.convert(InterestSchedule.OWN_WORKERS_ALLOWANCE);
    return new Ready(
        message.getPartition().getQueue(),
        QueueCodec.key(message.getPartition()),
        message.getWaiting(),
        message.getHeadPlacedAt() + (leftToOwner ? allowance : 0),
        Subqueue.PRIORITY_NORMAL + message.getPriorityOffset(),
        leftToOwner,
        message.hasFlow() ? FlowCodec.stats(message.getFlow()) : null);
  }

  @Override
  public Hinted hint(NodeId waiting, String queue, PartitionKey partition, int ready) {
    Wire.Hint message =
        Wire.Hint.newBuilder()
            .setPartition(QueueCodec.message(queue, partition))
            .setReady(ready)
            .build();
    try {
      return QueueCodec.hinted(link.ask(waiting, QueueSubject.HINT, message, HINT_TIMEOUT));
    } catch (PeerException e) {
      log.atDebug()
          .addKeyValue("node", waiting)
          .setCause(e)
          .log("failed to notify a node of ready items");
      return Hinted.NOBODY;
    }
  }

  // Commands

  @Override
  public <R> Outcome<R> execute(Target target, Command<R> command, long deadline) {
    @SuppressWarnings(
        "unchecked") // RemoteCommands pairs each command with the reader of its result.
    Outcome<R> outcome =
        (Outcome<R>)
            (command instanceof GiveBack lease && lease.lease() == GiveBack.UNNAMED
                ? giveBackUnnamed(target, lease, deadline)
                : send(target.owner(), RemoteCommands.encode(target, command), deadline));
    return movedIfStopping(outcome);
  }

  @Override
  public Outcome<Map<ItemId, Job>> locate(
      NodeId owner, PartitionSlot slot, JobQuery query, long deadline) {
    Wire.LocateJobs message = JobCodec.message(slot, query, deadline - Micros.of(clock.instant()));
    RemoteCommands.Outgoing<?> request =
        new RemoteCommands.Outgoing<>(
            QueueSubject.LOCATE_JOBS, message, answer -> JobCodec.jobs(slot, answer));
    @SuppressWarnings("unchecked") // That is what JobCodec.jobs returns.
    Outcome<Map<ItemId, Job>> outcome = (Outcome<Map<ItemId, Job>>) send(owner, request, deadline);
    return movedIfStopping(outcome);
  }

  /// If the owner is stopping, the caller should wait for the next one.
  private static <R> Outcome<R> movedIfStopping(Outcome<R> outcome) {
    boolean stops =
        outcome instanceof NotExecuted<R>(var reason)
            && (reason == Reason.SHUTDOWN || reason == Reason.LEFT);
    return stops ? new NotExecuted<>(Reason.MOVED) : outcome;
  }

  private <Q extends Message> Outcome<?> send(
      NodeId owner, RemoteCommands.Outgoing<Q> command, long deadline) {
    try {
      return QueueCodec.outcome(
          link.ask(owner, command.subject(), command.message(), patience(deadline)),
          command.result());
    } catch (PeerException e) {
      return unanswered(e);
    }
  }

  private static <R> Outcome<R> unanswered(PeerException failure) {
    return switch (failure.kind()) {
      case REFUSED, NOT_EXECUTED, NOT_UNDERSTOOD -> new NotExecuted<>(Reason.MOVED);
      case UNKNOWN -> new Outcome.Unknown<>(false);
    };
  }

  @Override
  public Optional<List<QueueStats>> stats(NodeId other, String queue) {
    Wire.StatsRequest message = Wire.StatsRequest.newBuilder().setQueue(queue).build();
    try {
      Wire.StatsAnswer answer = link.ask(other, QueueSubject.STATS, message, STATS_TIMEOUT);
      if (troubles.put(other, answer.getTroublesList()) == null) {
        troubles.keySet().retainAll(others()); // Forget nodes that have left.
      }
      List<Wire.QueueStats> known = answer.getQueuesList();
      long now = Micros.of(clock.calendar().instant());
      return Optional.of(known.stream().map(one -> StatsCodec.stats(one, now)).toList());
    } catch (PeerException e) {
      log.atDebug().addKeyValue("node", other).setCause(e).log("failed to fetch queue statistics");
      return Optional.empty();
    }
  }

  /// Returns each other node's quota usage by namespace, or empty for a node that reports none.
  public Map<NodeId, Optional<Map<String, QuotaUse>>> quotaUses() {
    return new PartitionRouter(this, clock).onEachNode(this::quotaUses);
  }

  private Optional<Map<String, QuotaUse>> quotaUses(NodeId other) {
    Wire.QuotasRequest message = Wire.QuotasRequest.getDefaultInstance();
    try {
      return Optional.of(
          QuotaCodec.uses(link.ask(other, QueueSubject.QUOTAS, message, STATS_TIMEOUT)));
    } catch (PeerException e) {
      log.atDebug().addKeyValue("node", other).setCause(e).log("failed to fetch quota usage");
      return Optional.empty();
    }
  }

  @Override
  public List<LeaseHolder> holders(NodeId other, String queue) {
    Wire.HoldersRequest message = Wire.HoldersRequest.newBuilder().setQueue(queue).build();
    try {
      List<Wire.Holder> holders =
          link.ask(other, QueueSubject.HOLDERS, message, HOLDERS_TIMEOUT).getHoldersList();
      long now = Micros.of(clock.calendar().instant());
      return holders.stream().map(holder -> StatsCodec.holder(holder, now)).toList();
    } catch (PeerException e) {
      log.atDebug().addKeyValue("node", other).setCause(e).log("failed to fetch lease holders");
      return List.of();
    }
  }

  @Override
  public PartSearch.Found findParts(
      Target target, PartSearch search, Reservation memory, long deadline) {
    Wire.FindParts message =
        JoinCodec.message(search).setPartition(QueueCodec.message(target)).build();
    // The other node holds memory of the same kind while it answers, so this node must not wait.
    ResponseMemory reserve = new ResponseMemory(() -> memory, Duration.ZERO);
    try {
      return JoinCodec.found(
          link.ask(target.owner(), QueueSubject.FIND_PARTS, message, patience(deadline), reserve));
    } catch (PeerException e) {
      log.atDebug()
          .addKeyValue("node", target.owner())
          .setCause(e)
          .log("failed to search for parts");
      return PartSearch.Found.UNAVAILABLE;
    }
  }

  @Override
  public QueueActivity activity(NodeId other, String queue, WorkHistory.Reach reach) {
    try {
      return ActivityCodec.activity(
          link.ask(
              other, QueueSubject.ACTIVITY, ActivityCodec.request(queue, reach), STATS_TIMEOUT));
    } catch (PeerException e) {
      log.atDebug().addKeyValue("node", other).setCause(e).log("failed to fetch queue activity");
      return QueueActivity.NONE;
    }
  }

  @Override
  public NodeReport report(NodeId other) {
    Wire.FindingsRequest message = Wire.FindingsRequest.getDefaultInstance();
    return FindingCodec.report(link.ask(other, QueueSubject.FINDINGS, message, FINDINGS_TIMEOUT));
  }

  @Override
  public List<StorageTrouble> troubles(NodeId other) {
    return troubles.getOrDefault(other, List.of()).stream().map(ActivityCodec::trouble).toList();
  }

  @Override
  public Outcome<Boolean> checkEmpty(Target target, long deadline) {
    Wire.IsEmpty message =
        Wire.IsEmpty.newBuilder().setPartition(QueueCodec.message(target)).build();
    try {
      Wire.IsEmptyAnswer answer =
          askMember(target.owner(), QueueSubject.IS_EMPTY, message, patience(deadline));
      return answer.getMoved()
          ? new NotExecuted<>(Reason.MOVED)
          : new Outcome.Done<>(answer.getEmpty());
    } catch (PeerException e) {
      // The caller asks again, and the partition may have another owner by then.
      return new NotExecuted<>(Reason.MOVED);
    }
  }

  @Override
  public QueueSeals.Answer seal(NodeId owner, QueueRecord queue, Duration timeout) {
    Wire.SealQueue message =
        Wire.SealQueue.newBuilder().setQueue(queue.name()).setVersion(queue.version()).build();
    try {
      Wire.SealedPartitions answer = askMember(owner, QueueSubject.SEAL, message, timeout);
      return new QueueSeals.Answer(
          answer.getLocationsList().stream().map(PartitionKey::new).collect(Collectors.toSet()),
          answer.getFoundItems());
    } catch (PeerException e) {
      log.atInfo()
          .addKeyValue("node", owner)
          .addKeyValue("queue", queue.name())
          .setCause(e)
          .log("a node did not seal its partitions, so their queue is not deleted");
      return QueueSeals.Answer.NOTHING_SEALED;
    }
  }

  @Override
  public void close() {
    announcements.close();
    interests.close();
  }
}
