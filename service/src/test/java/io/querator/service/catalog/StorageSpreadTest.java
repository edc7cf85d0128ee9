package io.querator.service.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StorageSpreadTest {
  private static final Map<String, Double> AFFINITIES = Map.of("a", 1.0, "b", 3.0, "c", 0.0);

  private static Map<String, Integer> counts(List<String> chosen) {
    Map<String, Integer> counts = new HashMap<>();
    chosen.forEach(storage -> counts.merge(storage, 1, Integer::sum));
    return counts;
  }

  @Test
  void givesEachStorageItsShare() {
    StorageSpread spread = new StorageSpread(AFFINITIES, Map.of());

    assertThat(counts(spread.next(Map.of(), 100))).isEqualTo(Map.of("a", 25, "b", 75));
    assertThat(counts(spread.next(Map.of(), 4))).isEqualTo(Map.of("a", 1, "b", 3));
  }

  @Test
  void losesNoneToRounding() {
    Map<String, Double> thirds = Map.of("x", 0.1, "y", 0.1, "z", 0.1);
    for (int count = 1; count < 50; count++) {
      assertThat(new StorageSpread(thirds, Map.of()).next(Map.of(), count)).hasSize(count);
    }
  }

  @Test
  void spreadsManySmallQueuesAsOneLarge() {
    Map<String, Integer> totals = new HashMap<>();
    for (int i = 0; i < 100; i++) {
      String name = new StorageSpread(AFFINITIES, totals).next(Map.of(), 1).getFirst();
      totals.merge(name, 1, Integer::sum);
    }

    assertThat(totals).isEqualTo(Map.of("a", 25, "b", 75));
  }

  @Test
  void fillsUpWhatAQueueHas() {
    StorageSpread spread = new StorageSpread(AFFINITIES, Map.of("b", 3));

    assertThat(counts(spread.next(Map.of("b", 3), 5))).isEqualTo(Map.of("a", 2, "b", 3));
  }
}
