package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.Micros;
import io.querator.storage.catalog.QueueDefinition.Flow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Workers take an item each tick, while 1.15 arrive, 4 % of them urgent.
@Tag("slow")
final class OverloadTest {
  private static final Duration TICK = Duration.ofMillis(10);
  private static final int TICKS = 5_000;

  /// So short that normal items are overdue for most of the time.
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  @Test
  void keepsUrgentItemsAheadOfAnOverdueBacklog() {
    FlowHarness queue = new FlowHarness(new Flow(PATIENCE));
    SplittableRandom random = new SplittableRandom(1);
    List<Duration> urgent = new ArrayList<>();
    List<Duration> normal = new ArrayList<>();

    for (int tick = 0; tick < TICKS; tick++) {
      for (int arrivals = random.nextInt(100) < 15 ? 2 : 1; arrivals > 0; arrivals--) {
        queue.produce(random.nextInt(100) < 4 ? "//urgent!" : "//normal");
      }
      queue.loop.advance(TICK);
      LeasedItem item = queue.loop.lease(1).getFirst();
      List<Duration> waits = LoopHarness.payload(item).endsWith("!") ? urgent : normal;
      waits.add(Micros.duration(queue.loop.clock.micros() - item.createdAt()));
      queue.complete(List.of(item));
    }

    urgent.sort(null);
    assertThat(normal.getLast()).isGreaterThan(PATIENCE.multipliedBy(5));
    assertThat(urgent.get(urgent.size() / 2)).isLessThanOrEqualTo(TICK);
    assertThat(urgent.get(urgent.size() * 99 / 100)).isLessThanOrEqualTo(TICK.multipliedBy(2));
  }
}
