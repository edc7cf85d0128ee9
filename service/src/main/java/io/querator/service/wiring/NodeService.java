package io.querator.service.wiring;

import io.querator.cluster.NodeLoad;
import io.querator.cluster.Ownership;
import io.querator.cluster.Release;
import io.querator.cluster.member.ClusterMember;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.PartitionContext;
import io.querator.queue.TurnObserver;
import io.querator.queue.budget.MemoryPools;
import io.querator.queue.flow.FlowStats;
import io.querator.queue.memory.LeaseBudget;
import io.querator.queue.memory.MemoryBudget;
import io.querator.queue.memory.Trail;
import io.querator.queue.time.DatabaseClocks;
import io.querator.queue.time.NodeClock;
import io.querator.service.AdmissionRules;
import io.querator.service.QueuePartition;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.ServiceSettings;
import io.querator.service.browse.ItemReader;
import io.querator.service.catalog.CatalogueFollower;
import io.querator.service.catalog.DatabaseFailovers;
import io.querator.service.catalog.DefinitionResult;
import io.querator.service.catalog.DeletionGuard;
import io.querator.service.catalog.MissingDefinitions;
import io.querator.service.catalog.OrphanCleaner;
import io.querator.service.catalog.PartitionDrains;
import io.querator.service.catalog.PartitionRecords;
import io.querator.service.catalog.PartitionSeals;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.service.catalog.QueueSeals;
import io.querator.service.catalog.QueueUpdater;
import io.querator.service.catalog.RevertedDefinitions;
import io.querator.service.catalog.StoredPartitions;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.finding.Findings;
import io.querator.service.health.ClusterFindings;
import io.querator.service.health.DamageFindings;
import io.querator.service.health.StorageTroubles;
import io.querator.service.job.JobLocator;
import io.querator.service.join.JoinWatch;
import io.querator.service.lease.ForwardedLeases;
import io.querator.service.lease.GiveBacks;
import io.querator.service.lease.ReadyHints;
import io.querator.service.lease.RemoteWaiters;
import io.querator.service.member.Membership;
import io.querator.service.member.NodePeers;
import io.querator.service.ownership.ClusterAssignment;
import io.querator.service.ownership.DividedLimits;
import io.querator.service.ownership.HistoryLosses;
import io.querator.service.ownership.MissingPartitions;
import io.querator.service.ownership.OwnerTask;
import io.querator.service.ownership.OwnerTasks;
import io.querator.service.ownership.PartitionOpener;
import io.querator.service.ownership.TooOldNodes;
import io.querator.service.redrive.RedriveRecords;
import io.querator.service.redrive.Redrives;
import io.querator.service.relocation.PartitionMoves;
import io.querator.service.relocation.Relocations;
import io.querator.service.routing.PartitionLoad;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.RecentWork;
import io.querator.service.stats.SlowStorages;
import io.querator.service.storage.ClockWatch;
import io.querator.service.storage.Storage;
import io.querator.service.storage.StorageHeartbeats;
import io.querator.service.storage.Storages;
import io.querator.service.storage.WarmUp;
import io.querator.service.thread.BackgroundThreads;
import io.querator.service.thread.HangDetector;
import io.querator.service.thread.ServiceThread;
import io.querator.service.transfer.DroppedItems;
import io.querator.service.transfer.QueueRuns;
import io.querator.service.transfer.TransferCalls;
import io.querator.service.transfer.TransferDirectory;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.SetupRisk;
import io.querator.storage.catalog.Catalogue;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates and connects the components that serve a node's queues, and starts and stops them.
/// Thread-safe.
///
/// Only the code that wires a node uses this class. It passes each handler the components that the
/// handler needs.
///
/// [CatalogueFollower] keeps [Queues] up to date with the stored queue definitions, which
/// [QueueDefinitions] changes. [ClusterAssignment] decides which partitions this node opens. A
/// request handler looks up a [ServedQueue] in [#queues], and reaches its partitions through the
/// [#router].
public final class NodeService implements AutoCloseable {
  /// How long a reading of a database's clock is reused. In this time, two clocks whose speeds
  /// differ by one part in 10,000 drift apart by half a millisecond.
  private static final Duration DATABASE_CLOCK_KEPT = Duration.ofSeconds(5);

  private static final int WARM_UP_THREADS = 64;

  private static final Logger log = LoggerFactory.getLogger(NodeService.class);

