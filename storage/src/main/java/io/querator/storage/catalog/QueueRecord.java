package io.querator.storage.catalog;

import static java.util.Objects.requireNonNull;

import io.querator.storage.Micros;
import io.querator.storage.StorageException;
import java.time.Instant;
import java.util.List;

/// A queue as stored in the catalogue. Times have a precision of microseconds.
///
/// @param version incremented by every change. A queue that is recreated under the same name starts
///   above its predecessor's versions
/// @param partitions ordered by index
/// @param previousPartitions the number of active partitions before `repartitionedAt`
/// @param repartitionedAt when that number last changed, or else the creation time
public record QueueRecord(
    String name,
    long version,
    String namespace,
    Instant createdAt,
    Instant updatedAt,
    QueueDefinition definition,
    List<PartitionRecord> partitions,
    int previousPartitions,
    Instant repartitionedAt) {
  public QueueRecord {
    requireNonNull(name, "name");
    requireNonNull(namespace, "namespace");
    requireNonNull(createdAt, "createdAt");
    requireNonNull(updatedAt, "updatedAt");
    requireNonNull(definition, "definition");
    requireNonNull(repartitionedAt, "repartitionedAt");
    partitions = List.copyOf(partitions);
  }

  /// Returns this record, which has been read from a database.
  ///
  /// @throws StorageException.Corrupt if its partitions are missing or repeated
  public QueueRecord checked() {
    if ((partitions.isEmpty() && definition.partitions() > 0)
        || partitions.stream().map(PartitionRecord::index).distinct().count() < partitions.size()
        || partitions.stream().map(PartitionRecord::key).distinct().count() < partitions.size()) {
      throw new StorageException.Corrupt("its list of partitions is empty or has duplicates", null);
    }
    return this;
  }

  /// The pauses of the queue and its tenants. A pause whose start was not recorded, because the
  /// queue was created with it or the record has no history of pauses, counts from the last update.
  public PauseHistory pauses() {
    return definition.pauses().follow(definition, Micros.of(updatedAt));
  }

  /// Returns the definition for the next version, which ends the pause and all holds.
  public QueueDefinition resumed() {
    return definition
        .withPause(QueueDefinition.Pause.NONE)
        .withPauses(definition.pauses().withResumedIn(version + 1));
  }

  /// The next version of this queue, with other partitions.
  public QueueRecord with(List<PartitionRecord> changed) {
    return with(definition, changed);
  }

  /// Returns the next version after an internal change of the definition, keeping `updatedAt`.
  public QueueRecord with(QueueDefinition changed) {
    return with(changed, partitions);
  }

  private QueueRecord with(QueueDefinition defined, List<PartitionRecord> changed) {
    return new QueueRecord(
        name,
        version + 1,
        namespace,
        createdAt,
        updatedAt,
        defined,
        changed,
        previousPartitions,
        repartitionedAt);
  }
}
