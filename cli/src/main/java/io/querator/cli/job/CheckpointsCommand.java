package io.querator.cli.job;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.item.AliasOption;
import io.querator.cli.item.ItemLookup;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Words;
import io.querator.client.message.Checkpoint;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `querator checkpoints`.
@Command(
    name = "checkpoints",
    description = "list the finished steps and the signals of a job",
    footer = {"%nExample:", "  querator checkpoints orders \"$ID\""})
public final class CheckpointsCommand extends NodeCommand {
  private static final List<Column<Checkpoint>> COLUMNS =
      List.of(
          Column.text("NAME", Checkpoint::getName),
          Column.fixed("TYPE", CheckpointsCommand::type),
          Column.number("AT", checkpoint -> Words.time(checkpoint.getAt())),
          Column.text("VALUE", Checkpoint::getValue));

  @Parameters(index = "0", paramLabel = "QUEUE")
  private String queue = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "ID",
      description = "the id that produce has printed")
  private @Nullable String id;

  @Mixin private final AliasOption alias = new AliasOption();

  public CheckpointsCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    String job = alias.resolve(id, new ItemLookup(client(), queue));
    Listing<Checkpoint> listing = new Listing<>(output(), COLUMNS, Json::of);
    new JobPages(client(), queue, job).checkpoints().forEach(listing::add);
    listing.end("the job has no checkpoints");
    return ExitStatus.OK;
  }

  private static String type(Checkpoint checkpoint) {
    if (checkpoint.getSignal()) {
      return checkpoint.getTimedOut() ? "timed_out" : "signal";
    }
    if (checkpoint.getRound() > 0 && checkpoint.getLoop().isEmpty() && !checkpoint.getRejected()) {
      return "loop";
    }
    return checkpoint.getRejected() ? "rejected" : "step";
  }
}