  private final NodeClock clock;
  private final ServiceThread thread = new ServiceThread();
  private final Queues queues;
  private final AdmissionRules admission;
  private final SecureRandom random = new SecureRandom();
  private final PartitionContext context;
  private final MemoryPools pools = MemoryPools.forHeap(Runtime.getRuntime().maxMemory());
  private final Storages storages;
  private final CatalogueFollower follower;
  private final QueueDefinitions definitions;
  private final PartitionSeals seals;
  private final QueueSeals queueSeals;
  private final ItemReader items;
  private final JobLocator jobs;
  private final OrphanCleaner orphanCleaner;
  private final MissingDefinitions missingDefinitions;
  private final WarmUp warmUp;
  private final DroppedItems droppedItems;
  private final PartitionMoves moves;
  private final Relocations relocations;
  private final Redrives redrives;
  private final JoinWatch joins;
  private final QueueRuns runs;
  private final TransferCalls transfers;
  private final PartitionOpener opener;
  private final MissingPartitions missing;
  private final ClockWatch clocks;
  private final StorageHeartbeats heartbeats;
  private final HistoryLosses losses;
  private final SlowStorages slow = new SlowStorages();
  private final StorageTroubles troubles;
  private final Findings findings = new Findings();
  private final ClusterAssignment assignment;
  private final NodePeers peers;
  private final PartitionRouter router;
  private final OwnerTasks ownerTasks;
  private final RemoteWaiters waiters;
  private final ReadyHints hints;
  private final GiveBacks giveBacks;
  private final ForwardedLeases forwardedLeases;
  private final ClusterStats stats;
  private final ClusterFindings clusterFindings;
  private final ClusterMember member;
  private volatile Reason ending = Reason.SHUTDOWN;

  /// What a service is built from.
  ///
  /// @param storages the configured databases, which are closed together with the service
  /// @param catalogue the queue definitions, which are stored in the first storage
  /// @param observer receives the measurements of every partition's turns
  /// @param lateWrites how long a catalogue change with an unknown outcome may take to appear in
  ///   the database
  public record Setup(
      ServiceSettings settings,
      List<Storage> storages,
      Catalogue catalogue,
      NodeClock clock,
      TurnObserver observer,
      Duration lateWrites,
      Membership membership) {
    /// This is longer than any statement is allowed to run.
    public static final Duration LATE_WRITES = Duration.ofSeconds(30);
  }

  /// @param queues an empty registry, which this service fills and in which quotas count items
  public NodeService(Setup setup, Queues queues, AdmissionRules admission) {
    this.queues = queues;
    findings.add(new DamageFindings(queues));
    this.admission = admission;
    Catalogue catalogue = setup.catalogue();
    String node = setup.membership().node().value();
    clock = setup.clock();
    storages = new Storages(setup.storages());
    findings.add(storages::setupFindings);
    peers = setup.membership().peers();
    router = new PartitionRouter(peers, clock);
    ownerTasks = new OwnerTasks(thread, queues, clock);
    hints = new ReadyHints(queues, peers);
    waiters = new RemoteWaiters(queues, peers, hints, clock);
    giveBacks = new GiveBacks(peers, clock);
    forwardedLeases = new ForwardedLeases(queues, peers, giveBacks, clock);
    missing = new MissingPartitions(storages, queues, thread);
    DatabaseClocks databaseClocks = new DatabaseClocks(clock, DATABASE_CLOCK_KEPT);
    clocks = new ClockWatch(databaseClocks, setup.storages().getFirst());
    findings.add(clocks::findings);
    heartbeats = new StorageHeartbeats(thread, storages, clocks);
    stats = new ClusterStats(peers, clock, heartbeats::unavailable);
    losses = new HistoryLosses(clock);
    troubles = new StorageTroubles(heartbeats, slow, losses);
    items = new ItemReader(clock, pools.deliveries());
    jobs = new JobLocator(peers, pools.deliveries(), clock);

    droppedItems = new DroppedItems(queues, clock);
    missingDefinitions = new MissingDefinitions(storages, queues, clock);
    queues.beforeRemoval(missingDefinitions::removing);
    findings.add(missingDefinitions::findings);
    TransferDirectory directory =
        new TransferDirectory(
            queues, timeout -> follower().catchUp(timeout), missingDefinitions::mayReturn);
    transfers =
        new TransferCalls(directory, admission, router, clock, droppedItems, this::allNodesAreNew);
    runs = new QueueRuns(queues, admission);
    context = createContext(setup, databaseClocks);
    int loadsMax = setup.settings().loadsMax();
    opener =
        new PartitionOpener(thread, storages, missing, losses, hints::isAwaited, context, loadsMax);
    assignment = createAssignment(setup.membership());
    findings.add(assignment::findings);
    warmUp = new WarmUp(node, storages, context.unobserved());

    StoredPartitions stored = new StoredPartitions(thread, storages, catalogue, clock.calendar());
    follower = createFollower(setup, stored);
    PartitionRecords records = new PartitionRecords(catalogue, setup.storages().getFirst());
    seals = new PartitionSeals(thread, records, follower, opener, stored, random);
    queueSeals = new QueueSeals(thread, queues, seals, clock);
    definitions = createDefinitions(setup, stored);
    moves = new PartitionMoves(catalogue, storages, queues, records, follower);
    relocations =
        new Relocations(
            thread, storages, records, follower, seals, stored, pools.turns(), node, random);
    redrives =
        new Redrives(
            queues, jobs, admission, items, new RedriveRecords(catalogue, follower), clock);
    joins =
        new JoinWatch(
            queues,
            peers,
            stats,
            definitions,
            follower,
            missingDefinitions,
            pools.deliveries(),
            clock);
    orphanCleaner = new OrphanCleaner(storages, catalogue, stored, follower);
    findings.add(orphanCleaner::findings);
    findings.add(queues.damaged()::findings);

    opener.connect(assignment, seals::found);
    member = setup.membership().join().apply(assignment);
    assignment.join(member);
    clusterFindings =
        new ClusterFindings(
            thread,
            storages,
            queues,
            findings,
            troubles,
            member,
            assignment,
            peers,
            definitions.partitionsMax());
  }

