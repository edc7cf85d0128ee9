package io.querator.storage.item;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.encoding.StoredJson;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PartTargetsTest {
  private static List<Long> inTurn(int queues) {
    return IntStream.range(0, 10_000).mapToObj(part -> -7L * (part % queues)).toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 256})
  void recordsTheQueuesOfTenThousandPartsCompactly(int queues) {
    PartTargets targets = PartTargets.of(1, inTurn(queues));

    assertThat(targets.ofParts(10_000)).isEqualTo(inTurn(queues));
    assertThat(targets.order()).hasSizeLessThan(600);
  }

  @Test
  void recordsNothingForTooManyQueues() {
    assertThat(PartTargets.of(1, inTurn(257)).ofParts(10_000)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"{'join':2,'total':1}", "{'join':2,'total':1,'targets':{'join':1,'anchors':[7]}}"})
  void knowsNoQueuesOfASplitByAnOlderVersion(String json) {
    ItemChain.Split split =
        StoredJson.read(json.replace('\'', '"').getBytes(UTF_8), ItemChain.Split.class);

    assertThat(split.targets()).isEqualTo(PartTargets.UNKNOWN);
  }
}
