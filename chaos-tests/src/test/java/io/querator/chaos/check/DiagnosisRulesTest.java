package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Diagnosis;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// In these histories, `doctor` runs from second 40 to second 42.
final class DiagnosisRulesTest {
  private static final String PROBE = "probe-0";
  private static final String LOCKED = "The table is locked by session 7.";

  private final List<Entry> history =
      new ArrayList<>(List.of(new Entry.Queue(PROBE, 1, 3_000, "", 0)));

  @Test
  void acceptsAnOutageThatIsNamedAndPaged() {
    fail(10, 50);
    fault("lock-table", PROBE);
    diagnose(1, PROBE, LOCKED, 1);

    assertThat(violations()).isEmpty();
    assertThat(outages()).isOne();
  }

  @ParameterizedTest
  @CsvSource({
    "0, probe-0, It is locked, 1, doctor exits with 0",
    "-1, probe-0, It is locked, 1, doctor exits with -1",
    "1, probe-1, It is locked, 1, does not name the partition",
    "1, probe-0, '', 1, with a cause",
    "1, probe-0, The clock is wrong, 1, does not mention the lock",
    "1, probe-0, It is locked, 0, the paging metric is 0"
  })
  void findsAWrongDiagnosis(int status, String queue, String cause, int metric, String text) {
    fail(10, 50);
    fault("lock-table", PROBE);
    diagnose(status, queue, cause, metric);

    assertThat(violations()).singleElement().asString().contains("AN_OUTAGE_IS_DIAGNOSED", text);
  }

  @ParameterizedTest
  @CsvSource({"11, 50", "0, 41"})
  void skipsAnOutageThatIsTooShortOrEndsDuringTheDiagnosis(int from, int to) {
    fail(from, to);

    assertSkipped();
  }

  @Test
  void skipsAnOutageThatASuccessInterrupts() {
    fail(0, 50);
    produce(20, Result.OK, null);

    assertSkipped();
  }

  @Test
  void doesNotMistakeALaterOutageForTheSameOne() {
    fail(0, 41);
    produce(43, Result.OK, null);
    fail(45, 50);

    assertSkipped();
  }

  @Test
  void skipsADiagnosisWhoseNodeWasBroken() {
    fail(0, 50);
    fault("pause-node", "n1");

    assertSkipped();
  }

  @Test
  void skipsCallsWithoutAResponseOnlyIfTheMachineWasOverloaded() {
    IntStream.range(0, 50).forEach(at -> produce(at, Result.UNKNOWN, "0 no answer"));
    diagnose(0, "", "", 0);
    assertThat(outages()).isOne();

    history.add(new Entry.Standstill(seconds(40, 50), false));

    assertThat(outages()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"0, 0, 0", "1, 0, 1", "0, 1, 1"})
  void requiresSilenceAfterARepair(int status, int metric, int violations) {
    history.add(diagnosis(true, status, List.of(), metric));

    assertThat(violations())
        .hasSize(violations)
        .allMatch(text -> text.startsWith("A_HEALED_CLUSTER_IS_QUIET"));
  }

  private void assertSkipped() {
    diagnose(0, "", "", 0);
    assertThat(violations()).isEmpty();
    assertThat(outages()).isZero();
  }

  private void fail(int from, int to) {
    IntStream.range(from, to).forEach(at -> produce(at, Result.FAILED, "454 failing"));
  }

  private void produce(int at, Result result, @Nullable String answer) {
    history.add(
        new Entry.Produce(seconds(at, at + 1), 1, PROBE, null, List.of(), 0, result, answer));
  }

  private void fault(String kind, String target) {
    history.add(new Entry.Fault(seconds(0, 50), kind, target, false));
  }

  private void diagnose(int status, String queue, String cause, int metric) {
    var problem = new Diagnosis.Problem("", cause, List.of(new Diagnosis.Partition(queue, 0)));
    history.add(diagnosis(false, status, List.of(problem), metric));
  }

  private static Diagnosis diagnosis(
      boolean healed, int status, List<Diagnosis.Problem> problems, int metric) {
    return new Diagnosis(
        seconds(40, 42), "n1", healed, status, problems, metric, List.of(), List.of(), List.of());
  }

  private List<String> violations() {
    return Checker.check(history).violations().stream()
        .map(one -> one.rule() + ": " + one.text())
        .toList();
  }

  private long outages() {
    return Checker.check(history).operationsCases().getOrDefault(Rule.AN_OUTAGE_IS_DIAGNOSED, -1L);
  }

  private static Span seconds(int from, int to) {
    return new Span(TimeUnit.SECONDS.toNanos(from), TimeUnit.SECONDS.toNanos(to));
  }
}
