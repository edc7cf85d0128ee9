package io.querator.api.checkpoint;

import io.querator.api.QueueLookup;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.message.QueueCheckpointsResponse;
import io.querator.client.message.StorageItem;
import io.querator.queue.budget.Reservation;
import io.querator.service.ServedQueue;
import io.querator.storage.StorageException;
import java.util.Optional;

/// Reads the [JobRecords] of an item. Those of a dead letter are in the queue in which it has died.
public final class JobRecordsReader {
  private final QueueLookup queues;
  private final ListCheckpointsHandler checkpoints;

  public JobRecordsReader(QueueLookup queues, ListCheckpointsHandler checkpoints) {
    this.queues = queues;
    this.checkpoints = checkpoints;
  }

  /// Returns empty if the item has no checkpoints, or if the caller cannot read them now.
  public Optional<JobRecords> read(ServedQueue queue, StorageItem item, RequestContext context) {
    ServedQueue source =
        item.getDeadFrom().isEmpty() ? queue : queues.queues().find(item.getDeadFrom());
    if (!item.getHasCheckpoints()
        || source == null
        || !context.access().may(source.record().namespace(), source.name())) {
      return Optional.empty();
    }
    try {
      return Optional.of(readPages(source, item.getOrigin(), context));
    } catch (ReplyException | StorageException.Unavailable | StorageException.Fenced e) {
      return Optional.empty(); // The rest of the explanation is still useful.
    } finally {
      context.access().about(queue.record().namespace(), queue.name());
    }
  }

  private JobRecords readPages(ServedQueue queue, String origin, RequestContext context) {
    var request =
        QueueCheckpointsRequest.newBuilder()
            .setQueueName(queue.name())
            .setId(origin)
            .setOmitLarge(true);
    Reservation memory = queues.memory(queue, context);
    long reserved = memory.bytes();
    JobRecords records = new JobRecords();
    do {
      QueueCheckpointsResponse page = checkpoints.handle(request.build(), context);
      page.getItemsList().forEach(records::add);
      memory.shrinkTo(reserved);
      request.setPivot(page.getNext());
    } while (!request.getPivot().isEmpty());
    return records;
  }
}
