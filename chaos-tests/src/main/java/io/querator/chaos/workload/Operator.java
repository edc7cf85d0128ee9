package io.querator.chaos.workload;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Entry.Change.Setting;
import io.querator.chaos.history.History;
import io.querator.chaos.history.Result;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueStatsRequest;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/// Changes the settings of queues while they are in use, and records each attempt. Safe for use by
/// many threads.
///
/// @param clock nanoseconds since the run began
public record Operator(QueratorClient client, History history, LongSupplier clock) {
  public static final int PARTITIONS_MAX = 4;

  private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

  /// Repeats a call until it succeeds. An earlier attempt that a fault has delayed can still take
  /// effect afterwards.
  ///
  /// @throws IllegalStateException if the call still fails after [#CHANGE_TIMEOUT]
  public void change(String queue, Setting setting, Consumer<QueratorClient> call)
      throws InterruptedException {
    long deadline = clock.getAsLong() + CHANGE_TIMEOUT.toNanos();
    while (true) {
      Entry.Change change = attempt(queue, setting, call);
      if (change.result() == Result.OK) {
        return;
      }
      if (clock.getAsLong() > deadline) {
        throw new IllegalStateException("cannot change queue " + queue + ": " + change.answer());
      }
      Thread.sleep(RETRY_PAUSE); // The cluster needs time to recover from the fault.
    }
  }

  /// Asks once for a random partition count. The call may fail, because any count is fine.
  public void repartition(String queue, RandomGenerator random) {
    repartition(QueueInfo.newBuilder().setQueueName(queue).build(), random);
  }

  /// Previous release: its nodes remove the dead-letter queue in an update without `dead_queue`, so
  /// this method sends the whole definition.
  public void repartition(QueueInfo queue, RandomGenerator random) {
    QueueInfo update =
        queue.toBuilder().setRequestedPartitions(random.nextInt(1, PARTITIONS_MAX + 1)).build();
    attempt(queue.getQueueName(), Setting.PARTITIONS, nodes -> nodes.updateQueue(update));
  }

  private Entry.Change attempt(String queue, Setting setting, Consumer<QueratorClient> call) {
    Caller.Ended<?> ended = new Caller(client, clock).run(call);
    Entry.Change change =
        new Entry.Change(ended.span(), queue, setting, ended.result(), ended.text());
    history.add(change);
    return change;
  }

  /// Whether all partitions of a queue report that they have no unfinished or outgoing items.
  public boolean isEmpty(String queue) {
    try {
      return client
          .stats(QueueStatsRequest.newBuilder().setQueueName(queue).build())
          .getLogicalQueues(0)
          .getPartitionsList()
          .stream()
          .allMatch(one ->
              one.getFailures() == 0
                  && one.getTotal() + one.getScheduled() + one.getOutgoing() == 0);
    } catch (QueratorException e) {
      // The cluster may still be recovering from the last fault.
      return false;
    }
  }
}
