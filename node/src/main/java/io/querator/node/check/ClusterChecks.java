package io.querator.node.check;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.InvalidProtocolBufferException;
import io.querator.cluster.Member;
import io.querator.cluster.NodeId;
import io.querator.cluster.link.ControlPlane;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.link.PeerLink;
import io.querator.cluster.member.ClusterMember;
import io.querator.node.peer.FindingCodec;
import io.querator.node.peer.message.Wire;
import io.querator.service.finding.Finding;
import io.querator.service.health.NodeReport;
import io.querator.storage.Parallel;
import io.querator.storage.StorageException;
import io.querator.storage.database.Database;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs this node's [DatabaseCheck]s, its [AddressCheck] and its [ReleaseCheck], and answers the
/// checks of other nodes. Thread-safe.
public final class ClusterChecks implements AutoCloseable {
  /// The subjects of the messages that [#answer] takes.
  public static final Set<String> SUBJECTS = Set.of(Witnesses.SUBJECT, ReportedFailures.SUBJECT);

  /// The subject of a [Wire.CallBack].
  public static final String CALL_BACK = AddressCheck.SUBJECT;

  /// The first storage has the queue definitions, so it is compared whatever a node calls it.
  private static final String FIRST = "";

  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(1);
  private static final Logger log = LoggerFactory.getLogger(ClusterChecks.class);

  private final PeerLink link;
  private final InstantSource clock;
  private final Witnesses witnesses;
  private final AddressCheck address;
  private final ReleaseCheck release;
  private final ReportedFailures reported;
  private final Map<String, DatabaseCheck> databases = new ConcurrentSkipListMap<>();
  private volatile String advertised = "";
  private volatile BooleanSupplier canTakeOver = () -> false;

  /// @param members returns the current members of the cluster
  public ClusterChecks(
      NodeId node,
      Set<NodeId> seeds,
      PeerLink link,
      Supplier<List<Member>> members,
      InstantSource clock) {
    this.link = link;
    this.clock = clock;
    witnesses = new Witnesses(node, Set.copyOf(seeds), link, members);
    address = new AddressCheck(node, seeds, link, System::nanoTime);
    release = new ReleaseCheck(node);
    reported = new ReportedFailures(clock);
  }

  /// Adds a storage. Call this for all storages in their configured order, before any other method.
  ///
  /// @param database throws a [StorageException] until the storage has been opened
  /// @return the same database, which is unavailable unless it is the one that the cluster uses
  public Supplier<Database> guard(String name, Supplier<Database> database) {
    String wireName = databases.isEmpty() ? FIRST : name;
    DatabaseCheck check = new DatabaseCheck(name, wireName, database, witnesses, clock);
    databases.put(wireName, check);
    return new GuardedDatabase(database, check);
  }

  /// @param advertised the address at which this node expects other nodes to call it
  public void start(String advertised, ClusterMember member) {
    this.advertised = advertised;
    databases.values().forEach(check -> ControlPlane.start("database-check", check::run));
    ControlPlane.start("address-check", () -> address.run(advertised));
    ControlPlane.start("release-check", () -> release.run(member::findTooOld));
  }

  /// Compares the databases again, now that the cluster has admitted this node. A starting node
  /// knows only the seed nodes, which may all have restarted on a copy while other members served.
  public void admitted() {
    if (!witnesses.areAllSeeds()) {
      databases.values().forEach(DatabaseCheck::repeat);
    }
  }

  private DatabaseCheck first() {
    return requireNonNull(databases.get(FIRST), "no storage is guarded");
  }

  /// Completes when the first storage has been accepted.
  public CompletableFuture<?> whenConfirmed() {
    return first().whenConfirmed();
  }

  /// Says why [#whenConfirmed] is not complete yet.
  public String obstacle() {
    return first().obstacle();
  }

  /// Completes when the running seed nodes have reached this node.
  public CompletableFuture<?> whenReached() {
    return address.whenReached();
  }

  /// Completes when the cluster is known to have no node that is too old for this one.
  public CompletableFuture<?> whenReleasesFit() {
    return release.whenPassed();
  }

