package io.querator.api.diagnose;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.item.LongTexts;
import io.querator.api.item.StorageItems;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.Limits;
import io.querator.client.message.FoundItem;
import io.querator.client.message.QueueFailures;
import io.querator.client.message.QueueFailuresRequest;
import io.querator.queue.ItemId;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.service.ServedQueue;
import io.querator.service.browse.FailedItems;
import io.querator.service.browse.ItemReader;
import io.querator.service.browse.ItemReader.Kind;
import io.querator.service.browse.Selection;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.routing.PartitionReport;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.QueueStats;
import io.querator.storage.Parallel;
import io.querator.storage.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Handles `queue.failures`, and provides the same summary for `queue.explain` and
/// `queues.overview`.
///
/// The owner of each partition groups a sample of its own items. A partition that does not answer
/// in time is left out, and the answer is then marked as a sample.
final class FailuresHandler implements CallHandler<QueueFailuresRequest, QueueFailures> {
  private static final int SAMPLE_DEFAULT = 1_000;
  private static final int CAUSES_MAX = 20;

  /// A partition returns more causes than the answer has, so that their sums are rarely too low.
  private static final int PARTITION_CAUSES_MAX = 100;

  /// How many partitions are asked, those with the most retrying items first.
  private static final int PARTITIONS_MAX = 16;

  private static final QueueFailures LEFT_OUT = QueueFailures.newBuilder().setSampled(true).build();

  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final ClusterStats clusterStats;
  private final ItemReader items;
  private final MemoryPool deliveries;
  private final Duration timeout;
  private final PartitionCall<QueueFailuresRequest, QueueFailures> partition;

  /// @param timeout how long to wait for partitions, measured from the start of the client's call
  FailuresHandler(
      QueueLookup queues,
      Deadlines deadlines,
      Routes routes,
      ClusterStats clusterStats,
      ItemReader items,
      MemoryPool deliveries,
      Duration timeout) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.clusterStats = clusterStats;
    this.items = items;
    this.deliveries = deliveries;
    this.timeout = timeout;
    partition =
        routes.onPartitions(
            Call.QUEUE_FAILURES, QueueFailuresRequest::getQueueName, this::sampleIn);
  }

  /// The part that examines one partition.
  CallHandler<QueueFailuresRequest, QueueFailures> part() {
    return partition;
  }

  @Override
  public QueueFailures handle(QueueFailuresRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    checkRange("sample", request.getSample(), Limits.FAILURES_SAMPLE_MAX);
    checkRange("limit", request.getLimit(), Limits.FAILURES_ITEMS_MAX);
    int sample = request.getSample() == 0 ? SAMPLE_DEFAULT : request.getSample();
    return of(queue, clusterStats.of(queue), new Size(sample, request.getLimit()), context);
  }

  private static void checkRange(String field, int value, int max) {
    if (value < 0 || value > max) {
      throw Refusals.invalid(field + " is invalid; must be 0 to " + max);
    }
  }

  /// @param sample about how many failed items to examine
  /// @param items how many of those with the most attempts to return
  record Size(int sample, int items) {}

  QueueFailures of(ServedQueue queue, QueueStats stats, Size size, RequestContext context) {
    List<PartitionReport> candidates =
        stats.partitions().stream()
            .filter(one ->
                !one.isComplete() || one.waiting() + one.leased() + one.retrying().total() > 0)
            .sorted(
                Comparator.comparingLong((PartitionReport one) -> one.retrying().total())
                    .reversed())
            .toList();
    List<PartitionSlot> asked =
        candidates.stream()
            .filter(one -> !one.stalled())
            .flatMap(one -> Stream.ofNullable(queue.partition(one.index())))
            .limit(PARTITIONS_MAX)
            .toList();
    QueueFailuresRequest part =
        QueueFailuresRequest.newBuilder()
            .setQueueName(queue.name())
            .setSample(Math.ceilDiv(size.sample(), Math.max(1, asked.size())))
            .setLimit(size.items())
            .build();
    List<QueueFailures> parts =
        new ArrayList<>(Parallel.map(asked, slot -> ask(queue, slot, part, context)));
    if (asked.size() < candidates.size() || stats.partitions().size() < queue.partitions().size()) {
      parts.add(LEFT_OUT);
    }
    return sum(parts, size.items());
  }

  private QueueFailures ask(
      ServedQueue queue, PartitionSlot slot, QueueFailuresRequest part, RequestContext context) {
    try {
      return partition.on(queue, slot, part, context, timeout);
    } catch (ReplyException | StorageException.Unavailable | StorageException.Fenced e) {
      return LEFT_OUT;
    }
  }

  private static QueueFailures sum(List<QueueFailures> parts, int items) {
    FailureCauses causes = new FailureCauses();
    parts.forEach(part -> part.getCausesList().forEach(causes::add));
    List<FoundItem> found = parts.stream().flatMap(part -> part.getItemsList().stream()).toList();
    return QueueFailures.newBuilder()
        .addAllCauses(causes.mostFrequent(CAUSES_MAX))
        .setExamined(parts.stream().mapToInt(QueueFailures::getExamined).sum())
        .setSampled(parts.stream().anyMatch(QueueFailures::getSampled))
        .addAllItems(StorageItems.mostAttempts(found, items))
        .build();
  }

  private QueueFailures sampleIn(
      ServedQueue queue, PartitionSlot slot, QueueFailuresRequest request, RequestContext context) {
    long deadline = deadlines.of(context, timeout);
    int size = Math.clamp(request.getSample(), 1, Limits.FAILURES_SAMPLE_MAX);
    FailedItems.Sample sample =
        Refusals.value(slot.index(), new FailedItems(items).sample(queue, slot, size, deadline));
    FailureCauses causes = new FailureCauses();
    sample.errors().forEach(causes::add);
    QueueFailures.Builder answer =
        QueueFailures.newBuilder()
            .addAllCauses(causes.mostFrequent(PARTITION_CAUSES_MAX))
            .setExamined(sample.errors().size())
            .setSampled(!sample.all());
    List<ItemId> most =
        sample.mostAttempts().stream()
            .limit(Math.clamp(request.getLimit(), 0, Limits.FAILURES_ITEMS_MAX))
            .toList();
    if (!most.isEmpty()) {
      // The partitions are read in parallel, so each one needs a reservation of its own.
      Reservation memory = deliveries.open(queue.account());
      context.memory().keep(memory);
      LongTexts texts = LongTexts.forOneOf(Math.min(PARTITIONS_MAX, queue.partitions().size()));
      Refusals.value(
          slot.index(),
          items
              .keepingIn(memory)
              .list(
                  queue,
                  slot,
                  Selection.of(Kind.RETRYING, most),
                  null,
                  deadline,
                  item -> {
                    answer.addItems(StorageItems.found(slot.index(), item, texts, memory));
                    return true;
                  }));
    }
    return answer.build();
  }
}
