package io.querator.storage.mongo;

import com.mongodb.MongoException;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Projections;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.Location;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.catalog.Relocation;
import io.querator.storage.encoding.LaterSettings;
import io.querator.storage.mongo.connection.MongoErrors;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonType;
import org.bson.BsonValue;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/// Stores queue definitions in a collection, one document per queue. Thread-safe.
public final class MongoCatalogue implements Catalogue {
  /// A document without a name does not define a queue.
  private static final Bson NAMED = Filters.type("_id", BsonType.STRING);

  /// Differs from all real versions, so that nodes read the definition and report the damage.
  private static final long DAMAGED_VERSION = -1;

  /// The settings of a queue with `strict_order` are nested under this name. It is part of the
  /// stored format.
  private static final String LOCKED = "needs_version_0_8";

  private final Collections collections;
  private final RestoreWatch restores;
  private final ChecksummedFind<Optional<QueueRecord>> definitions;
  private final ChecksummedFind<Map.Entry<String, Long>> versions;

  MongoCatalogue(Collections collections, RestoreWatch restores) {
    this.collections = collections;
    this.restores = restores;
    definitions =
        new ChecksummedFind<>(collections::queue, null, MongoCatalogue::readUnlessDamaged);
    versions =
        new ChecksummedFind<>(
            collections::queue, Projections.include("version"), MongoCatalogue::version);
  }

  @Override
  public List<QueueRecord> queues() {
    return MongoErrors.translated("read queues", () -> definitions.list(NAMED)).stream()
        .flatMap(Optional::stream)
        .sorted(BY_NAME)
        .toList();
  }

  @Override
  public Optional<QueueRecord> queue(String name) {
    return MongoErrors.translated(
        "read a queue",
        () -> {
          BsonDocument found = collections.queue().first(Query.of(Filters.eq("_id", name)));
          if (found == null) {
            // A collection that was dropped for a restore reads as an empty one.
            restores.require(List.of());
          }
          return Optional.ofNullable(found).map(MongoCatalogue::read);
        });
  }

