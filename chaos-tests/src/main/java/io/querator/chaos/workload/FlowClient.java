package io.querator.chaos.workload;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.FlowItem;
import io.querator.chaos.history.Result;
import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueTenant;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// A client of the queue with tenants, groups and limits.
final class FlowClient {
  static final QueueFlow FLOW =
      QueueFlow.newBuilder()
          .setMaxLeased(FlowItem.QUEUE_MAX_LEASED)
          .addTenants(
              QueueTenant.newBuilder().setName(FlowItem.NARROW).setMaxLeased(FlowItem.MAX_LEASED))
          .addTenants(
              QueueTenant.newBuilder()
                  .setName(FlowItem.SLOW)
                  .setRate(FlowItem.RATE)
                  .setBurst(FlowItem.BURST))
          .build();

  private static final Entry.Queue QUEUE = FlowItem.QUEUE;
  private static final int GROUPS = 12;
  private static final int PRODUCE_PAUSE_MILLIS = 600;
  private static final int WORK_MILLIS = 200;
  private static final int CHANGE_PAUSE_MILLIS = 12_000;
  private static final Duration LEASE_TIMEOUT = Duration.ofSeconds(2);

  private final Run run;
  private final Calls calls;
  private final RandomGenerator random;

  FlowClient(Run run, int client, RandomGenerator random) {
    this.run = run;
    this.random = random;
    calls = new Calls(run, client);
  }

  /// Adds items of several homes a call, and repeats each call until it is acknowledged. For one
  /// client only.
  void produce() throws InterruptedException {
    Map<FlowItem, Integer> counts = new HashMap<>();
    for (int call = 0; run.goesOn(); call++) {
      List<String> payloads =
          Stream.generate(this::kind)
              .limit(random.nextInt(1, 12))
              .map(kind -> kind.numbered(counts.merge(kind, 1, Integer::sum) - 1).payload())
              .toList();
      Result result;
      do {
        result = calls.produce(QUEUE, "flow-" + call, payloads, Due.NOW);
        run.pause(random.nextInt(PRODUCE_PAUSE_MILLIS));
      } while (result != Result.OK && run.goesOn());
    }
  }

  private FlowItem kind() {
    return switch (random.nextInt(8)) {
      case 0 -> new FlowItem(FlowItem.SLOW, "", 0);
      case 1 -> new FlowItem(FlowItem.NARROW, random.nextBoolean() ? "" : "g", 0);
      default -> new FlowItem("", "g" + random.nextInt(GROUPS), 0);
    };
  }

  /// Completes most items, retries some, and now and then finishes after the lease has run out.
  void consume() throws InterruptedException {
    while (run.goesOn()) {
      QueueLeaseResponse leased = calls.lease(QUEUE, random.nextInt(1, 5), LEASE_TIMEOUT);
      boolean late = leased != null && random.nextInt(25) == 0;
      run.pause(late ? QUEUE.leaseMillis() + WORK_MILLIS : random.nextInt(WORK_MILLIS));
      if (leased != null && random.nextInt(6) == 0) {
        calls.retry(
            QUEUE,
            leased.getPartition(),
            leased.getItemsList(),
            run.in(random.nextInt(2 * WORK_MILLIS)),
            false);
      } else if (leased != null) {
        calls.complete(QUEUE, leased.getPartition(), leased.getItemsList());
      }
    }
  }

  /// Changes the number of partitions again and again. The rules hold whether or not a change is
  /// made.
  void repartition() throws InterruptedException {
    for (run.pause(CHANGE_PAUSE_MILLIS); run.goesOn(); run.pause(CHANGE_PAUSE_MILLIS)) {
      QueueInfo change =
          QueueInfo.newBuilder()
              .setQueueName(QUEUE.name())
              .setRequestedPartitions(random.nextInt(1, QUEUE.partitions() + 2))
              .build();
      var _ = run.caller().run(client -> client.updateQueue(change));
    }
  }
}
