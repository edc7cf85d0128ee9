package io.querator.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.storage.embedded.TestPrograms;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Runs `querator chaos` in the test's JVM.
final class ChaosCommand {
  private ChaosCommand() {}

  /// Returns the command's JSON output, and fails the test if the run fails or violates a rule. An
  /// inconclusive run has still checked all rules about safety, so it is only reported.
  static JsonNode passing(String arguments) throws InterruptedException {
    return passing(List.of(arguments.split(" +")));
  }

  static JsonNode passing(List<String> arguments) throws InterruptedException {
    TestPrograms.provide();
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    int status =
        Main.run(
            Stream.concat(arguments.stream(), Stream.of("--output=json")).toList(),
            new Shell(
                Map.of(), System.in, out, System.err, false, CompletableFuture::new, _ -> {}));

    System.out.println(out.toString(UTF_8));
    assertThat(status)
        .as("./querator chaos %s: %s", arguments, out.toString(UTF_8))
        .isIn(0, Main.INCONCLUSIVE);
    JsonNode report = Json.document(out.toString(UTF_8)).orElseThrow();
    if (status == Main.INCONCLUSIVE) {
      System.out.println(report.required("inconclusive_example").asText());
    }
    return report;
  }
}
