package io.querator.storage;

import java.util.UUID;

/// Small records by which nodes prove that they share a database. One node writes a fresh value,
/// which another node can read only if it uses the same database and not a copy.
///
/// Implementations are thread-safe and blocking. They throw [StorageException] when the database is
/// unavailable.
public interface Markers {
  /// @param id a random id that only one node writes
  /// @param millis the time of the write in milliseconds since 1970. It increases with each write
  record Marker(UUID id, long millis) {}

  /// Stores a marker with a new id.
  void add(Marker marker);

  /// Gives a marker a later time.
  ///
  /// @return false, without writing, unless the stored time is from `last`'s time to `millis`
  boolean advance(Marker last, long millis);

  /// Whether the marker is stored with this time or a later one.
  boolean contains(Marker marker);

  /// Deletes the markers that were last written before `millis`.
  void deleteBefore(long millis);
}
