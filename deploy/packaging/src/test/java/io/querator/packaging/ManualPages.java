package io.querator.packaging;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the examples of each page that a subclass has in `printed-commands.txt`, and checks the
/// output that the page shows. The pages run side by side, each against a new node.
///
/// `-Dquerator.page=jobs.md` selects one page of a class.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.CONCURRENT)
abstract class ManualPages {
  List<String> pages() throws IOException {
    String selected = System.getProperty("querator.page", "");
    return Claim.pages(getClass()).stream().filter(page -> page.endsWith(selected)).toList();
  }

  /// Sets up what the page takes for granted.
  void prepare(Walkthrough reader, String page) {
    reader.startNode();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("pages")
  void theExamplesWorkAsShown(String page, @TempDir Path directory) throws IOException {
    try (Walkthrough reader = new Walkthrough(getClass(), page, directory)) {
      prepare(reader, page);
      reader.typeRest();
    }
  }
}
