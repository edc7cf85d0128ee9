package io.querator.cli.queue;

import io.querator.cli.shell.Output;
import io.querator.cli.shell.Words;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.StorageItemsSearchResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/// Asks for confirmation before a queue's new settings delete items. A lower `keep` deletes kept
/// items, and a queue without a dead-letter queue deletes the items that die.
public final class SettingLosses {
  @Option(
      names = {"-y", "--yes"},
      description = "do not ask before lowering keep or removing a dead-letter queue")
  private boolean yes;

  /// Asks one question for all changes, if any of them may delete items.
  ///
  /// @throws io.querator.cli.shell.CommandFailure if the user does not agree
  public void confirm(QueratorClient client, Output output, List<QueuesPutRequest> changes)
      throws IOException {
    if (yes) {
      return;
    }
    List<String> losses = changes.stream().flatMap(one -> losses(client, one).stream()).toList();
    if (!losses.isEmpty()) {
      output.confirm(String.join(", and ", losses));
    }
  }

  private static List<String> losses(QueratorClient client, QueuesPutRequest change) {
    if (!change.hasKeep() && !clearsDeadQueue(change)) {
      return List.of();
    }
    try {
      return knownLosses(client, change, QueueList.info(client, change.getQueueName()));
    } catch (QueratorException e) {
      if (e.is(RefusalCode.NO_QUEUE)) {
        return List.of();
      }
      // A key that may change queues need not be allowed to read them.
      if (e.is(RefusalCode.NO_PERMISSION)) {
        return List.of(possibleLoss(change));
      }
      throw e;
    }
  }

  private static boolean clearsDeadQueue(QueuesPutRequest change) {
    return change.hasDeadQueue() && change.getDeadQueue().isEmpty();
  }

  private static String possibleLoss(QueuesPutRequest change) {
    String items = change.hasKeep() ? (clearsDeadQueue(change) ? "kept and dead" : "kept") : "dead";
    return "risk deleting %s items of %s, whose settings this key cannot read"
        .formatted(items, change.getQueueName());
  }

  private static List<String> knownLosses(
      QueratorClient client, QueuesPutRequest change, QueueInfo current) {
    String queue = change.getQueueName();
    List<String> losses = new ArrayList<>();
    if (change.hasKeep() && keep(change.getKeep()).compareTo(keep(current.getKeep())) < 0) {
      lostHistory(client, queue, keep(change.getKeep())).ifPresent(losses::add);
    }
    if (clearsDeadQueue(change) && !current.getDeadQueue().isEmpty()) {
      losses.add(
          "delete the items of %s that die or expire, instead of moving them to %s"
              .formatted(queue, current.getDeadQueue()));
    }
    return losses;
  }

  private static Duration keep(String text) {
    return text.isEmpty() ? Duration.ZERO : GoDuration.parse(text);
  }

  private static Optional<String> lostHistory(QueratorClient client, String queue, Duration keep) {
    // A search accepts a lower age than a queue's `keep` can have.
    boolean isSearchable = keep.compareTo(Limits.DELAY_MAX) <= 0;
    StorageItemsSearchResponse lost =
        client.searchItems(
            StorageItemsSearchRequest.newBuilder()
                .setQueueName(queue)
                .setState("kept")
                .setOlderThan(GoDuration.format(isSearchable ? keep : Limits.DELAY_MAX))
                .setLimit(Limits.SELECTED_ITEMS_MAX)
                .build());
    if (!lost.getNext().isEmpty()) {
      return Optional.of(deletion("up to ", lost.getFigures().getKept(), queue));
    }
    return lost.getItemsCount() == 0
        ? Optional.empty()
        : Optional.of(deletion(isSearchable ? "" : "up to ", lost.getItemsCount(), queue));
  }

  private static String deletion(String bound, long items, String queue) {
    return "delete " + bound + Words.count(items, "kept item") + " of " + queue;
  }
}
