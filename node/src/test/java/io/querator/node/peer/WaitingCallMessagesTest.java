package io.querator.node.peer;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import io.querator.cluster.NodeId;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.link.PeerException.Kind;
import io.querator.cluster.link.PeerLink;
import io.querator.node.peer.message.Wire;
import io.querator.service.lease.LeasePeers.Answer;
import io.querator.service.lease.WaitingCall;
import io.querator.storage.Micros;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
class WaitingCallMessagesTest {
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final InstantSource CLOCK = InstantSource.fixed(NOW);
  private static final WaitingCall CALL =
      new WaitingCall("q", "x", 7, Micros.of(NOW.minusSeconds(1)), Micros.of(NOW.plusSeconds(9)));

  private static WaitingCallMessages messages(PeerLink link) {
    return new WaitingCallMessages(new QueueLink(link), CLOCK);
  }

  private static byte[] bytes(Answer answer) {
    return QueueCodec.message(answer).toByteArray();
  }

  @ParameterizedTest
  @EnumSource
  void passesAnAnswerOn(Answer answer) {
    WaitingCallMessages messages = messages((_, _, _, _) -> bytes(answer));

    assertThat(messages.register(B, CALL)).isEqualTo(answer);
    assertThat(messages.yields(B, CALL)).isEqualTo(answer);
  }

  @Test
  void saysHowLongACallHasWaitedAndHowLongItMay() {
    Map<String, Message> expected =
        Map.of(
            "queue/wait",
            Wire.Wait.newBuilder()
                .setQueue("q")
                .setClient("x")
                .setLeft(9_000_000)
                .setAge(1_000_000)
                .setToken(7)
                .build(),
            "queue/yield",
            Wire.Yield.newBuilder().setQueue("q").setClient("x").setAge(1_000_000).build(),
            "queue/wait-no-more",
            Wire.WaitNoMore.newBuilder().setQueue("q").setClient("x").setToken(7).build());
    WaitingCallMessages messages =
        messages((to, subject, message, _) -> {
          assertThat(to).isEqualTo(B);
          assertThat(message).isEqualTo(requireNonNull(expected.get(subject)).toByteArray());
          return bytes(Answer.YES);
        });

    assertThat(messages.register(B, CALL)).isEqualTo(Answer.YES);
    assertThat(messages.yields(B, CALL)).isEqualTo(Answer.YES);
    messages.unregister(B, CALL);
  }

  @ParameterizedTest
  @EnumSource
  void keepsTheClientOfANodeThatMayLive(Kind kind) {
    WaitingCallMessages messages =
        messages((_, _, _, _) -> {
          throw new PeerException(kind, "no answer", null);
        });

    assertThat(messages.register(B, CALL)).isEqualTo(Answer.UNKNOWN);
    assertThat(messages.yields(B, CALL))
        .isEqualTo(kind == Kind.REFUSED ? Answer.YES : Answer.UNKNOWN);
    messages.unregister(B, CALL);
  }

  @Test
  void asksOtherNodesThoughOneHangs() throws InterruptedException {
    CountDownLatch answered = new CountDownLatch(1);
    AtomicInteger hanging = new AtomicInteger();
    WaitingCallMessages messages =
        messages((to, _, _, _) -> {
          if (to.equals(B)) {
            hanging.incrementAndGet();
            hang(answered);
          }
          return bytes(Answer.YES);
        });
    List<Thread> asking =
        Stream.generate(() -> Thread.ofVirtual().start(() -> messages.yields(B, CALL)))
            .limit(16)
            .toList();
    await().until(() -> hanging.get() == 16);

    assertThat(messages.yields(B, CALL)).isEqualTo(Answer.UNKNOWN);
    assertThat(messages.yields(C, CALL)).isEqualTo(Answer.YES);

    answered.countDown();
    for (Thread thread : asking) {
      thread.join();
    }
    assertThat(messages.yields(B, CALL)).isEqualTo(Answer.YES);
  }

  private static void hang(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
