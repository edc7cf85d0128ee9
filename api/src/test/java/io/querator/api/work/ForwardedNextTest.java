package io.querator.api.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import io.querator.api.Caller;
import io.querator.api.Forwarded;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.route.ForwardedNext;
import io.querator.api.route.Forwarding;
import io.querator.api.route.Forwarding.Forward;
import io.querator.client.Call;
import io.querator.client.GoDuration;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import io.querator.cluster.NodeId;
import io.querator.queue.time.NodeClock;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.service.Queues;
import io.querator.service.ScriptedPeers;
import io.querator.service.ServedQueue;
import io.querator.service.TestService;
import io.querator.service.lease.ForwardedLeases;
import io.querator.service.lease.GiveBacks;
import io.querator.service.lease.LeasePeers;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A node forwards `queue.next` to the owner of a queue whose leases last a minute.
@Timeout(60)
class ForwardedNextTest {
  private static final NodeId SENDER = new NodeId("sender");
  private static final Caller FROM_SENDER =
      new Caller(SENDER.value(), new Forwarded("", Duration.ofMinutes(1), new byte[0]));

  private final TestService owner = new TestService().started();
  private final ServedQueue queue = owner.queue(1);
  private final CompletableFuture<Boolean> withdrawn = new CompletableFuture<>();

  /// How long the sender has been frozen.
  private volatile Duration frozen = Duration.ZERO;

  private final NodeClock clock = new NodeClock(() -> owner.node.clock().instant().plus(frozen));

  /// Answers each forwarded call with a function.
  private record Link(Function<Forward<?>, QueueLeaseResponse> answers) implements Forwarding {
    @Override
    @SuppressWarnings("unchecked") // Only `queue.next` is forwarded.
    public <A extends Message> A forward(NodeId node, Forward<A> forward) {
      return (A) answers.apply(forward);
    }

    @Override
    public <E extends Message> void forwardList(
        NodeId node, Forward<?> forward, E element, Consumer<E> elements) {
      throw new UnsupportedOperationException();
    }
  }

  @BeforeEach
  void produce() {
    owner.produce(queue, "a");
  }

  @AfterEach
  void close() {
    owner.close();
  }

  private QueueLeaseResponse send(Function<Forward<?>, QueueLeaseResponse> answers) {
    ScriptedPeers.Line withdraw =
        call -> {
          owner.node.forwardedLeases().withdrawn(SENDER, (long) call[1]);
          return withdrawn.complete(true);
        };
    LeasePeers peers = ScriptedPeers.of(Map.of("withdraw", withdraw));
    var leases = new ForwardedLeases(new Queues(), peers, new GiveBacks(peers, clock), clock);
    Forward<QueueLeaseResponse> call =
        new Forward<>(
            Call.QUEUE_NEXT,
            QueueNextRequest.getDefaultInstance(),
            RequestContext.of(FROM_SENDER),
            null,
            Duration.ofMinutes(1),
            "");
    return new ForwardedNext(leases, new Link(answers), clock)
        .send(queue, new NodeId("owner"), call);
  }

  /// Leases the item as the owner's handler does.
  private QueueLeaseResponse execute(Forward<?> call) {
    NodeClock own = owner.node.clock();
    LeaseMessages messages = new LeaseMessages(own);
    RequestContext context =
        RequestContext.of(FROM_SENDER).withIdempotencyKey(call.idempotencyKey());
    ForwardedNext.Received received =
        new ForwardedNext(owner.node.forwardedLeases(), new Link(this::execute), own)
            .receive(context);
    if (!(received.grant(queue, owner.lease(queue, 1)) instanceof LeaseAnswer.Leased leased)) {
      return QueueLeaseResponse.getDefaultInstance();
    }
    QueueLeaseResponse.Builder answer =
        messages.unlessRunOut(queue, new Waiter("client", 1), leased).orElseThrow().toBuilder();
    received.describe(leased, answer);
    return answer.build();
  }

  private QueueLeaseResponse sendAndFreeze(Duration time) {
    return send(call -> {
      frozen = time;
      return execute(call);
    });
  }

  private long leased() {
    return Objects.requireNonNull(queue.partitions().getFirst().stats()).leased();
  }

  private void assertGivenBack() {
    await().until(() -> leased() == 0);
    assertThat(owner.lease(queue, 1).items().getFirst().attempts()).isEqualTo(1);
  }

  @Test
  void deliversTheItemsWithoutTheFieldsThatNameTheLease() {
    QueueLeaseResponse answer = send(this::execute);

    assertThat(answer.getItemsCount()).isEqualTo(1);
    assertThat(answer.getUnknownFields().asMap()).isEmpty();
    assertThat(leased()).isEqualTo(1);
  }

  @Test
  void withdrawsARequestWhoseAnswerIsLost() {
    assertThatThrownBy(() ->
            send(call -> {
              assertThat(call.timeout()).as("less than the lease").hasSeconds(30);
              var _ = execute(call);
              throw Refusals.perhapsDone();
            }))
        .isInstanceOf(ReplyException.class);

    assertGivenBack();
  }

  @Test
  void keepsNoLeaseForARequestThatArrivesAfterItsWithdrawal() {
    CompletableFuture<Forward<?>> heldUp = new CompletableFuture<>();
    assertThatThrownBy(() ->
            send(call -> {
              heldUp.complete(call);
              throw Refusals.perhapsDone();
            }))
        .isInstanceOf(ReplyException.class);
    withdrawn.join();

    assertThat(execute(heldUp.join()).getItemsList()).isEmpty();

    assertGivenBack();
  }

  @Test
  void givesBackALeaseThatRanOutWhileTheSenderWasFrozen() {
    assertThat(sendAndFreeze(Duration.ofMinutes(2)).getItemsList()).isEmpty();

    assertGivenBack();
  }

  @Test
  void givesBackALeaseThatRanOutJustBeforeItsResponseIsBuilt() {
    LeaseAnswer.Leased leased = owner.lease(queue, 1);
    LeaseMessages messages = new LeaseMessages(clock);
    frozen = Duration.ofMinutes(2);

    assertThat(messages.unlessRunOut(queue, new Waiter("client", 1), leased)).isEmpty();

    assertGivenBack();
  }

  @Test
  void subtractsAShorterFreezeFromTheTimeThatIsLeft() {
    QueueLeaseResponse answer = sendAndFreeze(Duration.ofSeconds(20));

    assertThat(GoDuration.parse(answer.getItems(0).getLeaseLeft()))
        .isPositive()
        .isLessThanOrEqualTo(Duration.ofSeconds(41));
  }
}
