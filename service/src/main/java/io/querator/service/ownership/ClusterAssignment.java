package io.querator.service.ownership;

import static java.util.Objects.requireNonNull;

import io.querator.cluster.Holdings;
import io.querator.cluster.Holdings.Decision;
import io.querator.cluster.Holdings.Step;
import io.querator.cluster.NodeId;
import io.querator.cluster.NodeLoad;
import io.querator.cluster.Ownership;
import io.querator.cluster.OwnershipCommand.PartitionDefinition;
import io.querator.cluster.OwnershipList;
import io.querator.cluster.OwnershipList.Change;
import io.querator.cluster.OwnershipTable;
import io.querator.cluster.OwnershipView;
import io.querator.cluster.Renewal.Fate;
import io.querator.cluster.Renewal.Report;
import io.querator.cluster.member.ClusterMember;
import io.querator.cluster.member.OwnershipHost;
import io.querator.queue.Outcome.Reason;
import io.querator.service.QueuePartition;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.finding.Finding;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.Storage;
import io.querator.service.storage.StorageHeartbeats;
import io.querator.service.storage.Storages;
import io.querator.service.thread.ServiceThread;
import io.querator.storage.Claim;
import io.querator.storage.Epoch;
import io.querator.storage.Parallel;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Location;
import io.querator.storage.catalog.PartitionRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Connects this node's partitions to the cluster's ownership table. It opens the partitions that
/// the table assigns to this node, closes those that the table takes away, and points the slots of
/// all other partitions to their owners.
///
/// [Holdings] decides which steps are needed, and [PartitionOpener] does the opening. For example,
/// when the table moves a partition to another node, this class closes the partition, reports that
/// to the cluster, and makes the slot forward calls to the new owner. Its state is changed only on
/// the [ServiceThread].
public final class ClusterAssignment implements OwnershipHost {
  /// The bound for the random number of generations that are skipped while a storage is
  /// unavailable. Skipping makes it unlikely that this storage already contains the new generation.
  private static final int GENERATIONS_SKIPPED = 1_000_000;

  /// How long a partition that moves to another node may continue its work. The rest of the time
  /// that the ownership table always allows is left for a running commit and for the report.
  private static final Duration HANDOVER_TIMEOUT =
      Duration.ofMillis(OwnershipTable.RELEASE_MAX_MILLIS).minusSeconds(2);

  /// A report lists all partitions whose state the cluster has not confirmed. The next report waits
  /// this long for each of them, or thousands of loads would each go through thousands of entries.
  private static final Duration REPORT_GAP_EACH = Duration.ofNanos(10_000);

  /// Fewer entries than this cause no wait.
  private static final int REPORT_GAP_ENTRIES_MIN = 100;

  /// A new partition's assignment can overtake the announcement of its queue. The node waits this
  /// long for the announcement before it checks all queues.
  private static final Duration ANNOUNCEMENT_WAIT = Duration.ofMillis(250);

  private static final Duration EPOCH_CHECK = Duration.ofSeconds(1);
  private static final Logger log = LoggerFactory.getLogger(ClusterAssignment.class);

  private final NodeId node;
  private final UUID incarnation;
  private final ServiceThread thread;
  private final Storages storages;
  private final PartitionOpener opener;
  private final MissingPartitions missing;
  private final StorageHeartbeats heartbeats;
  private final Queues queues;
  private final Supplier<CompletableFuture<?>> refresh;
  private final Map<PartitionKey, QueuePartition> known = new ConcurrentHashMap<>();
  private final Holdings holdings;
  private final OtherClusters otherClusters = new OtherClusters();

  /// The latest view, until the [ServiceThread] has processed it.
  private final AtomicReference<@Nullable OwnershipView> pendingView = new AtomicReference<>();

  /// The partitions of the most recently processed view.
  private OwnershipList table = OwnershipList.EMPTY;

  /// Whether a task is already scheduled to send the reports of [Holdings] to the cluster member.
  private boolean reportScheduled;

  private int reportEntries;

  /// Whether a claim is being read. When many partitions are lost at once, one sample is enough.
  private boolean readingClaim;

