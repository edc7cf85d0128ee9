package io.querator.node;

import static java.util.stream.Collectors.joining;

import io.querator.node.reference.GeneratedBlocks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// Checks the table of the command-line reference against the commands' picocli annotations.
class CommandsPageTest {
  @Test
  void thePageIsUpToDate() throws IOException {
    CommandSpec program = Main.tools().completeParser().getCommandSpec();

    GeneratedBlocks.assertUpToDate(
        Path.of("../docs/reference/cli.md"),
        _ ->
            GeneratedBlocks.table(
                List.of("Command", "Purpose"), subcommands(program).map(CommandsPageTest::row)));
  }

  private static List<String> row(CommandSpec command) {
    String subcommands =
        subcommands(command)
            .map(CommandSpec::name)
            .sorted()
            .map(GeneratedBlocks::code)
            .collect(joining(", "));
    String summary = command.usageMessage().description()[0];
    return List.of(
        GeneratedBlocks.code(command.name()) + (subcommands.isEmpty() ? "" : ": " + subcommands),
        Character.toUpperCase(summary.charAt(0)) + summary.substring(1));
  }

  /// picocli lists a command again for each of its aliases.
  private static Stream<CommandSpec> subcommands(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .distinct()
        .filter(command -> !command.usageMessage().hidden());
  }
}
