package io.querator.storage.mongo;

import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Projections;
import com.mongodb.client.model.Updates;
import io.querator.storage.PartitionKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.conversions.Bson;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates, lists and drops partitions. Times are microseconds since 1970-01-01T00:00Z by the
/// database's clock.
///
/// A dropped partition keeps the openings in its log for an hour, so that a late insert fails with
/// a duplicate key instead of recreating the collection. A collection that an even later insert
/// recreates belongs to no partition, and is dropped.
final class Partitions {
  private static final Logger log = LoggerFactory.getLogger(Partitions.class);

  private static final int DELETED_AT_ONCE = 10_000;
  private static final long REMEMBERED_MICROS = Duration.ofHours(1).toNanos() / 1_000;

  private final Collections collections;
  private final TakeOver takeOver;
  private final ChecksummedFind<PartitionKey> created;
  private final ChecksummedFind<PartitionKey> registered;

  Partitions(Collections collections, TakeOver takeOver) {
    this.collections = collections;
    this.takeOver = takeOver;
    created =
        new ChecksummedFind<>(collections::partition, Projections.include("_id"), Partitions::key);
    registered =
        new ChecksummedFind<>(collections::partition, Projections.include("_id"), Partitions::key);
  }

  /// Registers the partition before creating its collection, so an unregistered collection is
  /// always an orphan.
  void create(PartitionKey key, long now) {
    Bson entry = Filters.eq("_id", key.toString());
    collections.partition().upsert(entry, Updates.setOnInsert("created_at", now));
    BsonDocument there = collections.partition().first(Query.of(entry));
    if (there != null && !there.containsKey("dropped_at")) {
      collections.create(key);
      takeOver.makeFirst(key, now);
    }
  }

  void drop(PartitionKey key, long now) {
    if (collections.hasFirstRecord(key) && takeOver.condemn(key, now)) {
      deleteAll(collections.items(key));
    }
    collections
        .partition()
        .update(Filters.eq("_id", key.toString()), Updates.set("dropped_at", now));
  }

  /// Deletes everything except openings and walls. Works in batches, because there may be millions.
  private static void deleteAll(Documents items) {
    Query some =
        Query.of(Filters.exists("open", false))
            .fields(Projections.include("_id"))
            .first(DELETED_AT_ONCE);
    for (List<BsonDocument> found = items.list(some); !found.isEmpty(); found = items.list(some)) {
      items.delete(
          Filters.and(
              Filters.in("_id", found.stream().map(document -> document.get("_id")).toList()),
              Filters.exists("open", false)));
    }
  }

  /// Returns the partitions created before `before` that have not been completely dropped.
  Set<PartitionKey> created(long before) {
    Bson entries =
        Filters.and(Filters.lt("created_at", before), Filters.exists("dropped_at", false));
    return new HashSet<>(created.list(entries));
  }

  /// Whether the partition was created and has not been dropped.
  boolean isRegistered(PartitionKey key) {
    return !keys(Filters.and(
            Filters.eq("_id", key.toString()), Filters.exists("dropped_at", false)))
        .isEmpty();
  }

  private Set<PartitionKey> keys(Bson entries) {
    Set<PartitionKey> keys = new HashSet<>();
    collections
        .partition()
        .read(
            Query.of(entries).fields(Projections.include("_id")),
            entry -> {
              keys.add(key(entry));
              return true;
            });
    return keys;
  }

  private static PartitionKey key(BsonDocument entry) {
    return PartitionKey.parse(entry.getString("_id").getValue());
  }

  /// Removes the remains of partitions that were dropped long ago. Also drops collections that a
  /// late insert recreated, which are unregistered and lack log record 0.
  ///
  /// @param beforeDrop runs before each collection is dropped, and may throw to prevent that
  void forget(long now, Runnable beforeDrop) {
    List<String> collectionNames = collections.names().get();
    for (PartitionKey key : keys(Filters.lt("dropped_at", now - REMEMBERED_MICROS))) {
      beforeDrop.run();
      collections.drop(Ids.collection(key));
      collections.partition().delete(Filters.eq("_id", key.toString()));
    }
    Set<PartitionKey> known = new HashSet<>(registered.list(Filters.empty()));
    for (String name : collectionNames) {
      PartitionKey key = Ids.partition(name);
      if (key != null && !known.contains(key) && !collections.hasFirstRecord(key)) {
        beforeDrop.run();
        collections.drop(name);
        log.atInfo().addKeyValue("collection", name).log("dropped an orphaned collection");
      }
    }
  }
}
