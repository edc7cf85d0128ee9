package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand.Produce;
import io.querator.queue.AddCommand.RequestKey;
import io.querator.queue.Outcome.Done;
import io.querator.storage.PartitionStore;
import io.querator.storage.state.KeyHash;
import java.lang.reflect.Proxy;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Idempotency keys where the clocks of two owners are so many minutes ahead of the database's.
final class KeysAcrossClocksTest {
  private static final RequestKey KEY = key("repeated");

  private final LoopHarness partition = LoopHarness.simple();

  /// Of the present owner.
  private Duration ahead = Duration.ZERO;

  @ParameterizedTest
  @CsvSource({"0, 60", "-60, 0", "-60, 60", "60, 60"})
  void knowsAKeyOfTheOwnerBeforeForFifteenMinutes(int first, int second) {
    own(first);
    assertThat(produce(KEY)).isEqualTo(new Done<>(Produced.ADDED));

    own(second);
    passWithPruning(Duration.ofMinutes(14));
    assertThat(produce(KEY)).isEqualTo(new Done<>(Produced.REPEATED));

    passWithPruning(Duration.ofMinutes(3));
    assertThat(produce(KEY)).isEqualTo(new Done<>(Produced.ADDED));
  }

  /// The harness has one clock, the owner's; the database tells another time.
  private void own(int minutes) {
    Duration next = Duration.ofMinutes(minutes);
    partition.clock.advance(next.minus(ahead));
    ahead = next;
    partition.aroundStore = this::withItsOwnClock;
    partition.restart();
  }

  private PartitionStore withItsOwnClock(PartitionStore store) {
    return (PartitionStore)
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, arguments) ->
                method.getName().equals("databaseTime")
                    ? store.databaseTime().minus(ahead)
                    : method.invoke(store, arguments));
  }

  /// Old keys are removed after a turn that has asked for one.
  private void passWithPruning(Duration time) {
    partition.advance(time);
    assertThat(produce(key("after " + time))).isEqualTo(new Done<>(Produced.ADDED));
    while (!partition.background.isEmpty()) {
      partition.background.remove().run();
    }
  }

  private Outcome<Produced> produce(RequestKey key) {
    return partition.call(new Produce(LoopHarness.items("a"), partition.clock.micros(), key));
  }

  private static RequestKey key(String text) {
    return new RequestKey(KeyHash.of('i', text), KeyHash.of('r', "request"));
  }
}
