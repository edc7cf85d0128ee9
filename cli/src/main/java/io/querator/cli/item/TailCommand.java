package io.querator.cli.item;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.queue.QueueList;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.text.DurationArgument;
import io.querator.cli.text.NumberArgument;
import io.querator.client.Limits;
import io.querator.client.message.QueueItem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator tail`.
@Command(
    name = "tail",
    description = {
      "print the last items of a queue, then follow new ones",
      "%nThe command polls the queue and leases nothing. It therefore misses an item "
          + "that is produced and completed between two polls."
    },
    footer = {"%nExample:", "  querator tail emails-dead -o ndjson | jq .error"})
public final class TailCommand extends NodeCommand {
  @Parameters(paramLabel = "QUEUE")
  private String queue = "";

  @Option(
      names = {"-n", "--last"},
      paramLabel = "N",
      description = "how many existing items to print first; default: 10")
  private int last = 10;

  @Option(
      names = {"-e", "--no-follow"},
      description = "exit after printing the existing items")
  private boolean noFollow;

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      description = "the time between two polls; default: 250ms")
  private Duration interval = Duration.ofMillis(250);

  private final Map<Integer, ItemCursor> cursors = new HashMap<>();

  public TailCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() throws InterruptedException {
    NumberArgument.within("--last", last, 0, Limits.LIST_LIMIT_DEFAULT);
    DurationArgument.within("--interval", interval, Duration.ofMillis(10), Duration.ofHours(1));
    Future<Void> stopped = shell.signals().get();
    Listing<QueueItem> listing =
        new Listing<>(output(), ItemColumns.of(output().format(), false), ItemJson::of)
            .add(lastItems());
    while (!noFollow && !Shell.endsWithin(stopped, interval)) {
      for (ItemCursor cursor : cursors()) {
        cursor.lookAgain();
        do {
          listing.add(cursor.next());
        } while (!cursor.atEnd() && !stopped.isDone());
      }
    }
    listing.end();
    return ExitStatus.OK;
  }

  private List<QueueItem> lastItems() {
    List<QueueItem> items = new ArrayList<>();
    for (ItemCursor cursor : cursors()) {
      items.addAll(cursor.last(last));
      items.sort(Comparator.comparing(found -> found.getItem().getId()));
      items.subList(0, Math.max(0, items.size() - last)).clear();
    }
    return items;
  }

  /// Returns a cursor for each of the queue's current partitions.
  private List<ItemCursor> cursors() {
    return QueueList.info(client(), queue).getPartitionsList().stream()
        .map(partition ->
            cursors.computeIfAbsent(
                partition.getPartition(), number -> new ItemCursor(client(), queue, number, false)))
        .toList();
  }
}
