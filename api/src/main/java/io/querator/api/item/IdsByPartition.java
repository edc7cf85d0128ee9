package io.querator.api.item;

import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.client.Outcome;
import io.querator.queue.ItemId;
import io.querator.service.ServedQueue;
import io.querator.service.job.Job;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Parallel;
import io.querator.storage.StorageException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The ids of one call, divided among the partitions that have to execute it.
final class IdsByPartition {
  private final Map<PartitionSlot, Set<String>> ids = new LinkedHashMap<>();

  /// Assigns each id to the partition that has issued it, or else to `named`.
  static IdsByPartition of(ServedQueue queue, List<ItemId> ids, PartitionSlot named) {
    IdsByPartition parts = new IdsByPartition();
    ids.forEach(
        id -> parts.add(Objects.requireNonNullElse(queue.partition(id.partition()), named), id));
    return parts;
  }

  void add(PartitionSlot slot, ItemId id) {
    ids.computeIfAbsent(slot, _ -> new LinkedHashSet<>()).add(id.toString());
  }

  /// Executes a change in the partitions in parallel.
  ///
  /// @param change returns the ids that it has skipped
  /// @return the ids that some partition has not skipped
  /// @throws ReplyException if a partition fails. The outcome is unknown if there are several
  Set<ItemId> change(BiFunction<PartitionSlot, Set<String>, List<String>> change) {
    try {
      return Parallel.map(
              ids.entrySet(),
              part -> {
                Set<String> skipped = Set.copyOf(change.apply(part.getKey(), part.getValue()));
                return part.getValue().stream().filter(id -> !skipped.contains(id)).toList();
              })
          .stream()
          .flatMap(List::stream)
          .map(ItemId::parse)
          .collect(Collectors.toSet());
    } catch (ReplyException e) {
      throw ids.size() > 1 && e.mayBeRetried() ? unknown() : e;
    } catch (StorageException.Unavailable | StorageException.Fenced e) {
      throw unknown();
    }
  }

  private static ReplyException unknown() {
    return Refusals.storageAway(Outcome.UNKNOWN);
  }

  /// Returns those of `ids` that are not in `found`, each once and in their order.
  static List<String> without(List<ItemId> ids, Set<ItemId> found) {
    return ids.stream().distinct().filter(id -> !found.contains(id)).map(ItemId::toString).toList();
  }

  /// Changes located jobs by their current ids, and repeats that for the jobs that have moved.
  ///
  /// @param jobs by the ids in the request
  /// @param change see [#change]
  /// @return the request's ids whose jobs were changed
  static Set<ItemId> follow(
      Map<ItemId, Job> jobs,
      Function<Set<ItemId>, Map<ItemId, Job>> locate,
      BiFunction<PartitionSlot, Set<String>, List<String>> change) {
    Set<ItemId> changed = new HashSet<>();
    Set<ItemId> tried = new HashSet<>();
    Map<ItemId, Job> rest = new LinkedHashMap<>(jobs);
    try {
      while (!rest.isEmpty()) {
        IdsByPartition parts = new IdsByPartition();
        rest.values().forEach(job -> parts.add(job.slot(), job.id()));
        Set<ItemId> rows = parts.change(change);
        rest.forEach((id, job) -> {
          tried.add(job.id());
          if (rows.contains(job.id())) {
            changed.add(id);
          }
        });
        rest.keySet().removeAll(changed);
        rest = new HashMap<>(locate.apply(rest.keySet()));
        rest.values().removeIf(job -> tried.contains(job.id()));
      }
    } catch (ReplyException e) {
      throw !changed.isEmpty() && e.mayBeRetried() ? unknown() : e;
    }
    return changed;
  }
}
