package io.querator.cli.queue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.cli.item.GroupFilter;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Output;
import io.querator.cli.shell.Words;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueClearRequest;
import io.querator.client.message.QueueOverview;
import java.io.IOException;
import java.util.Map;

/// The work of `queues clear`.
///
/// @param leased whether leased items are removed too
record QueueClearing(QueratorClient client, String name, GroupFilter filter, boolean leased) {
  /// The items of a tenant are counted by reading them.
  private static final int COUNTED_MAX = 10_000;

  void run(RemovalOptions removal, Output output) throws IOException {
    RemovalOptions.Agreement agreed = removal.agree(output, "remove", count(), this::count);
    ItemCount count = agreed.count();
    if (!removal.isDryRun() && (count.items() > 0 || agreed.isUnlimited())) {
      QueueClearRequest.Builder request =
          QueueClearRequest.newBuilder()
              .setQueueName(name)
              .setQueue(true)
              .setScheduled(true)
              .setDestructive(leased);
      if (!filter.tenant().isEmpty()) {
        request.setTenant(filter.tenant());
      }
      if (!filter.group().isEmpty()) {
        request.setGroup(filter.group());
      }
      client.clear(request.build());
    }
    ObjectNode result = Json.object().put("queue_name", name).put("items", count.items());
    if (filter.isGiven()) {
      result.put("at_least", count.isLowerBound());
    }
    removal.report(output, count.what(), result);
  }

  private ItemCount count() {
    if (filter.isGiven()) {
      long items = filter.count(client, QueueList.info(client, name), leased, COUNTED_MAX);
      return count(items, items == COUNTED_MAX);
    }
    QueueOverview queue = QueueList.explained(client, name).getFigures();
    long items =
        (long) queue.getWaiting() + queue.getScheduled() + (leased ? queue.getLeased() : 0);
    return count(items, queue.getNotServed() > 0);
  }

  private ItemCount count(long items, boolean isLowerBound) {
    String what =
        (isLowerBound ? "at least " : "")
            + Words.count(items, "item")
            + filter.words()
            + " of "
            + name;
    return new ItemCount(what, items, Map.of(name, items), isLowerBound);
  }
}
