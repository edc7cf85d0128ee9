package io.querator.cli.queue;

import io.querator.cli.shell.Output;
import io.querator.cli.shell.Words;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.StorageItemsSearchResponse;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Option;

/// Asks for confirmation before a lower `--keep` deletes kept items.
final class HistoryLoss {
  @Option(
      names = {"-y", "--yes"},
      description = "do not ask before a lower --keep deletes kept items")
  private boolean yes;

  /// @throws io.querator.cli.shell.CommandFailure if the user does not agree
  void confirm(QueratorClient client, Output output, QueuesPutRequest change) throws IOException {
    if (yes || !change.hasKeep()) {
      return;
    }
    String queue = change.getQueueName();
    if (GoDuration.parse(change.getKeep()).compareTo(currentKeep(client, queue)) >= 0) {
      return;
    }
    StorageItemsSearchResponse lost =
        client.searchItems(
            StorageItemsSearchRequest.newBuilder()
                .setQueueName(queue)
                .setState("kept")
                .setOlderThan(change.getKeep())
                .setLimit(Limits.SELECTED_ITEMS_MAX)
                .build());
    if (!lost.getNext().isEmpty()) {
      output.confirm(action("up to ", lost.getFigures().getKept(), queue));
    } else if (lost.getItemsCount() > 0) {
      output.confirm(action("", lost.getItemsCount(), queue));
    }
  }

  private static String action(String bound, long items, String queue) {
    return "delete " + bound + Words.count(items, "kept item") + " of " + queue;
  }

  /// A key that may create queues need not be allowed to read them.
  private static Duration currentKeep(QueratorClient client, String queue) {
    try {
      String keep = QueueList.info(client, queue).getKeep();
      return keep.isEmpty() ? Duration.ZERO : GoDuration.parse(keep);
    } catch (QueratorException e) {
      if (e.is(RefusalCode.NO_QUEUE) || e.is(RefusalCode.NO_PERMISSION)) {
        return Duration.ZERO;
      }
      throw e;
    }
  }
}
