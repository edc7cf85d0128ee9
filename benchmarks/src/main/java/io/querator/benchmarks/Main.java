package io.querator.benchmarks;

import io.querator.benchmarks.features.Features;
import io.querator.benchmarks.features.FeaturesFlags;
import io.querator.benchmarks.guard.Guard;
import io.querator.benchmarks.guard.GuardFlags;
import io.querator.benchmarks.harness.Printable;
import io.querator.benchmarks.queues.QueuesBench;
import io.querator.benchmarks.queues.QueuesFlags;
import io.querator.benchmarks.scale.Scale;
import io.querator.benchmarks.scale.ScaleFlags;
import io.querator.benchmarks.scale.ScaleOptions;
import io.querator.benchmarks.sides.LoadException;
import io.querator.benchmarks.simulation.Simulation;
import io.querator.benchmarks.simulation.SimulationFlags;
import io.querator.cli.bench.BenchException;
import io.querator.cli.shell.Arguments;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Output;
import io.querator.cli.shell.OutputArgument;
import io.querator.cli.shell.Shell;
import io.querator.cli.text.UsageException;
import io.querator.client.QueratorException;
import io.querator.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// `querator bench features`, `compare`, `guard`, `scale`, `queues`, `simulate` and `micro`.
/// Progress goes to the standard error.
public final class Main {
  private static final int USAGE = 2;
  private static final int FAILED = 1;

  private Main() {}

  /// Runs one command, and returns its exit status.
  private interface Command {
    int run(List<String> arguments, Output output)
        throws IOException, SQLException, InterruptedException;
  }

  /// Exits with 1 if it failed, with 2 if the arguments are wrong.
  public static void main(String[] arguments) throws Exception {
    System.setProperty("logback.configurationFile", "logback-benchmarks.xml");
    List<String> words = Arrays.asList(arguments);
    String name = words.isEmpty() ? "" : words.getFirst();
    List<String> rest = words.isEmpty() ? words : words.subList(1, words.size());
    switch (name) {
      case "features" -> System.exit(run(Main::features, rest, new FeaturesFlags()));
      case "compare" -> System.exit(run(Main::compare, rest, new CompareFlags()));
      case "guard" -> System.exit(run(Main::guard, rest, new GuardFlags()));
      case "scale" -> System.exit(run(Main::scale, rest, new ScaleFlags()));
      case "queues" -> System.exit(run(Main::queues, rest, new QueuesFlags()));
      case "simulate" -> System.exit(run(Main::simulate, rest, new SimulationFlags()));
      case "micro" -> org.openjdk.jmh.Main.main(rest.toArray(String[]::new));
      default -> {
        System.err.println(
            "querator: the first argument must be one of features, compare, guard, scale, queues, simulate and micro");
        System.exit(USAGE);
      }
    }
  }

  /// @param flags the options of the command, for its help
  private static int run(Command command, List<String> arguments, Object flags)
      throws InterruptedException {
    if (arguments.contains("--help") || arguments.contains("-h")) {
      System.out.print(Arguments.help(flags));
      return 0;
    }
    OutputArgument format = OutputArgument.in(arguments);
    Output output = format.output(Shell.ofProcess(_ -> {}));
    try {
      return command.run(format.othersOfReport(), output);
    } catch (UsageException e) {
      return output.error(new CommandFailure(USAGE, e.getMessage() + "; see --help"));
    } catch (IOException
        | SQLException
        | BenchException
        | LoadException
        | QueratorException
        | StorageException e) {
      return output.error(new CommandFailure(FAILED, String.valueOf(e.getMessage())));
    }
  }

  private static int compare(List<String> arguments, Output output)
      throws IOException, SQLException, InterruptedException {
    Options options = Options.parse(arguments);
    if (options.install()) {
      Installation.run(output::note);
    }
    Result result = Comparison.of(options, output::note);
    output.report(result.text(), Json.document(result.json()).orElseThrow());
    Path json = options.json();
    if (json != null) {
      Files.writeString(json, result.json());
    }
    return 0;
  }

  private static int simulate(List<String> arguments, Output output) {
    return Simulation.run(Arguments.parse(new SimulationFlags(), arguments), output);
  }

  private static int guard(List<String> arguments, Output output) throws InterruptedException {
    return Guard.run(Arguments.parse(new GuardFlags(), arguments), Options.builtJar(), output);
  }

  private static int scale(List<String> arguments, Output output)
      throws IOException, SQLException, InterruptedException {
    ScaleOptions options = Arguments.parse(new ScaleFlags(), arguments).options(Options.builtJar());
    Printable report = Scale.measure(options, output::note);
    output.report(report.text(), report.json());
    return 0;
  }

  private static int features(List<String> arguments, Output output)
      throws IOException, InterruptedException {
    FeaturesFlags flags = Arguments.parse(new FeaturesFlags(), arguments);
    Printable report = Features.run(flags, Options.builtJar(), output::note);
    output.report(report.text(), report.json());
    return 0;
  }

  private static int queues(List<String> arguments, Output output)
      throws IOException, SQLException, InterruptedException {
    QueuesFlags flags = Arguments.parse(new QueuesFlags(), arguments);
    List<String> facts = QueuesBench.run(flags, Options.builtJar(), output::note);
    output.report(String.join("\n", facts), Json.mapper().valueToTree(Map.of("facts", facts)));
    return 0;
  }
}
