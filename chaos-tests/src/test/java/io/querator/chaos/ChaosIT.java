package io.querator.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.chaos.check.Checker;
import io.querator.chaos.check.Rule;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import io.querator.storage.Seeds;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs `chaos --quick`. For a longer run, use `bin/test ChaosIT -Dquerator.chaos="--minutes 20"`.
@Tag("chaos")
final class ChaosIT {
  @Test
  void breaksNoRule() throws Exception {
    String arguments =
        System.getProperty(
            "querator.chaos", "--quick --seed " + Math.floorMod(Seeds.one(), 1_000_000));

    JsonNode report = ChaosCommand.passing(arguments);

    Path history = Path.of(report.path("report").asText()).resolveSibling("history.jsonl");
    assertThat(report.required("violations").asInt()).isZero();
    assertThat(report.path("items").asLong()).isPositive();
    List<Entry> entries = History.read(history);
    boolean compactedLate =
        Checker.check(entries).inconclusive().stream()
            .anyMatch(one -> one.lateness().rule() == Rule.THE_RAFT_LOG_IS_COMPACTED);
    if (!compactedLate) {
      assertThat(report.path("compactions").asInt()).isGreaterThanOrEqualTo(3);
    }
    assertThat(report.path("bursts").asLong()).isPositive();
    assertThat(report.path("spared").asLong()).as("strict order has kept items alive").isPositive();
    assertThat(entries).as("schedules have run").anyMatch(Entry.Scheduled.class::isInstance);
    assertThat(history.resolveSibling("nodes").resolve("n1.log")).content().contains("\"ready\"");
    assertThat(ChaosCommand.passing(List.of("check", history.toString())).get("items"))
        .isEqualTo(report.get("items"));
    assertThat(ChaosCommand.passing(List.of("gaps", history.toString())).get("gaps")).isNotEmpty();
  }
}
