package io.querator.node.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.querator.cluster.NodeId;
import io.querator.node.peer.message.Wire;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Node c wants to join. The seed node a can call it, and the seed node b cannot.
@Tag("slow")
final class AddressCheckTest {
  private volatile Set<String> unreachableForB = Set.of("c");
  private final AddressCheck check =
      new AddressCheck(
          new NodeId("c"),
          Set.of(new NodeId("a"), new NodeId("b"), new NodeId("c")),
          (seed, _, message, _) -> answer(seed, message),
          System::nanoTime);

  private byte[] answer(NodeId seed, byte[] message) {
    check.failure().ifPresent(_ -> check.close());
    try {
      String instead = Wire.CallBack.parseFrom(message).getSeed();
      boolean fails =
          seed.value().equals("b") && unreachableForB.contains(instead.isEmpty() ? "c" : instead);
      return Wire.CallBackResult.newBuilder()
          .setError(fails ? "timeout" : "")
          .build()
          .toByteArray();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void ignoresASeedThatCannotCallAnyNode() {
    unreachableForB = Set.of("a", "c");

    check.run("c:2330");

    assertThat(check.whenReached()).isDone();
    assertThat(check.failure()).isEmpty();
  }

  @Test
  void waitsForASeedThatCanCallOtherNodes() {
    check.run("c:2330");

    assertThat(check.whenReached()).isNotDone();
    assertThat(check.failure().orElseThrow().cause()).contains("cannot be reached by node b");
  }
}
