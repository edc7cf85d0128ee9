package io.querator.service.catalog;

import io.querator.service.storage.Storage;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.catalog.Relocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Changes the catalogue records of partitions with compare-and-set. Many threads and nodes may do
/// so concurrently.
///
/// @param first the storage that holds the catalogue
public record PartitionRecords(Catalogue catalogue, Storage first) {
  private static final int TRIES = 20;

  /// The result of a change.
  public enum Result {
    /// The record now has the requested value.
    DONE,
    /// The [Change] returned null, because the record's current value does not allow it.
    REFUSED,
    /// The partition no longer exists.
    GONE,
    /// Every attempt conflicted with a concurrent change of the queue.
    CONTENDED
  }

  /// Computes the new record from the current one. It returns an equal record if nothing needs to
  /// change, and null to refuse the change. It may be called several times.
  public interface Change {
    @Nullable PartitionRecord apply(PartitionRecord record);
  }

  /// Changes the record of a partition. Blocks.
  ///
  /// @throws StorageException if the catalogue is unavailable. The record may or may not have been
  ///   changed
  public Result change(String queue, PartitionKey key, Change change) {
    for (int i = 0; i < TRIES; i++) {
      Optional<QueueRecord> found = catalogue.queue(queue);
      int place = found.map(record -> place(record, key)).orElse(-1);
      if (place < 0) {
        return Result.GONE;
      }
      QueueRecord before = found.get();
      PartitionRecord old = before.partitions().get(place);
      PartitionRecord wanted = change.apply(old);
      if (wanted == null) {
        return Result.REFUSED;
      }
      if (wanted.equals(old)) {
        // The record may come from an earlier attempt that no standby has confirmed.
        first.store().confirmWrites();
        return Result.DONE;
      }
      List<PartitionRecord> partitions = new ArrayList<>(before.partitions());
      partitions.set(place, wanted);
      if (catalogue.replace(before.with(partitions))) {
        return Result.DONE;
      }
    }
    return Result.CONTENDED;
  }

  /// Writes a new version of a queue's record, in which the partitions at `locations` are not being
  /// copied. A move, a drop or a deletion that is still under way then fails. Blocks.
  ///
  /// @return the earlier records of those partitions, by location. A location that the queue no
  ///   longer uses is left out
  /// @throws StorageException unless the record was certainly written
  Map<PartitionKey, PartitionRecord> keep(String queue, Set<PartitionKey> locations) {
    for (int i = 0; i < TRIES; i++) {
      Optional<QueueRecord> found = catalogue.queue(queue);
      Map<PartitionKey, PartitionRecord> kept = new HashMap<>();
      List<PartitionRecord> partitions = new ArrayList<>();
      for (PartitionRecord one : found.map(QueueRecord::partitions).orElse(List.of())) {
        boolean isKept = locations.contains(one.location().key());
        if (isKept) {
          kept.put(one.location().key(), one);
        }
        partitions.add(isKept ? withoutCopy(one) : one);
      }
      if (kept.isEmpty() || catalogue.replace(found.orElseThrow().with(partitions))) {
        return kept;
      }
    }
    throw new StorageException.Unavailable("the queue's record changes again and again", null);
  }

  private static PartitionRecord withoutCopy(PartitionRecord record) {
    Relocation move = record.relocation();
    return move == null ? record : record.relocating(new Relocation(move.storage(), null));
  }

  private static int place(QueueRecord record, PartitionKey key) {
    List<PartitionRecord> partitions = record.partitions();
    for (int i = 0; i < partitions.size(); i++) {
      if (partitions.get(i).key().equals(key)) {
        return i;
      }
    }
    return -1;
  }
}
