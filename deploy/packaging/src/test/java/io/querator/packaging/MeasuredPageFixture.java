package io.querator.packaging;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the benchmarks of one page in a fresh clone, and prints their results. Each section is a
/// test of its own, so that a failure does not hide the hours of benchmarks after it.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MeasuredPageFixture {
  /// A regular expression that selects sections by a part of their heading.
  private static final String SECTIONS = System.getProperty("querator.sections", "");

  /// The sections share the clone, so that it is built only once.
  @TempDir private static Path directory;

  abstract String page();

  final List<String> sections() throws IOException {
    return Claim.commands(getClass(), page()).stream()
        .map(PrintedCommand::section)
        .distinct()
        .filter(Pattern.compile(SECTIONS).asPredicate())
        .toList();
  }

  @ParameterizedTest
  @MethodSource("sections")
  final void theCommandsSucceed(String section) throws IOException {
    List<PrintedCommand> commands =
        Claim.commands(getClass(), page()).stream()
            .filter(command -> command.section().equals(section))
            .toList();
    try (Walkthrough reader = new Walkthrough(commands, directory)) {
      reader.shell().assumeInstalled("rabbitmq-server", "redis-server");
      reader.enterClone().typeRestAndPrint();
    }
  }
}