  private PartitionContext createContext(Setup setup, DatabaseClocks databaseClocks) {
    return new PartitionContext(
        clock,
        databaseClocks,
        setup.settings().partition(),
        new LeaseBudget(setup.settings().leasesMax()),
        new MemoryBudget(setup.settings().windowBytes()),
        pools,
        new Trail(),
        new BackgroundThreads(WARM_UP_THREADS),
        transfers,
        setup.observer(),
        () -> ThreadLocalRandom.current().nextLong(),
        () -> false,
        runs);
  }

  private ClusterAssignment createAssignment(Membership membership) {
    return new ClusterAssignment(
        membership.node(),
        membership.incarnation(),
        thread,
        storages,
        opener,
        missing,
        heartbeats,
        queues,
        () -> follower.checkAll());
  }

  private CatalogueFollower createFollower(Setup setup, StoredPartitions stored) {
    Catalogue catalogue = setup.catalogue();
    int waitersMax = setup.settings().waitersPerQueueMax();
    QueueUpdater updater =
        new QueueUpdater(
            thread,
            queues,
            assignment,
            peers,
            peers,
            waiters.clients(),
            hints,
            giveBacks,
            forwardedLeases,
            clock,
            waitersMax);
    RevertedDefinitions reverted =
        new RevertedDefinitions(
            catalogue, setup.storages().getFirst().name(), losses, clock.calendar());
    return new CatalogueFollower(
        thread, catalogue, queues, updater, stored, clock, peers, setup.lateWrites(), reverted);
  }

  private QueueDefinitions createDefinitions(Setup setup, StoredPartitions stored) {
    Catalogue catalogue = setup.catalogue();
    ServiceSettings settings = setup.settings();
    DeletionGuard guard = new DeletionGuard(catalogue, follower, queueSeals, peers, router);
    return new QueueDefinitions(
        catalogue,
        storages,
        heartbeats,
        queues,
        follower,
        stored,
        peers,
        guard,
        settings,
        clock,
        random);
  }

