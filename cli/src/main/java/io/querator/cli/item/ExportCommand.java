package io.querator.cli.item;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Format;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.client.message.QueueItem;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `querator export`.
@Command(
    name = "export",
    description = {
      "write all items of a queue to stdout, one JSON object per line",
      "%nThe items stay in the queue. The export is not a snapshot, so pause the queue "
          + "first if it is in use. It leaves out cancelled jobs, and refuses jobs that have checkpoints or belong to a join, "
          + "and follow-ups or events that have not reached their queues."
    },
    footer = {"%nExample:", "  querator export emails > emails.ndjson"})
public final class ExportCommand extends NodeCommand {
  @Mixin private final ItemSelection selection = new ItemSelection();
  @Mixin private final ExportedCheckpoints checkpoints = new ExportedCheckpoints();
  @Mixin private final ExportedJoins joins = new ExportedJoins();
  @Mixin private final ExportedOutgoing outgoing = new ExportedOutgoing();

  public ExportCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected Format defaultFormat() {
    return Format.NDJSON;
  }

  @Override
  public Integer call() {
    checkpoints.check();
    selection.checkOutgoing(client(), outgoing);
    Listing<QueueItem> listing =
        new Listing<>(output(), selection.columns(output().format()), ItemJson::exported);
    selection.export(client(), listing, checkpoints, joins, output()::note);
    listing.end();
    return ExitStatus.OK;
  }
}