  /// The partitions that this node has claimed but is still loading, each with the end of its load.
  private final Map<PartitionKey, CompletableFuture<?>> loading = new HashMap<>();

  /// How many loads have ended. Each one is news for the leader.
  private long loads;

  private volatile @Nullable ClusterMember member;
  private volatile long seenGeneration;

  /// @param refresh reads the catalogue again
  public ClusterAssignment(
      NodeId node,
      UUID incarnation,
      ServiceThread thread,
      Storages storages,
      PartitionOpener opener,
      MissingPartitions missing,
      StorageHeartbeats heartbeats,
      Queues queues,
      Supplier<CompletableFuture<?>> refresh) {
    this.node = node;
    this.incarnation = incarnation;
    this.thread = thread;
    this.storages = storages;
    this.opener = opener;
    this.missing = missing;
    this.heartbeats = heartbeats;
    this.queues = queues;
    this.refresh = refresh;
    holdings = new Holdings(node, incarnation);
  }

  /// Sets the cluster member. Must be called before any other method.
  public void join(ClusterMember joined) {
    member = joined;
    opener.meter.begin(
        thread, key -> find(key).filter(one -> one.slot().isServedHere()).isPresent());
    thread.runOnBeat(EPOCH_CHECK, this::checkEpochs);
  }

  private ClusterMember member() {
    return requireNonNull(member, "not joined yet");
  }

  // Changes in the catalogue

  /// Registers partitions that can receive calls from now on. Each is opened if it is assigned to
  /// this node, and otherwise its slot is pointed to its owner.
  public void appeared(List<QueuePartition> partitions) {
    missing.appeared(partitions);
    List<QueuePartition> open = new ArrayList<>();
    for (QueuePartition one : partitions) {
      known.put(one.slot().key(), one);
      if (isWanted(one)) {
        Ownership partition = table.find(one.slot().key());
        one.slot().noteEpoch(partition == null ? Epoch.NONE : new Epoch(partition.epoch()));
        open.add(one);
      } else {
        route(one.slot());
      }
    }
    opener.open(open);
    member().catalogueChanged(partitions.stream().map(one -> one.slot().key()).toList());
  }

  /// Forgets partitions that no longer belong to a queue. The caller has already closed them.
  public void vanished(List<PartitionSlot> partitions) {
    for (PartitionSlot slot : partitions) {
      known.remove(slot.key());
      missing.remove(slot.key());
      if (holdings.wantedBy(slot.key()).isPresent()) {
        act(holdings.closed(slot.key()));
      }
    }
    member().catalogueChanged(partitions.stream().map(PartitionSlot::key).toList());
  }

  // Changes in the ownership table

  @Override
  public void follow(OwnershipView latest) {
    if (pendingView.getAndSet(latest) == null) {
      thread.run(() -> take(requireNonNull(pendingView.getAndSet(null))));
    }
  }

  private void take(OwnershipView latest) {
    List<Change> changes = latest.partitions().changesSince(table);
    table = latest.partitions();
    otherClusters.see(latest.members());
    act(holdings.follow(latest));
    // An attempt to open that is still running notices by itself that it is no longer wanted.
    holdings.reassigned().forEach((key, by) -> act(holdings.lost(key, by, 0)));
    changes.stream()
        .filter(change -> change.entry() != null)
        .map(change -> known.get(change.key()))
        .filter(one -> one != null && !isWanted(one))
        .forEach(one -> route(one.slot()));
  }

  /// Opens and closes partitions as `steps` say, and reports the new state to the cluster.
  private void act(List<Step> steps) {
    List<QueuePartition> open = new ArrayList<>();
    List<PartitionKey> unknown = new ArrayList<>();
    for (Step step : steps) {
      switch (step) {
        case Step.Open(var key, _, var seen) -> {
          QueuePartition one = known.get(key);
          if (one == null) {
            unknown.add(key);
          } else {
            one.slot().noteEpoch(new Epoch(seen));
            one.slot().reopening();
            open.add(one);
          }
        }
        case Step.Close(var key) -> close(key);
      }
    }
    opener.open(open);
    scheduleReport();
    if (!unknown.isEmpty()) {
      thread.runAfter(ANNOUNCEMENT_WAIT, () -> refreshIfUnknown(unknown));
    }
  }