  /// Reads the catalogue, opens this node's partitions and starts the background tasks. If a
  /// storage is unavailable, the node keeps retrying, and rejects the affected calls with status
  /// 454 in the meantime.
  ///
  /// @return completes when each of this node's partitions has been opened or has failed to open.
  ///   The caller does not have to wait for it
  public CompletableFuture<?> start() {
    CompletableFuture<?> loaded = follower.start();
    loaded.thenRun(() -> orphanCleaner.begin(thread));
    schedule(new PartitionDrains(definitions, follower, seals, transfers, clock));
    schedule(new DividedLimits(peers, clock));
    new TooOldNodes(thread, member).begin();
    thread.run(() -> droppedItems.begin(thread));
    schedule(relocations);
    schedule(redrives);
    schedule(joins);
    missing.begin();
    clusterFindings.begin();
    DatabaseFailovers failovers = new DatabaseFailovers(thread, storages, queues, follower, clock);
    clocks.onJump(failovers::clockJumped);
    heartbeats.begin(failovers::serverChanged);
    thread.runAfter(RecentWork.STEP, this::countWork);
    loaded.thenRun(this::warmUp);
    return loaded;
  }

  /// Starts the [WarmUp] unless it has started already. Otherwise it starts when this node's
  /// partitions are open.
  ///
  /// @return completes when the warm-up has ended, successfully or not
  public CompletableFuture<?> warmUp() {
    thread.runInBackground(warmUp::run);
    return warmUp.ended();
  }

  private void countWork() {
    thread.runAfter(RecentWork.STEP, this::countWork);
    queues.all().forEach(queue -> queue.countWork(slow));
    slow.endStep();
  }

  /// Returns the registry through which any component reports its problems to operators.
  public Findings findings() {
    return findings;
  }

  public ClusterFindings clusterFindings() {
    return clusterFindings;
  }

  public StorageTroubles troubles() {
    return troubles;
  }

  /// See [ClusterAssignment#load].
  public Optional<NodeLoad> load() {
    return assignment.load();
  }

  /// Returns the error message of each storage whose last heartbeat failed, by storage name.
  public Map<String, String> storageFailures() {
    return heartbeats.failures();
  }

  /// Returns the object that counts and reports commits which a database has lost.
  public HistoryLosses losses() {
    return losses;
  }

  /// Returns what an operator should know about the setup of the storages.
  public List<String> storageWarnings() {
    return storages.warnings();
  }

  /// Returns the risks in the settings and state of every storage, by its name.
  public Map<String, List<SetupRisk>> storageRisks() {
    return storages.risks();
  }

  /// Returns a description of each cleanup that keeps failing, by storage name.
  public Map<String, String> cleanupProblems() {
    return storages.cleanupProblems();
  }

  /// Completes when the catalogue has been read for the first time after [#start()].
  public CompletableFuture<?> whenQueuesKnown() {
    return follower.whenQueuesKnown();
  }

  /// Records what another node has reported about the waiting items of a partition that it owns.
  public void learn(
      String queue, PartitionKey partition, PartitionLoad.Ready ready, @Nullable FlowStats flow) {
    ServedQueue served = queues.find(queue);
    PartitionSlot slot = served == null ? null : served.partition(partition);
    if (served != null && slot != null) {
      served.room().sawPriority(ready.priority());
      served.room().sawFlow(flow);
      slot.load().remoteFlow(flow);
      slot.load().remoteReady(ready);
    }
  }

  /// Returns this node's membership of the cluster.
  public ClusterMember member() {
    return member;
  }

  /// Returns a new detector for the service thread.
  public HangDetector hangDetector() {
    return new HangDetector(thread);
  }

  /// Whether every node of the cluster has the features of a release.
  public boolean clusterSupports(Release release) {
    return release.isSupportedByAll(member.view());
  }

  /// Whether every node of the cluster runs this release. A stored form or a behaviour that the
  /// previous release would misread must wait for that.
  public boolean allNodesAreNew() {
    return clusterSupports(Release.CURRENT);
  }

  public AdmissionRules admission() {
    return admission;
  }

  public CatalogueFollower follower() {
    return follower;
  }

  public RemoteWaiters waiters() {
    return waiters;
  }

  public ForwardedLeases forwardedLeases() {
    return forwardedLeases;
  }

  public PartitionRouter router() {
    return router;
  }

  /// Runs a task for the partitions that this node owns, from now on.
  public void schedule(OwnerTask task) {
    ownerTasks.schedule(task);
  }

  public NodePeers peers() {
    return peers;
  }

  /// Returns the clock for times that are stored, shown to users or given by them.
  public InstantSource calendar() {
    return clock.calendar();
  }

  /// Returns the monotonic clock, to which the deadlines of requests refer.
  public NodeClock clock() {
    return clock;
  }

  public Queues queues() {
    return queues;
  }

