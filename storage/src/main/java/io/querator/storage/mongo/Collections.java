package io.querator.storage.mongo;

import com.mongodb.MongoException;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Indexes;
import io.querator.storage.PartitionKey;
import io.querator.storage.mongo.connection.History;
import io.querator.storage.mongo.connection.MongoErrors;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/// The collections of a database: one for each partition, and five shared ones.
///
/// @param byName returns a collection with short timeouts
/// @param patient returns a collection for operations that may take minutes
/// @param names lists the existing collections
public record Collections(
    Function<String, Documents> byName,
    Function<String, Documents> patient,
    Supplier<List<String>> names) {
  /// The collections that all partitions depend on, and that are never dropped once they exist.
  static final Set<String> SHARED = Set.of("partition", "queue", "access");

  /// The same collections, each usable only under the version of `history` at which it was
  /// obtained.
  Collections guardedBy(History history) {
    return new Collections(
        name -> guarded(history, byName, name), name -> guarded(history, patient, name), names);
  }

  /// The guard comes first, so that a replaced client always has an outdated guard.
  private static Documents guarded(
      History history, Function<String, Documents> source, String name) {
    Runnable guard = history.guard();
    return source.apply(name).guardedBy(guard);
  }

  /// The partitions that exist.
  Documents partition() {
    return byName.apply("partition");
  }

  /// The catalogue.
  Documents queue() {
    return byName.apply("queue");
  }

  /// The changes of the access data.
  Documents access() {
    return byName.apply("access");
  }

  /// When each key was last used.
  Documents accessUse() {
    return byName.apply("access_use");
  }

  /// Values that apply to the whole database, such as the highest generation.
  Documents storage() {
    return byName.apply("storage");
  }

  Documents items(PartitionKey key) {
    return byName.apply(Ids.collection(key));
  }

  Documents itemsPatiently(PartitionKey key) {
    return patient.apply(Ids.collection(key));
  }

  /// Creates a partition's indexes, and with them its collection. The indexes are partial: one
  /// covers the not-ready items, and the other the keys.
  void create(PartitionKey key) {
    items(key)
        .createIndexes(
            List.of(
                Documents.index(Indexes.ascending("due_at", "_id"), "due_at"),
                Documents.index(Indexes.ascending("hash"), "hash")));
  }

  /// Whether a partition's log has record 0, which is never deleted. A collection without it does
  /// not exist, or was created by an insert that arrived after a drop.
  boolean hasFirstRecord(PartitionKey key) {
    return items(key).first(Query.of(Filters.eq("_id", Ids.log(0)))) != null;
  }

  /// Whether the collection of a partition, which must exist, has its indexes.
  boolean hasIndexes(PartitionKey key) {
    return items(key).hasIndex(Indexes.ascending("due_at", "_id"), Filters.eq("due_at", 0L));
  }

  /// Drops a collection; does nothing if there is none.
  void drop(String name) {
    try {
      byName.apply(name).drop();
    } catch (MongoException e) {
      if (!MongoErrors.isMissing(e)) {
        throw e;
      }
    }
  }
}