  private void refreshIfUnknown(List<PartitionKey> keys) {
    if (!known.keySet().containsAll(keys)) {
      refresh.get().thenRun(() -> log.atDebug().log("reloaded queues to find unknown partitions"));
    }
  }

  /// Schedules a report to the cluster member. A single report covers the changes of all tasks that
  /// are already queued on the service thread.
  private void scheduleReport() {
    if (!reportScheduled) {
      reportScheduled = true;
      if (reportEntries < REPORT_GAP_ENTRIES_MIN) {
        thread.run(this::report);
      } else {
        thread.runAfter(REPORT_GAP_EACH.multipliedBy(reportEntries), this::report);
      }
    }
  }

  private void report() {
    reportScheduled = false;
    List<Report> reports = holdings.reports();
    reportEntries = reports.size();
    member().holds(due(reports), holdings.news() + loads);
  }

  /// A partition is reported as open only when its first load has ended or is slow. The leader
  /// waits for that report before it hands further partitions to this node.
  private List<Report> due(List<Report> reports) {
    return reports.stream()
        .filter(report -> report.fate() != Fate.OPENED || !loading.containsKey(report.partition()))
        .toList();
  }

  private void close(PartitionKey key) {
    QueuePartition one = known.get(key);
    if (one == null) {
      act(holdings.closed(key));
    } else {
      one.slot()
          .handOver(HANDOVER_TIMEOUT)
          .thenRun(() -> thread.run(() -> act(holdings.closed(key))));
      route(one.slot());
    }
  }

  /// Points the slot of a partition that this node should not open to the partition's owner.
  private void route(PartitionSlot slot) {
    Ownership partition = table.find(slot.key());
    // An entry that names this node is left over from before its restart, so there is no owner yet.
    if (partition == null || partition.owner() == null || partition.owner().equals(node)) {
      slot.reopening();
      return;
    }
    boolean serving = partition.state() != Ownership.State.ASSIGNED;
    slot.ownedBy(partition.owner(), serving);
  }

  // Opening

  /// Returns the ownership decision that assigns a partition to this node. Partitions with the same
  /// decision can be opened with a single claim.
  Decision decision(QueuePartition partition) {
    return holdings.wantedBy(partition.slot().key()).orElseThrow();
  }

  /// Returns the claim to present to the database for a decision. Any thread may call this.
  Claim claim(Decision decision) {
    return new Claim(node.value(), incarnation, decision.generation(), decision.version());
  }

  /// Returns whether the partition is still assigned to this node.
  public boolean isWanted(QueuePartition partition) {
    return holdings.wantedBy(partition.slot().key()).isPresent();
  }

  /// Records that an attempt to open a partition was given up, because its decision no longer
  /// applies.
  void abandoned(QueuePartition partition, Decision by) {
    act(holdings.lost(partition.slot().key(), by, 0));
  }

  /// Records that a partition is now open on this node.
  ///
  /// @param loaded completes when the partition's first load has ended, or turns out to be slow
  void opened(QueuePartition partition, Decision by, Epoch epoch, CompletableFuture<?> loaded) {
    PartitionKey key = partition.slot().key();
    loading.put(key, loaded);
    loaded.thenRun(() -> thread.run(() -> loaded(key, loaded)));
    act(holdings.opened(key, by, epoch.value()));
  }

  private void loaded(PartitionKey key, CompletableFuture<?> load) {
    if (loading.remove(key, load)) {
      loads++;
      scheduleReport();
    }
  }

  /// Handles a partition that another claim has taken over. It is already closed on this node.
  ///
  /// @param by the decision under which this node opened the partition, or tried to
  /// @param why the message to log
  void fenced(QueuePartition partition, Decision by, Storage storage, String why) {
    PartitionSlot slot = partition.slot();
    if (!holdings.letGo(slot.key(), by)) {
      // In the meantime, the partition was closed, or opened under another decision.
      return;
    }
    log.atInfo()
        .addKeyValue("queue", partition.queue().name())
        .addKeyValue("index", slot.index())
        .addKeyValue("partition", slot.key())
        .log(why);
    slot.reopening();
    Duration delay = otherClusters.reopenDelay(storage.name(), System.nanoTime());
    if (delay.isZero()) {
      reportLoss(slot, by, storage);
    } else {
      thread.runAfter(delay, () -> reportLoss(slot, by, storage));
    }
  }

