package io.querator.api.dead;

import io.querator.api.CallAccess;
import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.item.ReadBudget;
import io.querator.api.job.ItemSearches;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.message.DeadGroup;
import io.querator.client.message.DeadOverviewRequest;
import io.querator.client.message.DeadOverviewResponse;
import io.querator.client.message.DeadQueue;
import io.querator.client.message.RedrivesListRequest;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ItemReader;
import io.querator.service.browse.ListedItem;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.routing.PartitionReport;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.QueueStats;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Handles `dead.overview`.
final class DeadOverviewHandler implements CallHandler<DeadOverviewRequest, DeadOverviewResponse> {
  private static final int GROUPED_MAX = 10;
  private static final int REDRIVES_MAX = 20;

  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final ClusterStats clusterStats;
  private final DeadLetterQueues deadQueues;
  private final RedrivesHandler redrives;
  private final PartitionCall<DeadOverviewRequest, DeadOverviewResponse> partition;

  DeadOverviewHandler(
      QueueLookup queues,
      Deadlines deadlines,
      Routes routes,
      ClusterStats clusterStats,
      DeadLetterQueues deadQueues,
      RedrivesHandler redrives) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.clusterStats = clusterStats;
    this.deadQueues = deadQueues;
    this.redrives = redrives;
    partition =
        routes.onPartitions(Call.DEAD_OVERVIEW, DeadOverviewRequest::getDeadQueue, this::groupsIn);
  }

  /// The part that groups the items of one partition.
  CallHandler<DeadOverviewRequest, DeadOverviewResponse> part() {
    return partition;
  }

  /// A dead-letter queue and its statistics.
  private record Dead(ServedQueue queue, QueueStats stats) {
    int items() {
      return Math.clamp(stats.waiting() + stats.leased() + stats.scheduled(), 0, Integer.MAX_VALUE);
    }

    boolean isIncomplete() {
      return stats.uncounted(queue.partitions().size()) > 0;
    }

    DeadQueue message() {
      return DeadQueue.newBuilder()
          .setQueueName(queue.name())
          .setNamespace(queue.record().namespace())
          .setItems(items())
          .build();
    }
  }

  @Override
  public DeadOverviewResponse handle(DeadOverviewRequest request, RequestContext context) {
    String name = request.getDeadQueue();
    queues.checkLoaded();
    Collection<ServedQueue> shown = queues.shown(context.access());
    List<Dead> all =
        name.isEmpty()
            ? deadAmong(shown, context)
            : List.of(named(queues.find(name, context.access())));
    List<Dead> dead =
        all.stream()
            .filter(one -> one.items() > 0)
            .sorted(Comparator.comparingInt(Dead::items).reversed())
            .toList();
    DeadGroups groups = new DeadGroups(request.getByCause());
    if (request.getGrouped()) {
      dead.stream()
          .limit(GROUPED_MAX)
          .flatMap(one -> groups(one, request.getByCause(), context).stream())
          .forEach(groups::add);
    }
    var latest = RedrivesListRequest.newBuilder().setDeadQueue(name).setLimit(REDRIVES_MAX).build();
    return DeadOverviewResponse.newBuilder()
        .addAllDeadQueues(dead.stream().map(Dead::message).toList())
        .addAllGroups(groups.largest())
        .addAllRedrives(redrives.handle(latest, context).getItemsList())
        .setQueues(shown.size())
        .setHidden(
            name.isEmpty() && shown.stream().anyMatch(one -> hidesDeadQueue(one, context.access())))
        .setIncomplete(all.stream().anyMatch(Dead::isIncomplete))
        .build();
  }

  private List<Dead> deadAmong(Collection<ServedQueue> shown, RequestContext context) {
    Map<String, QueueStats> stats = clusterStats.all(shown).queues();
    Set<String> names = deadQueues.among(shown, stats, context);
    return shown.stream()
        .filter(queue -> names.contains(queue.name()))
        .map(queue ->
            new Dead(queue, stats.getOrDefault(queue.name(), QueueStats.none(queue.name()))))
        .toList();
  }

  private Dead named(ServedQueue queue) {
    return new Dead(queue, clusterStats.of(queue));
  }

  private boolean hidesDeadQueue(ServedQueue queue, CallAccess access) {
    ServedQueue dead = queues.queues().find(queue.record().definition().deadQueue());
    return dead != null && !access.may(dead.record().namespace(), dead.name());
  }

  private List<DeadGroup> groups(Dead dead, boolean byCause, RequestContext context) {
    ServedQueue queue = dead.queue();
    DeadOverviewRequest part =
        DeadOverviewRequest.newBuilder().setDeadQueue(queue.name()).setByCause(byCause).build();
    ReadBudget budget = new ReadBudget(deadlines.clock());
    DeadGroups groups = new DeadGroups(byCause);
    for (PartitionReport known : dead.stats().partitions()) {
      PartitionSlot slot = queue.partition(known.index());
      boolean readable = !known.stalled() && known.waiting() + known.leased() > 0;
      if (slot != null && readable && !budget.isSpent()) {
        DeadOverviewResponse found = partition.on(queue, slot, part, context);
        found.getGroupsList().forEach(groups::add);
        budget.spend(found.getGroupsList().stream().mapToInt(DeadGroup::getCount).sum());
      }
    }
    return groups.largest();
  }

  private DeadOverviewResponse groupsIn(
      ServedQueue queue, PartitionSlot slot, DeadOverviewRequest request, RequestContext context) {
    ReadBudget budget = new ReadBudget(deadlines.clock());
    DeadGroups groups = new DeadGroups(request.getByCause());
    Predicate<ListedItem> sink =
        item -> {
          groups.add(queue.name(), item, queues.memory(queue, context));
          budget.spend(1);
          return !budget.isSpent();
        };
    long deadline = deadlines.of(context, ItemSearches.TIMEOUT);
    Refusals.value(
        slot.index(),
        queues
            .reader(queue, context)
            .list(queue, slot, ItemReader.Kind.READY, null, deadline, sink));
    return DeadOverviewResponse.newBuilder().addAllGroups(groups.largest()).build();
  }
}
