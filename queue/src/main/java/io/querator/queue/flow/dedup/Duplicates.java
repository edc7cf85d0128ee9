package io.querator.queue.flow.dedup;

import io.querator.queue.ItemId;
import io.querator.queue.flow.GroupSearch;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.model.Unique;
import io.querator.queue.turn.IncomingItems;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.job.JobPhase;
import io.querator.storage.job.JobProgress;
import io.querator.storage.job.JobRules;
import io.querator.storage.job.JobRules.Duplicate;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.UniqueRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The existing jobs that the unique items of one produce could duplicate or replace, by
/// [ItemIdentity#flow]. Owned by the partition loop; lives for one command.
///
/// A job in the middle of its workflow is stored like a waiting one, but may count as running. The
/// search then passes over it and looks again, because a waiting duplicate can be behind it.
final class Duplicates {
  /// A group normally has one started job, but a redrive can resume many. A waiting duplicate
  /// behind more of them is not found, so the new item is added.
  private static final int SEARCHES_MAX = 4;

  private final TurnContext turn;
  private final PartitionMemory memory;
  private final IncomingItems incoming;

  /// Whether any item of the command has [Unique#protectsStarted].
  private final boolean protectsStarted;

  /// The jobs that count as waiting for every item of the command.
  private final Map<ItemFlow, Found> waiting = new HashMap<>();

  /// The leased jobs, and those that count as running for some item of the command.
  private final Map<ItemFlow, List<Found>> started = new HashMap<>();

  private final Set<Long> passed = new HashSet<>();

  private record Found(ItemHead head, JobPhase phase, JobProgress progress) {
    Duplicate countsAs(boolean protectsStarted) {
      return JobRules.duplicate(phase, progress, protectsStarted);
    }
  }

  /// Looks up the jobs. Blocks unless `wanted` is empty.
  Duplicates(
      TurnContext turn, IncomingItems incoming, Set<ItemFlow> wanted, boolean protectsStarted) {
    this.turn = turn;
    this.memory = turn.memory();
    this.incoming = incoming;
    this.protectsStarted = protectsStarted;
    Set<ItemFlow> open = wanted;
    for (int search = 0; search < SEARCHES_MAX && !open.isEmpty(); search++) {
      open = sort(search(open));
    }
  }

  /// Returns the job that prevents a new item, or null.
  @Nullable ItemHead original(ItemFlow identity, Unique unique) {
    boolean protects = unique.protectsStarted();
    ItemHead job = first(identity, one -> one.countsAs(protects) == Duplicate.WAITING);
    return job == null && unique.during() == Unique.While.NOT_DONE
        ? first(identity, one -> one.countsAs(protects) == Duplicate.RUNNING)
        : job;
  }

  /// Returns the job that a new item replaces, or null.
  @Nullable ItemHead replaced(ItemFlow identity, Unique unique) {
    return unique.replace()
        ? first(
            identity, one -> JobRules.replace(one.phase, one.progress, unique.protectsStarted()))
        : null;
  }

  private @Nullable ItemHead first(ItemFlow identity, Predicate<Found> wanted) {
    return Stream.concat(
            Stream.ofNullable(waiting.get(identity)),
            started.getOrDefault(identity, List.of()).stream())
        .filter(wanted)
        .map(Found::head)
        .findFirst()
        .orElse(null);
  }

  /// Forgets a job that was replaced. It may have been found by its group and by its unique key.
  void remove(ItemHead job) {
    Predicate<Found> isJob = found -> found.head.position() == job.position();
    waiting.values().removeIf(isJob);
    if (passed.contains(job.position())) {
      started.values().forEach(jobs -> jobs.removeIf(isJob));
    }
  }

  /// Records the newest item with a unique key.
  void addNewest(ItemFlow identity, ItemHead item) {
    waiting.put(identity, fresh(item));
  }

  /// Records an item of a group, unless the group has an earlier waiting item.
  void addLast(ItemFlow group, ItemHead item) {
    waiting.putIfAbsent(group, fresh(item));
  }

  private Found fresh(ItemHead item) {
    return new Found(item, turn.phases().of(item, ItemChain.NONE), JobProgress.NONE);
  }

