package io.querator.service.produce;

import io.querator.storage.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// [AffinityHistory] on the store in memory.
@Tag("slow")
class AffinityModelTest {
  private static final int HISTORIES = Seeds.count(1);
  private static final int STEPS = Integer.getInteger("querator.steps", 1_000);

  @Test
  void keepsOrderLimitsAndUniqueness() {
    long first = Seeds.one();

    for (int i = 0; i < HISTORIES; i++) {
      AffinityHistory.run(AffinityHarness.inMemory(), first + i, STEPS);
    }
  }
}
