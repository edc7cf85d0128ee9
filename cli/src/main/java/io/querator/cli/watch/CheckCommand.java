package io.querator.cli.watch;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.cli.connection.NodeCommand;
import io.querator.cli.queue.QueueList;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Format;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.TerminalText;
import io.querator.cli.text.UsageException;
import io.querator.client.message.QueueOverview;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator check`.
@Command(
    name = "check",
    description = {
      "compare a queue with thresholds, for monitoring",
      "%nWrite a threshold as CRITICAL or as WARNING,CRITICAL. An unavailable partition"
          + " is always critical. Without thresholds, the notices that top shows decide the "
          + "result. The exit status is 1 if there is any problem. With --format nagios, 1 "
          + "means warning, 2 critical and 3 unknown."
    },
    footer = {"%nExample:", "  querator check emails --age 1m,5m --dead 0 --format nagios"})
public final class CheckCommand extends NodeCommand {
  enum Style {
    TEXT,
    NAGIOS,
    PROMETHEUS,
    JSON;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// @param limits empty, the critical threshold, or the warning and the critical threshold
  /// @param floor whether the thresholds are minimums instead of maximums
  private record Measure(String name, long value, List<Long> limits, boolean floor) {
    Measure {
      if (limits.size() > 2
          || limits.stream().anyMatch(limit -> limit < 0)
          || (limits.size() == 2
              && (floor
                  ? limits.getFirst() < limits.getLast()
                  : limits.getFirst() > limits.getLast()))) {
        throw new UsageException(
            "the limit of "
                + name
                + " must be CRITICAL or WARNING,CRITICAL, not negative, with the warning reached first");
      }
    }

    Severity severity() {
      if (limits.isEmpty() || !breaks(limits.getFirst())) {
        return Severity.OK;
      }
      return breaks(limits.getLast()) ? Severity.CRITICAL : Severity.WARNING;
    }

    private boolean breaks(long limit) {
      return floor ? value < limit : value > limit;
    }

    String problem() {
      return name
          + " is "
          + value
          + (floor ? ", below " : ", above ")
          + (severity() == Severity.CRITICAL ? limits.getLast() : limits.getFirst());
    }

    String performanceData() {
      String open = floor ? ":" : "";
      return name
          + "="
          + value
          + (limits.isEmpty()
              ? ""
              : ";" + limits.getFirst() + open + ";" + limits.getLast() + open);
    }
  }

  @Parameters(paramLabel = "QUEUE")
  private String queue = "";

  @Option(
      names = "--age",
      paramLabel = "TIME",
      split = ",",
      hideParamSyntax = true,
      description = "how long the first ready item may have waited")
  private List<Duration> age = new ArrayList<>();

  @Option(
      names = "--waiting",
      paramLabel = "N",
      split = ",",
      hideParamSyntax = true,
      description = "how many items may be waiting")
  private List<Long> waiting = new ArrayList<>();

  @Option(
      names = "--dead",
      paramLabel = "N",
      split = ",",
      hideParamSyntax = true,
      description = "how many items the dead-letter queue may hold")
  private List<Long> dead = new ArrayList<>();

  @Option(
      names = "--consumers",
      paramLabel = "N",
      split = ",",
      hideParamSyntax = true,
      description = "the minimum number of consumers")
  private List<Long> consumers = new ArrayList<>();

  @Option(
      names = "--blocked-joins",
      paramLabel = "N",
      split = ",",
      hideParamSyntax = true,
      description = "how many joins may be blocked")
  private List<Long> blockedJoins = new ArrayList<>();

  @Option(names = "--ignore-retrying", description = "do not warn about items that are retrying")
  private boolean ignoreRetrying;

  @Option(
      names = "--format",
      paramLabel = "NAME",
      description = "text, nagios, prometheus or json; default: text")
  private Style style = Style.TEXT;

  public CheckCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected Format defaultFormat() {
    return style == Style.JSON ? Format.JSON : Format.TABLE;
  }

  @Override
  public Integer call() {
    QueueOverview figures =
        withoutIgnoredNotices(QueueList.explained(client(), queue).getFigures());
    if (!dead.isEmpty() && figures.getDeadHidden()) {
      throw new CommandFailure(
          ExitStatus.FAILED,
          "--dead needs a key that may read the dead-letter queue " + figures.getDeadQueue());
    }
    List<Measure> measures =
        new ArrayList<>(
            List.of(
                new Measure(
                    "oldest_seconds",
                    (long) Math.ceil(figures.getOldestSeconds()),
                    age.stream().map(Duration::toSeconds).toList(),
                    false),
                new Measure("waiting", figures.getWaiting(), waiting, false),
                new Measure("dead", figures.getDead(), dead, false),
                new Measure("consumers", figures.getConsumers(), consumers, true),
                new Measure("not_served", figures.getNotServed(), List.of(0L), false)));
    Stream.of(
            new Measure("waiting_for_parts", figures.getWaitingForParts(), List.of(), false),
            new Measure("waiting_for_signal", figures.getWaitingForSignal(), List.of(), false),
            new Measure("sleeping", figures.getSleeping(), List.of(), false),
            new Measure("blocked_joins", figures.getBlockedJoins(), blockedJoins, false))
        .filter(measure -> measure.value() > 0 || !measure.limits().isEmpty())
        .forEach(measures::add);
    Severity severity = Collections.max(measures.stream().map(Measure::severity).toList());
    List<String> problems =
        measures.stream()
            .filter(measure -> measure.severity() != Severity.OK)
            .map(Measure::problem)
            .toList();
    if (Stream.of(age, waiting, dead, consumers, blockedJoins).allMatch(List::isEmpty)
        && problems.isEmpty()
        && figures.getNoticesCount() > 0) {
      severity = Notice.of(figures).severity();
      problems = List.of(QueueList.notices(figures));
    }
    print(severity, problems, measures, QueueList.workflowCounts(figures));
    return style == Style.NAGIOS
        ? severity.ordinal()
        : Math.min(severity.ordinal(), ExitStatus.FAILED);
  }

  private QueueOverview withoutIgnoredNotices(QueueOverview figures) {
    List<String> notices = new ArrayList<>(figures.getNoticesList());
    if (ignoreRetrying) {
      notices.remove("retrying");
    }
    return figures.toBuilder().clearNotices().addAllNotices(notices).build();
  }

  private void print(
      Severity severity, List<String> problems, List<Measure> measures, List<String> workflows) {
    String verdict =
        severity + " " + queue + (problems.isEmpty() ? "" : ": " + String.join("; ", problems));
    switch (output().isJson() ? Style.JSON : style) {
      case TEXT ->
          output()
              .line(
                  verdict + (workflows.isEmpty() ? "" : " (" + String.join(", ", workflows) + ")"));
      case NAGIOS ->
          output()
              .line(
                  verdict.replace('|', '_')
                      + " | "
                      + measures.stream()
                          .map(Measure::performanceData)
                          .collect(Collectors.joining(" ")));
      case PROMETHEUS -> {
        gauge("status", severity.ordinal());
        measures.forEach(measure -> gauge(measure.name(), measure.value()));
      }
      case JSON -> {
        ObjectNode json = Json.object().put("queue_name", queue).put("status", severity.text());
        problems.forEach(json.putArray("problems")::add);
        measures.forEach(measure -> json.put(measure.name(), measure.value()));
        output().json(json);
      }
    }
  }

  private void gauge(String name, long value) {
    String label = TerminalText.safe(queue).replace("\\", "\\\\").replace("\"", "\\\"");
    output().line("# TYPE queue_check_" + name + " gauge");
    output().line("queue_check_" + name + "{queue=\"" + label + "\"} " + value);
  }

  /// Reports the failure on stdout, because monitoring systems do not read stderr.
  @Override
  public int failed(CommandFailure failure) {
    if (style == Style.NAGIOS) {
      output().line((Severity.UNKNOWN + " " + queue + ": " + failure.text()).replace('|', '_'));
      return Severity.UNKNOWN.ordinal();
    }
    if (style == Style.PROMETHEUS) {
      gauge("status", Severity.UNKNOWN.ordinal());
    }
    return super.failed(failure);
  }
}
