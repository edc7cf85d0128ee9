package io.querator.cli.shell;

import io.querator.cli.text.DurationArgument;
import io.querator.cli.text.UsageException;
import io.querator.settings.PathText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/// The picocli settings that all commands share. Programs outside `Tools`, such as the chaos tests
/// and the benchmarks, parse their arguments through this class.
public final class Arguments {
  private static final int HELP_COLUMNS = 100;

  private Arguments() {}

  /// Sets the annotated fields of `command`, and returns it.
  ///
  /// @throws UsageException if the arguments do not match the options of `command`
  public static <T> T parse(T command, List<String> arguments) {
    try {
      configure(new CommandLine(command)).parseArgs(arguments.toArray(String[]::new));
      return command;
    } catch (ParameterException e) {
      throw new UsageException(WrongArguments.problem(e));
    }
  }

  /// Checks that the user has written `--` before a program. Otherwise the `-v` of `grep -v x`
  /// would have been parsed as an option of the command.
  ///
  /// @param usage the words before `--`, for the message
  public static void checkProgram(CommandSpec command, List<String> program, String usage) {
    List<String> typed = command.commandLine().getParseResult().originalArgs();
    if (!typed.subList(typed.indexOf("--") + 1, typed.size()).equals(program)) {
      throw new UsageException("write -- before the program: " + usage + " -- COMMAND");
    }
  }

  /// The text that `--help` prints.
  public static String help(Object command) {
    return configure(new CommandLine(command)).getUsageMessage(Ansi.OFF);
  }

  /// Applies the settings to `parser` and to the subcommands that it already has.
  public static CommandLine configure(CommandLine parser) {
    styleHelp(parser);
    // Payloads, and the arguments of programs, may begin with @.
    return parser
        .setExpandAtFiles(false)
        .setOverwrittenOptionsAllowed(true)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .registerConverter(Duration.class, DurationArgument::parse)
        .registerConverter(Path.class, PathText::parse);
  }

  private static void styleHelp(CommandLine command) {
    command
        .getCommandSpec()
        .usageMessage()
        .width(HELP_COLUMNS)
        .longOptionsMaxWidth(HELP_COLUMNS / 4)
        .abbreviateSynopsis(true)
        .sortOptions(false)
        .synopsisHeading("usage: ")
        .descriptionHeading("%n")
        .parameterListHeading("%n")
        .optionListHeading("%nOptions:%n")
        .commandListHeading("%nCommands:%n");
    command.getSubcommands().values().forEach(Arguments::styleHelp);
  }
}
