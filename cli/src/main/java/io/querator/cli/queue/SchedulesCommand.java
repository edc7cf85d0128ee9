package io.querator.cli.queue;

import com.google.protobuf.ByteString;
import io.querator.cli.connection.NodeCommand;
import io.querator.cli.item.ItemOptions;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Words;
import io.querator.cli.text.UsageException;
import io.querator.client.message.Schedule;
import io.querator.client.message.ScheduleRequest;
import io.querator.client.message.SchedulesListRequest;
import io.querator.client.message.SchedulesRunResponse;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator schedules`.
@Command(
    name = "schedules",
    addMethodSubcommands = false,
    description = "add items to a queue on a cron schedule",
    footer = {
      "%nExamples:",
      "  querator schedules put reports nightly --cron '30 2 * * *' --kind sales",
      "  querator schedules ls reports"
    })
public final class SchedulesCommand extends NodeCommand {
  private static final List<Column<Schedule>> COLUMNS =
      List.of(
          Column.text("NAME", Schedule::getName),
          Column.text("WHEN", SchedulesCommand::when),
          Column.fixed("NEXT", SchedulesCommand::next),
          Column.text("LAST", one -> one.hasLastAt() ? Words.time(one.getLastAt()) : ""),
          Column.number("SKIPPED", Schedule::getSkipped),
          Column.number("MISSED", Schedule::getMissed));

  public SchedulesCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    throw new UsageException("say what to do, such as: querator schedules ls QUEUE");
  }

  @Command(aliases = "list", description = "list the schedules of a queue")
  void ls(@Parameters(paramLabel = "QUEUE") String queue) {
    SchedulesListRequest request = SchedulesListRequest.newBuilder().setQueueName(queue).build();
    new Listing<>(output(), COLUMNS, Json::of)
        .add(client().schedules(request).getItemsList())
        .end(queue + " has no schedules");
  }

  @Command(description = "create a schedule, or replace all settings of an existing one")
  void put(
      @Parameters(index = "0", paramLabel = "QUEUE") String queue,
      @Parameters(index = "1", paramLabel = "NAME") String name,
      @Parameters(
              index = "2",
              arity = "0..1",
              defaultValue = "",
              paramLabel = "TEXT",
              description = "the payload of each item")
          String text,
      @Mixin ScheduleOptions times,
      @Mixin ItemOptions item,
      @Option(names = "--dry-run", description = "only check the settings, and show the next runs")
          boolean dryRun) {
    Schedule.Builder schedule =
        times
            .schedule()
            .setQueueName(queue)
            .setName(name)
            .setItem(item.item(ByteString.copyFromUtf8(text)));
    if (!dryRun) {
      store(schedule);
      return;
    }
    Schedule checked = client().putSchedule(schedule.setDryRun(true).build());
    List<String> runs = checked.getNextList().stream().map(Words::time).toList();
    output()
        .done(
            name + " would run at " + String.join(", ", runs),
            Json.of(checked).put("dry_run", true));
  }

  @Command(description = "pause a schedule, so that it adds no items")
  void pause(
      @Parameters(paramLabel = "QUEUE") String queue,
      @Parameters(paramLabel = "NAME") String name) {
    setPaused(queue, name, true);
  }

  @Command(description = "resume a schedule from its next due time")
  void resume(
      @Parameters(paramLabel = "QUEUE") String queue,
      @Parameters(paramLabel = "NAME") String name) {
    setPaused(queue, name, false);
  }

  @Command(description = "run a schedule once, now")
  void run(
      @Parameters(paramLabel = "QUEUE") String queue,
      @Parameters(paramLabel = "NAME") String name) {
    SchedulesRunResponse run = client().runSchedule(request(queue, name));
    output()
        .done(
            run.getSkipped()
                ? "skipped: item " + run.getId() + " is not done"
                : "added item " + run.getId(),
            Json.of(run));
  }

  @Command(aliases = "delete", description = "delete a schedule; items that it has added stay")
  void rm(
      @Parameters(paramLabel = "QUEUE") String queue,
      @Parameters(paramLabel = "NAME") String name,
      @Option(names = "--dry-run", description = "only show which schedule would be deleted")
          boolean dryRun) {
    Schedule schedule = find(queue, name);
    if (!dryRun) {
      client().deleteSchedule(request(queue, name));
    }
    output()
        .done(
            (dryRun ? "would delete " : "deleted ") + name + " (" + when(schedule) + ")",
            Json.of(schedule).put("dry_run", dryRun));
  }

  private void setPaused(String queue, String name, boolean paused) {
    store(find(queue, name).toBuilder().setPaused(paused).setOnlyPaused(true));
  }

  private void store(Schedule.Builder schedule) {
    Schedule stored = client().putSchedule(schedule.build());
    output()
        .done(
            stored.getName()
                + (stored.getPaused() ? " is paused" : " runs next at " + next(stored)),
            Json.of(stored));
  }

  private Schedule find(String queue, String name) {
    SchedulesListRequest request =
        SchedulesListRequest.newBuilder().setQueueName(queue).setPivot(name).setLimit(1).build();
    return client().schedules(request).getItemsList().stream()
        .filter(one -> one.getName().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new CommandFailure(ExitStatus.FAILED, queue + " has no schedule named '" + name + "'"));
  }

  private static ScheduleRequest request(String queue, String name) {
    return ScheduleRequest.newBuilder().setQueueName(queue).setName(name).build();
  }

  private static String when(Schedule schedule) {
    return schedule.getCron().isEmpty()
        ? "every " + schedule.getEvery()
        : schedule.getCron() + " " + schedule.getTimeZone();
  }

  private static String next(Schedule schedule) {
    if (schedule.getNextCount() == 0) {
      return schedule.getPaused() ? "paused" : "never";
    }
    return Words.time(schedule.getNext(0));
  }
}
