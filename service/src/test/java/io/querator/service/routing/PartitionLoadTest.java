package io.querator.service.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PartitionLoadTest {
  @ParameterizedTest
  @CsvSource({"true, 2, 7", "true, 5, 3000007", "false, 5, 7"})
  void assumesThatAnOwnersWorkersKeepUpWhileItsReportIsOld(
      boolean leftToOwner, int ageSeconds, long expected) {
    PartitionLoad.Ready ready = new PartitionLoad.Ready(1, 7, 3, leftToOwner);

    assertThat(ready.headPlacedAtAfter(TimeUnit.SECONDS.toNanos(ageSeconds))).isEqualTo(expected);
  }
}
