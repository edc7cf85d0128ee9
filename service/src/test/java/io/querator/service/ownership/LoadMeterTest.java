package io.querator.service.ownership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.querator.cluster.NodeLoad;
import io.querator.storage.PartitionKey;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LoadMeterTest {
  private static final long SECOND = 1_000_000_000;
  private static final PartitionKey FIRST = new PartitionKey(1);
  private static final PartitionKey OTHER = new PartitionKey(2);

  private final LoadMeter meter = new LoadMeter();

  @Test
  void averagesOverTheAgeOfAYoungNode() {
    assertThat(meter.load()).isEmpty();
    meter.worked(FIRST, SECOND);
    meter.worked(OTHER, SECOND);
    meter.worked(OTHER, 2 * SECOND);

    NodeLoad load = sample(2 * SECOND, 0.5);

    assertThat(load.processors()).isEqualTo(0.5);
    assertThat(load.use()).isEqualTo(0.8);
    assertThat(load.busy()).isCloseTo(0.8, within(1e-9));
    assertThat(load.partitions())
        .containsExactly(new NodeLoad.Partition(OTHER, 0.6), new NodeLoad.Partition(FIRST, 0.2));
  }

  @Test
  void forgetsWorkAfterTheWindow() {
    meter.worked(FIRST, 3 * SECOND);
    sample(3 * SECOND, 1);
    for (int i = 0; i < 4; i++) {
      sample(0, 1);
    }

    assertThat(sample(0, 1).partitions()).containsExactly(new NodeLoad.Partition(FIRST, 0.1));
    assertThat(sample(0, 1)).isEqualTo(new NodeLoad(1, 0, 0, List.of()));
  }

  @Test
  void comparesEachSampleWithTheQuotaOfItsTime() {
    sample(2 * SECOND, 2);

    assertThat(sample(SECOND, 0.2).use()).isCloseTo(0.6, within(1e-9));
  }

  @Test
  void reportsFullUseAfterABurstAboveTheQuota() {
    assertThat(sample(6 * SECOND, 1).use()).isEqualTo(1);
  }

  @Test
  void listsOnlyTheBusiestPartitionsThatAreStillHere() {
    for (int i = 1; i <= 100; i++) {
      meter.worked(new PartitionKey(i), i * SECOND / 100);
    }

    meter.sample(5 * SECOND, 0, 1, key -> key.bits() != 100);

    NodeLoad load = meter.load().orElseThrow();
    assertThat(load.partitions()).hasSize(NodeLoad.PARTITIONS_MAX);
    assertThat(load.partitions().getFirst().key()).isEqualTo(new PartitionKey(99));
    assertThat(load.busy()).isCloseTo(10.1, within(1e-9));
  }

  private NodeLoad sample(long usedNanos, double processors) {
    meter.sample(5 * SECOND, usedNanos, processors, _ -> true);
    return meter.load().orElseThrow();
  }
}
