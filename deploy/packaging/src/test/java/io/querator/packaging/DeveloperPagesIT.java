package io.querator.packaging;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the printed commands that build the project and generate files, each page in a fresh clone.
/// It is the module's slowest class, so it starts first.
@Order(1)
@Tag("long")
final class DeveloperPagesIT {
  @TempDir private Path directory;

  static List<String> pages() throws IOException {
    return Claim.pages(DeveloperPagesIT.class);
  }

  @ParameterizedTest
  @MethodSource("pages")
  void theCommandsSucceed(String page) throws IOException {
    try (Walkthrough reader = new Walkthrough(DeveloperPagesIT.class, page, directory)) {
      Shell shell = reader.shell();
      reader.enterClone();
      if (page.equals("README.md")) {
        // The first start builds for longer than a node may take to become ready.
        shell.run("./querator --check-config");
      }
      reader.typeRest();
    }
  }
}