  /// Records the leased jobs, and returns the best unleased one of each identity.
  private Map<ItemFlow, ItemHead> search(Set<ItemFlow> wanted) {
    Map<Boolean, Set<ItemFlow>> byGroup =
        wanted.stream()
            .collect(
                Collectors.partitioningBy(flow -> flow.uniqueKey().isEmpty(), Collectors.toSet()));
    GroupSearch inGroups = new GroupSearch(turn, byGroup.getOrDefault(true, Set.of()), passed);
    UniqueKeySearch withKeys =
        new UniqueKeySearch(turn, byGroup.getOrDefault(false, Set.of()), passed);
    inGroups.leased.forEach(this::addLeased);
    withKeys.leased.forEach(this::addLeased);

    Map<ItemFlow, ItemHead> unleased = new HashMap<>(inGroups.waiting);
    unleased.putAll(withKeys.waiting);
    if (memory.chains.hasParkedJobs) {
      turn.parked()
          .find(List.copyOf(wanted))
          .forEach((flow, job) -> {
            if (!passed.contains(job.position())) {
              unleased.put(GroupSearch.group(flow), job);
              unleased.putIfAbsent(flow.withPriority(Subqueue.PRIORITY_NORMAL), job);
            }
          });
    }
    unleased.putAll(followKeys(wanted));
    followGroupKeys(wanted).forEach(unleased::putIfAbsent);
    unleased.keySet().retainAll(wanted);
    // A part of a cancelled job has not ended yet, but will never be delivered.
    unleased.values().removeIf(head -> turn.cancels().isCancelled(StoredItem.withoutContent(head)));
    return unleased;
  }

  private void addLeased(ItemFlow identity, ItemHead job) {
    addStarted(identity, new Found(job, turn.phases().of(job, ItemChain.NONE), JobProgress.NONE));
  }

  private void addStarted(ItemFlow identity, Found job) {
    started.computeIfAbsent(identity, _ -> new ArrayList<>()).add(job);
  }

  /// Finds the waiting items that only a stored key points to.
  private Map<ItemFlow, ItemHead> followKeys(Set<ItemFlow> wanted) {
    Map<ItemFlow, Long> positions = new HashMap<>();
    for (ItemFlow identity : wanted) {
      KeyEntry key = UniqueKeys.find(UniqueRecord.hash(identity), incoming);
      if (key != null) {
        positions.put(identity, UniqueRecord.decode(key).position());
      }
    }
    positions.values().removeIf(passed::contains);
    Map<Long, ItemHead> heads = turn.rows().heads(positions.values());
    Map<ItemFlow, ItemHead> found = new HashMap<>();
    positions.forEach((identity, position) -> {
      ItemHead head = heads.get(position);
      if (head != null
          && turn.rows().waits(head)
          && (head.isScheduled() || (!identity.uniqueKey().isEmpty() && !turn.isExpired(head)))) {
        found.put(identity, head);
      }
    });
    return found;
  }

  /// Finds the delayed unique items that were stored without the key of their kind, and to which
  /// only the key of their group points. A reschedule writes such a key for any item, so an item
  /// that has moved does not count.
  private Map<ItemFlow, ItemHead> followGroupKeys(Set<ItemFlow> wanted) {
    List<ItemFlow> byKind = wanted.stream().filter(ItemFlow::hasKeyOfKind).toList();
    Map<ItemFlow, ItemHead> delayed =
        followKeys(byKind.stream().map(GroupSearch::group).collect(Collectors.toSet()));
    Map<ItemFlow, ItemHead> found = new HashMap<>();
    delayed.forEach((group, head) -> {
      // The kind is stored with the payload, so reading one row at a time bounds the memory.
      StoredItem item =
          turn.rows().withContents(List.of(StoredItem.withoutContent(head))).getFirst();
      if (item.extra().origin().isEmpty()) {
        found.put(group.withKeyOfKind(item.content().kind()), head);
      }
    });
    return found;
  }

  /// Records `unleased` as waiting or as started, and returns the identities to search again.
  private Set<ItemFlow> sort(Map<ItemFlow, ItemHead> unleased) {
    List<ItemHead> heads = unleased.values().stream().distinct().toList();
    Map<Long, ItemChain> chains = memory.chains.isInUse() ? turn.chain().chains(heads) : Map.of();
    Set<Long> withCheckpoints = protectsStarted ? withCheckpoints(heads) : Set.of();
    Set<ItemFlow> open = new HashSet<>();
    unleased.forEach((identity, head) -> {
      ItemChain chain = chains.getOrDefault(head.position(), ItemChain.NONE);
      JobProgress progress = JobProgress.of(chain, withCheckpoints.contains(head.position()));
      Found job = new Found(head, turn.phases().of(head, chain), progress);
      if (job.countsAs(protectsStarted) == Duplicate.WAITING) {
        waiting.put(identity, job);
      } else {
        addStarted(identity, job);
        passed.add(head.position());
        open.add(identity);
      }
    });
    return open;
  }

  /// Returns the positions of those `jobs` that have checkpoints.
  private Set<Long> withCheckpoints(List<ItemHead> jobs) {
    if (!memory.checkpoints.isInUse()) {
      return Set.of();
    }
    Map<Long, String> stored = turn.rows().origins(jobs.stream().map(ItemHead::position).toList());
    Map<String, Long> byOrigin = new HashMap<>();
    for (ItemHead job : jobs) {
      String origin = stored.getOrDefault(job.position(), "");
      byOrigin.put(
          origin.isEmpty() ? ItemId.of(memory.key(), job).toString() : origin, job.position());
    }
    return turn.checkpoints().existFor(byOrigin.keySet()).stream()
        .map(byOrigin::get)
        .collect(Collectors.toSet());
  }
}
