package io.querator.node;

import com.google.protobuf.InvalidProtocolBufferException;
import io.querator.access.AccessData;
import io.querator.api.Api;
import io.querator.api.CallHandlers;
import io.querator.api.CallMemory;
import io.querator.api.CallObserver;
import io.querator.api.Caller;
import io.querator.api.Forwarded;
import io.querator.api.ReplyException;
import io.querator.api.quota.Quotas;
import io.querator.api.route.Forwarding;
import io.querator.client.Outcome;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.cluster.Member;
import io.querator.cluster.NodeId;
import io.querator.cluster.OwnershipTable;
import io.querator.cluster.OwnershipView;
import io.querator.cluster.Release;
import io.querator.cluster.link.ControlPlane;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.member.ClusterMember;
import io.querator.cluster.member.MemberSettings;
import io.querator.cluster.member.OwnershipHost;
import io.querator.node.access.AuditLog;
import io.querator.node.check.ClusterChecks;
import io.querator.node.config.ClusterSettings;
import io.querator.node.config.HostPort;
import io.querator.node.config.NodeSettings;
import io.querator.node.config.Seeds;
import io.querator.node.health.NodeState;
import io.querator.node.http.HttpApi;
import io.querator.node.http.HttpServer;
import io.querator.node.http.MessageHandler;
import io.querator.node.http.SiteRules;
import io.querator.node.http.Tls;
import io.querator.node.peer.HttpForwarding;
import io.querator.node.peer.PeerAuthenticator;
import io.querator.node.peer.PeerClient;
import io.querator.node.peer.QueuePeers;
import io.querator.node.peer.QueueServer;
import io.querator.node.peer.message.Wire;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.time.NodeClock;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.member.Membership;
import io.querator.service.routing.PartitionLoad;
import io.querator.service.wiring.NodeService;
import io.querator.storage.AccessLog;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// This node's connection to its cluster: the listener for other nodes, the client to them, and the
/// member.
///
/// A node without seed nodes is a cluster of one, and uses the same code.
final class ClusterConnection implements AutoCloseable {
  /// The feature level that this node advertises to the other nodes.
  static final int FEATURE_LEVEL =
      Integer.getInteger("querator.feature-level", Release.CURRENT.featureLevel());

  private static final Duration CALL_BACK_TIMEOUT = Duration.ofSeconds(1);
  private static final HostPort LOOPBACK = new HostPort("127.0.0.1", 0);

  private final NodeSettings settings;
  private final NodeId node;
  private final RaftFolder folder;
  private final UUID incarnation = UUID.randomUUID();
  private final Map<NodeId, HostPort> seeds = new HashMap<>();

  /// The addresses of nodes that want to join, while this node is calling them back.
  private final Map<NodeId, String> joining = new ConcurrentHashMap<>();

  private final ClusterChecks checks;
  private final PeerClient client;
  private final Forwarding forwarding;
  private final QueuePeers peers;
  private final ServingCheck servingCheck;
  private final HttpServer server;
  private final String peerAddress;
  private final String apiAddress;
  private volatile @Nullable ClusterMember member;
  private volatile @Nullable NodeService service;
  private volatile @Nullable QueueServer queues;

  /// Starts the listener for other nodes, which asks them to retry until this node is set up.
  ///
  /// @param state whether calls are served
  /// @param clients the server for clients
  /// @param certificates for TLS between nodes; null disables it
  /// @throws StartException if it cannot listen, or the secret cannot be read
  ClusterConnection(
      NodeSettings settings,
      NodeClock clock,
      NodeState state,
      HttpServer clients,
      @Nullable Certificates certificates,
      HttpForwarding.ForwardObserver observer) {
    this.settings = settings;
    ClusterSettings cluster = settings.cluster();
    node = new NodeId(Services.owner(settings));
    Seeds given = cluster.seeds();
    if (given != null) {
      given.addresses().forEach((name, address) -> seeds.put(new NodeId(name), address));
    }
    byte[] secret = ClusterSecret.of(cluster);
    List<byte[]> accepted = ClusterSecret.accepted(cluster, secret);
    int callsMax = FileDescriptors.TO_NODES.connectionsMax(PeerClient.CALLS_MAX);
    client =
        new PeerClient(
            node,
            secret,
            WallClock.system(),
            this::address,
            callsMax,
            certificates == null ? null : certificates::context);
    checks =
        new ClusterChecks(node, seeds.keySet(), client, () -> view().members(), clock.calendar());
    forwarding = new HttpForwarding(client, clients.memory().pool(), observer);
    peers =
        new QueuePeers(
            node,
            client,
            clients.memory().pool(),
            clock,
            this::view,
            this::find,
            ready -> learn(ready));
    servingCheck =
        new ServingCheck(state, new PeerAuthenticator(node, accepted, WallClock.system()), true);
    server =
        Listener.start(
            settings,
            listen(cluster),
            "cluster.listen",
            FileDescriptors.FROM_NODES,
            new HttpApi(
                Map.of(), messages(), SiteRules.ANY_NAME, servingCheck, AuditLog::forwarded),
            certificates == null ? null : new Tls(certificates::context, Tls.Clients.NODES));
    peerAddress = peerAddress(cluster);
    HostPort api = cluster.apiAddress();
    apiAddress = (api == null ? reachable(settings.listen().at(clients.port())) : api).toString();
    // This comes last, because nothing would delete a temporary folder if a later step failed.
    folder = settings.keepsNothing() ? RaftFolder.temporary() : new RaftFolder(settings.data());
  }

