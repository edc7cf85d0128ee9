package io.querator.service.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.NodeId;
import io.querator.service.finding.Finding;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SharedMachineTest {
  /// @param placement such as `a=m1 b=`, where the machine of b is unknown
  private static List<Finding> findings(String seeds, String placement) {
    Map<NodeId, NodeReport.Seed> reports = new HashMap<>();
    for (String node : placement.split(" ", -1)) {
      String[] parts = node.split("=", -1);
      reports.put(new NodeId(parts[0]), new NodeReport.Seed(Set.of(), true, parts[1]));
    }
    return SharedMachine.findings(Stream.of(seeds.split(" ")).map(NodeId::new).toList(), reports);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a b c | a=m1 b=m2 c=m1 | a, c",
        "a b c | a=m1 b=m1 | a, b",
        "a b c | a=m1 b=m1 c=m1 | a, b, c",
        "a b c d e | a=m1 b=m2 c=m1 d=m2 e=m1 | a, c, e"
      })
  void namesTheMachineThatHoldsAMajority(String seeds, String placement, String held) {
    assertThat(findings(seeds, placement))
        .extracting(Finding::cause)
        .singleElement()
        .asString()
        .startsWith("Machine m1 holds a majority of the seed nodes (" + held + ").");
  }

  @ParameterizedTest
  @CsvSource({
    "a, a=m1",
    "a b c, a= b= c=",
    "a b c, a=m1 b=m2 c=m3",
    "a b c, a=m1 b=m2 x=m1",
    "a b c d e, a=m1 b=m1 c=m2 d=m2 e=m3"
  })
  void isQuietUnlessAMajorityIsKnownToShareAMachine(String seeds, String placement) {
    assertThat(findings(seeds, placement)).isEmpty();
  }
}
