package io.querator.packaging;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the printed commands that build the project and generate files, in a fresh clone. The pages
/// share that clone and its build. It is a slow class, so it starts first.
@Order(1)
@Tag("long")
final class DeveloperPagesIT {
  @TempDir private static Path directory;

  /// The README comes first, because its commands must work without an earlier build.
  static Stream<String> pages() throws IOException {
    return Claim.pages(DeveloperPagesIT.class).stream()
        .sorted(Comparator.comparing(page -> !page.equals("README.md")));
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
