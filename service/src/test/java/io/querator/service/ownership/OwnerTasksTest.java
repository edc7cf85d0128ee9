package io.querator.service.ownership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.queue.Outcome;
import io.querator.service.ServedQueue;
import io.querator.service.TestService;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.thread.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class OwnerTasksTest {
  private static final Duration SHORT = Duration.ofMillis(5);

  private final List<String> polled = new CopyOnWriteArrayList<>();
  private final List<String> events = new CopyOnWriteArrayList<>();

  /// Has work for queues of up to two partitions, and notes when its jobs start and stop.
  private OwnerTask task(Supplier<Optional<Duration>> step) {
    return new OwnerTask() {
      @Override
      public String name() {
        return "test";
      }

      @Override
      public boolean appliesTo(ServedQueue queue) {
        return queue.partitions().size() <= 2;
      }

      @Override
      public List<PartitionSlot> partitionsWithWork(ServedQueue queue) {
        polled.add(queue.name());
        return queue.partitions();
      }

      @Override
      public Job start(ServedQueue queue, PartitionSlot slot) {
        events.add("start " + slot.index());
        return new Job() {
          @Override
          public Optional<Duration> step() {
            return step.get();
          }

          @Override
          public void stop() {
            events.add("stop " + slot.index());
          }
        };
      }

      @Override
      public Duration interval() {
        return SHORT;
      }

      @Override
      public int jobsMax() {
        return 1;
      }

      @Override
      public Backoff backoff() {
        return new Backoff(SHORT, SHORT);
      }
    };
  }

  @Test
  void stopsAJobWhenItsPartitionGoesAndStartsTheNextOne() {
    try (TestService service = new TestService().started()) {
      ServedQueue queue = service.queue(2);
      AtomicInteger steps = new AtomicInteger();
      service.node.schedule(
          task(() -> {
            steps.incrementAndGet();
            return Optional.of(SHORT);
          }));
      await().until(() -> steps.get() > 10);
      assertThat(events).containsExactly("start 0");

      queue.partitions().getFirst().close(Outcome.Reason.MOVED).join();

      await()
          .untilAsserted(() -> assertThat(events).containsExactly("start 0", "stop 0", "start 1"));
    }
  }

  @Test
  void startsANewJobAfterAFailure() {
    try (TestService service = new TestService().started()) {
      service.queue(1);
      AtomicInteger steps = new AtomicInteger();

      service.node.schedule(
          task(() -> {
            if (steps.incrementAndGet() == 1) {
              throw new IllegalStateException("fails on purpose");
            }
            return Optional.of(SHORT);
          }));

      await()
          .untilAsserted(() -> assertThat(events).containsExactly("start 0", "stop 0", "start 0"));
    }
  }

  @Test
  void pollsOnlyTheQueuesThatTheTaskAppliesTo() {
    try (TestService service = new TestService().started()) {
      service.queue(3);
      service.node.schedule(task(Optional::empty));
      service.queue(3);
      String applying = service.queue(1).name();

      await().until(() -> polled.size() > 3);

      assertThat(polled).containsOnly(applying);
    }
  }
}
