package io.querator.cli.job;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.item.AliasOption;
import io.querator.cli.item.ItemLookup;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Words;
import io.querator.cli.text.DurationArgument;
import io.querator.cli.text.TimeArgument;
import io.querator.cli.text.UsageException;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.message.StorageItemsRunRequest;
import io.querator.client.message.StorageItemsRunResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator reschedule`.
@Command(
    name = "reschedule",
    description = {
      "move waiting or delayed jobs to another time",
      "%nThe jobs keep their attempts. To run them now, use querator retry."
    },
    footer = {"%nExample:", "  querator reschedule reminders \"$ID\" --delay 2h"})
public final class RescheduleCommand extends NodeCommand {
  @Parameters(index = "0", paramLabel = "QUEUE")
  private String queue = "";

  @Parameters(index = "1..*", paramLabel = "ID", description = "the ids that produce has printed")
  private List<String> ids = new ArrayList<>();

  @Mixin private final AliasOption alias = new AliasOption();

  @Option(names = "--delay", paramLabel = "TIME", description = "run the jobs this long from now")
  private @Nullable Duration delay;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description = "run the jobs at a time such as 2030-01-31T10:00:00Z")
  private @Nullable String at;

  public RescheduleCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    StorageItemsRunRequest request = request();
    List<String> jobs =
        alias.resolveAll(ids, new ItemLookup(client(), queue)).stream().distinct().toList();
    StorageItemsRunResponse.Builder all = StorageItemsRunResponse.newBuilder();
    IdBatches.send(
        jobs,
        batch -> all.mergeFrom(client().runItems(request.toBuilder().addAllIds(batch).build())));
    int moved = jobs.size() - all.getSkippedCount();
    output()
        .done(
            "rescheduled " + Words.count(moved, "item") + " of " + queue,
            Json.of(all.build()).put("queue_name", queue).put("rescheduled", moved));
    Set<String> unknown = Set.copyOf(all.getNotFoundList());
    for (String id : all.getSkippedList()) {
      output()
          .note(
              unknown.contains(id)
                  ? queue + " has no item " + id
                  : "skipped "
                      + id
                      + ", which is running, has ended, or waits within its workflow");
    }
    return ExitStatus.of(moved, jobs.size());
  }

  private StorageItemsRunRequest request() {
    StorageItemsRunRequest.Builder request =
        StorageItemsRunRequest.newBuilder().setQueueName(queue);
    if (delay != null && at == null) {
      DurationArgument.within("--delay", delay, Duration.ZERO, Limits.DELAY_MAX);
      return request.setDelay(GoDuration.format(delay)).build();
    }
    if (at != null && delay == null) {
      return request.setEnqueueAt(TimeArgument.parse("--at", at)).build();
    }
    throw new UsageException("give either --delay or --at");
  }
}
