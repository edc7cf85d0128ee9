package io.querator.chaos.fault;

import io.querator.chaos.workload.Tasks;
import io.querator.fault.Condition;
import io.querator.fault.Link;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Resets one link after the other, each while it holds answers back. The requests have been
/// executed by then.
final class AnswerLoss {
  /// Long enough for several commits, and too short for a heartbeat to time out.
  private static final Duration HOLD = Duration.ofMillis(300);

  /// The time for the nodes to reconnect.
  private static final Duration PAUSE = Duration.ofMillis(700);

  private final List<Link> links;
  private final Tasks resetting = new Tasks();
  private final CountDownLatch end = new CountDownLatch(1);

  AnswerLoss(List<Link> links) {
    this.links = links;
  }

  /// Holds answers back until the links are healed, and returns when some have piled up.
  static void hold(List<Link> links, Duration time) throws InterruptedException {
    links.forEach(link -> link.set(Condition.OPEN, Condition.CUT));
    Thread.sleep(time); // A link cannot tell the answers to leases from other bytes.
  }

  void start() {
    resetting.start(this::resetInTurn);
  }

  void stop() throws InterruptedException {
    end.countDown();
    resetting.finish();
  }

  private void resetInTurn() throws InterruptedException {
    for (int turn = 0; !links.isEmpty(); turn++) {
      Link link = links.get(turn % links.size());
      hold(List.of(link), HOLD);
      link.reset();
      link.heal();
      if (end.await(PAUSE.toNanos(), TimeUnit.NANOSECONDS)) {
        return;
      }
    }
  }
}
