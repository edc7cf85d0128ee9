package io.querator.queue.transfer;

import static java.util.Objects.requireNonNull;

import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.ManualClock;
import io.querator.queue.Outcome;
import io.querator.queue.PartitionContext;
import io.querator.queue.PartitionLimits;
import io.querator.queue.QueueSettings;
import io.querator.queue.TurnObserver;
import io.querator.queue.memory.LeaseBudget;
import io.querator.queue.memory.MemoryBudget;
import io.querator.queue.model.Layout;
import io.querator.queue.time.DatabaseClocks;
import io.querator.queue.time.NodeClock;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.Batch;
import io.querator.storage.CommitResult;
import io.querator.storage.Faults;
import io.querator.storage.FaultyPartitionStore;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.memory.MemoryPartitionStore;
import io.querator.storage.setting.ByteSize;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;

/// Several queues on real partition loops, for random histories. Commits and reads fail, messages
/// get lost or arrive late, and owners are replaced. The history steps all loops by hand.
final class SimulatedCluster {
  private static final ByteSize MIB = new ByteSize(1 << 20);

  final ManualClock clock = new ManualClock();
  final MemoryPartitionStore truth = new MemoryPartitionStore(clock);
  final SimulatedNetwork network;

  /// The names of the store's methods that the partitions have called, except for commits.
  final List<String> reads = new ArrayList<>();

  private final SplittableRandom random;
  private final FaultyPartitionStore store;
  private final List<Runnable> background = new ArrayList<>();
  private final PartitionContext context;
  private final Map<PartitionKey, String> queueOf = new HashMap<>();

  /// @param commit writes a batch to [#truth]. It lets a history observe commits and plant defects
  SimulatedCluster(
      SplittableRandom random,
      TransferHistory.Defect defect,
      Function<Batch, CommitResult> commit) {
    this.random = random;
    network = new SimulatedNetwork(random.split(), defect, () -> {});
    network.startsBatches = true;
    double faultRate = random.nextDouble(0.05);
    store =
        new FaultyPartitionStore(
            observed(truth, commit, reads::add),
            network.untilReliable(Faults.seeded(random.split(), faultRate)),
            _ -> false);
    PartitionLimits limits =
        new PartitionLimits(
            5_000,
            MIB,
            10_000,
            MIB,
            100,
            MIB,
            100,
            MIB,
            random.nextInt(1, 20),
            MIB,
            random.nextInt(1, 20),
            10);
    context =
        new PartitionContext(
            clock,
            new DatabaseClocks(new NodeClock(clock), Duration.ZERO),
            limits,
            new LeaseBudget(100_000),
            new MemoryBudget(1 << 28),
            background::add,
            network,
            TurnObserver.NONE,
            random.split());
  }

  /// Returns a view of `truth` that passes each batch to `commit` instead of writing it.
  static PartitionStore observed(PartitionStore truth, Function<Batch, CommitResult> commit) {
    return observed(truth, commit, _ -> {});
  }

  private static PartitionStore observed(
      PartitionStore truth, Function<Batch, CommitResult> commit, Consumer<String> otherCall) {
    return (PartitionStore)
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, arguments) -> {
              if (method.getName().equals("commit")) {
                return ((List<?>) arguments[0])
                    .stream().map(Batch.class::cast).map(commit).toList();
              }
              otherCall.accept(method.getName());
              try {
                return method.invoke(truth, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  /// Creates a queue with one partition, in place of any queue with the same name.
  void create(QueueSettings settings) {
    network.define(
        settings.queue(), new SimulatedQueue(Layout.FIRST, 1, List.of(partition(settings))));
  }

  /// Adds partitions, or lets the last ones drain.
  void repartition(String name, int active) {
    SimulatedQueue queue = requireNonNull(network.queues.get(name));
    network.define(
        name, queue.withActive(active, () -> partition(queue.partitions().getFirst().settings)));
  }

  private SimulatedPartition partition(QueueSettings settings) {
    PartitionKey key = new PartitionKey(queueOf.size() + 1);
    queueOf.put(key, settings.queue());
    return new SimulatedPartition(key, settings, truth, store, context);
  }

  String queueOf(PartitionKey partition) {
    return requireNonNull(queueOf.get(partition));
  }

  List<SimulatedPartition> partitions(String... queues) {
    return Arrays.stream(queues)
        .flatMap(name -> requireNonNull(network.queues.get(name)).partitions().stream())
        .toList();
  }

  PartitionKey anchor(String queue) {
    return partitions(queue).getFirst().key;
  }

  /// Gives a partition a new owner. The former owner may keep running.
  void replaceOwner(SimulatedPartition partition) {
    if (random.nextBoolean()) {
      partition.stop();
    }
    partition.takeOver();
  }

  /// Runs a few background tasks, and a few turns of these partitions, in random order.
  void stepSome(List<SimulatedPartition> partitions) {
    for (int i = random.nextInt(8); i > 0; i--) {
      if (!background.isEmpty()) {
        background.remove(random.nextInt(background.size())).run();
      }
      partitions.get(random.nextInt(partitions.size())).anyOwner(random).loop.step();
    }
  }

  /// Runs all background tasks and a turn of each partition, often enough to transfer one batch.
  void stepAll(List<SimulatedPartition> partitions) {
    for (int i = 0; i < 3; i++) {
      while (!background.isEmpty()) {
        background.removeFirst().run();
      }
      partitions.forEach(partition -> partition.owner().loop.step());
    }
  }

  /// Leases the items that one turn can assign.
  static List<LeasedItem> lease(SimulatedPartition partition, int batch) {
    SimulatedPartition.Owner owner = partition.owner();
    Waiter waiter = new Waiter("worker", batch);
    owner.room.park(waiter);
    owner.loop.step();
    owner.room.leave(waiter, Outcome.Reason.TIMEOUT);
    return LoopHarness.items(waiter);
  }
}
