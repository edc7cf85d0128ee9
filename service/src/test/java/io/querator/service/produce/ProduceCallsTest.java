package io.querator.service.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.NodeId;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.Outcome.Unknown;
import io.querator.queue.Produced;
import io.querator.service.ServedQueue;
import io.querator.service.TestService;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A produce with an idempotency key is forwarded to an owner that fails.
class ProduceCallsTest {
  private static final Outcome<Produced> UNKNOWN = new Unknown<>();
  private static final Outcome<Produced> MOVED = new NotExecuted<>(Reason.MOVED);
  private static final Outcome<Produced> FAILING = new NotExecuted<>(Reason.FAILING);
  private static final Outcome<Produced> ADDED = new Done<>(Produced.ADDED);

  @Test
  void staysUnknownIfOnlyTheLaterAttemptsAreNotExecuted() {
    assertThat(outcomeAfter(List.of(UNKNOWN, MOVED, FAILING))).isEqualTo(UNKNOWN);
  }

  @Test
  void succeedsIfALaterAttemptSucceeds() {
    assertThat(outcomeAfter(List.of(UNKNOWN, MOVED, ADDED))).isEqualTo(ADDED);
  }

  @Test
  void isNotExecutedIfNoAttemptIsExecuted() {
    assertThat(outcomeAfter(List.of(MOVED, FAILING))).isEqualTo(FAILING);
  }

  private static Outcome<Produced> outcomeAfter(List<Outcome<Produced>> attempts) {
    try (TestService service = new TestService().started()) {
      ServedQueue queue = service.queue(1);
      queue.partitions().getFirst().ownedBy(new NodeId("other"), true);
      Iterator<Outcome<Produced>> responses = attempts.iterator();
      return queue
          .produce(
              TestService.items(TestService.key("key"), "a"),
              (_, _) -> responses.next(),
              service.soon())
          .outcome();
    }
  }
}
