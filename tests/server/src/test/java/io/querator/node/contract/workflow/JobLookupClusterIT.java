package io.querator.node.contract.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.message.QueueItem;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.JobNodes;
import io.querator.node.contract.LookupQueue;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Origins and aliases on three nodes, with a failover.
@Tag("long")
class JobLookupClusterIT {
  @Test
  void findsJobsThroughAnyNode() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(_ -> List.of(TestCluster.LONG_LEASE))) {
      ChainCalls calls = JobNodes.calls(cluster);
      TestQueue spread = cluster.queue(3);
      LookupQueue queue = new LookupQueue(calls, spread.name());
      queue.change(request -> request.setLeaseTimeout("10m"));
      JobLookupIT.usesOrigins(queue, cluster.api());
      queue.change(request -> request.setKeep("1h"));
      JobLookupIT.usesOrigins(queue, cluster.api());

      List<String> ids = IntStream.range(0, 3).mapToObj(i -> queue.add(i, "job-" + i)).toList();
      queue.run("1h", ids);
      List<CompletableFuture<QueueItem>> ended =
          IntStream.range(0, 3).mapToObj(i -> queue.waitFor("job-" + i, "5m")).toList();
      cluster.stop("c", "KILL");
      cluster.awaitServing(spread, 3);

      assertThat(queue.run("", ids).getNotFoundList()).isEmpty();
      calls.lease(queue.name(), 3).forEach(item -> calls.complete(item, item.item().getOrigin()));
      assertThat(ended).extracting(one -> one.join().getItem().getResult()).isEqualTo(ids);

      assertThat(ids).allMatch(id -> queue.find(id).getState().equals("completed"));
      queue.delete(cluster.api("a"), ids);
      assertThat(ids).allMatch(id -> calls.state(queue.name(), id).getState().equals("gone"));
      calls.client().close();
    }
  }
}
