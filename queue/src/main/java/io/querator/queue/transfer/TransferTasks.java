package io.querator.queue.transfer;

import io.querator.queue.Outcome;
import io.querator.queue.PartitionContext;
import io.querator.queue.QueueSettings;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.queue.cancel.CancelDelivery;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.model.Transfer;
import io.querator.queue.transfer.legacy.LegacyDeliveries;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.Due;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.TransferSender;
import io.querator.storage.state.TransferSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Chooses the next background task of a [TransferLane]. The partition loop calls these methods
/// between turns, so every open batch in memory is also stored.
public record TransferTasks(PartitionStore store, PartitionContext context) {
  /// Cancellations are small, but each takes a thread while it waits for its target.
  private static final int OFFERS_MAX = 1_000;

  /// The size of a batch while memory is short. It does not have to wait behind large items.
  private static final long SMALL_BATCH_BYTES = 32 << 10;

  /// @param mayStart completes with true when the task has its memory, or with false if the
  ///   partition no longer needs the task
  /// @param work blocks, and does not touch the loop's state
  public record Task(CompletableFuture<Boolean> mayStart, Supplier<List<TransferEvent>> work) {
    private Task(Supplier<List<TransferEvent>> work) {
      this(CompletableFuture.completedFuture(true), work);
    }
  }

  /// Offers the open batches if any are due, and otherwise routes the next rows. A lane that has no
  /// rows in memory loads them first.
  public Task next(TransferLane lane, PartitionMemory memory, QueueSettings settings) {
    List<OpenBatch> due = lane.dueBatches();
    if (!due.isEmpty()) {
      TransferSender sender = new TransferSender(settings.queue(), memory.key(), lane.source());
      List<TransferTargets.Offer> offers =
          due.stream().limit(OFFERS_MAX).map(batch -> batch.nextOffer(sender)).toList();
      return new Task(() -> send(offers));
    }
    Opened opened = memory.opened();
    if (lane.needsLoad()) {
      Due after = lane.beginLoad();
      int max = Math.min(context.limits().chunkItems(), memory.lanes.share(lane));
      long rangeGeneration = memory.rangeGeneration();
      return new Task(() -> {
        List<ItemHead> page = store.due(opened, after, after.dueAt(), max);
        return List.of(new TransferEvent.Loaded(page, page.size() < max, rangeGeneration));
      });
    }
    if (lane.source() == TransferSource.DEAD && settings.deadQueue().isEmpty()) {
      return new Task(() -> {
        context.transfers().provideDeadQueue(settings.queue());
        return List.of(new TransferEvent.DeadQueueRequested());
      });
    }
    List<ItemHead> batch =
        Heads.first(lane.next(context.limits().deadItems()), TransferReader.BATCH_BYTES);
    Reservation contents = context.pools().deliveries().open(settings.account());
    lane.keep(contents);
    if (contents.tryGrow(MemoryPool.costOf(batch))) {
      List<StoredItem> cached = memory.hasFlow() ? memory.flow().contents.take(batch) : List.of();
      return new Task(read(batch, cached, lane, memory, settings));
    }
    List<ItemHead> small = Heads.first(batch, SMALL_BATCH_BYTES);
    return new Task(
        contents.growLater(MemoryPool.costOf(small)),
        read(small, List.of(), lane, memory, settings));
  }

  private Supplier<List<TransferEvent>> read(
      List<ItemHead> next,
      List<StoredItem> cached,
      TransferLane lane,
      PartitionMemory memory,
      QueueSettings settings) {
    Opened opened = memory.opened();
    boolean legacy = memory.transfers.isLegacy(next.getFirst(), opened);
    List<ItemHead> rows =
        next.stream().takeWhile(row -> memory.transfers.isLegacy(row, opened) == legacy).toList();
    TransferLane.Obstacles obstacles = lane.obstacles();
    TransferReader reader =
        new TransferReader(
            store, opened, lane.source(), lane.dueAt(), settings.deadQueue(), obstacles, cached);
    if (legacy) {
      return () -> reader.read(rows, new LegacyDeliveries(context.transfers().legacy())::send);
    }
    Set<PartitionKey> busy = obstacles.partitions();
    return switch (lane.source()) {
      case DEAD, REDRIVEN -> () -> reader.read(rows, some -> route(some, busy));
      case OUTGOING, REPORTS -> () -> reader.read(rows, some -> routeChained(some, busy));
    };
  }

