package io.querator.simulation.scenario;

import io.querator.chaos.cluster.Cluster;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListRequest;
import io.querator.client.message.StorageItem;
import io.querator.simulation.world.Journal;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// Schedules continue when the node that runs them is killed. Each due time runs once, or is
/// counted as missed.
final class SchedulesScenario {
  private static final String QUEUE = "jobs";
  private static final int PARTITIONS = 3;
  private static final int SCHEDULES = 8;

  private SchedulesScenario() {}

  static void run(Journal journal) throws IOException, InterruptedException {
    try (Cluster cluster = Clusters.threeNodes(journal);
        QueratorClient client = Clusters.client(cluster, cluster.names())) {
      client.createQueue(Clusters.queue(QUEUE, PARTITIONS));
      Clusters.awaitSettled();
      List<Schedule> created =
          IntStream.range(0, SCHEDULES)
              .mapToObj(number -> client.putSchedule(schedule("s" + number).build()))
              .toList();
      awaitRuns(client);

      cluster.kill(Clusters.owner(cluster, QUEUE, 0));
      awaitRuns(client);
      created.forEach(one -> client.putSchedule(schedule(one.getName()).setPaused(true).build()));
      Clusters.await("the last runs", () -> hasNothingScheduled(client));

      List<StorageItem> items = Clusters.items(client, QUEUE, PARTITIONS);
      List<Schedule> ended = list(client);
      for (int i = 0; i < SCHEDULES; i++) {
        Schedule one = ended.get(i);
        long due = one.getLastAt().getSeconds() - created.get(i).getNext(0).getSeconds() + 1;
        List<String> times =
            items.stream()
                .filter(item -> item.getGroup().equals(one.getName()))
                .map(item -> item.getHeadersOrThrow("schedule-time"))
                .toList();
        journal.expect("A_DUE_TIME_RUNS_AT_MOST_ONCE", Set.copyOf(times).size(), times.size());
        journal.expect("A_DUE_TIME_RUNS_OR_IS_MISSED", (int) due - one.getMissed(), times.size());
      }
    }
  }

  /// Groups send the items to partitions on all nodes, and jitter spreads the runs over each
  /// second.
  private static Schedule.Builder schedule(String name) {
    return Schedule.newBuilder()
        .setQueueName(QUEUE)
        .setName(name)
        .setEvery("1s")
        .setOverlap("allow")
        .setJitter("1s")
        .setItem(QueueProduceItem.newBuilder().setGroup(name));
  }

  private static void awaitRuns(QueratorClient client) throws InterruptedException {
    long next = Instant.now().getEpochSecond() + 1;
    Clusters.await(
        "a run of each schedule",
        () -> list(client).stream().allMatch(one -> one.getLastAt().getSeconds() >= next));
  }

  private static boolean hasNothingScheduled(QueratorClient client) {
    QueueStatsRequest request = QueueStatsRequest.newBuilder().setQueueName(QUEUE).build();
    return client.stats(request).getLogicalQueues(0).getPartitionsList().stream()
        .allMatch(one -> one.getFailures() == 0 && one.getScheduled() == 0);
  }

  private static List<Schedule> list(QueratorClient client) {
    return client
        .schedules(SchedulesListRequest.newBuilder().setQueueName(QUEUE).build())
        .getItemsList();
  }
}
