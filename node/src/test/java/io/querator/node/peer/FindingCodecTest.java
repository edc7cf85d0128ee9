package io.querator.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.NodeId;
import io.querator.cluster.NodeLoad;
import io.querator.node.peer.message.Wire;
import io.querator.service.finding.Finding;
import io.querator.service.health.NodeReport;
import io.querator.storage.PartitionKey;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class FindingCodecTest {
  @Test
  void carriesTheWholeReport() {
    NodeReport report =
        new NodeReport(
            List.of(Finding.warning("clock_skew", "It is off.", "Check NTP.")),
            new NodeLoad(0.25, 0.9, 0.5, List.of(new NodeLoad.Partition(new PartitionKey(7), 0.4))),
            new NodeReport.Seed(Set.of(new NodeId("a")), true, "rack-1"));

    assertThat(FindingCodec.report(FindingCodec.message(report))).isEqualTo(report);
  }

  @Test
  void findsNoLoadInTheAnswerOfAnOlderNode() {
    assertThat(FindingCodec.report(Wire.FindingsAnswer.getDefaultInstance()))
        .isEqualTo(NodeReport.EMPTY);
  }
}