  /// The table then assigns the partition again, in a generation that overrules the winner's.
  private void reportLoss(PartitionSlot slot, Decision by, Storage storage) {
    thread.runInBackground(() -> {
      askGeneration(storage);
      thread.run(() -> {
        act(holdings.lost(slot.key(), by, slot.highestEpoch().value()));
        act(holdings.closed(slot.key()));
      });
    });
  }

  /// Like [#fenced], for a partition that this node had open. Unlike a refused opening, that proves
  /// that another process has been running since.
  void takenOver(QueuePartition partition, Decision by, Storage storage, String why) {
    identifyWinner(storage, partition.slot().record().location().key(), by);
    fenced(partition, by, storage, why);
  }

  private void identifyWinner(Storage storage, PartitionKey stored, Decision own) {
    if (readingClaim) {
      return;
    }
    readingClaim = true;
    thread.runInBackground(() -> {
      Optional<Claim> winner = askClaim(storage, stored);
      thread.run(() -> {
        readingClaim = false;
        winner.ifPresent(
            claim -> otherClusters.lost(storage.name(), own, claim, System.nanoTime()));
      });
    });
  }

  private static Optional<Claim> askClaim(Storage storage, PartitionKey stored) {
    try {
      return storage.store().claim(stored);
    } catch (RuntimeException e) {
      log.atDebug().setCause(e).log("cannot read the claim of a partition");
      return Optional.empty();
    }
  }

  /// Returns a finding for each node of another cluster that fights over this node's partitions.
  /// Any thread may call this.
  public List<Finding> findings() {
    return otherClusters.findings(System.nanoTime());
  }

  private void askGeneration(Storage storage) {
    try {
      seenGeneration = Math.max(seenGeneration, storage.store().highestGeneration());
    } catch (RuntimeException e) {
      log.atDebug().setCause(e).log("cannot read the ownership generation from a storage");
    }
  }

  // Questions from the cluster member

  /// Returns false if a storage is unavailable or lacks most of its partitions, because another
  /// node may be able to reach them.
  @Override
  public boolean storageReachable() {
    return !missing.lacksDatabase() && !heartbeats.isAnyUnavailable();
  }

  @Override
  public Optional<NodeLoad> load() {
    return opener.meter.load();
  }

  @Override
  public String describe(PartitionKey key) {
    return find(key)
        .map(one -> one.queue().name() + "/" + one.slot().index())
        .orElseGet(key::toString);
  }

  /// Returns the partition with this key, wherever it is served. Any thread may call this.
  public Optional<QueuePartition> find(PartitionKey key) {
    return Optional.ofNullable(known.get(key));
  }

  @Override
  public long seenGeneration() {
    return seenGeneration;
  }

  /// Returns the highest generation in the storages that answer, or empty if none answers.
  ///
  /// An unavailable storage may contain a higher generation. It will then reject claims, and
  /// [#seenGeneration] will report that generation. However, it must not contain the same
  /// generation as the new table, because that generation's decisions would be different ones. The
  /// result is therefore increased by a random amount unless all storages have answered.
  @Override
  public OptionalLong highestGeneration() {
    List<OptionalLong> generations =
        Parallel.map(storages.all(), ClusterAssignment::highestGeneration);
    OptionalLong highest = generations.stream().flatMapToLong(OptionalLong::stream).max();
    if (highest.isEmpty()) {
      log.atWarn().log("cannot assign partitions yet: no storage returned its generation");
    }
    boolean all = generations.stream().allMatch(OptionalLong::isPresent);
    return all || highest.isEmpty()
        ? highest
        : OptionalLong.of(
            highest.getAsLong() + ThreadLocalRandom.current().nextInt(GENERATIONS_SKIPPED));
  }

