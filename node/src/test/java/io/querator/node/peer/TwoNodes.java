package io.querator.node.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.querator.access.AccessData;
import io.querator.api.CallMemory;
import io.querator.api.quota.Quotas;
import io.querator.cluster.Member;
import io.querator.cluster.NodeId;
import io.querator.cluster.OwnershipView;
import io.querator.cluster.Release;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.link.PeerException.Kind;
import io.querator.node.peer.earlier.EarlierForm;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.TestService;
import io.querator.service.lease.ForwardedLeases;
import io.querator.service.lease.GiveBacks;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.Peers.Target;
import io.querator.storage.memory.MemoryAccessLog;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// A node that has a queue of one partition, and another one that asks for it, over a link that
/// loses messages.
final class TwoNodes implements AutoCloseable {
  static final NodeId ASKING = new NodeId("asking");
  static final NodeId OWNER = new NodeId("owner");

  final TestService owner = new TestService().started();
  final ServedQueue queue = owner.queue(1);
  final PartitionSlot slot = queue.partitions().getFirst();
  final Target target = new Target(OWNER, queue.name(), slot.key());
  final QueuePeers peers;

  /// Holds the responses on the asking node.
  final MemoryPool pool = new MemoryPool("requests", 1 << 20);

  /// The subjects whose next message is lost before it arrives, or its answer.
  final Set<String> lostRequests = new HashSet<>();

  final Set<String> lostAnswers = new HashSet<>();

  /// The subjects that the owner does not know.
  final Set<String> unknownSubjects = new HashSet<>();

  /// The last message of each subject.
  final Map<String, byte[]> requests = new ConcurrentHashMap<>();

  /// Of the owner.
  final AccessData access = new AccessData(new MemoryAccessLog(), List::of, InstantSource.system());

  /// Previous release: whether the asking node sends and expects the [EarlierForm].
  boolean usesEarlierForm;

  private final QueueServer server;
  private final GiveBacks giveBacks;
  private final ForwardedLeases forwarded;

  TwoNodes() {
    OwnershipView view = view();
    peers =
        new QueuePeers(
            ASKING, this::call, pool, owner.node.clock(), () -> view, _ -> null, _ -> {});
    giveBacks = new GiveBacks(peers, owner.node.clock());
    forwarded = new ForwardedLeases(new Queues(), peers, giveBacks, owner.node.clock());
    Quotas quotas = new Quotas(access, owner.node.queues(), owner.node.clock(), Map::of);
    server = new QueueServer(owner.node, peers, access, quotas);
  }

  /// Leases as the asking node does, which withdraws its request if the outcome is unknown.
  LeaseAnswer lease(Target from, Waiter waiter, long deadline) {
    try (var request = forwarded.begin(OWNER, queue.settings().leaseTimeout())) {
      LeaseAnswer answer = peers.lease(from, waiter, deadline, request);
      if (!(answer instanceof LeaseAnswer.Unknown)) {
        request.answered();
      }
      return answer;
    }
  }

  static OwnershipView view() {
    int featureLevel = Release.CURRENT.featureLevel();
    List<Member> members =
        Stream.of(ASKING, OWNER)
            .map(node ->
                new Member(node, new UUID(0, 1), "", "", true, 0, featureLevel, "", 0, 1_000))
            .toList();
    return new OwnershipView(1, 1, 1, 0, null, members, List.of(), List.of(), 0, List.of());
  }

  synchronized byte[] call(NodeId to, String subject, byte[] message, Duration timeout) {
    if (lostRequests.remove(subject)) {
      throw new PeerException(Kind.UNKNOWN, "lost on purpose", null);
    }
    if (unknownSubjects.contains(subject)) {
      throw new PeerException(Kind.NOT_UNDERSTOOD, "unknown subject", null);
    }
    requests.put(subject, message);
    byte[] answer;
    try (CallMemory memory = new CallMemory()) {
      answer =
          usesEarlierForm
              ? inEarlierForm(
                  subject, message, bytes -> server.answer(ASKING, subject, bytes, timeout, memory))
              : server.answer(ASKING, subject, message, timeout, memory);
    }
    if (lostAnswers.remove(subject)) {
      throw new PeerException(Kind.UNKNOWN, "lost on purpose", null);
    }
    return answer;
  }

  private static byte[] inEarlierForm(String name, byte[] request, UnaryOperator<byte[]> owner) {
    QueueSubject<?, ?> subject =
        QueueSubject.ALL.stream().filter(one -> one.name().equals(name)).findAny().orElseThrow();
    try {
      Message message = subject.request().getParserForType().parseFrom(request);
      return EarlierForm.read(subject.answer(), owner.apply(EarlierForm.write(message)))
          .toByteArray();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError("a node sends only Protobuf", e);
    }
  }

  @Override
  public void close() {
    giveBacks.close();
    peers.close();
    access.close();
    owner.close();
  }
}
