package io.querator.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.work.LocalNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the Java programs in `examples/workflows` as they are.
@Tag("long")
final class WorkflowExamplesIT {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Report.java | \\d/4\\s+/reports/2026.pdf",
        "Video.java | holiday: 1000 segments, 0.ts to 999.ts"
      })
  void printsTheResult(String file, String printed, @TempDir Path folder) throws Exception {
    Path output = folder.resolve("output");
    try (LocalNode server = LocalNode.start(Nodes.server(folder))) {
      List<String> command = new ArrayList<>(Nodes.java());
      command.addAll(List.of("-cp", System.getProperty("java.class.path")));
      command.add(Path.of("../../examples/workflows", file).toString());
      ProcessBuilder builder =
          new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
      builder.environment().put("QUERATOR_URL", server.uri().toString());
      Process program = builder.start();
      try {
        assertThat(program.waitFor(2, TimeUnit.MINUTES)).isTrue();
      } finally {
        program.destroyForcibly();
      }
    }
    assertThat(Files.readString(output)).containsPattern(printed);
  }
}
