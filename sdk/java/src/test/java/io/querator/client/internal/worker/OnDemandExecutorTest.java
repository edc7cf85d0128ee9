package io.querator.client.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class OnDemandExecutorTest {
  @Test
  void givesEachTaskThatBlocksAThread() throws Exception {
    OnDemandExecutor onDemand = new OnDemandExecutor(Thread.ofPlatform().daemon()::start);
    Phaser together = new Phaser(100);

    for (int i = 0; i < 100; i++) {
      onDemand.execute(together::arriveAndAwaitAdvance);
    }

    assertThat(together.awaitAdvanceInterruptibly(0, 1, TimeUnit.MINUTES)).isEqualTo(1);
  }

  @Test
  void runsShortTasksOnOneThreadAndPassesNoInterruptOn() {
    Deque<Runnable> called = new ArrayDeque<>();
    OnDemandExecutor onDemand = new OnDemandExecutor(called::add);
    List<Boolean> interrupted = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      onDemand.execute(() -> {
        interrupted.add(Thread.currentThread().isInterrupted());
        Thread.currentThread().interrupt();
      });
    }

    called.getFirst().run();

    assertThat(interrupted).hasSize(100).containsOnly(false);
    assertThat(called).hasSize(2);
  }
}
