package io.querator.api.item;

import io.querator.api.CallAccess;
import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.field.NameFilters;
import io.querator.api.job.ItemSearches;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.RefusalCode;
import io.querator.client.message.FoundItem;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.StorageItemsSearchResponse;
import io.querator.queue.ItemId;
import io.querator.queue.budget.Reservation;
import io.querator.service.ServedQueue;
import io.querator.service.browse.AttemptsSort;
import io.querator.service.browse.ItemFilter;
import io.querator.service.browse.ItemReader;
import io.querator.service.browse.ListedItem;
import io.querator.service.browse.NewestKept;
import io.querator.service.browse.Selection;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.routing.PartitionReport;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.QueueStats;
import io.querator.storage.Micros;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Handles `storage/items.search`. Each partition is searched by its owner, so that no payloads are
/// sent between nodes.
public final class SearchItemsHandler
    implements CallHandler<StorageItemsSearchRequest, StorageItemsSearchResponse> {
  /// How long a sorted search may spend reading rows.
  private static final Duration SORT_SCAN = Duration.ofSeconds(10);

  /// Likewise for one page of a `paged` search. The partitions of the queue share this time.
  private static final Duration PAGE_SCAN = Duration.ofSeconds(2);

  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final ClusterStats clusterStats;
  private final Overview overview;
  private final BooleanSupplier allNodesAreNew;
  private final PartitionCall<StorageItemsSearchRequest, StorageItemsSearchResponse> partition;

  /// Computes the statistics and notices of a queue, which each response includes.
  public interface Overview {
    QueueOverview of(ServedQueue queue, QueueStats stats, CallAccess access);
  }

  public SearchItemsHandler(
      QueueLookup queues,
      Deadlines deadlines,
      Routes routes,
      ClusterStats clusterStats,
      Overview overview,
      BooleanSupplier allNodesAreNew) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.clusterStats = clusterStats;
    this.overview = overview;
    this.allNodesAreNew = allNodesAreNew;
    partition =
        routes.onPartitions(
            Call.STORAGE_ITEMS_SEARCH, StorageItemsSearchRequest::getQueueName, this::searchIn);
  }

  /// The part that searches one partition.
  CallHandler<StorageItemsSearchRequest, StorageItemsSearchResponse> part() {
    return partition;
  }

  @Override
  public StorageItemsSearchResponse handle(
      StorageItemsSearchRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    // Previous release: its owners take a `*` literally, and would report no matches.
    if ((request.getKind() + request.getReference()).contains("*")
        && !allNodesAreNew.getAsBoolean()) {
      throw Refusals.invalid(
          RefusalCode.TOO_OLD, "* cannot be used; a node of the cluster is too old");
    }
    List<PartitionSlot> searched = queue.partitions();
    StorageItemsSearchResponse response = searchQueue(queue, request, context);
    if ((request.getTenant().isEmpty() && request.getAncestorTenant().isEmpty())
        || response.getItemsCount() > 0
        || !response.getNext().isEmpty()) {
      return response;
    }
    // An erasure ends when nothing of its tenant is found, and this node may have missed a resize.
    ServedQueue current = queues.findCurrent(request.getQueueName(), context.access());
    return current.partitions().equals(searched)
        ? response
        : searchQueue(current, request, context);
  }

  private StorageItemsSearchResponse searchQueue(
      ServedQueue queue, StorageItemsSearchRequest request, RequestContext context) {
    ItemQuery query = ItemQuery.of(request, deadlines.calendar().instant());
    SearchCursor from = SearchCursor.of(request.getPaged() ? "" : request.getFrom());
    QueueStats stats = clusterStats.of(queue);
    Set<Integer> empty =
        stats.partitions().stream()
            .filter(query::skips)
            .map(PartitionReport::index)
            .collect(Collectors.toSet());
    StorageItemsSearchResponse.Builder answer =
        request.getPaged()
            ? searchPaged(queue, query, empty, context)
            : query.isSorted()
                ? searchSorted(queue, query, empty, context)
                : search(queue, query, from, empty, context);
    return answer
        .setFigures(overview.of(queue, stats, context.access()))
        .setNamespace(queue.record().namespace())
        .build();
  }

  /// @param empty the indexes of the partitions that can be skipped
  private StorageItemsSearchResponse.Builder search(
      ServedQueue queue,
      ItemQuery query,
      SearchCursor from,
      Set<Integer> empty,
      RequestContext context) {
    ReadBudget budget = new ReadBudget(deadlines.clock());
    StorageItemsSearchResponse.Builder answer = StorageItemsSearchResponse.newBuilder();
    for (PartitionSlot slot : queue.partitions()) {
      if (slot.index() < from.partition() || empty.contains(slot.index())) {
        continue;
      }
      String place = from.in(slot.index()).text();
      int wanted = query.limit() - answer.getItemsCount();
      if (wanted == 0 || budget.isSpent()) {
        return answer.setNext(place);
      }
      StorageItemsSearchRequest part =
          query.at(deadlines.calendar().instant()).setFrom(place).setLimit(wanted).build();
      StorageItemsSearchResponse found = searchOnOwner(queue, slot, part, context);
      budget.spend(found.getSearched());
      budget.keep(found.getSerializedSize());
      answer
          .addAllItems(found.getItemsList())
          .setSearched(answer.getSearched() + found.getSearched());
      if (!found.getNext().isEmpty()) {
        return answer.setNext(found.getNext());
      }
    }
    return answer;
  }

  private StorageItemsSearchResponse.Builder searchPaged(
      ServedQueue queue, ItemQuery query, Set<Integer> empty, RequestContext context) {
    NewestPage page = new NewestPage(query.limit());
    for (PartitionSlot slot : queue.partitions()) {
      if (!empty.contains(slot.index())) {
        page.add(
            searchOnOwner(queue, slot, query.at(deadlines.calendar().instant()).build(), context));
      }
    }
    return page.answer();
  }

  /// Merges the first items of each partition.
  private StorageItemsSearchResponse.Builder searchSorted(
      ServedQueue queue, ItemQuery query, Set<Integer> empty, RequestContext context) {
    StorageItemsSearchResponse.Builder answer = StorageItemsSearchResponse.newBuilder();
    List<FoundItem> most = List.of();
    for (PartitionSlot slot : queue.partitions()) {
      if (empty.contains(slot.index())) {
        continue;
      }
      if (context.time().left(SORT_SCAN).isZero()) {
        answer.setIncomplete(true);
        break;
      }
      StorageItemsSearchRequest part = query.at(deadlines.calendar().instant()).build();
      StorageItemsSearchResponse found = searchOnOwner(queue, slot, part, context);
      most = query.first(Stream.concat(most.stream(), found.getItemsList().stream()).toList());
      answer
          .setSearched(answer.getSearched() + found.getSearched())
          .setIncomplete(answer.getIncomplete() || found.getIncomplete());
    }
    return answer.addAllItems(most);
  }

  private StorageItemsSearchResponse searchOnOwner(
      ServedQueue queue,
      PartitionSlot slot,
      StorageItemsSearchRequest part,
      RequestContext context) {
    boolean mayBeOld = !allNodesAreNew.getAsBoolean();
    StorageItemsSearchResponse found = partition.on(queue, slot, part, context);
    return mayBeOld ? ExactMatches.of(part, found) : found;
  }

  private StorageItemsSearchResponse sortIn(
      ServedQueue queue, PartitionSlot slot, ItemQuery query, RequestContext context) {
    List<FoundItem> found = new ArrayList<>();
    LongTexts texts = LongTexts.forOneOf(queue.partitions().size());
    Predicate<ListedItem> sink =
        item ->
            query.hasState(item)
                && query.matches(item)
                && found.add(query.found(slot.index(), item, texts, queues.memory(queue, context)));
    ItemReader reader = queues.reader(queue, context);
    long scanUntil = deadlines.of(context, SORT_SCAN);
    long deadline = deadlines.of(context, SORT_SCAN.plus(ItemSearches.TIMEOUT));
    if (query.state() != ItemQuery.State.KEPT) {
      AttemptsSort.Sorted sorted =
          Refusals.value(
              slot.index(),
              new AttemptsSort(reader, deadlines.clock(), query.list(), scanUntil)
                  .list(queue, slot, query.limit(), deadline, sink));
      return sorted(query.first(found), sorted.rows(), sorted.complete());
    }
    boolean isPaged = query.request().getPaged();
    if (isPaged) {
      Duration share = PAGE_SCAN.dividedBy(Math.max(1, queue.partitions().size()));
      scanUntil = Math.min(scanUntil, Micros.of(deadlines.clock().instant().plus(share)));
    }
    NewestKept.Listed listed =
        Refusals.value(
            slot.index(),
            new NewestKept(reader, deadlines.clock(), scanUntil, query.keptSelection())
                .list(queue, slot, query.limit(), deadline, sink));
    if (!isPaged) {
      boolean isComplete = listed.reached() == null || found.size() >= query.limit();
      return sorted(query.first(found), listed.rows(), isComplete);
    }
    return new NewestPage(query.limit())
        .add(
            StorageItemsSearchResponse.newBuilder()
                .addAllItems(found)
                .setSearched(listed.rows())
                .setNext(Objects.toString(listed.reached(), "")))
        .answer()
        .build();
  }

  private static StorageItemsSearchResponse sorted(
      List<FoundItem> items, int searched, boolean isComplete) {
    return StorageItemsSearchResponse.newBuilder()
        .addAllItems(items)
        .setSearched(searched)
        .setIncomplete(!isComplete)
        .build();
  }

  private StorageItemsSearchResponse searchIn(
      ServedQueue queue,
      PartitionSlot slot,
      StorageItemsSearchRequest request,
      RequestContext context) {
    ItemQuery query =
        ItemQuery.of(request, deadlines.calendar().instant().plus(deadlines.clock().drift()));
    if (query.isSorted()) {
      return sortIn(queue, slot, query, context);
    }
    long deadline = deadlines.of(context, ItemSearches.TIMEOUT);
    boolean leased = query.state() == ItemQuery.State.LEASED;
    // Leased items are found faster through their leases than through a filter. A group without a
    // tenant cannot use a filter either, because it may belong to any tenant.
    ItemFilter filter =
        leased || request.getTenant().isEmpty()
            ? null
            : new NameFilters(queues.queues()).of(queue, request.getTenant(), request.getGroup());
    Selection selection = new Selection(query.list(), filter, leased);
    Findings findings =
        new Findings(
            slot.index(), query, new ReadBudget(deadlines.clock()), queues.memory(queue, context));
    ItemId from = SearchCursor.of(request.getFrom()).pivot();
    ItemId pivot = from == null ? query.start(slot.key()) : from;
    Refusals.value(
        slot.index(),
        queues
            .reader(queue, context)
            .list(queue, slot, selection, pivot, deadline, findings::take));
    return findings.answer.build();
  }

  /// Collects the matches in one partition.
  private static final class Findings {
    private final StorageItemsSearchResponse.Builder answer =
        StorageItemsSearchResponse.newBuilder();
    private final int partition;
    private final ItemQuery query;
    private final ReadBudget budget;
    private final Reservation memory;
    private boolean enough;

    private Findings(int partition, ItemQuery query, ReadBudget budget, Reservation memory) {
      this.partition = partition;
      this.query = query;
      this.budget = budget;
      this.memory = memory;
    }

    /// @return whether to continue the listing
    private boolean take(ListedItem item) {
      if (enough) {
        answer.setNext(new SearchCursor(partition, item.id()).text());
        return false;
      }
      if (query.hasState(item)) {
        answer.setSearched(answer.getSearched() + 1);
        if (query.matches(item)) {
          FoundItem found = query.found(partition, item, new LongTexts(Long.MAX_VALUE), memory);
          answer.addItems(found);
          budget.keep(found.getSerializedSize());
        }
      }
      budget.spend(1);
      enough = answer.getItemsCount() == query.limit() || budget.isSpent();
      return true;
    }
  }
}
