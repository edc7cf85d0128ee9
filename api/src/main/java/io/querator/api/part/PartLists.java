package io.querator.api.part;

import io.querator.api.CallMemory;
import io.querator.api.MovedException;
import io.querator.api.QueueLookup;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.job.ItemSearches;
import io.querator.api.job.JobRoutes;
import io.querator.api.route.PartitionHandler;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartsRequest;
import io.querator.client.message.QueuePartsResponse;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.Outcome;
import io.querator.queue.Partition;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.queue.chain.ChainReader;
import io.querator.queue.model.Suspension;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ItemReader;
import io.querator.service.browse.ListedItem;
import io.querator.service.join.JoinDiagnosis;
import io.querator.service.join.JoinSurvey;
import io.querator.service.join.JoinWatch;
import io.querator.service.join.OpenJoin;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.item.Heads;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.JoinRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads the parts of an item on the owner of its partition. It returns one page of the ended
/// parts, or for a search all parts from the pivot on.
record PartLists(QueueLookup queues, Deadlines deadlines, JobRoutes jobs, JoinWatch joins)
    implements PartitionHandler<QueuePartsRequest, QueuePartsResponse> {
  private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(5);

  /// After a search has read this much, it reads further reports only to find the failed parts, and
  /// reduces their errors to their causes.
  private static final long REPORTS_BYTES = 4 << 20;

  private static final long SEARCH_PAGE_BYTES = 512 << 10;

  @Override
  public QueuePartsResponse handle(
      ServedQueue queue, PartitionSlot slot, QueuePartsRequest request, RequestContext context) {
    return ofLeasedJob(queue, slot, request, context)
        .orElseGet(() -> ofAnyJob(queue, slot, request, context));
  }

  /// Answers a worker without reading its job or its join, which the owner remembers from the
  /// lease.
  ///
  /// @return empty unless this node owns `slot` and remembers the join
  Optional<QueuePartsResponse> ofLeasedJob(
      ServedQueue queue, PartitionSlot slot, QueuePartsRequest request, RequestContext context) {
    Partition open = slot.partitionNow();
    if (open == null || PartsHandler.searches(request)) {
      return Optional.empty();
    }
    JobCommand.LeasedJoin question = new JobCommand.LeasedJoin(ItemSearches.id(request.getId()));
    if (!(queue.call(slot, question, deadlines.of(context, ItemSearches.TIMEOUT))
        instanceof Outcome.Done<Optional<JoinRecord>>(var known))) {
      return Optional.empty();
    }
    ChainReader reader = new ChainReader(open.store(), open.opened());
    return known
        .flatMap(join ->
            reader.endedParts(
                join,
                request.getPivot(),
                PartsHandler.limit(request),
                bytes -> CallMemory.reserve(queues.memory(queue, context), bytes)))
        .map(page -> QueuePartsResponse.newBuilder().addAllItems(messages(page)).build());
  }

  private QueuePartsResponse ofAnyJob(
      ServedQueue queue, PartitionSlot slot, QueuePartsRequest request, RequestContext context) {
    ItemId id = ItemSearches.id(request.getId());
    long deadline = deadlines.of(context, ItemSearches.TIMEOUT);
    ItemReader items = queues.reader(queue, context);
    ListedItem item =
        JobRoutes.value(
                slot.index(),
                jobs.in(queue, slot, deadline)
                    .read(id, PartsHandler.searches(request) ? items : items.withoutDetails()))
            .orElseThrow(() -> PartsHandler.missing(id));
    Partition open = slot.partition(deadline);
    if (open == null) {
      throw new MovedException(slot.index());
    }
    ChainReader reader = new ChainReader(open.store(), open.opened());
    Reservation memory = queues.memory(queue, context);
    ItemExtra extra = item.item().extra();
    ItemChain.Split split = extra.chain().split();
    Optional<List<QueuePart>> parts;
    if (split != null && split.total() > 0 && PartsHandler.searches(request)) {
      OpenJoin join =
          OpenJoin.of(slot, item.item().head(), extra, item.suspension() == Suspension.PARTS);
      JoinSurvey survey = joins.survey(slot, reader, memory, deadlines.of(context, SEARCH_TIMEOUT));
      parts =
          survey.of(List.of(join)).stream()
              .findFirst()
              .map(result ->
                  Stream.concat(
                          open(result, request, joins.diagnosis(memory, deadline)),
                          request.getOpen()
                              ? Stream.empty()
                              : ended(result.progress(), reader, memory).stream())
                      .filter(part -> part.getPart() >= request.getPivot())
                      .toList());
    } else {
      parts =
          reader
              .endedParts(
                  extra,
                  request.getPivot(),
                  PartsHandler.limit(request),
                  bytes -> CallMemory.reserve(memory, bytes))
              .map(PartLists::messages);
    }
    if (parts.isEmpty() && !slot.isOpen(open)) {
      throw new MovedException(slot.index()); // The next owner may have replaced the join's record.
    }
    return QueuePartsResponse.newBuilder()
        .addAllItems(parts.orElseThrow(() -> PartsHandler.missing(id)))
        .build();
  }

  private static List<QueuePart> messages(List<ChainReader.EndedPart> page) {
    return page.stream().map(part -> PartMessages.of(part).build()).toList();
  }

  private static Stream<QueuePart> open(
      JoinSurvey.Result result, QueuePartsRequest request, JoinDiagnosis diagnosis) {
    return result.open().stream()
        .filter(part -> part.state().isOpen() || !request.getOpen())
        .map(part -> PartMessages.of(part, diagnosis.of(part)));
  }

  /// The reports can have 640 MB, but only those of completed parts are large. So the smallest are
  /// read first, and the parts whose reports stay unread are known to be completed.
  private static List<QueuePart> ended(
      ChainReader.Progress progress, ChainReader reader, Reservation memory) {
    List<ItemHead> bySize =
        progress.results().stream().sorted(Comparator.comparingLong(ItemHead::sizeBytes)).toList();
    List<QueuePart> parts = new ArrayList<>();
    long readBytes = 0;
    int failed = 0;
    for (List<ItemHead> page : Heads.pages(bySize, SEARCH_PAGE_BYTES)) {
      boolean brief = readBytes >= REPORTS_BYTES;
      if (brief && failed >= progress.counts().failed()) {
        page.forEach(row -> parts.addAll(PartMessages.completed(row)));
        continue;
      }
      long kept = memory.bytes();
      CallMemory.reserve(memory, MemoryPool.costOf(page));
      for (ChainReader.EndedPart part : reader.results(page)) {
        failed += part.report().ending().isCompleted() ? 0 : 1;
        parts.add(PartMessages.withoutResult(part, brief));
        kept += MemoryPool.costOf(parts.getLast().getSerializedSize());
      }
      readBytes += Heads.sizeBytes(page);
      memory.shrinkTo(kept);
    }
    return parts;
  }
}
