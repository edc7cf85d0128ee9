package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that `printed-commands.txt` names a test for every shell command in the Markdown files.
final class PrintedCommandsTest {
  private static final List<String> TEST_MODULES =
      List.of("deploy/packaging", "tests/server", "tests/sdk");

  private static List<PrintedCommand> commands() throws IOException {
    List<PrintedCommand> commands = new ArrayList<>();
    for (String page : Pages.names()) {
      commands.addAll(PrintedCommand.on(page));
    }
    return commands;
  }

  @Test
  void everyCommandIsClaimed() throws IOException {
    List<Claim> claims = Claim.all();

    assertThat(commands())
        .isNotEmpty()
        .filteredOn(command -> Claim.of(command, claims).isEmpty())
        .as("commands that no test runs; add them to %s", Claim.FILE)
        .isEmpty();
  }

  @Test
  void everyClaimHasACommand() throws IOException {
    List<Claim> claims = Claim.all();

    List<Claim> unused = new ArrayList<>(claims);
    commands().forEach(command -> Claim.of(command, claims).ifPresent(unused::remove));

    assertThat(unused).as("outdated lines in %s", Claim.FILE).isEmpty();
  }

  @Test
  void theInstallationPageHasTheFirstCommandOfEachSdk() throws IOException {
    List<String> installs = new ArrayList<>();
    for (String sdk : List.of("python", "typescript", "java")) {
      installs.add(PrintedCommand.on("sdk/" + sdk + "/README.md").getFirst().text());
    }

    assertThat(Claim.commands(PrintedCommandsTest.class, "docs/getting-started/install.md"))
        .extracting(PrintedCommand::text)
        .isEqualTo(installs);
  }

  /// A runner reads a page by its name, or asks for all pages that it has claimed.
  @Test
  void everyRunnerExistsAndReadsItsPages() throws IOException {
    for (Claim claim : Claim.all()) {
      if (!claim.runner().startsWith("not run: ")) {
        assertThat(source(claim.runner()))
            .as("%s", claim)
            .containsAnyOf(
                Path.of(claim.place()).getFileName().toString(),
                "Claim.pages(",
                "extends ManualPages",
                "Transcript.type(",
                "Transcript.installation(",
                claim.start().isEmpty() ? claim.place() : claim.start());
      }
    }
  }

  private static String source(String runner) throws IOException {
    if (runner.contains("/")) {
      return Files.readString(Shell.ROOT.resolve(runner));
    }
    StringBuilder source = new StringBuilder();
    for (String module : TEST_MODULES) {
      try (Stream<Path> files = Files.walk(Shell.ROOT.resolve(module).resolve("src/test/java"))) {
        for (Path file : files.filter(path -> path.endsWith(runner + ".java")).toList()) {
          source.append(Files.readString(file));
        }
      }
    }
    return source.toString();
  }

  @Test
  void findsTheCommandsOfEveryKindOfBlock() {
    String markdown =
        """
        # One
        ```sh
        # a comment
        a \\
          b
        for n in 1; do
          c
        done
        ```
        ```python
        d
        ```
        ## Two
        1. In a list:
           ```text
           $ e
           shown
           ```
        """;

    assertThat(PrintedCommand.parse("page.md", markdown))
        .extracting(PrintedCommand::section, PrintedCommand::text, PrintedCommand::output)
        .containsExactly(
            tuple("One", "a \\\n  b", ""),
            tuple("One", "for n in 1; do\n  c\ndone", ""),
            tuple("Two", "e", "shown\n"));
  }
}
