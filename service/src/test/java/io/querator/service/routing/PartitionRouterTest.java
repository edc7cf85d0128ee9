package io.querator.service.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.service.NoPeers;
import io.querator.storage.Micros;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class PartitionRouterTest {
  private final InstantSource clock = InstantSource.system();
  private final AtomicInteger attempts = new AtomicInteger();

  @Test
  void retriesUntilTheResultIsFinal() {
    PartitionRouter router =
        new PartitionRouter(new NoPeers(), InstantSource.fixed(clock.instant()));

    int result = router.retry(Long.MAX_VALUE, _ -> attempts.incrementAndGet(), n -> n < 3);

    assertThat(result).isEqualTo(3);
  }

  @Test
  void backsOffWhileTheOwnerStaysDown() {
    PartitionRouter router = new PartitionRouter(new NoPeers(), clock);
    long deadline = Micros.of(clock.instant().plusMillis(300));

    router.retry(deadline, _ -> attempts.incrementAndGet(), _ -> true);

    assertThat(Micros.of(clock.instant())).isGreaterThanOrEqualTo(deadline);
    assertThat(attempts).hasValueLessThan(15);
  }

  @Test
  void backsOffEvenIfEachAttemptLeavesAPermit() {
    new PartitionRouter(new NoPeers(), clock)
        .retry(
            Micros.of(clock.instant().plusMillis(300)),
            _ -> {
              LockSupport.unpark(Thread.currentThread());
              return attempts.incrementAndGet();
            },
            _ -> true);

    assertThat(attempts).hasValueLessThan(15);
  }

  @Test
  void stopsRetryingWhenInterrupted() {
    PartitionRouter router = new PartitionRouter(new NoPeers(), clock);
    Thread.currentThread().interrupt();

    int result = router.retry(Long.MAX_VALUE, _ -> attempts.incrementAndGet(), _ -> true);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(result).isOne();
  }
}
