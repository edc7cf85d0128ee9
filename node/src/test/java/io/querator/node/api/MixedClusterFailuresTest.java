package io.querator.node.api;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.api.Api;
import io.querator.api.Caller;
import io.querator.api.MovedException;
import io.querator.api.RequestContext;
import io.querator.client.Call;
import io.querator.client.message.QueueFailures;
import io.querator.client.message.QueueFailuresRequest;
import io.querator.cluster.NodeId;
import io.querator.cluster.Release;
import io.querator.cluster.member.ClusterMember;
import io.querator.queue.TurnObserver;
import io.querator.queue.time.NodeClock;
import io.querator.service.AdmissionRules;
import io.querator.service.LoneNode;
import io.querator.service.NodeService;
import io.querator.service.NodeService.Setup;
import io.querator.service.Queues;
import io.querator.service.ScriptedPeers;
import io.querator.service.ServedQueue;
import io.querator.service.ServiceSettings;
import io.querator.service.SteadyClock;
import io.querator.service.TestService;
import io.querator.service.ownership.Membership;
import io.querator.service.routing.Peers;
import io.querator.service.stats.QueueStats;
import io.querator.storage.Micros;
import io.querator.storage.memory.MemoryCatalogue;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// The summary of failures that `queue.explain` and `queues.overview` include, while a node of
/// version 0.2.0 owns a partition.
class MixedClusterFailuresTest {
  private static final NodeId OLD = new NodeId("old");

  private final List<QueueStats> oldStats = new CopyOnWriteArrayList<>();
  private final AtomicInteger forwarded = new AtomicInteger();

  @Test
  void leavesOutTheOlderOwnerWithoutAskingIt() {
    try (NodeService service = service();
        ClusterMember _ = service.member()) {
      service.start().orTimeout(60, TimeUnit.SECONDS).join();
      long deadline = Micros.of(Instant.now().plusSeconds(60));
      var _ = service.definitions().create("q", "_system", TestService.DEFINITION, deadline);
      ServedQueue queue = requireNonNull(service.queues().find("q"));
      var _ = queue.produce(TestService.items(null, "a"), deadline);
      oldStats.add(service.stats().here(queue));
      queue.partitions().getFirst().ownedBy(OLD, true);
      var request = QueueFailuresRequest.newBuilder().setQueueName("q").build();

      QueueFailures failures =
          api(service).call(Call.QUEUE_FAILURES, request, RequestContext.of(Caller.ANYONE));

      assertThat(failures.getSampled()).isTrue();
      assertThat(forwarded).hasValue(0);
    }
  }

  private NodeService service() {
    Peers peers =
        ScriptedPeers.of(Map.of("others", _ -> List.of(OLD), "stats", _ -> Optional.of(oldStats)));
    Membership lone = LoneNode.membership(Release.V0_2.featureLevel());
    return new NodeService(
        new Setup(
            ServiceSettings.DEFAULT,
            List.of(TestNode.memory("default")),
            new MemoryCatalogue(),
            new NodeClock(new SteadyClock(InstantSource.system())),
            TurnObserver.NONE,
            Setup.LATE_WRITES,
            new Membership(lone.node(), lone.incarnation(), peers, lone.join())),
        new Queues(),
        new AdmissionRules(_ -> null));
  }

  /// The gate is open, so that `queue.failures` can stand for the calls that include its summary.
  /// An older node's 501 arrives as a move.
  private Api api(NodeService service) {
    return FailingOwners.api(
        service,
        _ -> {
          forwarded.incrementAndGet();
          return new MovedException(0);
        });
  }
}
