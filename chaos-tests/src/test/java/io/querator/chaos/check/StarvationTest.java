package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Diagnosis;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.MachineLoad;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.SeedUptime;
import io.querator.chaos.history.ServiceCheck;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

final class StarvationTest extends WrittenHistory {
  private static final Entry LATE_CALL =
      new Entry.Overrun(span(60_000, 64_000), 2, "one", "lease", 600, Result.OK, null);

  @Test
  void reportsLatenessWithTheMeasuredStarvation() {
    history.add(LATE_CALL);
    load(10, 20, 0, 5);
    load(61, 63, 0, 6);
    load(63, 70, 2, 10);

    Checker.Verdict verdict = Checker.check(history);

    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.starvedSeconds()).isEqualTo(19);
    assertThat(verdict.inconclusive())
        .extracting(Inconclusive::text)
        .containsExactly(
            "lease of one by client 2: it ended 3.4 s after its time (the machine was starved for"
                + " 3.0 of these 4.0 s, with a load of 92 % apart from the run's busiest process)");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a node spins on one of two processors,  0, 90,  5, 50",
    "a node spins on all processors,         0, 90,  0, 90",
    "a node is paused or cut off,            0, 90, 60, 10",
    "the machine is busy but has idle time,  0, 90, 15,  5",
    "the starvation has ended,               0, 60,  0,  5",
    "the starvation comes later,            64, 90,  0,  5",
    "the starvation is brief,               61, 62,  0,  5"
  })
  void keepsTheViolationIf(String why, int from, int to, int idle, int busiest) {
    history.add(LATE_CALL);
    load(from, to, idle, busiest);

    assertThat(broken()).as(why).containsExactly(Rule.A_CALL_ENDS_IN_TIME);
    assertThat(Checker.check(history).inconclusive()).isEmpty();
  }

  static Stream<Entry> lateness() {
    return Stream.of(
        LATE_CALL,
        new Entry.Fenced(60_000 * MILLI, "n1", 1),
        new SeedUptime(span(0, 80_000), "n1", 0),
        new ServiceCheck(span(30_000, 60_000), ServiceCheck.Subject.FAILOVER, List.of("no owner")),
        new Entry.SqsCall(
            span(60_000, 61_000), Entry.SqsCall.Action.SEND, "q", List.of(), 0, "503"),
        new Diagnosis(
            span(60_000, 61_000), "n1", true, 1, List.of(), 0, List.of(), List.of(), List.of()));
  }

  @ParameterizedTest
  @MethodSource("lateness")
  void excusesEachKindOfLateness(Entry late) {
    history.add(late);
    assertThat(broken()).hasSize(1);

    load(0, 90, 0, 5);

    assertThat(broken()).isEmpty();
    assertThat(Checker.check(history).inconclusive()).hasSize(1);
  }

  @Test
  void neverExcusesARuleAboutSafety() {
    load(0, 90, 0, 5);

    produce(1_000, 2_000, Result.OK, "a");

    assertThat(broken()).containsExactly(Rule.NOTHING_IS_LOST);
    assertThat(Checker.check(history).inconclusive()).isEmpty();
  }

  @Test
  void neverExcusesAnEvictedSuccessor() {
    load(0, 90, 0, 5);

    history.add(new ServiceCheck(span(0, 6_000), ServiceCheck.Subject.SUCCESSOR, List.of("gone")));

    assertThat(broken()).containsExactly(Rule.A_REPLACED_PROCESS_STAYS_OUT);
  }

  @ParameterizedTest
  @CsvSource({"1500, true, 1", "1000, true, 0", "4000, false, 0"})
  void excusesACallThatIsLateByAStallOfTheRecorder(long millis, boolean ofRecorder, int excused) {
    history.add(LATE_CALL);
    history.add(new Entry.Standstill(span(60_000, 60_000 + millis), ofRecorder));

    Checker.Verdict verdict = Checker.check(history);

    assertThat(verdict.inconclusive()).hasSize(excused);
    assertThat(verdict.violations()).hasSize(1 - excused);
  }

  @Test
  void countsAStallDuringAnOverloadOnce() {
    load(10, 14, 0, 5);
    history.add(new Entry.Standstill(span(12_000, 16_000), true));

    assertThat(Checker.check(history).starvedSeconds()).isEqualTo(6);
  }

  private void load(int fromSecond, int toSecond, int idlePercent, int busiestPercent) {
    for (long second = fromSecond; second < toSecond; second++) {
      history.add(
          new MachineLoad(span(second * 1_000, (second + 1) * 1_000), idlePercent, busiestPercent));
    }
  }
}
