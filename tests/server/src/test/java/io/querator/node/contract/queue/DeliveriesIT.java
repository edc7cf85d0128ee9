package io.querator.node.contract.queue;

import static io.querator.node.contract.ChainCalls.to;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.client.QueratorException;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueuePart;
import io.querator.client.message.StorageItem;
import io.querator.node.contract.CancelCalls;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.ChainCalls.Leased;
import io.querator.node.contract.CheckpointCalls;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestServer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What the id of a delivery can still do after its lease has ended.
@ExtendWith(SharedServer.class)
final class DeliveriesIT {
  private final ChainCalls calls;
  private final CancelCalls leases;
  private final CheckpointCalls steps;
  private final String queue;
  private final String origin;

  DeliveriesIT(TestServer server) {
    calls = new ChainCalls(server.client());
    leases = new CancelCalls(calls);
    queue = calls.keeping();
    steps = new CheckpointCalls(calls, queue);
    origin = calls.produce(queue, "job");
  }

  private Leased expire(Leased job) {
    calls
        .client()
        .extend(
            QueueExtendRequest.newBuilder()
                .setQueueName(job.queue())
                .addIds(job.item().getId())
                .setLeaseTimeout("0s")
                .setExact(true)
                .build());
    return job;
  }

  private static void assertRefused(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(QueratorException.class)
        .hasMessageMatching("(?s).*(does not exist|is not marked as leased).*");
  }

  private StorageItem stored(String id) {
    return calls.state(queue, id).getItem();
  }

  @Test
  void aReleasedJobKeepsItsPositionAndItsStepsUnderANewId() {
    calls.produce(queue, "later");
    Leased first = calls.lease(queue);
    steps.step(first, "a", "1");
    leases.release(first);

    Leased second = calls.lease(queue);
    leases.release(first);

    assertThat(second.item().getOrigin()).isEqualTo(origin).isNotEqualTo(second.item().getId());
    assertRefused(() -> steps.step(first, "b", "stale"));
    assertRefused(() -> calls.complete(first, "stale"));
    steps.step(second, "b", "2");
    assertThat(steps.values(second)).containsExactly("1", "2");
    assertThat(stored(origin).getLeaseId()).isEqualTo(second.item().getId());
    calls.complete(second, "done");
    assertThat(stored(origin).getResult()).isEqualTo("done");
  }

  @Test
  void theIdOfALaterDeliveryAlsoServesTheCallsThatNeedNoLease() {
    leases.release(calls.lease(queue));
    String id = calls.lease(queue).item().getId();

    assertThat(stored(id).getOrigin()).isEqualTo(origin);
    assertThat(calls.parts(queue, id)).isEmpty();
    assertThat(calls.explain(queue, id)).asString().doesNotContain("gone");
    steps.signal(id, "go", "1");
    assertThat(steps.list(origin)).hasSize(1);
    assertThat(leases.cancel(queue, id)).containsExactly("cancelling");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLateCompleteStoresItsResultAndAddsItsFollowUpsOnce(boolean isLeasedAgain) {
    String target = calls.queue();
    Leased late = expire(calls.lease(queue));
    Leased other = calls.lease(queue);
    if (!isLeasedAgain) {
      expire(other);
    }

    calls.complete(late, "late", to(target, "mail"));

    assertThat(leases.extend(other, true).getLost()).isTrue();
    assertRefused(() -> calls.complete(other, "other", to(target, "second mail")));
    assertRefused(() -> calls.complete(late, "again", to(target, "third mail")));
    assertThat(stored(origin).getResult()).isEqualTo("late");
    calls.complete(calls.lease(target), "");
    leases.awaitEmpty(target);
  }

  @Test
  void aLatePartReportsToItsParent() {
    String parts = calls.queue();
    calls.split(calls.lease(queue), "1h", to(parts, "part"));

    calls.complete(expire(calls.lease(parts)), "late");

    assertThat(calls.lease(queue).item().getParts().getCompleted()).isEqualTo(1);
    assertThat(calls.parts(queue, origin)).extracting(QueuePart::getResult).containsExactly("late");
  }

  @Test
  void aJobWithCheckpointsIsCompletedLateOnlyWhileNobodyHoldsIt() {
    Leased late = calls.lease(queue);
    steps.step(late, "a", "1");
    expire(late);
    Leased other = calls.lease(queue);

    assertRefused(() -> calls.complete(late, "late"));

    leases.release(other);
    calls.complete(late, "late");
    assertThat(stored(origin).getResult()).isEqualTo("late");
  }

  @ParameterizedTest
  @ValueSource(strings = {"split", "wait", "die", "cancel"})
  void aLateCompleteIsRefusedAfterTheJobHasMovedOn(String change) {
    Leased late = expire(calls.lease(queue));
    Leased other = calls.lease(queue);
    switch (change) {
      case "split" -> calls.split(other, "1h");
      case "wait" -> steps.waitFor(other, "1h", "go");
      case "die" -> calls.fail(other, "broken", true);
      default -> leases.cancel(queue, origin);
    }

    assertRefused(() -> calls.complete(late, "late"));

    assertThat(stored(origin).getResult()).isEmpty();
    assertThat(stored(origin).getIsLeased()).isEqualTo(change.equals("cancel"));
  }
}
