package io.querator.packaging;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the shorter printed measurements, each page in a fresh clone. The long ones have classes of
/// their own, such as [BenchmarksPageIT], because a resumed run repeats an unfinished class as a
/// whole.
@Tag("measurement")
@Isolated
final class MeasurementPagesIT {
  @TempDir private Path directory;

  static List<String> pages() throws IOException {
    return Claim.pages(MeasurementPagesIT.class);
  }

  @ParameterizedTest
  @MethodSource("pages")
  void theCommandsSucceed(String page) throws IOException {
    try (Walkthrough reader = new Walkthrough(MeasurementPagesIT.class, page, directory)) {
      Shell shell = reader.shell();
      String mongod = System.getenv().getOrDefault("QUERATOR_TEST_MONGOD", "");
      if (page.endsWith("mongodb.md")) {
        shell.assumeInstalled(mongod.isEmpty() ? "mongod" : mongod);
        shell.run("export QUERATOR_TEST_MONGOD='" + mongod + "'");
      }
      reader.enterClone().typeRestAndPrint();
    }
  }
}
