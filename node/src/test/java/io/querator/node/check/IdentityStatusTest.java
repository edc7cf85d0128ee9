package io.querator.node.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.NodeId;
import io.querator.node.check.Comparison.Verdict;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IdentityStatusTest {
  private static final IdentityStatus STARTING = new IdentityStatus.Unproven();
  private static final IdentityStatus SERVING = new IdentityStatus.Confirmed(0);

  /// @param answers those of the seed nodes a, b and c, and then of other members. A number after a
  ///   colon says for how long the node has been confirmed
  private static Comparison of(String answers) {
    Map<NodeId, MarkerReport> reports = new HashMap<>();
    for (String answer : answers.split(" ", -1)) {
      String[] parts = (answer + ":0").split(":", -1);
      reports.put(
          new NodeId(Character.toString('a' + reports.size())),
          new MarkerReport(MarkerReport.Kind.valueOf(parts[0]), Long.parseLong(parts[1])));
    }
    return new Comparison(Set.of(new NodeId("a"), new NodeId("b"), new NodeId("c")), reports);
  }

  @ParameterizedTest
  @CsvSource({
    "SAME SAME DOWN, CONFIRMED",
    "SAME SAME DIFFERENT, CONFIRMED",
    "SAME:5 DIFFERENT DIFFERENT, CONFIRMED",
    "SAME:5 UNKNOWN DOWN, CONFIRMED",
    "SAME DOWN DOWN SAME:5, CONFIRMED",
    "SAME ABSTAINS DOWN, CONFIRMED",
    "SAME SAME DIFFERENT:5, OVERRULED",
    "SAME:5 SAME:5 DIFFERENT:9, OVERRULED",
    "SAME SAME SAME DIFFERENT:5, OVERRULED",
    "SAME DIFFERENT DIFFERENT SAME SAME, OVERRULED",
    "SAME DIFFERENT DOWN, DISPUTED",
    "SAME DIFFERENT ABSTAINS, DISPUTED",
    "SAME UNKNOWN DOWN SAME, UNDECIDED"
  })
  void letsServingNodesPrevailAndOtherwiseMostSeeds(String answers, Verdict expected) {
    assertThat(of(answers).verdict()).isEqualTo(expected);
  }

  @Test
  void servesWithoutProofOnlyIfItHasServedBefore() {
    Comparison silence = of("SAME UNKNOWN UNKNOWN");
    long later = IdentityStatus.PROOF_WAIT.toNanos();
    IdentityStatus waiting = SERVING.interrupted().after(silence, 0);

    assertThat(waiting.after(silence, later - 1).isUsable()).isFalse();
    assertThat(waiting.after(silence, later).isUsable()).isTrue();
    assertThat(waiting.after(silence, later).confirmedMillis(later)).isZero();
    assertThat(SERVING.interrupted().after(of("SAME DOWN DOWN"), 0).isUsable()).isTrue();
    assertThat(STARTING.interrupted().after(silence, 0).after(silence, later).isUsable()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "SAME LAST_MARKER_FOUND LAST_MARKER_FOUND, true",
    "SAME LAST_MARKER_FOUND DOWN, true",
    "SAME LAST_MARKER_FOUND UNKNOWN, false",
    "SAME LAST_MARKER_FOUND LAST_MARKER_MISSING, false",
    "SAME DOWN DOWN, false"
  })
  void startsOnLastMarkersOnlyIfNoRunningNodeCouldObject(String answers, boolean starts) {
    assertThat(STARTING.after(of(answers), 0).isUsable()).isEqualTo(starts);
  }

  @ParameterizedTest
  @CsvSource({
    "SAME SAME DIFFERENT",
    "SAME SAME LAST_MARKER_MISSING",
    "SAME SAME LAST_MARKER_FOUND"
  })
  void staysOverruledWhileTheRightDatabaseRestartsOrIsDown(String answers) {
    long later = 2 * IdentityStatus.OVERRULING_KEPT.toNanos();
    IdentityStatus wrong = STARTING.after(of("SAME SAME DIFFERENT:5"), 0).after(of(answers), later);

    assertThat(wrong.isOverruledByAConfirmedNode()).isTrue();
    assertThat(wrong.after(of("SAME SAME UNKNOWN"), later + 1).isUsable()).isFalse();
    assertThat(wrong.after(of("SAME SAME SAME"), later + 1).isUsable()).isTrue();
    assertThat(wrong.after(of("SAME SAME DOWN"), later + 1).isUsable()).isTrue();
  }

  @Test
  void endsAMismatchOnlyWithProof() {
    IdentityStatus wrong = STARTING.after(of("SAME DIFFERENT:5 DIFFERENT:5"), 0);

    assertThat(wrong.interrupted().after(of("SAME DOWN DOWN"), 1).isUsable()).isFalse();
    assertThat(wrong.interrupted().after(of("SAME SAME:4 UNKNOWN"), 1).isUsable()).isTrue();
  }

  @Test
  void doesNotOutvoteAServingNodeThatIsSlow() {
    IdentityStatus wrong = STARTING.after(of("SAME SAME DIFFERENT:5"), 0);
    Comparison slow = of("SAME SAME UNKNOWN");

    assertThat(wrong.after(slow, 1).isUsable()).isFalse();
    assertThat(wrong.after(slow, IdentityStatus.OVERRULING_KEPT.toNanos()).isUsable()).isTrue();
    assertThat(wrong.after(of("SAME SAME DOWN"), 1).isUsable()).isTrue();
  }
}
