package io.querator.benchmarks.features;

import io.querator.benchmarks.sides.LoadException;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartsRequest;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueSplitRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Jobs that split into parts in their own queue, as the SDKs' `gather` does. A part returns its
/// payload's number, and the job reads all results. Safe for use by many threads.
final class Joins {
  private final Trial trial;
  private final String queue;

  /// The payloads of the parts of each job that has not split yet, by the job's payload.
  private final Map<String, List<String>> planned = new ConcurrentHashMap<>();

  Joins(Trial trial, String queue) {
    this.trial = trial;
    this.queue = queue;
  }

  String queue() {
    return queue;
  }

  void produce(List<String> parts) {
    String name = "job-" + Ledger.leadingNumber(parts.getFirst());
    planned.put(name, parts);
    QueueProduceRequest.Builder request = QueueProduceRequest.newBuilder().setQueueName(queue);
    request.addItemsBuilder().setUtf8(name);
    trial.client().produce(request.build());
  }

  /// Jobs run concurrently, as in a worker, and the parts of a batch are completed together.
  void handle(List<QueueLeaseItem> items) {
    QueueCompleteRequest.Builder parts = QueueCompleteRequest.newBuilder().setQueueName(queue);
    for (QueueLeaseItem item : items) {
      if (item.hasPart()) {
        int number = trial.ledger().number(item.getBytes().toStringUtf8());
        parts.addDoneBuilder().setId(item.getId()).setResult(Integer.toString(number));
      } else {
        trial.start(item.getStep() == 0 ? () -> split(item) : () -> join(item));
      }
    }
    if (parts.getDoneCount() > 0) {
      trial.client().complete(parts.build());
    }
  }

  private void split(QueueLeaseItem job) {
    List<String> parts = planned.remove(job.getBytes().toStringUtf8());
    if (parts == null) {
      throw new LoadException("a job arrived more often than it was sent");
    }
    QueueSplitRequest.Builder request =
        QueueSplitRequest.newBuilder().setQueueName(queue).setId(job.getId());
    parts.forEach(part -> request.addPartsBuilder().setUtf8(part));
    trial.client().split(request.build());
  }

  private void join(QueueLeaseItem job) {
    QueuePartsRequest request =
        QueuePartsRequest.newBuilder()
            .setQueueName(queue)
            .setId(job.getId())
            .setLimit(1_000)
            .build();
    List<QueuePart> parts = trial.client().parts(request).getItemsList();
    trial
        .client()
        .complete(
            QueueCompleteRequest.newBuilder().setQueueName(queue).addIds(job.getId()).build());
    parts.forEach(part -> trial.ledger().arrive(Integer.parseInt(part.getResult()), 0));
  }
}
