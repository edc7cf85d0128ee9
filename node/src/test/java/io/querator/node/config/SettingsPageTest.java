package io.querator.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.node.reference.GeneratedBlocks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Checks that the settings reference matches `querator.example.yaml`, which [ExampleFileTest]
/// compares with the code.
class SettingsPageTest {
  private static final Path PAGE = Path.of("../docs/reference/settings.md");

  @Test
  void thePageIsUpToDate() throws IOException {
    String expected = SettingsPage.tables(Files.readAllLines(Path.of("../querator.example.yaml")));

    GeneratedBlocks.assertUpToDate(PAGE, _ -> expected);
    for (String pattern : Schema.NODE.patterns()) {
      assertThat(expected).contains("| `" + pattern.replace(Schema.ANY, "0") + "`<br>");
    }
  }
}
