package io.querator.benchmarks.chains;

import static io.querator.benchmarks.harness.Calls.ITEM;
import static io.querator.benchmarks.harness.Calls.RESULT;

import io.querator.benchmarks.harness.Calls;
import io.querator.benchmarks.harness.Measurement;
import io.querator.client.message.QueueDone;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartsRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueSplitRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Subscription;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// Creates the queues and the consumers of each throughput test. Each [Measurement] returns the
/// items per second, from the first produce call until the last completion.
///
/// @param item what the producers send
record Workloads(Calls calls, Workers workers, QueueProduceItem item) {
  static final int BATCH = 100;

  private static final String JOINS = "joins";
  private static final String PARTS = "parts";

  Workloads(Calls calls, Workers workers) {
    this(calls, workers, ITEM);
  }

  Measurement plain(int items) {
    sink("plain", BATCH);
    return producing(items, BATCH, 1, List.of("plain"));
  }

  /// @param queue an existing queue with `keep`
  Measurement keep(String queue, int items, String result) {
    completeWith(result, queue);
    return producing(items, BATCH, 1, List.of(queue));
  }

  /// The first step's completion adds the second step.
  Measurement followUps(int items, int batch) {
    String first = "then-" + batch;
    QueueDone done = Calls.followUp(first + "-next");
    return twoSteps(first, items, batch, leased -> calls.complete(first, leased, done));
  }

  /// The first step's consumer produces the second step, and then completes its own items.
  Measurement stepsByHand(int items, int batch) {
    String first = "by-hand-" + batch;
    return twoSteps(
        first,
        items,
        batch,
        leased -> {
          calls.produce(first + "-next", ITEM, leased.size());
          calls.complete(first, leased);
        });
  }

  private Measurement twoSteps(
      String first, int items, int batch, Consumer<List<QueueLeaseItem>> handler) {
    sink(first + "-next", batch);
    calls.putQueue(first);
    workers.consume(first, batch, handler);
    return producing(items, batch, 2, List.of(first));
  }

  /// A topic copies each item into three queues.
  Measurement topic(int items) {
    calls
        .client()
        .putQueue(QueuesPutRequest.newBuilder().setQueueName("topic").setTopic(true).build());
    for (String queue : threeSinks("subscriber")) {
      calls
          .client()
          .subscribe(Subscription.newBuilder().setQueueName("topic").setTo(queue).build());
    }
    return producing(items, BATCH, 3, List.of("topic"));
  }

  /// The producers send each item to three queues.
  Measurement copiesByHand(int items) {
    return producing(items, BATCH, 3, threeSinks("copy"));
  }

  private List<String> threeSinks(String name) {
    List<String> queues = List.of(name + "-1", name + "-2", name + "-3");
    queues.forEach(queue -> sink(queue, BATCH));
    return queues;
  }

  private void sink(String queue, int batch) {
    calls.putQueue(queue);
    workers.consume(queue, batch, leased -> calls.complete(queue, leased));
  }

  private void completeWith(String result, String queue) {
    workers.consume(queue, BATCH, leased -> calls.complete(queue, leased, Calls.result(result)));
  }

  /// @param leasesEach how many leases follow from each item
  private Measurement producing(int items, int batch, int leasesEach, List<String> queues) {
    int requests = items / batch;
    return () -> {
      long start = System.nanoTime();
      workers.produce(requests, () -> queues.forEach(queue -> calls.produce(queue, item, batch)));
      workers.await(requests * batch * leasesEach);
      return requests * batch * 1e9 / (System.nanoTime() - start);
    };
  }

  // Joins

  /// Must be called once before [#join] and [#nestedJoin].
  void startJoins() {
    calls.putQueue(PARTS);
    calls.putQueue(JOINS, "1h");
    completeWith(RESULT, PARTS);
    workers.consume(JOINS, 1, leased -> splitOrAdd(leased.getFirst()));
  }

  Measurement join(int parts) {
    return joining(Integer.toString(parts), parts, 1);
  }

  /// A join of `splits` items, each of which splits into `parts`.
  Measurement nestedJoin(int splits, int parts) {
    return joining(splits + " " + parts, splits * parts, splits + 1);
  }

  /// @param plan the payload of the first item: how many parts a split has on each level
  private Measurement joining(String plan, int parts, int splits) {
    return () -> {
      long start = System.nanoTime();
      String id = calls.produceOne(JOINS, QueueProduceItem.newBuilder().setUtf8(plan).build());
      workers.await(parts + 2 * splits);
      calls.awaitResult(JOINS, id, Integer.toString(parts));
      return parts * 1e9 / (System.nanoTime() - start);
    };
  }

  private void splitOrAdd(QueueLeaseItem job) {
    if (job.getStep() > 0) {
      calls.complete(JOINS, List.of(job), Calls.result(Long.toString(sumOfParts(job))));
      return;
    }
    String[] plan = job.getBytes().toStringUtf8().split(" ", 2);
    QueueProduceItem part =
        plan.length == 1
            ? ITEM.toBuilder().setQueueName(PARTS).build()
            : QueueProduceItem.newBuilder().setUtf8(plan[1]).build();
    calls
        .client()
        .split(
            QueueSplitRequest.newBuilder()
                .setQueueName(JOINS)
                .setId(job.getId())
                .addAllParts(Collections.nCopies(Integer.parseInt(plan[0]), part))
                .build());
  }

  private long sumOfParts(QueueLeaseItem job) {
    QueuePartsRequest.Builder request =
        QueuePartsRequest.newBuilder().setQueueName(JOINS).setId(job.getId()).setLimit(1_000);
    long sum = 0;
    while (true) {
      List<QueuePart> page = calls.client().parts(request.build()).getItemsList();
      if (page.isEmpty()) {
        return sum;
      }
      sum += page.stream().mapToLong(part -> Long.parseLong(part.getResult())).sum();
      request.setPivot(page.getLast().getPart() + 1);
    }
  }
}