  private List<TransferEvent> send(List<TransferTargets.Offer> offers) {
    List<Outcome<BatchDecision>> outcomes = context.transfers().send(offers);
    return IntStream.range(0, offers.size())
        .<TransferEvent>mapToObj(i -> new TransferEvent.Answered(offers.get(i), outcomes.get(i)))
        .toList();
  }

  /// @param busy the partitions that have an open batch
  private List<TransferEvent> route(List<OutgoingRow> rows, Set<PartitionKey> busy) {
    String queue = rows.getFirst().transfer().target().queue();
    return switch (context.transfers().route(queue, OutgoingRow.transfers(rows))) {
      case TransferTargets.Routing.Found(var routes)
          when !routes.stream().allMatch(route -> knowsCancellations(queue, route, rows)) ->
          List.of(new TransferEvent.Unavailable(queue));
      case TransferTargets.Routing.Found(var routes) ->
          routes.stream().flatMap(route -> routed(queue, route, rows, busy)).toList();
      case TransferTargets.Routing.NoSuchQueue _ ->
          List.of(new TransferEvent.NoSuchQueue(queue, OutgoingRow.heads(rows)));
      case TransferTargets.Routing.Unavailable _ -> List.of(new TransferEvent.Unavailable(queue));
    };
  }

  private boolean knowsCancellations(
      String queue, TransferTargets.Route route, List<OutgoingRow> rows) {
    List<ItemContent> redriven =
        route.items().stream()
            .map(index -> rows.get(index).transfer())
            .filter(transfer -> transfer.reason() == Transfer.Reason.REDRIVE)
            .map(transfer -> transfer.item().content())
            .toList();
    return new CancelDelivery(context.transfers())
        .prepareRedrive(queue, route.partition(), redriven);
  }

  /// Routes the follow-ups or reports for one queue name. Some of them may be meant for an earlier
  /// queue with that name.
  private List<TransferEvent> routeChained(List<OutgoingRow> rows, Set<PartitionKey> busy) {
    Map<PartitionKey, List<OutgoingRow>> byAnchor = new LinkedHashMap<>();
    rows.forEach(row -> byAnchor.computeIfAbsent(row.anchor(), _ -> new ArrayList<>()).add(row));
    List<TransferEvent> events = new ArrayList<>();
    byAnchor.forEach((anchor, some) -> events.addAll(routeChained(anchor, some, busy)));
    return events;
  }

  private List<TransferEvent> routeChained(
      PartitionKey anchor, List<OutgoingRow> rows, Set<PartitionKey> busy) {
    Transfer first = rows.getFirst().transfer();
    String queue = first.target().queue();
    TransferTargets.Availability availability = context.transfers().availability(queue, anchor);
    if (availability == TransferTargets.Availability.GONE) {
      return List.of(new TransferEvent.NoSuchQueue(queue, OutgoingRow.heads(rows)));
    }
    if (first.reason() == Transfer.Reason.REPORT
        && availability != TransferTargets.Availability.UNKNOWN) {
      List<Integer> all = IntStream.range(0, rows.size()).boxed().toList();
      return routed(queue, new TransferTargets.Route(anchor, all, null), rows, busy).toList();
    }
    if (availability != TransferTargets.Availability.OPEN) {
      return List.of(new TransferEvent.Unavailable(queue));
    }
    // If the queue has just disappeared, the next attempt finds out whether it can be restored.
    return route(rows, busy).stream()
        .map(event ->
            event instanceof TransferEvent.NoSuchQueue
                ? new TransferEvent.Unavailable(queue)
                : event)
        .toList();
  }

  private static Stream<TransferEvent> routed(
      String queue, TransferTargets.Route route, List<OutgoingRow> rows, Set<PartitionKey> busy) {
    List<OutgoingRow> some = route.items().stream().map(rows::get).toList();
    if (busy.contains(route.partition())) {
      return some.stream().map(OutgoingRow::held);
    }
    return Stream.of(
        new TransferEvent.Routed(
            queue,
            route.partition(),
            route.admission(),
            OutgoingRow.heads(some),
            OutgoingRow.transfers(some)));
  }
}