  private HostPort listen(ClusterSettings cluster) {
    HostPort listen = cluster.listen();
    return listen != null ? listen : seeds.getOrDefault(node, LOOPBACK);
  }

  private String peerAddress(ClusterSettings cluster) {
    HostPort address = cluster.address();
    HostPort seed = seeds.get(node);
    if (address != null) {
      return address.toString();
    }
    return seed != null ? seed.toString() : reachable(listen(cluster).at(server.port())).toString();
  }

  /// Replaces a wildcard address, to which nobody can connect, with this machine's host name.
  private HostPort reachable(HostPort listen) {
    return listen.isAny() ? new HostPort(Services.hostName(), listen.port()) : listen;
  }

  /// Returns a node's address. The local seed list takes precedence over the address that the node
  /// advertises, so that each node can use a different route.
  private Optional<String> address(NodeId other) {
    HostPort seed = seeds.get(other);
    if (seed != null) {
      return Optional.of(seed.toString());
    }
    String advertised = joining.get(other);
    if (advertised != null) {
      return Optional.of(advertised);
    }
    return view().members().stream()
        .filter(one -> one.id().equals(other))
        .map(Member::peer)
        .findFirst();
  }

  private OwnershipView view() {
    ClusterMember joined = member;
    return joined == null ? new OwnershipTable().view() : joined.view();
  }

  private @Nullable ServedQueue find(String queue) {
    NodeService serving = service;
    return serving == null ? null : serving.queues().find(queue);
  }

  private void learn(QueuePeers.Ready ready) {
    NodeService serving = service;
    if (serving != null) {
      serving.learn(
          ready.queue(),
          ready.partition(),
          new PartitionLoad.Ready(
              ready.waiting(), ready.headPlacedAt(), ready.priority(), ready.leftToOwner()),
          ready.flow());
    }
  }

  private Map<String, MessageHandler> messages() {
    Map<String, MessageHandler> messages = new HashMap<>();
    for (String subject : subjects()) {
      MessageHandler handler =
          (caller, message, memory) -> answer(caller, subject, message, memory);
      MessageHandler.Urgent urgent = handler::answer;
      messages.put(
          PeerClient.MESSAGES + subject, ControlPlane.includes(subject) ? urgent : handler);
    }
    return messages;
  }

  private static Set<String> subjects() {
    Set<String> subjects = new HashSet<>(ClusterMember.subjects());
    subjects.addAll(QueueServer.subjects());
    subjects.addAll(ClusterChecks.SUBJECTS);
    subjects.add(ClusterChecks.CALL_BACK);
    return subjects;
  }

