package io.querator.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.storage.embedded.TestPrograms;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs `chaos --quick`. For a longer run, use `bin/test ChaosIT -Dquerator.chaos="--minutes 20"`.
@Tag("long")
class ChaosIT {
  @BeforeAll
  static void providePrograms() {
    TestPrograms.provide();
  }

  @Test
  void breaksNoRule() throws Exception {
    List<String> arguments =
        new ArrayList<>(
            Arrays.asList(System.getProperty("querator.chaos", "--quick").split(" +", -1)));
    arguments.add("--output=json");
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    int status =
        Main.run(
            arguments,
            new Shell(
                Map.of(), System.in, out, System.err, false, CompletableFuture::new, _ -> {}));

    assertThat(status).as(out.toString(UTF_8)).isZero();
    JsonNode report = Json.document(out.toString(UTF_8)).orElseThrow();
    System.out.println(report);
    assertThat(report.required("violations").asInt()).isZero();
    assertThat(report.path("items").asLong()).isPositive();
    assertThat(report.path("compactions").asInt())
        .isGreaterThanOrEqualTo(arguments.contains("--upgrade-from") ? 0 : 3);
    assertThat(report.path("bursts").asLong()).isPositive();
    assertThat(
            History.read(Path.of(report.path("report").asText()).resolveSibling("history.jsonl"))
                .stream()
                .anyMatch(Entry.Scheduled.class::isInstance))
        .as("schedules have run")
        .isEqualTo(!arguments.contains("0.1.0"));
    assertThat(Path.of(report.path("report").asText()).resolveSibling("nodes").resolve("n1.log"))
        .content()
        .contains("\"ready\"");
  }
}
