package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.Message;
import io.querator.api.Api;
import io.querator.api.Caller;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.client.Call;
import io.querator.client.Outcome;
import io.querator.client.message.QueueClearRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.cluster.NodeId;
import io.querator.service.TestService;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// An error must not say that nothing was changed if any owner may have executed the request.
class UnknownOutcomesTest {
  private static final ReplyException BROKEN = Refusals.storageAway(Outcome.UNKNOWN);
  private static final ReplyException PAUSED = Refusals.paused("");
  private static final QueueProduceRequest PRODUCE =
      QueueProduceRequest.newBuilder()
          .setQueueName("q")
          .setRequestTimeout("1m")
          .setIdempotencyKey("key")
          .addItems(QueueProduceItem.newBuilder().setUtf8("a"))
          .build();

  @Test
  void aProduceReturnsTheOwnersError() {
    assertThat(errorOf(Call.QUEUE_PRODUCE, PRODUCE, _ -> PAUSED).reply()).isEqualTo(PAUSED.reply());
  }

  @Test
  void aProduceStaysUnknownIfItsRepeatIsRejected() {
    Iterator<ReplyException> errors = List.of(BROKEN, PAUSED).iterator();

    assertThat(errorOf(Call.QUEUE_PRODUCE, PRODUCE, _ -> errors.next()).mayHaveRun()).isTrue();
  }

  @Test
  void aClearIsUnknownIfOnlyItsSecondPartitionMayHaveRun() {
    var clear = QueueClearRequest.newBuilder().setQueueName("q").setQueue(true).build();

    ReplyException error =
        errorOf(
            Call.QUEUE_CLEAR,
            clear,
            owner -> owner.value().equals("n0") ? Refusals.overloaded() : BROKEN);

    assertThat(error.mayHaveRun()).isTrue();
  }

  /// The nodes `n0` and `n1` own the queue's two partitions.
  private static <Q extends Message> ReplyException errorOf(
      Call<Q, ?> call, Q request, Function<NodeId, ReplyException> errors) {
    try (TestService service = new TestService().started()) {
      service.create("q", TestService.partitions(2));
      service
          .find("q")
          .partitions()
          .forEach(slot -> slot.ownedBy(new NodeId("n" + slot.index()), true));
      Api api = FailingOwners.api(service.node, errors);
      return catchThrowableOfType(
          ReplyException.class, () -> api.call(call, request, RequestContext.of(Caller.ANYONE)));
    }
  }
}
