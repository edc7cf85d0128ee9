package io.querator.cli.item;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.text.NumberArgument;
import io.querator.cli.text.UsageException;
import io.querator.client.Limits;
import io.querator.client.message.QueueItem;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `querator items`.
@Command(
    name = "items",
    description = "list the items of a queue, without leasing them",
    footer = {
      "%nExamples:",
      "  querator items emails --state dead --kind welcome",
      "  querator items emails --state retrying --sort attempts --limit 10"
    })
public final class ItemsCommand extends NodeCommand {
  @Mixin private final ItemSelection selection = new ItemSelection();

  @Option(
      names = {"-n", "--limit"},
      paramLabel = "N",
      description = "the maximum number of items; 0 lists all; default: 100")
  private int limit = 100;

  @Option(
      names = "--sort",
      paramLabel = "BY",
      description =
          "attempts lists up to 1000 items with the most attempts; default: by partition and id")
  private @Nullable String sort;

  @Option(names = "--attributes", description = "show each item's SQS MessageId and attributes")
  private boolean attributes;

  public ItemsCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    NumberArgument.within("--limit", limit, 0, Integer.MAX_VALUE);
    Listing<QueueItem> listing = new Listing<>(output(), columns(), ItemJson::of);
    if (sort != null) {
      return listSorted(sort, listing);
    }
    boolean all = selection.print(client(), listing, limit == 0 ? Long.MAX_VALUE : limit);
    listing.end("there are no such items");
    if (!all) {
      output().note("there are more than these " + limit + "; --limit 0 lists all");
    }
    return ExitStatus.OK;
  }

  private List<Column<QueueItem>> columns() {
    List<Column<QueueItem>> columns = new ArrayList<>(selection.columns(output().format()));
    if (attributes) {
      columns.add(Column.fixed("MESSAGE ID", found -> found.getItem().getMessageId()));
      columns.add(
          Column.text(
              "ATTRIBUTES", found -> String.join(", ", AttributeTexts.of(found.getItem()))));
    }
    return columns;
  }

  private int listSorted(String by, Listing<QueueItem> listing) {
    if (!by.equals("attempts")) {
      throw new UsageException("--sort must be attempts, not '" + by + "'");
    }
    NumberArgument.within("--limit", limit, 1, Limits.LIST_LIMIT_DEFAULT);
    boolean complete = selection.printByAttempts(client(), listing, limit);
    listing.end("there are no such items");
    if (!complete) {
      output().note("the search reached its limits, so items with more attempts may be missing");
    }
    return ExitStatus.OK;
  }
}
