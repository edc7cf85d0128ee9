package io.querator.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.cli.apply.ApplyCommand;
import io.querator.cli.apply.DefinitionsCommand;
import io.querator.cli.connection.ContextCommand;
import io.querator.cli.erase.EraseCommand;
import io.querator.cli.item.ExportCommand;
import io.querator.cli.item.HistoryCommand;
import io.querator.cli.item.ImportCommand;
import io.querator.cli.item.ItemsCommand;
import io.querator.cli.item.ProduceCommand;
import io.querator.cli.item.RetryCommand;
import io.querator.cli.item.TailCommand;
import io.querator.cli.item.WaitCommand;
import io.querator.cli.job.CancelCommand;
import io.querator.cli.job.CheckpointCommand;
import io.querator.cli.job.CheckpointsCommand;
import io.querator.cli.job.PartsCommand;
import io.querator.cli.job.RepairCommand;
import io.querator.cli.job.RescheduleCommand;
import io.querator.cli.job.SignalCommand;
import io.querator.cli.queue.PushCommand;
import io.querator.cli.queue.QueuesCommand;
import io.querator.cli.queue.RedriveCommand;
import io.querator.cli.queue.ReplayCommand;
import io.querator.cli.queue.SchedulesCommand;
import io.querator.cli.queue.SubscriptionsCommand;
import io.querator.cli.shell.Arguments;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Output;
import io.querator.cli.shell.OutputArgument;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.ShellCommand;
import io.querator.cli.shell.WrongArguments;
import io.querator.cli.watch.CheckCommand;
import io.querator.cli.watch.DoctorCommand;
import io.querator.cli.watch.ExplainCommand;
import io.querator.cli.watch.TopCommand;
import io.querator.cli.work.ForwardCommand;
import io.querator.cli.work.WorkCommand;
import java.io.PrintWriter;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Parses and runs the commands of the command-line client.
public final class Tools {
  /// The names of the subcommand that runs when none is given.
  private static final List<String> LISTING = List.of("ls", "list");

  static {
    // picocli would search all jars for Groovy, and look up converters that no option needs
    System.setProperty("picocli.disable.closures", "true");
    System.setProperty("picocli.converters.excludes", "java.(sql|time|nio.file).*");
  }

  private final Shell shell;

  /// In help order. Commands are created lazily, so that the program starts quickly.
  private final Map<String, Supplier<Callable<Integer>>> commands = new LinkedHashMap<>();

  /// @param version of this program, read only by the command that needs it
  public Tools(Shell shell, Supplier<String> version) {
    this.shell = shell;
    commands.put("queues", () -> new QueuesCommand(shell));
    commands.put("apply", () -> new ApplyCommand(shell));
    commands.put("definitions", () -> new DefinitionsCommand(shell));
    commands.put("produce", () -> new ProduceCommand(shell));
    commands.put("work", () -> new WorkCommand(shell));
    commands.put("forward", () -> new ForwardCommand(shell));
    commands.put("wait", () -> new WaitCommand(shell));
    commands.put("cancel", () -> new CancelCommand(shell));
    commands.put("signal", () -> new SignalCommand(shell));
    commands.put("reschedule", () -> new RescheduleCommand(shell));
    commands.put("repair", () -> new RepairCommand(shell));
    commands.put("top", () -> new TopCommand(shell));
    commands.put("explain", () -> new ExplainCommand(shell));
    commands.put("items", () -> new ItemsCommand(shell));
    commands.put("history", () -> new HistoryCommand(shell));
    commands.put("parts", () -> new PartsCommand(shell));
    commands.put("checkpoints", () -> new CheckpointsCommand(shell));
    commands.put("checkpoint", () -> new CheckpointCommand(shell));
    commands.put("tail", () -> new TailCommand(shell));
    commands.put("retry", () -> new RetryCommand(shell));
    commands.put("redrive", () -> new RedriveCommand(shell));
    commands.put("erase", () -> new EraseCommand(shell));
    commands.put("schedules", () -> new SchedulesCommand(shell));
    commands.put("push", () -> new PushCommand(shell));
    commands.put("outbox", () -> new OutboxCommand(shell));
    commands.put("subscriptions", () -> new SubscriptionsCommand(shell));
    commands.put("replay", () -> new ReplayCommand(shell));
    commands.put("export", () -> new ExportCommand(shell));
    commands.put("import", () -> new ImportCommand(shell));
    commands.put("check", () -> new CheckCommand(shell));
    commands.put("doctor", () -> new DoctorCommand(shell, version.get()));
    commands.put("context", () -> new ContextCommand(shell));
    commands.put("keys", () -> new KeysCommand(shell));
    commands.put("api", () -> new ApiCommand(shell));
    commands.put("completion", () -> new CompletionCommand(shell, this::completeParser));
    commands.put("partitions", () -> new PartitionsCommand(shell));
    commands.put("storages", () -> new StoragesCommand(shell));
    commands.put("cluster", () -> new ClusterCommand(shell));
    commands.put("demo", () -> new DemoCommand(shell));
    commands.put("certs", () -> new CertsCommand(shell));
    commands.put("bench", () -> new BenchCommand(shell));
  }

