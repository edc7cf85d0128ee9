package io.querator.cli.apply;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import io.querator.cli.connection.NodeCommand;
import io.querator.cli.queue.SettingLosses;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Input;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.client.Call;
import io.querator.client.QueratorException;
import io.querator.client.message.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator apply`.
@Command(
    name = "apply",
    description = {
      "declare queues, topics, subscriptions, schedules and push settings from a YAML file",
      "It checks the whole file before it changes anything, and never deletes a definition. It asks before a lower keep or an empty dead_queue deletes items. 'querator definitions' prints the format."
    })
public final class ApplyCommand extends NodeCommand {
  @Parameters(paramLabel = "FILE", description = "the YAML file, or - for stdin")
  private Path file = Input.STDIN;

  @Option(
      names = "--dry-run",
      description = "check the file and print the differences, but change nothing")
  private boolean dryRun;

  @Mixin private final SettingLosses losses = new SettingLosses();

  private final List<Plan.Step> steps = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  public ApplyCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() throws IOException {
    Input input = new Input(shell, file);
    DefinitionsFile definitions =
        DefinitionsFile.read(input.name(), input::bytes, shell.environment());
    definitions.warnings().forEach(this::warn);
    // The warnings of calls are printed below, with their line.
    client().onWarning(_ -> {});
    Plan plan = new Plan(definitions, this::send);
    if (dryRun) {
      plan.preview(this::print, this::warn);
    } else {
      losses.confirm(client(), output(), plan.queueUpdates());
      apply(plan);
    }
    String summary =
        dryRun
            ? "%s to create, %s to update, %s unchanged"
            : "%s created, %s updated, %s unchanged";
    output()
        .report(summary.formatted(count("created"), count("updated"), count("unchanged")), json());
    return ExitStatus.OK;
  }

  private void apply(Plan plan) {
    try {
      plan.apply(this::print, this::warn);
    } catch (CommandFailure e) {
      throw steps.stream().anyMatch(Plan.Step::isChange)
          ? e.after("a part of the file was applied, so run the command again")
          : e;
    }
  }

  private <Q extends Message, A extends Message> A send(Call<Q, A> call, Q request) {
    try {
      return client().call(call, request, connection().timeout());
    } catch (QueratorException e) {
      throw new Plan.RefusedException(
          Reply.newBuilder()
              .setCode(e.code())
              .setMessage(CommandFailure.of(e).getMessage())
              .putAllDetails(e.details())
              .build());
    }
  }

  private void warn(String warning) {
    warnings.add(warning);
    output().note("warning: " + warning);
  }

  private void print(Plan.Step step) {
    steps.add(step);
    if (step.isChange() && !output().isJson()) {
      output().line((step.result().equals("created") ? "+ " : "~ ") + step.label());
      step.differences().forEach(difference -> output().line("    " + difference));
    }
  }

  private long count(String result) {
    return steps.stream().filter(step -> step.result().equals(result)).count();
  }

  private ObjectNode json() {
    ObjectNode json =
        Json.object()
            .put("dry_run", dryRun)
            .put("created", count("created"))
            .put("updated", count("updated"))
            .put("unchanged", count("unchanged"));
    ArrayNode list = json.putArray("definitions");
    for (Plan.Step step : steps) {
      ObjectNode entry =
          list.addObject()
              .put("type", step.type())
              .put("queue_name", step.queue())
              .put("name", step.name())
              .put("result", step.result());
      step.differences().forEach(entry.putArray("differences")::add);
    }
    warnings.forEach(json.putArray("warnings")::add);
    return json;
  }
}