  /// Blocks briefly after a change of a database server.
  ///
  /// @throws StorageException.Unavailable if the first storage is not accepted, or another storage
  ///   is the wrong database
  public void requireRightDatabases() {
    databases.forEach((name, check) -> {
      if (name.equals(FIRST) || check.mismatch().isPresent()) {
        check.require();
      }
    });
  }

  /// Whether this node can do a leader's work, which is to read the queue definitions and to
  /// receive heartbeats.
  public boolean mayLead() {
    return first().mismatch().isEmpty() && address.failure().isEmpty();
  }

  /// Returns the checks that this node currently fails.
  public List<Finding> failures() {
    return Stream.concat(setupFailures().stream(), release.failure().stream()).toList();
  }

  /// Returns the [#failures] that concern this node's databases and address.
  public List<Finding> setupFailures() {
    return Stream.concat(
            databases.values().stream().map(DatabaseCheck::mismatch), Stream.of(address.failure()))
        .flatMap(Optional::stream)
        .toList();
  }

  /// Returns the failures of this node, and those that other nodes have reported.
  public List<Finding> findings() {
    return Stream.concat(failures().stream(), reported.findings().stream()).toList();
  }

  /// Whether another node currently reports a failed check.
  boolean reportsFailure(NodeId other) {
    return reported.includes(other);
  }

  /// Records that a message has arrived, which shows that its sender can call this node.
  public void calledBy(NodeId other) {
    address.calledBy(other);
  }

  /// See [AddressCheck#recheck].
  Optional<Finding> recheckAddress() {
    return address.recheck(advertised);
  }

  /// Sets what this node answers to the reports of other nodes. It says no until this is called.
  void canTakeOverIf(BooleanSupplier condition) {
    canTakeOver = condition;
  }

  /// Sends the current [#failures] to other nodes. Blocks for a second at most.
  public void reportFailures() {
    var _ = report(failures());
  }

  /// Sends findings to other nodes, where they replace this node's previous report.
  ///
  /// @return for each node that has answered, whether it could take over this node's partitions
  Map<NodeId, Boolean> report(List<Finding> findings) {
    byte[] report = FindingCodec.message(new NodeReport(findings, null, null)).toByteArray();
    return Parallel.map(
            witnesses.others(), other -> report(other, report).map(fit -> Map.entry(other, fit)))
        .stream()
        .flatMap(Optional::stream)
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  private Optional<Boolean> report(NodeId other, byte[] report) {
    try {
      byte[] answer = link.call(other, ReportedFailures.SUBJECT, report, REPORT_TIMEOUT);
      return Optional.of(!Wire.ReportAnswer.parseFrom(answer).getUnfit());
    } catch (PeerException e) {
      log.atDebug().addKeyValue("node", other).setCause(e).log("cannot report to another node");
      return Optional.empty();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a malformed answer from " + other, e);
    }
  }

  /// Answers a message with one of the [#SUBJECTS]. Blocks.
  ///
  /// @throws PeerException if this node's database is unavailable
  public byte[] answer(NodeId from, String subject, byte[] message)
      throws InvalidProtocolBufferException {
    if (subject.equals(Witnesses.SUBJECT)) {
      return testify(Wire.MarkerQuery.parseFrom(message)).toByteArray();
    }
    reported.heard(from, FindingCodec.report(Wire.FindingsAnswer.parseFrom(message)).findings());
    boolean fit = canTakeOver.getAsBoolean() && failures().isEmpty();
    return Wire.ReportAnswer.newBuilder().setUnfit(!fit).build().toByteArray();
  }

  private Wire.MarkerAnswer testify(Wire.MarkerQuery query) {
    DatabaseCheck check = databases.get(query.getStorage());
    if (check == null) {
      return Wire.MarkerAnswer.newBuilder().setLacksStorage(true).build();
    }
    try {
      return check.answer(query);
    } catch (StorageException e) {
      throw new PeerException(PeerException.Kind.NOT_EXECUTED, String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public void close() {
    databases.values().forEach(DatabaseCheck::close);
    address.close();
    release.close();
  }
}
