package io.querator.node.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.api.CallMemory;
import io.querator.api.quota.Quotas;
import io.querator.cluster.link.PeerException;
import io.querator.node.peer.message.Wire;
import io.querator.service.TestService;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class QueueServerTest {
  @Test
  void reportsItsFindingsOnlyAfterJoining() throws IOException {
    try (TwoNodes others = new TwoNodes();
        TestService service = new TestService();
        CallMemory memory = new CallMemory()) {
      Quotas quotas =
          new Quotas(others.access, service.node.queues(), service.node.clock(), Map::of);
      QueueServer server = new QueueServer(service.node, others.peers, others.access, quotas);
      Duration timeout = Duration.ofSeconds(30);
      Supplier<byte[]> ask =
          () ->
              server.answer(
                  TwoNodes.ASKING, QueueSubject.FINDINGS.name(), new byte[0], timeout, memory);

      assertThatThrownBy(ask::get)
          .isInstanceOf(PeerException.class)
          .hasMessage("the node has not joined the cluster");

      assertThat(service.started().node.member().whenAdmitted()).succeedsWithin(timeout);
      assertThat(Wire.FindingsAnswer.parseFrom(ask.get()).getFindingsList()).isEmpty();
    }
  }
}
