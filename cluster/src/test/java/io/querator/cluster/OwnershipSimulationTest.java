package io.querator.cluster;

import io.querator.storage.Seeds;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random histories of a whole cluster. `-Dseed=N` repeats one, and `-Dquerator.histories=100000`
/// runs more of them.
@Tag("slow")
class OwnershipSimulationTest {
  private static final int HISTORIES = 10_000;
  private static final int STEPS_MIN = 50;
  private static final int STEPS_MAX = 150;

  @Test
  void keepsItsPromisesWhateverHappens() {
    Seeds.histories(HISTORIES, OwnershipSimulationTest::run);
  }

  private static void run(long seed) {
    OwnershipSimulation simulation = new OwnershipSimulation(seed);
    int steps = STEPS_MIN + new SplittableRandom(seed).nextInt(STEPS_MAX - STEPS_MIN);
    for (int i = 0; i < steps; i++) {
      simulation.step();
    }
    simulation.settle();
  }
}
