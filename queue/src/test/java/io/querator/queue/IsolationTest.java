package io.querator.queue;

import static io.querator.queue.FlowHarness.ids;
import static io.querator.queue.FlowHarness.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.catalog.QueueDefinition.Flow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An item that crashes its worker must not use up the attempts of the items leased with it.
class IsolationTest {
  private static final Duration LEASE = Duration.ofMinutes(1);

  private final FlowHarness queue = new FlowHarness(Flow.NONE);

  private void allowAttempts(int max) {
    queue.loop.takeOver(new QueueSettings(LEASE, FlowHarness.EXPIRY, max, "dead"));
  }

  private void letLeasesExpire() {
    queue.loop.advance(LEASE.plusSeconds(1));
  }

  @ParameterizedTest
  @CsvSource({"2, //#", "3, //#", "5, //#", "3, //#!", "3, t//#", "3, t/g#/#"})
  void onlyTheItemThatCrashesItsWorkerDies(int maxAttempts, String pattern) {
    allowAttempts(maxAttempts);
    queue.produce(10, pattern);
    String poison = pattern.replace("#", "4");
    List<String> completed = new ArrayList<>();

    for (var items = queue.loop.lease(10); !items.isEmpty(); items = queue.loop.lease(10)) {
      if (texts(items).contains(poison)) {
        letLeasesExpire();
        queue.loop.restart();
      } else {
        queue.complete(items);
        completed.addAll(texts(items));
      }
    }

    assertThat(completed).hasSize(9).doesNotContain(poison);
    assertThat(queue.loop.dead).hasSize(1);
  }

  @Test
  void sharesTheSecondAttemptIfAnotherOneRemains() {
    allowAttempts(3);
    queue.produce(10, "//#");
    queue.loop.lease(10);

    letLeasesExpire();

    assertThat(queue.loop.lease(10)).hasSize(10);
  }

  @Test
  void keepsNewItemsOutOfAnIsolatedLeaseEvenAfterARelease() {
    allowAttempts(2);
    queue.produce("//suspect");
    queue.loop.lease(1);
    queue.produce("//before");
    letLeasesExpire();
    queue.produce("//after1", "//after2");

    assertThat(queue.work(10)).containsExactly("//before");
    queue.ask(new LeaseCommand.Release(ids(queue.loop.lease(10)), 0));
    assertThat(queue.work(10)).containsExactly("//suspect");
    assertThat(queue.work(10)).containsExactly("//after1", "//after2");
  }

  @Test
  void sharesAttemptsAgainOnceAWorkerHasSurvivedTheItem() {
    queue.produce(2, "//#");
    for (int crash = 0; crash < 2; crash++) {
      queue.loop.lease(10);
      letLeasesExpire();
    }
    List<LeasedItem> first = queue.loop.lease(10);
    List<LeasedItem> second = queue.loop.lease(10);

    queue.retry(first.getFirst(), Duration.ZERO);
    queue.retry(second.getFirst(), Duration.ZERO);

    assertThat(first).hasSize(1);
    assertThat(queue.loop.lease(10)).hasSize(2);
  }
}
