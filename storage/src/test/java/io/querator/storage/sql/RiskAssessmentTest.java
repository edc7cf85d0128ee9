package io.querator.storage.sql;

import static io.querator.storage.ServerSetting.FSYNC;
import static io.querator.storage.ServerSetting.FULL_PAGE_WRITES;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.ServerSetting;
import io.querator.storage.SetupRisk;
import io.querator.storage.sql.ServerProbe.Holder;
import io.querator.storage.sql.ServerProbe.Reading;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class RiskAssessmentTest {
  private final RiskAssessment assessment = new RiskAssessment(false);

  private List<SetupRisk> unsafe(Map<ServerSetting, String> settings) {
    return assessment.risks(new Reading(settings, null), 0);
  }

  /// Returns the reported age in seconds, if there is a report.
  private List<Long> held(long atSecond, String id, long knownSeconds, long deadRows) {
    Holder holder = new Holder(id, Duration.ofSeconds(knownSeconds), deadRows, "cause", "remedy");
    return assessment
        .risks(new Reading(Map.of(), holder), TimeUnit.SECONDS.toNanos(atSecond))
        .stream()
        .map(risk -> risk.age().toSeconds())
        .toList();
  }

  @Test
  void reportsOnlyTheSettingsThatHaveBeenSafeBefore() {
    assertThat(unsafe(Map.of(FULL_PAGE_WRITES, "off"))).isEmpty();
    assertThat(unsafe(Map.of(FULL_PAGE_WRITES, "off", FSYNC, "off")))
        .containsExactly(FSYNC.risk("off"));
    assertThat(unsafe(Map.of())).isEmpty();
    assertThat(unsafe(Map.of(FULL_PAGE_WRITES, "off")))
        .containsExactly(FULL_PAGE_WRITES.risk("off"));
  }

  @Test
  void forbidsNewItemsForWhatAStartRefusesUnlessTheOperatorAcceptsIt() {
    RiskAssessment declared = new RiskAssessment(true);
    unsafe(Map.of());
    declared.risks(new Reading(Map.of(), null), 0);

    assertThat(unsafe(Map.of(FSYNC, "off", FULL_PAGE_WRITES, "off")))
        .filteredOn(SetupRisk::forbidsNewItems)
        .containsExactly(FSYNC.risk("off"));
    assertThat(declared.risks(new Reading(Map.of(FSYNC, "off"), null), 0)).isEmpty();
  }

  @Test
  void reportsAtOnceWhatNoStartAccepts() {
    ServerSetting redoLog = ServerSetting.INNODB_REDO_LOG_ENABLED;

    assertThat(unsafe(Map.of(redoLog, "OFF"))).containsExactly(redoLog.risk("OFF"));
  }

  @Test
  void reportsASnapshotAfterAnHour() {
    assertThat(held(100, "a", 0, 10)).isEmpty();
    assertThat(held(3_699, "a", 0, 499_999)).isEmpty();
    assertThat(held(3_700, "a", 0, 10)).containsExactly(3_600L);
  }

  @Test
  void reportsAYoungSnapshotThatHoldsBackManyRows() {
    assertThat(held(0, "a", 0, 500_000)).isEmpty();
    assertThat(held(14, "a", 0, 500_000)).isEmpty();
    assertThat(held(15, "a", 0, 500_000)).containsExactly(15L);
  }

  @Test
  void takesTheServersAgeOnceASnapshotWasSeenTwice() {
    assertThat(held(0, "a", 7_200, 0)).isEmpty();
    assertThat(held(5, "b", 7_205, 0)).isEmpty();
    assertThat(held(10, "b", 7_210, 0)).containsExactly(7_210L);
  }

  @Test
  void startsAgainAfterAReadingWithoutAHolder() {
    assertThat(held(0, "a", 0, 0)).isEmpty();
    assertThat(unsafe(Map.of())).isEmpty();
    assertThat(held(3_600, "a", 0, 0)).isEmpty();
    assertThat(held(3_605, "a", 0, 0)).isEmpty();
  }
}
