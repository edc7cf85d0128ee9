package io.querator.cli.watch;

import io.querator.cli.shell.Column;
import io.querator.cli.shell.Format;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Output;
import io.querator.cli.shell.Words;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartGroup;
import io.querator.client.message.QueuePartsResponse;
import java.util.List;
import java.util.function.Predicate;

/// Prints those parts of an item that need the most attention. Completed parts are only counted.
final class PartTable {
  private static final int ROWS_MAX = 10;
  private static final String COMPLETED = "completed";
  private static final List<Column<QueuePart>> COLUMNS =
      List.of(
          Column.number("PART", QueuePart::getPart),
          Column.text("QUEUE", QueuePart::getQueueName),
          Column.fixed("ID", QueuePart::getOrigin),
          Column.fixed("STATE", QueuePart::getState),
          Column.text("PROGRESS", QueuePart::getProgress),
          Column.text("ERROR", part -> Words.firstLine(part.getError())));

  private PartTable() {}

  static void print(QueuePartsResponse summary, Output output) {
    List<QueuePart> shown =
        summary.getItemsList().stream()
            .filter(part -> !part.getState().equals(COMPLETED))
            .limit(ROWS_MAX)
            .toList();
    if (!shown.isEmpty()) {
      output.line("");
      // The table is part of a text report, so it keeps its headings even in a pipe.
      new Listing<>(new Output(output.shell(), Format.TABLE), COLUMNS, Json::of).add(shown).end();
    }
    int all = count(summary, _ -> true);
    int completed = count(summary, group -> group.getState().equals(COMPLETED));
    int more = all - completed - shown.size();
    if (more > 0) {
      output.line("and " + Words.count(more, "more part"));
    }
    if (completed > 0) {
      output.line(
          Words.count(completed, "part") + (completed == 1 ? " is" : " are") + " completed.");
    }
  }

  private static int count(QueuePartsResponse summary, Predicate<QueuePartGroup> filter) {
    return summary.getGroupsList().stream().filter(filter).mapToInt(QueuePartGroup::getCount).sum();
  }
}
