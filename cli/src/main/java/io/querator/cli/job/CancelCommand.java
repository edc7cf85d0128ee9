package io.querator.cli.job;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.item.AliasOption;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.client.Call;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueCancelResponse;
import io.querator.client.message.QueueCancelledItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator cancel`.
@Command(
    name = "cancel",
    description = {
      "cancel waiting or running jobs, together with their parts",
      "%nIt prints the state of each job. A running job is cancelling until its worker has stopped."
          + " If its kind has a failure handler, that handler runs."
          + " If jobs are unknown or had already ended, the exit status is 3, or 1 if none was cancelled."
    },
    footer = {
      "%nExamples:",
      "  querator cancel reports \"$ID\" --reason 'wrong month'",
      "  querator cancel refunds --alias refund-17"
    })
public final class CancelCommand extends NodeCommand {
  private static final List<Column<QueueCancelledItem>> COLUMNS =
      List.of(
          Column.fixed("ID", QueueCancelledItem::getId),
          Column.fixed("STATE", QueueCancelledItem::getState));

  @Parameters(index = "0", paramLabel = "QUEUE")
  private String queue = "";

  @Parameters(index = "1..*", paramLabel = "ID", description = "the ids that produce has printed")
  private List<String> ids = new ArrayList<>();

  @Mixin private final AliasOption alias = new AliasOption();

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "a message for the worker and for the job's history")
  private String reason = "";

  @Option(names = "--parts", description = "also cancel the open parts of jobs that are dead")
  private boolean parts;

  private final Set<String> skippedQueues = new TreeSet<>();
  private int cancelled;

  public CancelCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    alias.check(!ids.isEmpty());
    Listing<QueueCancelledItem> listing = new Listing<>(output(), COLUMNS, Json::of);
    if (alias.isGiven()) {
      cancel(List.of(), listing);
    } else {
      IdBatches.send(ids, batch -> cancel(batch, listing));
    }
    listing.end();
    if (!skippedQueues.isEmpty()) {
      output()
          .note(
              "parts may keep running, because the key lacks queue.cancel for "
                  + String.join(", ", skippedQueues));
      return ExitStatus.PARTLY;
    }
    return ExitStatus.of(cancelled, listing.rows());
  }

  private QueueCancelResponse byAlias(QueueCancelRequest request) {
    return client()
        .call(
            Call.QUEUE_CANCEL,
            request.toBuilder().setAfterOutbox(true).build(),
            connection().timeout());
  }

  private void cancel(List<String> batch, Listing<QueueCancelledItem> listing) {
    QueueCancelRequest request =
        QueueCancelRequest.newBuilder()
            .setQueueName(queue)
            .addAllIds(batch)
            .setAlias(alias.text())
            .setReason(reason)
            .setCancelParts(parts)
            .build();
    QueueCancelResponse response = alias.isGiven() ? byAlias(request) : client().cancel(request);
    listing.add(response.getItemsList());
    skippedQueues.addAll(response.getSkippedQueuesList());
    for (QueueCancelledItem job : response.getItemsList()) {
      String name = "item " + (alias.isGiven() ? "with the alias " + alias.text() : job.getId());
      if (parts && job.getState().equals("dead")) {
        cancelled++;
        output().note("the " + name + " stays dead, and its open parts are being cancelled");
        continue;
      }
      switch (job.getState()) {
        case "cancelled", "cancelling" -> cancelled++;
        case "gone" -> output().note(queue + " has no " + name);
        default -> output().note("the " + name + " had already ended as " + job.getState());
      }
    }
  }
}