  private static OptionalLong highestGeneration(Storage storage) {
    CompletableFuture<Long> answer = new CompletableFuture<>();
    Thread.ofVirtual()
        .name("generation-" + storage.name())
        .start(() -> {
          try {
            answer.complete(storage.store().highestGeneration());
          } catch (RuntimeException e) {
            answer.completeExceptionally(e);
          }
        });
    try {
      return OptionalLong.of(answer.get(StorageHeartbeats.TIMEOUT.toNanos(), TimeUnit.NANOSECONDS));
    } catch (ExecutionException | TimeoutException e) {
      log.atWarn()
          .addKeyValue("storage", storage.name())
          .setCause(e)
          .log("cannot read the ownership generation from a storage");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return OptionalLong.empty();
  }

  @Override
  public CompletableFuture<?> refreshCatalogue() {
    return refresh.get();
  }

  @Override
  public Optional<Collection<PartitionDefinition>> partitions() {
    if (!queues.isLoaded()) {
      return Optional.empty();
    }
    return Optional.of(queues.all().stream().flatMap(ClusterAssignment::definitions).toList());
  }

  @Override
  public Collection<PartitionDefinition> partitionsAmong(Set<PartitionKey> keys) {
    return keys.stream()
        .map(known::get)
        .filter(Objects::nonNull)
        .map(one -> queues.find(one.queue().name()))
        .filter(Objects::nonNull)
        .distinct()
        .flatMap(ClusterAssignment::definitions)
        .filter(definition -> keys.contains(definition.key()))
        .toList();
  }

  private static Stream<PartitionDefinition> definitions(ServedQueue queue) {
    List<PartitionRecord> records = queue.record().partitions();
    long first =
        records.stream()
            .min(Comparator.comparingInt(PartitionRecord::index))
            .map(record -> record.key().bits())
            .orElse(0L);
    return records.stream().map(record -> new PartitionDefinition(record.key(), first));
  }

  // Detecting that an idle partition was taken over

  /// A partition that is open on this node, with its key in the storage and its epoch.
  private record Held(PartitionSlot slot, PartitionKey stored, Epoch epoch) {}

  /// While this node has no contact with the Raft leader, asks the databases whether other nodes
  /// have taken over its partitions. An idle partition writes nothing, so the fence would not
  /// reveal that.
  private void checkEpochs() {
    if (member().isUnheard()) {
      Map<Storage, List<Held>> mine = new HashMap<>();
      known
          .values()
          .forEach(one -> {
            PartitionSlot slot = one.slot();
            Location location = slot.record().location();
            storages
                .find(location.storage())
                .filter(_ -> slot.isServedHere())
                .ifPresent(storage ->
                    mine.computeIfAbsent(storage, _ -> new ArrayList<>())
                        .add(new Held(slot, location.key(), slot.highestEpoch())));
          });
      mine.forEach((storage, held) -> thread.runInBackground(() -> checkEpochs(storage, held)));
    }
    thread.runOnBeat(EPOCH_CHECK, this::checkEpochs);
  }

  private void checkEpochs(Storage storage, List<Held> held) {
    Map<PartitionKey, Epoch> epochs = new HashMap<>();
    held.forEach(one -> epochs.put(one.stored(), one.epoch()));
    try {
      Set<PartitionKey> superseded = storage.store().superseded(epochs);
      thread.run(() ->
          held.stream()
              .filter(one -> superseded.contains(one.stored()))
              .filter(one -> one.slot().record().location().key().equals(one.stored()))
              .forEach(one -> closeFenced(storage, one.slot().key())));
    } catch (StorageException e) {
      log.atDebug().addKeyValue("storage", storage.name()).setCause(e).log("epochs not checked");
    }
  }

  private void closeFenced(Storage storage, PartitionKey key) {
    QueuePartition one = known.get(key);
    Decision by = holdings.wantedBy(key).orElse(null);
    if (one != null && by != null && one.slot().isServedHere()) {
      String why = "another node has taken the partition";
      one.slot()
          .pause(Reason.MOVED)
          .thenRun(() -> thread.run(() -> takenOver(one, by, storage, why)));
    }
  }
}
