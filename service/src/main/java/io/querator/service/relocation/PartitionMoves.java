package io.querator.service.relocation;

import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.catalog.CatalogueFollower;
import io.querator.service.catalog.DefinitionResult;
import io.querator.service.catalog.PartitionRecords;
import io.querator.service.catalog.PartitionRecords.Result;
import io.querator.service.catalog.StorageSpread;
import io.querator.service.relocation.RebalancePlan.Move;
import io.querator.service.storage.Storages;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.catalog.Relocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Requests moves of partitions between storages, by recording the target in the catalogue. The
/// partitions' owners then carry out the moves, see [Relocations]. Thread-safe.
public final class PartitionMoves {
  private static final int TRIES = 20;
  private static final int APPLY_SECONDS = 15;

  private final Catalogue catalogue;
  private final Storages storages;
  private final Queues queues;
  private final PartitionRecords records;
  private final CatalogueFollower follower;
  private volatile Preview preview = new Preview(-1, Map.of(), RebalancePlan.NONE);

  /// A plan, and the state for which it was made.
  private record Preview(long placements, Map<String, Double> affinities, RebalancePlan plan) {}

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
    Map<String, Double> others = storages.affinities();
    others.remove(storage);
    if (others.values().stream().noneMatch(affinity -> affinity > 0)) {
      return false;
    }
    StorageSpread spread = new StorageSpread(others, queues.partitionsByStorage());
    Set<String> names = new LinkedHashSet<>();
    catalogue.queues().forEach(queue -> names.add(queue.name()));
    // Queues with damaged definitions come last, so that they fail after all others have begun.
    names.addAll(catalogue.versions().keySet());
    names.forEach(name -> request(name, queue -> movesOff(queue, storage, spread)));
    return true;
  }

  private static List<Move> movesOff(QueueRecord queue, String storage, StorageSpread spread) {
    Map<String, Integer> staying = StorageSpread.counts(queue.partitions());
    staying.remove(storage);
    List<PartitionRecord> leaving =
        queue.partitions().stream().filter(partition -> partition.goal().equals(storage)).toList();
    Iterator<String> targets = spread.next(staying, leaving.size()).iterator();
    return leaving.stream()
        .map(partition -> new Move(partition.index(), partition.key(), storage, targets.next()))
        .toList();
  }

  /// Requests the moves that make all partitions follow the affinities. Queues with damaged
  /// definitions are left out.
  ///
  /// @return the moves that were requested
  /// @throws StorageException if the catalogue is unavailable. The moves that were already
  ///   requested continue
  public RebalancePlan rebalance() {
    Map<String, List<Move>> requested = new LinkedHashMap<>();
    RebalancePlan.make(catalogue.queues(), storages.affinities())
        .byQueue()
        .forEach((name, moves) -> requested.put(name, request(name, _ -> moves)));
    requested.values().removeIf(List::isEmpty);
    return new RebalancePlan(requested);
  }

  /// Returns what [#rebalance] would do, as far as this node knows the queues. It reads no
  /// database, and makes a new plan only after partitions or affinities have changed.
  public RebalancePlan preview() {
    Map<String, Double> affinities = storages.affinities();
    if (affinities.size() == 1) {
      return RebalancePlan.NONE;
    }
    long placements = queues.placements();
    Preview last = preview;
    if (last.placements() != placements || !last.affinities().equals(affinities)) {
      List<QueueRecord> records = queues.all().stream().map(ServedQueue::record).toList();
      last = new Preview(placements, affinities, RebalancePlan.make(records, affinities));
      preview = last;
    }
    return last.plan();
  }

  /// Records the moves of one queue in a single write, and waits until this node has applied it.
  ///
  /// @return the recorded moves. A partition that has got another goal meanwhile is left alone
  private List<Move> request(String name, Function<QueueRecord, List<Move>> wanted) {
    for (int i = 0; i < TRIES; i++) {
      QueueRecord before = catalogue.queue(name).orElse(null);
      if (before == null) {
        return List.of();
      }
      Map<PartitionKey, Move> byKey = new HashMap<>();
      wanted.apply(before).forEach(move -> byKey.put(move.key(), move));
      List<Move> moves = new ArrayList<>();
      List<PartitionRecord> after = new ArrayList<>();
      for (PartitionRecord partition : before.partitions()) {
        Move move = byKey.get(partition.key());
        if (move != null && move.from().equals(partition.goal())) {
          moves.add(move);
          after.add(moving(partition, move.to()));
        } else {
          after.add(partition);
        }
      }
      if (moves.isEmpty()) {
        return moves;
      }
      if (catalogue.replace(before.with(after))) {
        awaitApplied(name);
        return moves;
      }
    }
    throw new StorageException.Unavailable(
        "queue %s changes again and again".formatted(name), null);
  }

  private void awaitApplied(String name) {
    try {
      follower.changedHere(name).orTimeout(APPLY_SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      throw new StorageException.Unavailable("queue %s cannot be read".formatted(name), e);
    }
  }
}
