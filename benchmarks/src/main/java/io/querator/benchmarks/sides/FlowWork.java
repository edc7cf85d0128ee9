package io.querator.benchmarks.sides;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// A load for flow control: [#KEYS] tenants, of which the first has a large backlog. Each worker
/// leases items, produces as many for the same tenants, so that backlogs stay, and completes them.
///
/// @param ordered whether one item of a tenant is leased at a time, in order; else tenants share
///   the workers
/// @param backlog of the first tenant
public record FlowWork(boolean ordered, int backlog) {
  static final int KEYS = 1_000;

  /// The backlog of each other tenant.
  private static final int SMALL_BACKLOG = 20;

  /// A connection to a side. Tenants are numbers from 0.
  interface Queue extends AutoCloseable {
    void produce(List<Integer> tenants) throws IOException, SQLException;

    /// @return the tenant of each item
    List<Integer> lease(int batch) throws IOException, SQLException;

    /// What was leased last.
    void complete() throws IOException, SQLException;

    @Override
    void close() throws IOException, SQLException;
  }

  /// Opens a [Queue] whose items have `payload`.
  interface Connector {
    Queue connect(byte[] payload) throws IOException, SQLException;
  }

  public String text() {
    return String.format(
        Locale.ROOT,
        "%s, %,d tenants, one with %,d items waiting before the %d of each other",
        ordered ? "order per key" : "fair shares",
        KEYS,
        backlog,
        SMALL_BACKLOG);
  }

  void fill(Connector connector, Work work) throws IOException, SQLException {
    try (Queue queue = connector.connect(work.payload())) {
      for (int left = backlog; left > 0; left -= KEYS) {
        queue.produce(Collections.nCopies(Math.min(left, KEYS), 0));
      }
      for (int i = 0; i < SMALL_BACKLOG; i++) {
        queue.produce(IntStream.range(1, KEYS).boxed().toList());
      }
    }
  }

  /// @throws LoadException if the side does not keep to the rule
  Measured run(Connector connector, Work work, Server server, Supplier<Duration> nodeCpu)
      throws IOException, SQLException, InterruptedException {
    Load load = new Load(work, server::cpu).finishingSteps();
    Set<Integer> held = ConcurrentHashMap.newKeySet();
    Set<Integer> served = ConcurrentHashMap.newKeySet();
    List<Queue> queues = new ArrayList<>();
    try {
      for (int i = 0; i < work.consumers(); i++) {
        Queue queue = connector.connect(work.payload());
        queues.add(queue);
        load.worker(() -> step(queue, work.batch(), held, served));
      }
      Measured measured = load.run(nodeCpu);
      if (served.size() < Math.min(KEYS, measured.items()) / 4) {
        throw new LoadException("only " + served.size() + " tenants were served");
      }
      return measured;
    } finally {
      for (Queue queue : queues) {
        queue.close();
      }
    }
  }

  private int step(Queue queue, int batch, Set<Integer> held, Set<Integer> served)
      throws IOException, SQLException {
    List<Integer> tenants = queue.lease(batch);
    if (ordered && !tenants.stream().allMatch(held::add)) {
      throw new LoadException("two items of one key are leased at once");
    }
    served.addAll(tenants);
    if (!tenants.isEmpty()) {
      queue.produce(tenants);
      tenants.forEach(held::remove);
      queue.complete();
    }
    return tenants.size();
  }
}
