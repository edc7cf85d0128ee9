package io.querator.chaos;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.chaos.check.Rule;
import io.querator.chaos.check.Violation;
import io.querator.chaos.overload.OverloadReport;
import io.querator.chaos.overload.OverloadRun;
import io.querator.chaos.report.Report;
import io.querator.chaos.report.Service;
import io.querator.cli.shell.Arguments;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.Output;
import io.querator.cli.shell.OutputArgument;
import io.querator.cli.shell.Shell;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// `querator chaos`.
public final class Main {
  private static final int SHOWN_MAX = 20;
  private static final int BROKEN = 1;
  private static final int USAGE = 2;

  /// The run itself has failed, which says nothing about rules.
  private static final int FAILED = 3;

  /// No rule is violated, but something was late while the machine was starved.
  static final int INCONCLUSIVE = 4;

  private static final ObjectMapper JSON =
      new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);

  private Main() {}

  public static void main(String[] arguments) throws InterruptedException {
    System.setProperty("logback.configurationFile", "logback-chaos.xml");
    System.exit(run(Arrays.asList(arguments), Shell.ofProcess(_ -> {})));
  }

  static int run(List<String> arguments, Shell shell) throws InterruptedException {
    OutputArgument format = OutputArgument.in(arguments);
    Output output = format.output(shell);
    try {
      return run(format.othersOfReport(), output);
    } catch (UsageException | io.querator.cli.text.UsageException e) {
      return output.error(
          new CommandFailure(USAGE, e.getMessage() + "; see ./querator chaos --help"));
    } catch (CommandFailure e) {
      return output.error(e.status() == BROKEN ? e.withStatus(FAILED) : e);
    } catch (IOException | RuntimeException e) {
      if (!output.isJson()) {
        e.printStackTrace();
      }
      return output.error(new CommandFailure(FAILED, "the run has failed: " + e));
    }
  }

  private static int run(List<String> arguments, Output output)
      throws IOException, InterruptedException {
    boolean isOverload = !arguments.isEmpty() && arguments.getFirst().equals("overload");
    if (arguments.contains("--help") || arguments.contains("-h")) {
      output.write(isOverload ? Arguments.help(new OverloadFlags()) : ChaosFlags.help());
      return 0;
    }
    if (isOverload) {
      return overload(arguments.subList(1, arguments.size()), output);
    }
    if (!arguments.isEmpty() && arguments.getFirst().equals("check")) {
      if (arguments.size() != 2) {
        throw new UsageException("check needs one file");
      }
      return tell(Report.of(Path.of(arguments.getLast()).toAbsolutePath()), output);
    }
    if (!arguments.isEmpty() && arguments.getFirst().equals("gaps")) {
      if (arguments.size() < 2) {
        throw new UsageException("gaps needs files");
      }
      Collection<Service.Gaps> gaps = Service.of(arguments.stream().skip(1).map(Path::of).toList());
      output.report(
          gaps.stream().map(Service.Gaps::text).collect(Collectors.joining("\n")),
          JSON.valueToTree(Map.of("gaps", gaps)));
      return 0;
    }
    Options options = Options.of(arguments, project(), anySeed());
    return tell(ChaosRun.of(options, progress(output)), output);
  }

  private static int overload(List<String> arguments, Output output)
      throws IOException, InterruptedException {
    OverloadFlags flags = Arguments.parse(new OverloadFlags(), arguments);
    OverloadReport report = OverloadRun.of(flags.settings(project(), anySeed()), progress(output));
    output.report(report.text(), JSON.valueToTree(report));
    return report.violations().isEmpty() ? 0 : BROKEN;
  }

  private static long anySeed() {
    return ThreadLocalRandom.current().nextLong(1_000_000);
  }

  private static Consumer<String> progress(Output output) {
    long start = System.nanoTime();
    return line ->
        output.note(
            String.format(Locale.ROOT, "%6.1f s  %s", (System.nanoTime() - start) / 1e9, line));
  }

  private static int tell(Report report, Output output) {
    List<Violation> violations = report.verdict().violations();
    Map<Rule, Long> broken =
        violations.stream()
            .collect(Collectors.groupingBy(Violation::rule, TreeMap::new, Collectors.counting()));
    List<String> examples =
        violations.stream()
            .limit(SHOWN_MAX)
            .map(violation -> violation.rule() + ": " + violation.text())
            .toList();
    StringJoiner text = new StringJoiner("\n").add(report.figures().toString());
    broken.forEach((rule, count) -> text.add(rule + ": " + count));
    examples.forEach(text::add);
    report.inconclusiveLine().ifPresent(text::add);
    text.add("report: " + report.page());
    ObjectNode json = JSON.valueToTree(report.figures());
    json.set("broken", JSON.valueToTree(broken));
    json.set("examples", JSON.valueToTree(examples));
    report.inconclusiveLine().ifPresent(line -> json.put("inconclusive_example", line));
    output.report(text.toString(), json.put("report", report.page().toString()));
    if (!violations.isEmpty()) {
      return BROKEN;
    }
    return report.verdict().inconclusive().isEmpty() ? 0 : INCONCLUSIVE;
  }

  /// The folder of the project in which this program was built.
  private static Path project() {
    try {
      Path own =
          Path.of(Main.class.getProtectionDomain().getCodeSource().getLocation().toURI())
              .toAbsolutePath();
      // chaos-tests/target/querator-chaos.jar, or chaos-tests/target/classes
      return own.resolve("../../..").normalize();
    } catch (URISyntaxException e) {
      throw new IllegalStateException("a program at no place", e);
    }
  }
}