  /// Returns the one-line description of each command, by name.
  public Map<String, String> summaries() {
    Map<String, String> summaries = new LinkedHashMap<>();
    commands.forEach((name, command) ->
        summaries.put(
            name, command.get().getClass().getAnnotation(Command.class).description()[0]));
    return summaries;
  }

  /// Runs a command until it is done.
  ///
  /// @param arguments the name of the command, followed by its arguments
  /// @return one of [ExitStatus]
  public int run(List<String> arguments) {
    // Find -o separately, so that it also applies if parsing fails at an earlier argument.
    Output output = OutputArgument.in(arguments).output(shell);
    Supplier<Callable<Integer>> named = commands.get(arguments.getFirst());
    if (named == null) {
      return output.error(
          new CommandFailure(
              ExitStatus.USAGE,
              "there is no sub-command '" + arguments.getFirst() + "'; see querator --help"));
    }
    Optional<CommandFailure> unreadable = WrongArguments.unreadable(arguments);
    if (unreadable.isPresent()) {
      return output.error(unreadable.get());
    }
    Callable<Integer> command = named.get();
    ToIntFunction<CommandFailure> failed =
        command instanceof ShellCommand own ? own::failed : output::error;
    try {
      return parser(List.of(command), arguments.subList(1, arguments.size()))
          .setParameterExceptionHandler((wrong, _) -> output.error(WrongArguments.failure(wrong)))
          .setExecutionExceptionHandler(
              (thrown, _, _) -> failed.applyAsInt(CommandFailure.of(thrown)))
          .execute(arguments.toArray(String[]::new));
    } finally {
      if (command instanceof ShellCommand own) {
        own.end();
      }
    }
  }

  /// Returns a parser that has loaded all commands and their subcommands.
  public CommandLine completeParser() {
    return parser(commands.values().stream().map(Supplier::get).toList(), List.of("--help"));
  }

  /// @param arguments those after the command's name; if they name a subcommand, only it is loaded
  private CommandLine parser(List<Callable<Integer>> known, List<String> arguments) {
    CommandLine parser = new CommandLine(CommandSpec.create().name("querator"));
    for (Callable<Integer> command : known) {
      CommandLine line = new CommandLine(command);
      List<Method> named = new ArrayList<>();
      for (String word :
          firstWord(line.getCommandSpec(), arguments).map(List::of).orElse(LISTING)) {
        named.addAll(CommandLine.getCommandMethods(command.getClass(), word));
      }
      for (Method method :
          named.isEmpty() ? CommandLine.getCommandMethods(command.getClass(), null) : named) {
        line.addSubcommand(method);
      }
      parser.addSubcommand(line);
    }
    return Arguments.configure(parser)
        .setColorScheme(
            CommandLine.Help.defaultColorScheme(
                shell.coloured() ? CommandLine.Help.Ansi.ON : CommandLine.Help.Ansi.OFF))
        .setOut(new PrintWriter(shell.out(), true, UTF_8))
        .setErr(new PrintWriter(shell.err(), true, UTF_8));
  }

  /// The first argument that is neither an option with a value nor that value.
  private static Optional<String> firstWord(CommandSpec command, List<String> arguments) {
    int index = 0;
    while (index < arguments.size()) {
      String argument = arguments.get(index);
      String name = argument.split("=", 2)[0];
      OptionSpec option = command.optionsMap().get(name);
      if (option == null || option.arity().min() != 1) {
        return Optional.of(argument);
      }
      index += name.equals(argument) ? 2 : 1;
    }
    return Optional.empty();
  }
}
