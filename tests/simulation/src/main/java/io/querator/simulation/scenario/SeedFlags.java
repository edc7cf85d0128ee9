package io.querator.simulation.scenario;

import io.querator.chaos.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that determine a run together with its seed.
public final class SeedFlags {
  private static final int SECONDS_MIN = 10;
  private static final int SECONDS_MAX = 3_600;

  @Option(
      names = "--scenario",
      paramLabel = "NAME",
      description =
          "chaos (the default), resize, drain, handover, abandon, redrive, schedules or handlers")
  Scenario scenario = Scenario.CHAOS;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "for how many simulated seconds faults are injected; default 60")
  @Nullable Integer seconds;

  @Option(
      names = "--faults",
      paramLabel = "a,b",
      description = "only these faults of ./querator chaos, or 'none'; default: the seed chooses")
  @Nullable String faults;

  @Option(
      names = "--load",
      paramLabel = "PERCENT",
      description =
          "as for ./querator chaos, like the next five options. If you give none of the six, "
              + "the seed chooses the clients")
  @Nullable Integer load;

  @Option(names = "--workflows", paramLabel = "N", description = "how many workflows to start")
  @Nullable Integer workflows;

  @Option(names = "--jobs", paramLabel = "N", description = "how many jobs to cancel or redrive")
  @Nullable Integer jobs;

  @Option(names = "--sagas", paramLabel = "N", description = "how many sagas to start")
  @Nullable Integer sagas;

  @Option(
      names = "--deletions",
      paramLabel = "N",
      description = "how often an operator deletes and recreates a queue")
  @Nullable Integer deletions;

  @Option(
      names = "--single-attempts",
      paramLabel = "N",
      description = "how many items with one attempt to produce")
  @Nullable Integer singleAttempts;

  /// Returns the options that have been given.
  public List<String> arguments() {
    List<String> arguments = new ArrayList<>();
    if (scenario != Scenario.CHAOS) {
      add(arguments, "--scenario", scenario.name().toLowerCase(Locale.ROOT));
    }
    add(arguments, "--seconds", seconds);
    add(arguments, "--faults", faults);
    add(arguments, "--load", load);
    add(arguments, "--workflows", workflows);
    add(arguments, "--jobs", jobs);
    add(arguments, "--sagas", sagas);
    add(arguments, "--deletions", deletions);
    add(arguments, "--single-attempts", singleAttempts);
    return arguments;
  }

  /// @throws UsageException if no run can have these options
  public void check() {
    if (seconds != null && (seconds < SECONDS_MIN || seconds > SECONDS_MAX)) {
      throw new UsageException("--seconds must be " + SECONDS_MIN + " to " + SECONDS_MAX);
    }
    var _ = ChaosScenario.options(this, 0);
  }

  private static void add(List<String> arguments, String name, @Nullable Object value) {
    if (value != null) {
      arguments.addAll(List.of(name, value.toString()));
    }
  }
}
