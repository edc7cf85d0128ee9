package io.querator.node.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.NodeId;
import io.querator.cluster.link.PeerException;
import io.querator.node.peer.message.Wire;
import io.querator.service.finding.Finding;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// Node c is a member, and checks every second that the seed nodes a and b can still call it.
final class AddressRecheckTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");

  private final List<NodeId> asked = new CopyOnWriteArrayList<>();
  private volatile Set<NodeId> down = Set.of();
  private volatile String error = "timeout";
  private volatile boolean callsArrive;
  private final AtomicLong nowNanos = new AtomicLong();
  private AddressCheck check =
      new AddressCheck(C, Set.of(A, B, C), (seed, _, _, _) -> callBack(seed), nowNanos::get);

  private byte[] callBack(NodeId seed) {
    asked.add(seed);
    if (down.contains(seed)) {
      throw new PeerException(PeerException.Kind.REFUSED, "down", null);
    }
    if (callsArrive) {
      check.calledBy(seed);
    }
    return Wire.CallBackResult.newBuilder()
        .setAddress("c:2330")
        .setError(error)
        .build()
        .toByteArray();
  }

  /// Returns the result after ten seconds in which only `callers` have called.
  private Optional<Finding> afterCallsOf(NodeId... callers) {
    Optional<Finding> result = Optional.empty();
    for (int second = 0; second < 10; second++) {
      nowNanos.addAndGet(Duration.ofSeconds(1).toNanos());
      List.of(callers).forEach(check::calledBy);
      result = check.recheck("c:2330");
    }
    return result;
  }

  @Test
  void sendsNothingWhileTheSeedsCallAnyway() {
    assertThat(afterCallsOf(A, B)).isEmpty();
    assertThat(asked).isEmpty();
  }

  @Test
  void onlyWarnsOfASingleSeed() {
    Finding finding = afterCallsOf(A).orElseThrow();

    assertThat(finding.critical()).isFalse();
    assertThat(finding.cause()).contains("by node b").doesNotContain("node a");
  }

  @Test
  void onlyWarnsOfTheOnlySeed() {
    check = new AddressCheck(C, Set.of(A), (seed, _, _, _) -> callBack(seed), nowNanos::get);

    assertThat(afterCallsOf().orElseThrow().critical()).isFalse();
  }

  @Test
  void failsWhileMostSeedsCannotCall() {
    assertThat(afterCallsOf().orElseThrow().critical()).isTrue();
    assertThat(afterCallsOf(A, B)).isEmpty();
  }

  @Test
  void failsWhileANamesakeAnswersTheCalls() {
    error = "";

    Finding finding = afterCallsOf().orElseThrow();

    assertThat(finding.kind()).isEqualTo("duplicate_node");
    assertThat(finding.critical()).isTrue();
    assertThat(finding.cause()).contains("named c", "the one at c:2330");
  }

  @Test
  void passesIfTheSeedsCallOnlyWhenAsked() {
    error = "";
    callsArrive = true;

    assertThat(afterCallsOf()).isEmpty();
    assertThat(asked).contains(A, B);
  }

  @Test
  void forgetsTheFailuresOfSeedsThatAreDown() {
    assertThat(afterCallsOf()).isPresent();

    down = Set.of(A, B);

    assertThat(afterCallsOf()).isEmpty();
  }
}
