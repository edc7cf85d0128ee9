package io.querator.service.join;

import io.querator.queue.budget.Reservation;
import io.querator.queue.model.BlockedJoins;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.RecentWork;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.item.ItemHead;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides what keeps parts from running. It caches what it learns about queues and ancestors, so
/// an instance is used by one thread, for one survey. Its methods may block.
public final class JoinDiagnosis {
  /// How long a part may lack a worker, or be paused, before its join counts as blocked.
  private static final long PATIENCE_MICROS = 30_000_000;

  /// See [Obstacle#NO_PROGRESS].
  private static final long IDLE_MICROS = 60_000_000;

  private static final int ANCESTORS_MAX = 100;

  private final Queues queues;
  private final ClusterStats clusterStats;
  private final JoinWatch watch;
  private final Reservation memory;
  private final long deadline;
  private final Map<String, Boolean> lacksWorkers = new HashMap<>();
  private final Map<JoinAddress, Optional<SeenPart>> ancestors = new HashMap<>();

  JoinDiagnosis(
      Queues queues,
      ClusterStats clusterStats,
      JoinWatch watch,
      Reservation memory,
      long deadline) {
    this.queues = queues;
    this.clusterStats = clusterStats;
    this.watch = watch;
    this.memory = memory;
    this.deadline = deadline;
  }

  /// Returns what keeps a part from running at the moment, or null if nothing does.
  public @Nullable Obstacle of(SeenPart part) {
    ServedQueue queue = queues.find(part.place().queue());
    return switch (part.state()) {
      case DEAD -> Obstacle.PART_DEAD;
      case MISSING -> Obstacle.PART_MISSING;
      case WAITING_FOR_PARTS -> part.blocked() ? Obstacle.PART_BLOCKED : null;
      case OUTGOING ->
          queue != null && queue.record().definition().pause().produce()
              ? Obstacle.PART_PAUSED
              : null;
      case WAITING -> queue == null ? null : ofWaiting(part, queue);
      case FAILED,
          RETRYING,
          CANCELLING,
          LEASED,
          WAITING_FOR_SIGNAL,
          SLEEPING,
          DELAYED,
          REPORTING,
          UNKNOWN,
          GONE,
          CANCELLED,
          COMPLETED ->
          null;
    };
  }

  private @Nullable Obstacle ofWaiting(SeenPart part, ServedQueue queue) {
    if (!part.place().group().isEmpty()
        && waitingFrom(part.parent())
            .map(SeenPart.Place::order)
            .anyMatch(part.place().order()::equals)) {
      return Obstacle.PART_BEHIND_ANCESTOR;
    }
    QueueDefinition definition = queue.record().definition();
    if (definition.pause().lease()
        || definition.flow().tenants().stream()
            .anyMatch(rule -> rule.name().equals(part.place().tenant()) && rule.limit().paused())) {
      return Obstacle.PART_PAUSED;
    }
    boolean needsWorkers = definition.push() == null && !definition.keeping().topic();
    return needsWorkers && lacksWorkers.computeIfAbsent(queue.name(), _ -> lacksWorkers(queue))
        ? Obstacle.PART_NO_WORKER
        : null;
  }

  /// A worker that neither waits nor holds a lease may be between two calls.
  private boolean lacksWorkers(ServedQueue queue) {
    QueueStats stats = clusterStats.of(queue);
    return stats.consumers().isEmpty()
        && stats.leased() == 0
        && stats.recent().sum(RecentWork.Kind.LEASED, RecentWork.MINUTE_POINTS / 2) == 0;
  }

  /// Returns the places of the item that waits at `join`, of the item that waits for that one, and
  /// so on. It ends early at an item that no longer waits, or whose partition is unavailable.
  public Stream<SeenPart.Place> waitingFrom(@Nullable JoinAddress join) {
    return Stream.iterate(
            ancestorAt(join), Optional::isPresent, one -> ancestorAt(one.orElseThrow().parent()))
        .limit(ANCESTORS_MAX)
        .map(one -> one.orElseThrow().place());
  }

  private Optional<SeenPart> ancestorAt(@Nullable JoinAddress join) {
    return join == null ? Optional.empty() : ancestors.computeIfAbsent(join, this::waitingAt);
  }

  private Optional<SeenPart> waitingAt(JoinAddress join) {
    ServedQueue queue = queues.find(join.queue());
    PartitionSlot slot = queue == null ? null : queue.partition(join.partition());
    if (slot == null) {
      return Optional.empty();
    }
    PartSearch search = new PartSearch(PartSearch.Scope.PARENTS, List.of(join), 0, 1);
    return watch.search(slot, search, memory, deadline).parts().stream()
        .filter(row -> row.state() == PartState.WAITING_FOR_PARTS)
        .findFirst();
  }

  /// Returns the most certain reason for a notice about a join, if there is one.
  ///
  /// @param now microseconds since 1970, by the clock of the join's database
  public Optional<BlockedJoins.Example> ofJoin(JoinSurvey.Result result, long now) {
    Map<Obstacle, Integer> parts = new EnumMap<>(Obstacle.class);
    for (SeenPart part : result.open()) {
      Obstacle obstacle = of(part);
      boolean mayPass = obstacle == Obstacle.PART_NO_WORKER || obstacle == Obstacle.PART_PAUSED;
      if (obstacle != null && (!mayPass || now - part.since() >= PATIENCE_MICROS)) {
        parts.merge(obstacle, 1, Integer::sum);
      }
    }
    if (isIdle(result, now)) {
      parts.put(Obstacle.NO_PROGRESS, result.open().size());
    }
    OpenJoin join = result.join();
    return parts.entrySet().stream()
        .findFirst()
        .map(first ->
            new BlockedJoins.Example(
                join.item().origin(), first.getKey().text(), first.getValue(), join.schedule()));
  }

  /// Parts that merely take long, sleep or wait for a signal are no reason for a notice.
  private static boolean isIdle(JoinSurvey.Result result, long now) {
    long lastEnd =
        result.progress().results().stream()
            .mapToLong(ItemHead::placedAt)
            .max()
            .orElse(result.join().since());
    boolean holdsSchedule = !result.join().schedule().isEmpty();
    return now - lastEnd >= IDLE_MICROS
        && (result.progress().counts().failed() > 0
            || result.open().stream()
                .anyMatch(part ->
                    part.state() == PartState.RETRYING
                        || (holdsSchedule && part.state() == PartState.DELAYED)));
  }
}
