package io.querator.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.LoadMeter.Reading;
import io.querator.chaos.history.MachineLoad;
import io.querator.chaos.history.Span;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Two processors have 200 ticks in a second.
final class LoadMeterTest {
  private static final Span SECOND = new Span(0, 1_000_000_000);

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "other programs are busy,       1180 1000 1020 1000 1000 0 0 1000, 100,  0,  5",
    "a node spins,                  1110 1000 1010 1080 1000 0 0 1000, 1000, 40, 50",
    "the hypervisor withholds time, 1040 1000 1000 1000 1000 0 0 1160, 100,  0,  5",
    "the machine is suspended,      1000 1000 1000 1000 1000 0 0 1000, 0,    0,  0",
    "a program has low priority,    1040 1160 1000 1000 1000 0 0 1000, 100,  80, 5",
    "the disk is slow,              1040 1000 1000 1000 1160 0 0 1000, 100,  80, 5"
  })
  void measuresASecondInWhich(String what, String counters, int nodeMillis, int idle, int busiest) {
    Reading before =
        reading(0, "1000 1000 1000 1000 1000 0 0 1000", Map.of(1L, seconds(9), 2L, seconds(5)));

    Reading after =
        reading(
            SECOND.end(), counters, Map.of(1L, seconds(9), 2L, seconds(5).plusMillis(nodeMillis)));

    assertThat(after.since(before)).as(what).isEqualTo(new MachineLoad(SECOND, idle, busiest));
  }

  private static Duration seconds(int count) {
    return Duration.ofSeconds(count);
  }

  private static Reading reading(long at, String counters, Map<Long, Duration> used) {
    return Reading.of(
        at, List.of("cpu  " + counters + " 0 0", "cpu0 1 2 3", "cpu1 1 2 3", "intr 7"), used);
  }
}