  private byte[] answer(Caller caller, String subject, byte[] message, CallMemory memory) {
    ClusterMember joined = member;
    QueueServer serving = queues;
    NodeId from = new NodeId(caller.name());
    checks.calledBy(from);
    try {
      if (subject.startsWith(QueueServer.SUBJECTS)) {
        if (serving == null) {
          throw notYet();
        }
        return serving.answer(from, subject, message, time(caller), memory);
      }
      if (joined == null) {
        throw notYet();
      }
      if (subject.equals(ClusterChecks.CALL_BACK)) {
        return callBack(from, Wire.CallBack.parseFrom(message)).toByteArray();
      }
      return ClusterChecks.SUBJECTS.contains(subject)
          ? checks.answer(from, subject, message)
          : joined.answer(from, subject, message);
    } catch (PeerException e) {
      Outcome outcome =
          e.kind() == PeerException.Kind.UNKNOWN ? Outcome.UNKNOWN : Outcome.NOT_EXECUTED;
      throw new ReplyException(
          ReplyCode.RETRY_REQUEST,
          String.valueOf(e.getMessage()),
          Map.of(Outcome.DETAIL, outcome.text()));
    } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
      throw new ReplyException(ReplyCode.BAD_REQUEST, String.valueOf(e.getMessage()));
    }
  }

  /// Calls a node at the address that this node would use if it were a member.
  private Wire.CallBackResult callBack(NodeId other, Wire.CallBack request) {
    joining.put(other, request.getAddress());
    Wire.CallBackResult.Builder result = Wire.CallBackResult.newBuilder();
    try {
      NodeId called = request.getSeed().isEmpty() ? other : new NodeId(request.getSeed());
      address(called).ifPresent(result::setAddress);
      member().ping(called, CALL_BACK_TIMEOUT);
    } catch (PeerException e) {
      result.setError(String.valueOf(e.getMessage()));
    } finally {
      joining.remove(other);
    }
    return result.build();
  }

  private static Duration time(Caller caller) {
    Forwarded forwarded = caller.forwarded();
    return forwarded == null ? Duration.ZERO : forwarded.time();
  }

  private static ReplyException notYet() {
    return ReplyException.retry(
        RefusalCode.STARTING, "the node is not there yet", Outcome.NOT_EXECUTED);
  }

  /// Creates the access data, whose changes are announced to the other nodes.
  AccessData access(AccessLog log, InstantSource clock) {
    return new AccessData(log, peers::accessNodes, clock);
  }

  /// Creates the namespace quotas, which count the usage on all nodes.
  Quotas quotas(AccessData access, Queues served, InstantSource clock) {
    return new Quotas(access, served, clock, peers::quotaUses);
  }

  /// Returns the handle with which the service joins the cluster.
  Membership membership() {
    return new Membership(node, incarnation, peers, this::join);
  }

  private ClusterMember join(OwnershipHost host) {
    folder.lock();
    ClusterMember joined = open(host);
    member = joined;
    return joined;
  }

  private ClusterMember open(OwnershipHost host) {
    try {
      return member(host);
    } catch (RuntimeException e) {
      throw new StartException("cannot open the ownership table in " + folder.path() + ": " + e, e);
    }
  }

  private ClusterMember member(OwnershipHost host) {
    return new ClusterMember(
        new MemberSettings(
            node,
            incarnation,
            apiAddress,
            peerAddress,
            Objects.requireNonNullElse(settings.cluster().machine(), ""),
            seeds.isEmpty() ? Set.of(node) : seeds.keySet(),
            folder.path(),
            settings.cluster().lease(),
            settings.cluster().electionTimeout(),
            settings.cluster().balanceLoad(),
            FEATURE_LEVEL,
            NodeVersion.text()),
        client,
        host);
  }

  /// Starts voting in Raft, and starts the [#checks].
  ///
  /// @return completes when this node has found the others
  CompletableFuture<?> vote() {
    if (seeds.keySet().equals(Set.of(node))) {
      // A single seed node must first learn from its Raft log which nodes may still be serving.
      member().whenLeading().thenRun(() -> checks.start(peerAddress, member()));
    } else if (!seeds.isEmpty()) {
      member().leadOnlyIf(checks::mayLead);
      checks.start(peerAddress, member());
    }
    member().whenAdmitted().thenRun(checks::admitted);
    return member().vote();
  }

  ClusterChecks checks() {
    return checks;
  }

  /// Starts answering the queue messages of other nodes.
  void answerFor(NodeService opened, AccessData access, Quotas quotas) {
    service = opened;
    queues = new QueueServer(opened, peers, access, quotas);
  }

  Forwarding forwarding() {
    return forwarding;
  }

  /// Serves the calls that other nodes forward.
  void serve(NodeService opened, CallHandlers handlers) {
    server.memory().shareAmong(opened.queues(), opened.pools().deliveries());
    server.serve(
        new Api(
            handlers,
            opened::allNodesAreNew,
            new Api.Policy(
                servingCheck::check,
                settings.http().callsMax(),
                CallObserver.NONE,
                AuditLog::forwarded)));
  }

  /// The memory for the requests of other nodes.
  MemoryPool pool() {
    return server.memory().pool();
  }

  ClusterMember member() {
    ClusterMember joined = member;
    if (joined == null) {
      throw new IllegalStateException("has not joined");
    }
    return joined;
  }

  /// See [PeerClient#sent].
  Map<String, ? extends Number> sent() {
    return client.sent();
  }

  /// Disconnects from the cluster, and stops answering other nodes.
  @Override
  public void close() {
    checks.close();
    ClusterMember joined = member;
    if (joined != null) {
      joined.close();
    }
    peers.close();
    server.close();
    client.close();
    folder.close();
  }
}
