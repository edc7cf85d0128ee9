package io.querator.storage.catalog;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The definitions of all queues, kept in the first storage. Changes are compare-and-set by
/// version.
///
/// Implementations are thread-safe and blocking. They throw [StorageException.Unavailable] when the
/// database is unavailable, in which case a change may or may not have been made.
///
/// Nodes call [#queues] and [#versions] regularly. While nothing changes, a database must not send
/// a row for each queue; see [io.querator.storage.Checksummed].
public interface Catalogue {
  Comparator<QueueRecord> BY_NAME =
      Comparator.comparing(
          queue -> queue.name().getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

  /// All queues, in the order of their names (bytes of UTF-8). Queues whose definitions are damaged
  /// are left out here, but not in [#versions].
  List<QueueRecord> queues();

  /// @throws io.querator.storage.StorageException.DamagedDefinition if it cannot be decoded
  Optional<QueueRecord> queue(String name);

  /// Returns the version of each queue by name, which is a cheap way to detect changes.
  Map<String, Long> versions();

  /// Adds a queue.
  ///
  /// @return false if the name is taken
  boolean create(QueueRecord queue);

  /// Replaces the queue of the same name whose version is `queue.version() - 1`.
  ///
  /// @return false if there is none
  boolean replace(QueueRecord queue);

  /// Removes a queue at a version.
  ///
  /// @return false if there is none
  boolean delete(String name, long version);

  /// Makes nodes that are older than the previous release refuse this database when they start.
  /// This has no effect on a database without a schema version.
  default void lockOutOldReleases() {}
}