  @Override
  public Map<String, Long> versions() {
    return MongoErrors.translated("read the versions of queues", () -> versions.list(NAMED))
        .stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  private static Map.Entry<String, Long> version(BsonDocument found) {
    return Map.entry(
        text(found, "_id"), found.isInt64("version") ? longAt(found, "version") : DAMAGED_VERSION);
  }

  @Override
  public boolean create(QueueRecord queue) {
    return MongoErrors.translated(
        "create a queue",
        () -> {
          try {
            collections.queue().insert(List.of(encode(queue)));
            return true;
          } catch (MongoException e) {
            if (MongoErrors.isDuplicateKey(e)) {
              return false;
            }
            throw e;
          }
        });
  }

  @Override
  public boolean replace(QueueRecord queue) {
    return MongoErrors.translated(
        "replace a queue",
        () -> collections.queue().replace(at(queue.name(), queue.version() - 1), encode(queue)));
  }

  @Override
  public boolean delete(String name, long version) {
    return MongoErrors.translated(
        "delete a queue", () -> collections.queue().delete(at(name, version)) == 1);
  }

  private static Bson at(String name, long version) {
    return Filters.and(Filters.eq("_id", name), Filters.eq("version", version));
  }

  private static BsonDocument encode(QueueRecord queue) {
    QueueDefinition definition = queue.definition();
    BsonDocument document =
        new BsonDocument("_id", new BsonString(queue.name()))
            .append("version", new BsonInt64(queue.version()))
            .append("namespace", new BsonString(queue.namespace()))
            .append("created_at", micros(queue.createdAt()))
            .append("updated_at", micros(queue.updatedAt()))
            .append("dead_queue", new BsonString(definition.deadQueue()))
            .append("reference", new BsonString(definition.reference()))
            .append("lease_timeout_micros", new BsonInt64(Micros.of(definition.leaseTimeout())))
            .append("expire_timeout_micros", new BsonInt64(Micros.of(definition.expireTimeout())))
            .append("max_attempts", new BsonInt32(definition.maxAttempts()))
            .append("requested_partitions", new BsonInt32(definition.partitions()))
            .append("partitions", partitions(queue.partitions()))
            .append("previous_partitions", new BsonInt32(queue.previousPartitions()))
            .append("repartitioned_at", micros(queue.repartitionedAt()));
    byte[] extra = LaterSettings.of(definition).encode();
    if (extra == null) {
      return document;
    }
    BsonBinary settings = new BsonBinary(extra);
    return document.append(
        "extra",
        definition.options().strictOrder() ? new BsonDocument(LOCKED, settings) : settings);
  }

  private static byte @Nullable [] extra(BsonDocument document) {
    if (document.isDocument("extra")) {
      return document.getDocument("extra").getBinary(LOCKED).getData();
    }
    return document.containsKey("extra") ? document.getBinary("extra").getData() : null;
  }

  private static BsonArray partitions(List<PartitionRecord> partitions) {
    BsonArray array = new BsonArray();
    for (PartitionRecord partition : partitions) {
      BsonDocument document =
          new BsonDocument("index", new BsonInt32(partition.index()))
              .append("key", new BsonString(partition.key().toString()))
              .append("storage", new BsonString(partition.storage()))
              .append("location", new BsonString(partition.location().key().toString()))
              .append("state", new BsonString(partition.state().name()));
      Relocation relocation = partition.relocation();
      if (relocation != null) {
        document.append("moves_to", new BsonString(relocation.storage()));
        if (relocation.copy() != null) {
          document.append("copy", new BsonString(relocation.copy().toString()));
        }
      }
      array.add(document);
    }
    return array;
  }

  private static BsonInt64 micros(Instant instant) {
    return new BsonInt64(Micros.of(instant));
  }

  private static Optional<QueueRecord> readUnlessDamaged(BsonDocument document) {
    try {
      return Optional.of(read(document));
    } catch (StorageException.DamagedDefinition reportedWhenReadByName) {
      return Optional.empty();
    }
  }

  private static QueueRecord read(BsonDocument document) {
    try {
      return decode(document).checked();
    } catch (RuntimeException e) {
      throw new StorageException.DamagedDefinition(
          text(document, "_id"), "the collection queue", e);
    }
  }

  private static QueueRecord decode(BsonDocument document) {
    LaterSettings later = LaterSettings.decode(extra(document));
    return new QueueRecord(
        text(document, "_id"),
        longAt(document, "version"),
        text(document, "namespace"),
        instant(document, "created_at"),
        instant(document, "updated_at"),
        new QueueDefinition(
            text(document, "dead_queue"),
            text(document, "reference"),
            duration(document, "lease_timeout_micros"),
            duration(document, "expire_timeout_micros"),
            intAt(document, "max_attempts"),
            intAt(document, "requested_partitions"),
            later.retries(),
            later.pause(),
            later.redrive(),
            later.flow(),
            later.pauses(),
            later.options(),
            later.keeping(),
            later.push(),
            later.deadLetters()),
        document.getArray("partitions").stream().map(MongoCatalogue::partition).toList(),
        intAt(document, "previous_partitions"),
        instant(document, "repartitioned_at"));
  }

  private static PartitionRecord partition(BsonValue value) {
    BsonDocument document = value.asDocument();
    PartitionKey key = PartitionKey.parse(text(document, "key"));
    // Absent in documents that were written before partitions could move.
    PartitionKey location = key(document, "location");
    return new PartitionRecord(
        intAt(document, "index"),
        key,
        new Location(text(document, "storage"), location == null ? key : location),
        document.containsKey("moves_to")
            ? new Relocation(text(document, "moves_to"), key(document, "copy"))
            : null,
        PartitionRecord.State.valueOf(text(document, "state")));
  }

  private static @Nullable PartitionKey key(BsonDocument document, String field) {
    return document.containsKey(field) ? PartitionKey.parse(text(document, field)) : null;
  }

  private static String text(BsonDocument document, String field) {
    return document.getString(field).getValue();
  }

  private static int intAt(BsonDocument document, String field) {
    return document.getInt32(field).getValue();
  }

  private static long longAt(BsonDocument document, String field) {
    return document.getInt64(field).getValue();
  }

  private static Instant instant(BsonDocument document, String field) {
    return Micros.instant(longAt(document, field));
  }

  private static Duration duration(BsonDocument document, String field) {
    return Micros.duration(longAt(document, field));
  }
}
