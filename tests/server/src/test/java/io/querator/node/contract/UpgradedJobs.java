package io.querator.node.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.QueratorClient;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.node.contract.ChainCalls.Leased;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Jobs that version 0.3.0 has split or redriven, and that are used during and after an upgrade.
final class UpgradedJobs implements AutoCloseable {
  private static final int PARTITIONS = 3;

  private final TestCluster cluster;
  private final ChainCalls calls;
  private final LookupQueue jobs;
  private final String parent;
  private final String redriven;
  private final Leased runningPart;

  /// One job in each partition.
  private final List<String> waiting;

  /// For each partition, the jobs that are left to be deleted.
  private final List<List<String>> spare = new ArrayList<>();

  /// All nodes must still run version 0.3.0.
  UpgradedJobs(TestCluster cluster) {
    this.cluster = cluster;
    calls = JobNodes.calls(cluster);
    jobs = LookupQueue.create(calls, PARTITIONS, true);
    CancelCalls cancels = new CancelCalls(calls);
    String parts = calls.queue();
    String leaves = calls.queue(request -> request.setLeaseTimeout("1h"));
    parent = jobs.add(0, "");
    cancels.split(calls.lease(jobs.name()), parts, 2, false);
    cancels.split(calls.lease(parts), leaves, 2, false);
    runningPart = calls.lease(leaves);

    redriven = jobs.add(1, "");
    calls.fail(calls.lease(jobs.name()), "broken", true);
    cancels.awaitFigures(jobs.name() + "-dead", line -> line.getWaiting() == 1);
    calls
        .client()
        .redrive(QueueRedriveRequest.newBuilder().setDeadQueue(jobs.name() + "-dead").build());
    cancels.awaitFigures(jobs.name(), line -> line.getWaiting() == 1);
    waiting = IntStream.range(0, PARTITIONS).mapToObj(i -> jobs.add(i, "")).toList();
    int uses = cluster.names().size() * cluster.names().size();
    IntStream.range(0, PARTITIONS)
        .forEach(i ->
            spare.add(
                new ArrayList<>(Stream.generate(() -> jobs.add(i, "")).limit(uses).toList())));
  }

  /// Sends the released calls about a job through each node, whichever version owns the job.
  void useThroughEachNode() {
    cluster.awaitServing(new TestQueue(cluster.api(), jobs.name()), PARTITIONS);
    for (String node : cluster.names()) {
      try (QueratorClient client = QueratorClient.to(cluster.node(node).uri())) {
        IntStream.range(0, PARTITIONS).forEach(i -> use(new ChainCalls(client), i));
      }
    }
  }

  private void use(ChainCalls node, int partition) {
    String id = waiting.get(partition);
    // A partition that is moving to another node has another explanation.
    await()
        .atMost(CancelCalls.PATIENCE)
        .until(() -> node.explain(jobs.name(), id).getReasons(0).getCode(), "waiting"::equals);
    assertThat(node.state(jobs.name(), id).getState()).isEqualTo("waiting");
    assertThat(node.parts(jobs.name(), id)).isEmpty();
    assertThat(new LookupQueue(node, jobs.name()).run("", List.of(id)).getSkippedList())
        .containsExactly(id);
    String deleted = spare.get(partition).removeLast();
    node.client()
        .deleteItems(
            StorageItemsDeleteRequest.newBuilder()
                .setQueueName(jobs.name())
                .setPartition(partition)
                .addIds(deleted)
                .build());
    assertThat(node.state(jobs.name(), deleted).getState()).isEqualTo("gone");
  }

  /// All nodes must have been upgraded.
  void finish() {
    CancelCalls cancels = new CancelCalls(calls);
    await()
        .atMost(CancelCalls.PATIENCE)
        .untilAsserted(() -> {
          assertThat(calls.state(jobs.name(), redriven).getState()).isEqualTo("waiting");
          assertThat(calls.explain(jobs.name(), parent).getParts().getItemsList())
              .extracting(QueuePart::getState)
              .containsExactly("waiting_for_parts", "waiting");
        });

    assertThat(cancels.cancel(jobs.name(), parent, redriven)).containsOnly("cancelled");

    cancels.awaitTold(runningPart);
    cancels.release(runningPart);
    cancels.awaitEmpty(runningPart.queue());
    cancels.awaitCancelled(jobs.name(), redriven);
  }

  @Override
  public void close() {
    calls.client().close();
  }
}
