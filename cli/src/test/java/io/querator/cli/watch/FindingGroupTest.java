package io.querator.cli.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.cli.shell.Json;
import io.querator.client.message.NodeFinding;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class FindingGroupTest {
  private final NodeFinding.Builder finding =
      NodeFinding.newBuilder()
          .setKind("partition_failing")
          .setNode("a")
          .setCause("It is down.")
          .setRemedy("Start it.");

  @Test
  void namesSomePartitionsForPeopleAndAllForPrograms() {
    finding.setCritical(true).setStorage("default").setQueueName("q").setSeconds(40);
    List<FindingGroup> groups =
        FindingGroup.of(
            IntStream.range(0, 12).mapToObj(index -> finding.setPartition(index).build()).toList());
    ObjectNode json = Json.object();

    groups.getFirst().write(json);

    assertThat(groups).hasSize(1);
    assertThat(json.path("partitions")).hasSize(12);
    assertThat(groups.getFirst().paragraph())
        .startsWith("critical: Partition failing: q/0, q/1, ")
        .contains(
            "q/9 and 2 more (storage default, seen by a for 40s)", "It is down.", "Start it.");
  }

  @Test
  void printsALongCauseWholeButWithoutControlCharacters() {
    finding.setPartition(-1).setCause("\033[2J" + "x".repeat(900));

    assertThat(new FindingGroup(List.of(finding.build())).paragraph())
        .startsWith("warning: Partition failing (seen by a)")
        .contains("x".repeat(900))
        .doesNotContain("\033");
  }
}
