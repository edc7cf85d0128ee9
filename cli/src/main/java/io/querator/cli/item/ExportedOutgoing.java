package io.querator.cli.item;

import io.querator.cli.queue.QueueList;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.client.Call;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.SubscriptionsListRequest;
import io.querator.storage.alarm.Sleep;
import java.time.Duration;
import picocli.CommandLine.Option;

/// Refuses to export a queue that has items on their way to other queues. No listing shows them, so
/// they would be in no queue's export.
final class ExportedOutgoing {
  private static final Duration WAIT = Duration.ofSeconds(3);
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

  @Option(
      names = "--without-outgoing",
      description = "leave out the follow-ups, parts and events that have not reached their queues")
  private boolean drop;

  /// Waits briefly, because such items normally leave at once.
  ///
  /// @throws CommandFailure if some stay, and the option does not accept that
  void check(QueratorClient client, String queue) {
    long deadline = System.nanoTime() + WAIT.toNanos();
    while (!drop && (hasUncopiedEvents(client, queue) || hasOutgoing(client, queue))) {
      if (System.nanoTime() - deadline >= 0) {
        throw new CommandFailure(
            ExitStatus.FAILED,
            queue
                + " has follow-ups, parts or events that have not reached their queues, and an"
                + " export cannot carry them; resume producing on those queues until they have"
                + " arrived, or add --without-outgoing");
      }
      Sleep.forDuration(POLL);
    }
  }

  private static boolean hasOutgoing(QueratorClient client, String queue) {
    QueueStatsRequest request = QueueStatsRequest.newBuilder().setQueueName(queue).build();
    return client.call(Call.QUEUE_STATS, request, CALL_TIMEOUT).getLogicalQueuesList().stream()
        .flatMap(logical -> logical.getPartitionsList().stream())
        .anyMatch(partition -> partition.getOutgoing() > 0);
  }

  private static boolean hasUncopiedEvents(QueratorClient client, String queue) {
    SubscriptionsListRequest request =
        SubscriptionsListRequest.newBuilder().setQueueName(queue).build();
    return QueueList.info(client, queue).hasKeep()
        && client.call(Call.SUBSCRIPTIONS_LIST, request, CALL_TIMEOUT).getItemsList().stream()
            .anyMatch(subscription -> subscription.getBehindSeconds() > 0);
  }
}
