package io.querator.chaos;

import static io.querator.chaos.TestRun.ONE_FAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.querator.chaos.cluster.Storage;
import io.querator.chaos.fault.FaultKind;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import io.querator.chaos.history.Result;
import io.querator.chaos.report.Report;
import io.querator.storage.TestMysql;
import io.querator.storage.mongo.TestMongoServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Three nodes work on a real replicated database while its primary is killed and replaced.
/// `-Dseed=N` chooses another load.
@Tag("soak")
final class ReplicasIT {
  private static final int LOAD_PERCENT = 25;

  @Test
  void losesNothingWhenPostgresFailsOver() throws Exception {
    run(Storage.Own.POSTGRES, FaultKind.FAIL_OVER);
  }

  @Test
  void losesNothingWhenMongoFailsOver() throws Exception {
    assumeTrue(TestMongoServer.program().isPresent(), TestMongoServer.MISSING);
    run(Storage.Own.MONGODB, FaultKind.FAIL_OVER);
  }

  @ParameterizedTest
  @EnumSource(names = {"MYSQL", "MARIADB"})
  void losesNothingWhenMysqlFailsOver(Storage.Own kind) throws Exception {
    run(kind, FaultKind.FAIL_OVER);
  }

  @ParameterizedTest
  @EnumSource(names = {"POSTGRES", "MYSQL", "MARIADB"})
  void losesOnlyWhatALaggingStandbyNeverReceived(Storage.Own kind) throws Exception {
    List<Entry> history = run(kind, FaultKind.PROMOTE_LAGGING);

    assertThat(history).hasAtLeastOneElementOfType(Entry.LossReport.class);
  }

  private static List<Entry> run(Storage.Own kind, FaultKind fault) throws Exception {
    assumeTrue(
        kind != Storage.Own.MYSQL || System.getenv(TestMysql.PROGRAM_VARIABLE) != null,
        "semi-synchronous MySQL needs " + TestMysql.PROGRAM_VARIABLE);
    Path folder = Path.of("target", "failover", kind.text() + "-" + fault.text());
    Options options =
        new TestRun(ONE_FAULT, fault)
            .storage(Storage.Replicated.of(kind))
            .loadPercent(LOAD_PERCENT)
            .reportingTo(folder);

    Report report = TestRun.passing(options);

    assertThat(report.figures().faults()).isOne();
    List<Entry> history = History.read(folder.resolve("history.jsonl"));
    assertServedAround(history);
    return history;
  }

  /// Items were acknowledged by the old primary, and by the new one.
  private static void assertServedAround(List<Entry> history) {
    Entry.Fault fault = all(history, Entry.Fault.class).getFirst();
    assertThat(all(history, Entry.Produce.class))
        .filteredOn(call -> call.result() == Result.OK)
        .anyMatch(call -> call.span().before(fault.span()))
        .anyMatch(call -> fault.span().before(call.span()));
  }

  private static <T> List<T> all(List<Entry> history, Class<T> kind) {
    return history.stream().filter(kind::isInstance).map(kind::cast).toList();
  }
}
