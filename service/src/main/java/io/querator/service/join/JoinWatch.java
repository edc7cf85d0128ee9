package io.querator.service.join;

import io.querator.queue.Partition;
import io.querator.queue.PartitionStats;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.queue.chain.ChainReader;
import io.querator.queue.time.NodeClock;
import io.querator.service.QueuePartition;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.catalog.CatalogueFollower;
import io.querator.service.catalog.MissingDefinitions;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.ownership.OwnerTask;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.Peers;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.state.PartReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a [JoinRound] regularly in each of this node's partitions that has waiting joins, and
/// executes the searches for parts. Thread-safe.
public final class JoinWatch implements OwnerTask {
  private static final Duration STEP = Duration.ofSeconds(1);
  private static final int QUEUES_PER_STEP = 1_000;
  private static final int STEPS_MAX = 10;
  private static final long PAUSE_MICROS_MIN = 5_000_000;

  /// The pause after a round is at least so many times as long as the round was.
  private static final int PAUSE_FACTOR = 10;

  /// The parts of a deleted queue must fail within a minute, however long the rounds are.
  private static final long REMOVAL_PAUSE_MICROS_MAX = 30_000_000;

  private static final long SHARED_PAUSE_MICROS_MAX = 60_000_000;
  private static final int ROUNDS_MAX = 4;
  private static final Logger log = LoggerFactory.getLogger(JoinWatch.class);

  private final Queues queues;
  private final JoinPeers peers;
  private final ClusterStats clusterStats;
  private final QueueDefinitions definitions;
  private final CatalogueFollower follower;
  private final MissingDefinitions missing;
  private final MemoryPool deliveries;
  private final NodeClock clock;
  private final PartitionRouter router;
  private final Semaphore rounds = new Semaphore(ROUNDS_MAX, true);
  private final Map<PartitionKey, JoinRound.Findings> findings = new ConcurrentHashMap<>();

  public JoinWatch(
      Queues queues,
      JoinPeers peers,
      ClusterStats clusterStats,
      QueueDefinitions definitions,
      CatalogueFollower follower,
      MissingDefinitions missing,
      MemoryPool deliveries,
      NodeClock clock) {
    this.queues = queues;
    this.peers = peers;
    this.clusterStats = clusterStats;
    this.definitions = definitions;
    this.follower = follower;
    this.missing = missing;
    this.deliveries = deliveries;
    this.clock = clock;
    router = new PartitionRouter(peers, clock);
  }

  @Override
  public String name() {
    return "join watch";
  }

  /// Any queue can have joins, so a node with many queues looks for them less often.
  @Override
  public Duration interval() {
    return STEP.multipliedBy(Math.clamp(queues.size() / QUEUES_PER_STEP, 1, STEPS_MAX));
  }

  @Override
  public boolean appliesTo(ServedQueue queue) {
    return true;
  }

  @Override
  public List<PartitionSlot> partitionsWithWork(ServedQueue queue) {
    return queue.partitions().stream().filter(JoinWatch::hasJoins).toList();
  }

  private static boolean hasJoins(PartitionSlot slot) {
    PartitionStats stats = slot.stats();
    return stats != null && stats.chains().suspended().counts().parts() > 0;
  }

  @Override
  public Job start(ServedQueue queue, PartitionSlot slot) {
    return new Job() {
      /// Most joins end before the first round, and then cost no read.
      private long nextRound = now() + Micros.of(STEP);

      private long removals = queues.removals();

      /// The time of the next round if a queue has been deleted.
      private long afterRemoval;

      @Override
      public Optional<Duration> step() {
        if (!hasJoins(slot)) {
          return Optional.empty();
        }
        if (now() >= nextRound || (now() >= afterRemoval && removals != queues.removals())) {
          removals = queues.removals();
          long pause = pauseAfter(examine(queue, slot), findings.size());
          nextRound = now() + Math.max(PAUSE_MICROS_MIN, pause);
          afterRemoval = now() + Math.min(REMOVAL_PAUSE_MICROS_MAX, pause);
        }
        return Optional.of(STEP);
      }

      @Override
      public void stop() {
        findings.remove(slot.key());
      }
    };
  }

  /// With many partitions, the pauses grow so that all rounds together take half of the time.
  private static long pauseAfter(long roundMicros, int partitions) {
    return Math.max(
        PAUSE_FACTOR * roundMicros,
        Math.min(SHARED_PAUSE_MICROS_MAX, 2 * roundMicros * partitions));
  }

  /// Runs one round, and returns how many microseconds it took.
  private long examine(ServedQueue queue, PartitionSlot slot) {
    rounds.acquireUninterruptibly();
    long began = now();
    try (Reservation memory = deliveries.open(queue.account())) {
      Partition partition = slot.partitionNow();
      if (partition != null) {
        JoinRound.Findings before = findings.getOrDefault(slot.key(), JoinRound.Findings.NONE);
        findings.put(
            slot.key(),
            new JoinRound(this, clock.calendar(), slot, new ExtraPages(partition, memory), before)
                .run());
      }
      return now() - began;
    } catch (StorageException.Unavailable | StorageException.Fenced e) {
      log.atDebug()
          .addKeyValue("partition", slot.key())
          .setCause(e)
          .log("cannot examine joins now");
      return 0;
    } finally {
      rounds.release();
    }
  }

  /// Prepares a search for the open parts of joins in `slot`, which this node owns.
  ///
  /// @param memory holds the parts that are found
  public JoinSurvey survey(
      PartitionSlot slot, ChainReader reader, Reservation memory, long deadline) {
    return new JoinSurvey(queues, this, slot, reader, memory, deadline);
  }

  public JoinDiagnosis diagnosis(Reservation memory, long deadline) {
    return new JoinDiagnosis(queues, clusterStats, this, memory, deadline);
  }

  DeletedQueues deletedQueues(Consumer<List<PartReport>> fail) {
    return new DeletedQueues(queues, follower, missing, fail);
  }

  boolean isBlocked(PartitionKey partition, long position) {
    return findings
        .getOrDefault(partition, JoinRound.Findings.NONE)
        .blocked()
        .containsKey(position);
  }

  long now() {
    return Micros.of(clock.instant());
  }

  /// Executes a search on the owner of a partition. Blocks.
  PartSearch.Found search(
      PartitionSlot slot, PartSearch search, Reservation memory, long deadline) {
    if (now() >= deadline) {
      return PartSearch.Found.UNAVAILABLE;
    }
    return router.tryOnOwner(
        slot,
        deadline,
        () -> searchHere(slot, search, memory, deadline),
        owner -> peers.findParts(Peers.Target.of(owner, slot), search, memory, deadline));
  }

  /// Executes a search in a partition that is open on this node. Blocks.
  ///
  /// @param memory holds the result
  public PartSearch.Found searchHere(
      PartitionSlot slot, PartSearch search, Reservation memory, long deadline) {
    ServedQueue queue = queues.find(slot.queue());
    Partition partition = slot.partitionNow();
    if (queue == null || partition == null || definitions.isUnavailable(slot.record().storage())) {
      return PartSearch.Found.UNAVAILABLE;
    }
    try {
      return new PartScan(
              this,
              new QueuePartition(queue, slot),
              new ExtraPages(partition, memory),
              search,
              deadline)
          .run();
    } catch (StorageException.Unavailable | StorageException.Fenced e) {
      log.atDebug()
          .addKeyValue("partition", slot.key())
          .setCause(e)
          .log("cannot search for parts now");
      return PartSearch.Found.UNAVAILABLE;
    }
  }
}
