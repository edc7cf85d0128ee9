package io.querator.connectors.outbox;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.querator.api.outbox.OutboxTargets.Delivery;
import io.querator.service.ServedQueue;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.outbox.LockedRowsException;
import io.querator.storage.outbox.OutboxRow;
import io.querator.storage.outbox.OutboxState;
import io.querator.storage.outbox.OutboxTable;
import io.querator.storage.state.BatchId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/// One random history of an application and three drainers. Before and after each of its
/// operations, a drainer may crash, or may stall while the application and the other drainers
/// continue. Messages to partitions are lost or delayed, and so are the answers.
final class OutboxHistory {
  private static final int ROUNDS = 40;
  private static final int DRAINERS = 3;
  private static final int WRITERS = 5;
  private static final int PAGE_ROWS_MAX = 8;

  /// A safeguard to leave out.
  enum Sabotage {
    NONE,
    /// A part whose outcome is unknown is assumed not to have arrived.
    NO_ASKING,
    /// A partition takes a batch whatever its receipt says.
    NO_COMPARING
  }

  final MemoryOutbox table = new MemoryOutbox();
  final String name = UUID.randomUUID().toString();
  final List<ServedQueue> queues;

  /// The payloads of the committed rows, by queue and in the order of their commits.
  final Map<String, List<String>> committed = new HashMap<>();

  private final OutboxNode node;
  private final Random random;
  private final Sabotage sabotage;

  /// Whether rows are deleted before the state is changed, as on MongoDB.
  private final boolean deletesFirst;

  private final Map<Integer, Drainer> drainers = new HashMap<>();
  private final Set<Integer> running = new HashSet<>();
  private final Map<Integer, List<OutboxRow>> transactions = new HashMap<>();
  private final List<Supplier<Delivery>> delayed = new ArrayList<>();
  private Instant now = Instant.EPOCH;
  private boolean faulty = true;
  private int rows;

  OutboxHistory(OutboxNode node, long seed, Sabotage sabotage) {
    this.node = node;
    this.sabotage = sabotage;
    random = new Random(seed);
    deletesFirst = random.nextBoolean();
    queues = List.of(node.service.queue(1), node.service.queue(2));
    queues.forEach(queue -> committed.put(queue.name(), new ArrayList<>()));
  }

  /// Runs the history, and then drains the table without faults.
  void run() {
    for (int round = 0; round < ROUNDS; round++) {
      write();
      write();
      drain();
      if (oneIn(20)) {
        node.repartition(queues.get(random.nextInt(2)), 1 + random.nextInt(3));
      }
      if (oneIn(10) && table.state().parts().isEmpty()) {
        // No message outlasts a restore of the database.
        deliverAllLate();
        table.restore(OutboxState.INITIAL);
        drainers.clear();
      }
    }
    faulty = false;
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          drain();
          return table.contents().isEmpty();
        });
    deliverAllLate();
  }

  private void deliverAllLate() {
    while (!delayed.isEmpty()) {
      deliverLate();
    }
  }

  /// Each writer has its own group, so the rows of a group are committed in the order of their ids.
  private void write() {
    int writer = random.nextInt(WRITERS);
    List<OutboxRow> open = transactions.computeIfAbsent(writer, _ -> new ArrayList<>());
    String group = writer == 0 ? "" : "group" + writer;
    open.add(table.insert(queues.get(random.nextInt(2)).name(), group, group + ":" + ++rows));
    if (random.nextBoolean()) {
      transactions.remove(writer);
      if (!oneIn(5)) {
        table.commit(open);
        open.forEach(row -> requireNonNull(committed.get(row.queue())).add(row.payload()));
      }
    }
  }

  private void drain() {
    int which = random.nextInt(DRAINERS);
    if (!running.add(which)) {
      return;
    }
    now = now.plusMillis(random.nextInt(300));
    try {
      Drainer drainer = drainers.get(which);
      if (drainer == null) {
        drainer = OutboxNode.drainer(name, new Connection(), new Network(), () -> now);
        drainers.put(which, drainer);
      }
      drainer.round();
    } catch (StorageException.Unavailable crash) {
      drainers.remove(which);
    } finally {
      running.remove(which);
    }
  }

  private void mayStall() {
    while (oneIn(5)) {
      switch (random.nextInt(3)) {
        case 0 -> write();
        case 1 -> drain();
        default -> {
          if (!delayed.isEmpty()) {
            deliverLate();
          }
        }
      }
    }
  }

  /// Nobody waits for the answer any more.
  private void deliverLate() {
    Delivery _ = delayed.remove(random.nextInt(delayed.size())).get();
  }

  private void mayStallOrCrash() {
    mayStall();
    if (oneIn(25)) {
      throw new StorageException.Unavailable("the drainer has crashed", null);
    }
  }

  private boolean oneIn(int chances) {
    return faulty && random.nextInt(chances) == 0;
  }

  private <T> T withFaults(Supplier<T> operation) {
    mayStallOrCrash();
    T result = operation.get();
    mayStallOrCrash();
    return result;
  }

  private final class Connection implements OutboxTable {
    @Override
    public Set<String> waitingIds(String queue, int limit) {
      return table.waitingIds(queue, limit);
    }

    @Override
    public OutboxState state() {
      return withFaults(table::state);
    }

    @Override
    public Page read(Set<String> skipped, long rowBytesMax, Memory memory) {
      List<OutboxRow> all = withFaults(() -> table.read(skipped, rowBytesMax, memory)).rows();
      int size = Math.min(all.size(), 1 + random.nextInt(PAGE_ROWS_MAX));
      return new Page(all.subList(0, size), size < all.size());
    }

    @Override
    public boolean step(Step step) {
      if (deletesFirst) {
        mayStallOrCrash();
        table.changeRows(step);
      }
      if (!step.deleted().isEmpty() && oneIn(8)) {
        throw new LockedRowsException(Set.of(step.deleted().getFirst()));
      }
      return withFaults(() -> table.step(step));
    }

    @Override
    public List<Count> count() {
      return table.count();
    }

    @Override
    public String refusedQuery() {
      return table.refusedQuery();
    }

    @Override
    public void close() {}
  }

  private final class Network extends TestTargets {
    Network() {
      super(node.calls);
    }

    @Override
    public Delivery send(String outbox, BatchId batch, Route route) {
      if (oneIn(12)) {
        return new Delivery.NotExecuted();
      }
      return unreliably(() -> {
        Delivery delivery = super.send(outbox, batch, route);
        boolean isStale =
            delivery instanceof Delivery.Answered(var receipt)
                && !(receipt.accepted() && receipt.batch().equals(batch));
        // Under a new name, the batch finds no receipt to be compared with.
        return isStale && sabotage == Sabotage.NO_COMPARING
            ? super.send(UUID.randomUUID().toString(), batch, route)
            : delivery;
      });
    }

    @Override
    public Delivery cancel(String outbox, BatchId batch, String queue, PartitionKey partition) {
      return sabotage == Sabotage.NO_ASKING
          ? new Delivery.NotExecuted()
          : unreliably(() -> super.cancel(outbox, batch, queue, partition));
    }

    private Delivery unreliably(Supplier<Delivery> call) {
      if (oneIn(8)) {
        delayed.add(call);
        return new Delivery.Unknown();
      }
      mayStall();
      Delivery delivery = call.get();
      mayStall();
      return oneIn(8) ? new Delivery.Unknown() : delivery;
    }
  }
}
