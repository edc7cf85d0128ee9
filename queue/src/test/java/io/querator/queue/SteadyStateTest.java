package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.Batch;
import io.querator.storage.PartitionStore;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.Due;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What a partition with `keep` asks of its store while items expire.
final class SteadyStateTest {
  private static final Duration KEEP = Duration.ofSeconds(3);
  private static final Duration TICK = Duration.ofMillis(50);

  private record StoreCall(String method, List<Object> arguments) {}

  private final FlowHarness flow = new FlowHarness(Flow.NONE);
  private final LoopHarness harness = flow.loop;
  private final List<StoreCall> calls = new ArrayList<>();

  SteadyStateTest() {
    harness.aroundStore = this::recording;
    harness.takeOver(
        FlowHarness.settings(Flow.NONE).withKeeping(new KeepRule(KEEP, false, List.of())));
  }

  private PartitionStore recording(PartitionStore store) {
    return (PartitionStore)
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, arguments) -> {
              if (arguments != null) {
                calls.add(new StoreCall(method.getName(), Arrays.asList(arguments)));
              }
              return method.invoke(store, arguments);
            });
  }

  private List<List<Object>> argumentsOf(String method) {
    return calls.stream()
        .filter(call -> call.method().equals(method))
        .map(StoreCall::arguments)
        .toList();
  }

  private void keep(int count, Duration pause) {
    flow.produce(count, "//kept#");
    assertThat(flow.workOff(1_000)).hasSize(count);
    harness.advance(pause);
  }

  @Test
  void expiresABusyQueueInSmallStepsWithoutReadingPayloads() {
    IntStream.range(0, 40).forEach(_ -> keep(100, TICK));
    calls.clear();

    IntStream.range(0, 80).forEach(_ -> harness.advance(TICK));

    assertThat(harness.storedRows()).isEmpty();
    assertThat(calls).extracting(StoreCall::method).containsOnly("heads", "extras", "commit");
    // Each step checks its rows for damage with one read.
    assertThat(argumentsOf("extras")).hasSameSizeAs(argumentsOf("commit"));
    assertThat(argumentsOf("commit"))
        .hasSizeLessThan(20)
        .extracting(arguments -> (Batch) ((List<?>) arguments.getFirst()).getFirst())
        .allSatisfy(batch -> assertThat(batch.removed()).hasSizeLessThanOrEqualTo(600));
  }

  @Test
  void opensWithoutReadingThroughTheKeptRows() {
    keep(3, TICK);
    calls.clear();

    harness.restart();

    assertThat(argumentsOf("due"))
        .isNotEmpty()
        .allMatch(range ->
            ((Due) range.get(1)).dueAt() >= ChainRows.MAX || (long) range.get(2) < ChainRows.MIN);
  }

  @Test
  void prunesLowWaterMarksWithoutIdempotencyKeys() {
    IntStream.range(0, 150).forEach(_ -> keep(1, Duration.ofSeconds(10)));

    assertThat(argumentsOf("pruneKeys")).hasSize(1);
  }
}
