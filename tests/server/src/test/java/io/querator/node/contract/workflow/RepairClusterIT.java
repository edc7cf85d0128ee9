package io.querator.node.contract.workflow;

import static io.querator.node.contract.ChainCalls.to;
import static io.querator.node.contract.RepairCalls.of;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.QueratorClient;
import io.querator.client.message.Redrive;
import io.querator.node.NodeProcess;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.ChainCalls.Leased;
import io.querator.node.contract.RepairCalls;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Repairs across nodes and failovers.
@Tag("long")
final class RepairClusterIT {
  private static final int PARTITIONS = 3;

  @Test
  void resumesAndRefusesJobsOnOtherNodesAfterAFailover() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(NodeProcess.JAR, (_, url) -> url, _ -> List.of());
        QueratorClient client = QueratorClient.to(cluster.node("a").uri())) {
      ChainCalls calls = new ChainCalls(client);
      RepairCalls repair = new RepairCalls(calls);
      String queue =
          calls.queue(request -> request.setKeep("1h").setRequestedPartitions(PARTITIONS));
      TestQueue spread = new TestQueue(cluster.api("a"), queue);
      cluster.awaitSpread(spread, PARTITIONS);
      List<String> resumable = new ArrayList<>();
      for (int partition = 0; partition < PARTITIONS; partition++) {
        spread.imported(partition, 1);
        resumable.add(repair.killAfterJoin(calls.lease(queue)));
        spread.imported(partition, 1);
        repair.forget(queue, repair.killAfterJoin(calls.lease(queue)));
      }

      cluster.stop("c", "KILL");
      Redrive redrive = repair.redrive(of(queue).setResume(true));

      assertThat(redrive.getMoved()).isEqualTo(PARTITIONS);
      assertThat(redrive.getKept().getNotResumable()).isEqualTo(PARTITIONS);
      assertThat(repair.search(queue + "-dead", "waiting")).hasSize(PARTITIONS);
      List<Leased> resumed = calls.lease(queue, PARTITIONS);
      assertThat(resumed)
          .map(job -> job.item().getOrigin())
          .containsExactlyInAnyOrderElementsOf(resumable);
      for (Leased job : resumed) {
        String id = job.item().getOrigin();
        assertThat(repair.results(queue, id)).containsExactly("0.ts");
        repair.splitRequiringSuccess(job, to("", "segment"));
        Leased part = calls.lease(queue);
        repair.kill(part);
        repair.redrive(of(queue, part.item().getOrigin()));
        calls.complete(calls.lease(queue), "1.ts");
        assertThat(calls.lease(queue).item().getStep()).isEqualTo(2);
        assertThat(repair.results(queue, id)).containsExactly("1.ts");
      }
    }
  }
}
