package io.querator.cli.item;

import io.querator.cli.ExitStatus;
import io.querator.cli.connection.NodeCommand;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Words;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartsRequest;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `querator parts`.
@Command(
    name = "parts",
    description = "list the ended parts of an item that has split, with their results",
    footer = {"%nExample:", "  querator parts videos \"$QUERATOR_ITEM_ORIGIN\" -o ndjson"})
public final class PartsCommand extends NodeCommand {
  private static final List<Column<QueuePart>> COLUMNS =
      List.of(
          Column.number("PART", QueuePart::getPart),
          Column.fixed("STATE", QueuePart::getState),
          Column.text("RESULT", QueuePart::getResult),
          Column.fixed("REASON", QueuePart::getReason),
          Column.text("ERROR", part -> Words.firstLine(part.getError())));

  @Parameters(index = "0", paramLabel = "QUEUE")
  private String queue = "";

  @Parameters(index = "1", paramLabel = "ID")
  private String id = "";

  public PartsCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    Listing<QueuePart> listing =
        new Listing<>(output(), COLUMNS, part -> Json.of(part).put("part", part.getPart()));
    QueuePartsRequest.Builder request =
        QueuePartsRequest.newBuilder().setQueueName(queue).setId(id);
    List<QueuePart> page = client().parts(request.build()).getItemsList();
    while (!page.isEmpty()) {
      listing.add(page);
      page = client().parts(request.setPivot(page.getLast().getPart() + 1).build()).getItemsList();
    }
    listing.end("no part has ended");
    return ExitStatus.OK;
  }
}