  /// Returns the reader of cluster-wide queue statistics.
  public ClusterStats stats() {
    return stats;
  }

  public QueueDefinitions definitions() {
    return definitions;
  }

  public QueueSeals queueSeals() {
    return queueSeals;
  }

  public Storages storages() {
    return storages;
  }

  public PartitionMoves moves() {
    return moves;
  }

  public JoinWatch joins() {
    return joins;
  }

  public Redrives redrives() {
    return redrives;
  }

  public ItemReader items() {
    return items;
  }

  public JobLocator jobs() {
    return jobs;
  }

  public TransferCalls transfers() {
    return transfers;
  }

  public QueueRuns runs() {
    return runs;
  }

  public OrphanCleaner orphanCleaner() {
    return orphanCleaner;
  }

  public MissingDefinitions missingDefinitions() {
    return missingDefinitions;
  }

  /// Returns the partitions that this node cannot find in its storages.
  public MissingPartitions missing() {
    return missing;
  }

  /// Counts the partitions that no node has opened, that are failing on this node, or that any node
  /// reports as failing or unreachable.
  public long unservedPartitions() {
    return Stream.concat(
            member.view().partitions().stream()
                .filter(partition -> partition.state() != Ownership.State.SERVING)
                .map(Ownership::key),
            queues.all().stream()
                .flatMap(queue -> queue.partitions().stream())
                .filter(slot -> slot.isReportedFailing() || isFailingHere(slot))
                .map(PartitionSlot::key))
        .distinct()
        .count();
  }

  private boolean isFailingHere(PartitionSlot slot) {
    return slot.isServedHere()
        && (slot.health() == PartitionSlot.Health.FAILING
            || definitions.isUnavailable(slot.record().storage()));
  }

  /// Returns how many items are leased in all partitions of this node.
  public int leasedItems() {
    return context.leases().used();
  }

  /// Returns the size, in bytes, of the item contents that this node's partitions have cached.
  public long windowBytes() {
    return context.memory().usedBytes();
  }

  /// Returns the memory for the items that this node reads from its databases.
  public MemoryPools pools() {
    return pools;
  }

  /// Reopens the partitions of a queue that are assigned to this node but have failed, even if
  /// another process has taken them over. Blocks until the reopening has started, or until the
  /// deadline.
  public void reopen(ServedQueue queue, long deadline) {
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    thread.run(() -> {
      List<QueuePartition> failed =
          queue.partitions().stream()
              .filter(PartitionSlot::isFailed)
              .map(slot -> new QueuePartition(queue, slot))
              .filter(assignment::isWanted)
              .toList();
      failed.forEach(wanted -> wanted.slot().reopening());
      opener.open(failed);
      begun.complete(true);
    });
    long wait = deadline - Micros.of(clock.instant());
    begun.completeOnTimeout(false, Math.max(0, wait), TimeUnit.MICROSECONDS).join();
  }

  /// Starts a shutdown: rejects all new calls, and ends the waiting lease requests. Returns
  /// immediately, and [#close] does the rest.
  ///
  /// @param left whether other nodes have taken over this node's partitions, so that clients can
  ///   retry there
  public void drain(boolean left) {
    ending = left ? Reason.LEFT : Reason.SHUTDOWN;
    definitions.close(left ? DefinitionResult.LEFT : DefinitionResult.SHUTDOWN);
    queues.all().forEach(queue -> queue.refuse(ending));
  }

  /// Closes every partition after its current turn, and then closes the storages. Unless [#drain]
  /// has said otherwise, callers are told that no other node has taken over.
  ///
  /// @param timeout how long to wait for the partitions to close
  public void close(Duration timeout) {
    drain(ending == Reason.LEFT);
    giveBacks.close();
    // Once the service thread has stopped, no other thread changes queues or slots.
    thread.close();
    CompletableFuture<?> ended =
        CompletableFuture.allOf(
            Stream.concat(
                    Stream.of(warmUp.end()),
                    queues.all().stream().map(queue -> queue.close(ending)))
                .toArray(CompletableFuture[]::new));
    try {
      ended.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      log.atWarn().addKeyValue("timeout", timeout).log("timed out closing partitions");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the end of a loop is a value", e);
    }
    droppedItems.end();
    storages.all().forEach(Storage::close);
  }

  @Override
  public void close() {
    close(Duration.ofSeconds(15));
  }
}
