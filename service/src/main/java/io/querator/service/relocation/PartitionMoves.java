package io.querator.service.relocation;

import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.Storage;
import io.querator.service.Storages;
import io.querator.service.catalog.CatalogueFollower;
import io.querator.service.catalog.DefinitionResult;
import io.querator.service.catalog.PartitionRecords;
import io.querator.service.catalog.PartitionRecords.Result;
import io.querator.service.catalog.StorageSpread;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.catalog.Relocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Requests moves of partitions between storages, by recording the target in the catalogue. The
/// partitions' owners then carry out the moves, see [Relocations]. Thread-safe.
public final class PartitionMoves {
  private static final int TRIES = 20;

  private final Catalogue catalogue;
  private final Storages storages;
  private final Queues queues;
  private final PartitionRecords records;
  private final CatalogueFollower follower;

  public PartitionMoves(
      Catalogue catalogue,
      Storages storages,
      Queues queues,
      PartitionRecords records,
      CatalogueFollower follower) {
    this.catalogue = catalogue;
    this.storages = storages;
    this.queues = queues;
    this.records = records;
    this.follower = follower;
  }

  /// Returns whether this node's configuration has a storage with this name.
  public boolean hasStorage(String name) {
    return storages.find(name).isPresent();
  }

  /// Requests that a partition be moved to `storage`. If the partition is already stored there, any
  /// move to another storage is cancelled.
  ///
  /// @return `DONE`, or the reason why the request was not recorded
  /// @throws StorageException if the catalogue is unavailable. The request may or may not have been
  ///   recorded
  public DefinitionResult move(ServedQueue queue, PartitionKey partition, String storage) {
    Result result = records.change(queue.name(), partition, now -> moving(now, storage));
    var _ = follower.changedHere(queue.name());
    return switch (result) {
      case DONE -> DefinitionResult.DONE;
      case GONE -> DefinitionResult.NO_SUCH_QUEUE;
      case REFUSED, CONTENDED -> DefinitionResult.CONTENDED;
    };
  }

  private static PartitionRecord moving(PartitionRecord now, String storage) {
    if (now.storage().equals(storage)) {
      return now.relocating(null);
    }
    Relocation already = now.relocation();
    return already != null && already.storage().equals(storage)
        ? now
        : now.relocating(new Relocation(storage, null));
  }

  /// Requests that all partitions be moved off a storage, and distributes them among the other
  /// storages by affinity. This does not prevent new partitions from being created on the storage.
  ///
  /// @return false if no other storage accepts partitions
  /// @throws StorageException if the catalogue is unavailable or a definition is damaged. The moves
  ///   that were already requested continue
  public boolean drain(String storage) {
    List<Storage> others =
        storages.all().stream()
            .filter(one -> one.affinity() > 0 && !one.name().equals(storage))
            .toList();
    if (others.isEmpty()) {
      return false;
    }
    Map<String, Integer> onNode = queues.partitionsByStorage();
    Set<String> names = new LinkedHashSet<>();
    catalogue.queues().forEach(queue -> names.add(queue.name()));
    // Queues with damaged definitions come last, so that they fail after all others have begun.
    names.addAll(catalogue.versions().keySet());
    names.forEach(name -> drain(name, storage, others, onNode));
    return true;
  }

  private void drain(
      String name, String storage, List<Storage> others, Map<String, Integer> onNode) {
    for (int i = 0; i < TRIES; i++) {
      QueueRecord before = catalogue.queue(name).orElse(null);
      if (before == null || before.partitions().stream().noneMatch(p -> p.goal().equals(storage))) {
        return;
      }
      if (catalogue.replace(before.with(drained(before, storage, others, onNode)))) {
        var _ = follower.changedHere(name);
        return;
      }
    }
    throw new StorageException.Unavailable(
        "queue %s changes again and again".formatted(name), null);
  }

  private static List<PartitionRecord> drained(
      QueueRecord queue, String storage, List<Storage> others, Map<String, Integer> onNode) {
    Map<String, Integer> inQueue = new HashMap<>();
    queue.partitions().stream()
        .map(PartitionRecord::goal)
        .filter(goal -> !goal.equals(storage))
        .forEach(goal -> inQueue.merge(goal, 1, Integer::sum));
    int leaving = (int) queue.partitions().stream().filter(p -> p.goal().equals(storage)).count();
    Iterator<Storage> goals = new StorageSpread(others, inQueue, onNode).next(leaving).iterator();
    List<PartitionRecord> partitions = new ArrayList<>();
    for (PartitionRecord partition : queue.partitions()) {
      if (partition.goal().equals(storage)) {
        String goal = goals.next().name();
        onNode.merge(goal, 1, Integer::sum);
        partitions.add(moving(partition, goal));
      } else {
        partitions.add(partition);
      }
    }
    return partitions;
  }
}
